//! A restore's next step for one file, as a pure function. The runtime performs it, and the ledger's promise prints it.

use crate::client::Target;
use crate::world::membership::writability::{Vacancy, Writability, WriteNeed};

/// What a restore does to a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RestoreAction {
    Write(Target),
    /// Starts its group again on usable servers.
    Recreate,
    /// Promotes a server or forces a configuration, as an operator would.
    TakeOver,
}

/// What has to be true before a file can come back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RestoreCondition {
    Writable(WriteNeed),
    /// An update that the site lacks would later be merged into the restored value.
    CompleteSite,
}

impl RestoreCondition {
    pub fn clause(self) -> &'static str {
        match self {
            Self::Writable(WriteNeed::OnlyServer) => "it has a server that can take a write",
            Self::Writable(WriteNeed::EnoughServers) => "enough of its servers can take a write",
            Self::Writable(WriteNeed::OwnServer) => "the server that takes its writes can be reached",
            Self::Writable(WriteNeed::Operator) => "its servers can take a write",
            Self::CompleteSite => "a server that the client can reach has all of its updates",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RestoreStep {
    /// None while the restore waits. It sends a write even if that can't succeed yet, as any client would.
    pub action: Option<RestoreAction>,
    /// None if the file comes back without anyone's help.
    pub condition: Option<RestoreCondition>,
}

/// How long a restore has been waiting for a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Waited {
    Briefly,
    /// A failover would have ended by now.
    TooLong,
    /// Its own takeover may still succeed.
    SinceTakeover,
}

/// One file, as a restore finds it.
#[derive(Clone, Copy)]
pub(crate) struct FileRestore {
    pub writability: Writability,
    /// Where the write may go.
    pub target: Option<Target>,
    /// Whether a takeover could discard writes of files that are not being restored.
    pub risks_others: bool,
    pub waited: Waited,
}

impl FileRestore {
    pub fn step(self) -> RestoreStep {
        let Writability { vacancy, need, takeover_suffices } = self.writability;
        let condition = need.map(RestoreCondition::Writable);
        let Some(vacancy) = vacancy else {
            let site = self.target.is_none().then_some(RestoreCondition::CompleteSite);
            return RestoreStep { action: self.target.map(RestoreAction::Write), condition: condition.or(site) };
        };
        if vacancy == Vacancy::AwaitsVoters || self.risks_others {
            return RestoreStep { action: None, condition };
        }
        let action = match (vacancy, self.waited) {
            (_, Waited::SinceTakeover) | (Vacancy::AwaitsFailover, Waited::Briefly) => None,
            (Vacancy::Destroyed, _) => Some(RestoreAction::Recreate),
            _ => Some(RestoreAction::TakeOver),
        };
        RestoreStep { action, condition: condition.filter(|_| !takeover_suffices) }
    }
}

#[cfg(test)]
mod tests {
    use super::RestoreAction::{Recreate, TakeOver, Write};
    use super::*;
    use crate::sim::ServerId;

    const TARGET: Target = Target::Server(ServerId(1));
    const HELP: Option<RestoreCondition> = Some(RestoreCondition::Writable(WriteNeed::Operator));

    fn stalled(vacancy: Option<Vacancy>, waited: Waited) -> FileRestore {
        let writability = Writability { vacancy, need: Some(WriteNeed::Operator), takeover_suffices: true };
        FileRestore { writability, target: Some(TARGET), risks_others: false, waited }
    }

    #[test]
    fn a_restore_needs_help_unless_its_own_takeover_ends_the_stall() {
        for (vacancy, waited, action, condition) in [
            (None, Waited::Briefly, Some(Write(TARGET)), HELP),
            (Some(Vacancy::Destroyed), Waited::Briefly, Some(Recreate), None),
            (Some(Vacancy::AwaitsOperator), Waited::Briefly, Some(TakeOver), None),
            (Some(Vacancy::AwaitsOperator), Waited::SinceTakeover, None, None),
            (Some(Vacancy::AwaitsFailover), Waited::Briefly, None, None),
            (Some(Vacancy::AwaitsFailover), Waited::TooLong, Some(TakeOver), None),
            (Some(Vacancy::AwaitsVoters), Waited::TooLong, None, HELP),
        ] {
            let mut file = stalled(vacancy, waited);
            assert_eq!(file.step(), RestoreStep { action, condition }, "{vacancy:?}, {waited:?}");
            file.writability.takeover_suffices = false;
            assert_eq!(file.step(), RestoreStep { action, condition: HELP }, "{vacancy:?}, {waited:?}");
        }
    }

    #[test]
    fn a_restore_never_takes_over_at_the_cost_of_other_files() {
        let file = FileRestore { risks_others: true, ..stalled(Some(Vacancy::AwaitsOperator), Waited::TooLong) };
        assert_eq!(file.step(), RestoreStep { action: None, condition: HELP });
    }

    #[test]
    fn a_restore_waits_for_a_site_with_every_update() {
        let mut file = FileRestore { target: None, ..stalled(None, Waited::Briefly) };
        file.writability.need = None;
        assert_eq!(file.step(), RestoreStep { action: None, condition: Some(RestoreCondition::CompleteSite) });
    }
}
