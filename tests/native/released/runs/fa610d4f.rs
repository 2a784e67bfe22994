//! The commands that release fa610d4f added: every change of the policy, workloads and every kind of random fault.

use replicarium_engine::replication::primary_replica::{SettingChange, WhenShort};
use replicarium_engine::replication::{AckWhen, Acks, ControlChange, Detector, Failover, PolicyChange, chain};
use replicarium_engine::sim::{ClientId, Span};
use replicarium_engine::world::{Command, RandomFault, RandomFaultKind};

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    let chain = [chain::SettingChange::InFlight(3), chain::SettingChange::ApportionedReads(true)];
    let chain = vec![Command::SetPolicy { changes: chain.map(PolicyChange::Chain).to_vec() }];
    let mut runs = super::f00cbcb::runs();
    runs.extend([
        RecordedRun { name: "protocol", scenario: "three-copies", seed: 21, commands: protocol() },
        RecordedRun { name: "policy", scenario: "three-copies", seed: 22, commands: policy() },
        RecordedRun { name: "chain", scenario: "chain", seed: 23, commands: chain },
        RecordedRun { name: "chaos", scenario: "three-copies", seed: 24, commands: chaos() },
    ]);
    runs
}

fn protocol() -> Vec<Command> {
    let changes = [
        SettingChange::Acks(Acks::Count(2)),
        SettingChange::Acks(Acks::None),
        SettingChange::Acks(Acks::All),
        SettingChange::AckWhen(AckWhen::Received),
        SettingChange::AckWhen(AckWhen::InMemory),
        SettingChange::AckWhen(AckWhen::Applied),
        SettingChange::AckWhen(AckWhen::OnDisk),
        SettingChange::Window(5),
        SettingChange::MinInSync(3),
        SettingChange::WhenShort(WhenShort::TimeOut { after: Span::from_millis(310) }),
        SettingChange::WhenShort(WhenShort::GoAsync { after: Span::from_millis(320) }),
        SettingChange::WhenShort(WhenShort::Wait),
        SettingChange::Fencing(false),
    ];
    changes.map(|change| Command::SetPolicy { changes: vec![PolicyChange::PrimaryReplica(change)] }).to_vec()
}

fn policy() -> Vec<Command> {
    let changes = [
        ControlChange::Failover(Failover::Manual),
        ControlChange::Failover(Failover::Automatic),
        ControlChange::Checksums(false),
        ControlChange::Detector(Detector::PhiAccrual {
            threshold_tenths: 75,
            deviation_min: Span::from_millis(11),
            pause_accepted: Span::from_millis(120),
        }),
        ControlChange::Detector(Detector::TimeOut { after: Span::from_millis(330) }),
        ControlChange::ScrubEvery(Some(Span::from_millis(340))),
        ControlChange::ScrubEvery(None),
        ControlChange::RepairAfter(Span::from_millis(350)),
    ];
    changes.map(|change| Command::SetPolicy { changes: vec![PolicyChange::Control(change)] }).to_vec()
}

fn chaos() -> Vec<Command> {
    let kinds = [
        RandomFaultKind::Crash,
        RandomFaultKind::Kill,
        RandomFaultKind::Pause,
        RandomFaultKind::SlowDisk,
        RandomFaultKind::Rot,
        RandomFaultKind::Cut,
        RandomFaultKind::OneWayCut,
        RandomFaultKind::Loss,
        RandomFaultKind::SlowLink,
        RandomFaultKind::Partition,
        RandomFaultKind::ZoneOutage,
        RandomFaultKind::ClockSkew,
        RandomFaultKind::CoordinatorCrash,
    ];
    let fault = |(rate, kind)| RandomFault { kind, per_minute_hundredths: rate, lasts: Span::from_millis(250) };
    vec![
        Command::SetWorkload { client: ClientId(1), rate_per_second_hundredths: Some(450), read_percent: None },
        Command::SetWorkload { client: ClientId(1), rate_per_second_hundredths: None, read_percent: Some(35) },
        Command::BeginChaos { faults: (600..).zip(kinds).map(fault).collect(), span: Span::from_millis(5_000) },
        Command::EndChaos,
    ]
}
