//! The pictures of quorums and erasure codes.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId};
use replicarium_scenario::Scenario;
use replicarium_table::opening::with_settings;

use super::Visit;
use crate::action::Action;
use crate::settings::{self, Selector};
use replicarium_stage::scene::rebuilt::Reading;

fn built_in(slug: &str) -> &'static Scenario {
    Scenario::by_slug(slug).expect("a built-in scenario")
}

fn texts(selector: &Selector) -> Vec<&str> {
    selector.options.iter().map(|(text, _)| text.as_str()).collect()
}

/// The scenario after a choice in one of its selectors.
fn chosen(scenario: &Scenario, text: &str) -> Scenario {
    let mut options = settings::selectors(scenario).into_iter().flat_map(|selector| selector.options);
    let (_, values) = options.find(|(known, _)| known == text).unwrap_or_else(|| panic!("{text} isn't offered"));
    with_settings(scenario, &values).unwrap()
}

fn watched(scenario: Scenario) -> Visit {
    let mut visit = Visit::from_scenario(&Arc::new(scenario));
    visit.watch_to_the_end();
    visit
}

fn reading(visit: &Visit) -> &Reading {
    &visit.run.scene().rebuilt.as_ref().expect("a row has a rebuilt file").reading
}

#[test]
fn the_caption_names_the_overlap_that_the_brackets_show() {
    let visit = watched(built_in("quorum-overlap").clone());
    let overlap = visit.run.scene().sets.as_ref().unwrap().overlap();
    let expected = format!("They overlap in {}, so the client gets “milk, eggs”.", overlap[0]);
    assert!(overlap.len() == 1 && visit.run.caption().text().ends_with(&expected), "{}", visit.transcript());
}

#[test]
fn a_read_that_misses_the_write_is_called_stale() {
    let visit = watched(built_in("quorum-stale-read").clone());
    assert!(visit.has_seen("They don't overlap, so the client gets the stale “milk”."), "{}", visit.transcript());
}

#[test]
fn only_possible_settings_are_offered() {
    let scenario = built_in("quorum-overlap");
    let selectors = settings::selectors(scenario);
    assert_eq!(
        selectors.iter().map(texts).collect::<Vec<_>>(),
        [&["N 2", "N 3"][..], &["W 1", "W 2", "W 3"], &["R 1", "R 2", "R 3"]]
    );
    assert_eq!(texts(&settings::selectors(&chosen(scenario, "R 3"))[0]), ["N 3"]);
    assert_eq!(settings::selectors(built_in("first-look")), []);
}

#[test]
#[ignore = "slow"]
fn every_offered_setting_plays_to_its_end_without_the_words_of_a_leader() {
    for scenario in Scenario::all() {
        for (text, _) in settings::selectors(scenario).into_iter().flat_map(|selector| selector.options) {
            let visit = watched(chosen(scenario, &text));
            for (_, caption) in &visit.captions {
                let is_plain = !caption.contains("primary") && !caption.contains("epoch");
                assert!(is_plain && caption.ends_with(['.', '?']), "{} with {text}: {caption}", scenario.slug);
            }
        }
    }
}

#[test]
fn hints_siblings_and_tombstones_show_on_the_servers() {
    for (slug, remark) in
        [("quorum-sloppy", "hint for S"), ("quorum-cart", "siblings"), ("quorum-tombstone", "tombstone")]
    {
        let mut visit = Visit::new(slug);
        let shows = |visit: &Visit| {
            let mut chips = visit.run.scene().cards.iter().flat_map(|card| &card.chips);
            chips.any(|chip| chip.remark.as_ref().is_some_and(|text| text.starts_with(remark)))
        };
        while !shows(&visit) {
            assert!(!visit.run.is_over(), "{slug} never shows {remark:?}");
            visit.frame();
        }
    }
}

#[test]
fn a_merge_is_offered_after_a_read_of_siblings_and_leaves_one_value() {
    let mut visit = Visit::new("quorum-cart");
    let merge = loop {
        assert!(!visit.run.is_over(), "{}", visit.transcript());
        visit.frame();
        if let Some(merge) = Action::merge(visit.run.session(), visit.run.view()) {
            break merge;
        }
    };
    visit.act(merge);
    assert_eq!(Action::merge(visit.run.session(), visit.run.view()), None);
    while visit.run.narrator().is_following() {
        visit.frame();
    }
    let written = &visit.run.scene().sets.as_ref().unwrap().written;
    let cards = visit.run.scene().cards.iter().filter(|card| written.contains(&card.id));
    assert_eq!(cards.map(|card| card.chips[0].versions.len()).collect::<Vec<_>>(), [1, 1]);
}

#[test]
fn an_own_file_survives_any_two_kills_and_no_third() {
    let content = Content::new(&(0..5_001_u32).map(|at| (at * at).to_le_bytes()[1]).collect::<Vec<_>>());
    let scenario = Arc::new(settings::emptied(built_in("erasure-any-two")).unwrap());
    for (first, second) in (1..=6).flat_map(|first| (first + 1..=6).map(move |second| (first, second))) {
        let mut visit = Visit::from_scenario(&scenario);
        visit.act(Action::Store("me.png".to_owned(), content.clone()));
        assert_eq!(*reading(&visit), Reading::BeingWritten);
        visit.run.seek_share(1.0);
        for server in [first, second] {
            visit.act(Action::Kill(ServerId(server)));
        }
        let Reading::Decoded { content: read, servers, .. } = reading(&visit) else { panic!("{}", visit.transcript()) };
        assert_eq!((read.bytes(), servers.len()), (content.bytes(), 4));
        assert!(visit.run.caption().text().contains("me.png is intact"), "{}", visit.transcript());
        visit.act(Action::Kill(servers[0]));
        assert_eq!(*reading(&visit), Reading::Lost);
        assert!(
            visit.has_seen("me.png is lost: 3 of its 6 shards are left, and it takes 4."),
            "{}",
            visit.transcript()
        );
    }
}

#[test]
fn the_cost_of_a_code_is_compared_with_copies_that_survive_as_much() {
    for (code, expected) in [
        ("4 + 2", "Stored: 1.5×. Three copies: 3×."),
        ("3 + 1", "Stored: 1.33×. Two copies: 2×."),
        ("2 + 2", "Stored: 2×. Three copies: 3×."),
    ] {
        let visit = watched(chosen(built_in("erasure-any-two"), code));
        assert_eq!(visit.run.scene().rebuilt.as_ref().unwrap().cost(), expected);
    }
}

#[test]
fn captions_give_an_operations_own_quorum() {
    let text = "version = 2\nprotocol.name = 'quorum'\n\
                at = [{ time = '1 s', write = { file = 'a', text = 'x', write_quorum = 'all' } },\n\
                { time = '2 s', read = { file = 'a', read_quorum = 1 } }]";
    let transcript = watched(Scenario::parse("test.toml", text).unwrap()).transcript();
    assert!(
        transcript.contains("(W = 3)") && transcript.contains("(R = 1)") && !transcript.contains("= 2)"),
        "{transcript}"
    );
}
