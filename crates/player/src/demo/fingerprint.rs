//! Checksums of everything that has led to a moment, by which a caption knows whether its run has changed.

use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, command_text};
use replicarium_session::{STAND_IN_ABOVE_BYTES, Session};
use replicarium_table::backup;

pub(crate) fn checksum(text: &str) -> u32 {
    Content::new(text.as_bytes()).checksum()
}

/// The fingerprint before the first command.
pub(super) fn initial(seed: u64, overrides: &[Override]) -> u32 {
    // The visitor's first backup changes nothing that came before it.
    let settings = overrides.iter().filter(|one| !backup::is_setting(one));
    settings.fold(checksum(&seed.to_string()), |before, one| checksum(&format!("{before} {one}")))
}

struct Change {
    at: Span,
    fingerprint: u32,
}

/// The fingerprints of all moments of a run. The browser stores them, so their computation must not change.
pub(crate) struct Fingerprints {
    initial: u32,
    changes: Vec<Change>,
}

impl Fingerprints {
    pub(crate) fn from_session(session: &Session) -> Self {
        let initial = initial(session.seed(), &session.scenario().overrides);
        let mut fingerprint = initial;
        let mut changes = Vec::new();
        for timed in session.commands() {
            let at = timed.at.since(session.start());
            fingerprint = checksum(&format!("{fingerprint} {} {}", at.as_micros(), summary(timed.command.clone())));
            changes.push(Change { at, fingerprint });
        }
        Self { initial, changes }
    }

    /// The fingerprint that all runs with these settings begin with.
    pub(super) fn before_actions(&self) -> u32 {
        self.initial
    }

    /// The fingerprint that a run keeps however it continues, and that tells it from other runs with its settings.
    pub(super) fn after_first_action(&self) -> u32 {
        self.changes.first().map_or(self.initial, |change| change.fingerprint)
    }

    pub(super) fn after_actions(&self) -> u32 {
        self.changes.last().map_or(self.initial, |change| change.fingerprint)
    }

    pub(crate) fn at(&self, moment: Span) -> u32 {
        self.changes.iter().rfind(|change| change.at <= moment).map_or(self.initial, |change| change.fingerprint)
    }
}

fn summary(mut command: Command) -> String {
    if let Some(content) = command.content_mut() {
        // A link keeps only the size of a large file, and still leads to the same run.
        let size = content.size_bytes();
        let identity = if size > STAND_IN_ABOVE_BYTES { size } else { content.checksum().into() };
        *content = Content::new(identity.to_string().as_bytes());
    }
    command_text(&command).or_else(|| serde_json::to_string(&command).ok()).unwrap_or_default()
}
