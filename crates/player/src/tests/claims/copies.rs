//! The captions of runs whose files are adjustable.

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::{Command, CopyCount, FileRequest};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_table::verdicts::Verdicts;

use super::judge::Judge;
use super::runs::Random;
use super::{COMMANDS, play_in};
use crate::hint::hint;
use crate::story::{Narrator, WriteNames, caption};

const SEEDS: u64 = 60;

/// The captions of the 1.5 s after a command, which is given once the scenario's own writes are done.
fn captions_after(slug: &str, command: Command) -> Vec<String> {
    let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
    let mut session = Session::new(scenario, scenario.seed);
    session.advance(session.start() + Span::from_millis(200));
    let mut narrator = Narrator::new(&session);
    session.apply(command).expect("it is possible");
    let mut captions = Vec::new();
    for _ in 0..1_500 {
        let before = narrator.number();
        narrator.read(&session);
        if narrator.number() != before {
            captions.push(
                caption(narrator.beat(), &session, &session.view(), &Verdicts::default(), &WriteNames::default())
                    .text(),
            );
        }
        session.advance(session.now() + Span::from_millis(1));
    }
    captions
}

fn set_copies(file: &str, count: u8, server: Option<ServerId>) -> Command {
    Command::SetCopies { file: file.to_owned(), copies: CopyCount::Exactly(count), server }
}

#[test]
fn faults_read_as_they_do_with_one_group() {
    for command in [
        Command::Kill { server: ServerId(1) },
        Command::Crash { server: ServerId(2) },
        Command::AddServer { zone: None },
    ] {
        assert_eq!(captions_after("free-play", command.clone()), captions_after("first-look", command));
    }
}

#[test]
fn a_new_copy_is_followed_until_it_counts() {
    assert_eq!(
        captions_after("free-play", set_copies("draft.txt", 2, None)),
        [
            "draft.txt should have 2 copies, so it belongs on S1 and S2.",
            "S1 sends S2 a copy of draft.txt.",
            "S2's copy of draft.txt is now in sync.",
            "notes.txt and draft.txt each have at least 2 copies.",
        ]
    );
}

#[test]
fn a_takeover_of_one_file_names_it() {
    let captions = captions_after("at-work", set_copies("notes.txt", 2, Some(ServerId(1)))).join("\n");
    assert!(captions.contains("takes over as the primary of notes.txt."), "{captions}");
    assert!(captions.contains("S1 dropped its copy of notes.txt."), "{captions}");
}

#[test]
fn the_hint_does_not_take_one_files_outage_for_the_clusters() {
    let hint_after = |command: Command| {
        let mut session = Session::new(Scenario::by_slug("at-work").expect("a built-in scenario"), 61);
        session.apply(command).expect("S1 runs");
        session.advance(session.now() + Span::from_millis(1_500));
        hint(&session, &session.view(), &Verdicts::default()).text
    };
    let killed = hint_after(Command::Kill { server: ServerId(1) });
    assert!(killed.contains("draft.txt is lost") && !killed.contains("Requests"), "{killed}");
    let crashed = hint_after(Command::Crash { server: ServerId(1) });
    assert!(crashed.starts_with("Requests for draft.txt wait"), "{crashed}");
}

#[test]
fn every_claim_is_true_while_copies_change() {
    let mut inspect = |judge: &Judge<'_>| {
        judge.claims.iter().find(|claim| !judge.holds(claim)).map_or(Ok(()), |claim| Err(format!("{claim:?}")))
    };
    let play = |seed: u64| {
        let mut random = Random::new(seed);
        // The first three families of clusters have a leader.
        let (scenario, design) = random.cluster(seed % 3);
        let scenario = scenario.set("files[1].adjustable", "true").expect("a setting");
        let mut next = |session: &Session| {
            let mut command = random.command(&session.view());
            if random.pick(&[true, false, false, false, false]) {
                let server = random.pick(&[None, None, Some(ServerId(1)), Some(ServerId(2))]);
                command = set_copies(random.pick(&["a.txt", "a.txt", "b.txt"]), random.pick(&[1, 2, 3]), server);
            } else if let Command::ByClient { request: FileRequest::Write { placement, .. }, .. } = &mut command {
                *placement = placement.adjustable();
            }
            (command, random.pick(&[1, 4, 15, 40, 120]))
        };
        play_in(Session::new(&scenario.into(), seed), design, COMMANDS, &mut next, &mut inspect).err()
    };
    let failures: Vec<String> = (0..SEEDS).filter_map(play).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}
