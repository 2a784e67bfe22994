//! Detecting, serving and repairing corrupt copies.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::{Acks, ProtocolKind};
use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, EventKind, OutcomeView, Placement, ReadFrom, ServerView, WorldSettings};
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{COORDINATOR, Lab, S1, S2, S3, holders, is_ok};

#[wasm_bindgen_test(unsupported = test)]
fn rot_is_not_served_and_is_repaired_from_a_good_copy() {
    let mut lab = Lab::new(|_| {});
    lab.written("a", "precious");
    lab.give(Command::Rot { server: S1, file: "a".to_owned(), bit: 3 });
    assert_eq!(lab.health("a", S1), CopyHealth::Corrupt);
    assert_eq!(lab.text("a", ReadFrom::Primary), "precious", "the client asks again after the repair");
    assert!(lab.happened(|kind| matches!(kind, EventKind::RotRepaired { server: S1, .. })), "{}", lab.story());
    assert_eq!(lab.health("a", S1), CopyHealth::Fresh);
}

#[wasm_bindgen_test(unsupported = test)]
fn rot_is_served_without_checksums() {
    let mut lab = Lab::new(|settings| settings.policy.control.checksums = false);
    lab.written("a", "precious");
    lab.give(Command::Rot { server: S1, file: "a".to_owned(), bit: 3 });
    assert_ne!(lab.text("a", ReadFrom::Primary), "precious");
    assert!(lab.happened(|kind| matches!(kind, EventKind::OperationFound { corrupt: true, .. })));
}

/// Two other servers have intact copies, but the next read from the tail still fails its checksum.
#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_copy_on_a_chains_tail_puts_the_file_at_risk() {
    for (server, verdict) in [(S2, Verdict::Safe), (S3, Verdict::AtRisk)] {
        let mut lab = Lab::new(|settings| settings.policy.files = ProtocolKind::Chain(()));
        lab.written("a", "precious");
        lab.give(Command::Rot { server, file: "a".to_owned(), bit: 3 });
        assert_eq!(lab.verdict("a"), verdict, "{server}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_scrub_finds_rot_that_nobody_reads() {
    let mut lab = Lab::new(|settings| settings.policy.control.scrub_every = Some(Span::from_millis(200)));
    lab.written("a", "precious");
    lab.give(Command::Rot { server: S3, file: "a".to_owned(), bit: 9 });
    lab.run(600);
    assert!(lab.happened(|kind| matches!(kind, EventKind::RotFound { server: S3, .. })), "{}", lab.story());
    assert_eq!(lab.health("a", S3), CopyHealth::Fresh);
}

#[wasm_bindgen_test(unsupported = test)]
fn truncating_another_update_does_not_repair_rot() {
    let mut lab = Lab::new(|settings| settings.policy.primary_replica.acks = Acks::None);
    assert!(is_ok(&lab.written("a", "first")));
    for other in [S2, S3] {
        lab.give(Command::CutLink { first: S1.into(), second: other.into() });
    }
    lab.give(Command::CutLink { first: S1.into(), second: COORDINATOR });
    lab.write("b", "only on S1", Placement::EveryServer);
    lab.run(40);
    lab.give(Command::Rot { server: S1, file: "a".to_owned(), bit: 3 });
    lab.run(1_000);
    lab.give(Command::HealAll);
    lab.run(1_000);
    assert!(lab.happened(|kind| matches!(kind, EventKind::Truncated { server: S1, .. })), "{}", lab.story());
    assert_eq!(lab.health("a", S1), CopyHealth::Corrupt);
}

/// A file has two copies on the ring, and the primary's copy rots before a server joins or leaves. The new copy must
/// come from the intact one, which must not be trimmed first.
#[wasm_bindgen_test(unsupported = test)]
fn re_replication_does_not_use_a_corrupt_copy() {
    for removes in [true, false] {
        let mut lab = Lab::new(|settings| {
            *settings = WorldSettings::with_servers(4);
            settings.policy.primary_replica.log_limit = 1;
        });
        for text in ["one", "two", "three", "four"] {
            lab.write("a", text, Placement::Ring { factor: 2 });
            lab.run(300);
        }
        let view = lab.world.view();
        let copies = |server: &ServerView| server.copies.iter().any(|copy| copy.is_primary);
        let primary = view.servers.iter().find(|server| copies(server)).expect("a primary").id;
        let other = holders(&lab, "a").into_iter().find(|server| *server != primary).expect("two copies");
        lab.give(Command::Rot { server: primary, file: "a".to_owned(), bit: 9 });
        lab.give(if removes { Command::RemoveServer { server: other } } else { Command::AddServer { zone: None } });
        lab.run(6_000);
        assert_eq!(lab.verdict("a"), Verdict::Safe, "{}", lab.story());
        assert!(holders(&lab, "a").into_iter().all(|server| lab.health("a", server) == CopyHealth::Fresh));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_scrub_reports_rot_in_a_file_with_one_copy() {
    let mut lab = Lab::new(|settings| settings.policy.control.scrub_every = Some(Span::from_millis(50)));
    lab.write("a", "only here", Placement::OneServer(S2));
    lab.run(300);
    let is_told = |lab: &Lab| lab.happened(|kind| matches!(kind, EventKind::RotFound { server: S2, .. }));
    assert!(!is_told(&lab), "nothing is wrong yet: {}", lab.story());
    lab.give(Command::Rot { server: S2, file: "a".to_owned(), bit: 3 });
    lab.run(300);
    assert!(is_told(&lab), "{}", lab.story());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_single_copy_is_served_only_without_checksums() {
    for checksums in [true, false] {
        let mut lab = Lab::new(|settings| settings.policy.control.checksums = checksums);
        lab.write("a", "text", Placement::OneServer(S1));
        lab.run(300);
        assert_eq!(lab.text("a", ReadFrom::Primary), "text");
        lab.give(Command::Rot { server: S1, file: "a".to_owned(), bit: 0 });
        let is_served = matches!(lab.read("a", ReadFrom::Primary), OutcomeView::Ok { .. });
        assert_eq!(is_served, !checksums, "{}", lab.story());
    }
}
