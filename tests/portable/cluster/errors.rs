//! Each kind of error, with its reason and its link.

use std::time::Duration;

use replicarium::{Cluster, ErrorKind, Verdict};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Outcome, PROTOCOLS, design, failure, replay, with_file};

#[wasm_bindgen_test(unsupported = test)]
fn every_protocol_distinguishes_an_outage_from_a_loss() -> Outcome {
    for protocol in PROTOCOLS {
        let mut cluster = with_file(&design(protocol).seed(9).site("https://example.org/play/"))?;
        cluster.servers().iter().try_for_each(|server| cluster.crash(server))?;
        failure(cluster.read("a"), ErrorKind::Unavailable);
        cluster.servers().iter().try_for_each(|server| cluster.wipe(server))?;
        let error = failure(cluster.read("a"), ErrorKind::Lost);
        let link = error.link().expect("it has a link");
        assert!(link.starts_with("https://example.org/play/#"));
        assert_eq!(format!("{error:?}"), format!("{}\nReplay: {link}", error.reason()));
        assert_eq!(replay(link).trace_hash(), cluster.session().trace_hash());
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_lost_file_can_be_written_again() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().servers(2).set("protocol.acks", "none"))?;
    cluster.cut("S1", "S2")?;
    cluster.write("a", "two")?;
    assert_eq!(cluster.read_from("S2", "a")?, "one");
    cluster.kill("S1")?;
    assert_eq!(failure(cluster.read("a"), ErrorKind::Lost).values(), [b"one"]);
    cluster.write("a", "three")?;
    cluster.expect_read("a", "three")?;
    cluster.crash("S2")?;
    failure(cluster.read("a"), ErrorKind::Unavailable);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_that_a_delayed_retry_has_undone_is_lost() -> Outcome {
    let mut losses = 0;
    for server in ["S1", "S2", "S3", "S4", "S5", "S6"] {
        let mut cluster = with_file(&design("erasure").set("clients[1].idempotency_key", false))?;
        cluster.pause(server)?;
        cluster.write("a", "two")?;
        cluster.delete("a")?;
        cluster.resume(server)?;
        cluster.advance(Duration::from_secs(1))?;
        let is_lost = cluster.verdict("a")? == Verdict::LostAcknowledged;
        failure(cluster.read("a"), if is_lost { ErrorKind::Lost } else { ErrorKind::NotFound });
        losses += usize::from(is_lost);
    }
    assert_eq!(losses, 1, "the client asks one of them first");
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn only_a_write_with_an_unknown_outcome_can_have_an_effect() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().servers(1))?;
    cluster.fill_disk("S1")?;
    let refusal = failure(cluster.write("a", "two"), ErrorKind::Unavailable);
    assert_eq!(refusal.reason(), "The write of a failed: the disk of S1 was full. Repair the disk of S1.");
    cluster.repair_disk("S1")?;
    cluster.expect_read("a", "one")?;
    cluster.cut_one_way("S1", "client 1")?;
    failure(cluster.write("a", "three"), ErrorKind::OutcomeUnknown);
    cluster.heal_all()?;
    cluster.expect_read("a", "three")
}

#[wasm_bindgen_test(unsupported = test)]
fn stale_and_concurrent_values_are_errors_that_carry_them() -> Outcome {
    let mut cluster = with_file(&design("multi-primary").servers(2).set("clients", "[{}, {}]"))?;
    cluster.cut("S1", "S2")?;
    cluster.apply("write = { file = 'a', text = 'left', via = 'S1' }")?;
    let read = cluster.start("read = { file = 'a', via = 'S2', client = 'client 2' }")?;
    assert_eq!(failure(cluster.wait(&read), ErrorKind::Stale).values(), [b"one"]);
    cluster.apply("write = { file = 'a', text = 'right', via = 'S2', client = 'client 2' }")?;
    cluster.heal_all()?;
    cluster.settle()?;
    assert_eq!(failure(cluster.read("a"), ErrorKind::Conflict).values(), [&b"left"[..], b"right"]);
    cluster.write("a", "both")?;
    cluster.settle()?;
    cluster.expect_read("a", "both")
}

#[wasm_bindgen_test(unsupported = test)]
fn corrupt_data_is_never_returned_as_a_value() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().set("policy.checksums", false))?;
    cluster.rot("S1", "a")?;
    assert_ne!(failure(cluster.read("a"), ErrorKind::Corrupt).values()[0], b"one");
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_wait_ends_at_the_time_limit_and_names_what_is_missing() -> Outcome {
    let limit = Duration::from_secs(2);
    let mut cluster = with_file(&Cluster::builder().time_limit(limit))?;
    cluster.crash("coordinator")?;
    let before = cluster.elapsed();
    let error = failure(cluster.add_server(), ErrorKind::TimedOut);
    assert_eq!(
        error.reason(),
        "Adding S4 did not finish within 2 s: S4 has no copy of a. Another copy of a waits for the coordinator. Restart the coordinator."
    );
    assert_eq!(cluster.elapsed(), before + limit);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_false_expectation_has_a_link() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().servers(1))?;
    let results =
        [cluster.expect_read("a", "once"), cluster.expect_verdict("a", Verdict::Safe), cluster.ensure(false, "No.")];
    for result in results {
        assert_eq!(failure(result, ErrorKind::Expectation).link(), Some(cluster.link()?.as_str()));
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn the_link_of_an_error_ignores_what_happens_later() -> Outcome {
    let mut cluster = with_file(&Cluster::builder())?;
    let error = failure(cluster.read("none"), ErrorKind::NotFound);
    let link = cluster.link()?;
    cluster.write("a", "two")?;
    let start = cluster.session().start();
    cluster.session_mut().seek(start);
    cluster.kill("S1")?;
    assert_eq!(error.link(), Some(link.as_str()));
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn long_contents_are_shown_where_they_differ() -> Outcome {
    let mut cluster = Cluster::new(1)?;
    cluster.write("a", "x".repeat(500) + "old")?;
    let error = failure(cluster.expect_read("a", "x".repeat(500) + "new"), ErrorKind::Expectation);
    assert!(error.reason().contains("returned 503 bytes with \"old\" at byte 500"), "{error}");
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_wrong_call_changes_nothing() -> Outcome {
    let mut cluster = with_file(&Cluster::builder())?;
    let before = cluster.link()?;
    let foreign = Cluster::new(1)?.start_write("a", "two")?;
    let results = [
        cluster.kill("S9"),
        cluster.kill("S1\"\n#"),
        cluster.promote("nobody"),
        cluster.apply("kill = ['S1', 'S9']"),
        cluster.apply("kil S1"),
        cluster.start("kill S1").map(drop),
        cluster.write("", "text"),
        cluster.set_copies("a", 0),
        cluster.lose_messages("S1", "S2", 101),
        cluster.advance(Duration::MAX),
        cluster.wait(&foreign),
    ];
    for result in results {
        failure(result, ErrorKind::Invalid);
    }
    failure(cluster.read("b"), ErrorKind::NotFound);
    failure(cluster.verdict("b"), ErrorKind::NotFound);
    assert_eq!(cluster.link()?, before);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_wrong_design_names_its_setting() {
    for (design, setting) in [
        (Cluster::builder().servers(0), "servers: "),
        (Cluster::builder().protocol("paxos"), "protocol.name: "),
        (Cluster::builder().set("protocol.acks", 7), "protocol.acks: "),
        (Cluster::builder().preset("oracle"), "system.name: "),
        (Cluster::builder().preset("mongodb").servers(5_000), "servers: "),
    ] {
        let error = failure(design.build(), ErrorKind::Invalid);
        assert!(error.reason().starts_with(setting), "{error}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_discarded_request_does_not_get_the_answer_of_another() -> Outcome {
    let mut cluster = with_file(&Cluster::builder())?;
    let earlier = cluster.session().now();
    cluster.advance(Duration::from_secs(1))?;
    let discarded = cluster.start_write("a", "two")?;
    cluster.session_mut().seek(earlier);
    cluster.write("a", "three")?;
    failure(cluster.wait(&discarded), ErrorKind::Invalid);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_hundred_requests_can_be_open() -> Outcome {
    let mut cluster = with_file(&Cluster::builder())?;
    let reads = (0..100).map(|_| cluster.start_read("a")).collect::<Result<Vec<_>, _>>()?;
    failure(cluster.start_read("a"), ErrorKind::Limit);
    for read in &reads {
        assert_eq!(cluster.wait(read)?, "one");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn zero_copies_are_refused_with_the_real_limit() -> Outcome {
    let error = failure(with_file(&Cluster::builder())?.set_copies("a", 0), ErrorKind::Invalid);
    assert!(error.to_string().contains("1 to 255 copies"), "{error}");
    Ok(())
}
