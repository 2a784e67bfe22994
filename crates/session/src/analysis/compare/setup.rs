//! What the inputs of two runs have in common, and how they differ.

use replicarium_engine::sim::Time;
use replicarium_engine::text::shortened;
use replicarium_scenario::{Scenario, TimedCommand};

use super::contender::Contender;
use crate::session::{Session, command_label};

/// The maximum number of differences that are named. The rest are only counted.
const DIFFERENCES_SHOWN: usize = 3;

/// An input that two runs share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shared {
    /// What it is, such as `seed 61` or `faults and plan`.
    pub what: String,
    /// Further detail; may be empty.
    pub detail: String,
}

/// An input in which two runs differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contrast {
    /// What it is: the key of a setting such as `protocol.acks`, or `seed`, `plan`, `random faults` or `commands`.
    pub key: String,
    /// Its value in A.
    pub a: String,
    /// Its value in B.
    pub b: String,
}

/// What the inputs of two runs have in common, and how they differ.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Setup {
    /// What is the same.
    pub same: Vec<Shared>,
    /// What differs; empty for two runs that are the same.
    pub different: Vec<Contrast>,
}

impl Setup {
    pub(super) fn from_worlds(worlds: &[Contender; 2]) -> Self {
        let [a, b] = [worlds[0].session(), worlds[1].session()];
        let mut setup = Self::default();
        if a.seed() == b.seed() {
            setup.same.push(Shared { what: format!("seed {}", a.seed()), detail: String::new() });
        } else {
            setup.different.push(Contrast { key: "seed".to_owned(), a: a.seed().to_string(), b: b.seed().to_string() });
        }
        let settings = different_settings(a.scenario(), b.scenario());
        let plan_a = &a.scenario().plan;
        let plan_b = &b.scenario().plan;
        if plan_a == plan_b {
            setup.add_steps("plan", true, [plan_a.len(), plan_b.len()], || plan(a));
        } else {
            let a = a.named(only_in(plan_a, plan_b));
            let b = b.named(only_in(plan_b, plan_a));
            setup.different.push(Contrast { key: "plan".to_owned(), a, b });
        }
        if a.scenario().chaos.is_some() || b.scenario().chaos.is_some() {
            let one = &a.scenario().chaos;
            let two = &b.scenario().chaos;
            let count = |is_there: bool| usize::from(is_there);
            setup.add_steps("random faults", one == two, [count(one.is_some()), count(two.is_some())], || {
                // The faults that are drawn also depend on the seed and the servers.
                "their settings".to_owned()
            });
        }
        let [of_a, of_b] = [commands(&worlds[0]), commands(&worlds[1])];
        setup.add_steps("commands", of_a == of_b, [of_a.len(), of_b.len()], String::new);
        if a.seed() == b.seed() && settings.iter().all(|contrast| !contrast.key.starts_with("clients")) {
            let workloads = a.scenario().settings.clients.iter().filter(|client| client.workload.is_some()).count();
            if workloads > 0 {
                setup
                    .same
                    .push(Shared { what: "operations".to_owned(), detail: "from the client workloads".to_owned() });
            }
        }
        setup.different.extend(settings);
        setup
    }

    /// Adds a list of steps by their counts, unless neither run has any.
    fn add_steps(&mut self, key: &str, is_same: bool, [a, b]: [usize; 2], detail: impl Fn() -> String) {
        if is_same && a > 0 {
            self.same.push(Shared { what: key.to_owned(), detail: detail() });
        } else if !is_same {
            let count = |count: usize| if count == 0 { "none".to_owned() } else { count.to_string() };
            self.different.push(Contrast { key: key.to_owned(), a: count(a), b: count(b) });
        }
    }

    /// What differs, in one line.
    #[must_use]
    pub fn difference(&self) -> String {
        let mut keys: Vec<String> = self
            .different
            .iter()
            .take(DIFFERENCES_SHOWN)
            .map(|contrast| shortened(&contrast.key).into_owned())
            .collect();
        let more = self.different.len().saturating_sub(DIFFERENCES_SHOWN);
        if more > 0 {
            keys.push(format!("{more} more"));
        }
        match keys.as_slice() {
            [] => "nothing".to_owned(),
            [one] => one.clone(),
            [first @ .., last] => format!("{} and {last}", first.join(", ")),
        }
    }

    /// A label for each run, as in `acks = none`, if they differ in exactly one setting.
    #[must_use]
    pub fn labels(&self) -> Option<[String; 2]> {
        let [only] = self.different.as_slice() else { return None };
        if !only.key.contains('.') {
            return None;
        }
        let key = only.key.strip_suffix(".name").unwrap_or(&only.key);
        let name = key.rsplit('.').next().unwrap_or(key);
        Some([&only.a, &only.b].map(|value| format!("{name} = {}", shortened(value))))
    }
}

/// A run's commands, including pending ones, with times on the visible clock.
fn commands(world: &Contender) -> Vec<TimedCommand> {
    let session = world.session();
    let timed = |timed: &TimedCommand| TimedCommand {
        at: Time::ZERO + timed.at.since(session.start()),
        command: timed.command.clone(),
    };
    session.commands().iter().map(timed).chain(world.pending().cloned()).collect()
}

/// A short description of the plan.
fn plan(session: &Session) -> String {
    match session.scenario().plan.as_slice() {
        [] => String::new(),
        [first] => format!("1 step, at {}", first.at),
        [first, .., last] => {
            format!("{} steps, from {} to {}", session.scenario().plan.len(), first.at, last.at)
        }
    }
}

/// A short description of the steps that only `plan` has.
fn only_in(plan: &[TimedCommand], other: &[TimedCommand]) -> String {
    let own: Vec<&TimedCommand> = plan.iter().filter(|step| !other.contains(step)).collect();
    match own.as_slice() {
        [] => "no extra steps".to_owned(),
        [one] => format!("{} at {}", command_label(&one.command), one.at),
        [first, more @ ..] => format!("{} at {}, and {} more", command_label(&first.command), first.at, more.len()),
    }
}

/// The settings whose effective values differ. Setting a key to its default in one scenario is not a difference.
fn different_settings(a: &Scenario, b: &Scenario) -> Vec<Contrast> {
    let named_a = a.named_settings();
    let named_b = b.named_settings();
    let value = |named: &[(String, String)], key: &str| {
        named.iter().find(|(known, _)| known == key).map(|(_, value)| value.clone())
    };
    let mut keys: Vec<&str> = named_a.iter().map(|(key, _)| key.as_str()).collect();
    keys.extend(named_b.iter().map(|(key, _)| key.as_str()).filter(|key| value(&named_a, key).is_none()));
    let mut different = Vec::new();
    for key in keys {
        let of_a = value(&named_a, key);
        let of_b = value(&named_b, key);
        let is_same = match (&of_a, &of_b) {
            (Some(one), Some(two)) => one == two,
            (Some(named), None) => changes_nothing(b, key, named),
            (None, Some(named)) => changes_nothing(a, key, named),
            (None, None) => true,
        };
        if !is_same {
            let describe = |value: Option<String>, scenario: &Scenario| {
                // A missing list entry has no default.
                let usual = if key.contains('[') { "none" } else { "default" };
                let text = value.or_else(|| scenario.rule(key)).unwrap_or_else(|| usual.to_owned());
                text.replace("\\n", " ").trim().to_owned()
            };
            different.push(Contrast { key: key.to_owned(), a: describe(of_a, a), b: describe(of_b, b) });
        }
    }
    different
}

fn changes_nothing(scenario: &Scenario, key: &str, value: &str) -> bool {
    scenario.set(key, value).is_ok_and(|set| {
        set.settings == scenario.settings && set.files == scenario.files && set.backups == scenario.backups
    })
}
