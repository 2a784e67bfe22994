//! What a remedy has changed. It can add servers, and with them kinds of failure, so totals alone would mislead.

use replicarium_engine::replication::counted;
use replicarium_session::analysis::{DatabaseAnswer, DatabaseFailure, DatabaseRow};
use replicarium_systems::Reading;

/// The settings and their rows before *Try it*.
pub(super) struct Before {
    pub(super) reading: Reading,
    pub(super) rows: Vec<DatabaseRow>,
    /// The failure that the remedy is for.
    pub(super) failure: DatabaseFailure,
    /// The settings that the remedy changes.
    pub(super) lines: Vec<String>,
}

impl Before {
    pub(super) fn row(&self, failure: DatabaseFailure) -> Option<&DatabaseRow> {
        self.rows.iter().find(|row| row.failure == failure)
    }

    /// What became of the remedy's own failure.
    pub(super) fn headline(&self, now: &DatabaseAnswer) -> Option<String> {
        let old = self.row(self.failure)?;
        let new = now.rows.iter().find(|row| row.failure == self.failure)?;
        let outcome = match new.loss {
            _ if !new.has_loss() => "no loss is found now",
            loss if loss < old.loss => "less is lost now",
            _ => "data is still lost",
        };
        Some(format!("{}: {outcome}.", new.title))
    }

    /// Compares the failures that both setups have, and counts the others apart.
    pub(super) fn summary(&self, now: &DatabaseAnswer) -> String {
        let mut shared = 0;
        let mut lost_before = 0;
        let mut lost_now = 0;
        let mut added = 0;
        let mut lost_added = 0;
        for row in &now.rows {
            if let Some(old) = self.row(row.failure) {
                shared += 1;
                lost_before += u64::from(old.has_loss());
                lost_now += u64::from(row.has_loss());
            } else {
                added += 1;
                lost_added += u64::from(row.has_loss());
            }
        }
        let same = counted(shared, "failure");
        let same =
            format!("Of the same {same}, {lost_before} lost data before and {} now.", losing(lost_now, "does", "do"));
        if added == 0 {
            return same;
        }
        let added = counted(added, "more failure");
        let lost = losing(lost_added, "loses", "lose");
        format!("{same} The new setup can have {added}, of which {lost} data.")
    }
}

fn losing(count: u64, singular: &str, plural: &str) -> String {
    match count {
        0 => format!("none {singular}"),
        1 => format!("1 {singular}"),
        _ => format!("{count} {plural}"),
    }
}

#[cfg(test)]
mod tests {
    use replicarium_session::analysis::DatabaseSearch;
    use replicarium_systems::{Configuration, System};

    use super::*;

    #[test]
    fn failures_that_only_the_new_setup_has_are_counted_apart() {
        let configuration = Configuration::new(System::PostgreSql);
        let mut now = DatabaseSearch::new(&configuration).unwrap().with_remedies(false).finish().unwrap();
        let with_loss = |has_loss| now.rows.iter().filter(move |row| row.has_loss() == has_loss).cloned();
        let losing: Vec<_> = with_loss(true).collect();
        let safe: Vec<_> = with_loss(false).collect();
        let mut fixed = losing[0].clone();
        fixed.loss = safe[0].loss;
        let rows = vec![losing[0].clone(), safe[0].clone()];
        let before = Before { reading: configuration.into(), rows, failure: fixed.failure, lines: Vec::new() };
        now.rows = vec![fixed, safe[0].clone()];
        assert!(before.headline(&now).unwrap().ends_with(": no loss is found now."));
        assert_eq!(before.summary(&now), "Of the same 2 failures, 1 lost data before and none does now.");
        now.rows.push(losing[1].clone());
        assert!(
            before
                .summary(&now)
                .ends_with("none does now. The new setup can have 1 more failure, of which 1 loses data.")
        );
    }
}
