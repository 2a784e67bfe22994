//! Spreads the grading over the host's threads, in one batch.

use anyhow::Result;

use super::grader::Grader;
use super::{Row, distinguish_namesakes, note_identical};
use crate::host::Host;
use crate::students::Work;

/// From this many jobs on, it pays to start threads that share no memory. Students' code always takes long enough.
const JOBS_FOR_THREADS: usize = 100;

/// One student's work on one exercise.
pub(super) struct Job<'a> {
    pub grader: &'a Grader,
    pub work: Work<'a>,
}

/// A row for each student. After an interruption, some may be missing.
pub fn grade_exercise(host: &dyn Host, grader: &Grader, class: &[Work<'_>], threads: Option<u16>) -> Result<Vec<Row>> {
    let jobs: Vec<Job<'_>> = class.iter().map(|work| Job { grader, work: work.clone() }).collect();
    let mut rows: Vec<Row> = run(host, &jobs, "students", threads)?.into_iter().flatten().collect();
    distinguish_namesakes(&mut rows);
    note_identical(&mut rows);
    Ok(rows)
}

/// The row of each job, or `None` if an interruption came first.
pub(super) fn run(host: &dyn Host, jobs: &[Job<'_>], unit: &str, threads: Option<u16>) -> Result<Vec<Option<Row>>> {
    let grade = |index: usize| jobs[index].grader.graded(&jobs[index].work);
    let mut rows: Vec<Option<Row>> = jobs.iter().map(|_| None).collect();
    let is_long = jobs.len() >= JOBS_FOR_THREADS || jobs.iter().any(|job| job.grader.current().is_workshop_task());
    if is_long && let Some(texts) = host.run_jobs_apart(jobs.len(), threads, &|index| grade(index).to_text())? {
        for (row, text) in rows.iter_mut().zip(texts) {
            *row = Some(Row::from_text(&text)?);
        }
    } else {
        let indices: Vec<usize> = (0..jobs.len()).collect();
        for (index, row) in host.map(&indices, unit, threads, |index| (*index, grade(*index)))? {
            rows[index] = Some(row);
        }
    }
    Ok(rows.into_iter().zip(jobs).map(|(row, job)| Some(job.grader.completed(row?, &job.work))).collect())
}
