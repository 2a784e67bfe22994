//! The planner's decisions, each asked directly in a few small clusters.

use super::advice::{Intervention, TakeoverRisk};
use super::removal::RemovalStep;
use super::writability::{Vacancy, WriteNeed};
use crate::replication::ProtocolKind;
use crate::sim::{Content, FileId, ServerId, Span};
use crate::world::{Command, CommandError, CopyCount, Placement, World, WorldSettings};

const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);
const FILE: FileId = FileId(0);
const ALL: Placement = Placement::EveryServer;
const ONE: Placement = Placement::OneServer(S1);

fn crash(server: ServerId) -> Command {
    Command::Crash { server }
}

fn kill(server: ServerId) -> Command {
    Command::Kill { server }
}

fn after(protocol: &str, placement: Placement, commands: &[Command]) -> World {
    let mut settings = WorldSettings::default();
    settings.policy.files = ProtocolKind::for_files(protocol).unwrap();
    settings.coordinators = settings.needs_coordinator().into();
    let mut world = World::new(settings, 1);
    let write = Command::Write { file: "a".to_owned(), content: Content::new(b"1"), placement };
    for command in [&write].into_iter().chain(commands) {
        world.apply(command.clone()).unwrap();
        world.advance(world.now() + Span::from_millis(900));
    }
    world
}

#[test]
fn a_removal_waits_for_whoever_counts_on_the_server() {
    for (protocol, placement, commands, step) in [
        ("chain", ALL, &[][..], Ok(RemovalStep::Drain)),
        ("chain", ALL, &[crash(S1)], Ok(RemovalStep::Decommission)),
        ("raft", ALL, &[crash(S1)], Ok(RemovalStep::RemoveVotes)),
        ("chain", ONE.adjustable(), &[], Ok(RemovalStep::Drain)),
        ("chain", ONE.adjustable(), &[crash(S1)], Err(CommandError::OnlyInSync(S1))),
        ("chain", ONE, &[], Err(CommandError::OnlyCopy { server: S1, file: "a".to_owned() })),
    ] {
        assert_eq!(after(protocol, placement, commands).planner().first_removal_step(S1), step, "{commands:?}");
    }
}

#[test]
fn a_file_says_what_it_waits_for_and_who_may_take_over() {
    let force = Intervention::ForceConfiguration(S3, TakeoverRisk::Unconfirmed);
    for (protocol, placement, commands, vacancy, intervention, successor) in [
        ("chain", ALL, &[kill(S1)][..], None, None, S2),
        ("chain", ONE, &[crash(S1)], Some(Vacancy::AwaitsFailover), Some(Intervention::Restart(S1)), S2),
        ("chain", ONE, &[kill(S1)], Some(Vacancy::Destroyed), None, S2),
        ("raft", ALL, &[kill(S1), kill(S2)], Some(Vacancy::AwaitsOperator), Some(force), S3),
        ("raft", ALL, &[crash(S1), kill(S2)], Some(Vacancy::AwaitsVoters), Some(Intervention::Restart(S1)), S3),
    ] {
        let world = after(protocol, placement.adjustable(), commands);
        let group = world.group_of(FILE).unwrap();
        let planner = world.planner();
        let writability = planner.writability(FILE, group);
        assert_eq!(writability.vacancy, vacancy, "{commands:?}");
        assert_eq!(writability.need, intervention.map(|_| WriteNeed::Operator), "{commands:?}");
        assert_eq!(planner.own_advice(FILE).map(|advice| advice.intervention), intervention, "{commands:?}");
        assert_eq!(planner.successor(FILE, group), Some(successor), "{commands:?}");
    }
}

#[test]
fn a_change_of_copies_keeps_to_the_named_server() {
    let world = after("chain", ONE.adjustable(), &[crash(S2)]);
    for (count, named, servers) in [
        (2, None, Ok(vec![S1, S3])),
        (1, Some(S3), Ok(vec![S3])),
        (1, Some(S1), Ok(vec![S3])),
        (2, Some(S2), Err(CommandError::Down(S2))),
    ] {
        let change = world.planner().change_of_copies(FILE, CopyCount::Exactly(count), named);
        assert_eq!(change.map(|assignment| assignment.servers), servers);
    }
}
