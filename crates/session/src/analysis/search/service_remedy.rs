//! The search for a service's remedy in one call, as released programs know it.

use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;

use super::remedy::RemedySearch;
use crate::session::Session;

/// The result of [`RemedySearch::for_running_service`].
#[doc(hidden)]
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ServiceRemedy {
    /// An imperative in lower case.
    pub instruction: String,
    /// What makes the change.
    pub commands: Vec<Command>,
}

impl ServiceRemedy {
    /// Runs that search to its end. None if nothing helps.
    #[must_use]
    pub fn find(session: &Session, service: &str, attack: Vec<TimedCommand>, servers_limit: usize) -> Option<Self> {
        let mut search = RemedySearch::for_running_service(session, attack, service, servers_limit);
        while search.go_on(|| true).is_some() {}
        let remedy = search.remedy()?;
        Some(Self { instruction: remedy.instruction().to_owned(), commands: remedy.commands().to_vec() })
    }
}
