//! What a shared link holds of the user's files.

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_session::{Fulfilment, Session};

use super::demo::{export, free_play, wait, write};
use crate::demo::draft::Draft;
use crate::privacy::{Reason, disk_files, private_files, redacted_link};

const DIARY: &str = "Dear diary, \"it\" is a sécret.\n";

fn act(session: &mut Session, command: Command) {
    session.apply(command).unwrap();
    wait(session, 1_000);
}

fn dropped(name: &str, text: &str) -> Command {
    disk_files::remember(&Content::new(text.as_bytes()));
    write(name, text.as_bytes())
}

fn delete(name: &str) -> Command {
    Command::Delete { file: name.to_owned() }
}

fn recipients_run(session: &Session) -> Session {
    Session::from_link(&redacted_link(&session.to_link(), &private_files(&[session])).unwrap()).unwrap()
}

/// Every text that the run's scenario or its commands have.
fn texts(session: &Session) -> String {
    let mut texts = session.scenario().source.to_string();
    for mut timed in session.commands().iter().cloned() {
        if let Some(content) = timed.command.content_mut() {
            texts += &String::from_utf8_lossy(content.bytes());
        }
    }
    texts
}

#[test]
fn a_link_has_typed_texts_but_no_file_from_the_disk_and_no_deleted_one() {
    let mut session = free_play();
    for command in [
        dropped("diary.txt", DIARY),
        write("diary.txt", b"Dear diary, I edited the secret."),
        write("list.txt", b"Buy a ring"),
        delete("list.txt"),
        write("list.txt", b"Buy milk"),
    ] {
        act(&mut session, command);
    }
    let files = private_files(&[&session]);
    let listed: Vec<(&str, Reason)> = files.iter().map(|file| (file.name.as_str(), file.reason)).collect();
    assert_eq!(listed, [("diary.txt", Reason::FromDisk), ("list.txt", Reason::Deleted)]);

    let received = recipients_run(&session);
    let shared = texts(&received);
    assert!(shared.contains("Buy milk") && !shared.contains("Dear diary") && !shared.contains("a ring"), "{shared}");
    assert_eq!(received.trace_hash(), session.trace_hash());

    let chosen = texts(&Session::from_link(&redacted_link(&session.to_link(), &files[1..]).unwrap()).unwrap());
    assert!(chosen.contains(DIARY) && !chosen.contains("a ring"), "{chosen}");
}

#[test]
fn a_demo_withholds_the_file_from_its_plan_its_outcome_its_captions_and_its_undone_runs() {
    let mut session = free_play();
    wait(&mut session, 1_000);
    let mut draft = Draft::from_scenario(session.scenario());
    let before = session.clone();
    act(&mut session, dropped("letter.txt", "An undone sécret"));
    draft.add(&session, "The client reads “An undone sécret”.");
    draft.keep_undone(&session, &before);
    let mut session = before;
    act(&mut session, dropped("diary.txt", DIARY));
    draft.add(&session, "It has three copies.");
    let demo = export(&session, &draft).unwrap().session;
    assert!(texts(&demo).matches("sécret").count() >= 5, "{}", texts(&demo));

    let mut received = recipients_run(&demo);
    assert!(!texts(&received).contains("sécret"), "{}", texts(&received));
    received.advance(received.start() + received.scenario().until);
    assert!(received.check_expectations().iter().all(|result| result.fulfilment != Fulfilment::Failed));
}
