//! A short summary of a branch's outcome.

use replicarium_engine::world::View;
use replicarium_engine::world::ledger::{ServiceVerdict, Verdict};
use replicarium_session::Session;
use replicarium_table::verdicts::Verdicts;

/// The worst condition in a branch's final state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BranchOutcome {
    /// The branch has not been run to its end yet.
    Unknown,
    /// No acknowledged write is lost, and every file is available.
    NothingLost,
    /// There are no files, and every service is available.
    Served,
    /// A service is overloaded.
    Overloaded,
    /// The number of services that are down.
    NotServed(usize),
    /// The number of files that exist but that no client can reach.
    OutOfReach(usize),
    /// The number of files that have lost an acknowledged write.
    Lost(usize),
}

impl BranchOutcome {
    pub(crate) fn now(session: &Session) -> Self {
        let view = session.view();
        Self::new(&view, &Verdicts::new(session, &view))
    }

    pub(crate) fn new(view: &View, verdicts: &Verdicts) -> Self {
        let rows = &view.ledger.rows;
        let files = |verdict: Verdict| rows.iter().filter(|row| row.verdict == verdict).count();
        let services = |verdict: ServiceVerdict| verdicts.rows().filter(|row| row.verdict == verdict).count();
        match (files(Verdict::LostAcknowledged), files(Verdict::Unavailable), services(ServiceVerdict::Down)) {
            (0, 0, 0) if services(ServiceVerdict::Overloaded) > 0 => Self::Overloaded,
            (0, 0, 0) if rows.is_empty() && !view.services.is_empty() => Self::Served,
            (0, 0, 0) => Self::NothingLost,
            (0, 0, services) => Self::NotServed(services),
            (0, files, _) => Self::OutOfReach(files),
            (files, ..) => Self::Lost(files),
        }
    }

    pub(crate) fn text(self) -> String {
        match self {
            Self::Unknown => "…".to_owned(),
            Self::NothingLost => "nothing lost".to_owned(),
            Self::Served => "available".to_owned(),
            Self::Overloaded => "overloaded".to_owned(),
            Self::NotServed(1) => "service down".to_owned(),
            Self::NotServed(services) => format!("{services} services down"),
            Self::OutOfReach(1) => "1 unavailable".to_owned(),
            Self::OutOfReach(files) => format!("{files} unavailable"),
            Self::Lost(1) => "data lost".to_owned(),
            Self::Lost(files) => format!("lost in {files} files"),
        }
    }

    pub(crate) fn class(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::NothingLost | Self::Served => "kept",
            Self::Overloaded | Self::NotServed(_) | Self::OutOfReach(_) => "away",
            Self::Lost(_) => "lost",
        }
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{ServerId, Span};
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    fn after(slug: &str, commands: Vec<Command>) -> BranchOutcome {
        let mut session = Session::new(Scenario::by_slug(slug).expect("it is built in"), 61);
        session.advance(session.start() + Span::from_millis(200));
        for command in commands {
            session.apply(command).expect("it can be done");
        }
        session.advance(session.now() + Span::from_millis(20));
        BranchOutcome::now(&session)
    }

    fn crash(server: u16) -> Command {
        Command::Crash { server: ServerId(server) }
    }

    #[test]
    fn the_worst_condition_is_reported() {
        assert_eq!(after("at-work", Vec::new()), BranchOutcome::NothingLost);
        assert_eq!(after("active-active", Vec::new()), BranchOutcome::Served);
        assert_eq!(after("active-active", vec![crash(1), crash(2)]), BranchOutcome::NotServed(1));
        let all_down = after("at-work", vec![crash(1), crash(2), crash(3)]);
        assert!(matches!(all_down, BranchOutcome::OutOfReach(files) if files > 0), "{all_down:?}");
        let killed = after("at-work", (1..=3).map(|server| Command::Kill { server: ServerId(server) }).collect());
        assert!(matches!(killed, BranchOutcome::Lost(files) if files > 0), "{killed:?}");
    }
}
