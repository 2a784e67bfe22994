use replicarium_engine::sim::{Span, ZoneId};
use replicarium_engine::world::{Command, Placement, ReadFrom};
use replicarium_scenario::Scenario;

use super::*;
use crate::layout::{Adjustments, Input, Layout};

pub(super) fn at(slug: &str, milliseconds: u64) -> Session {
    let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
    let mut session = Session::new(scenario, scenario.seed);
    session.advance(session.start() + Span::from_millis(milliseconds));
    session
}

pub(super) fn full(session: &Session) -> Scene {
    Scene::new(session, &session.view(), Detail::FULL, None)
}

pub(super) fn story(session: &Session) -> Scene {
    Scene::new(session, &session.view(), Detail::for_story(session), None)
}

pub(super) fn roles(scene: &Scene) -> String {
    scene.cards.iter().map(|card| card.role).collect::<Vec<_>>().join(" ")
}

pub(super) fn live_links(scene: &Scene) -> String {
    let between_servers = |link: &&Link| matches!((link.from, link.to), (NodeId::Server(_), NodeId::Server(_)));
    let live = scene.links.iter().filter(between_servers).filter(|link| link.state == "live");
    live.map(|link| format!("{}{}", link.from, link.to)).collect::<Vec<_>>().join(" ")
}

#[test]
fn raft_has_a_ring_with_terms_timers_and_logs() {
    let scene = full(&at("raft-election", 0));
    assert_eq!(
        (scene.topology, roles(&scene).as_str()),
        (Topology::Ring, "leader follower follower follower follower")
    );
    assert_eq!(scene.cards[0].epoch.as_deref(), Some("term 1"));
    assert_eq!((scene.timers.len(), scene.logs.map(|logs| logs.rows.len())), (4, Some(5)));
    assert_eq!(scene.coordinators, []);
}

#[test]
fn quorums_and_shards_have_no_roles_epochs_or_coordinator() {
    let quorums = full(&at("quorum-overlap", 5_000));
    let shards = full(&at("erasure-any-two", 0));
    for scene in [&quorums, &shards] {
        assert!(scene.cards.iter().all(|card| card.role.is_empty() && card.epoch.is_none()));
        assert_eq!(scene.coordinators, []);
    }
    assert_ne!(quorums.sets.expect("brackets").overlap(), []);
    let names: Vec<&str> = shards.cards.iter().map(|card| card.chips[0].name.as_str()).collect();
    assert_eq!(names, ["data 1", "data 2", "data 3", "data 4", "parity 1", "parity 2"]);
    assert!(
        matches!(shards.rebuilt.expect("the file").reading, rebuilt::Reading::Decoded { servers, .. } if servers.len() == 4)
    );
}

#[test]
fn a_chain_is_linked_from_each_server_to_the_next() {
    let scene = full(&at("chain-tail", 0));
    assert_eq!([roles(&scene), live_links(&scene)], ["head middle middle tail", "S1S2 S2S3 S3S4"]);
    let scene = full(&at("chain-tail", 2_000));
    assert_eq!([roles(&scene), live_links(&scene)], ["head middle tail killed", "S1S2 S2S3"]);
}

#[test]
fn a_replaced_primary_names_its_successor() {
    assert_eq!(full(&at("split-brain", 900)).cards[0].notes[0], "replaced by S2");
}

#[test]
fn a_killed_server_shows_only_the_files_that_it_could_have_had() {
    let mut session = at("three-copies", 0);
    let before = full(&session).cards[0].chips.len();
    session.apply(Command::Kill { server: ServerId(1) }).expect("S1 runs");
    session.advance(session.now() + Span::from_millis(1_000));
    let write =
        Command::Write { file: "later.txt".to_owned(), content: vec![1].into(), placement: Placement::EveryServer };
    session.apply(write).expect("a write");
    session.advance(session.now() + Span::from_millis(1_000));
    let scene = full(&session);
    assert!(scene.cards[1].chips.iter().any(|chip| chip.name == "later.txt"));
    let states: Vec<&str> = scene.cards[0].chips.iter().map(|chip| chip.state).collect();
    assert!(states.len() == before && states.iter().all(|state| ["gone", "lost"].contains(state)), "{states:?}");
}

#[test]
fn a_story_shows_zones_and_the_coordinator_only_if_it_is_about_them() {
    let parts = |slug: &str| {
        let session = at(slug, 0);
        let scene = Scene::new(&session, &session.view(), Detail::for_story(&session), None);
        (scene.zones.len(), scene.coordinators.len())
    };
    assert_eq!(parts("first-look"), (0, 0));
    assert_eq!(parts("zone-outage-repair"), (3, 0));
    assert_eq!(parts("three-coordinators"), (0, 3));
}

#[test]
fn heartbeats_are_drawn_only_with_the_coordinator() {
    let mut session = at("lone-coordinator", 0);
    let heartbeat = loop {
        assert!(session.step());
        if let Some(found) = session.messages().into_iter().find(|message| message.kind == MessageKind::Heartbeat) {
            break found;
        }
    };
    let draws = |detail| Scene::new(&session, &session.view(), detail, None).draws(&heartbeat);
    assert!(draws(Detail::for_story(&session)) && !draws(Detail::default()));
}

#[test]
fn a_crowd_counts_the_servers_of_each_zone() {
    let text = "version = 2\ntitle = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\n\
                [cluster]\nservers = 50\nzones = [\"A\", \"B\", \"C\"]\n";
    let scenario = Scenario::parse("crowd.toml", text).expect("it is valid");
    let mut session = Session::new(&scenario.into(), 1);
    session.apply(Command::Crash { server: ServerId(4) }).expect("S4 runs");
    let scene = full(&session);
    assert_eq!((scene.topology, scene.links.len()), (Topology::Crowd, 0));
    assert_eq!((scene.zones[0].id, scene.zones[0].servers.as_str()), (ZoneId(0), "16 up, 1 crashed"));
}

#[test]
fn a_server_that_rejoins_a_chain_is_placed_last() {
    let scene = full(&at("chain-gap", 2_500));
    assert_eq!(scene.chain, [1, 3, 2].map(ServerId));
    let layout = Layout::new(&Input::new(&scene, (1_300.0, 470.0), &Adjustments::default()));
    let [head, middle, tail] = [1, 3, 2].map(|id| layout.node(ServerId(id).into()).expect("a server").rect.x);
    assert!(head < middle && middle < tail);
}

#[test]
fn several_raft_groups_are_not_drawn_as_one_ring() {
    let text = "version = 2\ncluster.servers = 6\nprotocol.name = \"raft\"\n\
                files = [{ name = \"a\", text = \"a\", copies = 3 }]\n";
    let scene = full(&Session::new(&Scenario::parse("groups.toml", text).expect("it is valid").into(), 1));
    assert_eq!((scene.topology, roles(&scene).trim()), (Topology::Mesh, ""));
    assert_eq!(scene.cards.iter().flat_map(|card| &card.chips).filter(|chip| chip.kind == "leading").count(), 1);
}

#[test]
fn a_client_is_linked_to_every_server_that_it_uses() {
    let used = |more: &str| {
        let text = format!("version = 2\ncluster.servers = 3\n[[files]]\nname = \"a\"\ntext = \"a\"\n{more}");
        let scene = full(&Session::new(&Scenario::parse("uses.toml", &text).expect("it is valid").into(), 1));
        let of_client = scene.links.iter().filter(|link| matches!(link.to, NodeId::Client(_)));
        of_client.map(|link| link.from.to_string()).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(used(""), "S1");
    assert_eq!(used("[[files]]\nname = \"b\"\ntext = \"b\"\ncopies = \"one server S3\""), "S1 S3");
    assert_eq!(used("[[clients]]\nread_from = \"any\""), "S1 S2 S3");
}

#[test]
fn calls_are_linked_through_the_balancer_and_an_instance_to_the_data() {
    let text = "version = 2\ncluster = { servers = 4, tiers = { db = ['S1', 'S2'], app = ['S3'] }, file_tier = 'db' }\n\
                files = [{ name = 'a', text = 'a' }]\n\
                services = [{ name = 'web', tier = 'app', instances = 1, reads = 'a', balancer = ['S4'] }]";
    let mut session = Session::new(&Scenario::parse("tiers.toml", text).expect("it is valid").into(), 1);
    session.advance(session.now() + replicarium_engine::sim::Span::from_millis(500));
    let scene = full(&session);
    let live = scene.links.iter().filter(|link| link.state == "live");
    let mut ends: Vec<String> = live.map(|link| format!("{}–{}", link.from, link.to)).collect();
    ends.sort();
    assert_eq!(ends, ["S1–S2", "S1–S3", "S3–S4", "S4–C1"]);
}

fn texts(card: &Card) -> Vec<&str> {
    card.chips.iter().flat_map(|chip| &chip.values).filter_map(|value| value.text.as_deref()).collect()
}

#[test]
fn a_card_shows_the_text_of_each_sibling_if_it_is_short() {
    assert_eq!(texts(&story(&at("quorum-cart", 590)).cards[0]), ["milk, eggs", "milk, bread"]);
    assert_eq!(texts(&story(&at("gitlab-2017", 0)).cards[0]), ["Projects as of 17:20"]);
    assert!(story(&at("read-spread", 0)).cards.iter().all(|card| texts(card).is_empty()));
}

#[test]
fn a_fast_clock_and_its_timestamp_are_shown() {
    let scene = story(&at("quorum-skewed-clock", 450));
    assert_eq!(scene.cards[0].notes, ["clock 5.45 s", "5.00 s ahead"]);
    assert_eq!(scene.cards[1].notes, ["clock 0.45 s"]);
    for card in &scene.cards {
        assert!(card.chips[0].values[0].timestamp.as_ref().is_some_and(|at| at.starts_with("5.2")), "{card:?}");
    }
}

#[test]
fn brackets_vanish_while_another_operation_is_in_flight_or_has_failed() {
    let mut session = at("quorum-overlap", 5_000);
    let has_brackets = |session: &Session| story(session).sets != Some(Sets::default());
    assert!(has_brackets(&session));
    let file = session.file_name(FileId(0)).to_owned();
    for server in session.view().servers.iter().skip(1) {
        session.apply(Command::Crash { server: server.id }).expect("it runs");
    }
    session.apply(Command::Read { file, from: ReadFrom::Primary }).expect("a read");
    assert!(!has_brackets(&session));
    session.advance(session.now() + Span::from_millis(20_000));
    assert!(session.view().operations.iter().all(|one| one.ended.is_some()) && !has_brackets(&session));
}

#[test]
fn a_queued_update_is_drawn_next_to_its_primary() {
    for slug in ["first-look", "free-play"] {
        let scene = story(&at(slug, 25));
        let queue = scene.waiting.as_ref().and_then(|waiting| waiting.queue.as_ref()).expect("the second write waits");
        assert_eq!((queue.label.as_str(), queue.more), ("“Meet at 7”", 0));
        for size in [(1_300.0, 470.0), (680.0, 260.0), (370.0, 420.0)] {
            let layout = Layout::new(&Input::new(&scene, size, &Adjustments::default()));
            let place = layout.waiting(&scene).expect("a place");
            let card = layout.node(ServerId(1).into()).expect("the primary").rect;
            assert!(place.has_queue && layout.is_free(&place.rect), "{size:?}");
            assert!(card.grown(32.0).overlaps(&place.rect), "{size:?}");
        }
        assert_eq!(story(&at(slug, 300)).waiting, None);
    }
}

#[test]
fn servers_keep_their_places_at_a_failover() {
    for servers in [3, 5] {
        let text = format!("version = 2\ncluster.servers = {servers}\nat = [{{ time = '10 ms', crash = 'S1' }}]");
        let mut session = Session::new(&Scenario::parse("t", &text).unwrap().into(), 1);
        let before = story(&session);
        session.advance(session.start() + Span::from_millis(900));
        let after = story(&session);
        assert_ne!(before.hub, after.hub);
        for stage in [(374.0, 230.0), (800.0, 450.0)] {
            let places = |scene: &Scene| Layout::new(&Input::new(scene, stage, &Adjustments::default())).nodes;
            assert_eq!(places(&before), places(&after));
        }
    }
}
