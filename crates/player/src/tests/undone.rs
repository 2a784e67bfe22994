//! Demos that show an undo.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, CopyCount};
use replicarium_scenario::ScenarioView;
use replicarium_session::{Fulfilment, Session};
use replicarium_table::backup;
use replicarium_table::caption::Caption;

use super::FRAME_MS;
use super::claims::runs::Random;
use super::demo::{KILL, act_at_random, captions, export, free_play, open, wait, write};
use crate::demo::draft::Draft;
use crate::demo::export::ExportError;
use crate::demo::identity::Identity;
use crate::demo::library::Library;
use crate::demo::omission::Omission;
use crate::run::Run;
use crate::walkthrough::Walkthrough;

const STORED: &str = include_str!("../../../../tests/fixtures/released/formats/captions-with-undo.json");
const SAVED: &str = include_str!("../../../../tests/fixtures/released/formats/demo-with-undo.toml");
const RESCUE: [&str; 4] = ["One copy.", "It is lost.", "A second copy.", "It survives."];

struct Author {
    session: Session,
    before_actions: Vec<Session>,
    draft: Draft,
}

impl Author {
    fn from_session(mut session: Session) -> Self {
        wait(&mut session, 1_000);
        Self { draft: Draft::from_scenario(session.scenario()), session, before_actions: Vec::new() }
    }

    fn act(&mut self, command: Command) {
        self.before_actions.push(self.session.clone());
        self.session.apply(command).unwrap();
        wait(&mut self.session, 1_000);
    }

    fn caption(&mut self, text: &str) {
        self.draft.add(&self.session, text);
        wait(&mut self.session, 1);
    }

    fn undo(&mut self) -> Session {
        let undone = std::mem::replace(&mut self.session, self.before_actions.pop().unwrap());
        self.draft.keep_undone(&undone, &self.session);
        undone
    }

    fn demo(&self) -> Session {
        export(&self.session, &self.draft).unwrap().session
    }
}

fn rescue() -> Author {
    let mut author = Author::from_session(free_play());
    author.draft.is_table = Some(true);
    author.caption(RESCUE[0]);
    author.act(KILL);
    author.caption(RESCUE[1]);
    author.undo();
    author.act(Command::SetCopies { file: "draft.txt".to_owned(), copies: CopyCount::Exactly(2), server: None });
    author.caption(RESCUE[2]);
    author.act(KILL);
    author.caption(RESCUE[3]);
    author
}

/// What a reader sees at each step.
fn read<T>(demo: &Session, look: impl Fn(&Walkthrough, &Run) -> T) -> Vec<T> {
    let mut run = Run::new(demo.clone());
    let mut story = Walkthrough::from_session(demo).unwrap().unwrap();
    let at_step = |index| {
        story.go_to(&mut run, index, true);
        while story.is_moving() {
            story.tick(&mut run, FRAME_MS);
        }
        look(&story, &run)
    };
    (0..demo.steps().len()).map(at_step).collect()
}

fn undone_actions(story: &Walkthrough, _: &Run) -> Option<String> {
    story.steps()[story.index()].undone().map(str::to_owned)
}

fn assert_is_rescue(demo: &Session) {
    assert_eq!(captions(demo), RESCUE);
    assert_eq!(demo.presentation().view, Some(ScenarioView::Table));
    let is_lost =
        |_: &Walkthrough, run: &Run| run.view().ledger.rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged);
    assert_eq!(read(demo, is_lost), [false, true, false, false]);
    assert_eq!(read(demo, undone_actions), [None, None, Some("kill S1".to_owned()), None]);
}

#[test]
fn a_demo_loses_a_file_takes_that_back_and_saves_it() {
    let demo = rescue().demo();
    assert_is_rescue(&Session::from_link(&demo.to_checked_link().unwrap()).unwrap());
    assert_is_rescue(&open(&demo.scenario().source));
    let undone = demo.run_of_step(&demo.steps()[1]).unwrap();
    assert!(undone.to_checked_link().is_ok(), "a reader can open the lab at that step");
}

#[test]
fn the_story_continues_where_the_undo_returned_to() {
    let demo = rescue().demo();
    let mut run = Run::new(demo.clone());
    let mut story = Walkthrough::from_session(&demo).unwrap().unwrap();
    story.go_to(&mut run, 0, true);
    for (index, passed) in [(1, Some(RESCUE[0])), (2, None)] {
        story.go_to(&mut run, index, true);
        assert_eq!(run.clock().as_micros() / 1_000, 1_000);
        assert_eq!(story.passed_caption().map(Caption::text).as_deref(), passed);
    }
    assert_eq!(story.variation(), None);
}

#[test]
fn stored_captions_and_a_saved_file_keep_their_undo() {
    let draft = Draft::from_json(STORED).unwrap();
    assert_eq!(draft.to_json(), STORED.trim_end());
    assert_is_rescue(&export(&rescue().session, &draft).unwrap().session);

    let saved = open(SAVED);
    assert_is_rescue(&saved);
    let mut draft = Draft::from_scenario(saved.scenario());
    assert!(export(&saved, &draft).unwrap().is_original);
    draft.title = "Edited".to_owned();
    let edited = export(&saved, &draft).unwrap().session;
    assert_is_rescue(&edited);
    assert_eq!(edited.scenario().tries, saved.scenario().tries);
}

#[test]
fn the_captions_stay_with_the_run_after_an_undo() {
    let mut author = Author::from_session(free_play());
    author.act(KILL);
    author.caption("Lost.");
    let identity = Identity::from_scenario(author.session.scenario());
    let (mut stored, _) = Library::default().open(&author.session, &identity);
    author.undo();
    stored.draft = author.draft.clone();
    let text = Library::default().prepare_save(&mut stored, &identity);
    let (found, _) = Library(BTreeMap::from([(stored.key, text)])).find(&author.session, &identity);
    assert_eq!(found.unwrap().draft.steps, author.draft.steps);
}

#[test]
fn several_undos_and_a_redo_keep_the_order_of_the_story() {
    let mut author = Author::from_session(free_play());
    author.act(Command::AddServer { zone: None });
    author.act(KILL);
    author.caption("a");
    author.act(Command::Kill { server: ServerId(2) });
    author.caption("b");
    author.undo();
    author.caption("c");
    author.undo();
    let before_last_undo = author.undo();
    author.caption("d");
    author.session.seek(author.session.start());
    author.caption("first");
    assert_eq!(captions(&author.demo()), ["first", "a", "b", "c", "d"]);
    let undone = read(&author.demo(), undone_actions);
    assert_eq!(undone[3].as_deref(), Some("kill S2"));
    assert!(undone[4].as_ref().unwrap().ends_with(", and 1 later action"), "{undone:?}");
    // A redo ends the run that "d" describes.
    author.draft.keep_undone(&author.session, &before_last_undo);
    author.session = before_last_undo;
    assert_eq!(captions(&author.demo()), ["first", "a", "b", "c", "d"]);

    let mut author = Author::from_session(free_play());
    author.act(KILL);
    author.caption("late");
    let redone = author.undo();
    author.draft.add(&free_play(), "early");
    author.session = redone;
    assert_eq!(captions(&author.demo()), ["early", "late"]);
    assert_eq!(author.demo().scenario().tries, []);
}

#[test]
fn only_the_run_that_made_a_backup_has_one() {
    let back_up = |author: &mut Author| {
        let before = author.session.clone();
        author.session = backup::prepared(&before).unwrap().unwrap();
        author.act(backup::snapshot(&author.session));
        *author.before_actions.last_mut().unwrap() = before;
        author.caption("With.");
    };
    let mut author = Author::from_session(free_play());
    back_up(&mut author);
    author.undo();
    author.act(KILL);
    author.caption("Without.");
    let backups = |author: &Author| read(&author.demo(), |_, run| run.session().backups().len());
    assert_eq!(backups(&author), [1, 0]);
    author.undo();
    wait(&mut author.session, 5);
    back_up(&mut author);
    assert_eq!(backups(&author), [1, 0, 1]);
}

#[test]
fn an_undone_photo_is_named_and_too_many_undone_runs_are_refused() {
    let mut author = Author::from_session(free_play());
    for number in 0..9 {
        author.act(write("cat.jpg", &[0xf0 + number; 3_000]));
        author.caption("A cat.");
        author.undo();
        if number == 0 {
            let omissions = export(&author.session, &author.draft).unwrap().omissions;
            assert_eq!(omissions, [Omission::Contents(vec!["cat.jpg".to_owned()])]);
        }
    }
    assert_eq!(export(&author.session, &author.draft).err(), Some(ExportError::TooManyUndos(9)));
}

#[test]
fn undone_runs_follow_the_variations_of_the_author() {
    let mut author = Author::from_session(open(
        r#"version = 2
        try = [{ title = "Four", note = "n", answer = "a", set = ["cluster.servers = 4"], expect = [{ primary = "S1" }] }]"#,
    ));
    author.act(KILL);
    author.caption("a");
    author.undo();
    let demo = author.demo();
    assert_eq!(demo.scenario().tries[0].title, "Four");
    assert_eq!(demo.steps()[0].variation, Some(2));
    let mut draft = Draft::from_scenario(demo.scenario());
    draft.steps[0].text.push('b');
    let again = export(&demo, &draft).unwrap().session;
    assert_eq!(again.scenario().tries, demo.scenario().tries);
    assert_eq!(captions(&again), ["ab"]);
}

#[test]
fn a_random_undone_run_is_repeated_event_for_event() {
    for seed in 0..6 {
        let mut random = Random::new(seed);
        let mut author = Author::from_session(open("version = 2\nfiles = [{ name = 'a.txt', text = 'a' }]"));
        act_at_random(&mut author.session, &mut random, 4);
        // The last shared command has the same time as the first undone one.
        author.session.apply(write("b.txt", b"b")).unwrap();
        author.act(write("c.txt", b"c"));
        act_at_random(&mut author.session, &mut random, 6);
        author.caption("Undone.");
        let undone = author.undo();
        act_at_random(&mut author.session, &mut random, 6);
        let varied = Arc::new(author.demo().scenario().varied(Some(1)).unwrap());
        let mut repeated = Session::new(&varied, varied.seed);
        repeated.advance(repeated.start() + varied.until);
        assert_eq!(repeated.trace_hash(), undone.trace_hash(), "seed {seed}");
        assert!(repeated.check_expectations().iter().all(|result| result.fulfilment == Fulfilment::Met));
    }
}

#[test]
fn a_written_story_gets_the_chosen_view_and_keeps_the_rest_of_its_text() {
    let mut session =
        open("# Mine.\nversion = 2\nstep = [{ text = 'a', time = '0 s', expect = [{ primary = 'S1' }] }]");
    for (is_table, view) in [(true, "table"), (false, "stage")] {
        let mut draft = Draft::from_scenario(session.scenario());
        draft.is_table = Some(is_table);
        session = export(&session, &draft).unwrap().session;
        assert!(session.scenario().source.starts_with(&format!("# Mine.\nview = \"{view}\"\nversion = 2\n")));
        assert_eq!(session.steps()[0].conditions.len(), 1);
    }
}

#[test]
fn a_note_that_was_written_by_hand_is_not_replaced_in_silence() {
    let is_reported = |text: &str| {
        let scenario = Arc::new(replicarium_scenario::Scenario::parse("own.toml", text).unwrap());
        let omissions = export(&Session::new(&scenario, 1), &Draft::from_scenario(&scenario)).unwrap().omissions;
        omissions.iter().any(|omission| omission.to_string().contains("notes and answers of its undone runs"))
    };
    assert!(!is_reported(SAVED));
    assert!(is_reported(&SAVED.replace("The demo takes this run back.", "The file has one copy.")));
}
