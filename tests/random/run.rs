//! One run: faults and operations checked by the models, and then recovery after all faults are healed.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::sim::{
    Content, CoordinatorId, DiskCondition, LinkQuality, NodeId, OperationId, Purpose, ServerId, Span, Stream, Streams,
    Time, ZoneId,
};
use replicarium_engine::world::{
    Command, Direction, Importance, OperationKind, OutcomeView, Placement, ReadFrom, Role, ServerStatus, View,
};
use replicarium_scenario::{PLAN_LIMIT, TimedCommand};
use replicarium_session::Session;

use super::model::{Failure, Model, failure, is_healthy};
use super::options::{FIRST_CONTENT, Operator, Options, PHASE_ONE, pick};
use super::promised::InjectedFaults;
use super::registers::{Registers, Request, Response};
use super::{copies, linearizable, settle, verdicts};

/// The most commands in the first phase. A scenario file holds [`PLAN_LIMIT`], and the second phase adds some.
const COMMANDS_LIMIT: usize = PLAN_LIMIT - 150;

/// The time between two checks of the ledger's verdicts in the first phase.
const CHECK_VERDICTS_EVERY: Span = Span::from_millis(1_000);

/// A session with the models that check it.
pub struct Runner {
    pub session: Session,
    pub model: Model,
    pub options: Options,
    /// Whether all faults are healed and the cluster has recovered.
    pub is_at_rest: bool,
    /// The clients' requests and responses.
    pub registers: Registers,
    /// The operation that the last command started.
    pub started: Option<OperationId>,
    observed: usize,
    given: InjectedFaults,
    /// When the verdicts are checked next. It depends on the seed alone, so that a replay checks the same moments.
    next_check: Time,
}

/// The result of a run, and the commands that produced it.
pub struct Outcome {
    /// None if it failed before it began.
    pub session: Option<Session>,
    pub failure: Option<Failure>,
    /// The commands of the first phase. Those of the second follow from them.
    pub commands: Vec<TimedCommand>,
}

impl Runner {
    pub fn new(options: &Options) -> Result<Self, Failure> {
        let mut session = Session::new(&Arc::new(options.scenario()), options.seed);
        session.stop_saving_worlds();
        let model = Model::new(options);
        let mut stream = Streams::new(options.seed).stream(Purpose::Chaos, (u64::MAX - 20, options.family as u64));
        let next_check = session.start()
            + Span::from_micros(1 + stream.below(options.scale.scaled(CHECK_VERDICTS_EVERY).as_micros()));
        let mut runner = Self {
            session,
            model,
            options: options.clone(),
            is_at_rest: false,
            registers: Registers::default(),
            started: None,
            observed: 0,
            given: InjectedFaults::default(),
            next_check,
        };
        runner.observe_events()?;
        // The scenario's initial files are already written.
        for operation in runner.session.view().operations {
            let content = Content::new(FIRST_CONTENT);
            runner.registers.on_request(
                operation.id,
                &operation.name,
                Request::Change(Some(content)),
                operation.started,
            );
        }
        Ok(runner)
    }

    /// Feeds the new events to the model, and checks the invariants.
    fn observe_events(&mut self) -> Result<(), Failure> {
        for event in self.session.events().skip(self.observed) {
            self.model.observe(&event)?;
        }
        self.observed = self.session.events().len();
        match self.session.violations().first() {
            Some(violation) => {
                failure(violation.invariant.name(), format!("at {} {}", violation.at, violation.sentence))
            }
            None => Ok(()),
        }
    }

    /// Advances to `until` and runs all checks.
    pub fn go(&mut self, until: Time) -> Result<View, Failure> {
        while self.next_check <= until.min(self.at(self.end_of_phase_one())) {
            self.session.advance(self.next_check);
            self.observe_events()?;
            verdicts::check(&self.session)?;
            self.next_check = self.next_check + self.scaled(CHECK_VERDICTS_EVERY);
        }
        self.session.advance(until);
        self.observe_events()?;
        let view = self.session.view();
        self.model.compare(&view)?;
        self.compare_registers(&view)?;
        self.no_disk_holds_too_much(&view)?;
        Ok(view)
    }

    /// Passes the outcomes of finished operations to the register model.
    fn compare_registers(&mut self, view: &View) -> Result<(), Failure> {
        let open: BTreeSet<OperationId> = self.registers.open().collect();
        for operation in view.operations.iter().filter(|operation| open.contains(&operation.id)) {
            let Some(ended) = operation.ended else { continue };
            let response = match &operation.outcome {
                OutcomeView::Ok { content: Some(content), .. } if content.is_corrupt() => Response::Nothing,
                OutcomeView::Ok { content, .. } if operation.kind == OperationKind::Read => {
                    Response::Found(content.clone())
                }
                OutcomeView::Ok { .. } => Response::Done,
                OutcomeView::Refused(_) => Response::Refused,
                OutcomeView::Unknown | OutcomeView::Pending => Response::Nothing,
            };
            let promised = self.given.promised(&self.options, self.is_at_rest);
            if let Some(violation) = self.registers.on_response(operation.id, response, ended, promised) {
                return failure("clients-can-rely-on-it", violation);
            }
        }
        Ok(())
    }

    fn no_disk_holds_too_much(&self, view: &View) -> Result<(), Failure> {
        let capacity = self.options.settings.disk.capacity_bytes.unwrap_or(u64::MAX);
        match view.servers.iter().find(|server| server.used_bytes > capacity) {
            Some(server) => {
                failure("disks-have-a-capacity", format!("{} holds {} bytes", server.id, server.used_bytes))
            }
            None => Ok(()),
        }
    }

    /// Applies a command and records it, unless it is refused.
    fn give_and_record(&mut self, command: Command, commands: &mut Vec<TimedCommand>) -> Result<(), Failure> {
        let at = self.since_start();
        let command = limit_to_scenario_range(command);
        // Record it first, because it may be the command that breaks an invariant.
        commands.push(TimedCommand { at, command: command.clone() });
        if commands.len() > COMMANDS_LIMIT || !self.give(command)? {
            commands.pop();
        }
        Ok(())
    }

    /// Applies a command. Returns false if the world refuses it in its current state.
    pub fn give(&mut self, command: Command) -> Result<bool, Failure> {
        self.given.note(&command);
        let applied = self.session.apply(command.clone());
        let is_done = applied.is_ok();
        let started = applied.ok().flatten();
        self.started = started;
        if let Some(operation) = started {
            let (file, request) = match &command {
                Command::Write { file, content, .. } => (file, Request::Change(Some(content.clone()))),
                Command::Delete { file } => (file, Request::Change(None)),
                Command::Read { file, from: ReadFrom::Primary } => (file, Request::Read),
                Command::Read { file, .. } => (file, Request::ReadAnywhere),
                _ => return self.observe_events().map(|()| is_done),
            };
            // The register model doesn't know the contents that workloads write.
            if *file != FILES[3] {
                self.registers.on_request(operation, file, request, self.session.now());
            }
        }
        match (command, started) {
            (Command::Write { content, .. }, Some(operation)) => self.model.note_content(operation, content),
            (Command::Read { from, .. }, Some(operation)) if from != ReadFrom::Primary => {
                self.model.note_read_anywhere(operation);
            }
            _ => {}
        }
        self.observe_events()?;
        Ok(is_done)
    }

    /// Scales a duration from the default heartbeat interval to this run's.
    pub fn scaled(&self, span: Span) -> Span {
        self.options.scale.scaled(span)
    }

    /// Advances by a scaled duration.
    pub fn wait(&mut self, span: Span) -> Result<View, Failure> {
        self.go(self.session.now() + self.scaled(span))
    }

    fn end_of_phase_one(&self) -> Time {
        Time::ZERO + self.scaled(PHASE_ONE)
    }

    fn since_start(&self) -> Time {
        Time::ZERO + self.session.now().since(self.session.start())
    }

    fn at(&self, time: Time) -> Time {
        self.session.start() + time.since(Time::ZERO)
    }
}

/// Limits a bit number to the 32 bits that a scenario file allows.
fn limit_to_scenario_range(command: Command) -> Command {
    match command {
        Command::Rot { server, file, bit } => Command::Rot { server, file, bit: bit & u64::from(u32::MAX) },
        other => other,
    }
}

/// Generates a run from its seed while playing it.
pub fn generate(options: &Options) -> Outcome {
    let mut commands = Vec::new();
    let (session, failure) = both_phases(options, |runner| draw_phase_one(runner, &mut commands));
    Outcome { session, failure, commands }
}

/// Replays a run from its commands, and returns its session and its failure.
pub fn replay(options: &Options, commands: &[TimedCommand]) -> (Option<Session>, Option<Failure>) {
    both_phases(options, |runner| {
        for timed in commands {
            runner.go(runner.at(timed.at))?;
            runner.give(timed.command.clone())?;
        }
        runner.go(runner.at(runner.end_of_phase_one())).map(drop)
    })
}

fn both_phases(
    options: &Options,
    phase_one: impl FnOnce(&mut Runner) -> Result<(), Failure>,
) -> (Option<Session>, Option<Failure>) {
    let mut runner = match Runner::new(options) {
        Ok(runner) => runner,
        Err(failure) => return (None, Some(failure)),
    };
    let failure = phase_one(&mut runner).and_then(|()| settle::phase_two(&mut runner));
    let failure = failure.and_then(|()| linearizable::check(&runner.session)).err();
    (Some(runner.session), failure)
}

fn draw_phase_one(runner: &mut Runner, commands: &mut Vec<TimedCommand>) -> Result<(), Failure> {
    let options = runner.options.clone();
    let stream = |number: u64| Streams::new(options.seed).stream(Purpose::Chaos, (number, options.family as u64));
    let mut operator = stream(u64::MAX - 6);
    let mut stream = stream(u64::MAX - 1);
    let files: Vec<String> = FILES.iter().map(|file| (*file).to_owned()).collect();
    let scaled = |timed: TimedCommand| TimedCommand {
        at: Time::ZERO + options.scale.scaled(timed.at.since(Time::ZERO)),
        ..timed
    };
    let mut chaos = options.chaos.schedule(&options.settings, &files, options.seed).into_iter().map(scaled).peekable();
    let end = runner.end_of_phase_one();
    loop {
        let next = runner.since_start() + Span::from_micros(1 + stream.below(options.max_gap.as_micros()));
        while let Some(timed) = chaos.next_if(|timed| timed.at <= next.min(end)) {
            runner.go(runner.at(timed.at))?;
            runner.give_and_record(timed.command, commands)?;
        }
        let view = runner.go(runner.at(next.min(end)))?;
        if next >= end {
            return Ok(());
        }
        for command in act(&mut stream, &options, &view) {
            runner.give_and_record(command, commands)?;
        }
        if matches!(options.placement, Placement::Adjustable(_)) && stream.below(3) == 0 {
            let servers: Vec<ServerId> = view.servers.iter().map(|server| server.id).collect();
            runner.give_and_record(copies::draw(&mut stream, &FILES[..3], &servers), commands)?;
        }
        for command in operate(&mut operator, &options, &view) {
            runner.give_and_record(command, commands)?;
        }
    }
}

/// The files that commands use.
pub const FILES: [&str; 4] = ["notes.txt", "more.txt", "third.txt", "w0001.txt"];

/// Draws the next operation, or a fault of a kind that the run allows.
fn act(stream: &mut Stream, options: &Options, view: &View) -> Vec<Command> {
    let targeted = &options.targeted;
    let server = pick(stream, &view.servers.iter().map(|server| server.id).collect::<Vec<ServerId>>());
    let primary = view.servers.iter().find(|server| server.role == Role::Primary).map_or(server, |found| found.id);
    let victim = if stream.below(2) == 0 { primary } else { server };
    let other = random_node(stream, options, view);
    let bit = stream.next_u64();
    let file = || FILES[usize::try_from(bit % 4).expect("an index fits")].to_owned();
    let well = is_healthy(view);
    let one = |is_enabled: bool, command: Command| if is_enabled { vec![command] } else { Vec::new() };
    let node = CoordinatorId(1 + u8::try_from(bit % u64::from(options.settings.coordinators)).expect("few nodes"));
    match stream.below(40) {
        0..=13 => vec![write(stream, options, view)],
        14..=16 => vec![Command::Read { file: file(), from: ReadFrom::Primary }],
        17 => vec![Command::Read { file: file(), from: pick(stream, &[ReadFrom::Any, ReadFrom::Nearest]) }],
        18 => vec![Command::Delete { file: file() }],
        19 | 20 => one(targeted.crash, Command::Crash { server: victim }),
        21 => one(targeted.kill, Command::Kill { server: victim }),
        22 => one(targeted.kill_when_well && well, Command::Kill { server: victim }),
        23 => one(targeted.wipe, Command::Wipe { server: victim }),
        24 => one(targeted.pause, Command::Pause { server: victim }),
        25 => one(targeted.pause, Command::Resume { server }),
        26 | 27 => one(targeted.crash || targeted.kill || targeted.kill_when_well, Command::Restart { server }),
        28 => cut(stream, targeted.cut, NodeId::Server(victim), other),
        29 => {
            let quality = LinkQuality {
                loss_per_mille: pick(stream, &[0, 100, 300]),
                duplicate_per_mille: pick(stream, &[0, 200, 500]),
                reorder_per_mille: pick(stream, &[0, 300]),
                slow_factor: pick(stream, &[1, 1, 5, 20]),
            };
            let from = NodeId::Server(victim);
            one(
                targeted.bad_link && from != other,
                Command::SetLink { from, to: other, both_ways: bit.is_multiple_of(2), quality },
            )
        }
        30 => one(targeted.cut || targeted.bad_link, Command::HealAll),
        31 => one(targeted.coordinator, Command::CrashCoordinator { node }),
        32 | 33 => one(targeted.coordinator, Command::RestartCoordinator { node }),
        34 => one(targeted.rot || (targeted.rot_when_well && well), Command::Rot { server: victim, file: file(), bit }),
        35 => {
            let condition = DiskCondition { full: bit.is_multiple_of(3), slow_factor: pick(stream, &[1, 1, 20]) };
            one(targeted.disk, Command::SetDisk { server: victim, condition })
        }
        36 => {
            // The initial servers stay, because some policies can't be satisfied with fewer.
            let is_new = usize::from(server.0) > options.settings.servers.len();
            let command = if is_new { Command::RemoveServer { server } } else { Command::AddServer { zone: None } };
            one(targeted.membership && (is_new || view.servers.len() < 7), command)
        }
        37 => one(targeted.promote, Command::Promote { server }),
        38 => {
            let zone = ZoneId(u8::try_from(bit % 3).expect("few zones"));
            let command =
                if bit.is_multiple_of(2) { Command::ZoneOutage { zone } } else { Command::ZoneReturn { zone } };
            one(targeted.zone, command)
        }
        _ => {
            let drift_ppm = pick(stream, &[-20_000, 0, 20_000]);
            one(targeted.skew, Command::SkewClock { server: victim, offset_us: 0, drift_ppm })
        }
    }
}

/// The operator's next commands, if the run has an operator.
fn operate(stream: &mut Stream, options: &Options, view: &View) -> Vec<Command> {
    let Some(operator) = options.operator else { return Vec::new() };
    let is_up = |server: ServerId| {
        view.servers.iter().any(|found| found.id == server && found.status == ServerStatus::Up && !found.suspected)
    };
    let named = view.coordinator.primary;
    let down: Vec<ServerId> =
        view.servers.iter().filter(|server| server.status == ServerStatus::Crashed).map(|server| server.id).collect();
    let mut commands = Vec::new();
    if !down.is_empty() && stream.below(4) == 0 {
        let server = pick(stream, &down);
        if stream.below(2) == 0 {
            let condition = DiskCondition { full: false, slow_factor: pick(stream, &[10, 40, 100]) };
            commands.push(Command::SetDisk { server, condition });
        }
        commands.push(Command::Restart { server });
    }
    let best = || {
        let up = view.servers.iter().filter(|server| is_up(server.id));
        up.max_by_key(|server| (server.epoch, server.last_index)).map(|server| server.id)
    };
    let promoted = match operator {
        Operator::Late if !named.is_some_and(is_up) && stream.below(6) == 0 => best(),
        Operator::Never | Operator::Late => None,
        Operator::Wrongly => {
            let any: Vec<ServerId> = view.servers.iter().map(|server| server.id).collect();
            (stream.below(15) == 0).then(|| pick(stream, &any))
        }
    };
    commands.extend(promoted.map(|server| Command::Promote { server }));
    commands
}

/// A random write. One in thirty goes to a file with a single copy.
fn write(stream: &mut Stream, options: &Options, view: &View) -> Command {
    let file = pick(stream, &FILES[..3]).to_owned();
    let text = format!("{} {}", view.now, stream.next_u64());
    let server = pick(stream, &view.servers.iter().map(|server| server.id).collect::<Vec<ServerId>>());
    // With small disks, all servers must have the same files, so that what fits on one fits on all.
    let single = stream.below(30) == 0 && options.settings.disk.capacity_bytes.is_none();
    let placement = if single { Placement::OneServer(server) } else { options.placement };
    let file = if single { "single.txt".to_owned() } else { file };
    Command::Write { file, content: Content::new(text.as_bytes()), placement }
}

fn cut(stream: &mut Stream, is_enabled: bool, from: NodeId, to: NodeId) -> Vec<Command> {
    if !is_enabled || from == to {
        return Vec::new();
    }
    vec![match stream.below(4) {
        0 => Command::CutOneWay { from, to },
        1 => Command::CutLink { first: from, second: to },
        2 => Command::Partition { side: vec![from], direction: Direction::Both },
        _ => {
            let direction = pick(stream, &[Direction::Both, Direction::Into, Direction::OutOf]);
            Command::Partition { side: vec![from, to], direction }
        }
    }]
}

fn random_node(stream: &mut Stream, options: &Options, view: &View) -> NodeId {
    let mut nodes: Vec<NodeId> = view.servers.iter().map(|server| NodeId::Server(server.id)).collect();
    nodes.extend((1..=options.settings.coordinators).map(|number| NodeId::Coordinator(CoordinatorId(number))));
    pick(stream, &nodes)
}

/// The run's notable events as text, for debugging.
pub fn story(session: &Session) -> String {
    let news = session.events().iter().filter(|event| event.importance() > Importance::Routine);
    news.map(|event| format!("{} {}", event.at, session.sentence(&event))).collect::<Vec<_>>().join("\n")
}

/// The failure for a cluster that has not recovered.
pub fn not_recovered(detail: impl Into<String>) -> Result<(), Failure> {
    failure("comes-right-again", detail)
}
