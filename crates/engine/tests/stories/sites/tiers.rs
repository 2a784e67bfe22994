//! Files and services that are kept to a tier.

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_engine::world::{Command, CommandError, CopyCount, Placement, ServiceOption};

use super::random::check_runs;
use super::{PAGE, Site, WEB, design, kill, servers, write};

const LEADER_PROTOCOLS: [&str; 3] = ["primary-replica", "chain", "raft"];

fn add_to(tier: &str) -> Command {
    Command::AddServerToTier { tier: tier.to_owned(), zone: None }
}

#[test]
fn every_protocol_keeps_its_files_to_their_tier() {
    for protocol in LEADER_PROTOCOLS.into_iter().chain(["quorum", "erasure", "multi-primary"]) {
        let mut settings = design("Aapp Adb Bapp Bdb Cdb C", protocol);
        settings.policy.erasure.data_shards = 2;
        settings.policy.erasure.parity_shards = 1;
        let mut site = Site::new(settings, 1);
        for name in ["a", "b", "c"] {
            site.apply(write(name, Placement::EveryServer));
        }
        site.apply(Command::AddServer { zone: None });
        site.apply(add_to("app"));
        site.run(2_000);
        for name in ["a", "b", "c"] {
            assert_eq!(site.holders(name), servers([2, 4, 5]), "{protocol}");
        }
    }
}

#[test]
fn a_lost_copy_waits_for_a_server_of_its_tier_and_the_advice_adds_one() {
    for protocol in LEADER_PROTOCOLS {
        let mut site = Site::new(design("Adb Bdb Cdb Aapp Bapp", protocol), 1);
        site.apply(write(PAGE, Placement::Ring { factor: 3 }));
        site.run(1_000);
        site.apply(kill(2));
        site.run(4_000);
        assert_eq!(site.holders(PAGE), servers([1, 3]), "{protocol}");
        let advice = site.world.advice(site.file(PAGE)).expect("a copy is missing");
        assert!(advice.to_string().ends_with("Add a server to the tier db."), "{protocol}: {advice}");
        site.apply(advice.command());
        site.run(4_000);
        assert_eq!(site.holders(PAGE), servers([1, 3, 6]), "{protocol}");
        assert_eq!(site.world.view().servers[5].zone, ZoneId(1), "it takes the killed server's zone");
    }
}

#[test]
fn a_file_starts_on_its_named_servers() {
    let mut settings = design("A B C A B", "primary-replica");
    settings.first_servers.insert(PAGE.to_owned(), servers([5, 2]));
    let mut site = Site::new(settings, 1);
    site.apply(write(PAGE, Placement::Ring { factor: 2 }));
    site.run(500);
    assert_eq!(site.holders(PAGE), servers([2, 5]));
    assert_eq!(site.world.describe(site.file(PAGE)).unwrap().leader, Some(ServerId(5)));
}

#[test]
fn no_command_takes_a_file_or_a_service_out_of_its_tier() {
    let mut site = Site::new(design("Adb Bdb Aapp C", "primary-replica"), 1).with_website(1, Vec::new(), 0);
    let outside =
        |number, tier: &str| Err(CommandError::OutsideTier { server: ServerId(number), tier: tier.to_owned() });
    let server = ServerId(3);
    for command in [
        Command::TakeOver { file: PAGE.to_owned(), server },
        Command::SetCopies { file: PAGE.to_owned(), copies: CopyCount::Exactly(3), server: Some(server) },
        write("new", Placement::OneServer(server)),
    ] {
        assert_eq!(site.try_apply(command), outside(3, "db"));
    }
    let moved = Command::SetInstances { service: WEB.to_owned(), instances: 1, server: Some(ServerId(4)) };
    assert_eq!(site.try_apply(moved), outside(4, "app"));
    assert!(matches!(site.try_apply(Command::RemoveServer { server }), Err(CommandError::LastInTier { .. })));
    site.apply(Command::Promote { server });
    site.run(1_000);
    assert_eq!(site.holders(PAGE), servers([1, 2]));
}

#[test]
fn a_service_moves_to_another_tier_without_a_failed_call() {
    let mut site =
        Site::new(design("Adb Bdb Aapp Bapp Anew Bnew", "primary-replica"), 1).with_website(2, Vec::new(), 50);
    let options = vec![ServiceOption::Tier(Some("new".to_owned()))];
    site.apply(Command::SetService { service: WEB.to_owned(), options });
    assert_eq!(site.count_calls(3_000).failed, 0);
    let service = site.service();
    assert_eq!(service.servers, servers([5, 6]));
    assert!(matches!(service.active[..], [ServerId(5 | 6)]), "{:?}", service.active);
}

#[test]
fn random_runs_stay_within_their_tiers() {
    check_runs(
        |dice| {
            (design("Adb Bapp Bdb Aapp Cdb C", dice.pick(&["primary-replica", "chain", "raft", "quorum"])), Vec::new())
        },
        |dice, site| {
            let server = dice.server(site);
            dice.pick(&[
                add_to("db"),
                add_to("app"),
                Command::AddServer { zone: None },
                Command::Promote { server },
                Command::TakeOver { file: PAGE.to_owned(), server },
            ])
        },
    );
}
