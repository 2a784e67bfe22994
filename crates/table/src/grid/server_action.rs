//! What can be done to a server. Every menu of a server takes its words from here.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, Direction};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServerAction {
    Kill,
    Crash,
    CutOff,
    RestoreLinks,
    Restart,
    Pause,
    Resume,
    Wipe,
    Promote,
    Remove,
}

impl ServerAction {
    pub fn slug(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Crash => "crash",
            Self::CutOff => "partition",
            Self::RestoreLinks => "heal-all",
            Self::Restart => "restart",
            Self::Pause => "pause",
            Self::Resume => "resume",
            Self::Wipe => "wipe",
            Self::Promote => "promote",
            Self::Remove => "remove",
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Kill => "Kill",
            Self::Crash => "Crash",
            Self::CutOff => "Cut off",
            Self::RestoreLinks => "Restore the links",
            Self::Restart => "Restart",
            Self::Pause => "Pause",
            Self::Resume => "Resume",
            Self::Wipe => "Wipe",
            Self::Promote => "Promote",
            Self::Remove => "Remove",
        }
    }

    pub fn effect(self) -> &'static str {
        match self {
            Self::Kill => "It stops, and its disk is destroyed.",
            Self::Crash => "It stops, and keeps its disk.",
            Self::CutOff => "It runs, but no message gets in or out.",
            Self::RestoreLinks => "Every link that is cut works again.",
            Self::Restart => "It starts with whatever its disk has.",
            Self::Pause => "It freezes, and keeps its memory.",
            Self::Resume => "It handles the messages that have waited.",
            Self::Wipe => "Its disk is erased while it runs.",
            Self::Promote => "It becomes the primary. Writes that it lacks are lost.",
            Self::Remove => "It leaves the cluster gracefully.",
        }
    }

    pub fn command(self, server: ServerId) -> Command {
        match self {
            Self::Kill => Command::Kill { server },
            Self::Crash => Command::Crash { server },
            Self::CutOff => Command::Partition { side: vec![server.into()], direction: Direction::Both },
            Self::RestoreLinks => Command::HealAll,
            Self::Restart => Command::Restart { server },
            Self::Pause => Command::Pause { server },
            Self::Resume => Command::Resume { server },
            Self::Wipe => Command::Wipe { server },
            Self::Promote => Command::Promote { server },
            Self::Remove => Command::RemoveServer { server },
        }
    }
}
