//! What a user can do in a story.

use replicarium_engine::sim::ServerId;

use crate::story::Story;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    Write,
    Delete,
    MoreCopies,
    FewerCopies,
    /// The server gains a copy or loses the one that it has, and their number stays.
    MoveCopy(ServerId),
    Kill(ServerId),
    Crash(ServerId),
    Restart(ServerId),
    CutOff(ServerId),
    Heal,
    Add,
    Remove(ServerId),
    BackUp,
    Restore,
}

impl Action {
    /// The actions to try next. The world refuses some of them.
    pub fn all(story: &Story) -> Vec<Self> {
        let mut all = vec![
            Self::Write,
            Self::Delete,
            Self::MoreCopies,
            Self::FewerCopies,
            Self::Heal,
            Self::Add,
            Self::BackUp,
            Self::Restore,
        ];
        for server in story.world.servers() {
            let on_server = [Self::MoveCopy, Self::Kill, Self::Crash, Self::Restart, Self::CutOff, Self::Remove];
            all.extend(on_server.map(|action| action(server)));
        }
        all
    }

    /// Whether it changes the copies or the servers on purpose.
    pub fn is_maintenance(self) -> bool {
        matches!(self, Self::MoreCopies | Self::FewerCopies | Self::MoveCopy(_) | Self::Add | Self::Remove(_))
    }
}
