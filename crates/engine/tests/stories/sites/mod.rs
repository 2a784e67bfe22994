//! Whole systems, with tiers and several zones. Every claim is judged by counting the answers that the visitors get.

mod balancer;
mod coordinator;
mod enumeration;
mod random;
mod tiers;
mod zones;

use std::collections::BTreeSet;

use replicarium_engine::check::Checker;
use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::{Content, FileId, NodeId, ServerId, Span, ZoneId};
use replicarium_engine::world::ledger::ServiceRow;
use replicarium_engine::world::{
    Command, CommandError, EventKind, OperationKind, Placement, ServiceDescription, ServiceOption, Tier, World,
    WorldSettings,
};

const WEB: &str = "web";
const PAGE: &str = "page";

fn servers(numbers: impl IntoIterator<Item = u16>) -> Vec<ServerId> {
    numbers.into_iter().map(ServerId).collect()
}

fn kill(number: u16) -> Command {
    Command::Kill { server: ServerId(number) }
}

fn restart(number: u16) -> Command {
    Command::Restart { server: ServerId(number) }
}

fn write(file: &str, placement: Placement) -> Command {
    Command::Write { file: file.to_owned(), content: Content::new(b"Tea: 3"), placement }
}

/// Each word is a server: the letter of its zone, and then its tier, if it has one. Files are kept to the tier `db`.
fn design(layout: &str, protocol: &str) -> WorldSettings {
    let mut settings = WorldSettings { servers: Vec::new(), ..WorldSettings::default() };
    settings.policy.files = ProtocolKind::for_files(protocol).expect("the protocol exists");
    for (server, word) in (1..).map(ServerId).zip(layout.split(' ')) {
        let (zone, name) = word.split_at(1);
        settings.servers.push(ZoneId(zone.as_bytes()[0] - b'A'));
        match settings.tiers.find(name) {
            Ok(tier) => settings.tiers.join(tier, server),
            Err(_) if name.is_empty() => {}
            Err(_) => settings.tiers.all.push(Tier { name: name.to_owned(), servers: vec![server] }),
        }
    }
    settings.tiers.file_default = settings.tiers.find("db").ok();
    settings
}

/// How the clients' operations have ended.
#[derive(Clone, Copy, Debug, Default)]
struct Answers {
    succeeded: u32,
    failed: u32,
}

/// A world under the invariant checker.
#[derive(Clone)]
struct Site {
    world: World,
    checker: Checker,
    calls: Answers,
    writes: Answers,
    /// The servers whose instances have answered a call.
    answerers: BTreeSet<ServerId>,
}

impl Site {
    fn new(settings: WorldSettings, seed: u64) -> Self {
        let mut site = Self {
            world: World::new(settings, seed),
            checker: Checker::default(),
            calls: Answers::default(),
            writes: Answers::default(),
            answerers: BTreeSet::new(),
        };
        site.run(100);
        site
    }

    /// Writes the page, and adds a service in the tier `app` that reads it.
    fn with_website(mut self, instances: u8, mut options: Vec<ServiceOption>, calls_per_second: u32) -> Self {
        self.apply(write(PAGE, Placement::EveryServer));
        self.run(800);
        options.splice(..0, [ServiceOption::Tier(Some("app".to_owned())), ServiceOption::Reads(Some(PAGE.to_owned()))]);
        self.apply(Command::AddService { service: WEB.to_owned(), instances, servers: Vec::new(), options });
        self.run(400);
        self.apply(Command::SetTraffic { service: WEB.to_owned(), calls_per_second });
        self
    }

    fn try_apply(&mut self, command: Command) -> Result<(), CommandError> {
        self.world.apply(command)?;
        self.observe();
        Ok(())
    }

    #[track_caller]
    fn apply(&mut self, command: Command) {
        assert_eq!(self.try_apply(command), Ok(()));
    }

    fn run(&mut self, milliseconds: u64) {
        let until = self.world.now() + Span::from_millis(milliseconds);
        while self.world.next_at().is_some_and(|at| at <= until) {
            self.world.step();
            self.observe();
        }
        self.world.advance(until);
    }

    /// The calls that end within this time.
    fn count_calls(&mut self, milliseconds: u64) -> Answers {
        self.calls = Answers::default();
        self.run(milliseconds);
        self.calls
    }

    fn observe(&mut self) {
        self.checker.observe(&self.world, self.world.fresh_events());
        assert_eq!(self.checker.violations(), []);
        for event in self.world.take_events() {
            match event.kind {
                EventKind::OperationServed { operation, .. } => {
                    self.calls.succeeded += 1;
                    self.answerers.extend(self.world.call_view(operation).and_then(|call| call.server));
                }
                EventKind::OperationRefused { kind: OperationKind::Call, .. } => self.calls.failed += 1,
                EventKind::OperationDone { .. } => self.writes.succeeded += 1,
                EventKind::OperationRefused { kind: OperationKind::Write, client: NodeId::Client(_), .. }
                | EventKind::OperationUnknown { kind: OperationKind::Write, .. } => self.writes.failed += 1,
                _ => {}
            }
        }
    }

    fn file(&self, name: &str) -> FileId {
        self.world.files().find(|file| self.world.file_name(*file) == name).expect("it was written")
    }

    /// The servers that have something of a file on their disks.
    fn holders(&self, name: &str) -> Vec<ServerId> {
        let holders = self.world.describe(self.file(name)).expect("it exists").holders.into_iter();
        holders.filter(|holder| !holder.copies.is_empty()).map(|holder| holder.server).collect()
    }

    fn service(&self) -> ServiceDescription {
        self.world.describe_service(WEB).expect("it was added")
    }

    fn row(&self) -> ServiceRow {
        self.world.service_row(WEB).expect("it was added")
    }
}
