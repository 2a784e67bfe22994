//! A file that outgrows the room on one of its servers. No story sets a capacity.

use replicarium_engine::client::Outcome;
use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::{Content, FileId, Span};
use replicarium_engine::world::{Command, Placement, World, WorldSettings};

fn is_acknowledged(world: &mut World, command: Command) -> bool {
    let operation = world.apply(command).expect("it is valid");
    world.advance(world.now() + Span::from_millis(3_000));
    operation.is_some_and(|operation| matches!(world.outcome_of(operation), Some(Outcome::Done(_))))
}

fn write(file: &str, size: usize, placement: Placement) -> Command {
    Command::Write { file: file.to_owned(), content: Content::new(&vec![0; size]), placement }
}

#[test]
fn the_advice_names_a_holder_without_room_and_ends_the_wait() {
    for protocol in ["primary-replica", "chain", "raft"] {
        for placement in [Placement::EveryServer.adjustable(), Placement::EveryServer] {
            let mut settings = WorldSettings::default();
            settings.policy.files = ProtocolKind::for_files(protocol).unwrap();
            settings.disk.capacity_bytes = Some(1_000);
            let mut world = World::new(settings, 1);
            assert!(is_acknowledged(&mut world, write("a", 10, placement)));
            let full =
                world.servers().filter(|id| world.describe(FileId(0)).unwrap().leader != Some(*id)).last().unwrap();
            assert!(is_acknowledged(&mut world, write("other", 800, Placement::OneServer(full).adjustable())));
            is_acknowledged(&mut world, write("a", 500, placement));
            let advice = world.advice(FileId(0)).unwrap_or_else(|| panic!("{protocol} gives no advice"));
            assert!(advice.reason().contains(&format!("{full}, whose other files")), "{protocol}: {advice}");
            is_acknowledged(&mut world, advice.command());
            assert!(is_acknowledged(&mut world, write("a", 500, placement)), "{protocol}: {advice}");
        }
    }
}
