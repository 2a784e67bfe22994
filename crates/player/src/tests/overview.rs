use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::Placement;
use replicarium_engine::world::{Command, Direction};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_table::advice::Step;
use replicarium_table::backup_task::{BackupDecision, BackupTask, decide};
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::{CellState, Flaw, Status};
use replicarium_table::verdicts::Verdicts;
use replicarium_table::{Overview, Table, UndoState, backup};

use crate::action::Action;
use crate::free_play::FreePlay;
use crate::free_play::guide::Guide;
use crate::overview::Narrated as _;
use crate::run::Run;
use crate::subject::TABLE_STORIES;

const FILES: [&str; 3] = ["a.txt", "b.txt", "c.txt"];

fn give(session: &mut Session, command: Command) {
    session.apply(command).unwrap();
    session.advance(session.now() + Span::from_millis(800));
}

fn with_files(design: &str) -> Session {
    let scenario = Scenario::parse("mine.toml", &format!("version = 2\n{design}")).unwrap();
    let mut session = Session::new(&Arc::new(scenario), 61);
    for file in FILES {
        let content = Content::new(b"Hello");
        give(&mut session, Command::Write { file: file.to_owned(), content, placement: Placement::EveryServer });
    }
    session
}

fn six_servers(protocol: &str) -> Session {
    with_files(&format!("cluster.servers = 6\nprotocol.name = '{protocol}'"))
}

fn roles(session: &Session) -> Vec<&'static str> {
    let grid = Overview::from_session(session).table.grid;
    grid.columns.iter().map(|column| grid.role(column)).collect()
}

#[test]
fn every_copy_of_every_file_is_shown_under_every_protocol() {
    let server = ServerId(1);
    // The registry of a test build also has the student's unfinished protocols.
    for protocol in ["primary-replica", "chain", "raft", "quorum", "erasure", "multi-primary"] {
        let mut session = six_servers(protocol);
        for command in [Command::Kill { server }, Command::Restart { server }, Command::AddServer { zone: None }] {
            give(&mut session, command);
            let grid = Overview::from_session(&session).table.grid;
            for file in FILES {
                let row = grid.row(file).unwrap();
                assert!(row.holders.len() >= 2, "{protocol}: {row:?}");
                for server in session.view().servers {
                    let has_copy = server.copies.iter().any(|copy| copy.name == file);
                    assert_eq!(row.has_copy_on(server.id), has_copy, "{protocol}: {file} on {}", server.id);
                }
            }
        }
    }
}

#[test]
fn the_roles_are_the_protocols_own() {
    assert_eq!(roles(&six_servers("chain")), ["head", "middle", "middle", "middle", "middle", "tail"]);
    let mut raft = six_servers("raft");
    give(&mut raft, Command::Partition { side: vec![ServerId(1).into()], direction: Direction::Both });
    let mut roles = roles(&raft);
    roles.sort_unstable();
    assert_eq!(roles, ["cut off", "follower", "follower", "follower", "follower", "leader"]);
}

#[test]
fn shards_are_named_and_too_few_of_them_are_a_lost_file() {
    let mut session = six_servers("erasure");
    let grid = Overview::from_session(&session).table.grid;
    let mut labels: Vec<String> = grid.rows[0].cells.iter().filter_map(|cell| cell.label.clone()).collect();
    labels.sort();
    assert_eq!(labels, ["data 1", "data 2", "data 3", "data 4", "parity 1", "parity 2"]);
    assert_eq!(grid.rows[0].verdict(), "6 shards");
    for number in 1..=3 {
        give(&mut session, Command::Kill { server: ServerId(number) });
    }
    let overview = Overview::from_session(&session);
    assert!(overview.table.grid.files().all(|row| row.status == Status::Lost));
    assert_eq!(overview.caption.text(), "3 files are lost. S3 is gone, and so is its disk.");
}

#[test]
fn a_copy_that_readers_cannot_see_yet_says_so() {
    let mut session = with_files("protocol.apply_time = '500 ms'");
    let content = Content::new(b"New");
    session.apply(Command::Write { file: FILES[0].to_owned(), content, placement: Placement::EveryServer }).unwrap();
    for (wait, expected) in [(200, Some(Flaw::NotApplied)), (800, None)] {
        session.advance(session.now() + Span::from_millis(wait));
        let cell = &Overview::from_session(&session).table.grid.rows[0].cells[2];
        assert_eq!(cell.state, CellState::Copy { content: Content::new(b"New"), flaw: expected });
    }
}

#[test]
fn a_copy_that_a_power_cut_would_lose_says_so() {
    let grid = Overview::from_session(&with_files("system.name = 'redis'")).table.grid;
    for cell in &grid.rows[0].cells {
        assert!(matches!(cell.state, CellState::Copy { flaw: Some(Flaw::InMemory), .. }), "{cell:?}");
    }
}

#[test]
fn after_the_loss_of_a_primary_the_advice_is_never_to_restart_it_empty() {
    let after_kill = |system: &str| {
        let mut session = with_files(&format!("system.name = '{system}'"));
        give(&mut session, Command::Kill { server: ServerId(1) });
        session
    };
    assert_eq!(Overview::from_session(&after_kill("redis")).table.advice.offer, None);
    let mut session = after_kill("postgresql");
    let promotion = Command::Promote { server: ServerId(2) };
    assert_eq!(Overview::from_session(&session).table.advice.offer.unwrap().step, Step::Give(promotion.clone()));
    give(&mut session, promotion);
    session.advance(session.now() + Span::from_millis(4_000));
    assert_eq!(roles(&session), ["killed", "primary", "standby"]);
}

#[test]
fn a_run_from_the_front_page_keeps_its_table_and_its_caption() {
    let mut run = FreePlay::new(Session::new(&Arc::new(Scenario::free_play()), 61), Guide::default());
    run.act(Action::Kill(ServerId(1))).unwrap();
    let overview = Overview::with(run.session(), &Verdicts::default(), &UndoState { undoes_kill: true, rescue: None });
    assert_eq!(overview.table.grid, run.picture().table.grid);
    assert_eq!(overview.caption, run.picture().caption());
    assert!(!overview.table.advice.text.contains("Kill S1"));
}

fn free_play(protocol: &str) -> Session {
    let scenario = Scenario::free_play().set("protocol.name", protocol).unwrap();
    let mut session = Session::new(&Arc::new(scenario), 61);
    session.advance(session.now() + Span::from_millis(800));
    session
}

fn write(session: &mut Session, file: &str, text: &str) {
    let content = Content::new(text.as_bytes());
    give(session, Command::Write { file: file.to_owned(), content, placement: Placement::EveryServer });
}

#[test]
fn different_primaries_have_their_badges_in_the_cells() {
    let mut session = free_play("primary-replica");
    let copy = Grid::now(&session).row("draft.txt").unwrap().copy_to(ServerId(3));
    give(&mut session, copy);
    assert_eq!(roles(&session), ["primary", "replica", "replica"]);
    give(&mut session, Command::Kill { server: ServerId(1) });
    assert_eq!(roles(&session), ["killed", "running", "running"]);
    let overview = Overview::from_session(&session);
    assert!(overview.table.grid.has_roles_in_cells());
    assert!(overview.caption.text().contains("S2 and S3 took over different files."));
}

#[test]
fn a_chain_of_one_file_has_its_tail() {
    assert_eq!(roles(&free_play("chain")), ["head", "middle", "tail"]);
}

#[test]
fn the_data_shards_spell_the_file() {
    let grid = Overview::from_session(&six_servers("erasure")).table.grid;
    let mut cells = grid.rows[0].cells.clone();
    cells.sort_by_key(|cell| cell.label.clone());
    assert_eq!(cells.into_iter().filter_map(|cell| cell.text).collect::<String>(), "Hello");
}

#[test]
fn under_every_protocol_a_backup_is_older_until_the_offered_restore() {
    for protocol in ["primary-replica", "chain", "raft", "quorum", "erasure", "multi-primary"] {
        let Ok(BackupDecision::BackUp(mut session)) = decide(BackupTask::BackUp, &six_servers(protocol)) else {
            panic!("{protocol}: there is no backup");
        };
        let is_older = |session: &Session| Overview::from_session(session).table.grid.rows[0].is_backup_older;
        let snapshot = backup::snapshot(&session);
        give(&mut session, snapshot);
        assert!(!is_older(&session), "{protocol}");
        write(&mut session, FILES[0], "Hello again");
        assert!(is_older(&session), "{protocol}");
        give(&mut session, Command::Delete { file: FILES[0].to_owned() });
        assert!(is_older(&session), "{protocol}");
        assert_eq!(Overview::from_session(&session).table.advice.offer.unwrap().label, "Restore a.txt", "{protocol}");
        give(&mut session, Command::RestoreFile { file: FILES[0].to_owned(), backup: None, to: None });
        assert!(!is_older(&session), "{protocol}");
    }
}

#[test]
fn under_every_protocol_the_advice_leads_from_the_loss_of_all_servers_to_a_finished_restore() {
    for protocol in ["primary-replica", "chain", "raft", "quorum", "erasure", "multi-primary"] {
        for restores_at_once in [false, true] {
            let Ok(BackupDecision::BackUp(mut session)) = decide(BackupTask::BackUp, &six_servers(protocol)) else {
                panic!("{protocol}: there is no backup");
            };
            let snapshot = backup::snapshot(&session);
            give(&mut session, snapshot);
            (1..=6).for_each(|number| give(&mut session, Command::Kill { server: ServerId(number) }));
            let restore = |file: &str| Command::RestoreFile { file: file.to_owned(), backup: None, to: None };
            if restores_at_once {
                give(&mut session, Command::AddServer { zone: None });
                give(&mut session, restore(FILES[0]));
            }
            let mut followed = Vec::new();
            while session.world().recoveries().iter().all(|recovery| recovery.finished.is_none()) {
                let Table { advice, grid, .. } = Overview::from_session(&session).table;
                followed.push(advice.text);
                assert!(followed.len() <= 12, "{protocol}: {followed:#?}");
                match advice.offer.map(|offer| offer.step) {
                    Some(Step::Give(command)) => give(&mut session, command),
                    Some(Step::Restore(file)) => {
                        let row = grid.rows.iter().find(|row| row.file == file).unwrap();
                        give(&mut session, restore(&row.name));
                    }
                    _ => session.advance(session.now() + Span::from_millis(800)),
                }
            }
        }
    }
}

#[test]
fn a_backup_that_is_made_before_the_clock_moves_can_be_restored() {
    let paused = Session::new(Scenario::by_slug("three-copies").unwrap(), 61);
    let Ok(BackupDecision::BackUp(mut session)) = decide(BackupTask::BackUp, &paused) else {
        panic!("there is no backup");
    };
    assert_eq!(Overview::from_session(&session).table.grid.backup_time, None);
    let snapshot = backup::snapshot(&session);
    session.apply(snapshot).unwrap();
    assert_eq!(Overview::from_session(&session).table.grid.backup_time, Some(Span::ZERO));
    give(&mut session, Command::Kill { server: ServerId(1) });
    give(&mut session, Command::AddServer { zone: None });
    assert_eq!(Overview::from_session(&session).table.advice.offer.unwrap().label, "Restore draft.txt");
}

#[test]
fn each_step_of_a_story_in_the_table_highlights_something() {
    for slug in TABLE_STORIES {
        let session = Session::new(Scenario::by_slug(slug).unwrap(), 61);
        let Some(mut steps) = crate::walkthrough::Walkthrough::from_session(&session).unwrap() else { continue };
        let mut run = Run::new(session);
        for index in 0..steps.steps().len() {
            steps.go_to(&mut run, index, false);
            let grid = Overview::for_story(&run).table.grid;
            let has_cell = grid.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.is_highlighted);
            assert!(has_cell || grid.columns.iter().any(|column| column.is_highlighted), "{slug}, step {index}");
        }
    }
}

#[test]
fn a_corrupt_copy_shows_its_failed_checksum_once_the_server_has_checked_it() {
    for (slug, found_at, server) in [("scrub", 1, 1), ("rot-caught", 2, 0)] {
        let mut run = Run::new(Session::new(Scenario::by_slug(slug).unwrap(), 61));
        let mut steps = crate::walkthrough::Walkthrough::from_session(run.session()).unwrap().unwrap();
        for (index, expected) in [(found_at - 1, Flaw::Corrupt), (found_at, Flaw::FailedChecksum)] {
            steps.go_to(&mut run, index, false);
            let row = &Overview::for_story(&run).table.grid.rows[0];
            assert!(
                matches!(row.cells[server].state, CellState::Copy { flaw, .. } if flaw == Some(expected)),
                "{slug}"
            );
            assert_eq!(row.verdict(), "2 intact, 1 corrupt");
        }
    }
}

#[test]
fn a_website_beside_a_workload_is_marked_and_is_down_once_it_is_cut_off() {
    let mut session = Session::new(Scenario::by_slug("at-work").unwrap(), 61);
    let add = Overview::from_session(&session).table.grid.new_website().unwrap();
    give(&mut session, add);
    let overview = Overview::from_session(&session);
    let server = overview.table.grid.services[0].servers(replicarium_table::grid::service::InstanceState::Active)[0];
    assert!(overview.table.monitor.unwrap().mark(server).is_some());
    session.apply(Command::Partition { side: vec![server.into()], direction: Direction::Both }).unwrap();
    assert!(
        Overview::from_session(&session)
            .caption
            .text()
            .contains(&format!("down for its visitors, who can't reach {server}."))
    );
}

#[test]
fn the_wanted_number_of_copies_stays_during_a_repair() {
    let text = "version = 2\ncluster.servers = 3\nfiles = [{ name = 'a.txt', text = 'Hello', copies = 2 }]";
    let mut session = Session::new(&Arc::new(Scenario::parse("mine.toml", text).unwrap()), 61);
    let row = |session: &Session| Overview::from_session(session).table.grid.rows[0].clone();
    let server = row(&session).holders[0];
    session.apply(Command::Kill { server }).unwrap();
    let mut fewest_placed = 2;
    for _ in 0..40 {
        session.advance(session.now() + Span::from_millis(100));
        let row = row(&session);
        assert_eq!(row.wanted_label(), "2");
        fewest_placed = fewest_placed.min(row.placed.len());
    }
    assert_eq!((fewest_placed, row(&session).holders.len()), (1, 2));
}

fn planned(text: &str) -> Session {
    let scenario = Scenario::parse("demo.toml", &format!("version = 2\ncluster.servers = 3\n{text}"));
    Session::new(&Arc::new(scenario.unwrap()), 1)
}

#[test]
fn a_planned_kill_leaves_a_trace_only_of_the_files_that_the_server_had() {
    let mut session = planned(
        r#"at = [
            { time = "100 ms", write = { file = "early.txt", text = "A" } },
            { time = "600 ms", kill = "S3" },
            { time = "2 s", write = { file = "late.txt", text = "B" } },
        ]"#,
    );
    session.advance(session.now() + Span::from_millis(2_500));
    let grid = Overview::from_session(&session).table.grid;
    let on_third = |name| grid.row(name).unwrap().cells[2].state.clone();
    assert_eq!([on_third("early.txt"), on_third("late.txt")], [CellState::Gone, CellState::Empty]);
}

#[test]
fn a_destroyed_backup_keeps_its_column() {
    let text = "version = 2\nfiles = [{ name = 'a.txt', text = 'a' }]\nbackups = [{ name = 'vault', server = 'S2' }]";
    let mut session = Session::new(&Arc::new(Scenario::parse("a.toml", text).unwrap()), 1);
    let before = Overview::from_session(&session).table;
    session.apply(Command::Kill { server: ServerId(2) }).unwrap();
    let after = Overview::from_session(&session).table;
    assert_eq!((before.backup_age, after.backup_age), (Some(0), None));
    assert!(after.grid.backup_place.is_some());
    assert_eq!(after.grid.backup_place, before.grid.backup_place);
}
