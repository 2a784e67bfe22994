//! A toy service whose instances report to each other how many calls they have answered.
//!
//! It exists only in tests, to show that a protocol needs just a folder and an entry in the registry. It has its own
//! messages, timer, facts and setting, and no other module knows of it.

mod types;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::replication::{
    Answer, ControlPolicy, Directive, Identity, MemberReport, Membership, Observed, Out, Position, Promises, Protocol,
    Rank, Request, Stored,
};
use crate::sim::{Durable, NodeId, OperationId, ServerId, Time};
pub use types::{Fact, Tally, ToySettings};

/// The timer for reporting to the other instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReportTimer;

/// How many times the server has started with this disk.
#[derive(Clone, Copy, Debug, Default)]
pub struct Starts(pub u64);

impl Stored for Starts {}

impl Durable for Starts {
    type Record = u64;

    fn apply(&mut self, starts: u64) {
        self.0 = starts;
    }

    fn size_bytes(&self) -> u64 {
        8
    }
}

/// One instance.
#[derive(Clone, Debug)]
pub struct Toy {
    identity: Identity<ToySettings>,
    membership: Arc<Membership>,
    /// How many calls each instance has answered, as far as this one knows.
    answered: BTreeMap<ServerId, u64>,
}

impl Protocol for Toy {
    type Settings = ToySettings;
    type Variant = ();
    type Durable = Starts;
    type Message = Tally;
    type Timer = ReportTimer;
    type Fact = Fact;

    const IS_MANAGED: bool = true;
    const KEEPS_FILES: bool = false;
    const SERVICES: &'static [(&'static str, ())] = &[("toy", ())];

    fn title((): ()) -> &'static str {
        "toy"
    }

    fn all_answer((): ()) -> bool {
        true
    }

    fn promises(_: &ControlPolicy, _: &ToySettings) -> Promises {
        Promises::NONE
    }

    fn rows(_: &ControlPolicy, settings: &ToySettings) -> Vec<(&'static str, String)> {
        vec![("Tells the others every", format!("{} ms", settings.toy_tells_every.as_micros() / 1_000))]
    }

    fn record_size_bytes(_: &u64) -> u64 {
        8
    }

    fn on_start(identity: Identity<ToySettings>, disk: &Starts, out: &mut Out<Self>) -> Self {
        out.write(disk.0 + 1);
        out.set_timer(identity.settings.toy_tells_every, ReportTimer);
        Self { identity, membership: Arc::default(), answered: BTreeMap::new() }
    }

    fn set_policy(&mut self, control: ControlPolicy, settings: ToySettings) {
        self.identity.control = control;
        self.identity.settings = settings;
    }

    fn on_message(&mut self, _: Time, from: ServerId, Tally(count): Tally, out: &mut Out<Self>) {
        if self.answered.insert(from, count) != Some(count) {
            out.fact(Fact { by: from, count });
        }
    }

    fn on_directive(&mut self, _: Time, from: NodeId, directive: Directive, out: &mut Out<Self>) {
        match directive {
            Directive::NewMembership(membership) => self.membership = membership,
            Directive::Prepare { epoch } => {
                let incarnation = self.identity.incarnation;
                out.report_to(from, MemberReport::Promise { epoch, incarnation, last: Position::default() });
            }
        }
    }

    fn on_client(&mut self, _: Time, client: NodeId, operation: OperationId, _: Request, out: &mut Out<Self>) {
        *self.answered.entry(self.identity.server).or_default() += 1;
        out.answer(client, operation, Answer::Served);
    }

    fn on_timer(&mut self, _: Time, ReportTimer: ReportTimer, out: &mut Out<Self>) {
        let own = self.answered.get(&self.identity.server).copied().unwrap_or_default();
        for other in self.membership.in_sync.iter().filter(|other| **other != self.identity.server) {
            out.send(*other, Tally(own));
        }
        out.set_timer(self.identity.settings.toy_tells_every, ReportTimer);
    }

    fn on_synced(&mut self, _: Time, _: u64, _: &mut Out<Self>) {}

    fn membership_number(&self) -> u64 {
        self.membership.number
    }
}

impl Observed for Toy {
    fn rank(&self) -> Option<Rank> {
        let is_primary = self.membership.primary == Some(self.identity.server);
        Some(Rank { is_primary, epoch: self.membership.epoch })
    }
}

#[cfg(test)]
mod tests {
    use crate::check::Checker;
    use crate::replication::{ControlPolicy, PolicyForm, ProtocolForm, ProtocolKind};
    use crate::sim::{ServerId, Span};
    use crate::world::{Command, EventKind, ServiceSettings, World, WorldSettings};

    #[test]
    fn a_protocol_runs_reports_and_is_configured_though_no_layer_knows_it() {
        let form: ProtocolForm = toml::from_str("[toy]\ntoy_tells_every = \"20 ms\"").unwrap();
        let policy = form.policy(ControlPolicy::default());
        assert_eq!(policy.toy.toy_tells_every, Span::from_millis(20));
        let servers = vec![ServerId(1), ServerId(2)];
        let service = ServiceSettings { name: "tally".to_owned(), protocol: ProtocolKind::Toy(()), servers };
        let mut world = World::new(WorldSettings { policy, services: vec![service], ..WorldSettings::default() }, 61);
        let form: PolicyForm = toml::from_str("toy_tells_every = \"30 ms\"").unwrap();
        let set = Command::SetPolicy { changes: form.changes().unwrap() };
        let mut checker = Checker::default();
        let mut events = Vec::new();
        for command in [Command::Call { service: "tally".to_owned() }, set.clone()] {
            world.apply(command).unwrap();
            let until = world.now() + Span::from_millis(1_000);
            while world.next_at().is_some_and(|at| at <= until) {
                world.step();
                let new = world.take_events();
                checker.observe(&world, &new);
                events.extend(new);
            }
        }
        let has = |text: &str| events.iter().any(|event| world.sentence(event).contains(text));
        assert!(has("has answered 1 call"), "it describes its own facts");
        assert!(has("how often the toy tells to 30 ms"), "an operator can set it");
        assert!(events.iter().any(|event| matches!(event.kind, EventKind::Protocol { .. })));
        assert_eq!(world.view().services[0].mode, "toy");
        assert_eq!(checker.violations(), []);
        let bytes = postcard::to_vec(&set).unwrap();
        assert_eq!(postcard::from_bytes(&bytes), Ok(set), "links have it too");
    }
}
