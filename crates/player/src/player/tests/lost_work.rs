//! Redo, the next visit, and the ways out of a story.

use std::rc::Rc;
use std::sync::Arc;

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::{Branches, Session};
use replicarium_table::website::WebsiteGuide;

use super::S3;
use super::browser::{Tab, finish};
use super::visitor::{LOADED, Visitor};
use crate::action::Action;
use crate::free_play::guide::Topic;
use crate::free_play::saver::{Saver, page_for};
use crate::player::dialog::Sheet;
use crate::player::message::{Message, Move, RunMessage, SearchMessage, StoryMessage, Upload};

fn written_in(session: &Session) -> String {
    let files = session.commands().iter().filter_map(|timed| match &timed.command {
        Command::Write { file, .. } => Some(file.as_str()),
        _ => None,
    });
    files.collect::<Vec<_>>().join(" ")
}

fn written(visitor: &Visitor) -> String {
    written_in(visitor.player.mode().session().unwrap())
}

fn after_writing(file: &str) -> Visitor {
    let mut visitor = Visitor::guided();
    visitor.write(file);
    visitor
}

#[test]
fn redo_retraces_every_undo_also_after_reloads() {
    let mut visitor = Visitor::at(Topic::Challenge);
    visitor.send(RunMessage::Seek(0.5));
    visitor.give(Command::Kill { server: S3 });
    visitor.send(RunMessage::Replay);
    visitor.write("a");
    let state = |visitor: &Visitor| (visitor.session().commands().to_vec(), visitor.topic());
    let mut states = Vec::new();
    while visitor.free_play().can_undo() {
        states.push(state(&visitor));
        visitor.try_send(RunMessage::Undo).unwrap();
    }
    let mut reloaded = visitor.reloaded();
    while let Some(expected) = states.pop() {
        for visitor in [&mut visitor, &mut reloaded] {
            visitor.try_send(RunMessage::Redo).unwrap();
            assert_eq!(state(visitor), expected);
            assert_eq!(visitor.free_play().can_redo(), !states.is_empty());
        }
        reloaded = reloaded.reloaded();
    }
    visitor.send(RunMessage::Undo);
    visitor.write("b");
    assert!(!visitor.free_play().can_redo());
}

#[test]
fn only_a_cluster_with_the_visitors_files_is_offered() {
    let mut visitor = Visitor::at(Topic::Challenge);
    assert_eq!(visitor.new_tab().offered(), Vec::<String>::new());
    visitor.write("a");
    assert_eq!(visitor.new_tab().offered().len(), 1);
    assert_eq!(visitor.reloaded().offered(), Vec::<String>::new());
}

#[test]
fn start_over_and_undo_keep_the_saved_cluster_and_going_back_adds_no_copy() {
    for (away, back) in [(RunMessage::Replay, RunMessage::Undo), (RunMessage::Undo, RunMessage::Redo)] {
        let mut visitor = after_writing("a").new_tab();
        visitor.open_offered(0).unwrap();
        for message in [away.clone(), back, away] {
            visitor.send(message);
            visitor = visitor.reloaded();
            assert_eq!(visitor.new_tab().offered().len(), 1);
        }
        visitor.write("b");
        for file in ["a", "b"] {
            let mut next = visitor.new_tab();
            next.open_offered(1).unwrap();
            assert_eq!(written(&next), file);
        }
    }
}

#[test]
fn an_ignored_offer_stays_and_opening_it_keeps_the_other_cluster() {
    let mut visitor = after_writing("a").new_tab();
    visitor.write("b");
    for file in ["a", "b", "a"] {
        visitor = visitor.reloaded();
        assert_eq!(visitor.offered().len(), 1);
        visitor.open_offered(0).unwrap();
        assert_eq!(written(&visitor), file);
    }
    visitor.disk.is_full.set(true);
    visitor.write("c");
    assert!(visitor.open_offered(0).unwrap_err().contains("not saved"));
}

#[test]
fn opening_a_saved_cluster_keeps_a_design_without_writes() {
    let mut visitor = after_writing("a").new_tab();
    visitor.give(Command::AddServer { zone: None });
    let design = visitor.session().commands().to_vec();
    visitor.open_offered(0).unwrap();
    assert_eq!(written(&visitor), "a");
    visitor.open_offered(0).unwrap();
    assert_eq!(visitor.session().commands(), design);
}

#[test]
fn a_cluster_opens_on_its_own_page_and_keeps_the_one_that_waits_there() {
    for has_file in [true, false] {
        let mut website = Visitor::at_website();
        website.send(RunMessage::Act(Action::WriteFile("menu".to_owned(), Content::new(b"Tea"))));
        let mut front = website.new_tab();
        front.write("a");
        let mut left = Visitor::open_with(
            Tab { guide: Some(WebsiteGuide::Instances), ..Tab::default() },
            Rc::clone(&front.disk),
            LOADED,
        );
        let ids = left.offered();
        let pages: Vec<_> = ids.iter().map(|id| finish(page_for(id, &*left.disk))).collect();
        assert_eq!(pages, [Some(""), Some("#/website")]);

        left.send(RunMessage::Act(Action::AddServer));
        if has_file {
            left.send(RunMessage::Act(Action::WriteFile("b".to_owned(), Content::new(b"Mine"))));
        }
        let commands = left.session().commands().to_vec();
        finish(Saver::new(&left.tab).adopt(&ids[1], &mut left.tab, &*left.disk)).unwrap();
        let mut opened = left.reloaded();
        assert_eq!((written(&opened).as_str(), opened.offered().len()), ("menu", 2));
        opened.open_offered(0).unwrap();
        assert_eq!(opened.session().commands(), commands);
    }
}

#[test]
fn a_discarded_cluster_never_comes_back_through_undo() {
    for is_same_tab in [true, false] {
        let mut visitor = after_writing("secret");
        visitor.send(RunMessage::Replay);
        visitor.write("b");
        let mut visitor = if is_same_tab { visitor.reloaded() } else { visitor.new_tab() };
        visitor.discard_offered(visitor.offered().len() - 1);
        if !is_same_tab {
            visitor.open_offered(0).unwrap();
        }
        assert_eq!(written(&visitor), "b");
        let mut visitor = visitor.reloaded();
        visitor.send(RunMessage::Undo);
        assert_eq!(written(&visitor), "", "its own actions can still be undone");
        assert!(!visitor.free_play().can_undo() && !visitor.reloaded().free_play().can_undo());
    }
}

#[test]
fn only_undone_writes_are_offered_last() {
    let mut visitor = after_writing("a");
    visitor.send(RunMessage::Replay);
    visitor.write("b");
    assert!(visitor.disk.undone.borrow().is_empty());
    visitor.send(RunMessage::Undo);
    assert_eq!(*visitor.disk.undone.borrow(), visitor.offered()[..1]);
}

#[test]
fn a_duplicated_tab_does_not_overwrite_the_original() {
    let mut first = after_writing("a");
    let mut second = Visitor::open_with(first.tab.clone(), Rc::clone(&first.disk), LOADED);
    first.write("b");
    second.write("c");
    for files in ["a b", "a c"] {
        let mut next = first.new_tab();
        next.open_offered(1).unwrap();
        assert_eq!(written(&next), files);
    }
}

#[test]
fn a_tab_without_storage_is_offered_its_cluster_after_a_reload() {
    let mut visitor = Visitor::open(Tab { quota: 0, ..Tab::default() }, LOADED);
    visitor.write("a");
    let mut visitor = visitor.reloaded();
    visitor.open_offered(0).unwrap();
    assert_eq!(written(&visitor), "a");
}

fn watch() -> Message {
    SearchMessage::Watch(Arc::clone(Scenario::by_slug("three-copies").unwrap())).into()
}

fn in_story() -> Visitor {
    let mut visitor = Visitor::guided();
    visitor.send(watch());
    visitor
}

#[test]
fn each_way_out_of_a_story_asks_first_and_a_script_causes_a_notice() {
    let ways_out = [
        StoryMessage::Go(Move::Return).into(),
        StoryMessage::Vary(Some(1)).into(),
        StoryMessage::Set(Vec::new()).into(),
        RunMessage::Replay.into(),
        SearchMessage::LeaveFailure.into(),
        watch(),
    ];
    for message in ways_out {
        let mut visitor = in_story();
        visitor.write("a");
        for (answer, left) in [(Message::Close, "a"), (Message::Confirm, "")] {
            visitor.send(message.clone());
            assert!(matches!(visitor.sheet(), Some(Sheet::Leave { files, .. }) if files.len() == 1), "{message:?}");
            visitor.send(answer);
            assert_eq!(written(&visitor), left, "{message:?}");
        }
        let mut visitor = in_story();
        visitor.write("a");
        assert!(visitor.try_send(Message::Scripted(Box::new(message))).unwrap_err().contains("without what you wrote"));
        assert_eq!(written(&visitor), "");
    }
}

#[test]
fn each_run_of_a_story_is_saved_once_it_has_the_visitors_files() {
    let mut visitor = in_story();
    visitor.send(RunMessage::Act(Action::Write));
    visitor.send(StoryMessage::WriteTwice);
    visitor.send(StoryMessage::Go(Move::Return));
    assert!(visitor.sheet().is_none(), "sample texts need no question");
    visitor.write("a");
    visitor.send(RunMessage::Undo);
    visitor.send(RunMessage::Redo);
    visitor.write("b");
    visitor.send(StoryMessage::Go(Move::Return));
    visitor.send(Message::Confirm);
    visitor.write("c");
    visitor.send(RunMessage::Undo);
    visitor.write("d");
    let saved = &visitor.saved_stories;
    let files = saved.iter().map(|story| written_in(Branches::from_bytes(&story.bytes).unwrap().session()));
    assert_eq!(files.collect::<Vec<_>>(), ["a", "a b", "c", "d"]);
    assert_eq!(saved.iter().map(|story| story.is_new).collect::<Vec<_>>(), [true, false, true, true]);
}

#[test]
fn the_question_says_whether_the_last_save_has_succeeded() {
    let mut visitor = in_story();
    visitor.write("a");
    for (answer, expected) in [(Message::StorySaved { is_new: true }, true), (Message::StoryNotSaved, false)] {
        visitor.send(answer);
        visitor.send(StoryMessage::Go(Move::Return));
        assert!(matches!(visitor.sheet(), Some(Sheet::Leave { is_saved, .. }) if *is_saved == expected));
        visitor.send(Message::Close);
    }
}

#[test]
fn a_figure_saves_nothing_and_asks_before_it_starts_over() {
    let mut visitor = in_story();
    visitor.player.context.options.is_front = false;
    visitor.write("a");
    assert!(visitor.saved_stories.is_empty());
    visitor.send(RunMessage::Replay);
    assert!(matches!(visitor.sheet(), Some(Sheet::Leave { is_saved: false, .. })));
    assert_eq!(written(&visitor), "a");
}

#[test]
fn a_dropped_file_asks_before_it_replaces_another() {
    let answers = [
        (Message::Close, "a.txt b.txt"),
        (Message::Confirm, "a.txt b.txt a.txt b.txt a.txt"),
        (Message::KeepBoth, "a.txt b.txt a (2).txt b (2).txt a (3).txt"),
    ];
    for (answer, expected) in answers {
        for mut visitor in [Visitor::guided(), in_story()] {
            visitor.write("a.txt");
            for name in ["a.txt", "b.txt", "b.txt", "a.txt"] {
                let upload = Upload { name: name.to_owned(), content: Content::new(b"Dropped"), notice: None };
                visitor.send(RunMessage::Uploaded(upload));
            }
            visitor.send(answer.clone());
            assert_eq!(written(&visitor), expected);
        }
    }
}

#[test]
fn a_dropped_file_with_too_long_a_name_gets_a_shorter_one() {
    let mut visitor = Visitor::guided();
    let upload = Upload { name: format!("{}.txt", "é".repeat(70)), content: Content::new(b"Dropped"), notice: None };
    visitor.send(RunMessage::Uploaded(upload.clone()));
    assert_eq!(written(&visitor), format!("{}.txt", "é".repeat(56)));
    assert!(visitor.player.notice().unwrap().ends_with(".txt was shortened."));
    visitor.send(RunMessage::Uploaded(upload));
    assert!(matches!(visitor.sheet(), Some(Sheet::Overwrite(_))));
}
