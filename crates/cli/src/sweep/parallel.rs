//! Spreads the runs of a sweep over the host's threads.

use std::mem;
use std::sync::{Mutex, OnceLock, PoisonError};

use anyhow::{Context as _, Error, Result};

use super::totals::{SeedReport, Totals};
use crate::host::Host;

/// Threads that share no memory keep the totals of every batch until the end.
const BATCHES_LIMIT: usize = 1_000;

/// Adds up `run` for each number below `count`. A run that was interrupted has no report.
pub fn run(
    host: &dyn Host,
    count: usize,
    threads: Option<u16>,
    run: impl Fn(usize) -> Result<Option<SeedReport>> + Sync,
) -> Result<Totals> {
    if let Some(totals) = run_in_batches(host, count, threads, &run)? {
        return Ok(totals);
    }
    let totals = Mutex::new(Totals::default());
    let first_error = OnceLock::new();
    host.run_jobs(count, "seeds", threads, &|index| match run(index) {
        Ok(Some(report)) => {
            let mut totals = totals.lock().unwrap_or_else(PoisonError::into_inner);
            *totals = mem::take(&mut *totals).with_run(report);
        }
        Ok(None) => {}
        Err(error) => {
            first_error.get_or_init(|| error);
        }
    })?;
    match first_error.into_inner() {
        Some(error) => Err(error),
        None => Ok(totals.into_inner().unwrap_or_else(PoisonError::into_inner)),
    }
}

/// Returns `None` if the host's threads share their memory.
fn run_in_batches(
    host: &dyn Host,
    count: usize,
    threads: Option<u16>,
    run: impl Fn(usize) -> Result<Option<SeedReport>>,
) -> Result<Option<Totals>> {
    let size = count.div_ceil(BATCHES_LIMIT).max(1);
    let batch = |number: usize| -> Result<Vec<u8>> {
        let mut totals = Totals::default();
        for index in (number * size..count).take(size) {
            let Some(report) = run(index)? else { break };
            totals = totals.with_run(report);
        }
        postcard::to_vec(&totals).ok().context("a thread's result can't be encoded")
    };
    let job = |number| serde_json::json!(batch(number).map_err(|error| format!("{error:#}"))).to_string();
    let Some(results) = host.run_jobs_apart(count.div_ceil(size), threads, &job)? else { return Ok(None) };
    let mut totals = Totals::default();
    for result in results {
        let bytes = serde_json::from_str::<Result<Vec<u8>, String>>(&result)?.map_err(Error::msg)?;
        totals = totals.merged(postcard::from_bytes(&bytes).ok().context("a thread's result can't be decoded")?);
    }
    Ok(Some(totals))
}
