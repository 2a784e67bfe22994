//! An exported run reopens with the same design, outcome and captions. `REPLICARIUM_SEEDS` sets the number of random runs.
//!
//! The runs cover every protocol except JavaScript, and every built-in scenario. Each file must meet its expectations.
//! A run without live chaos or refused commands must also have the same trace.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, CopyCount, FirstCopies, Placement, RandomFault, RandomFaultKind};
use replicarium_scenario::{PLAN_LIMIT, Scenario, StagePart, StoryStep};
use replicarium_session::{Fulfilment, Session};
use replicarium_stage::scene::{Detail, Scene};
use replicarium_table::{Overview, backup};

use super::claims::runs::Random;
use crate::demo::captions::TimedCaption;
use crate::demo::draft::{Draft, StepProblem, escaped};
use crate::demo::export::{Export, ExportError, Exporter};
use crate::demo::fingerprint::Fingerprints;
use crate::demo::omission::Omission;
use crate::overview::Narrated as _;

pub(super) const KILL: Command = Command::Kill { server: ServerId(1) };

pub(super) fn export(session: &Session, draft: &Draft) -> Result<Export, ExportError> {
    finish(Exporter::new(session, draft))
}

fn finish(mut exporter: Exporter) -> Result<Export, ExportError> {
    loop {
        if let Some(export) = exporter.step(|| true)? {
            return Ok(export);
        }
    }
}

pub(super) fn open(text: &str) -> Session {
    let scenario = Arc::new(Scenario::parse("mine.toml", text).unwrap());
    Session::new(&scenario, scenario.seed)
}

pub(super) fn wait(session: &mut Session, milliseconds: u64) {
    session.advance(session.now() + Span::from_millis(milliseconds));
}

pub(super) fn free_play() -> Session {
    Session::new(&Arc::new(Scenario::free_play()), 61)
}

pub(super) fn write(file: &str, bytes: &[u8]) -> Command {
    Command::Write { file: file.to_owned(), content: Content::new(bytes), placement: Placement::EveryServer }
}

pub(super) fn captions(session: &Session) -> Vec<String> {
    session.steps().iter().map(StoryStep::text).collect()
}

/// Runs the exported text as the command line does, and compares it with the session.
fn round_trip(session: &Session) -> Export {
    let name = format!("{} {:?}, seed {}", session.scenario().slug, session.scenario().overrides, session.seed());
    let export =
        export(session, &Draft::from_scenario(session.scenario())).unwrap_or_else(|error| panic!("{name}: {error}"));
    let text = &export.session.scenario().source;
    let mut reopened = open(text);
    reopened.advance(reopened.start() + reopened.scenario().until);
    assert_eq!(reopened.settings(), session.settings(), "{name}");
    assert_eq!(reopened.names(), session.names(), "{name}");
    assert_eq!(reopened.scenario().files, session.scenario().files, "{name}");
    assert_eq!(reopened.ledger(), session.ledger(), "{name}");
    assert_eq!(reopened.refused(), 0, "{name}");
    let results = reopened.check_expectations();
    assert!(results.len() > 1 && results.iter().all(|one| one.fulfilment == Fulfilment::Met), "{name}: {results:?}");
    // Refusals and the start of chaos are events too.
    if session.refused() == 0 && session.chaos().began.is_none() {
        assert_eq!(reopened.trace_hash(), session.trace_hash(), "{name}");
    }
    export
}

/// Lets a test report every run that fails.
fn fails_round_trip(session: &Session) -> bool {
    catch_unwind(AssertUnwindSafe(|| round_trip(session))).is_err()
}

pub(super) fn act_at_random(session: &mut Session, random: &mut Random, commands: usize) {
    for _ in 0..commands {
        let copies = CopyCount::Exactly(random.pick(&[1, 2, 3]));
        let command = match session.ledger().rows.first() {
            Some(row) if random.pick(&[0, 1, 2, 3, 4, 5]) == 0 => {
                Command::SetCopies { file: row.name.clone(), copies, server: None }
            }
            _ => random.command(&session.view()),
        };
        // A refused command is no part of the run.
        session.apply(command).ok();
        wait(session, random.pick(&[0, 1, 15, 60, 300]));
    }
    wait(session, 1);
}

#[test]
fn random_runs_of_every_protocol_round_trip() {
    let seeds = std::env::var("REPLICARIUM_SEEDS").map_or(3, |text| text.parse().unwrap());
    let base =
        Scenario::parse("mine.toml", "version = 2\nclients = [{}, {}]\nfiles = [{ name = 'a.txt', text = 'a' }]")
            .unwrap();
    let base = base.set("cluster.zones", "['A', 'A', 'A', 'B', 'B', 'C']").unwrap();
    let mut failures = 0;
    for word in ProtocolKind::file_words() {
        let scenario = Arc::new(base.set("protocol.name", word).unwrap());
        for seed in 0..seeds {
            let mut session = Session::new(&scenario, seed);
            if seed % 3 == 0 {
                let fault = |kind| RandomFault { kind, per_minute_hundredths: 3_000, lasts: Span::from_millis(200) };
                let faults = RandomFaultKind::ALL.map(fault).to_vec();
                session.apply(Command::BeginChaos { faults, span: Span::from_millis(2_000) }).unwrap();
            }
            act_at_random(&mut session, &mut Random::new(seed), 24);
            failures += usize::from(fails_round_trip(&session));
        }
    }
    assert_eq!(failures, 0);
}

#[test]
fn every_built_in_scenario_round_trips_with_a_variation_and_random_actions() {
    let mut failures = 0;
    for (seed, scenario) in (100..).zip(Scenario::all()) {
        let variation = (seed % 2 == 0 && !scenario.tries.is_empty()).then_some(1);
        let mut session = Session::new(&Arc::new(scenario.varied(variation).unwrap()), seed);
        session.advance(session.start() + scenario.until.min(Span::from_millis(1_500)));
        act_at_random(&mut session, &mut Random::new(seed), 6);
        failures += usize::from(fails_round_trip(&session));
    }
    assert_eq!(failures, 0);
}

#[test]
fn the_expectations_fail_once_the_design_changes_the_outcome() {
    let mut session = free_play();
    session.apply(KILL).unwrap();
    wait(&mut session, 1_000);
    let changed = round_trip(&session).session.scenario().set("files[2].copies", "every server").unwrap();
    let mut rerun = Session::new(&Arc::new(changed), 61);
    wait(&mut rerun, 1_000);
    assert!(rerun.check_expectations().iter().any(|result| result.fulfilment == Fulfilment::Failed));
}

#[test]
fn the_protocol_of_an_exported_design_can_be_changed() {
    let mut session = open("version = 2\nprotocol = { name = 'raft' }");
    wait(&mut session, 100);
    let chain = round_trip(&session).session.scenario().set("protocol.name", "chain").unwrap();
    assert_eq!(chain.settings.coordinators, 1);
}

#[test]
fn an_export_expects_the_verdict_of_each_service() {
    let mut session =
        open("version = 2\nservices = [{ name = 'web', instances = 3 }, { name = 'api', servers = ['S1'] }]");
    session.apply(KILL).unwrap();
    wait(&mut session, 1_000);
    let exported = round_trip(&session);
    let expected: Vec<String> =
        exported.session.scenario().expectations.iter().map(|one| one.condition.says()).collect();
    assert_eq!(expected[1..3], ["api is down", "web is up"]);
}

#[test]
fn texts_are_kept_and_a_picture_is_named() {
    let mut session = free_play();
    session.apply(write("essay.txt", "\"Grüße\"\r\n".repeat(2_000).as_bytes())).unwrap();
    session.apply(write("cat.jpg", &[0xff; 3_000])).unwrap();
    wait(&mut session, 1_000);
    assert_eq!(round_trip(&session).omissions, [Omission::Contents(vec!["cat.jpg".to_owned()])]);
}

#[test]
fn a_scenario_keeps_any_seed() {
    let session = Session::new(open("version = 2").scenario(), u64::MAX);
    let exported = export(&session, &Draft::from_scenario(session.scenario())).unwrap();
    assert_eq!(exported.session.scenario().seed, u64::MAX);
}

#[test]
fn a_run_that_no_scenario_can_hold_is_refused() {
    let mut session = open("version = 2");
    let draft = Draft::from_scenario(session.scenario());
    for _ in 0..=PLAN_LIMIT {
        session.apply(write("a.txt", b"a")).unwrap();
    }
    assert_eq!(export(&session, &draft).err(), Some(ExportError::TooManyCommands(PLAN_LIMIT + 1)));
}

#[test]
fn a_demo_reopens_for_editing_and_keeps_what_has_not_been_played() {
    let hostile = "</script> \"x\" \\ \n[[at]] 2 *** 3 ** 4";
    let mut session = free_play();
    let mut draft = Draft::from_scenario(session.scenario());
    wait(&mut session, 100);
    session.apply(KILL).unwrap();
    draft.add(&session, "S1 **dies**.\u{202e}");
    wait(&mut session, 1_000);
    session.seek(session.start());
    assert_eq!(draft.add(&session, &escaped(hostile)), 0);
    let first = export(&session, &draft).unwrap().session;
    let reopened = Session::from_link(&first.to_link()).unwrap();
    assert_eq!(captions(&reopened), [hostile, "S1 dies."]);

    let mut draft = Draft::from_scenario(reopened.scenario());
    assert!(export(&reopened, &draft).unwrap().is_original);
    draft.steps[1].text = draft.steps[1].text.replace("dies", "fails");
    let second = export(&reopened, &draft).unwrap().session;
    assert_eq!(*second.scenario().source, first.scenario().source.replace("dies", "fails"));
    assert_eq!(second.scenario().plan.last().unwrap().command, KILL);
}

#[test]
fn a_caption_is_left_out_once_the_run_before_it_has_changed() {
    let mut session = free_play();
    let mut draft = Draft::from_scenario(session.scenario());
    draft.add(&session, "Before.");
    wait(&mut session, 100);
    let undone = session.clone();
    session.apply(KILL).unwrap();
    draft.add(&session, "After.");
    assert_eq!(captions(&export(&undone, &draft).unwrap().session), ["Before."]);
    let redesigned = Session::new(&Arc::new(session.scenario().set("protocol.acks", "none").unwrap()), 61);
    assert_eq!(draft.steps[0].problem(&Fingerprints::from_session(&redesigned)), Some(StepProblem::RunChanged));
    let earlier = Session::from_link(draft.link.as_ref().unwrap()).unwrap();
    assert_eq!(captions(&export(&earlier, &draft).unwrap().session), ["Before.", "After."]);
    draft.steps[1].confirm(&Fingerprints::from_session(&undone));
    assert_eq!(captions(&export(&undone, &draft).unwrap().session), ["Before.", "After."]);
}

#[test]
fn a_written_story_keeps_its_moments_and_highlights_and_names_what_it_loses() {
    let session = open(
        "version = 2\nat = [{ time = '1 s', kill = 'S1' }]\n\
         step = [{ text = 'a', event = 'new primary', highlight = ['S2', 'C1', 'coordinator'] }]",
    );
    let mut draft = Draft::from_scenario(session.scenario());
    draft.steps[0].text.push('b');
    let export = export(&session, &draft).unwrap();
    assert_eq!(export.session.check_steps()[0].at, session.check_steps()[0].at);
    assert_eq!(export.session.steps()[0].highlight, session.steps()[0].highlight);
    assert_eq!(export.omissions, [Omission::Original(vec!["the events and conditions of its steps"])]);
}

#[test]
fn stored_captions_of_version_1_still_belong_to_their_run() {
    let stored = include_str!("../../../../tests/fixtures/released/formats/captions-1.json");
    let draft = Draft::from_json(stored).unwrap();
    let mut session = free_play();
    wait(&mut session, 100);
    session.apply(KILL).unwrap();
    let demo = export(&session, &draft).unwrap().session;
    assert_eq!(demo.scenario().title, "One copy");
    assert_eq!(captions(&demo), ["Only S1 has draft.txt.", "S1 dies."]);
    assert_eq!(draft.to_json(), stored.trim_end());
    assert_eq!(Draft::from_json(&stored.replace("\"version\":1", "\"version\":2")), None);
}

#[test]
fn an_export_keeps_the_description_and_what_its_variations_do() {
    let mut session = open(
        r#"version = 2
        until = "2 s"
        teaches = "One copy is too few."
        files = [{ name = "a", text = "A", copies = "one server S1" }]
        at = [{ time = "1 s", name = "the kill", kill = "S1" }]
        try = [{ title = "No kill", note = "Watch a.", answer = "It stays.", without = ["the kill"], expect = [{ file = "a", copies = 1, because = "S1 runs." }] }]"#,
    );
    session.apply(write("b", b"B")).unwrap();
    wait(&mut session, 2_000);
    let exported = round_trip(&session);
    let scenario = exported.session.scenario();
    assert_eq!(scenario.teaches, "One copy is too few.");
    assert_eq!(scenario.tries[0].title, "No kill");
    let commands = |scenario: &Scenario| scenario.plan.iter().map(|timed| timed.command.clone()).collect::<Vec<_>>();
    assert_eq!(commands(scenario), [write("b", b"B"), KILL]);
    assert_eq!(commands(&scenario.varied(Some(1)).unwrap()), [write("b", b"B")]);
}

#[test]
fn a_demo_shows_the_backup_only_once_its_author_has_made_it() {
    let mut session = free_play();
    wait(&mut session, 1_000);
    let mut session = backup::prepared(&session).unwrap().unwrap();
    session.apply(backup::snapshot(&session)).unwrap();
    wait(&mut session, 100);
    let mut demo = open(&round_trip(&session).session.scenario().source);
    let has_backup = |demo: &Session| Overview::from_session(demo).table.backup_age.is_some();
    wait(&mut demo, 900);
    assert!(!has_backup(&demo));
    wait(&mut demo, 200);
    assert!(has_backup(&demo));
}

#[test]
fn a_reader_sees_the_stage_of_the_lab_under_every_protocol() {
    let outline = |session: &Session, detail| {
        let scene = Scene::new(session, &session.view(), detail, None);
        let roles: Vec<&str> = scene.cards.iter().map(|card| card.role).collect();
        let live: Vec<_> = scene.links.into_iter().filter(|link| link.state == "live").collect();
        format!("{:#?}", (scene.topology, scene.focus, roles, live, scene.zones, scene.coordinators.len(), scene.logs))
    };
    for word in ProtocolKind::file_words() {
        let cluster = "cluster.zones = ['A', 'A', 'A', 'B', 'B', 'B']";
        let mut session = open(&format!("version = 2\nshow = ['contents']\n{cluster}\nprotocol.name = '{word}'"));
        let placement = Placement::Adjustable(FirstCopies::EveryServer);
        let adjustable = Command::Write { file: "a.txt".to_owned(), content: Content::new(b"one"), placement };
        session.apply(adjustable).or_else(|_| session.apply(write("a.txt", b"one"))).unwrap();
        wait(&mut session, 2_000);
        let mut draft = Draft::from_scenario(session.scenario());
        draft.add(&session, "Look");
        let exporter = Exporter::new(&session, &draft).with_default_view(false).with_parts_of_lab();
        let mut read = finish(exporter).unwrap().session;
        wait(&mut read, 2_000);
        assert_eq!(outline(&read, Detail::for_story(&read)), outline(&session, Detail::FULL), "{word}");
        assert!(read.presentation().show.contains(&StagePart::Contents), "{word}");
    }
}

#[test]
fn the_caption_of_an_undone_run_joins_the_next_step() {
    let mut session = free_play();
    wait(&mut session, 500);
    let mut killed = session.clone();
    killed.apply(KILL).unwrap();
    wait(&mut killed, 300);
    let mut draft = Draft::from_scenario(session.scenario());
    draft.add(&killed, "S1 is **gone**.");
    assert!(draft.keep_undone(&killed, &session));
    draft.add(&session, "It is back.");
    let caption = |text: &str| TimedCaption { at: Span::from_millis(500), text: text.to_owned() };
    let expected = [caption("Before an undo: S1 is gone."), caption("Now: It is back.")];
    assert_eq!(draft.timed_captions(&Fingerprints::from_session(&session)), expected);
    assert_eq!(TimedCaption::from_session(&export(&session, &draft).unwrap().session).unwrap(), expected);
}
