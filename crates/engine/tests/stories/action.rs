//! What a user can do in a story, and how that is written.

use std::fmt;

use replicarium_engine::sim::{ClientId, CoordinatorId, NodeId, ServerId};

use crate::story::Story;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OnFile {
    Write,
    Delete,
    MoreCopies,
    FewerCopies,
    Restore,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OnServer {
    Kill,
    Crash,
    Restart,
    CutOff,
    Remove,
    Promote,
    StallDisk,
    FillDisk,
    RepairDisk,
    Pause,
    Resume,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OnWebsite {
    MoreInstances,
    FewerInstances,
    SwitchMode,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    Website(OnWebsite),
    File(OnFile, &'static str),
    Server(OnServer, ServerId),
    /// The server gains a copy or loses the one that it has, and their number stays.
    MoveCopy(&'static str, ServerId),
    CutLink(ServerId, NodeId),
    Heal,
    Add,
    BackUp,
    RestoreAll,
    /// So many milliseconds pass.
    Wait(u64),
    Settle,
}

impl Action {
    /// The actions of the front page. The world refuses some of them.
    pub fn ordinary(story: &Story) -> Vec<Self> {
        use OnFile::{Delete, FewerCopies, MoreCopies, Write};
        use OnServer::{Crash, CutOff, Kill, Promote, Remove, Restart};
        let mut all = vec![Self::Heal, Self::Add, Self::BackUp, Self::RestoreAll];
        for file in story.files.iter().filter(|file| !file.is_service()) {
            all.extend([Write, Delete, MoreCopies, FewerCopies].map(|action| Self::File(action, file.name)));
            all.extend(story.world.servers().map(|server| Self::MoveCopy(file.name, server)));
        }
        for server in story.world.servers() {
            all.extend([Kill, Crash, Restart, CutOff, Remove, Promote].map(|action| Self::Server(action, server)));
        }
        if story.start.has_website() {
            all.extend([OnWebsite::MoreInstances, OnWebsite::FewerInstances, OnWebsite::SwitchMode].map(Self::Website));
        }
        all
    }

    /// The ordinary actions, and those that only walks take.
    pub fn all(story: &Story) -> Vec<Self> {
        use OnServer::{FillDisk, Pause, RepairDisk, Resume, StallDisk};
        let mut all = Self::ordinary(story);
        all.extend(story.files.iter().map(|file| Self::File(OnFile::Restore, file.name)));
        for server in story.world.servers() {
            all.extend([StallDisk, FillDisk, RepairDisk, Pause, Resume].map(|action| Self::Server(action, server)));
            let peers = story.world.servers().filter(|other| *other > server).map(NodeId::Server);
            let others = [NodeId::Client(ClientId(1)), NodeId::Coordinator(CoordinatorId(1))];
            all.extend(peers.chain(others).map(|other| Self::CutLink(server, other)));
        }
        all
    }

    pub fn parse(word: &str, story: &Story) -> Option<Self> {
        if let Some(number) = word.strip_suffix("ms") {
            return number.parse().ok().map(Self::Wait);
        }
        Self::all(story).into_iter().chain([Self::Settle]).find(|action| action.to_string() == word)
    }

    /// Whether it changes the copies or the servers on purpose.
    pub fn is_maintenance(self) -> bool {
        matches!(
            self,
            Self::File(OnFile::MoreCopies | OnFile::FewerCopies, _)
                | Self::MoveCopy(..)
                | Self::Add
                | Self::Server(OnServer::Remove, _)
        )
    }

    /// Whether it names a server for a copy, or changes for a while which ones can take one.
    pub fn limits_choice(self) -> bool {
        match self {
            Self::Server(action, _) => !matches!(action, OnServer::Kill | OnServer::Remove | OnServer::Promote),
            _ => matches!(self, Self::MoveCopy(..) | Self::CutLink(..) | Self::Add),
        }
    }
}

impl fmt::Display for Action {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Website(action) => write!(formatter, "{action:?}"),
            Self::File(action, file) => write!(formatter, "{action:?}({file})"),
            Self::Server(action, server) => write!(formatter, "{action:?}({server})"),
            Self::MoveCopy(file, server) => write!(formatter, "MoveCopy({file},{server})"),
            Self::CutLink(server, NodeId::Coordinator(_)) => write!(formatter, "CutLink({server},coordinator)"),
            Self::CutLink(server, NodeId::Client(_)) => write!(formatter, "CutLink({server},client)"),
            Self::CutLink(server, other) => write!(formatter, "CutLink({server},{other})"),
            Self::Wait(milliseconds) => write!(formatter, "{milliseconds}ms"),
            Self::Settle => write!(formatter, "…"),
            Self::Heal | Self::Add | Self::BackUp | Self::RestoreAll => write!(formatter, "{self:?}"),
        }
    }
}
