//! The table at the end of the tests: each step's counts and its time.

use std::time::Duration;

use crate::system::headings::human;
use crate::tally::Tally;

/// What became of a step.
pub enum Outcome {
    /// It prepares suites, and has no tests.
    Prepared,
    Tested(Tally),
    NotRun,
}

pub struct Row {
    pub name: String,
    pub outcome: Outcome,
    pub took: Duration,
}

impl Row {
    fn line(&self) -> String {
        let counts = match self.outcome {
            Outcome::Prepared => String::new(),
            Outcome::Tested(Tally { passed, failed, skipped, .. }) => {
                format!("{passed:>5} passed {failed:>3} failed {skipped:>3} skipped")
            }
            Outcome::NotRun => "could not be run".to_owned(),
        };
        format!("{:<45}{counts:>35}{:>13}\n", self.name, human(self.took))
    }
}

/// A line for each row, the lines about what was `left_out`, and one for all tests. Also returns whether all passed.
pub fn summary(rows: &[Row], left_out: &[String]) -> (String, bool) {
    let mut total = Tally::default();
    let mut not_run = Vec::new();
    for row in rows {
        match &row.outcome {
            Outcome::Prepared => {}
            Outcome::Tested(tally) => total.add(tally.clone()),
            Outcome::NotRun => not_run.push(row.name.as_str()),
        }
    }
    let Tally { passed, failed, skipped, failures } = total;
    let failures = failures.iter().map(|name| format!("failed: {name}\n"));
    let mut table: String = rows.iter().map(Row::line).chain(failures).collect();
    if !left_out.is_empty() {
        table = format!("{table}\nThese commands run the suites that were left out:\n{}\n", left_out.join("\n"));
    }
    let missing = if not_run.is_empty() { String::new() } else { format!("; not run: {}", not_run.join("; ")) };
    (
        format!("{table}\n{passed} passed, {failed} failed, {skipped} skipped{missing}"),
        failed == 0 && not_run.is_empty(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(name: &'static str, counts: Option<(u64, u64, u64)>) -> Row {
        let tested =
            |(passed, failed, skipped)| Outcome::Tested(Tally { passed, failed, skipped, failures: Vec::new() });
        Row { name: name.into(), outcome: counts.map_or(Outcome::NotRun, tested), took: Duration::from_secs(2) }
    }

    #[test]
    fn the_last_line_counts_all_suites() {
        let (lines, clean) = summary(&[row("native", Some((3, 0, 1))), row("Node", Some((2, 0, 0)))], &[]);
        assert!(clean);
        assert_eq!(lines.lines().last(), Some("5 passed, 0 failed, 1 skipped"));
        let (lines, clean) = summary(&[row("native", Some((3, 1, 0)))], &[]);
        assert!(!clean);
        assert_eq!(lines.lines().last(), Some("3 passed, 1 failed, 0 skipped"));
    }

    #[test]
    fn the_last_line_names_the_suites_that_could_not_run() {
        let (lines, clean) = summary(&[row("native", Some((3, 0, 0))), row("Node", None), row("page", None)], &[]);
        assert!(!clean);
        assert_eq!(lines.lines().last(), Some("3 passed, 0 failed, 0 skipped; not run: Node; page"));
    }
}
