//! The placement, the verdict and the advice know of cut links, and of disks that have stalled or are too small.

use replicarium_engine::sim::{FileId, ServerId, Span};
use replicarium_engine::world::EventKind;
use replicarium_engine::world::ledger::Verdict;
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{first, played};

const PROTOCOLS: [&str; 3] = ["primary-replica", "chain", "raft"];
const ON_S1: &str = "files = [{ name = 'a', text = 'one', copies = 'one server S1', adjustable = true }]";
const EVERYWHERE: &str = "files = [{ name = 'a', text = 'one', adjustable = true }]";

/// Follows the advice, which must make the first file safe, and returns its step.
fn follow_advice(mut session: Session) -> String {
    let advice = session.advice(FileId(0)).expect("there is advice");
    session.apply(advice.command()).expect("the advice is possible");
    session.advance(session.now() + Span::from_millis(3_000));
    assert_eq!(session.ledger().rows[0].verdict, Verdict::Safe);
    assert_eq!(session.advice(FileId(0)), None);
    advice.intervention.to_string()
}

#[wasm_bindgen_test(unsupported = test)]
fn a_copy_avoids_a_disk_without_room_or_else_asks_for_a_server() {
    let text = "until = '3 s'
        disk.capacity = '15 kB'
        files = [{ name = 'a', size = '10 kB', copies = 'one server S1' }, { name = 'b', size = '10 kB', copies = 'one server S2' }]
        at = [{ time = '1 s', set_copies = { file = 'a', copies = 2 } }]";
    for protocol in PROTOCOLS {
        played(&format!(
            "{text}\nprotocol.name = '{protocol}'\ncluster.zones = ['A', 'B', 'A']\nexpect = [{{ file = 'a', copies = 2 }}]"
        ));
    }
    assert_eq!(follow_advice(played(&format!("{text}\ncluster.servers = 2"))), "Add a server");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_copy_avoids_a_server_that_the_tail_cannot_reach_or_else_asks_for_the_links() {
    let text = "until = '5 s'
        protocol.name = 'chain'
        at = [
          { time = '0 s', cut = ['S2', 'S3'] },
          { time = '1 s', set_copies = { file = 'a', copies = 2, server = 'S2' } },
          { time = '2 s', set_copies = { file = 'a', copies = 3 } },
        ]";
    played(&format!("{text}\n{ON_S1}\ncluster.servers = 4\nexpect = [{{ file = 'a', copies = 3 }}]"));
    assert_eq!(follow_advice(played(&format!("{text}\n{ON_S1}"))), "Restore the links");
}

#[wasm_bindgen_test(unsupported = test)]
fn fewer_copies_give_up_the_stalled_disk() {
    for protocol in PROTOCOLS {
        played(&format!(
            "until = '6 s'\nprotocol.name = '{protocol}'\n{EVERYWHERE}
            expect = [{{ file = 'a', acknowledged = 2 }}, {{ file = 'a', server = 'S3', version = 2 }}]
            at = [
              {{ time = '0 s', disk = {{ server = 'S2', stalled = true }} }},
              {{ time = '1 s', set_copies = {{ file = 'a', copies = 2 }} }},
              {{ time = '4 s', write = {{ file = 'a', text = 'two' }} }},
            ]"
        ));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_copy_that_a_write_needs_goes_to_another_zone() {
    played(&format!(
        "until = '1 s'\ncluster.zones = ['A', 'A', 'B']\nprotocol.min_in_sync = 2\n{ON_S1}
        expect = [{{ file = 'a', server = 'S3', version = 1 }}]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_client_that_cannot_look_up_the_primary_needs_the_coordinator() {
    let session = played(&format!(
        "until = '3 s'\n{EVERYWHERE}\nexpect = [{{ file = 'a', verdict = 'unavailable' }}]
        at = [
          {{ time = '0 s', kill = 'S1' }},
          {{ time = '20 ms', write = {{ file = 'a', text = 'two' }} }},
          {{ time = '2 s', crash = 'coordinator' }},
        ]"
    ));
    assert_eq!(follow_advice(session), "Restart the coordinator");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_voter_behind_a_cut_link_is_no_spare() {
    for fault in ["partition = ['S1']", "partition = ['S3']", "cut = ['S2', 'S3']"] {
        for (servers, verdict) in [(3, "at risk"), (5, "safe")] {
            played(&format!(
                "until = '3 s'\nprotocol.name = 'raft'\ncluster.servers = {servers}\n{EVERYWHERE}
                at = [{{ time = '0 s', {fault} }}]\nexpect = [{{ file = 'a', verdict = '{verdict}' }}]"
            ));
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_follower_that_is_cut_off_campaigns_however_many_files_there_are() {
    for count in [1, 21] {
        let files: Vec<String> =
            (0..count).map(|file| format!("{{ name = 'f{file}', text = 'x', adjustable = true }}")).collect();
        let session = played(&format!(
            "until = '4 s'\nfiles = [{}]\nat = [{{ time = '1 s', partition = ['S3'] }}]
            protocol = {{ name = 'raft', pre_vote = false, election_timeout_min = '1 s', election_timeout_max = '2 s' }}",
            files.join(", ")
        ));
        let groups = &session.view().servers[2].groups;
        assert!(groups.iter().filter(|group| group.epoch.0 > 1).count() >= count, "{count} files");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_is_lost_once_a_primary_lacks_it_although_a_stopped_server_has_it() {
    played(&format!(
        "{EVERYWHERE}\nuntil = '6 s'\ncluster.servers = 2\nexpect = [{{ file = 'a', verdict = 'lost' }}]
        at = [
            {{ time = '1 s', crash = 'S2' }},
            {{ time = '2 s', write = {{ file = 'a', text = 'two' }} }},
            {{ time = '3 s', crash = 'S1' }},
            {{ time = '4 s', restart = 'S2' }},
            {{ time = '5 s', promote = 'S2' }},
        ]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_lost_file_is_written_without_its_empty_server_and_without_an_operator() {
    for protocol in PROTOCOLS {
        let session = played(&format!(
            "{ON_S1}\nuntil = '6 s'\nprotocol.name = '{protocol}'\nexpect = [{{ server = 'S2', file = 'a', text = 'two' }}]
            at = [
                {{ time = '1 s', kill = 'S1' }},
                {{ time = '2 s', restart = 'S1' }},
                {{ time = '3 s', crash = 'S1' }},
                {{ time = '5 s', write = {{ file = 'a', text = 'two' }} }},
            ]"
        ));
        let is_by_operator = |kind: &EventKind| {
            matches!(
                kind,
                EventKind::PromotionAsked { .. }
                    | EventKind::Promoted { by_hand: true, .. }
                    | EventKind::ConfigurationForced { .. }
            )
        };
        assert_eq!(first(&session, is_by_operator), None, "{protocol}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_first_write_of_a_file_avoids_a_voter_that_is_cut_off() {
    for server in ["S1", "S2", "S3"] {
        played(&format!(
            "until = '4 s'\nprotocol.name = 'raft'\nexpect = [{{ file = 'a', acknowledged = 1 }}]
            at = [
                {{ time = '1 s', partition = ['{server}'] }},
                {{ time = '3 s', write = {{ file = 'a', text = 'one', adjustable = true }} }},
            ]"
        ));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_server_is_cut_off_from_an_isolated_one_until_the_isolation_ends() {
    let is_cut_after = |commands: &str| {
        let session = played(&format!(
            "{EVERYWHERE}\nuntil = '4 s'
            at = [{{ time = '1 s', partition = ['S3'] }}, {{ time = '2 s', add_server = 'A' }}, {commands}]"
        ));
        session.world().is_cut(ServerId(3).into(), ServerId(4).into())
    };
    assert!(is_cut_after(""));
    assert!(!is_cut_after("{ time = '3 s', heal = ['S1', 'S3'] }"));
    assert!(is_cut_after("{ time = '2.5 s', cut = ['S3', 'S4'] }, { time = '3 s', heal = ['S1', 'S3'] }"));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_removal_waits_for_a_faulty_disk_only_if_writes_would_depend_on_it() {
    let leaves = |protocol: &str, servers: usize, fault: &str, removed: &str| {
        let session = played(&format!(
            "{EVERYWHERE}\nuntil = '8 s'\nprotocol.name = '{protocol}'\ncluster.servers = {servers}
            at = [
                {{ time = '1 s', disk = {{ server = 'S{servers}', {fault} = true }} }},
                {{ time = '2 s', remove_server = '{removed}' }},
            ]"
        ));
        first(&session, |kind| matches!(kind, EventKind::ServerRemoved { .. })).is_some()
    };
    for removed in ["S1", "S2"] {
        for protocol in PROTOCOLS {
            assert!(leaves(protocol, 4, "full", removed), "{protocol}, {removed}");
        }
        assert!(leaves("raft", 4, "stalled", removed), "{removed}");
    }
    assert!(!leaves("primary-replica", 2, "full", "S1"));
    assert!(!leaves("raft", 3, "full", "S2"));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_that_loses_its_in_sync_replica_does_not_blame_the_primarys_disk() {
    let session = played(&format!(
        "{EVERYWHERE}\nuntil = '8 s'\ncluster.servers = 2\nprotocol.min_in_sync = 2
        at = [
            {{ time = '1 s', disk = {{ server = 'S2', stalled = true }} }},
            {{ time = '2 s', write = {{ file = 'a', text = 'two' }} }},
        ]"
    ));
    let failure = session.view().operations.iter().find_map(|one| session.failure(one.id)).expect("the write fails");
    let reason = failure.in_the_past();
    assert!(reason.contains("with fewer servers in sync"), "{reason}");
}

#[wasm_bindgen_test(unsupported = test)]
fn the_advice_says_whether_a_faulty_disk_stops_the_writes() {
    for fault in ["full", "stalled"] {
        for (protocol, acknowledged, start) in [("chain", 1, "Writes to a wait"), ("raft", 2, "The replication of a")] {
            let session = played(&format!(
                "{EVERYWHERE}\nuntil = '8 s'\nprotocol.name = '{protocol}'
                expect = [{{ file = 'a', acknowledged = {acknowledged} }}]
                at = [
                    {{ time = '1 s', disk = {{ server = 'S2', {fault} = true }} }},
                    {{ time = '2 s', write = {{ file = 'a', text = 'two' }} }},
                ]"
            ));
            let reason = session.advice(FileId(0)).expect("there is advice").reason();
            assert!(reason.starts_with(start), "{protocol}, {fault}: {reason}");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_advice_ends_the_outage_of_a_shared_log_that_a_removal_left_with_a_faulty_disk() {
    for fault in ["full", "stalled"] {
        let mut session = played(&format!(
            "until = '5 s'\nprotocol.name = 'raft'\nfiles = [{{ name = 'a', text = 'one' }}]
            at = [{{ time = '1 s', disk = {{ server = 'S3', {fault} = true }} }}, {{ time = '2 s', remove_server = 'S2' }}]"
        ));
        assert_ne!(session.ledger().rows[0].verdict, Verdict::Safe, "{fault}");
        let advice = session.advice(FileId(0)).expect("there is advice");
        assert_eq!(advice.reason(), "Writes to a wait for the disk of S3.");
        session.apply(advice.command()).expect("the advice is possible");
        session.advance(session.now() + Span::from_millis(3_000));
        assert_eq!(session.advice(FileId(0)), None);
        assert!(first(&session, |kind| matches!(kind, EventKind::ServerRemoved { .. })).is_some(), "{fault}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_move_to_a_faulty_disk_still_waits_for_it_after_another_command() {
    for protocol in PROTOCOLS {
        played(&format!(
            "{ON_S1}\nuntil = '9 s'\nprotocol.name = '{protocol}'
            expect = [{{ file = 'a', server = 'S2', version = 1 }}, {{ file = 'a', copies = 1 }}]
            at = [
                {{ time = '1 s', disk = {{ server = 'S2', stalled = true }} }},
                {{ time = '2 s', set_copies = {{ file = 'a', copies = 1, server = 'S2' }} }},
                {{ time = '3 s', add_server = 'A' }},
                {{ time = '5 s', disk = {{ server = 'S2' }} }},
            ]"
        ));
    }
}
