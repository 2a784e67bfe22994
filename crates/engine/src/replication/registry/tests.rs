//! Tests of how the policy is displayed, and of each setting that can change.

use super::{Input, Instance, Policy, PolicyChange, PolicyRemedy, ProtocolKind};
use crate::replication::protocols::chain;
use crate::replication::protocols::primary_replica::{SettingChange, Settings, WhenShort};
use crate::replication::protocols::service::ServiceMode;
use crate::replication::{
    AckWhen, Acks, Change, ControlChange, ControlPolicy, Detector, Epoch, Failover, Incarnation, Rank, Request,
    Rule as _, Version, WriteId,
};
use crate::sim::{ClientId, Content, FileId, NodeId, OperationId, ServerId, Span, Time};

#[test]
fn a_policy_shows_optional_rows_only_for_unusual_settings() {
    let rows = |policy: &Policy| -> Vec<String> {
        policy.rows().into_iter().map(|(label, value)| format!("{label}: {value}")).collect()
    };
    let ordinary = [
        "Protocol: Primary–replica",
        "Acknowledged after: all in-sync replicas, on disk",
        "Window: 1 update",
        "Failover: automatic · fenced",
        "Suspected after: 160 ms of silence",
    ];
    assert_eq!(rows(&Policy::default()), ordinary);
    let control = ControlPolicy {
        failover: Failover::Manual,
        checksums: false,
        read_lease: Some(Span::from_millis(400)),
        detector: Detector::phi_accrual(Span::from_millis(50)),
        scrub_every: Some(Span::from_millis(25)),
        ..ControlPolicy::default()
    };
    let primary_replica = Settings {
        acks: Acks::Count(1),
        ack_when: AckWhen::InMemory,
        window: 4,
        min_in_sync: 2,
        when_short: WhenShort::TimeOut { after: Span::from_millis(300) },
        fencing: false,
        ..Settings::default()
    };
    let expected = [
        "Protocol: Primary–replica",
        "Acknowledged after: 1 replica, in memory",
        "Window: 4 updates",
        "Failover: manual · not fenced",
        "Suspected after: φ above 8.0",
        "Too few acks: times out after 300 ms",
        "Writes refused below: 2 in-sync servers",
        "Read lease: 400 ms",
        "Checksums: not checked",
        "Scrub: one copy every 25 ms",
    ];
    assert_eq!(rows(&Policy { control, primary_replica, ..Policy::default() }), expected);
}

#[test]
fn each_protocol_shows_only_its_own_settings() {
    let scrubbed = ControlPolicy { scrub_every: Some(Span::from_millis(25)), ..ControlPolicy::default() };
    let chain = chain::Settings { apportioned_reads: true, in_flight: 2 };
    let policy = Policy { control: scrubbed, chain, ..Policy::default() };
    let rows = |kind: ProtocolKind| -> Vec<String> {
        kind.rows(&policy).into_iter().map(|(label, value)| format!("{label}: {value}")).collect()
    };
    let scrub = "Scrub: one copy every 25 ms";
    assert_eq!(rows(ProtocolKind::OneCopy(())), [scrub]);
    assert_eq!(rows(ProtocolKind::Service(ServiceMode::ActiveActive)), [scrub]);
    let of_chain = [
        "Protocol: Chain replication",
        "Acknowledged after: the tail has it on disk",
        "Updates in flight: 2 updates",
        "Failover: automatic",
        "Suspected after: 160 ms of silence",
        "Reads: any server, checking the version with the tail",
        scrub,
    ];
    assert_eq!(rows(ProtocolKind::Chain(())), of_chain);
}

#[test]
fn invalid_values_are_rejected() {
    for change in [
        PolicyChange::PrimaryReplica(SettingChange::Window(0)),
        PolicyChange::Chain(chain::SettingChange::InFlight(0)),
        PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(0))),
        PolicyChange::Control(ControlChange::ScrubEvery(Some(Span::ZERO))),
        PolicyChange::Control(ControlChange::Detector(Detector::TimeOut { after: Span::from_micros(1) })),
    ] {
        assert!(!change.is_possible(), "{change:?}");
    }
    assert!(PolicyChange::Control(ControlChange::ScrubEvery(None)).is_possible());
    assert!(PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(2))).is_possible());
}

/// A non-default value for each setting, with its name and description, in the order in which links encode them.
fn changes() -> Vec<(PolicyChange, &'static str, &'static str)> {
    let own = PolicyChange::PrimaryReplica;
    let control = PolicyChange::Control;
    let after = Span::from_millis(250);
    let accrual = Detector::phi_accrual(Span::from_millis(50));
    vec![
        (own(SettingChange::Acks(Acks::Count(2))), "acks", "acks to 2"),
        (own(SettingChange::AckWhen(AckWhen::Applied)), "ack_when", "an ack to mean \"applied\""),
        (own(SettingChange::Window(4)), "window", "the window to 4 updates"),
        (own(SettingChange::MinInSync(2)), "min_in_sync", "the minimum number of in-sync servers to 2"),
        (
            own(SettingChange::WhenShort(WhenShort::GoAsync { after })),
            "when_short",
            "the rule for missing acks to \"go async after 250 ms\"",
        ),
        (control(ControlChange::Failover(Failover::Manual)), "failover", "failover to manual"),
        (own(SettingChange::Fencing(false)), "fencing", "fencing to off"),
        (control(ControlChange::Checksums(false)), "checksums", "checksums to off"),
        (control(ControlChange::Detector(accrual)), "detector", "the φ suspicion threshold to 8.0"),
        (
            control(ControlChange::ScrubEvery(Some(Span::from_millis(2_000)))),
            "scrub_every",
            "scrubbing to one copy every 2 s",
        ),
        (control(ControlChange::RepairAfter(Span::from_micros(1_500))), "repair_after", "the repair delay to 1500 µs"),
    ]
}

/// The policy changes of chains, whose settings were added later.
fn changes_of_chains() -> Vec<(PolicyChange, &'static str, &'static str)> {
    let own = PolicyChange::Chain;
    vec![
        (own(chain::SettingChange::InFlight(2)), "in_flight", "the chain's limit on updates in flight to 2"),
        (own(chain::SettingChange::ApportionedReads(true)), "apportioned_reads", "apportioned reads to on"),
    ]
}

#[test]
fn a_change_affects_only_its_own_setting() {
    let all = || changes().into_iter().chain(changes_of_chains());
    for (change, name, described) in all() {
        assert_eq!((change.name(), change.describe().as_str()), (name, described));
        assert!(change.is_possible() && !change.holds(&Policy::default()), "{described}");
        let mut policy = Policy::default();
        change.apply(&mut policy);
        let holding = all().filter(|(other, ..)| other.holds(&policy));
        assert_eq!(holding.map(|(_, name, _)| name).collect::<Vec<_>>(), [name]);
        assert_eq!(policy.change(name), Some(change), "a policy knows the change that leads to it");
    }
}

#[test]
fn changing_acks_failover_or_checksums_voids_earlier_promises() {
    let all = changes().into_iter().chain(changes_of_chains());
    let names: Vec<&str> = all.filter(|(change, ..)| change.changes_promises()).map(|(_, name, _)| name).collect();
    assert_eq!(names, ["acks", "ack_when", "when_short", "failover", "fencing", "checksums"]);
}

#[test]
fn a_change_has_its_scenario_key() {
    let keys = changes().into_iter().chain(changes_of_chains()).map(|(change, ..)| change.key());
    let (of_files, of_failures): (Vec<String>, Vec<String>) = keys.partition(|key| key.starts_with("protocol."));
    assert_eq!(
        of_failures.join(" "),
        "policy.failover policy.checksums policy.detector policy.scrub_every policy.repair_after"
    );
    assert_eq!(of_files.len(), 8);
    assert!(of_files.contains(&"protocol.in_flight".to_owned()));
}

/// The order of the two policies does not matter.
#[test]
fn weaker_takes_the_weaker_value_of_each_setting() {
    let own = PolicyChange::PrimaryReplica;
    let control = PolicyChange::Control;
    let of_chain = PolicyChange::Chain;
    let after = Span::from_millis(250);
    let scrubs = Some(Span::from_millis(100));
    for (weak, strong) in [
        (own(SettingChange::Acks(Acks::None)), own(SettingChange::Acks(Acks::Count(1)))),
        (own(SettingChange::Acks(Acks::Count(1))), own(SettingChange::Acks(Acks::Count(2)))),
        (own(SettingChange::Acks(Acks::Count(2))), own(SettingChange::Acks(Acks::All))),
        (own(SettingChange::AckWhen(AckWhen::InMemory)), own(SettingChange::AckWhen(AckWhen::OnDisk))),
        (own(SettingChange::MinInSync(1)), own(SettingChange::MinInSync(2))),
        (own(SettingChange::WhenShort(WhenShort::TimeOut { after })), own(SettingChange::WhenShort(WhenShort::Wait))),
        (own(SettingChange::Fencing(false)), own(SettingChange::Fencing(true))),
        (control(ControlChange::Failover(Failover::Manual)), control(ControlChange::Failover(Failover::Automatic))),
        (control(ControlChange::Checksums(false)), control(ControlChange::Checksums(true))),
        (control(ControlChange::ScrubEvery(None)), control(ControlChange::ScrubEvery(scrubs))),
        (
            of_chain(chain::SettingChange::ApportionedReads(false)),
            of_chain(chain::SettingChange::ApportionedReads(true)),
        ),
    ] {
        let with = |change: PolicyChange| {
            let mut policy = Policy::default();
            change.apply(&mut policy);
            policy
        };
        assert_eq!(with(weak).weaker(with(strong)), with(weak), "{weak:?}, {strong:?}");
        assert_eq!(with(strong).weaker(with(weak)), with(weak), "{strong:?}, {weak:?}");
    }
}

/// Starts from the weakest possible settings.
#[test]
fn remedies_are_offered_cheapest_first_with_their_costs() {
    let control = ControlPolicy { failover: Failover::Manual, checksums: false, ..ControlPolicy::default() };
    let primary_replica = Settings {
        acks: Acks::None,
        ack_when: AckWhen::Received,
        when_short: WhenShort::GoAsync { after: Span::from_millis(250) },
        fencing: false,
        ..Settings::default()
    };
    let weakest = Policy { control, primary_replica, ..Policy::default() };
    let offered: Vec<(String, String, &str)> = weakest
        .remedies(3, false)
        .into_iter()
        .map(|remedy| (remedy.key(weakest.files), remedy.describe(), remedy.cost()))
        .collect();
    let expected = [
        ("policy.checksums", "verify the checksum on each read", "a checksum calculation for each read"),
        ("protocol.fencing", "turn fencing on", "an epoch number in each message"),
        (
            "policy.failover",
            "turn on automatic failover",
            "an unnecessary failover whenever the failure detector is wrong",
        ),
        ("policy.scrub_every", "scrub one copy every 100 ms", "background reads"),
        ("protocol.when_short", "wait for acks without a timeout", "blocked writes while replicas are unreachable"),
        ("protocol.acks", "wait for an ack from 1 replica", "a round trip to the fastest replica on every write"),
        ("protocol.acks", "wait for acks from 2 replicas", "the wait for the slowest of those acks on every write"),
        (
            "protocol.acks",
            "wait for acks from all in-sync replicas",
            "a round trip to the slowest replica on every write",
        ),
        ("protocol.ack_when", "acknowledge updates only once they are on disk", "a disk sync on every write"),
        (
            "protocol.ack_when",
            "acknowledge updates only once they are applied",
            "a disk sync and the time to apply the update on every write",
        ),
        ("policy.read_lease", "give primaries a read lease", "refused reads while the coordinator is unreachable"),
        (
            "protocol.min_in_sync",
            "refuse a write that fewer than 2 servers can store",
            "refused writes while too few servers are in sync",
        ),
        (
            "protocol.min_in_sync",
            "refuse a write that fewer than 3 servers can store",
            "refused writes while too few servers are in sync",
        ),
    ];
    let expected = expected.map(|(key, described, cost)| (key.to_owned(), described.to_owned(), cost));
    assert_eq!(offered, expected);

    // Each remedy changes the policy, and is not offered again afterwards.
    for remedy in weakest.remedies(3, false) {
        let mut safer = weakest;
        remedy.apply(&mut safer);
        assert_ne!(safer, weakest, "{remedy:?}");
        assert!(!safer.remedies(3, false).contains(&remedy), "{remedy:?}");
    }
    let alone: Vec<&str> = weakest.remedies(1, false).into_iter().map(PolicyRemedy::name).collect();
    assert!(!alone.contains(&"acks") && !alone.contains(&"min_in_sync"), "a single server has no replicas: {alone:?}");
}

#[test]
fn a_chain_offers_apportioned_reads_as_a_remedy() {
    let mut policy = Policy { files: ProtocolKind::Chain(()), ..Policy::default() };
    let offered = |policy: Policy| -> Vec<PolicyRemedy> {
        policy
            .remedies(3, false)
            .into_iter()
            .filter(|remedy| remedy.key(policy.files).starts_with("protocol."))
            .collect()
    };
    let [remedy] = offered(policy)[..] else { panic!("there is one rule that may help") };
    assert_eq!(remedy.key(policy.files), "protocol.apportioned_reads");
    assert_eq!(remedy.key(ProtocolKind::default()), "protocol.chain.apportioned_reads", "for single files");
    assert_eq!(remedy.describe(), "have every server check the version with the tail while an update is in flight");
    assert_eq!(remedy.cost(), "a round trip to the tail for each read of a file that is being written");
    remedy.apply(&mut policy);
    assert!(policy.chain.apportioned_reads && offered(policy).is_empty());
}

#[test]
fn each_protocol_has_a_title() {
    let services = [ServiceMode::ActiveStandby, ServiceMode::ActiveActive].map(ProtocolKind::Service);
    let titles =
        [ProtocolKind::default(), ProtocolKind::Chain(()), ProtocolKind::OneCopy(()), services[0], services[1]];
    let expected = ["primary–replica", "chain replication", "one copy", "active–standby", "active–active"];
    assert_eq!(titles.map(ProtocolKind::title), expected);
}

/// A service keeps nothing, and a file with one copy has no log, no epoch and no primary.
#[test]
fn observers_see_only_the_state_that_a_protocol_has() {
    let started = |kind: ProtocolKind| {
        let mut instance = kind.instance();
        instance.start(ServerId(1), Incarnation::FIRST, &Policy::default(), &[], &mut Vec::new());
        instance
    };
    let file = FileId(0);
    let seen = |instance: &Instance| {
        let logs = (instance.log_end(), instance.log_end_on_disk(), instance.epoch_on_disk());
        let reads = (instance.answers_reads(Time::ZERO), instance.reader(), instance.station(), instance.waiting());
        (logs, reads, instance.held_bytes(), instance.heard_membership())
    };
    let nothing = ((None, None, Epoch(0)), (false, None, None, None), 0, 0);
    let mut service = started(ProtocolKind::Service(ServiceMode::ActiveStandby));
    assert_eq!((seen(&service), service.rot(file, 3)), (nothing.clone(), false));
    assert_eq!((service.files(), service.rank()), (None, Some(Rank { is_primary: false, epoch: Epoch(0) })));

    let mut only = started(ProtocolKind::OneCopy(()));
    assert_eq!((seen(&only), only.rot(file, 3), only.rank()), (nothing, false, None));
    let write = WriteId { operation: OperationId(1), attempt: 0 };
    let request = Request::Change { file, change: Change::Put(Content::new(b"some bytes")), write };
    let input = Input::Client { from: NodeId::Client(ClientId(1)), operation: OperationId(1), request };
    only.handle(Time::ZERO, input, &mut Vec::new());
    assert_eq!((only.held_bytes(), only.bytes_on_disk()), (10, 0));
    assert_eq!(only.copy_shown(file).map(|copy| copy.version), Some(Version(1)));
}

/// Links from the time of the flat list encode each setting by its position in that list.
#[test]
fn a_change_has_the_encoding_that_it_has_always_had() {
    for (number, (change, name, _)) in (0..).zip(changes()) {
        let bytes = postcard::to_vec(&change).unwrap();
        assert_eq!(bytes[0], number, "{name}");
        assert_eq!(postcard::from_bytes::<PolicyChange>(&bytes), Ok(change));
    }
    let fencing = PolicyChange::PrimaryReplica(SettingChange::Fencing(false));
    assert_eq!(postcard::to_vec(&fencing).unwrap(), [6, 0]);
    for (change, name, _) in changes_of_chains() {
        let bytes = postcard::to_vec(&change).unwrap();
        assert_eq!((bytes[0], postcard::from_bytes::<PolicyChange>(&bytes)), (11, Ok(change)), "{name}");
    }
}

#[test]
fn durations_are_at_most_a_day_and_timeouts_are_not_zero() {
    let day = Span::from_millis(86_400_000);
    let least = Span::from_millis(1);
    let longer = day + Span::from_micros(1);
    let accrual = |threshold_tenths, deviation_min, pause_accepted| {
        ControlChange::Detector(Detector::PhiAccrual { threshold_tenths, deviation_min, pause_accepted })
    };
    for possible in [accrual(1, least, day), accrual(80, day, Span::ZERO), ControlChange::RepairAfter(day)] {
        assert!(possible.is_possible(), "{possible:?}");
    }
    for impossible in [
        accrual(0, least, day),
        accrual(1, Span::ZERO, day),
        accrual(1, least, longer),
        ControlChange::RepairAfter(longer),
    ] {
        assert!(!impossible.is_possible(), "{impossible:?}");
    }
    assert!(!SettingChange::WhenShort(WhenShort::TimeOut { after: longer }).is_possible());
}

#[test]
fn no_two_protocols_have_a_rule_of_the_same_name() {
    // A change to a running cluster names only the setting, not its protocol.
    let mut names: Vec<&str> = Policy::own_names().collect();
    names.sort_unstable();
    let twice: Vec<&[&str]> = names.windows(2).filter(|pair| pair[0] == pair[1]).collect();
    assert!(twice.is_empty(), "{twice:?}");
}
