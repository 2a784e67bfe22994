//! The remedy for a failed test's link works in the test itself, whose calls wait for their answers.

use std::time::Duration;

use replicarium::cluster::Builder;
use replicarium::{Cluster, Error, ErrorKind};
use replicarium_session::analysis::Remedies;

use super::{Outcome, replay, with_file};
use crate::depth;

/// Cuts S1 off from the other servers, writes, and kills S1 after a pause. Returns the link if that loses the write.
fn link_of_loss(design: &Builder, pause: Duration) -> Result<Option<String>, Error> {
    let mut cluster = with_file(design)?;
    for replica in &cluster.servers()[1..] {
        cluster.cut("S1", replica)?;
    }
    let written = cluster.write("a", "two").map_err(|error| error.kind());
    assert!(matches!(written, Ok(()) | Err(ErrorKind::OutcomeUnknown | ErrorKind::Unavailable)));
    cluster.advance(pause)?;
    cluster.kill("S1")?;
    let is_lost = cluster.read("a").is_err_and(|error| error.kind() == ErrorKind::Lost);
    is_lost.then(|| cluster.link()).transpose()
}

fn check_remedies(design: &Builder, pause: Duration) -> Outcome {
    let link = link_of_loss(design, pause)?.expect("the test loses a write");
    let mut search = Remedies::new(&replay(&link), "a").expect("the link shows the loss");
    while search.step().is_some() {}
    let found = search.finish();
    assert!(found.remedy.is_some(), "{}\n{link}", found.sentence);
    for remedy in found.remedy.iter().chain(&found.alternative) {
        let changed = remedy.settings.iter().fold(design.clone(), |changed, one| changed.set(&one.key, &one.value));
        assert_eq!(link_of_loss(&changed, pause)?, None, "{}\n{link}", remedy.sentence);
    }
    Ok(())
}

#[test]
fn the_remedy_for_the_manuals_test_prevents_its_loss() -> Outcome {
    check_remedies(&Cluster::builder().servers(2).set("protocol.acks", "none"), Duration::ZERO)
}

#[test]
#[ignore = "slow"]
fn a_remedy_prevents_the_loss_with_any_seed_and_pause() -> Outcome {
    for seed in 0..depth::count(12, 100) {
        for servers in [2, 3] {
            let design = Cluster::builder().servers(servers).seed(seed).set("protocol.acks", "none");
            check_remedies(&design, Duration::from_millis(seed % 3 * 20))?;
        }
    }
    Ok(())
}
