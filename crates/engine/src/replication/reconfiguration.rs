//! How a group moves to other servers: add them, let them catch up, hand over, and only then remove the old ones.
//!
//! The coordinator, the moves of voters and the advice all use this rule, each with the facts that it has.

use crate::sim::ServerId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum MoveStep {
    /// Wait until these servers have caught up.
    CatchUp(Vec<ServerId>),
    /// Wait, because the wanted servers could not serve the group by themselves.
    KeepSurplus,
    /// This leader gives up its role before anyone leaves.
    HandOver(ServerId),
    /// Remove these members. There are none once the move is complete.
    Remove(Vec<ServerId>),
}

impl MoveStep {
    pub fn is_wait(&self) -> bool {
        matches!(self, Self::CatchUp(_) | Self::KeepSurplus)
    }
}

#[derive(Clone, Copy, Default)]
pub(crate) struct Reconfiguration<'a> {
    pub wanted: &'a [ServerId],
    /// The servers that are in sync, or have a vote.
    pub members: &'a [ServerId],
    /// The servers that are not waited for, such as those that can become members only after another has left.
    pub standbys: &'a [ServerId],
    pub leader: Option<ServerId>,
    /// Whether writes depend on a member that is not wanted.
    pub needs_surplus: bool,
}

impl Reconfiguration<'_> {
    pub fn step(self) -> MoveStep {
        let behind = without(&without(self.wanted, self.members), self.standbys);
        if !behind.is_empty() {
            MoveStep::CatchUp(behind)
        } else if self.needs_surplus {
            MoveStep::KeepSurplus
        } else {
            self.departure()
        }
    }

    /// The step that follows the waits.
    pub fn departure(self) -> MoveStep {
        let leaving = self.leader.filter(|leader| !self.wanted.contains(leader));
        leaving.map_or_else(|| MoveStep::Remove(self.surplus()), MoveStep::HandOver)
    }

    pub fn surplus(self) -> Vec<ServerId> {
        without(self.members, self.wanted)
    }
}

fn without(servers: &[ServerId], others: &[ServerId]) -> Vec<ServerId> {
    // A group may have a thousand members.
    let mut others = others.to_vec();
    others.sort_unstable();
    servers.iter().copied().filter(|server| others.binary_search(server).is_err()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const S1: ServerId = ServerId(1);
    const S2: ServerId = ServerId(2);

    #[test]
    fn nobody_leaves_before_the_new_servers_have_caught_up_and_taken_over() {
        let start = Reconfiguration { wanted: &[S2], members: &[S1], leader: Some(S1), ..Reconfiguration::default() };
        let caught_up = Reconfiguration { members: &[S1, S2], ..start };
        for (state, step) in [
            (start, MoveStep::CatchUp(vec![S2])),
            (Reconfiguration { standbys: &[S2], ..start }, MoveStep::HandOver(S1)),
            (Reconfiguration { needs_surplus: true, ..caught_up }, MoveStep::KeepSurplus),
            (caught_up, MoveStep::HandOver(S1)),
            (Reconfiguration { leader: Some(S2), ..caught_up }, MoveStep::Remove(vec![S1])),
            (Reconfiguration { wanted: &[S1], ..start }, MoveStep::Remove(Vec::new())),
        ] {
            assert_eq!(state.step(), step);
        }
    }
}
