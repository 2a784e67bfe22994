//! The settings of a search.

use replicarium_engine::replication::Property;
use replicarium_engine::world::Command;
use replicarium_session::Session;
use replicarium_session::analysis::{Search, SearchError, SearchFault, SearchGoal, SearchSettings};
use replicarium_table::is_free_play;

/// A change of a search's settings.
#[derive(Clone, Copy)]
pub enum Change {
    /// Toggles a goal.
    Goal(SearchGoal),
    /// Toggles a kind of fault.
    Kind(SearchFault),
    /// The most faults in one run.
    Faults(usize),
    /// The most destroyed disks in one run.
    LostDisks(usize),
    /// The number of runs.
    Schedules(usize),
    /// Toggles whether the search starts from the present state.
    FromNow,
}

pub(crate) fn goals(session: &Session) -> Vec<SearchGoal> {
    let can_diverge = session.description().has(Property::CanDiverge);
    let world = session.world();
    let can_overload = world
        .service_names()
        .filter_map(|name| world.describe_service(name))
        .any(|service| service.can_be_overloaded());
    let is_possible = |goal: &SearchGoal| match goal {
        SearchGoal::Divergence => can_diverge,
        SearchGoal::Overload => can_overload,
        _ => true,
    };
    SearchGoal::ALL.iter().copied().filter(is_possible).collect()
}

pub(crate) struct Form {
    pub(crate) settings: SearchSettings,
    pub(crate) kinds: Vec<SearchFault>,
    pub(crate) schedules: usize,
    pub(crate) is_from_now: bool,
}

impl Form {
    /// A run that the user has changed is searched from now, since the changes may be part of its design. So is one
    /// whose script has changed a setting, or has only written free play's files.
    /// Linearizability is left out unless the user asks for it, because few
    /// designs promise it. A story is only about lost writes and stopped service.
    pub(crate) fn new(session: &Session, is_story: bool) -> Self {
        let has_new_settings =
            session.command_history().iter().any(|timed| matches!(timed.command, Command::SetPolicy { .. }));
        let has_opening_writes = is_free_play(session.scenario()) && !session.command_history().is_empty();
        let is_from_now = session.given() > 0 || has_new_settings || (has_opening_writes && !is_story);
        let mut settings = SearchSettings::default();
        settings.goals = if is_story { vec![SearchGoal::LostWrite, SearchGoal::Outage] } else { goals(session) };
        settings.goals.retain(|goal| *goal != SearchGoal::Linearizability);
        let schedules = usize::try_from(settings.schedules).unwrap_or(usize::MAX);
        Self { settings, kinds: session.usual_faults(), schedules, is_from_now }
    }

    pub(crate) fn apply(&mut self, change: Change) {
        match change {
            Change::Goal(goal) => toggle(&mut self.settings.goals, goal),
            Change::Kind(kind) => toggle(&mut self.kinds, kind),
            Change::Faults(count) => self.settings.faults = count,
            Change::LostDisks(count) => self.settings.lost_disks = count,
            Change::Schedules(count) => self.schedules = count,
            Change::FromNow => self.is_from_now = !self.is_from_now,
        }
    }

    /// Begins a search for these goals.
    pub(crate) fn begin(&self, session: &Session, goals: &[SearchGoal]) -> Result<Search, SearchError> {
        let mut settings = self.settings.clone();
        settings.goals = goals.to_vec();
        settings.kinds = Some(self.kinds.clone());
        settings.schedules = self.schedules as u64;
        let begin = if self.is_from_now { Search::new } else { Search::from_start };
        begin(session, settings)
    }
}

fn toggle<T: PartialEq>(chosen: &mut Vec<T>, item: T) {
    match chosen.iter().position(|other| *other == item) {
        Some(index) => drop(chosen.remove(index)),
        None => chosen.push(item),
    }
}
