//! A case: a cluster, its settings, and what happens to it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use anyhow::{Context as _, Result, bail, ensure};
use serde::Deserialize;

use crate::step::{Action, Condition, Node, Step};
use crate::system::System;

/// Settings by their real names. Those that are not listed have the system's defaults.
pub type Settings = BTreeMap<String, String>;

/// A case starts with no data, with `n1` as the primary or leader, and with every replica connected.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// What the case shows, in a sentence.
    pub about: String,
    /// The number of nodes that hold data.
    pub nodes: u8,
    /// The number of Redis Sentinels.
    #[serde(default)]
    pub sentinels: u8,
    /// The settings of all nodes that hold data.
    #[serde(default)]
    pub settings: Settings,
    /// Settings that differ on one node.
    #[serde(default)]
    pub on: BTreeMap<Node, Settings>,
    /// Sentinel's `quorum` and its other settings for this primary.
    #[serde(default)]
    pub sentinel: Settings,
    /// The steps, in order.
    pub steps: Vec<Step>,
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    Running,
    Paused,
    Down,
    Destroyed,
}

impl Case {
    /// Reads the cases of a system from `cases/`, by name.
    ///
    /// # Errors
    /// If the file can't be read, or a case is invalid.
    pub fn load(system: System) -> Result<BTreeMap<String, Self>> {
        let path = system.file_in("cases");
        let load = || Self::parse(system, &fs::read_to_string(&path)?);
        load().with_context(|| path.display().to_string())
    }

    pub(crate) fn parse(system: System, text: &str) -> Result<BTreeMap<String, Self>> {
        let cases: BTreeMap<String, Self> = toml::from_str(text)?;
        for (name, case) in &cases {
            case.validate(system).with_context(|| format!("case {name}"))?;
        }
        Ok(cases)
    }

    /// The nodes that hold data.
    pub fn data_nodes(&self) -> impl Iterator<Item = Node> + use<> {
        (1..=self.nodes).map(Node::Data)
    }

    /// All nodes.
    pub fn all_nodes(&self) -> impl Iterator<Item = Node> + use<> {
        self.data_nodes().chain((1..=self.sentinels).map(Node::Sentinel))
    }

    /// The settings of one node that holds data.
    #[must_use]
    pub fn settings_of(&self, node: Node) -> Settings {
        self.settings.clone().into_iter().chain(self.on.get(&node).cloned().unwrap_or_default()).collect()
    }

    /// A checksum of everything but the description. It reveals an outcome that was recorded before an edit.
    #[must_use]
    pub fn checksum(&self) -> String {
        let mut lines = vec![format!("{} {}", self.nodes, self.sentinels)];
        let nodes = self.data_nodes().map(|node| self.settings_of(node));
        for settings in nodes.chain([self.sentinel.clone()]) {
            lines.extend(settings.iter().map(|(name, value)| format!("{name}={value}")));
            lines.push(String::new());
        }
        lines.push(String::new());
        lines.extend(self.steps.iter().map(|step| step.text.clone()));
        format!("{:08x}", crc32fast::hash(lines.join("\n").as_bytes()))
    }

    fn validate(&self, system: System) -> Result<()> {
        ensure!(self.nodes > 0, "`nodes` must be at least 1");
        ensure!(self.sentinels == 0 || system == System::Redis, "only Redis has `sentinels`");
        ensure!(self.sentinels > 0 || self.sentinel.is_empty(), "`sentinel` needs `sentinels`");
        ensure!(self.sentinels == 0 || self.sentinel.contains_key("quorum"), "`sentinels` needs `sentinel.quorum`");
        for node in self.on.keys() {
            ensure!(self.data_nodes().any(|known| known == *node), "`on.{node}` names no node that holds data");
        }
        let mut states = self.all_nodes().map(|node| (node, State::Running)).collect();
        let mut keys = BTreeSet::new();
        for (index, step) in self.steps.iter().enumerate() {
            check_support(system, step)
                .and_then(|()| check_keys(&step.action, &mut keys))
                .and_then(|()| check_states(&step.action, &mut states))
                .with_context(|| format!("step {}, `{}`", index + 1, step.text))?;
        }
        ensure!(!states.values().any(|state| *state == State::Paused), "resume or kill every paused node");
        Ok(())
    }
}

fn check_support(system: System, step: &Step) -> Result<()> {
    use System::{Etcd, Postgresql, Redis};
    let systems: &[System] = match &step.action {
        Action::Cancel(_)
        | Action::PauseWalWriter(_)
        | Action::Rewind(..)
        | Action::WaitUntil(_, Condition::Diverged) => &[Postgresql],
        Action::Save(_) => &[Redis],
        Action::WaitUntil(_, Condition::Available | Condition::Leaderless) => &[Etcd],
        Action::Promote(_)
        | Action::Point(..)
        | Action::Set(..)
        | Action::WaitUntil(_, Condition::Primary | Condition::Replica | Condition::Replicas(_)) => {
            &[Postgresql, Redis]
        }
        _ => &System::ALL,
    };
    ensure!(systems.contains(&system), "{} has no such step", system.name());
    let Some(option) = &step.option else { return Ok(()) };
    let prefixes: &[&str] = match (&step.action, system) {
        (Action::Write(..) | Action::Send(..), Postgresql) => &["synchronous_commit="],
        (Action::Write(..) | Action::Send(..), Redis) => &["WAIT ", "WAITAOF "],
        (Action::Read(_), Etcd) => &["--consistency="],
        (Action::Restart(_), Etcd) => &["--force-new-cluster"],
        _ => bail!("this step takes no option in {}", system.name()),
    };
    ensure!(prefixes.iter().any(|prefix| option.starts_with(prefix)), "the option must begin with one of {prefixes:?}");
    Ok(())
}

fn check_keys<'a>(action: &'a Action, written: &mut BTreeSet<&'a str>) -> Result<()> {
    match action {
        Action::Write(key, _) | Action::Send(key, _) => ensure!(written.insert(key), "each write needs a new key"),
        Action::Check(key)
        | Action::Await(key)
        | Action::Cancel(key)
        | Action::Delete(key, _)
        | Action::WaitUntil(_, Condition::Has(key) | Condition::Lacks(key)) => {
            ensure!(written.contains(key.as_str()), "no earlier step writes {key}");
        }
        _ => {}
    }
    Ok(())
}

fn check_states(action: &Action, states: &mut BTreeMap<Node, State>) -> Result<()> {
    use State::{Destroyed, Down, Paused, Running};
    let mut change = |node: &Node, from: &[State], to: Option<State>| {
        let state = states.get_mut(node).with_context(|| format!("the case has no node {node}"))?;
        let name = match state {
            Running => "running",
            Paused => "paused",
            Down => "down",
            Destroyed => "destroyed",
        };
        ensure!(from.contains(state), "{node} is {name} at this step");
        *state = to.unwrap_or(*state);
        Ok(())
    };
    let holds_data = |node: &Node| {
        ensure!(matches!(node, Node::Data(_)), "{node} holds no data");
        Ok(())
    };
    match action {
        Action::Write(_, node)
        | Action::Send(_, node)
        | Action::Delete(_, node)
        | Action::Read(node)
        | Action::PauseWalWriter(node)
        | Action::Promote(node)
        | Action::Save(node)
        | Action::Set(_, node, _)
        | Action::WaitUntil(node, _) => holds_data(node).and(change(node, &[Running], None)),
        Action::Point(node, primary) | Action::Rewind(node, primary) => {
            holds_data(node).and(holds_data(primary))?;
            change(node, if matches!(action, Action::Point(..)) { &[Running] } else { &[Down] }, None)?;
            change(primary, &[Running], None)
        }
        Action::Cut(one, other) => {
            ensure!(!one.iter().any(|node| other.contains(node)), "a node is on both sides");
            one.iter().chain(other).try_for_each(|node| change(node, &[Running, Paused, Down], None))
        }
        Action::Pause(node) => change(node, &[Running], Some(Paused)),
        Action::Resume(node) => change(node, &[Paused], Some(Running)),
        Action::Stop(node) => change(node, &[Running], Some(Down)),
        Action::Kill(node) => change(node, &[Running, Paused], Some(Down)),
        Action::Destroy(node) => change(node, &[Running, Paused, Down], Some(Destroyed)),
        Action::Restart(node) => change(node, &[Down], Some(Running)),
        Action::Check(_) | Action::Await(_) | Action::Cancel(_) | Action::Heal | Action::Wait(_) => Ok(()),
    }
}
