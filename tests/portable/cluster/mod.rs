//! `Cluster`, as the author of a headless test uses it.

mod calls;
mod errors;
mod idle_files;
mod random;
mod remedies;
mod services;

use replicarium::cluster::Builder;
use replicarium::{Cluster, Error, ErrorKind};
use replicarium_session::Session;

const WITH_LEADER: [&str; 3] = ["primary-replica", "chain", "raft"];
const PROTOCOLS: [&str; 6] = ["primary-replica", "chain", "raft", "quorum", "erasure", "multi-primary"];

type Outcome = Result<(), Error>;

fn design(protocol: &str) -> Builder {
    Cluster::builder().protocol(protocol).servers(if protocol == "erasure" { 6 } else { 3 })
}

/// A settled cluster whose file `a` says `one`.
fn with_file(design: &Builder) -> Result<Cluster, Error> {
    let mut cluster = design.build()?;
    cluster.write("a", "one")?;
    cluster.settle()?;
    Ok(cluster)
}

#[track_caller]
fn failure<T: std::fmt::Debug>(result: Result<T, Error>, kind: ErrorKind) -> Error {
    let error = result.expect_err("the call fails");
    assert_eq!(error.kind(), kind, "{error}");
    error
}

fn replay(address: &str) -> Session {
    let (_, link) = address.split_once('#').expect("the address has a run");
    Session::from_link(link).expect("the link opens")
}
