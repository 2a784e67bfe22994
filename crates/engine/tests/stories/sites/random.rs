//! Seeded random runs. At the end of each, the service's verdict, its marks and its advice must match what visitors get.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{Purpose, ServerId, Stream, Streams, ZoneId};
use replicarium_engine::world::ledger::{CriticalZone, ServiceRecovery, ServiceVerdict};
use replicarium_engine::world::{Command, CopyCount, Direction, Placement, ServerStatus, ServiceOption, WorldSettings};

use super::{PAGE, Site, WEB, write};
use crate::setting;

/// Longer than a failover, the wait for a killed server, and a client's timeout together.
pub const SETTLING_MS: u64 = 4_000;
/// Longer than a client's timeout, so that a call without an answer ends within it.
const SAMPLE_MS: u64 = 1_000;
const CALLS_PER_SECOND: u32 = 20;

pub struct Dice(Stream);

impl Dice {
    pub fn below(&mut self, bound: u8) -> u8 {
        u8::try_from(self.0.below(bound.into())).expect("it is below a byte's bound")
    }

    pub fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[usize::from(self.below(u8::try_from(items.len()).expect("they are few")))].clone()
    }

    pub fn server(&mut self, site: &Site) -> ServerId {
        self.pick(&site.world.servers().collect::<Vec<_>>())
    }
}

/// Checks a run for each seed. Each has a website of its own design, and faults and changes, some of them refused.
pub fn check_runs(
    design: fn(&mut Dice) -> (WorldSettings, Vec<ServiceOption>),
    own_command: fn(&mut Dice, &Site) -> Command,
) {
    let first = setting("REPLICARIUM_FIRST_SEED", 0, 0);
    for seed in first..first + setting("REPLICARIUM_SITES", 10, 500) {
        let mut dice = Dice(Streams::new(seed).stream(Purpose::Protocol, (0, 0)));
        let (settings, mut options) = design(&mut dice);
        options.push(dice.pick(&[ServiceOption::active_active(), ServiceOption::active_standby()]));
        println!("seed {seed}: {} with {options:?}", settings.policy.files.title());
        let mut site = Site::new(settings, seed).with_website(1 + dice.below(2), options, CALLS_PER_SECOND);
        for _ in 0..dice.below(7) {
            let command =
                if dice.below(3) == 0 { own_command(&mut dice, &site) } else { usual_command(&mut dice, &site) };
            if site.try_apply(command.clone()).is_ok() {
                println!("  {} {command:?}", site.world.now());
            }
            site.run(dice.pick(&[0, 30, 400, 1_500]));
            assert_within_tiers(&site);
        }
        site.run(SETTLING_MS);
        assert_within_tiers(&site);
        check_verdict(site);
    }
}

fn usual_command(dice: &mut Dice, site: &Site) -> Command {
    let server = dice.server(site);
    let zone = ZoneId(dice.below(3));
    match dice.below(15) {
        0..=2 => Command::Kill { server },
        3 => Command::Crash { server },
        4 => Command::Pause { server },
        5 => Command::Wipe { server },
        6 | 7 => {
            let stopped = site.world.servers().find(|server| !site.world.is_up(*server));
            let server = stopped.unwrap_or(server);
            dice.pick(&[Command::Restart { server }, Command::Restart { server }, Command::Resume { server }])
        }
        8 => Command::Partition { side: vec![server.into()], direction: Direction::Both },
        9 => Command::HealAll,
        10 => dice.pick(&[Command::ZoneOutage { zone }, Command::ZoneReturn { zone }]),
        11 => Command::RemoveServer { server },
        12 => Command::SetCopies { file: PAGE.to_owned(), copies: CopyCount::Exactly(1 + dice.below(3)), server: None },
        13 => Command::SetInstances { service: WEB.to_owned(), instances: 1 + dice.below(3), server: None },
        _ => write(PAGE, Placement::EveryServer),
    }
}

pub fn assert_within_tiers(site: &Site) {
    let tiers = &site.world.settings().tiers;
    let service = site.service();
    let page_tier = tiers.file_tier(PAGE);
    assert!(site.holders(PAGE).iter().all(|server| tiers.admits(page_tier, *server)), "a copy has left its tier");
    let present = site.answerers.iter().filter(|server| site.world.servers().any(|other| other == **server));
    let mut instances = present.chain(&service.servers);
    assert!(instances.all(|server| tiers.admits(service.tier, *server)), "an instance has left its tier");
}

pub fn check_verdict(mut site: Site) {
    let row = site.row();
    println!("  {}", row.reason);
    let calls = site.clone().count_calls(SAMPLE_MS);
    assert_eq!(row.verdict <= ServiceVerdict::AtRisk, calls.failed == 0 && calls.succeeded > 0, "{calls:?}");
    match &row.recovery {
        None => {
            for server in site.world.servers().filter(|server| site.world.is_up(*server)) {
                let is_marked = row.single_points.iter().any(|point| point.server == server);
                assert_eq!(is_marked, fails_without(&site, &[server]), "the mark of {server}");
            }
            check_zone_marks(&site, row.critical_zones.as_deref().expect("a working service has its zones tried"));
        }
        Some(ServiceRecovery::After(steps)) => {
            for step in steps {
                site.apply(step.command());
                site.run(SETTLING_MS);
            }
            assert_eq!(site.count_calls(SAMPLE_MS).failed, 0, "the advice ends the trouble");
            assert_within_tiers(&site);
        }
        Some(other) => panic!("a trouble that has lasted needs advice, not {other:?}"),
    }
}

fn check_zone_marks(site: &Site, critical: &[CriticalZone]) {
    let servers = site.world.view().servers;
    for zone in (0..3).map(ZoneId) {
        let in_zone = servers.iter().filter(|server| server.zone == zone && server.status != ServerStatus::Killed);
        let in_zone: Vec<ServerId> = in_zone.map(|server| server.id).collect();
        let is_marked = critical.iter().any(|critical| critical.zone == zone);
        assert_eq!(is_marked, fails_without(site, &in_zone), "the mark of {zone}");
    }
}

/// Whether calls still fail well after these servers were killed, if no instance is replaced.
fn fails_without(site: &Site, servers: &[ServerId]) -> bool {
    let mut site = site.clone();
    site.world.stop_replacing_instances();
    for &server in servers {
        site.apply(Command::Kill { server });
    }
    site.run(SETTLING_MS);
    site.count_calls(SAMPLE_MS).failed > 0
}
