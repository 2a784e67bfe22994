//! Events specific to chain replication, and their descriptions.

use serde::{Deserialize, Serialize};

use crate::replication::{Describe, FileNames, Importance, Topic, counted, group_suffix, in_group};
use crate::sim::{FileId, GroupId, ServerId};

/// An event that only a chain reports. Events common to all protocols are notes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fact {
    /// The head has set the order of the chain.
    Ordered {
        /// The servers, from the head to the tail.
        servers: Vec<ServerId>,
    },
    /// The head queues a request because too many updates are in flight.
    UpdateWaits {
        /// The file of the request.
        file: FileId,
        /// The limit on updates in flight.
        in_flight: usize,
    },
    /// A client reads a file that has an update in flight, so the member asks for the committed version.
    AsksVersion {
        /// The file.
        file: FileId,
        /// The server that is asked.
        reader: ServerId,
    },
    /// A member sends its successor the updates that the successor is missing.
    CatchesUp {
        /// The server that lags.
        server: ServerId,
        /// The first missing index.
        from_index: u64,
        /// The number of missing updates.
        count: u64,
    },
    /// The head asks the coordinator to remove a server from the chain.
    Lags {
        /// The server that is silent.
        server: ServerId,
        /// Its predecessor, which has not heard from it.
        before: ServerId,
    },
    /// A server has caught up and joined the chain.
    CaughtUp {
        /// The server.
        server: ServerId,
    },
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, group: GroupId, names: FileNames<'_, '_>) -> String {
        match self {
            Self::Ordered { servers } => {
                let order: Vec<String> = servers.iter().map(ToString::to_string).collect();
                match order.as_slice() {
                    [only] => {
                        format!(
                            "The chain{} has one server left, so {only} is both head and tail.",
                            group_suffix(group)
                        )
                    }
                    order => format!("The chain{} is {}.", group_suffix(group), order.join(" → ")),
                }
            }
            Self::UpdateWaits { file, in_flight } => {
                let limit = counted(*in_flight as u64, "update");
                format!("The next update of {} is queued because at most {limit} may be in flight.", names(*file))
            }
            Self::AsksVersion { file, reader } => {
                let file = names(*file);
                format!(
                    "An update of {file} is in flight, so {server} asks {reader} for the committed version and \
                     returns that."
                )
            }
            Self::CatchesUp { server: next, count: 0, .. } => format!("{next} is already up to date with {server}."),
            Self::CatchesUp { server: next, from_index, count: 1 } => {
                format!("{server} sends {next} the one update it is missing, update {from_index}.")
            }
            Self::CatchesUp { server: next, from_index, count } => {
                format!("{server} sends {next} the {count} updates it is missing, starting at update {from_index}.")
            }
            Self::Lags { server: silent, before } => format!(
                "{before} has not heard from {silent} for too long, so {server} asks the coordinator to remove \
                 {silent} from the chain."
            ),
            Self::CaughtUp { server: new } => format!("{new} has caught up{} and is the new tail.", in_group(group)),
        }
    }

    fn label(&self) -> String {
        match self {
            Self::Ordered { servers } => {
                let order: Vec<String> = servers.iter().map(ToString::to_string).collect();
                order.join(" → ")
            }
            Self::UpdateWaits { .. } => "queues an update".to_owned(),
            Self::AsksVersion { reader, .. } => format!("asks {reader} for the version"),
            Self::CatchesUp { server, .. } => format!("sends {server} missing updates"),
            Self::Lags { server, .. } => format!("asks to drop {server}"),
            Self::CaughtUp { server } => format!("{server} is the new tail"),
        }
    }

    fn annotation(&self) -> Option<String> {
        Some(match self {
            Self::AsksVersion { reader, .. } => {
                format!("had an unconfirmed copy, so it asked {reader} which version to serve")
            }
            Self::CatchesUp { server, .. } => format!("resent what {server} was missing"),
            _ => return None,
        })
    }

    fn importance(&self) -> Importance {
        match self {
            Self::UpdateWaits { .. } | Self::Lags { .. } => Importance::Waiting,
            Self::AsksVersion { .. } => Importance::Routine,
            Self::Ordered { .. } | Self::CatchesUp { .. } => Importance::Notable,
            Self::CaughtUp { .. } => Importance::Good,
        }
    }

    fn topic(&self) -> Topic {
        match self {
            Self::UpdateWaits { .. } | Self::AsksVersion { .. } => Topic::Traffic,
            Self::CatchesUp { .. } => Topic::Copying,
            Self::CaughtUp { .. } => Topic::Recovery,
            Self::Ordered { .. } | Self::Lags { .. } => Topic::Members,
        }
    }

    fn file(&self) -> Option<FileId> {
        match self {
            Self::UpdateWaits { file, .. } | Self::AsksVersion { file, .. } => Some(*file),
            Self::Ordered { .. } | Self::CatchesUp { .. } | Self::Lags { .. } | Self::CaughtUp { .. } => None,
        }
    }

    fn file_mut(&mut self) -> Option<&mut FileId> {
        match self {
            Self::UpdateWaits { file, .. } | Self::AsksVersion { file, .. } => Some(file),
            Self::Ordered { .. } | Self::CatchesUp { .. } | Self::Lags { .. } | Self::CaughtUp { .. } => None,
        }
    }

    fn waits_for(&self) -> Option<String> {
        if let Self::UpdateWaits { .. } = self { Some("window full".to_owned()) } else { None }
    }

    fn order(&self) -> Option<&[ServerId]> {
        if let Self::Ordered { servers } = self { Some(servers) } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_queued_update_names_its_file() {
        let mut waits = Fact::UpdateWaits { file: FileId(1), in_flight: 2 };
        if let Some(file) = waits.file_mut() {
            *file = FileId(2);
        }
        assert_eq!((waits.file(), waits.waits_for()), (Some(FileId(2)), Some("window full".to_owned())));
        let mut lags = Fact::Lags { server: ServerId(2), before: ServerId(1) };
        assert_eq!(lags.file_mut(), None);
        assert_eq!(lags.waits_for(), None);
    }
}
