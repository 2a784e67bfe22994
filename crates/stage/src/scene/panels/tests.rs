use replicarium_engine::sim::Content;
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::Scenario;

use super::*;
use crate::scene::tests::{at, story};

fn panel(session: &Session) -> Panel {
    story(session).panels.swap_remove(0)
}

fn ring(session: &Session) -> HashRing {
    HashRing::new(session, &session.view(), None)
}

fn write(session: &mut Session, file: String, placement: Placement) {
    session.apply(Command::Write { file, content: Content::new(b"text"), placement }).expect("a write");
}

fn run(text: &str) -> Session {
    Session::new(&Scenario::parse("own.toml", &format!("version = 2\n{text}")).expect("it is valid").into(), 1)
}

#[test]
fn the_ring_lists_the_servers_that_have_each_file() {
    for slug in ["hash-ring", "add-server", "ring-repair"] {
        for milliseconds in [0, 400, 4_000] {
            let session = at(slug, milliseconds);
            let view = session.view();
            let ring = ring(&session);
            assert_eq!(ring.files.len(), view.ledger.rows.len());
            for (file, server) in ring.files.iter().flat_map(|file| view.servers.iter().map(move |one| (file, one))) {
                let is_listed =
                    [Holding::Kept, Holding::Arrived].iter().any(|one| file.holders.contains(&(server.id, *one)));
                assert_eq!(is_listed, server.copies.iter().any(|copy| copy.file == file.file), "{slug}: {file:?}");
            }
        }
    }
}

#[test]
fn only_the_copies_of_a_new_server_are_marked_as_moved() {
    assert!(!ring(&at("add-server", 400)).files.iter().any(RingFile::has_changed));
    let mut session = at("add-server", 4_000);
    let moved = session.view().servers[5].copies.len();
    let after = ring(&session);
    assert_eq!((after.count(Holding::Arrived), after.count(Holding::Gone)), (moved, moved));
    assert!(moved > 0 && after.added == [ServerId(6)]);
    // Files that the new server has had from their first write did not move.
    (0..12).for_each(|number| write(&mut session, format!("later-{number}"), Placement::Ring { factor: 2 }));
    session.advance(session.now() + Span::from_millis(2_000));
    assert!(session.view().servers[5].copies.len() > moved);
    assert_eq!(ring(&session).count(Holding::Arrived), moved);
}

#[test]
fn a_file_is_on_the_arc_of_its_server_and_only_those_on_the_new_arc_move() {
    let Panel::HashRing(HashRing { ring, files, .. }) = panel(&at("hash-ring", 2_000)) else { panic!("no ring") };
    for file in &files {
        let (_, owner) = ring.virtual_nodes().min_by_key(|(end, _)| end.wrapping_sub(file.position)).unwrap();
        assert_eq!((file.holders.last().unwrap().0, file.has_changed()), (owner, owner == ServerId(3)));
    }
}

#[test]
fn conflicting_values_bring_their_vectors_side_by_side() {
    let counters = |session: &Session| {
        let Panel::Vectors(Vectors { writers, rows, .. }) = panel(session) else { panic!("no vectors") };
        rows[0].1.iter().map(|value| [value.count(writers[0]), value.count(writers[1])]).collect::<Vec<_>>()
    };
    let sites = [0, 850, 1_250].map(|milliseconds| counters(&at("sites-deleted-item", milliseconds)));
    assert_eq!(sites, [vec![[1, 0]], vec![[2, 0], [1, 1]], vec![[3, 1]]]);
    let unlisted = Scenario::by_slug("quorum-cart").unwrap().set("show", "[]").unwrap();
    let mut session = Session::new(&unlisted.into(), 61);
    assert_eq!(story(&session).panels, []);
    session.advance(session.start() + Span::from_millis(400));
    assert_eq!(counters(&session), [[2, 0], [1, 3]]);
}

#[test]
fn the_copies_of_a_killed_server_are_gone_and_then_replaced() {
    let lost = at("ring-repair", 0).view().servers[1].copies.len();
    let counts =
        |milliseconds| [Holding::Gone, Holding::Arrived].map(|one| ring(&at("ring-repair", milliseconds)).count(one));
    assert_eq!([counts(400), counts(5_000)], [[lost, 0], [lost, lost]]);
}

#[test]
fn a_slow_clock_leaves_two_servers_with_a_lease() {
    let holders = |milliseconds| {
        let Panel::Leases(all) = panel(&at("skewed-lease", milliseconds)) else { panic!("no leases") };
        all.iter().filter(|lease| lease.left > Span::ZERO).map(|lease| lease.server.0).collect::<Vec<_>>()
    };
    assert_eq!([holders(1_000), holders(2_400), holders(2_900)], [vec![1], vec![1, 2], vec![2]]);
}

#[test]
fn chains_and_raft_show_their_leases_too() {
    let chain = "protocol.name = \"chain\"\npolicy.read_lease = \"1 s\"";
    for protocol in [chain, "protocol = { name = \"raft\", read_mode = \"lease\" }"] {
        let mut session = run(&format!("show = [\"lease\"]\n{protocol}"));
        session.advance(session.now() + Span::from_millis(1_500));
        let Panel::Leases(all) = panel(&session) else { panic!("no leases") };
        assert!(matches!(all[..], [lease] if Span::ZERO < lease.left && lease.left <= lease.length), "{all:?}");
    }
}

#[test]
fn a_window_holds_its_size_and_queues_the_rest() {
    for protocol in ["window = 4", "name = \"chain\", in_flight = 4"] {
        let mut session = run(&format!("show = [\"updates in flight\"]\nprotocol = {{ {protocol} }}"));
        (0..6).for_each(|number| write(&mut session, format!("file-{number}"), Placement::EveryServer));
        let mut fullest = (0, 0);
        let mut last = (0, 0);
        for _ in 0..1_000 {
            session.advance(session.now() + Span::from_millis(1));
            let Panel::Window(Some(window)) = panel(&session) else { panic!("no window") };
            last = (window.in_flight.len(), window.queued.len());
            fullest = fullest.max(last);
        }
        assert_eq!([fullest, last], [(4, 2), (0, 0)], "{protocol}");
    }
}

#[test]
fn the_in_sync_set_shrinks_to_the_leader() {
    let set = |slug, milliseconds| {
        let Panel::InSync(set) = panel(&at(slug, milliseconds)) else { panic!("no set") };
        (set.inside.iter().map(|(id, _)| id.0).collect::<Vec<_>>(), set.outside.len())
    };
    assert_eq!(set("kafka-last-replica", 0), (vec![1, 2, 3], 0));
    assert_eq!(set("kafka-last-replica", 1_700), (vec![1], 2));
    assert_eq!(set("unclean-election", 1_020), (Vec::new(), 3), "the only member was wiped");
}

#[test]
fn a_part_that_the_protocol_lacks_or_that_is_listed_twice_adds_no_panel() {
    let session = run(
        "show = [\"lease\", \"updates in flight\", \"in-sync set\", \"latencies\", \"latencies\"]\nprotocol.name = \"quorum\"",
    );
    assert_eq!(story(&session).panels, []);
}

#[test]
fn a_backup_shows_its_own_version_and_an_empty_one_says_so() {
    let panels = story(&at("gitlab-2017", 2_000)).panels;
    let [Panel::Backup(staging), Panel::Backup(dump)] = &panels[..] else { panic!("{panels:?}") };
    assert_eq!(staging.title, "Backup: staging, off-site");
    assert_eq!(staging.files[0].1, "projects.db v1: Projects as of 17:20");
    assert_eq!((dump.summary.as_str(), dump.files.len()), ("Nothing to restore", 0));
}

fn faults_at_end(acks: &str, kill: &str) -> Faults {
    let mut session = run(&format!(
        "network = {{ within_zone = '20 ms', between_zones = '20 ms', outside_zones = '10 ms' }}
        disk.sync_time = '3 ms'
        protocol.acks = '{acks}'
        at = [{{ time = '100 ms', write = {{ file = 'a', text = 'one' }} }},
            {{ time = '100 ms', write = {{ file = 'a', text = 'two' }} }}, {{ time = '{kill}', kill = 'S1' }}]"
    ));
    let mut faults = Faults::default();
    for _ in 0..100 {
        session.advance(session.now() + Span::from_millis(15));
        faults = Faults::new(&session, &session.view(), Some(&faults));
    }
    assert_eq!(faults, Faults::new(&session, &session.view(), None));
    session.seek(session.start());
    assert_eq!(Faults::new(&session, &session.view(), Some(&faults)).periods, []);
    faults
}

#[test]
fn only_a_kill_in_a_dangerous_period_loses_a_write() {
    let losses = |faults: Faults| faults.exposures.iter().map(|one| one.is_lost).collect::<Vec<_>>();
    assert_eq!(losses(faults_at_end("none", "140 ms")), [false, true]);
    assert_eq!(losses(faults_at_end("none", "500 ms")), [false, false]);
    assert_eq!(faults_at_end("all", "500 ms").exposures, []);
}

#[test]
fn the_timeline_agrees_with_the_cluster_throughout_a_storm() {
    let mut session = at("stormy-weather", 0);
    let mut faults = Faults::default();
    for _ in 0..110 {
        session.advance(session.now() + Span::from_millis(200));
        let view = session.view();
        faults = Faults::new(&session, &view, Some(&faults));
        let open = || faults.periods.iter().filter(|fault| fault.end.is_none());
        for server in &view.servers {
            assert_eq!(open().any(|fault| fault.server == Some(server.id)), server.status != ServerStatus::Up);
        }
        assert_eq!(open().any(|fault| fault.kind == FaultKind::Cut), view.links.iter().any(|link| link.cut));
        let is_flaky = view.links.iter().any(|link| link.quality != replicarium_engine::sim::LinkQuality::default());
        // The view lacks the flaky links of clients.
        assert!(!is_flaky || open().any(|fault| fault.kind == FaultKind::BadLink));
    }
    assert!(faults.periods.iter().all(|fault| fault.end.is_some()));
}

#[test]
fn correlated_failures_count_once_the_planned_outage_has_happened() {
    let mut session =
        run("durability = { disks = 1000, failure_rate = '1.36 %', repair = '1 day', burst = '1 % once a year' }
        at = [{ time = '100 ms', kill = ['S1', 'S2', 'S3'] }]");
    let before = Durability::new(&session, &session.view(), None).unwrap();
    assert!(before.nines.starts_with("10.") && !before.chart.contains("correlated"), "{}", before.nines);
    session.advance(session.start() + Span::from_millis(200));
    let after = Durability::new(&session, &session.view(), Some(&before)).unwrap();
    assert!(after.nines.starts_with("6.") && after.has_burst, "{}", after.nines);
}

#[test]
fn settings_have_their_database_s_syntax_and_an_empty_panel_is_left_out() {
    let session = run("system = { name = 'postgresql', synchronous_standby_names = '' }");
    assert_eq!(Settings::new(&session, None).unwrap().lines, ["synchronous_standby_names = ''"]);
    assert_eq!(story(&run("show = ['settings', 'lease']")).panels, []);
}
