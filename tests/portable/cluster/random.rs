//! Seeded random runs under every protocol, compared with a map from names to values.

use std::collections::BTreeMap;
use std::time::Duration;

use replicarium::cluster::Request;
use replicarium::{Cluster, Error, ErrorKind, Verdict};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Outcome, PROTOCOLS, design, replay};
use crate::depth;

const FILES: [&str; 2] = ["a", "b"];

/// A file's text, or `None` if there is no such file.
type Value = Option<String>;

struct Fault {
    begin: fn(&mut Cluster, &str) -> Outcome,
    end: fn(&mut Cluster, &str) -> Outcome,
}

const FAULTS: [Fault; 4] = [
    Fault { begin: Cluster::kill, end: Cluster::restart },
    Fault { begin: Cluster::crash, end: Cluster::restart },
    Fault { begin: Cluster::pause, end: Cluster::resume },
    Fault { begin: |cluster, server| cluster.partition([server]), end: |cluster, _| cluster.heal_all() },
];

struct Run {
    cluster: Cluster,
    random: fastrand::Rng,
    acknowledged: BTreeMap<&'static str, Value>,
}

impl Run {
    fn new(protocol: &str, seed: u64) -> Result<Self, Error> {
        let mut cluster = design(protocol).seed(seed).adjustable(seed.is_multiple_of(2)).build()?;
        FILES.iter().try_for_each(|file| cluster.write(file, "first"))?;
        cluster.settle()?;
        let acknowledged = FILES.map(|file| (file, Some("first".to_owned()))).into();
        Ok(Self { cluster, random: fastrand::Rng::with_seed(seed), acknowledged })
    }

    fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[usize::from(self.random.u16(..)) % items.len()]
    }

    fn server(&mut self) -> String {
        self.pick(&self.cluster.servers()).clone()
    }

    fn value(&mut self) -> Value {
        (self.random.u8(..5) > 0).then(|| self.random.u64(..).to_string())
    }

    /// Starts a write or a deletion, and stops at a random point of it.
    fn start_change(&mut self, file: &str, value: Option<&str>) -> Result<Request<()>, Error> {
        let request = match value {
            Some(text) => self.cluster.start_write(file, text)?,
            None => self.cluster.start_delete(file)?,
        };
        self.cluster.advance(Duration::from_millis(self.random.u64(..80)))?;
        Ok(request)
    }

    fn read(&mut self, file: &str) -> Result<Value, Error> {
        match self.cluster.read(file) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            result => result.map(Some),
        }
    }

    fn expect_model(&mut self) -> Outcome {
        for file in FILES {
            let found = self.read(file)?;
            self.cluster.ensure(found == self.acknowledged[file], &format!("{file} has {found:?}"))?;
        }
        Ok(())
    }

    fn finish(&self) -> Outcome {
        let session = self.cluster.session();
        assert_eq!(replay(&self.cluster.link()?).trace_hash(), session.trace_hash());
        self.cluster.ensure(session.violations().is_empty(), &format!("{:?}", session.violations()))
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn with_one_fault_at_a_time_every_call_succeeds_and_matches_the_model() -> Outcome {
    for protocol in PROTOCOLS {
        for seed in 0..depth::count(4, 200) {
            let mut run = Run::new(protocol, seed)?;
            for _ in 0..8 {
                let file = *run.pick(&FILES);
                let value = run.value();
                let change = run.start_change(file, value.as_deref())?;
                // Its writes are acknowledged before they are replicated.
                if protocol == "multi-primary" {
                    run.cluster.wait(&change)?;
                    run.cluster.settle()?;
                }
                let server = run.server();
                let fault = run.pick(&FAULTS);
                (fault.begin)(&mut run.cluster, &server)?;
                run.cluster.wait(&change)?;
                run.acknowledged.insert(file, value);
                run.expect_model()?;
                (fault.end)(&mut run.cluster, &server)?;
                run.cluster.settle()?;
                if run.random.u8(..4) == 0 {
                    run.cluster.add_server()?;
                    run.cluster.remove_server(&server)?;
                    run.cluster.settle()?;
                }
                run.expect_model()?;
            }
            run.finish()?;
        }
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn with_any_faults_a_read_is_right_or_fails() -> Outcome {
    for protocol in PROTOCOLS {
        let mut right_reads = 0;
        for seed in 0..depth::count(4, 200) {
            let mut run = Run::new(protocol, seed)?;
            let mut in_doubt = Vec::new();
            let mut active: BTreeMap<String, &Fault> = BTreeMap::new();
            for _ in 0..10 {
                let file = *run.pick(&FILES);
                let value = run.value();
                let change = run.start_change(file, value.as_deref())?;
                let server = run.server();
                let fault = run.pick(&FAULTS);
                let toggled = if let Some(fault) = active.remove(&server) {
                    (fault.end)(&mut run.cluster, &server)
                } else {
                    active.insert(server.clone(), fault);
                    (fault.begin)(&mut run.cluster, &server)
                };
                // Healing one partition heals them all.
                assert!(matches!(toggled.map_err(|error| error.kind()), Ok(()) | Err(ErrorKind::Invalid)));
                match run.cluster.wait(&change).map_err(|error| error.kind()) {
                    Ok(()) => drop(run.acknowledged.insert(file, value)),
                    Err(ErrorKind::OutcomeUnknown) => in_doubt.push((file, value)),
                    Err(kind) => assert_eq!(kind, ErrorKind::Unavailable),
                }
                let file = *run.pick(&FILES);
                match run.read(file).map_err(|error| error.kind()) {
                    Ok(found) => {
                        let is_right = found == run.acknowledged[file] || in_doubt.contains(&(file, found.clone()));
                        run.cluster.ensure(is_right, &format!("{protocol}, seed {seed}: {file} has {found:?}"))?;
                        right_reads += 1;
                    }
                    Err(ErrorKind::Lost) => run.cluster.expect_verdict(file, Verdict::LostAcknowledged)?,
                    Err(ErrorKind::Stale | ErrorKind::Conflict) => assert_ne!(protocol, "raft"),
                    Err(kind) => assert_eq!(kind, ErrorKind::Unavailable),
                }
            }
            run.finish()?;
        }
        assert!(right_reads >= 4, "{protocol}");
    }
    Ok(())
}
