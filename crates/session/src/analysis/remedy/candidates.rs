//! The changes of a design that are worth trying against one trouble, and the design with some of them.

use replicarium_engine::replication::ControlRemedy;
use std::sync::Arc;

use replicarium_engine::check::LostWrite;
use replicarium_engine::replication::{DataType, Description, Failover, Policy, PolicyRemedy, Roles};
use replicarium_engine::sim::EventId;
use replicarium_engine::world::{Command, FileRequest, ServiceDescription};
use replicarium_scenario::embedding::without_entry;
use replicarium_scenario::{Override, Scenario, TimedCommand};

use super::change::{RemedyChange, by_cost, services, sort_by_cost};
use super::copies::FileCopies;
use super::policy::weakest_since;
use super::setting::settings_for;
use super::system;
use crate::analysis::trouble::Trouble;
use crate::session::Session;

/// The sets of changes that could help, given the policy since an event. The cheapest is first.
pub(crate) fn helpful(
    session: &Session,
    file: &str,
    trouble: Trouble,
    copies: FileCopies,
    since: EventId,
) -> Vec<Vec<RemedyChange>> {
    let scenario = session.scenario();
    let commands = session.commands_since_entry();
    let service = session.world.describe_service(file);
    let file = stored_name(session, file);
    let policy = weakest_since(session, file, since);
    let mut singles = RemedyChange::candidates(scenario, &policy, copies, edited_as(session));
    if let Some(service) = &service {
        singles.retain(|change| concerns_service(*change, service, trouble));
        if trouble.is_about_availability() {
            singles.extend(services::candidates(service, session.world.servers().count()));
        }
        singles.sort_by_key(|change| change.price());
    }
    let id = session.world.files().find(|id| session.file_name(*id) == file);
    let undone = || session.world.undone_write(id?).filter(|_| trouble == Trouble::Stale);
    let lost = id.and_then(|id| session.world.lost_write(id)).or_else(undone);
    let is_undone = lost.is_some_and(|lost| lost.undone_by.is_some());
    singles.retain(|change| {
        change.can_help(trouble, session.events().incidents())
            || (is_undone && matches!(change, RemedyChange::IdempotencyKey))
    });
    if is_conflict(lost, trouble) {
        singles.retain(|change| !matches!(change, RemedyChange::OneMoreServer | RemedyChange::Copies { .. }));
    }
    singles.retain(|change| change.has_effect(scenario, &commands, file));
    let mut sets = if let Some(configuration) = scenario.system() {
        system::sets(scenario, &configuration, singles, trouble, session.events().incidents())
    } else {
        let mut sets = by_cost(&singles);
        sets.extend(dependent_pairs(&singles, &policy, scenario.settings.servers.len()));
        sets.extend(with_server_and_shared_load(&singles, session.world.servers().count()));
        sort_by_cost(&mut sets);
        sets
    };
    if copies.is_adjustable {
        // The cluster would add the missing copies by itself, and the advice would hide what saves the file.
        sets.retain(|changes| !copies.are_too_few_for(changes, &policy));
    }
    sets
}

/// The name of the file that a service reads. Any other name stays as it is.
fn stored_name<'a>(session: &'a Session, name: &'a str) -> &'a str {
    let file = session.world.describe_service(name).and_then(|service| service.reads);
    file.map_or(name, |file| session.file_name(file))
}

/// Whether a change that may save a file can help a service too.
fn concerns_service(change: RemedyChange, service: &ServiceDescription, trouble: Trouble) -> bool {
    match change {
        RemedyChange::OneMoreServer => true,
        _ if trouble == Trouble::Overloaded => false,
        RemedyChange::Rule(PolicyRemedy::Control(_))
        | RemedyChange::ThreeCoordinators
        | RemedyChange::DefaultTimeouts
        | RemedyChange::DefaultRule(_) => true,
        _ => service.reads.is_some(),
    }
}

/// A standby's capacity counts only once the load is shared, so an instance on a new server takes three changes.
fn with_server_and_shared_load(singles: &[RemedyChange], servers: usize) -> Option<Vec<RemedyChange>> {
    let instances = RemedyChange::Instances { instances: u8::try_from(servers + 1).ok()? };
    let changes = vec![RemedyChange::ShareLoad, instances, RemedyChange::OneMoreServer];
    changes.iter().all(|change| singles.contains(change)).then_some(changes)
}

/// Pairs each rule with those that the protocol recommends only after it. For example, a read quorum may overlap every write
/// quorum only once that has grown too.
fn dependent_pairs(singles: &[RemedyChange], policy: &Policy, servers: usize) -> Vec<Vec<RemedyChange>> {
    let recommended = policy.remedies(servers, false);
    let mut pairs = Vec::new();
    for &single in singles {
        let RemedyChange::Rule(first) = single else { continue };
        let mut changed = *policy;
        first.apply(&mut changed);
        for second in changed.remedies(servers, false) {
            if second.name() != first.name() && !recommended.contains(&second) {
                pairs.push(vec![single, RemedyChange::Rule(second)]);
            }
        }
    }
    pairs
}

/// The rules that only a cluster with one more server can have, each with that server. The server alone doesn't put a
/// write on more disks.
pub(crate) fn with_one_more_server(
    session: &Session,
    file: &str,
    copies: FileCopies,
    since: EventId,
) -> Vec<Vec<RemedyChange>> {
    let policy = weakest_since(session, file, since);
    let servers = session.scenario().settings.servers.len();
    let possible = policy.remedies(servers, false);
    let rules = policy.remedies(servers + 1, false).into_iter().filter(|rule| !possible.contains(rule));
    let with_server = |rule| {
        let mut changes = vec![RemedyChange::OneMoreServer, RemedyChange::Rule(rule)];
        if copies.are_too_few_for(&changes, &policy) {
            changes.extend(u8::try_from(servers + 1).map(|copies| RemedyChange::Copies { copies }));
        }
        changes
    };
    rules.map(with_server).collect()
}

/// Whether the order of operations is at fault. More servers would only shift their timing.
fn is_conflict(lost: Option<LostWrite>, trouble: Trouble) -> bool {
    matches!(trouble, Trouble::Inconsistent | Trouble::AppliedTwice)
        || lost.is_some_and(|lost| lost.outranked_by.or(lost.overwritten_by).or(lost.undone_by).is_some())
}

/// The data type that every file is edited as, if there is one. A protocol merges all its files in the same way.
fn edited_as(session: &Session) -> Option<DataType> {
    let mut types = session.command_history().into_iter().filter_map(|timed| match timed.command {
        Command::ByClient { request: FileRequest::Edit { edit, .. }, .. } => Some(edit.data_type()),
        _ => None,
    });
    let first = types.next()?;
    (types.all(|other| other == first) && session.world.files().all(|file| session.world.records_values(file)))
        .then_some(first)
}

/// A scenario, and the file or the service that a remedy has to save.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Design {
    pub scenario: Arc<Scenario>,
    /// For a service, this is the file that it reads, or else its own name.
    pub file: String,
    service: Option<String>,
}

impl Design {
    /// `subject` is the name of a file or a service in `session`.
    pub(crate) fn new(session: &Session, scenario: Arc<Scenario>, subject: &str) -> Self {
        let service = session.world.describe_service(subject).map(|service| service.name);
        Self { scenario, file: stored_name(session, subject).to_owned(), service }
    }

    pub(crate) fn has_file(&self) -> bool {
        self.service.as_ref() != Some(&self.file)
    }

    pub(crate) fn changed(&self, changes: &[RemedyChange]) -> Scenario {
        let mut changed = system::changed(&self.scenario, changes).unwrap_or_else(|| Scenario::clone(&self.scenario));
        changed.plan = self.translate(changes, &self.scenario.plan);
        for change in changes {
            change.apply(&mut changed, &self.file);
            services::apply(*change, &mut changed, self.service.as_deref());
        }
        changed
    }

    /// The equivalent commands in the changed run. Some may be dropped.
    pub(crate) fn translate(&self, changes: &[RemedyChange], commands: &[TimedCommand]) -> Vec<TimedCommand> {
        let translate = |TimedCommand { at, command }: TimedCommand| {
            let command = changes
                .iter()
                .try_fold(command, |command, change| change.translate(command, &self.file, &self.scenario))?;
            if self.service.is_none() || command.service() != self.service.as_deref() {
                return Some(TimedCommand { at, command });
            }
            let command = changes.iter().fold(command, |command, change| services::translate(*change, command));
            Some(TimedCommand { at, command })
        };
        commands.iter().cloned().filter_map(translate).collect()
    }

    /// The overrides that make the changes; empty if overrides alone can't.
    pub(crate) fn overrides(&self, changes: &[RemedyChange]) -> Vec<Override> {
        settings_for(changes, &self.scenario, &self.changed(changes))
    }

    /// Like `overrides`, but leaves the planned commands as they are.
    pub(crate) fn overrides_without_plan(&self, changes: &[RemedyChange]) -> Vec<Override> {
        let mut changed = self.changed(changes);
        changed.plan.clone_from(&self.scenario.plan);
        settings_for(changes, &self.scenario, &changed)
    }

    /// Another scenario with the changes, also in its plan. None if no overrides of its text make them.
    pub(crate) fn applied_to(&self, original: &Scenario, changes: &[RemedyChange]) -> Option<Scenario> {
        let is_dropped = |timed: &TimedCommand| self.translate(changes, std::slice::from_ref(timed)).is_empty();
        let mut scenario = original.clone();
        while let Some(index) = scenario.plan.iter().position(is_dropped) {
            let removal = without_entry(&scenario, index + 1)?;
            scenario = scenario.set(&removal.key, &removal.value).ok()?;
        }
        let design = Self { scenario: Arc::new(scenario), ..self.clone() };
        let settings = design.overrides(changes);
        if settings.is_empty() {
            return None;
        }
        let overrides = [&design.scenario.overrides[..], &settings].concat();
        let changed = Scenario::parse_with(&original.file_name(), &original.source, &overrides).ok()?;
        // The entries of the text need not be in the order of the plan.
        let expected = self.translate(changes, &original.plan);
        let has_same_times = changed.plan.iter().map(|timed| timed.at).eq(expected.iter().map(|timed| timed.at));
        has_same_times.then_some(changed)
    }

    /// What to change and what it costs, in the words of the protocol that the file has in the `changed` run.
    pub(crate) fn advice(&self, changes: &[RemedyChange], changed: &Session) -> String {
        self.advice_with_cost(changes, changed, None)
    }

    /// Like `advice`, with a further cost that a run has shown.
    pub(crate) fn advice_with_cost(
        &self,
        changes: &[RemedyChange],
        changed: &Session,
        observed: Option<&str>,
    ) -> String {
        let cost = self.in_own_words(&cost_sentence(changes, observed), changed);
        format!("{} {cost}", self.instruction(changes, changed))
    }

    /// The first sentence of the advice.
    pub(crate) fn instruction(&self, changes: &[RemedyChange], changed: &Session) -> String {
        self.in_own_words(&instruction(changes, &self.scenario), changed)
    }

    fn in_own_words(&self, text: &str, changed: &Session) -> String {
        let protocol = changed.world.group_named(&self.file).map(|group| changed.world.description(group));
        text.replace(Roles::PRIMARY.leader, protocol.and_then(Description::roles).unwrap_or(Roles::PRIMARY).leader)
    }
}

fn instruction(changes: &[RemedyChange], scenario: &Scenario) -> String {
    let is_automatic = scenario.settings.policy.control.failover == Failover::Automatic;
    let describe = |change: &RemedyChange| match *change {
        RemedyChange::Rule(PolicyRemedy::Control(ControlRemedy::AutomaticFailover)) if is_automatic => {
            "promote no server by hand, and rely on automatic failover".to_owned()
        }
        change => change.describe(),
    };
    let clauses = changes.iter().map(describe).collect::<Vec<_>>().join(", and ");
    let mut characters = clauses.chars();
    let first = characters.next().map_or_else(String::new, |first| first.to_uppercase().collect());
    format!("{first}{}{}.", characters.as_str(), system::caveat(scenario, changes).unwrap_or_default())
}

fn cost_sentence(changes: &[RemedyChange], observed: Option<&str>) -> String {
    let known = changes.iter().filter(|change| !change.is_speculative() || change.weakens());
    let mut costs: Vec<&str> = Vec::new();
    // "Slower writes" is not repeated beside "slower writes across zones".
    for cost in known.map(|change| change.cost()) {
        costs.retain(|other| !cost.starts_with(other));
        if !costs.iter().any(|other| other.starts_with(cost)) {
            costs.push(cost);
        }
    }
    costs.extend(observed);
    if costs.is_empty() {
        "Its cost was not measured.".to_owned()
    } else {
        format!("The cost is {}.", costs.join(", plus "))
    }
}

impl FileCopies {
    /// Whether the changes raise the number of servers that a write needs above the copies that they leave the file.
    fn are_too_few_for(self, changes: &[RemedyChange], policy: &Policy) -> bool {
        let Some(mut copies) = self.now else { return false };
        let mut changed = *policy;
        for change in changes {
            match *change {
                RemedyChange::Rule(remedy) => remedy.apply(&mut changed),
                RemedyChange::Setting(setting) => setting.apply(&mut changed),
                RemedyChange::Copies { copies: more } => copies = more,
                _ => {}
            }
        }
        servers_needed(&changed) > servers_needed(policy).max(copies.into())
    }
}

fn servers_needed(policy: &Policy) -> usize {
    (policy.files.replicas_needed(policy) + 1).max(policy.promises().acks.in_sync_min)
}
