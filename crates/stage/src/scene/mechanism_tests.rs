//! Each mechanism is in the picture.

use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;

use super::story_tests::STAGES;
use super::tests::{at, story};
use super::*;
use crate::layout::{Adjustments, Input, Layout};
use crate::logs::Cell;

fn run(scenario: Scenario, milliseconds: u64) -> Session {
    let mut session = Session::new(&scenario.into(), 61);
    session.advance(session.start() + Span::from_millis(milliseconds));
    session
}

fn varied(slug: &str, variation: Option<usize>, milliseconds: u64) -> Session {
    run(Scenario::by_slug(slug).unwrap().varied(variation).unwrap(), milliseconds)
}

fn marks(scene: &Scene) -> Vec<&str> {
    scene.cards.iter().map(|card| card.chips[0].anomaly.as_deref().unwrap_or_default()).collect()
}

#[test]
fn a_crdt_sends_its_edits_and_any_other_site_its_values() {
    for (variation, expected) in [(None, vec!["+2", "+3"]), (Some(1), vec!["+2", "+3", "“12”", "“13”"])] {
        let mut session = varied("sites-counter", variation, 0);
        let mut labels = std::collections::BTreeSet::new();
        for _ in 0..450 {
            session.advance(session.now() + Span::from_millis(2));
            labels.extend(story(&session).payloads.into_iter().map(|(_, label)| label));
        }
        assert_eq!(Vec::from_iter(labels), expected);
    }
}

#[test]
fn a_card_lists_its_changes_and_what_became_of_a_duplicate() {
    for (slug, variation, expected) in [
        ("sites-counter", None, "10, +2, +3, +3 ignored"),
        ("sites-counter", Some(2), "10, +2, +3, +3 again"),
        ("twice", None, "100, +10, +10 again"),
        ("twice", Some(1), "100, +10, +10 ignored"),
        ("sites-deleted-item", Some(1), "milk, eggs, −eggs, +bread"),
    ] {
        let changes = story(&varied(slug, variation, 1_100)).cards.swap_remove(0).changes;
        let texts: Vec<_> = changes.iter().map(|one| format!("{} {}", one.label, one.fate).trim().to_owned()).collect();
        assert_eq!(texts.join(", "), expected);
    }
}

#[test]
fn only_the_site_that_repeats_an_increment_is_marked_and_every_such_client_is() {
    let text = "version = 2\nfiles = [{ name = 'a', text = '10' }]
        protocol = { name = 'multi-primary', resolution = 'counter', duplicate_detection = false }
        at = [{ time = '0 s', link = { from = 'S1', to = 'S2', both_ways = false, duplicate_percent = 100 } },
            { time = '1 s', write = { file = 'a', text = '12', via = 'S1' } }]";
    let scene = story(&run(Scenario::parse("a", text).unwrap(), 2_000));
    assert_eq!((marks(&scene)[2], &*scene.cards[2].changes.last().unwrap().label), ("", "+2"));
    let clients = story(&varied("sites-counter", Some(2), 1_100)).clients;
    assert!(clients.iter().all(|client| client.outcome.as_ref().unwrap().status == "applied again"));
}

#[test]
fn a_doomed_write_is_lost_only_once_it_is_discarded() {
    assert_eq!(marks(&story(&at("github-2018", 1_300))), ["diverged", ""]);
    assert_eq!(marks(&story(&at("github-2018", 3_000))), ["“#1, #2” lost"; 2]);
    let scene = story(&at("sites-lost-update", 420));
    assert_eq!(marks(&scene), ["will be lost", ""]);
    assert_eq!(scene.clients[0].outcome.as_ref().unwrap().status, "ok, but will be lost");
}

#[test]
fn a_doomed_write_is_not_lost_when_its_server_appends_the_next_one() {
    let mut session = at("redis-jepsen", 0);
    for _ in 0..400 {
        session.advance(session.now() + Span::from_millis(4));
        assert!(matches!(marks(&story(&session))[..], ["" | "diverged", "", ""]), "{}", session.now());
    }
}

#[test]
fn a_bad_value_is_marked_from_the_moment_that_it_is_bad() {
    for (slug, milliseconds, mark) in [
        ("sites-last-ticket", 380, ""),
        ("sites-last-ticket", 900, "oversold"),
        ("sites-deleted-item", 0, ""),
        ("sites-deleted-item", 380, ""),
        ("sites-deleted-item", 850, ""),
        ("sites-deleted-item", 1_250, "eggs are back"),
    ] {
        let mut scene = story(&at(slug, milliseconds));
        assert_eq!(marks(&scene), [mark; 2], "{slug} at {milliseconds}");
        scene.hide_anomalies();
        assert_eq!(marks(&scene), [""; 2]);
    }
}

#[test]
fn every_protocol_marks_a_returned_item_and_its_read_unless_a_client_added_it() {
    for protocol in ["primary-replica", "chain", "raft", "quorum", "multi-primary"] {
        for (command, mark, status) in [
            ("write = { file = 'a', text = 'x' }", "back", "read: back"),
            ("edit = { file = 'a', add = 'x' }", "", "read ok"),
        ] {
            let text = format!(
                "version = 2\nprotocol.name = '{protocol}'\nfiles = [{{ name = 'a', text = 'x' }}]
                bad = [{{ file = 'a', returns = 'x', label = 'back' }}]
                at = [{{ time = '0 s', write = {{ file = 'a', text = 'y' }} }}, {{ time = '1 s', {command} }}, {{ time = '2 s', read = 'a' }}]"
            );
            let scene = story(&run(Scenario::parse("a", &text).unwrap(), 3_000));
            assert_eq!(
                (marks(&scene), &*scene.clients[0].outcome.as_ref().unwrap().status),
                (vec![mark; 3], status),
                "{protocol}"
            );
        }
    }
}

#[test]
fn a_photo_is_in_slices_until_a_read_joins_them() {
    let file = |milliseconds| story(&at("erasure-any-two", milliseconds)).rebuilt.unwrap();
    assert_eq!([0, 420, 1_200].map(|at| file(at).joined_from.is_some()), [false, false, true]);
    assert_eq!(file(420).shards.iter().map(|shard| shard.fault).collect::<Vec<_>>(), ["", "gone", "", "gone", "", ""]);
    let lost = story(&at("erasure-one-too-many", 1_500)).rebuilt.unwrap();
    assert_eq!((lost.count().as_str(), lost.joined_from), ("3 of 6 usable, 4 needed", None));
}

#[test]
fn the_logs_of_figure_8_show_their_values_and_take_much_of_the_stage() {
    let scene = story(&at("raft-figure-8", 2_200));
    let rows = scene.logs.as_ref().unwrap().rows.iter();
    let second = rows.map(|row| if let Cell::Entry { summary, .. } = &row.cells[1] { summary.as_str() } else { "" });
    assert_eq!(second.collect::<Vec<_>>(), ["Meet at 6", "Meet at 6", "Meet at 6", "", "Meet at 7"]);
    for stage in STAGES {
        let Layout { logs: Some(logs), bounds, .. } = Layout::new(&Input::new(&scene, stage, &Adjustments::default()))
        else {
            panic!("no logs")
        };
        assert!(logs.width * logs.height > bounds.width * bounds.height * 0.35, "{stage:?}");
    }
}

#[test]
fn a_decision_is_named_beside_its_server_only_for_a_while() {
    for (slug, milliseconds, expected) in [
        ("semi-sync", 400, None),
        ("semi-sync", 555, Some("timed out, and stopped waiting for acks")),
        ("rot-caught", 400, None),
        ("rot-caught", 535, Some("the checksum revealed the damage")),
        ("rot-caught", 1_500, None),
        ("raft-minority", 605, Some("#3 is on 2 of 5 voters, and needs 3")),
    ] {
        let all = story(&at(slug, milliseconds)).annotations;
        assert_eq!(all.iter().find(|one| one.node == ServerId(1).into()).map(|one| &*one.text), expected, "{slug}");
    }
}

#[test]
fn two_or_three_servers_are_enlarged_on_a_laptop() {
    for slug in ["sites-counter", "updates-and-acks", "active-standby", "quorum-overlap"] {
        let layout = Layout::new(&Input::new(&story(&at(slug, 0)), STAGES[0], &Adjustments::default()));
        assert!(layout.nodes[0].rect.width * layout.scale > 300.0, "{slug}");
    }
}
