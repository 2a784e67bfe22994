use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::CopyCount;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::stepper::WantedCopies;
use super::*;

fn session(slug: &str) -> Session {
    Session::new(Scenario::by_slug(slug).expect("a built-in scenario"), 61)
}

fn label_after_a_second(session: &mut Session, file: &str) -> String {
    session.advance(session.now() + Span::from_millis(1_000));
    let view = session.view();
    placement_label(view.ledger.rows.iter().find(|row| row.name == file).expect("the file exists"), &view)
}

fn rerun(session: &Session, file: &str, count: u8) -> Session {
    let mut opening = rerun::with_copies(session, file, CopyCount::Exactly(count)).expect("a rerun");
    opening.go_on(|| true).expect("it opens").expect("it has had enough time").session
}

#[test]
fn the_wanted_number_changes_at_once_and_the_placement_follows() {
    let mut session = session("at-work");
    assert_eq!(label_after_a_second(&mut session, "draft.txt"), "One copy, on S1 only");
    let command = Command::SetCopies { file: "draft.txt".to_owned(), copies: CopyCount::Exactly(2), server: None };
    session.apply(command).expect("the file is adjustable");
    let view = session.view();
    let wanted = WantedCopies::new(&session, &view);
    assert_eq!(view.ledger.rows.iter().map(|row| wanted.count(row)).collect::<Vec<_>>(), [3, 2, 3]);
    assert_eq!(label_after_a_second(&mut session, "draft.txt"), "On S1 and S2");
}

#[test]
fn a_rerun_adds_the_servers_that_its_copies_need() {
    for slug in ["at-work@2", "quorum-overlap"] {
        let session = session(slug);
        let file = &session.scenario().files[0].0;
        assert_eq!(rerun(&session, file, 4).ledger().rows[0].copies.len(), 4, "{slug}");
    }
}

#[test]
fn a_rerun_changes_the_write_that_created_a_file() {
    let mut by_user = session("three-copies");
    let placement = Placement::OneServer(ServerId(2));
    by_user.apply(Command::Write { file: "mine".to_owned(), content: vec![1].into(), placement }).expect("a write");
    let text = "version = 2\n[[at]]\ntime = '5 ms'\nwrite = { file = 'mine', text = 'a', copies = 'one server S2' }";
    let by_plan = Session::new(&Scenario::parse("plan.toml", text).expect("it is valid").into(), 1);
    for session in [by_user, by_plan] {
        assert_eq!(label_after_a_second(&mut rerun(&session, "mine", 3), "mine"), "On every server");
    }
}

#[test]
fn no_rerun_is_offered_with_fewer_copies_than_a_quorum() {
    let session = session("quorum-overlap");
    assert!(rerun::with_copies(&session, &session.scenario().files[0].0, CopyCount::Exactly(1)).is_none());
}
