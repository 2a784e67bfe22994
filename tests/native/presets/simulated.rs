//! Carries out a case of `tests/databases/` on a preset. It never sees the recorded outcome.

use std::collections::{BTreeMap, BTreeSet};

use database_cases::{Action, Answer, Case, Condition, Node, Outcome, Step};
use replicarium_engine::check::{Checker, Oracle as _};
use replicarium_engine::client::{Outcome as Reply, Refusal};
use replicarium_engine::replication::{AckWhen, OperationOptions};
use replicarium_engine::sim::{ClientId, Content, CoordinatorId, NodeId, OperationId, ServerId, Span};
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom, Role, ServerStatus, ServerView, World};
use replicarium_systems::{Configuration, System};

use super::scenario;

/// As on real servers, a commit counts as waiting after this long.
const PATIENCE: Span = Span::from_millis(4_000);
/// The limit of every wait.
const LIMIT: Span = Span::from_millis(120_000);
const STEP: Span = Span::from_millis(20);

struct Run<'a> {
    case: &'a Case,
    /// Each node's settings, which decide the ack level of its writes.
    configurations: BTreeMap<Node, Configuration>,
    system: System,
    world: World,
    checker: Checker,
    writes: BTreeMap<&'a str, (Node, OperationId, Option<&'a str>)>,
    /// What could not be carried out.
    gaps: Vec<String>,
}

/// The outcome, and the steps that the simulator could not follow. `policy` overrides the preset.
pub fn run(system: System, case: &Case, seed: u64, policy: &str) -> (Outcome, Vec<String>) {
    let configuration = configuration(system, case);
    let clients = if system == System::Etcd {
        "[[clients]]\n".repeat(case.nodes.into())
    } else {
        "[[clients]]\ntime_out = '100 s'\n[[clients]]\ntime_out = '1 s'\n".to_owned()
    };
    let world = World::new(scenario(&format!("{}{clients}[policy]\n{policy}", configuration.to_toml())).settings, seed);
    let configurations = case.data_nodes().map(|node| (node, configuration.clone())).collect();
    let (checker, writes, gaps) = Default::default();
    let mut run = Run { case, configurations, system, world, checker, writes, gaps };
    run.pass(Span::from_millis(500));
    let answers = case.steps.iter().filter_map(|step| Some((step.text.clone(), run.step(step)?))).collect();
    if system == System::Etcd {
        // A real member applies a forwarded write before it answers. Here it does so at the next heartbeat.
        run.pass(Span::from_millis(110));
    }
    let running = case.data_nodes().filter(|node| run.view(*node).status == ServerStatus::Up);
    let survivors = running.map(|node| (node, run.keys(node))).collect();
    assert_eq!(run.checker.violations(), [], "{}", case.about);
    (Outcome { checksum: case.checksum(), answers, survivors }, run.gaps)
}

fn configuration(system: System, case: &Case) -> Configuration {
    let mut configuration = Configuration::new(system);
    let mut set = |name: &str, value: &str| configuration.set(name, value).expect("the setting is valid");
    let replicas = (case.nodes - 1).to_string();
    match system {
        System::PostgreSql => set("standbys", &replicas),
        System::Redis => {
            set("replicas", &replicas);
            set("sentinels", &case.sentinels.to_string());
        }
        _ => set("members", &case.nodes.to_string()),
    }
    for (name, value) in case.settings.iter().chain(&case.sentinel).chain(case.on.values().flatten()) {
        set(name, value);
    }
    if case.steps.iter().any(|step| matches!(step.action, Action::PauseWalWriter(_))) {
        set("wal_writer_delay", "10s");
    }
    configuration
}

fn server(node: Node) -> ServerId {
    let Node::Data(number) = node else { panic!("{node} holds no data") };
    ServerId(number.into())
}

fn node_id(node: Node) -> NodeId {
    if let Node::Sentinel(number) = node { NodeId::Coordinator(CoordinatorId(number)) } else { server(node).into() }
}

/// An etcd member forwards requests, so its client may ask every member that it reaches itself.
fn client_of(node: Node) -> ClientId {
    let Node::Data(number) = node else { panic!("{node} holds no data") };
    ClientId(number.into())
}

/// The number of replicas and the timeout of `WAIT` or `WAITAOF`.
fn wait_arguments(option: &str) -> Option<(u32, u64)> {
    let mut words = option.strip_prefix("WAIT")?.rsplit(' ');
    let timeout = words.next()?.parse().ok()?;
    Some((words.next()?.parse().ok()?, timeout))
}

impl<'a> Run<'a> {
    fn observe(&mut self) {
        let events = self.world.take_events();
        self.checker.observe(&self.world, &events);
    }

    fn apply(&mut self, command: Command) -> Option<OperationId> {
        let operation = self.world.apply(command).unwrap_or_else(|error| panic!("{error}: {}", self.case.about));
        self.observe();
        operation
    }

    fn pass(&mut self, span: Span) {
        let end = self.world.now() + span;
        while self.world.next_at().is_some_and(|at| at <= end) {
            self.world.step();
            self.observe();
        }
        self.world.advance(end);
    }

    /// Stops right after the event that makes the condition true, so that the next fault comes as early as it can.
    fn wait(&mut self, limit: Span, mut holds: impl FnMut(&mut Self) -> bool) -> bool {
        let end = self.world.now() + limit;
        while !holds(self) {
            if self.world.next_at().is_none_or(|at| at > end) {
                return false;
            }
            self.world.step();
            self.observe();
        }
        true
    }

    fn reply(&mut self, operation: OperationId, limit: Span) -> Option<Reply> {
        self.wait(limit, |run| run.world.outcome_of(operation).is_some());
        self.world.outcome_of(operation).cloned()
    }

    fn view(&self, node: Node) -> ServerView {
        self.world.view().servers.into_iter().find(|view| view.id == server(node)).expect("the server exists")
    }

    fn is_primary(&self, node: Node) -> bool {
        self.view(node).role == Role::Primary
    }

    fn keys(&self, node: Node) -> BTreeSet<String> {
        let world = &self.world;
        let content = |file| world.copy_shown(server(node), world.group_of(file)?, file)?.content.as_ref();
        world.files().filter(|file| content(*file).is_some()).map(|file| world.file_name(file).to_owned()).collect()
    }

    fn request(&mut self, node: Node, request: FileRequest, options: OperationOptions) -> OperationId {
        let (client, via) = if self.system == System::Etcd {
            (client_of(node), None)
        } else {
            // A simulated client repeats a request that a replica refuses, so it must give up soon.
            (ClientId(if self.is_primary(node) { 1 } else { 2 }), Some(server(node)))
        };
        self.apply(Command::WithOptions { client, via, request, options }).expect("an operation starts")
    }

    /// The ack level that the preset gives to this option, if it differs from the cluster's.
    fn level(&self, node: Node, option: Option<&str>) -> OperationOptions {
        let mut configuration = self.configurations[&node].clone();
        if let Some((replicas, _)) = option.and_then(wait_arguments) {
            configuration.set("wait", &replicas.to_string()).expect("the number is valid");
        } else if let Some((name, value)) = option.and_then(|option| option.split_once('=')) {
            configuration.set(name, value).expect("the level is valid");
        }
        let own = scenario(&configuration.to_toml()).settings.policy.primary_replica;
        let mut options = OperationOptions::default();
        if own != self.world.settings().policy.primary_replica {
            let is_on_disk = option.is_some_and(|option| option.starts_with("WAITAOF"));
            (options.acks, options.ack_when) =
                (Some(own.acks), Some(if is_on_disk { AckWhen::OnDisk } else { own.ack_when }));
        }
        options
    }

    fn answer(&mut self, (node, operation, option): (Node, OperationId, Option<&str>), limit: Span) -> Answer {
        let wait = option.and_then(wait_arguments);
        let limit = wait.filter(|(_, timeout)| *timeout > 0).map_or(limit, |(_, timeout)| Span::from_millis(timeout));
        let local = option.is_some_and(|option| option.starts_with("WAITAOF")).then_some(1);
        match (self.reply(operation, limit), wait) {
            (Some(Reply::Done(_)), Some((replicas, _))) => {
                Answer::Counted(local.into_iter().chain([replicas]).collect())
            }
            (Some(Reply::Done(_)), None) => Answer::Acknowledged,
            (Some(Reply::Refused(Refusal::TooFewInSync)), _) => Answer::TooFewReplicas,
            (Some(Reply::Refused(Refusal::NoPrimary)), _) if self.system != System::Etcd => Answer::ReadOnly,
            (Some(_), _) => Answer::Failed,
            (None, Some(_)) => {
                let acks = self.view(node).waiting.expect("the write waits for acks").acks;
                Answer::Counted(vec![u32::try_from(acks).expect("there are few")])
            }
            (None, None) => Answer::Waiting,
        }
    }

    fn read(&mut self, node: Node, option: Option<&str>) -> Answer {
        let is_local = if self.system == System::Etcd { option.is_some() } else { !self.is_primary(node) };
        let from = if is_local { ReadFrom::Server(server(node)) } else { ReadFrom::Primary };
        let mut keys = BTreeSet::new();
        for file in self.writes.keys().map(ToString::to_string).collect::<Vec<_>>() {
            let operation =
                self.request(node, FileRequest::Read { file: file.clone(), from }, OperationOptions::default());
            let Some(Reply::Found(copy)) = self.reply(operation, LIMIT) else { return Answer::Failed };
            keys.extend(copy.and_then(|copy| copy.content).map(|_| file));
        }
        Answer::Keys(keys)
    }

    fn step(&mut self, step: &'a Step) -> Option<Answer> {
        let option = step.option.as_deref();
        let patience = if self.system == System::Etcd { LIMIT } else { PATIENCE };
        if let Action::Write(key, node) | Action::Send(key, node) = &step.action {
            let write = FileRequest::Write {
                file: key.clone(),
                content: Content::new(&b"1"[..]),
                placement: Placement::EveryServer,
            };
            let operation = self.request(*node, write, self.level(*node, option));
            self.writes.insert(key, (*node, operation, option));
        }
        match &step.action {
            Action::Write(key, _) | Action::Check(key) => Some(self.answer(self.writes[key.as_str()], patience)),
            Action::Await(key) => Some(self.answer(self.writes[key.as_str()], LIMIT)),
            Action::Delete(key, node) => {
                let operation = self.request(*node, FileRequest::Delete { file: key.clone() }, self.level(*node, None));
                Some(self.answer((*node, operation, None), LIMIT))
            }
            Action::Read(node) => Some(self.read(*node, option)),
            _ => {
                self.act(step);
                None
            }
        }
    }

    fn act(&mut self, step: &Step) {
        let command = match step.action {
            Action::Send(..) | Action::PauseWalWriter(_) => return,
            Action::Cut(ref one, ref other) => return self.cut(one, other),
            Action::Heal => Command::HealAll,
            Action::Pause(node) => Command::Pause { server: server(node) },
            Action::Resume(node) => Command::Resume { server: server(node) },
            Action::Kill(Node::Sentinel(number)) => Command::CrashCoordinator { node: CoordinatorId(number) },
            Action::Restart(Node::Sentinel(number)) => Command::RestartCoordinator { node: CoordinatorId(number) },
            Action::Kill(node) => Command::CrashProcess { server: server(node) },
            Action::Destroy(node) => Command::Kill { server: server(node) },
            Action::Rewind(node, _) => Command::Wipe { server: server(node) },
            Action::Save(_) => return self.world.flush_caches(),
            Action::Stop(node) => {
                self.pass(Span::from_millis(1_000));
                self.world.flush_caches();
                Command::CrashProcess { server: server(node) }
            }
            Action::Restart(node) => {
                self.apply(Command::Restart { server: server(node) });
                if step.option.is_some() {
                    self.apply(Command::ForceConfiguration { server: server(node) });
                }
                return self.pass(STEP);
            }
            Action::Promote(node) => return self.promote(node),
            // With automatic failover, the coordinator tells an old primary to follow.
            Action::Point(node, _) if self.is_primary(node) => super::command("policy = { failover = 'automatic' }"),
            Action::Point(node, primary) => Command::HealLink { first: node_id(node), second: node_id(primary) },
            Action::Set(ref name, node, ref value) if name == "synchronous_standby_names" && value.is_empty() => {
                self.configurations.get_mut(&node).expect("the node exists").set(name, value).expect("it may be empty");
                if self.view(node).waiting.is_none() {
                    return;
                }
                super::command("policy = { acks = 'none' }")
            }
            Action::Wait(time) => return self.pass(Span::from_millis(time.as_secs() * 1_000)),
            Action::WaitUntil(node, ref condition) => {
                if !self.wait_until(node, condition) {
                    self.gaps.push(format!("{}: never", step.text));
                }
                return;
            }
            _ => return self.gaps.push(format!("{}: not simulated", step.text)),
        };
        self.apply(command);
    }

    fn cut(&mut self, one: &[Node], other: &[Node]) {
        for (first, second) in one.iter().flat_map(|first| other.iter().map(|second| (*first, *second))) {
            self.apply(Command::CutLink { first: node_id(first), second: node_id(second) });
            if self.system == System::Etcd {
                for (own, far) in [(first, second), (second, first)] {
                    self.apply(Command::CutLink { first: NodeId::Client(client_of(own)), second: node_id(far) });
                }
            }
        }
    }

    /// The simulator's promotion also points the other replicas at the new primary, which a case does in a later step.
    fn promote(&mut self, node: Node) {
        let replicas: Vec<Node> = self.case.data_nodes().filter(|other| ![node, Node::FIRST].contains(other)).collect();
        self.cut(&[node], &replicas);
        self.apply(Command::Promote { server: server(node) });
        assert!(self.wait(LIMIT, |run| run.is_primary(node)), "{node} is not promoted: {}", self.case.about);
    }

    fn wait_until(&mut self, node: Node, condition: &Condition) -> bool {
        match condition {
            Condition::Has(key) => self.wait(LIMIT, |run| run.keys(node).contains(key)),
            Condition::Lacks(key) => self.wait(LIMIT, |run| !run.keys(node).contains(key)),
            Condition::Primary => self.wait(LIMIT, |run| run.is_primary(node)),
            Condition::Replica | Condition::Leaderless => self.wait(LIMIT, |run| !run.is_primary(node)),
            Condition::Available => self.wait(LIMIT, |run| run.read(node, None) != Answer::Failed),
            // These states are internal, so the next steps have to show them. The time is above `min-replicas-max-lag`,
            // and below every `wal_sender_timeout`.
            Condition::Replicas(_) | Condition::Diverged => {
                self.pass(Span::from_millis(15_000));
                true
            }
        }
    }
}
