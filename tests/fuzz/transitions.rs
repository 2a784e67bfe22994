//! A cluster under commands that the input encodes, so that coverage guides the search instead of chance.

use std::sync::{Arc, OnceLock};

use bolero::check;
use replicarium_engine::sim::{Content, CoordinatorId, DiskCondition, LinkQuality, NodeId, ServerId, Span};
use replicarium_engine::world::{Command, CopyCount, Placement, ReadFrom};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::judge::judge;

/// The most commands of one run.
const COMMANDS_LIMIT: usize = 60;
/// How long a healed cluster has to recover.
const PATIENCE: Span = Span::from_millis(20_000);

#[test]
fn every_invariant_holds_whatever_is_done() {
    // No random inputs, so that the test is deterministic. Only a fuzzer goes beyond the corpus.
    check!(name = "transitions").with_iterations(0).for_each(transitions);
}

pub fn transitions(input: &[u8]) {
    let Some((first, transitions)) = input.split_first() else { return };
    let mut session = Session::new(scenario(*first), 1);
    for transition in transitions.as_chunks::<3>().0.iter().take(COMMANDS_LIMIT) {
        // Commands that don't apply in the current state are refused.
        let _ = session.apply(command(transition[0], transition[1]));
        session.advance(session.now() + Span::from_millis(u64::from(transition[2]) * 4));
    }
    judge(&session);
    heal(&mut session);
    assert_recovers(&mut session);
    judge(&session);
}

/// Ends every fault. The session refuses the commands that have nothing to heal.
fn heal(session: &mut Session) {
    let view = session.view();
    let mut commands = vec![Command::HealAll];
    commands.extend(view.coordinator.nodes.iter().map(|node| Command::RestartCoordinator { node: node.id }));
    for server in view.servers.iter().map(|server| server.id) {
        let condition = DiskCondition::default();
        commands.extend([
            Command::SetDisk { server, condition },
            Command::Resume { server },
            Command::Restart { server },
        ]);
    }
    for command in commands {
        let _ = session.apply(command);
    }
}

/// Asserts that a client can eventually read every file that the ledger calls safe.
fn assert_recovers(session: &mut Session) {
    let deadline = session.now() + PATIENCE;
    loop {
        session.advance(session.now() + Span::from_millis(1_000));
        let violations = session.check_readable();
        if violations.is_empty() {
            return;
        }
        assert!(session.now() < deadline, "{violations:?} in the run #{}", session.to_link());
    }
}

/// A cluster of three servers, with settings chosen by the bits of `choice`. It is parsed from text, so that a link can
/// replay its run.
fn scenario(choice: u8) -> &'static Arc<Scenario> {
    static READ: [OnceLock<Arc<Scenario>>; 256] = [const { OnceLock::new() }; 256];
    READ[usize::from(choice)].get_or_init(|| {
        let pick = |bit: u8, set: &'static str, unset| if choice & (1 << bit) == 0 { unset } else { set };
        let name = pick(6, "chain", "primary-replica");
        let at_once = pick(1, "4", "1");
        let rules = if name == "chain" {
            format!("in_flight = {at_once}, apportioned_reads = {}", pick(0, "true", "false"))
        } else {
            let acks = pick(0, "1", "'all'");
            let log_limit = pick(3, "4", "64");
            let min_in_sync = pick(4, "2", "1");
            format!("window = {at_once}, acks = {acks}, log_limit = {log_limit}, min_in_sync = {min_in_sync}")
        };
        let lease = pick(2, "400 ms", "never");
        let coordinators = pick(5, "3", "1");
        let scrub = pick(7, "500 ms", "never");
        let source = format!(
            "version = 2
             title = 'Transitions'
             teaches = 'Nothing.'
             story = 'A fuzzer chose these commands.'
             invitation = 'Which promise is broken?'
             cluster = {{ zones = ['A', 'B', 'C'], coordinators = {coordinators} }}
             protocol = {{ name = '{name}', {rules} }}
             policy = {{ read_lease = '{lease}', scrub_every = '{scrub}' }}
             files = [{{ name = 'notes.txt', text = 'At first.' }}]"
        );
        Arc::new(Scenario::parse("transitions.toml", &source).expect("the text is a scenario"))
    })
}

/// Decodes a command from one byte for its kind and one for its target.
fn command(kind: u8, about: u8) -> Command {
    let server = ServerId(1 + u16::from(about % 4));
    let other = ServerId(1 + u16::from(about / 4 % 4));
    let node = CoordinatorId(1 + about / 4 % 3);
    let first = NodeId::Server(server);
    let second = NodeId::Server(other);
    let coordinator = NodeId::Coordinator(node);
    let file = if about < 128 { "notes.txt" } else { "plan.txt" }.to_owned();
    let part = about / 16 % 8;
    let placement = if part < 7 { Placement::EveryServer } else { Placement::Ring { factor: 2 } };
    match kind % 32 {
        3 if kind >= 224 => {
            Command::Write { file, content: Content::new(&[kind, about]), placement: placement.adjustable() }
        }
        4 if kind >= 224 => {
            Command::SetCopies { file, copies: CopyCount::Exactly(1 + part % 4), server: (part >= 4).then_some(server) }
        }
        0..=4 => Command::Write { file, content: Content::new(&[kind, about]), placement },
        5 => Command::Read { file, from: ReadFrom::Primary },
        6 => Command::Read { file, from: ReadFrom::Server(server) },
        7 => Command::Delete { file },
        8 => Command::Crash { server },
        9..=11 => Command::Restart { server },
        12 => Command::Kill { server },
        13 => Command::Wipe { server },
        14 => Command::Rot { server, file, bit: u64::from(part) },
        15 => Command::CutLink { first, second },
        16 => Command::CutLink { first, second: coordinator },
        17 => Command::CutOneWay { from: first, to: second },
        18 => Command::CutOneWay { from: first, to: coordinator },
        19 => Command::CutOneWay { from: coordinator, to: first },
        20 | 21 => Command::HealAll,
        22 => Command::Pause { server },
        23 => Command::Resume { server },
        24 => Command::SetDisk {
            server,
            condition: DiskCondition { full: part == 1, slow_factor: if part > 1 { 100 } else { 1 } },
        },
        25 => Command::SetLink { from: first, to: second, both_ways: true, quality: quality(part) },
        26 => Command::CrashCoordinator { node },
        27 | 28 => Command::RestartCoordinator { node },
        29 => Command::AddServer { zone: None },
        30 => Command::RemoveServer { server },
        _ => Command::Promote { server },
    }
}

fn quality(choice: u8) -> LinkQuality {
    let usual = LinkQuality::default();
    match choice {
        0 | 1 => usual,
        2 | 3 => LinkQuality { loss_per_mille: 300, ..usual },
        4 => LinkQuality { duplicate_per_mille: 500, ..usual },
        5 => LinkQuality { reorder_per_mille: 500, ..usual },
        _ => LinkQuality { slow_factor: 50, ..usual },
    }
}
