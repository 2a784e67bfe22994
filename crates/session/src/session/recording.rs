//! Which engine recorded a run. Links and saved runs hold commands, not events, so another engine may replay them
//! with another outcome.

use replicarium_engine::text::shortened;

/// Identifies the engine in links, saved runs and submissions: the package's version, then a digest of the golden
/// traces. A test fails until the digest matches them.
pub const ENGINE_VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), "+d6fe5159");

/// Whether a stored engine's version has this engine's digest. The package's version alone changes no run.
#[must_use]
pub fn is_this_engine(version: &str) -> bool {
    let digest = |version| str::split_once(version, '+').map(|(_, digest)| digest);
    digest(version) == digest(ENGINE_VERSION)
}

/// The engine that recorded a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum RecordedBy {
    #[default]
    ThisEngine,
    /// An engine from before the formats named it.
    Unnamed,
    Other(String),
}

impl RecordedBy {
    pub fn from_name(name: Option<String>) -> Self {
        match name {
            None => Self::Unnamed,
            Some(name) if is_this_engine(&name) => Self::ThisEngine,
            Some(name) => Self::Other(name),
        }
    }

    pub fn name(&self) -> Option<&str> {
        match self {
            Self::ThisEngine => Some(ENGINE_VERSION),
            Self::Unnamed => None,
            Self::Other(name) => Some(name),
        }
    }
}

/// What a session knows about the link or saved run that it was opened from.
#[derive(Clone, Debug, Default)]
pub(super) struct Recording {
    pub engine: RecordedBy,
    /// The indices, in ascending order, of the recorded commands that this engine refused.
    pub skipped: Vec<usize>,
}

impl Recording {
    pub fn notice(&self) -> Option<String> {
        let engine = match &self.engine {
            RecordedBy::ThisEngine if self.skipped.is_empty() => return None,
            RecordedBy::ThisEngine => "Another release".to_owned(),
            RecordedBy::Unnamed => "An earlier engine".to_owned(),
            RecordedBy::Other(name) => format!("Another engine ({})", shortened(name)),
        };
        let skipped = match self.skipped.as_slice() {
            [] => String::new(),
            [index] => format!(" Command {} can't be applied in this version and was skipped.", index + 1),
            all => format!(" {} commands can't be applied in this version and were skipped.", all.len()),
        };
        Some(format!("{engine} recorded this run, so it may play differently now.{skipped}"))
    }
}
