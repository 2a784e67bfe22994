//! Half of the runs have a heartbeat interval other than the default, from a millisecond to a minute. Such a run is
//! drawn like any other and then scaled, so it has as many heartbeats, faults and operations, and costs as much.

use replicarium_engine::replication::primary_replica::WhenShort;
use replicarium_engine::replication::{Detector, ProtocolKind};
use replicarium_engine::sim::{Latency, Purpose, Span, Streams};
use replicarium_engine::world::WorldSettings;
use replicarium_scenario::RUN_LIMIT;

use super::failed::is_from_before_drawn_timers;
use super::options::{Options, pick};

/// The heartbeat interval for which runs are drawn.
const DEFAULT_MICROS: u64 = 50_000;
const SHORTEST_PERIOD: Span = Span::from_millis(1);
const SLOWEST_HEARTBEAT: Span = Span::from_millis(60_000);

/// The factor that scales a run, stored as the resulting heartbeat interval.
#[derive(Clone, Copy, Debug)]
pub struct Scale(Span);

impl Scale {
    pub const NONE: Self = Self(Span::from_micros(DEFAULT_MICROS));

    pub fn scaled(self, span: Span) -> Span {
        Span::from_micros(span.as_micros() * self.0.as_micros() / DEFAULT_MICROS)
    }

    fn period(self, span: &mut Span) {
        *span = self.scaled(*span).max(SHORTEST_PERIOD);
    }

    fn coordinator(self, settings: &mut WorldSettings) {
        let control = &mut settings.policy.control;
        control.heartbeat_every = self.0;
        match &mut control.detector {
            Detector::TimeOut { after } => self.period(after),
            phi @ Detector::PhiAccrual { .. } => *phi = Detector::phi_accrual(self.0),
        }
        let periods = control.read_lease.iter_mut().chain(&mut control.scrub_every).chain([&mut control.repair_after]);
        periods.for_each(|span| self.period(span));
    }

    fn workloads(self, settings: &mut WorldSettings) {
        for workload in settings.clients.iter_mut().filter_map(|client| client.workload.as_mut()) {
            let rate = (u64::from(workload.rate_per_second_hundredths) * DEFAULT_MICROS).div_ceil(self.0.as_micros());
            workload.rate_per_second_hundredths = u32::try_from(rate).expect("a rate stays small");
            workload.until = workload.until.map(|until| self.scaled(until).min(RUN_LIMIT));
        }
    }

    fn primary(self, settings: &mut WorldSettings) {
        // A chain ignores these settings, so its scenario file can't have them.
        if matches!(settings.policy.files, ProtocolKind::Chain(())) {
            return;
        }
        let own = &mut settings.policy.primary_replica;
        self.period(&mut own.resend_after);
        self.period(&mut own.drop_after);
        if let WhenShort::TimeOut { after } | WhenShort::GoAsync { after } = &mut own.when_short {
            self.period(after);
        }
    }

    fn clients(self, settings: &mut WorldSettings) {
        for client in &mut settings.clients {
            self.period(&mut client.time_out);
            self.period(&mut client.attempt_time_out);
        }
    }

    fn hardware(self, settings: &mut WorldSettings) {
        let network = &mut settings.network;
        let links = [&mut network.within_zone, &mut network.between_zones, &mut network.outside_zones];
        for latency in links.into_iter().chain([&mut settings.disk.sync_time]) {
            let Latency::Exponential { least, mean_above } = *latency else {
                panic!("runs have the default latencies")
            };
            *latency = Latency::Exponential { least: self.scaled(least), mean_above: self.scaled(mean_above) };
        }
        settings.service_time = self.scaled(settings.service_time);
        settings.policy.primary_replica.apply_time = self.scaled(settings.policy.primary_replica.apply_time);
    }
}

/// Draws a run's timers from a separate random stream, so other draws don't change.
pub fn with_drawn_timers(mut options: Options) -> Options {
    let mut stream = Streams::new(options.seed).stream(Purpose::Chaos, (u64::MAX - 40, options.family as u64));
    if stream.below(2) == 0 || is_from_before_drawn_timers(options.family, options.seed) {
        return options;
    }
    let milliseconds = pick(&mut stream, &[1, 10, 100, 1_000, 10_000]) * (1 + stream.below(9));
    let scale = Scale(Span::from_millis(milliseconds).min(SLOWEST_HEARTBEAT));
    let settings = &mut options.settings;
    // Slow heartbeats are common with fast hardware and short timeouts. Fast ones need everything to be fast.
    let reach = if scale.0 < Scale::NONE.0 { 3 } else { stream.below(4) };
    scale.coordinator(settings);
    scale.workloads(settings);
    let further: [fn(Scale, &mut WorldSettings); 3] = [Scale::clients, Scale::primary, Scale::hardware];
    for (_, scale_part) in (0..reach).zip(further) {
        scale_part(scale, settings);
    }
    Options { scale, max_gap: scale.scaled(options.max_gap), ..options }
}

#[test]
fn the_first_hundred_seeds_of_every_family_have_very_fast_and_very_slow_heartbeats() {
    for family in super::options::Family::ALL {
        let heartbeats = (0..100).map(|seed| Options::draw(family, seed).settings.policy.control.heartbeat_every);
        let fastest = heartbeats.clone().min();
        let slowest = heartbeats.max();
        assert!(fastest <= Some(Span::from_millis(5)) && slowest >= Some(Span::from_millis(30_000)), "{family:?}");
    }
}
