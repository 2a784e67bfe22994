//! A run's report as text: the answer, the requests, the details, and last the limits.

use replicarium_consistency::Answer;
use replicarium_engine::text::{counted, listed};
use replicarium_report::{BackupReport, MetricsRow, OperationsReport, ServiceMetricsReport, ViolationReport};
use replicarium_session::Session;

use super::RunReport;
use super::requests::{self, REQUESTS_LIMIT};
use crate::lines::Lines;
use crate::table;
use crate::value::{self, seconds};

/// How many refused commands the text lists; JSON has them all.
const REFUSALS_LIMIT: usize = 20;

impl RunReport {
    pub(super) fn lines(&self, session: &Session) -> Lines {
        let mut lines = Lines::default();
        self.add_title(&mut lines);
        lines.blank();
        self.add_answer(&mut lines);
        if (1..=REQUESTS_LIMIT).contains(&self.count_requests(|kind| kind.started))
            && !session.view().operations.is_empty()
        {
            lines.blank();
            lines.append(&requests::lines(session));
        }
        if !self.ledger.rows.is_empty() {
            lines.blank();
            lines.append(&table::ledger(&self.ledger, &self.names));
        }
        self.add_backups(&mut lines);
        self.add_refusals(&mut lines);
        self.add_consistency(&mut lines);
        self.add_expectations(&mut lines);
        self.add_steps(&mut lines);
        self.add_invariants(&mut lines);
        lines.head("Metrics");
        let with_unit = |row: &MetricsRow| (row.label.clone(), format!("{} {}", row.value, row.unit));
        lines.append(&table::pairs(self.metrics.rows.iter().map(with_unit)));
        self.add_service_metrics(&mut lines);
        self.add_limits(&mut lines);
        lines
    }

    /// A notice that changes the meaning of the answer comes before it.
    fn add_title(&self, lines: &mut Lines) {
        lines.add(format_args!("{} ({}), seed {}", self.title, self.scenario, self.seed));
        if let Some(one) = &self.variation {
            lines.add(format_args!("{}. {}", one.title, one.note));
        }
        if self.interrupted {
            let ran = seconds(self.ran_ms);
            let asked = seconds(self.asked_ms);
            lines.add(format_args!("Interrupted after {ran} of {asked}. The results below are partial."));
        }
        if let Some(full) = &self.full {
            lines.add(format_args!("Incomplete: {full}."));
        }
        for notice in self.opening_notice.iter().chain(&self.chaos_notice) {
            lines.add(notice);
        }
    }

    fn add_answer(&self, lines: &mut Lines) {
        if !self.ledger.rows.is_empty() {
            lines.add(format_args!("{} {}", self.ledger.headline, self.ledger.detail));
        }
        for service in &self.services {
            lines.add(&service.reason);
        }
        lines.add(self.requests_sentence());
        for warning in &self.warnings {
            lines.add(warning);
        }
        if self.consistency.linearizable == Answer::No.keyword() {
            lines.add("What the clients saw is not linearizable.");
        }
        let failed_checks = [
            ("expectation", self.expectations.iter().filter(|one| one.has_failed()).count()),
            ("story step", self.steps.iter().filter(|one| one.has_failed()).count()),
        ];
        for (check, count) in failed_checks {
            if count > 0 {
                lines.add(format_args!("{} failed.", counted(count as u64, check)));
            }
        }
        if !self.violations.is_empty() {
            lines.add("An invariant was violated.");
        }
        if self.refused_commands > 0 {
            let commands = counted(self.refused_commands as u64, "planned command");
            lines.add(format_args!("{commands} could not be carried out."));
        }
    }

    fn count_requests(&self, count: fn(&OperationsReport) -> u64) -> u64 {
        count(&self.metrics.writes) + count(&self.metrics.reads) + count(&self.metrics.calls)
    }

    fn requests_sentence(&self) -> String {
        let started = self.count_requests(|kind| kind.started);
        if started == 0 {
            return "The clients made no requests.".to_owned();
        }
        let ok = self.count_requests(|kind| kind.ok);
        let refused = self.count_requests(|kind| kind.refused);
        let unknown = self.count_requests(|kind| kind.unknown);
        let pending = started - ok - refused - unknown;
        let outcomes = [
            (ok, "succeeded"),
            (refused, "failed"),
            (unknown, "ended with an unknown outcome"),
            (pending, if pending == 1 { "is still waiting" } else { "are still waiting" }),
        ];
        let parts: Vec<String> = outcomes
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, outcome)| format!("{count} {outcome}"))
            .collect();
        format!("The clients made {}: {}.", counted(started, "request"), listed(&parts))
    }

    fn add_backups(&self, lines: &mut Lines) {
        if self.backups.is_empty() {
            return;
        }
        lines.head("Backups");
        let row = |backup: &BackupReport| {
            let time = |ms: Option<f64>| ms.map_or_else(|| "-".to_owned(), seconds);
            vec![
                backup.name.clone(),
                backup.place.clone(),
                backup.status.clone(),
                time(backup.ranges_ms.first().map(|range| range.0)),
                time(backup.ranges_ms.last().map(|range| range.1)),
                backup.stored_bytes.to_string(),
            ]
        };
        lines.append(&table::table(
            &["backup", "place", "status", "oldest", "newest", "bytes"],
            self.backups.iter().map(row),
        ));
        for failure in self.backups.iter().filter_map(|backup| backup.failure.as_ref()) {
            lines.add(failure);
        }
        for recovery in &self.recoveries {
            lines.add(&recovery.sentence);
        }
    }

    fn add_refusals(&self, lines: &mut Lines) {
        if !self.refusals.is_empty() {
            lines.head("Refused commands");
            let shown = self.refusals.iter().take(REFUSALS_LIMIT);
            lines.append(&table::pairs(
                shown.map(|event| (value::moment(event.at_ms, self.start), event.sentence.clone())),
            ));
            if let more @ 1.. = self.refusals.len().saturating_sub(REFUSALS_LIMIT) {
                lines.add(format_args!("And {more} more. Use --json to list them all."));
            }
        }
    }

    fn add_consistency(&self, lines: &mut Lines) {
        let summary = &self.consistency;
        // Without a read, every guarantee holds trivially.
        if self.metrics.reads.ok == 0 && summary.file.is_none() {
            return;
        }
        lines.head("Consistency");
        let answers = [
            ("Linearizable", summary.linearizable),
            ("Read your writes", summary.read_your_writes),
            ("Monotonic reads", summary.monotonic_reads),
        ];
        lines.append(&table::pairs(answers.map(|(level, answer)| (level.to_owned(), answer.to_owned()))));
        let verdict = summary.file.as_ref().map(|file| format!("{file}: {}", summary.sentence));
        let others = summary.anomalies.iter().filter(|anomaly| Some(*anomaly) != verdict.as_ref());
        for sentence in verdict.iter().chain(others).chain(&summary.promise) {
            lines.add(sentence);
        }
    }

    fn add_expectations(&self, lines: &mut Lines) {
        if !self.expectations.is_empty() {
            lines.head("Expectations");
            let rows = self.expectations.iter().map(|one| (one.fulfilment.as_str().to_owned(), one.sentence.clone()));
            lines.append(&table::pairs(rows));
        }
    }

    fn add_steps(&self, lines: &mut Lines) {
        if !self.steps.is_empty() {
            lines.head("Steps");
        }
        for (number, step) in (1..).zip(&self.steps) {
            let at = step.time_ms.map_or_default(|time_ms| format!(" at {}", seconds(time_ms)));
            let of = step.variation.map_or_default(|number| format!(" in variation {number}"));
            lines.add(format_args!("{number}. ({}{at}{of}) {}", step.fulfilment.as_str(), step.text));
            for problem in &step.problems {
                lines.add(format_args!("   {problem}"));
            }
        }
    }

    fn add_invariants(&self, lines: &mut Lines) {
        if self.violations.is_empty() {
            lines.blank();
            match &self.unpromised_loss {
                Some(clause) => lines.add(format_args!("Every invariant held, but {clause}.")),
                None => lines.add("Every invariant held."),
            }
        } else {
            lines.head("Invariant violations");
            let row = |violation: &ViolationReport| {
                vec![
                    value::moment(violation.at_ms, self.start),
                    violation.invariant.clone(),
                    violation.sentence.clone(),
                ]
            };
            lines.append(&table::table(&["at", "invariant", "problem"], self.violations.iter().map(row)));
        }
    }

    /// The metrics above combine the calls of all services.
    fn add_service_metrics(&self, lines: &mut Lines) {
        if self.service_metrics.len() < 2 || self.metrics.calls.started == 0 {
            return;
        }
        lines.head("Calls by service");
        let row = |service: &ServiceMetricsReport| {
            let calls = &service.calls;
            let latency = |ms: f64| if calls.ok == 0 { "-".to_owned() } else { format!("{ms:.3} ms") };
            vec![
                service.name.clone(),
                calls.availability_percent.map_or_else(|| "-".to_owned(), |percent| format!("{percent:.2} %")),
                calls.ok.to_string(),
                (calls.refused + calls.unknown).to_string(),
                service.stale_answers.to_string(),
                latency(calls.latency.median_ms),
                latency(calls.latency.p99_ms),
                format!("{:.3} ms", calls.longest_gap_ms),
            ]
        };
        let headings = ["service", "availability", "ok", "failed", "stale", "median", "p99", "longest gap"];
        lines.append(&table::table(&headings, self.service_metrics.iter().map(row)));
    }

    fn add_limits(&self, lines: &mut Lines) {
        lines.blank();
        let events = counted(self.events as u64, "event");
        lines.add(format_args!("This report covers one run: {} of virtual time, with {events}.", seconds(self.ran_ms)));
        let has_failed_writes = self.metrics.writes.ok < self.metrics.writes.started;
        if (self.metrics.reads.ok > 0 || has_failed_writes) && !self.recoveries.is_empty() {
            lines.add(
                "A restore's writes and their retries count as client requests, also for consistency and the metrics.",
            );
        }
        if self.has_other_steps {
            lines.add(
                "The steps were not checked: they describe the scenario with its own settings, seed and commands.",
            );
        }
        if !self.steps.is_empty() {
            lines.add("The conditions of the steps were checked, but not their captions.");
        }
        lines.add(format_args!("Trace hash {}", self.trace_hash));
    }
}
