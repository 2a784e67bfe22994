//! Runs the chosen cases and rows in parallel, and compares or records their outcomes.

mod asked;
mod client;
mod cluster;
mod driver;
mod etcd;
mod files;
mod mongodb;
mod mysql;
mod network;
mod patroni;
mod postgresql;
mod processes;
mod redis;
mod row;
mod steps;
mod wait;

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::Path;
use std::process::ExitCode;
use std::sync::{Mutex, mpsc};
use std::time::Instant;
use std::{env, thread};

use anyhow::{Context as _, Result, bail, ensure};
use database_cases::{Asked, Case, Comparison, Outcome, Program, Recording, RowOutcome, Rows, Setup, Status, System};

use client::Programs;
use cluster::Cluster;
use driver::Driver;

/// How many jobs run at once. A job spends most of its time waiting for the servers' timers.
const WORKERS: usize = 8;
const ASKED: &str = "asked/";

struct Job {
    system: System,
    name: String,
    case: Case,
    kind: Kind,
}

enum Kind {
    Case,
    /// With its course.
    Row(Setup, String),
    Asked(Asked),
    Files(Program),
}

enum Ended {
    Case(Outcome),
    Row(RowOutcome),
    Asked(Status),
    Files(Program, Vec<Comparison>),
}

fn jobs_of(system: System) -> Result<Vec<Job>> {
    let mut jobs = Vec::new();
    if System::WITH_CASES.contains(&system) {
        jobs.extend(Case::load(system)?.into_iter().map(|(name, case)| Job { system, name, case, kind: Kind::Case }));
    }
    for (name, setup) in Setup::load(system)? {
        for course in setup.failures.iter().flat_map(|failure| Setup::courses(failure)) {
            let name = format!("rows/{name}/{course}");
            let case = row::case(system, &setup)?;
            jobs.push(Job { system, name, case, kind: Kind::Row(setup.clone(), course) });
        }
    }
    for (name, asked) in Asked::load(system)? {
        let name = format!("{ASKED}{name}");
        let case = row::case(system, &asked::setup(&asked))?;
        jobs.push(Job { system, name, case, kind: Kind::Asked(asked) });
    }
    for program in Program::ALL.into_iter().filter(|program| program.system() == system) {
        let case = row::case(system, &Setup { settings: BTreeMap::new(), failures: Vec::new() })?;
        jobs.push(Job { system, name: format!("files/{}", program.name()), case, kind: Kind::Files(program) });
    }
    Ok(jobs)
}

impl Job {
    /// Its name in the recording.
    fn key(&self) -> String {
        match &self.kind {
            Kind::Row(setup, course) => Rows::key(setup, course),
            _ => self.name.trim_start_matches(ASKED).to_owned(),
        }
    }

    /// Whether its recording is in a file that has one version for all.
    fn shares_recording(&self) -> bool {
        matches!(self.kind, Kind::Case | Kind::Row(..))
    }
}

pub fn main() -> Result<ExitCode> {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let (folder, filter) = match &arguments[..] {
        [folder] => (folder, ""),
        [folder, filter] => (folder, filter.as_str()),
        _ => bail!("usage: run-cases PROGRAMS [FILTER,…]"),
    };
    let programs = Programs::new(Path::new(folder))?;
    let is_recording = env::var_os("REPLICARIUM_BLESS").is_some();
    wait::catch_signals()?;

    let mut jobs = Vec::new();
    let mut recordings = BTreeMap::new();
    for system in System::ALL {
        let all = jobs_of(system)?;
        let is_chosen =
            |job: &Job| filter.split(',').any(|part| format!("{}/{}", system.name(), job.name).contains(part));
        if !all.iter().any(is_chosen) {
            continue;
        }
        let mut cases =
            if System::WITH_CASES.contains(&system) { Recording::load(system)? } else { Recording::default() };
        let mut rows = Rows::load(system)?;
        cases.outcomes.retain(|name, _| all.iter().any(|job| job.key() == *name));
        rows.rows.retain(|key, _| all.iter().any(|job| job.key() == *key));
        let versions = driver_of(system).versions(&programs)?;
        println!("{}: {}", system.name(), versions.join(", "));
        if let Some(old) =
            [&cases.versions, &rows.versions].into_iter().find(|old| !old.is_empty() && **old != versions)
        {
            println!("  the outcomes were recorded with {old:?}");
            let shared = || all.iter().filter(|job| job.shares_recording());
            let is_consistent = shared().all(is_chosen) || !shared().any(is_chosen);
            ensure!(!is_recording || is_consistent, "record all of {} with the new version", system.name());
        }
        cases.versions.clone_from(&versions);
        rows.versions = versions;
        recordings.insert(system.name(), (cases, rows));
        jobs.extend(all.into_iter().filter(is_chosen));
    }
    ensure!(!jobs.is_empty(), "no case has `{filter}` in its name");

    let mut passed = 0;
    run_all(&programs, &jobs, |job, result, seconds| {
        let Some((cases, rows)) = recordings.get_mut(job.system.name()) else { return };
        let verdict = result.and_then(|ended| match ended {
            Ended::Case(outcome) if is_recording => {
                cases.outcomes.insert(job.key(), outcome);
                cases.save(job.system)
            }
            Ended::Row(outcome) if is_recording => {
                rows.rows.insert(job.key(), outcome);
                rows.save(job.system)
            }
            Ended::Asked(status) if is_recording => status.save(job.system, &job.key()),
            Ended::Files(program, comparisons) => {
                if is_recording {
                    program.save(&comparisons)
                } else {
                    Ok(())
                }
            }
            Ended::Asked(status) => compare(Some(&Status::load(job.system, &job.key())?.outcome), &status.outcome),
            Ended::Case(outcome) => compare(cases.outcomes.get(&job.key()), &outcome),
            Ended::Row(outcome) => compare(rows.rows.get(&job.key()), &outcome),
        });
        passed += usize::from(verdict.is_ok());
        let verdict = verdict.map_or_else(|error| format!("FAILED\n{error:#}\n"), |()| "ok".to_owned());
        println!("case {}/{} ({seconds} s) ... {verdict}", job.system.name(), job.name);
    })?;
    wait::check_signals()?;
    let failed = jobs.len() - passed;
    println!("\ntest result: {}. {passed} passed; {failed} failed", if failed == 0 { "ok" } else { "FAILED" });
    Ok(if failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn driver_of(system: System) -> &'static dyn Driver {
    match system {
        System::Postgresql => &postgresql::Postgresql,
        System::Redis => &redis::Redis,
        System::Etcd => &etcd::Etcd,
        System::Patroni => &patroni::Patroni,
        System::Mysql | System::Mariadb => mysql::Mysql::for_system(system),
        System::Mongodb => &mongodb::Mongodb,
    }
}

fn compare<T: Display + PartialEq>(recorded: Option<&T>, outcome: &T) -> Result<()> {
    let recorded = recorded.with_context(|| format!("no outcome is recorded; this run gave\n{outcome}"))?;
    ensure!(recorded == outcome, "the recorded outcome is\n{recorded}\nbut this run gave\n{outcome}");
    Ok(())
}

/// Calls `report` on this thread with each result and its duration in seconds.
fn run_all(programs: &Programs, jobs: &[Job], mut report: impl FnMut(&Job, Result<Ended>, u64)) -> Result<()> {
    let queue = Mutex::new(jobs.iter());
    let next = || if wait::check_signals().is_ok() { queue.lock().ok()?.next() } else { None };
    let (sender, results) = mpsc::channel();
    thread::scope(|scope| {
        let supervisor = scope.spawn(move || -> Result<()> {
            processes::drop_root_privileges()?;
            let folder = tempfile::Builder::new().prefix("replicarium-databases-").tempdir()?;
            let folder = &folder.path().canonicalize()?;
            if jobs.iter().any(|job| matches!(job.system, System::Postgresql | System::Patroni)) {
                postgresql::create_template(programs, folder)?;
            }
            for system in [System::Mysql, System::Mariadb] {
                if jobs.iter().any(|job| job.system == system) {
                    mysql::Mysql::for_system(system).create_template(programs, folder)?;
                }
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

fn run(programs: &Programs, folder: &Path, job: &Job) -> Result<Ended> {
    let mut cluster = Cluster::new(programs, folder, &job.case)?;
    let driver = driver_of(job.system);
    let result = match &job.kind {
        Kind::Case => steps::run(driver, &mut cluster).map(Ended::Case),
        Kind::Row(setup, course) => {
            row::run(job.system, driver, &mut cluster, setup, course, &mut |_| Ok(None)).map(Ended::Row)
        }
        Kind::Asked(asked) => asked::run(job.system, driver, &mut cluster, asked).map(Ended::Asked),
        Kind::Files(program) => files::run(*program, &cluster).map(|comparisons| Ended::Files(*program, comparisons)),
    };
    result.map_err(|error| anyhow::anyhow!("{error:#}\n{}", cluster.last_log_lines()))
}
