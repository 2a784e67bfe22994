//! What only a guide says about the website.

use std::fmt;

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_engine::world::Command;

use super::server_names;
use crate::website::SERVERS;

/// What fails in one test of a puzzle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    Server(ServerId),
    Zone(ZoneId),
}

impl Target {
    pub fn fault(self) -> Command {
        match self {
            Self::Server(server) => Command::Kill { server },
            Self::Zone(zone) => Command::ZoneOutage { zone },
        }
    }
}

impl fmt::Display for Target {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Server(server) => server.fmt(formatter),
            Self::Zone(zone) => zone.fmt(formatter),
        }
    }
}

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
    Killing(Target),
    WouldStop(Target),
    WouldOverload(Target),
    SurvivesEachKill,
    BalancerOn(Vec<ServerId>),
    CoordinatorOn(Vec<ServerId>),
    NoSinglePoint,
    /// This standby of the balancer now gets the visitors.
    TookAddress(ServerId),
    SurvivedOutage(ZoneId),
    ZoneGoal,
    SurvivesEachZone,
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
            Self::Killing(Target::Server(server)) => format!("Killing {server}, while the visitors keep coming."),
            Self::Killing(Target::Zone(zone)) => format!("Cutting the power in {zone}."),
            Self::BalancerOn(servers) if servers.len() == 1 => {
                format!("Every call passes through the load balancer on {}.", servers[0])
            }
            Self::BalancerOn(servers) => format!("The load balancer runs on {}.", server_names(servers)),
            Self::CoordinatorOn(servers) => format!("The coordinator runs on {}.", server_names(servers)),
            Self::NoSinglePoint => "No single server can stop the website.".to_owned(),
            Self::TookAddress(server) => format!("The standby on {server} took over the address."),
            Self::SurvivedOutage(zone) => format!("The website is up without {zone}."),
            Self::ZoneGoal => "Goal: survive a power cut in any one zone.".to_owned(),
            Self::SurvivesEachZone => "Solved: the website survives the loss of any one zone.".to_owned(),
            Self::WouldStop(target) => format!("Without {target}, the website would be down."),
            Self::WouldOverload(target) => format!("Without {target}, the website would be overloaded."),
            Self::SurvivesEachKill => "Solved: the website survives the kill of any one server.".to_owned(),
        }
    }
}
