//! What only the website's guide says about the website.

use replicarium_engine::sim::ServerId;

use super::server_names;
use crate::website::SERVERS;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GuideFact {
    /// It is down, but no call has failed yet.
    Unanswered,
    /// These active instances serve every visitor after a kill.
    Copes(Vec<ServerId>),
    /// The last action has sent a write to this primary.
    WritesTo(ServerId),
    /// Since the last write, a visitor got the old text after another had got the new one.
    StaleRead,
    /// Since the last write, nobody got an old text.
    NoStaleRead,
    Goal,
    /// This and the next two are about a copy of the cluster.
    Killing(ServerId),
    WouldStop(ServerId),
    WouldOverload(ServerId),
    SurvivesEachKill,
}

impl GuideFact {
    pub(super) fn is_trouble(&self) -> bool {
        matches!(self, Self::StaleRead | Self::WouldStop(_) | Self::WouldOverload(_))
    }

    pub(super) fn words(&self) -> String {
        match self {
            Self::Unanswered => "Visitors wait for an answer.".to_owned(),
            Self::Copes(servers) => format!("{} still serve every visitor.", server_names(servers)),
            Self::WritesTo(primary) => format!("The new text goes to {primary}, the primary, first."),
            Self::StaleRead => "A later visitor got the old text.\nThat breaks consistency.".to_owned(),
            Self::NoStaleRead => "Nobody got the old text, but visitors wait longer.".to_owned(),
            Self::Goal => format!("Goal: with {SERVERS} servers, survive the kill of any one."),
            Self::Killing(server) => format!("Killing {server}, while the visitors keep coming."),
            Self::WouldStop(server) => format!("Without {server}, the website would be down."),
            Self::WouldOverload(server) => format!("Without {server}, the website would be overloaded."),
            Self::SurvivesEachKill => "Solved: the website survives the kill of any one server.".to_owned(),
        }
    }
}
