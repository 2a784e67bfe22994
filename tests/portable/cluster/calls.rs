//! What each call waits for.

use std::time::Duration;

use replicarium::{Cluster, ErrorKind, Verdict};
use replicarium_engine::sim::ClientId;
use replicarium_systems::System;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Outcome, PROTOCOLS, WITH_LEADER, design, failure, with_file};

#[wasm_bindgen_test(unsupported = test)]
fn every_protocol_keeps_text_and_bytes_through_a_kill() -> Outcome {
    for protocol in PROTOCOLS {
        let mut cluster = with_file(&design(protocol))?;
        cluster.write("b", [255, 0, 1])?;
        cluster.write("empty", "")?;
        cluster.add_server()?;
        cluster.kill("S1")?;
        assert_eq!(cluster.read("a")?, "one");
        assert_eq!(cluster.read_bytes("b")?, [255, 0, 1]);
        assert_eq!(cluster.read("empty")?, "");
        cluster.delete("a")?;
        cluster.settle()?;
        failure(cluster.read("a"), ErrorKind::NotFound);
        cluster.expect_verdict("a", Verdict::Deleted)?;
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn every_preset_replicates_to_a_new_server() -> Outcome {
    for name in System::names() {
        let mut cluster = with_file(&Cluster::builder().preset(name).servers(4))?;
        assert_eq!(cluster.copies("a")?.len(), 4, "{name}");
        let added = cluster.add_server()?;
        assert_eq!(cluster.read_from(&added, "a")?, "one", "{name}");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn every_server_of_a_settled_cluster_serves_the_last_write() -> Outcome {
    for protocol in PROTOCOLS {
        for server in ["S1", "S2", "S3"] {
            let mut cluster = with_file(&design(protocol))?;
            assert_eq!(cluster.read_from(server, "a")?, "one", "{protocol}");
            cluster.write("a", "two")?;
            cluster.settle()?;
            assert_eq!(cluster.read_from(server, "a")?, "two", "{protocol}");
        }
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn postgresql_needs_an_operator_to_fail_over() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().preset("postgresql").set("system.standbys", 1))?;
    assert_eq!(cluster.servers(), ["pg1", "pg2"]);
    cluster.kill("pg1")?;
    failure(cluster.read("a"), ErrorKind::Unavailable);
    cluster.promote("pg2")?;
    cluster.expect_read("a", "one")
}

#[wasm_bindgen_test(unsupported = test)]
fn an_added_server_can_take_over_at_once() -> Outcome {
    for protocol in ["primary-replica", "chain", "multi-primary"] {
        let mut cluster = design(protocol).servers(1).build()?;
        let large = vec![7; 1 << 20];
        cluster.write("a", &large)?;
        assert_eq!(cluster.add_server()?, "S2");
        cluster.kill("S1")?;
        cluster.expect_read("a", &large)?;
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn copies_are_dropped_made_and_replaced() -> Outcome {
    for protocol in WITH_LEADER {
        let mut cluster = with_file(&design(protocol).servers(5))?;
        for copies in [1, 4, 3] {
            cluster.set_copies("a", copies)?;
            assert_eq!(cluster.copies("a")?.len(), usize::from(copies), "{protocol}");
        }
        cluster.kill(&cluster.copies("a")?[0])?;
        cluster.settle()?;
        assert_eq!(cluster.copies("a")?.len(), 3, "{protocol}");
        failure(cluster.set_copies("a", 5), ErrorKind::Invalid);
    }
    failure(with_file(&design("quorum"))?.set_copies("a", 2), ErrorKind::Invalid);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_promotion_and_a_removal_are_complete_when_they_return() -> Outcome {
    for protocol in WITH_LEADER {
        for is_adjustable in [true, false] {
            let mut cluster = with_file(&design(protocol).adjustable(is_adjustable))?;
            cluster.promote("S2")?;
            assert_eq!(cluster.primary("a")?.as_deref(), Some("S2"), "{protocol}");
            cluster.remove_server("S2")?;
            assert_eq!(cluster.servers(), ["S1", "S3"]);
            cluster.expect_read("a", "one")?;
        }
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_started_request_keeps_its_answer_however_late_it_is_awaited() -> Outcome {
    let mut cluster = with_file(&Cluster::builder())?;
    let read = cluster.start_read("a")?;
    assert!(!read.is_done());
    cluster.advance(Duration::from_secs(1))?;
    assert!(read.is_done());
    for number in 0..250 {
        cluster.write("a", number.to_string())?;
    }
    assert_eq!(cluster.wait(&read)?, "one");
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_with_one_intact_copy_is_safe_only_if_it_can_be_read_without_that_copy() -> Outcome {
    for protocol in WITH_LEADER {
        let mut cluster = with_file(&design(protocol))?;
        let primary = cluster.primary("a")?.expect("a server leads");
        for server in cluster.servers().iter().filter(|server| **server != primary) {
            cluster.rot(server, "a")?;
        }
        let verdict = cluster.verdict("a")?;
        cluster.kill(&primary)?;
        cluster.advance(Duration::from_secs(5))?;
        assert_eq!(verdict, if cluster.read("a").is_ok() { Verdict::Safe } else { Verdict::AtRisk }, "{protocol}");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn each_fault_is_the_command_that_the_lab_gives() -> Outcome {
    type Call = fn(&mut Cluster) -> Outcome;
    let faults: [(&str, Call); 24] = [
        ("force timeout S2", |cluster| cluster.force_timeout("S2")),
        ("rot = { server = 'S1', file = 'a' }", |cluster| cluster.rot("S1", "a")),
        ("pause S1", |cluster| cluster.pause("S1")),
        ("resume S1", |cluster| cluster.resume("S1")),
        ("drop message S2 S1", |cluster| cluster.drop_message("S2", "S1")),
        ("cut S1 S2", |cluster| cluster.cut("S1", "S2")),
        ("heal S1 S2", |cluster| cluster.heal("S1", "S2")),
        ("cut one way S2 S1", |cluster| cluster.cut_one_way("S2", "S1")),
        ("slow S1 S2 5x", |cluster| cluster.slow_link("S1", "S2", 5)),
        ("drop 20% S1 S2", |cluster| cluster.lose_messages("S1", "S2", 20)),
        ("partition S1 S3", |cluster| cluster.partition(["S1", "S3"])),
        ("heal all", Cluster::heal_all),
        ("slow disk S1 20x", |cluster| cluster.slow_disk("S1", 20)),
        ("stall disk S1", |cluster| cluster.stall_disk("S1")),
        ("fill disk S2", |cluster| cluster.fill_disk("S2")),
        ("mend disk S1", |cluster| cluster.repair_disk("S1")),
        ("clock = { server = 'S1', offset = '-2 s' }", |cluster| cluster.skew_clock("S1", -2_000)),
        ("power cut B", |cluster| cluster.zone_outage("Dublin")),
        ("power back B", |cluster| cluster.zone_return("Dublin")),
        ("wipe S1", |cluster| cluster.wipe("S1")),
        ("crash S1", |cluster| cluster.crash("S1")),
        ("restart S1", |cluster| cluster.restart("S1")),
        ("crash_process = 'S2'", |cluster| cluster.crash_process("S2")),
        ("kill S1", |cluster| cluster.kill("S1")),
    ];
    let mut cluster = with_file(&design("raft").zones(["Frankfurt", "Dublin"]))?;
    let before = cluster.elapsed();
    for (line, call) in faults {
        call(&mut cluster)?;
        let typed = replicarium_scenario::command_from_line(line, 0, ClientId(1)).expect("it is a command");
        assert_eq!(cluster.session().commands().last().map(|timed| &timed.command), Some(&typed));
    }
    assert_eq!(cluster.elapsed(), before);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_deleted_file_holds_nothing_up_and_a_lost_one_can_be_written_again() -> Outcome {
    for protocol in WITH_LEADER {
        for is_deleted in [true, false] {
            let mut cluster = with_file(&design(protocol))?;
            cluster.set_copies("a", 1)?;
            if is_deleted {
                cluster.delete("a")?;
            }
            cluster.kill("S1")?;
            cluster.settle()?;
            cluster.add_server()?;
            cluster.write("a", "two")?;
            assert_eq!(cluster.read("a")?, "two", "{protocol}");
        }
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn apply_waits_for_an_edit_under_every_protocol() -> Outcome {
    for protocol in PROTOCOLS {
        let mut cluster = design(protocol).build()?;
        cluster.write("likes", "4")?;
        cluster.settle()?;
        cluster.apply("edit = { file = 'likes', increment = 1 }")?;
        cluster.settle()?;
        assert_eq!(cluster.read("likes")?.trim(), "5", "{protocol}");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn the_readme_and_the_manual_show_code_from_the_example_project() {
    let lines = |text: &'static str| text.lines().map(str::trim).collect::<Vec<_>>().join("\n");
    let example = lines(include_str!("../../../examples/headless-rust/tests/survival.rs"));
    for page in [include_str!("../../../README.md"), include_str!("../../../docs/testing/README.md")] {
        let blocks: Vec<&str> = page.split("```rust").skip(1).filter_map(|rest| rest.split("```").next()).collect();
        assert_ne!(blocks, Vec::<&str>::new());
        for block in blocks {
            assert!(example.contains(&lines(block)), "{block}");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn disk_faults_add_up_until_the_repair() -> Outcome {
    for fault in [Cluster::fill_disk, Cluster::stall_disk] {
        let mut cluster = Cluster::new(1)?;
        fault(&mut cluster, "S1")?;
        cluster.slow_disk("S1", 5)?;
        assert!(cluster.write("a", "one").is_err());
        cluster.repair_disk("S1")?;
        cluster.write("b", "two")?;
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failed_write_names_the_stalled_disk() -> Outcome {
    for (protocol, servers, stalled) in [("primary-replica", 1, "S1"), ("primary-replica", 3, "S1"), ("chain", 3, "S2")]
    {
        let mut cluster = with_file(&design(protocol).servers(servers))?;
        cluster.stall_disk(stalled)?;
        let error = cluster.write("a", "two").expect_err("the disk syncs nothing");
        assert!(error.reason().contains(&format!("while the disk of {stalled} was stalled")), "{protocol}: {error}");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn slowing_a_stalled_disk_is_no_second_fault() -> Outcome {
    let mut cluster = Cluster::new(1)?;
    cluster.stall_disk("S1")?;
    cluster.slow_disk("S1", 5)?;
    assert_eq!(cluster.session().commands().len(), 1);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn why_tells_two_faults_of_one_disk_apart() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().servers(1))?;
    cluster.slow_disk("S1", 2)?;
    cluster.fill_disk("S1")?;
    cluster.slow_disk("S1", 5)?;
    assert!(cluster.write("a", "two").is_err());
    let explanation = cluster.session().why("a").expect("the write has failed");
    let causes = explanation.causes.expect("the search has ended");
    assert!(causes.sentence.ends_with("It still happens without the run's 2 other faults."), "{}", causes.sentence);
    let cause = explanation.steps.iter().find(|step| causes.necessary == [step.event]).expect("the cause is a step");
    assert!(cause.sentence.contains("full") && cause.sentence.contains("2 times"), "{}", cause.sentence);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_brings_back_one_file_or_says_why_it_cannot() -> Outcome {
    let mut cluster = Cluster::builder().set("backups", "[{ name = 'vault' }]").build()?;
    cluster.write("a", "one")?;
    cluster.back_up()?;
    cluster.write("b", "two")?;
    cluster.delete("a")?;
    cluster.restore("a")?;
    assert_eq!([cluster.read("a")?, cluster.read("b")?], ["one", "two"]);
    assert!(cluster.restore("b").is_err_and(|error| error.to_string().contains("not in the backup")));
    for server in cluster.servers() {
        cluster.crash(&server)?;
    }
    assert!(cluster.back_up().is_err_and(|error| error.to_string().contains("stored nothing new")));
    assert!(cluster.restore("a").is_err_and(|error| error.to_string().contains("Restart S")));
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_that_may_still_apply_has_an_unknown_outcome() -> Outcome {
    for protocol in ["primary-replica", "raft", "quorum", "multi-primary"] {
        for is_stalled in [true, false] {
            let mut cluster = Cluster::builder().protocol(protocol).set("backups", "[{ name = 'vault' }]").build()?;
            cluster.write("a", "old")?;
            cluster.settle()?;
            cluster.back_up()?;
            cluster.write("a", "new")?;
            cluster.settle()?;
            for server in cluster.servers() {
                if is_stalled {
                    cluster.stall_disk(&server)?;
                } else {
                    cluster.fill_disk(&server)?;
                }
            }
            let error = cluster.restore("a").expect_err("no disk takes it");
            assert!(error.to_string().contains("Repair the disk of S"), "{protocol}: {error}");
            for server in cluster.servers() {
                cluster.repair_disk(&server)?;
            }
            cluster.advance(std::time::Duration::from_secs(3))?;
            let has_applied = cluster.read_from("S1", "a")? == "old";
            assert_eq!(error.kind() == replicarium::ErrorKind::OutcomeUnknown, has_applied, "{protocol}: {error}");
        }
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_backup_can_be_named_and_says_which_file_it_lacks() -> Outcome {
    let mut cluster = Cluster::builder().set("backups", "[{ name = 'daily' }, { name = 'weekly' }]").build()?;
    cluster.write("draft", "good")?;
    cluster.write("notes", "one")?;
    cluster.back_up_to("weekly")?;
    cluster.write("draft", "spoilt")?;
    cluster.back_up_to("daily")?;
    cluster.set_copies("draft", 1)?;
    cluster.kill(&cluster.copies("draft")?[0])?;
    let error = cluster.back_up().expect_err("the draft is lost").to_string();
    assert!(error.contains("could not copy draft") && error.contains("rewrite or delete that file"), "{error}");
    cluster.restore_from("weekly", "draft")?;
    assert_eq!(cluster.read("draft")?, "good");
    Ok(())
}
