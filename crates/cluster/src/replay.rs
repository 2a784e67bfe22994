//! The address that replays a run.

use std::sync::OnceLock;

use replicarium_session::{LinkError, LinkSource, Session};

/// A run up to one moment. Its address is encoded only on demand, because a test may expect an error after every command.
pub(crate) struct Replay {
    site: String,
    source: LinkSource,
    address: OnceLock<Result<String, LinkError>>,
}

impl Replay {
    pub fn new(site: &str, session: &Session) -> Self {
        Self { site: site.to_owned(), source: session.link_source(), address: OnceLock::new() }
    }

    pub fn address(&self) -> Result<&str, &LinkError> {
        self.address.get_or_init(|| Ok(format!("{}#{}", self.site, self.source.to_checked_link()?))).as_deref()
    }
}

impl PartialEq for Replay {
    fn eq(&self, other: &Self) -> bool {
        self.address() == other.address()
    }
}

impl Eq for Replay {}
