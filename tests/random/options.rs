//! The options of a random run: cluster, policy, clients and faults, all drawn from one seed.

use replicarium_engine::client::{Arrivals, ClientSettings, Popularity, ReadTarget, Size, Workload};
use replicarium_engine::replication::primary_replica::WhenShort;
use replicarium_engine::replication::{AckTerms, AckWhen, Acks, Detector, Failover, Policy, RingSettings};
use replicarium_engine::sim::{Content, Purpose, Span, Stream, Streams, ZoneId};
use replicarium_engine::world::{DiskSettings, Placement, WorldSettings};
use replicarium_scenario::{Chaos, FaultRate, Scenario};

use super::narrowed::narrowed;
use super::timers::{Scale, with_drawn_timers};

/// How long new faults and operations keep starting, before scaling.
pub const PHASE_ONE: Span = Span::from_millis(4_000);

/// The content of each run's initial file.
pub const FIRST_CONTENT: &[u8] = b"first";

/// A kind of run, defined by the faults that it may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Family {
    /// No faults at all.
    Calm,
    /// Any number of crashes, pauses, cuts and bad links, but no lost disks. Only durable policies are drawn.
    Crashes,
    /// Like `Crashes`, plus one lost disk at a time while the cluster is healthy.
    Disks,
    /// Any policy and any faults.
    Anything,
    /// Crashes, focused on read leases.
    Leases,
    /// Crashes, focused on restarts during elections.
    Voters,
    /// Crashes, focused on retried requests.
    Keys,
    /// Disks, focused on membership changes.
    Members,
    /// Calm, with chains.
    ChainsCalm,
    /// Crashes, with chains.
    ChainsCrashes,
    /// Disks, with chains.
    ChainsDisks,
    /// Anything, with chains.
    ChainsAnything,
    /// Disks, while the numbers of copies change.
    CopiesDisks,
    /// Anything, while the numbers of copies change.
    CopiesAnything,
    /// Like `CopiesAnything`, with chains.
    CopiesChains,
}

impl Family {
    pub const ALL: [Self; 15] = [
        Self::Calm,
        Self::Crashes,
        Self::Disks,
        Self::Anything,
        Self::Leases,
        Self::Voters,
        Self::Keys,
        Self::Members,
        Self::ChainsCalm,
        Self::ChainsCrashes,
        Self::ChainsDisks,
        Self::ChainsAnything,
        Self::CopiesDisks,
        Self::CopiesAnything,
        Self::CopiesChains,
    ];

    /// The family that a specialized one is drawn from.
    pub fn base(self) -> Self {
        match self {
            Self::Calm | Self::Crashes | Self::Disks | Self::Anything => self,
            Self::ChainsCalm => Self::Calm,
            Self::Leases | Self::Voters | Self::Keys | Self::ChainsCrashes => Self::Crashes,
            Self::Members | Self::ChainsDisks | Self::CopiesDisks => Self::Disks,
            Self::ChainsAnything | Self::CopiesAnything | Self::CopiesChains => Self::Anything,
        }
    }

    /// The name of its test.
    pub fn name(self) -> &'static str {
        match self {
            Self::Calm => "calm",
            Self::Crashes => "crashes",
            Self::Disks => "disks",
            Self::Anything => "anything",
            Self::Leases => "leases",
            Self::Voters => "voters",
            Self::Keys => "keys",
            Self::Members => "members",
            Self::ChainsCalm => "chains_calm",
            Self::ChainsCrashes => "chains_crashes",
            Self::ChainsDisks => "chains_disks",
            Self::ChainsAnything => "chains_anything",
            Self::CopiesDisks => "copies::with_lost_disks",
            Self::CopiesAnything => "copies::with_any_fault",
            Self::CopiesChains => "copies::in_chains",
        }
    }
}

/// The kinds of fault that a run injects in addition to its chaos schedule.
#[allow(clippy::struct_excessive_bools, reason = "each kind of fault is there or not, and none excludes another")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Targeted {
    pub crash: bool,
    pub kill: bool,
    pub kill_when_well: bool,
    pub wipe: bool,
    pub pause: bool,
    pub cut: bool,
    pub bad_link: bool,
    pub coordinator: bool,
    pub rot: bool,
    pub rot_when_well: bool,
    pub disk: bool,
    pub membership: bool,
    pub promote: bool,
    pub zone: bool,
    pub skew: bool,
}

/// How the operator behaves when failover is manual.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    /// Never promotes. Restarts crashed servers, sometimes with a slow disk.
    Never,
    /// Restarts crashed servers, and promotes the most up-to-date server some time after the primary fails.
    Late,
    /// Restarts crashed servers, and promotes any server at any time.
    Wrongly,
}

/// One random run.
#[derive(Clone, Debug)]
pub struct Options {
    pub family: Family,
    pub seed: u64,
    pub settings: WorldSettings,
    pub placement: Placement,
    /// Its times are not yet scaled.
    pub chaos: Chaos,
    pub scale: Scale,
    pub targeted: Targeted,
    pub operator: Option<Operator>,
    /// The longest time between two commands.
    pub max_gap: Span,
}

pub fn milliseconds(stream: &mut Stream, least: u64, most: u64) -> Span {
    Span::from_millis(least + stream.below(most - least + 1))
}

fn one_in(stream: &mut Stream, count: u64) -> bool {
    stream.below(count) == 0
}

pub fn pick<T: Clone>(stream: &mut Stream, of: &[T]) -> T {
    of[usize::try_from(stream.below(of.len() as u64)).expect("an index fits")].clone()
}

impl Options {
    pub fn draw(family: Family, seed: u64) -> Self {
        assert!(u32::try_from(seed).is_ok(), "a scenario file names seeds of 32 bits only");
        let mut stream = Streams::new(seed).stream(Purpose::Chaos, (u64::MAX, family as u64));
        let stream = &mut stream;
        let server_count = pick(stream, &[1_u16, 2, 2, 3, 3, 3, 3, 3, 4, 5, 5, 6, 7]);
        let zone_count = 1 + stream.below(3);
        let servers: Vec<ZoneId> = (0..server_count)
            .map(|index| ZoneId(u8::try_from(u64::from(index) % zone_count).expect("few zones")))
            .collect();
        let factor = 1 + u8::try_from(stream.below(u64::from(server_count.min(4)))).expect("few copies");
        let placement = if one_in(stream, 3) { Placement::Ring { factor } } else { Placement::EveryServer };
        let least_copies = if let Placement::Ring { factor } = placement { usize::from(factor) } else { servers.len() };
        let mut policy = policy(stream, family.base(), least_copies);
        policy.control.unclean_election = has_unclean_election(family, seed);
        let clients = vec![client(stream, None, placement), workload_client(stream, placement)];
        let service_time = if one_in(stream, 4) { Span::from_micros(100 + stream.below(1_500)) } else { Span::ZERO };
        let settings = WorldSettings {
            servers,
            coordinators: if one_in(stream, 2) { 3 } else { 1 },
            policy,
            service_time,
            ring: RingSettings { shards: 4, virtual_nodes: 8 },
            clients,
            disk: disk(family, seed, placement),
            ..WorldSettings::default()
        };
        let targeted = targeted(stream, family.base());
        let chaos = with_further_links(&chaos(stream, family.base()), family, seed);
        let max_gap = milliseconds(stream, 5, 200);
        let drawn =
            Self { family, seed, settings, placement, chaos, scale: Scale::NONE, targeted, operator: None, max_gap };
        with_drawn_timers(if family == family.base() {
            drawn.with_operator().without_fencing()
        } else {
            narrowed(drawn)
        })
    }

    /// Makes failover manual in some runs. It uses a separate random stream, so other draws don't change.
    pub fn with_operator(mut self) -> Self {
        let mut stream = Streams::new(self.seed).stream(Purpose::Chaos, (u64::MAX - 4, self.family as u64));
        if self.family.base() >= Family::Crashes && self.seed % 5 == 1 && one_in(&mut stream, 2) {
            self.settings.policy.control.failover = Failover::Manual;
            self.operator = Some(pick(&mut stream, &[Operator::Never, Operator::Late, Operator::Wrongly]));
            self.targeted.crash = true;
        }
        self
    }

    /// Turns fencing off in some runs, and enables cut links.
    fn without_fencing(mut self) -> Self {
        let mut stream = Streams::new(self.seed).stream(Purpose::Chaos, (u64::MAX - 5, self.family as u64));
        if self.family >= Family::Crashes && self.seed % 7 == 3 && one_in(&mut stream, 2) {
            self.settings.policy.primary_replica.fencing = false;
            self.targeted.cut = true;
        }
        self
    }

    /// The conditions for acknowledging a write, whatever the protocol.
    pub fn ack_terms(&self) -> AckTerms {
        self.settings.policy.promises().acks
    }

    /// The scenario that the run begins with.
    pub fn scenario(&self) -> Scenario {
        let built_in = Scenario::by_slug("three-copies").expect("a built-in scenario");
        Scenario {
            settings: self.settings.clone(),
            files: vec![("notes.txt".to_owned(), Content::new(FIRST_CONTENT), self.placement)],
            plan: Vec::new(),
            chaos: None,
            expectations: Vec::new(),
            ..Scenario::clone(built_in)
        }
    }
}

/// True in one run of three. It uses a separate random stream, so other draws don't change.
fn has_unclean_election(family: Family, seed: u64) -> bool {
    one_in(&mut Streams::new(seed).stream(Purpose::Chaos, (u64::MAX - 29, family as u64)), 3)
}

/// In some runs, disks are small enough to fill up. It uses a separate random stream, so other draws don't change.
fn disk(family: Family, seed: u64, placement: Placement) -> DiskSettings {
    let mut stream = Streams::new(seed).stream(Purpose::Chaos, (u64::MAX - 2, family as u64));
    let is_small = family.base() != Family::Calm && placement == Placement::EveryServer && one_in(&mut stream, 6);
    let capacity_bytes = is_small.then(|| pick(&mut stream, &[700, 1_500, 3_000]));
    DiskSettings { capacity_bytes, ..DiskSettings::default() }
}

fn policy(stream: &mut Stream, family: Family, least_copies: usize) -> Policy {
    let any = matches!(family, Family::Anything | Family::Calm);
    let counts: Vec<usize> = (1..least_copies).collect();
    let acks = match stream.below(8) {
        0 if any => Acks::None,
        1..=3 if !counts.is_empty() => Acks::Count(pick(stream, &counts)),
        _ => Acks::All,
    };
    let ack_when = match stream.below(8) {
        0 if any => AckWhen::Received,
        1 if any => AckWhen::InMemory,
        2 => AckWhen::Applied,
        _ => AckWhen::OnDisk,
    };
    let after = milliseconds(stream, 100, 600);
    let when_short = match stream.below(4) {
        0 => WhenShort::TimeOut { after },
        1 if any => WhenShort::GoAsync { after },
        _ => WhenShort::Wait,
    };
    let heartbeat_every = Span::from_millis(50);
    let time_out = Detector::TimeOut { after: milliseconds(stream, 160, 300) };
    let mut policy = Policy::default();
    // Keep the order of these draws, or every seed gives a different run.
    let own = &mut policy.primary_replica;
    let control = &mut policy.control;
    own.acks = acks;
    own.ack_when = ack_when;
    own.when_short = when_short;
    own.window = pick(stream, &[1, 1, 2, 4, 8]);
    own.min_in_sync = if one_in(stream, 4) { least_copies.min(2) } else { 1 };
    control.failover = if any && one_in(stream, 8) { Failover::Manual } else { Failover::Automatic };
    own.fencing = !any || !one_in(stream, 8);
    control.checksums = !any || !one_in(stream, 8);
    control.read_lease = one_in(stream, 2).then(|| milliseconds(stream, 100, 300));
    control.heartbeat_every = heartbeat_every;
    control.detector = if one_in(stream, 3) { Detector::phi_accrual(heartbeat_every) } else { time_out };
    own.resend_after = milliseconds(stream, 100, 200);
    own.drop_after = milliseconds(stream, 200, 600);
    own.log_limit = pick(stream, &[4, 16, 64, 64]);
    own.apply_time = if one_in(stream, 4) { milliseconds(stream, 1, 20) } else { Span::ZERO };
    control.scrub_every = one_in(stream, 2).then(|| milliseconds(stream, 30, 150));
    control.repair_after = milliseconds(stream, 300, 1_500);
    policy
}

fn client(stream: &mut Stream, workload: Option<Workload>, placement: Placement) -> ClientSettings {
    ClientSettings {
        zone: one_in(stream, 2).then_some(ZoneId(0)),
        attempts: pick(stream, &[1, 1, 2, 4]),
        with_key: !one_in(stream, 4),
        workload,
        replication_factor: if let Placement::Ring { factor } = placement { Some(factor) } else { None },
        ..ClientSettings::default()
    }
}

fn workload_client(stream: &mut Stream, placement: Placement) -> ClientSettings {
    let workload = Workload {
        rate_per_second_hundredths: pick(stream, &[0, 500, 2_000, 6_000]),
        read_percent: pick(stream, &[20, 50, 80]),
        files: pick(stream, &[1, 3, 6]),
        popularity: Popularity::Uniform,
        size_bytes: Size::Uniform { least: 1, most: 600 },
        arrivals: Arrivals::Poisson,
        until: Some(Span::from_millis(5_000)),
    };
    let read_from = pick(stream, &[ReadTarget::Primary, ReadTarget::Primary, ReadTarget::Nearest, ReadTarget::Any]);
    ClientSettings { read_from, ..client(stream, Some(workload), placement) }
}

/// Enables each kind of fault in half of the runs, so that rare combinations occur too.
fn targeted(stream: &mut Stream, family: Family) -> Targeted {
    let mut is_enabled = |from: Family| family >= from && one_in(stream, 2);
    Targeted {
        crash: is_enabled(Family::Crashes),
        pause: is_enabled(Family::Crashes),
        cut: is_enabled(Family::Crashes),
        bad_link: is_enabled(Family::Crashes),
        coordinator: is_enabled(Family::Crashes),
        zone: is_enabled(Family::Crashes),
        disk: is_enabled(Family::Crashes),
        kill_when_well: family == Family::Disks || is_enabled(Family::Disks),
        rot_when_well: is_enabled(Family::Disks),
        kill: is_enabled(Family::Anything),
        wipe: is_enabled(Family::Anything),
        rot: is_enabled(Family::Anything),
        membership: is_enabled(Family::Anything),
        skew: is_enabled(Family::Anything),
        promote: is_enabled(Family::Anything) && is_enabled(Family::Anything),
    }
}

/// Adds cut, lossy and slow links. It uses a separate random stream, so other draws don't change.
fn with_further_links(chaos: &Chaos, family: Family, seed: u64) -> Chaos {
    let mut stream = Streams::new(seed).stream(Purpose::Chaos, (u64::MAX - 3, family as u64));
    let mut rate = || {
        let rate = FaultRate::per_minute(30, milliseconds(&mut stream, 20, 1_500));
        // Only for a third of the seeds, so that most regression seeds keep their runs.
        if family.base() >= Family::Crashes && seed.is_multiple_of(3) && one_in(&mut stream, 2) {
            rate
        } else {
            FaultRate::default()
        }
    };
    Chaos { cut: rate(), loss: rate(), slow_link: rate(), ..*chaos }
}

fn chaos(stream: &mut Stream, family: Family) -> Chaos {
    let mut rate = |from: Family, per_minute: u32, lasts: u64| {
        let is_enabled = family >= from && one_in(stream, 3);
        let count = u32::try_from(1 + stream.below(u64::from(per_minute))).expect("a small rate");
        let lasts = milliseconds(stream, 20, lasts);
        if is_enabled { FaultRate::per_minute(count, lasts) } else { FaultRate::default() }
    };
    Chaos {
        until: PHASE_ONE,
        crash: rate(Family::Crashes, 30, 800),
        pause: rate(Family::Crashes, 30, 800),
        slow_disk: rate(Family::Crashes, 20, 1_000),
        full_disk: rate(Family::Crashes, 20, 1_000),
        bad_link: rate(Family::Crashes, 60, 2_000),
        one_way_cut: rate(Family::Crashes, 30, 1_000),
        partition: rate(Family::Crashes, 30, 1_000),
        zone_outage: rate(Family::Crashes, 15, 800),
        coordinator_crash: rate(Family::Crashes, 20, 800),
        kill: rate(Family::Anything, 15, 800),
        wipe: rate(Family::Anything, 10, 100),
        rot: rate(Family::Anything, 30, 100),
        clock_skew: rate(Family::Anything, 20, 1_000),
        ..Chaos::default()
    }
}
