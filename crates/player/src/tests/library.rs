//! The drafts that a browser stores: none is overwritten, and each is either opened or listed.

use std::sync::Arc;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use crate::demo::draft::Draft;
use crate::demo::fingerprint::Fingerprints;
use crate::demo::identity::Identity;
use crate::demo::library::{KEY_PREFIX, Library, Stored, identity_of_key};

pub(super) fn killed(scenario: &Arc<Scenario>) -> Session {
    let mut session = Session::new(scenario, scenario.seed);
    session.apply(Command::Kill { server: ServerId(1) }).unwrap();
    session
}

fn built_in(slug: &str) -> Session {
    killed(Scenario::by_slug(slug).unwrap())
}

fn save(library: &mut Library, stored: &mut Stored, identity: &Identity) {
    let text = library.prepare_save(stored, identity);
    library.0.insert(stored.key.clone(), text);
}

pub(super) fn add_caption(library: &mut Library, session: &Session, identity: &Identity, text: &str) {
    let (mut own, _) = library.open(session, identity);
    own.draft.add(session, text);
    save(library, &mut own, identity);
}

/// The captions that a demo of this run shows.
pub(super) fn captions(library: &Library, session: &Session, identity: &Identity) -> Vec<String> {
    let run = Fingerprints::from_session(session);
    let steps = library.find(session, identity).0.into_iter().flat_map(|own| own.draft.steps);
    steps.filter(|step| step.problem(&run).is_none()).map(|step| step.text).collect()
}

/// The text of a draft in the format without `scenario_ids`.
fn released_draft(session: &Session, texts: &[&str]) -> String {
    let mut draft = Draft::from_scenario(session.scenario());
    for text in texts {
        draft.add(session, text);
    }
    draft.to_json()
}

#[test]
fn captions_that_3faa378b_hid_come_back_and_stay_under_their_key() {
    let of_c4c281b3_or_869d3d05 = [
        ("at-work", "1d985e7b"),
        ("ack-all-window", "94428209"),
        ("paused-primary", "c504365a"),
        ("stormy-weather", "2a3ee168"),
        ("unclean-election", "9908f8f4"),
    ];
    for (slug, checksum) in of_c4c281b3_or_869d3d05 {
        let session = built_in(slug);
        let identity = Identity::from_scenario(session.scenario());
        assert_ne!(identity.checksum, checksum, "{slug}");
        let key = format!("{KEY_PREFIX}{checksum}-1");
        let mut library = Library([(key.clone(), released_draft(&session, &["Old"]))].into());
        add_caption(&mut library, &session, &identity, "New");
        assert_eq!(captions(&library, &session, &identity), ["Old", "New"], "{slug}");
        assert_eq!(library.0.keys().collect::<Vec<_>>(), [&key], "{slug}");
    }
}

#[test]
fn captions_that_were_written_again_meanwhile_are_listed() {
    let session = built_in("at-work");
    let drafts = [("1d985e7b", &["One", "Two"][..]), ("b399c356", &["Again"])];
    let library =
        Library(drafts.map(|(key, texts)| (format!("{KEY_PREFIX}{key}"), released_draft(&session, texts))).into());
    let (own, others) = library.open(&session, &Identity::from_scenario(session.scenario()));
    assert_eq!(own.draft.steps.len(), 2);
    assert_eq!(others.runs[0].draft.steps[0].text, "Again");
}

#[test]
fn every_released_text_names_a_revision_that_still_opens() {
    let rows = include_str!("../demo/released_texts.txt").lines().filter(|line| !line.starts_with('#'));
    for checksum in rows.flat_map(|row| row.split(' ').skip(1)) {
        let name = identity_of_key(&format!("{KEY_PREFIX}{checksum}")).name.unwrap();
        assert_eq!(Identity::from_scenario(Scenario::by_versioned_slug(&name).unwrap()).name, Some(name));
    }
}

#[test]
fn a_draft_is_found_by_the_ids_that_it_stores() {
    let text = include_str!("../../../../tests/fixtures/released/formats/captions-with-ids.json");
    let library = Library([(format!("{KEY_PREFIX}0123abcd"), text.to_owned())].into());
    let session = Session::new(&Arc::new(Scenario::free_play()), 61);
    assert_eq!(captions(&library, &session, &Identity::from_scenario(session.scenario())), ["Only S1 has draft.txt."]);
    assert_eq!(Draft::from_json(text).unwrap().to_json(), text.trim_end());
}

#[test]
fn captions_of_another_revision_or_an_edited_file_are_listed() {
    let session = built_in("at-work");
    let scenario = session.scenario();
    let edited = Scenario::parse(&scenario.file_name(), &format!("{}# Mine\n", scenario.source)).unwrap();
    for other in [built_in("at-work@3"), killed(&Arc::new(edited))] {
        let mut library = Library::default();
        add_caption(&mut library, &other, &Identity::from_scenario(other.scenario()), "Mine");
        let (own, others) = library.find(&session, &Identity::from_scenario(scenario));
        assert!(own.is_none() && others.runs.is_empty());
        assert!(others.scenarios[0].draft.steps.iter().any(|step| step.text == "Mine"));
    }
}

#[test]
fn a_downloaded_draft_can_be_pasted_into_a_scenario() {
    let draft = Draft::from_json(&released_draft(&built_in("at-work"), &["S1 is **gone**."])).unwrap();
    let text = draft.to_toml();
    let file = Scenario::parse("mine.toml", &format!("version = 2\n{text}")).unwrap();
    assert_eq!(file.title, draft.title);
    assert_eq!(file.presentation.steps[0].text(), "S1 is gone.");
    assert!(text.contains(&draft.link.unwrap()), "{text}");
}

#[test]
fn an_unreadable_draft_is_listed_and_keeps_its_key() {
    let session = built_in("at-work");
    let identity = Identity::from_scenario(session.scenario());
    let later = (format!("{KEY_PREFIX}{}", identity.checksum), r#"{"version":2}"#.to_owned());
    let mut library = Library([later.clone()].into());
    add_caption(&mut library, &session, &identity, "New");
    assert_eq!(library.find(&session, &identity).1.unreadable, [later]);
    assert_eq!(captions(&library, &session, &identity), ["New"]);
}

#[test]
fn a_tab_that_missed_a_change_keeps_both_versions() {
    let session = built_in("at-work");
    let identity = Identity::from_scenario(session.scenario());
    let mut library = Library::default();
    add_caption(&mut library, &session, &identity, "Both");
    let (mut stale, _) = library.open(&session, &identity);
    let of_old_tab = released_draft(&session, &["Both", "There"]);
    library.0.insert(stale.key.clone(), of_old_tab.clone());
    for text in ["Here", "Here too"] {
        stale.draft.add(&session, text);
        save(&mut library, &mut stale, &identity);
    }
    assert_eq!(library.0.values().collect::<Vec<_>>(), [&of_old_tab, &stale.draft.to_json()]);
}

/// The same kill, with another setting.
fn fixed(original: &Session) -> Session {
    killed(&Arc::new(original.scenario().set("protocol.acks", "1").unwrap()))
}

#[test]
fn a_fix_keeps_the_captions_in_the_list_of_both_runs() {
    let original = built_in("ack-none");
    let edited = Scenario::parse("ack-none.toml", &format!("{}# Fixed\n", original.scenario().source)).unwrap();
    for rerun in [fixed(&original), fixed(&killed(&Arc::new(edited)))] {
        let identity = Identity::from_scenario(original.scenario());
        let rerun_identity = Identity::from_scenario(rerun.scenario());
        let mut library = Library::default();
        add_caption(&mut library, &original, &identity, "Before");
        let (mut own, _) = library.open(&original, &identity);
        assert!(own.draft.carry(&original, &rerun));
        save(&mut library, &mut own, &rerun_identity);

        let (mut own, _) = library.open(&rerun, &rerun_identity);
        assert_eq!(own.draft.add(&rerun, "After"), 1);
        own.draft.steps[0].confirm(&Fingerprints::from_session(&rerun));
        save(&mut library, &mut own, &rerun_identity);
        assert_eq!(captions(&library, &rerun, &rerun_identity), ["Before", "After"]);
        assert_eq!(library.open(&original, &identity).0.draft.steps.len(), 2, "the fix can be undone");

        let restarted = Session::new(original.scenario(), original.seed());
        assert!(!own.draft.carry(&original, &restarted));
        assert!(library.find(&restarted, &identity).0.is_none());
    }
}

#[test]
fn a_stored_draft_stays_with_the_rerun_that_it_names() {
    let text = include_str!("../../../../tests/fixtures/released/formats/captions-with-reruns.json");
    let library = Library([(format!("{KEY_PREFIX}0123abcd"), text.to_owned())].into());
    let rerun = fixed(&killed(&Arc::new(Scenario::free_play())));
    assert_eq!(library.open(&rerun, &Identity::from_scenario(rerun.scenario())).0.draft.steps[0].text, "Before");
    assert_eq!(Draft::from_json(text).unwrap().to_json(), text.trim_end());
}
