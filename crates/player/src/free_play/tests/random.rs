//! A visitor who acts at random. What the page says is compared with the servers' disks, and with real requests.
//!
//! The visitor does 30 things. After each, the test checks the caption and that every file at risk is named, follows
//! the page's advice in a copy of the run, and then writes every file.

use std::collections::BTreeSet;

use rand_core::{Rng as _, SeedableRng as _};
use rand_pcg::Pcg64;
use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, Direction, OutcomeView, Placement, ReadFrom, ServerStatus};
use replicarium_session::Session;

use super::{FRAME_MS, Visitor};
use crate::action::Action;
use crate::board::backup::RESTORE;
use crate::board::origin::given;
use crate::free_play::advice::Step;
use crate::run::Run;
use crate::settings;

const ACTIONS: usize = 30;
pub(super) const KINDS: usize = 17;
const REMEDIES_LIMIT: usize = 20;

pub(super) fn below(random: &mut Pcg64, count: usize) -> usize {
    random.next_u32() as usize % count
}

/// Does one kind of thing. Returns whether that was possible.
pub(super) fn act(visitor: &mut Visitor, kind: usize, random: &mut Pcg64) -> Option<()> {
    let board = visitor.board().clone();
    let server = board.columns[below(random, board.columns.len())].id;
    let row = &board.rows[below(random, board.rows.len())];
    let file = row.name.clone();
    let content = Content::new(format!("text {}", random.next_u32()).as_bytes());
    let placement = Placement::EveryServer.adjustable();
    let command = match kind {
        0 => Command::Write { file: format!("file{}", board.rows.len()), content, placement },
        1 => Command::Write { file, content, placement },
        2 => Command::Read { file, from: ReadFrom::Primary },
        3 => Command::Delete { file },
        4 => row.more().ok()?,
        5 => row.fewer().ok()?,
        6 => row.copy_to(row.free_servers().next()?),
        7 => row.drop_from(server)?,
        8 => Command::AddServer { zone: None },
        9 => Command::RemoveServer { server },
        10 => Command::Kill { server },
        11 => Command::Crash { server },
        12 => Command::Restart { server },
        13 => Command::Partition { side: vec![server.into()], direction: Direction::Both },
        14 => Command::HealAll,
        15 => Command::Promote { server },
        _ => return visitor.0.can_undo().then(|| visitor.0.undo()),
    };
    if board.limit(&command).is_some() {
        return None;
    }
    visitor.0.take_over(Action::Give(command)).ok()
}

/// The servers with some version of a file, and those of them that run and have the acknowledged one.
struct Copies {
    anywhere: Vec<ServerId>,
    usable: Vec<ServerId>,
}

fn copies(session: &Session, name: &str) -> Copies {
    let view = session.view();
    let acknowledged = view.ledger.rows.iter().find(|row| row.name == name).and_then(|row| row.acknowledged);
    let mut found = Copies { anywhere: Vec::new(), usable: Vec::new() };
    for server in &view.servers {
        let Some(copy) = server.copies.iter().find(|copy| copy.name == name) else { continue };
        found.anywhere.push(server.id);
        if server.status == ServerStatus::Up && Some(copy.version) >= acknowledged {
            found.usable.push(server.id);
        }
    }
    found
}

/// The first sentence of a caption that the disks contradict.
fn false_sentence(session: &Session, caption: &str) -> Option<String> {
    let view = session.view();
    let is_true = |sentence: &str| {
        let words: Vec<&str> = sentence.trim_end_matches('.').split([' ', ',']).collect();
        let number = |word: &&str| word.strip_prefix('S')?.parse().ok();
        let servers: Vec<ServerId> = words.iter().filter_map(number).map(ServerId).collect();
        let mut files = view
            .ledger
            .rows
            .iter()
            .filter(|row| words.contains(&row.name.as_str()))
            .map(|row| copies(session, &row.name));
        let status = |server: &ServerId| view.servers.iter().find(|one| one.id == *server).map(|one| one.status);
        let says = |parts: &[&str]| parts.iter().any(|part| sentence.contains(part));
        if says(&[" is on ", " is only on ", " survives on ", " survive on "]) {
            files.all(|file| !file.usable.is_empty() && servers.iter().all(|server| file.usable.contains(server)))
        } else if says(&[" is lost", " are lost"]) {
            files.all(|file| file.anywhere.is_empty())
        } else if says(&[" is copying "]) {
            files.all(|file| file.anywhere.contains(&servers[0]))
                && servers.iter().all(|server| status(server) == Some(ServerStatus::Up))
        } else if says(&[" took over", " is the primary"]) {
            servers.iter().all(|server| status(server) == Some(ServerStatus::Up))
        } else if says(&[" is gone"]) {
            status(&servers[0]).is_none_or(|status| status == ServerStatus::Killed)
        } else if says(&[" has been removed"]) {
            status(&servers[0]).is_none()
        } else if says(&[" is acknowledged", " is deleted"]) {
            matches!(view.operations.last().unwrap().outcome, OutcomeView::Ok { .. })
        } else {
            true
        }
    };
    caption.split(". ").find(|sentence| !is_true(sentence)).map(str::to_owned)
}

pub(super) fn check_page(visitor: &Visitor) -> Result<(), String> {
    let session = visitor.0.session();
    let caption = visitor.caption();
    if let Some(sentence) = false_sentence(session, &caption) {
        return Err(format!("this is false: {sentence}"));
    }
    if visitor.0.is_over() && ["is copying", "being copied"].iter().any(|part| caption.contains(part)) {
        return Err(format!("nothing moves, but it says: {caption}"));
    }
    let warnings = visitor.board().warnings();
    let is_deleted = |name: &str| {
        given(session).any(|command| *command == RESTORE || matches!(command, Command::Delete { file } if file == name))
    };
    for row in session.view().ledger.rows.iter().filter(|row| row.acknowledged.is_some() && !is_deleted(&row.name)) {
        if copies(session, &row.name).usable.len() < 2 && !warnings.contains(&row.name) {
            return Err(format!("{} is not named in: {warnings}", row.name));
        }
    }
    session.violations().first().map_or(Ok(()), |violation| Err(format!("{violation:?}")))
}

/// Follows the advice in a copy of the run, and then writes every file that is left.
fn check_advice(session: &Session) -> Result<(), String> {
    let mut visitor = Visitor::of(session.clone());
    let mut followed = Vec::new();
    loop {
        for _ in 0..10_000 {
            if visitor.0.is_over() {
                break;
            }
            visitor.0.tick(20.0 * FRAME_MS);
        }
        let advice = visitor.advice().clone();
        if !visitor.0.is_over() || followed.len() > REMEDIES_LIMIT {
            return Err(format!("there is no end after {followed:?}: {}", advice.text));
        }
        check_page(&visitor).map_err(|error| format!("after {followed:?}, {error}"))?;
        let Some(Step::Give(command)) = advice.offer.map(|offer| offer.step) else { break };
        if !advice.is_remedy {
            break;
        }
        visitor.0.take_over(Action::Give(command.clone())).map_err(|error| format!("{}: {error}", advice.text))?;
        followed.push(command);
    }
    let mut session = visitor.0.session().clone();
    let mut writes = Vec::new();
    for row in visitor.board().files().filter(|row| row.exists()) {
        let write = Command::Write {
            file: row.name.clone(),
            content: Content::new(b"probe"),
            placement: Placement::EveryServer,
        };
        writes.extend(session.apply(write).unwrap());
    }
    session.advance(session.now() + Span::from_millis(500));
    let operations = session.view().operations;
    let failed =
        operations.iter().find(|one| writes.contains(&one.id) && !matches!(one.outcome, OutcomeView::Ok { .. }));
    failed.map_or(Ok(()), |one| Err(format!("after {followed:?}, a write of {} gets {:?}", one.name, one.outcome)))
}

/// Every third visitor has applied the first fix that the search proposes.
fn first_visit(seed: u64) -> Visitor {
    let visitor = Visitor::new();
    if !seed.is_multiple_of(3) {
        return visitor;
    }
    let fix = replicarium_scenario::Override { key: "protocol.min_in_sync".to_owned(), value: "2".to_owned() };
    let scenario = settings::with(visitor.0.session().scenario(), &[fix]).unwrap();
    Visitor(Run::new(Session::new(&scenario.into(), seed)).into_free_play())
}

fn visit(seed: u64, kinds: &mut BTreeSet<usize>) -> Result<(), String> {
    let mut random = Pcg64::seed_from_u64(seed);
    let mut visitor = first_visit(seed);
    let mut actions = 0;
    while actions < ACTIONS {
        let kind = below(&mut random, KINDS);
        if act(&mut visitor, kind, &mut random).is_none() {
            continue;
        }
        actions += 1;
        kinds.insert(kind);
        let session = visitor.0.session();
        let checked = check_page(&visitor).and_then(|()| check_advice(session));
        checked.map_err(|error| format!("seed {seed}: {error}\n{}", session.to_link()))?;
        for _ in 0..[0, 10, 40, 200][below(&mut random, 4)] {
            visitor.0.tick(2.0 * FRAME_MS);
        }
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn after_any_action_the_caption_is_true_risks_are_named_and_the_advice_restores_service() {
    let usual = if std::env::var_os("REPLICARIUM_DEEP").is_some() { 200 } else { 12 };
    let seeds = std::env::var("REPLICARIUM_SEEDS").map_or(usual, |seeds| seeds.parse().unwrap());
    let mut kinds = BTreeSet::new();
    let failures: Vec<String> = (1..=seeds).filter_map(|seed| visit(seed, &mut kinds).err()).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert_eq!(kinds.len(), KINDS);
}

#[test]
fn the_judge_notices_a_false_caption() {
    let visitor = Visitor::after_opening();
    for caption in ["draft.txt is on S1 and S2.", "notes.txt is lost.", "S2 is copying draft.txt to S3.", "S1 is gone."]
    {
        assert!(false_sentence(visitor.0.session(), caption).is_some(), "{caption}");
    }
}
