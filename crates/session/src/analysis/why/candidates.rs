//! The changes of a design that are worth trying against one trouble.

use replicarium_engine::replication::{Description, Failover, Roles};
use replicarium_engine::sim::EventId;
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand};

use super::change::{FileCopies, RemedyChange, by_cost};
use super::policy::weakest_since;
use super::setting::settings_for;
use super::{Trouble, system};
use crate::session::Session;

#[derive(Clone, Debug)]
pub(crate) struct Candidates {
    file: String,
    /// The cheapest is first.
    pub(crate) sets: Vec<Vec<RemedyChange>>,
}

impl Candidates {
    /// The changes that the protocol recommends, and more copies or machines. `session` shows the trouble, and begins
    /// like `scenario`.
    pub(crate) fn recommended(session: &Session, scenario: &Scenario, file: &str, trouble: Trouble) -> Self {
        let copies = FileCopies::of(scenario, scenario.plan.iter().map(|timed| &timed.command), file);
        let since = session.events().iter().next_back().map_or(EventId(0), |event| event.id);
        let mut sets = helpful(session, file, trouble, copies, since);
        sets.retain(|set| !set.iter().any(|change| change.is_speculative()));
        Self { file: file.to_owned(), sets }
    }

    pub(crate) fn changed(&self, scenario: &Scenario, changes: &[RemedyChange]) -> Scenario {
        changed(scenario, changes, &self.file)
    }

    pub(crate) fn overrides(&self, scenario: &Scenario, changes: &[RemedyChange]) -> Vec<Override> {
        let changed = self.changed(scenario, changes);
        if changed.plan == scenario.plan { settings_for(changes, scenario, &changed, &self.file) } else { Vec::new() }
    }

    /// `session` is a run with the changes.
    pub(crate) fn advice(&self, scenario: &Scenario, changes: &[RemedyChange], session: &Session) -> String {
        advice(scenario, changes, session, &self.file)
    }
}

/// The sets of changes that could help, given the policy since an event. The cheapest is first.
pub(super) fn helpful(
    session: &Session,
    file: &str,
    trouble: Trouble,
    copies: FileCopies,
    since: EventId,
) -> Vec<Vec<RemedyChange>> {
    let (scenario, commands) = (session.scenario(), session.commands_since_entry());
    let mut singles = RemedyChange::candidates(scenario, &weakest_since(session, file, since), copies);
    singles.retain(|change| change.can_help(trouble, session.events().incidents()));
    singles.retain(|change| change.has_effect(scenario, &commands, file));
    match scenario.system() {
        Some(configuration) => system::sets(scenario, &configuration, singles, trouble, session.events().incidents()),
        None => by_cost(&singles),
    }
}

pub(super) fn changed(scenario: &Scenario, changes: &[RemedyChange], file: &str) -> Scenario {
    let mut changed = system::changed(scenario, changes).unwrap_or_else(|| scenario.clone());
    changed.plan = translate_all(scenario, changes, file, &scenario.plan);
    for change in changes {
        change.apply(&mut changed, file);
    }
    changed
}

/// The equivalent command in the changed run; none if it should be dropped.
pub(super) fn translate(
    scenario: &Scenario,
    changes: &[RemedyChange],
    file: &str,
    command: Command,
) -> Option<Command> {
    changes.iter().try_fold(command, |command, change| change.translate(command, file, scenario))
}

pub(super) fn translate_all(
    scenario: &Scenario,
    changes: &[RemedyChange],
    file: &str,
    commands: &[TimedCommand],
) -> Vec<TimedCommand> {
    let translate = |timed: &TimedCommand| {
        Some(TimedCommand { at: timed.at, command: translate(scenario, changes, file, timed.command.clone())? })
    };
    commands.iter().filter_map(translate).collect()
}

/// What to change and what it costs, in the words of the protocol that the file has in `changed`.
pub(super) fn advice(scenario: &Scenario, changes: &[RemedyChange], changed: &Session, file: &str) -> String {
    let protocol = changed.world.group_named(file).map(|group| changed.world.description(group));
    let leader = protocol.and_then(Description::roles).unwrap_or(Roles::PRIMARY).leader;
    order_and_cost(changes, scenario).replace(Roles::PRIMARY.leader, leader)
        + &system::caveat(scenario, changes).unwrap_or_default()
}

fn order_and_cost(changes: &[RemedyChange], scenario: &Scenario) -> String {
    let is_automatic = scenario.settings.policy.control.failover == Failover::Automatic;
    let order = |change: &RemedyChange| match *change {
        RemedyChange::AutomaticFailover if is_automatic => {
            "promote no server by hand, and rely on automatic failover".to_owned()
        }
        change => change.describe(),
    };
    let orders: Vec<String> = changes.iter().map(order).collect();
    let mut costs: Vec<&str> = Vec::new();
    for cost in changes.iter().map(|change| change.cost()) {
        costs.retain(|known| !cost.starts_with(known));
        costs.extend((!costs.iter().any(|known| known.starts_with(cost))).then_some(cost));
    }
    let orders = orders.join(", and ");
    let mut characters = orders.chars();
    let first = characters.next().map_or_else(String::new, |first| first.to_uppercase().collect());
    let order = format!("{first}{}.", characters.as_str());
    let about = match changes {
        [RemedyChange::Setting(setting)] => setting.trade_off(),
        [RemedyChange::System(safeguard)] if safeguard.is_alternative() => safeguard.about(),
        _ => return format!("{order} The cost is {}.", costs.join(", plus ")),
    };
    let warning = if changes.iter().any(|change| change.weakens()) { " This weakens a guarantee." } else { "" };
    format!("{order}{warning} About this setting: {about}")
}
