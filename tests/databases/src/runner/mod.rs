//! Runs the chosen cases in parallel, and compares or records their outcomes.

mod client;
mod cluster;
mod driver;
mod etcd;
mod network;
mod postgresql;
mod processes;
mod redis;
mod steps;
mod wait;

use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;
use std::sync::{Mutex, mpsc};
use std::time::Instant;
use std::{env, thread};

use anyhow::{Context as _, Result, bail, ensure};
use database_cases::{Case, Outcome, Recording, System};

use client::Programs;
use cluster::Cluster;
use driver::Driver;

/// How many cases run at once. A case spends most of its time waiting for the servers' timers.
const WORKERS: usize = 6;

struct Job {
    system: System,
    name: String,
    case: Case,
}

pub fn main() -> Result<ExitCode> {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let (folder, filter) = match &arguments[..] {
        [folder] => (folder, ""),
        [folder, filter] => (folder, filter.as_str()),
        _ => bail!("usage: run-cases PROGRAMS [FILTER]"),
    };
    let programs = Programs::new(Path::new(folder))?;
    let is_recording = env::var_os("REPLICARIUM_BLESS").is_some();
    wait::catch_signals()?;

    let mut jobs = Vec::new();
    let mut recordings = BTreeMap::new();
    for system in System::ALL {
        let cases = Case::load(system)?;
        let mut recording = Recording::load(system)?;
        recording.outcomes.retain(|name, _| cases.contains_key(name));
        let is_chosen = |name: &String| format!("{}/{name}", system.name()).contains(filter);
        if !cases.keys().any(is_chosen) {
            continue;
        }
        let versions = driver_of(system).versions(&programs)?;
        println!("{}: {}", system.name(), versions.join(", "));
        if versions != recording.versions {
            println!("  the outcomes were recorded with {:?}", recording.versions);
            if is_recording {
                ensure!(cases.keys().all(is_chosen), "record all cases of {} with the new version", system.name());
                recording = Recording { versions, ..Recording::default() };
            }
        }
        recordings.insert(system.name(), (system, recording));
        jobs.extend(cases.into_iter().filter(|(name, _)| is_chosen(name)).map(|(name, case)| Job {
            system,
            name,
            case,
        }));
    }
    ensure!(!jobs.is_empty(), "no case has `{filter}` in its name");

    let mut passed = 0;
    run_all(&programs, &jobs, |job, result, seconds| {
        let Some((_, recording)) = recordings.get_mut(job.system.name()) else { return };
        let verdict = result.and_then(|outcome| {
            if is_recording {
                recording.outcomes.insert(job.name.clone(), outcome);
                return Ok(());
            }
            compare(recording.outcomes.get(&job.name), &outcome)
        });
        passed += usize::from(verdict.is_ok());
        let verdict = verdict.map_or_else(|error| format!("FAILED\n{error:#}\n"), |()| "ok".to_owned());
        println!("case {}/{} ({seconds} s) ... {verdict}", job.system.name(), job.name);
    })?;
    wait::check_signals()?;
    if is_recording {
        recordings.values().try_for_each(|(system, recording)| recording.save(*system))?;
    }
    let failed = jobs.len() - passed;
    println!("\ntest result: {}. {passed} passed; {failed} failed", if failed == 0 { "ok" } else { "FAILED" });
    Ok(if failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn driver_of(system: System) -> &'static dyn Driver {
    match system {
        System::Postgresql => &postgresql::Postgresql,
        System::Redis => &redis::Redis,
        System::Etcd => &etcd::Etcd,
    }
}

fn compare(recorded: Option<&Outcome>, outcome: &Outcome) -> Result<()> {
    let recorded = recorded.with_context(|| format!("no outcome is recorded; this run gave\n{outcome}"))?;
    ensure!(recorded == outcome, "the recorded outcome is\n{recorded}but this run gave\n{outcome}");
    Ok(())
}

/// Calls `report` on this thread with each result and its duration in seconds.
fn run_all(programs: &Programs, jobs: &[Job], mut report: impl FnMut(&Job, Result<Outcome>, u64)) -> Result<()> {
    let queue = Mutex::new(jobs.iter());
    let next = || queue.lock().ok()?.next().filter(|_| wait::check_signals().is_ok());
    let (sender, results) = mpsc::channel();
    thread::scope(|scope| {
        let supervisor = scope.spawn(move || -> Result<()> {
            processes::drop_root_privileges()?;
            let folder = tempfile::Builder::new().prefix("replicarium-databases-").tempdir()?;
            let folder = &folder.path().canonicalize()?;
            if jobs.iter().any(|job| job.system == System::Postgresql) {
                postgresql::create_template(programs, folder)?;
            }
            thread::scope(|workers| {
                for _ in 0..WORKERS {
                    workers.spawn(|| {
                        while let Some(job) = next() {
                            let start = Instant::now();
                            let result = run(programs, folder, job);
                            // The receiver outlives the workers.
                            let _ = sender.send((job, result, start.elapsed().as_secs()));
                        }
                    });
                }
            });
            Ok(())
        });
        for (job, result, seconds) in results {
            report(job, result, seconds);
        }
        supervisor.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

fn run(programs: &Programs, folder: &Path, job: &Job) -> Result<Outcome> {
    let mut cluster = Cluster::new(programs, folder, &job.case)?;
    let result = steps::run(driver_of(job.system), &mut cluster);
    result.map_err(|error| anyhow::anyhow!("{error:#}\n{}", cluster.last_log_lines()))
}
