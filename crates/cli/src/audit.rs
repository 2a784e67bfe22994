//! `replicarium audit`: the effects of single faults, and of pairs, from a given time.

use anyhow::{Result, bail};
use clap::Args;
use replicarium_engine::sim::Span;
use replicarium_engine::text::counted;
use replicarium_report::{AuditReport, FaultReport, HarmLabel, NameReport};
use replicarium_session::analysis::{Audit, AuditSettings, Progress};
use serde::Serialize;

use crate::advance::RunEnd;
use crate::host::Host;
use crate::input::Ran;
use crate::lines::Lines;
use crate::load::Choice;
use crate::{ExitStatus, value};

#[derive(Args)]
#[command(allow_negative_numbers = true)]
pub struct Arguments {
    #[command(flatten)]
    choice: Choice,
    /// The random seed. Defaults to the seed of the link or scenario.
    #[arg(long, value_name = "S", value_parser = value::seed)]
    seed: Option<u64>,
    /// When to inject each fault, measured from when the initial files are written. Defaults to the start of the run,
    /// or to the time saved in the link.
    #[arg(long, value_name = "TIME", value_parser = value::span)]
    at: Option<Span>,
    /// Also try pairs of faults, after the single faults.
    #[arg(long)]
    pairs: bool,
    /// Exit with 1 if data is lost, and with 3 if a case had not settled.
    #[arg(long)]
    fail_on_loss: bool,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// The result of an audit.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Audited {
    /// When the faults were injected, measured from when the initial files were written.
    #[serde(skip)]
    from: Span,
    #[serde(skip)]
    summary: String,
    #[serde(flatten)]
    report: AuditReport,
    /// The names that the sentences use in place of IDs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    names: Vec<NameReport>,
    /// Whether it was interrupted before all faults were tried.
    interrupted: bool,
    /// How many cases were tried: the cluster without a fault, the single faults, and the pairs.
    cases_tried: usize,
    /// The total number of cases.
    cases: usize,
}

/// Tries every single fault, and pairs on request, and reports the smallest sets that cause harm.
pub fn audit(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let target = host.output();
    let input = arguments.choice.load(host)?;
    host.watch_signals()?;
    let at = arguments.at.or(input.link_moment()).unwrap_or(Span::ZERO);
    let Ran { session, end, .. } = input.run(host, arguments.seed.unwrap_or(input.seed()), &[], at)?;
    if let RunEnd::Full(full) = end {
        bail!("the audit can't start at {}: {full}", value::shown(at));
    }
    let mut audit = Audit::new(&session, AuditSettings { pairs: arguments.pairs, ..AuditSettings::default() });
    while let Some(progress) = if host.is_interrupted() { None } else { audit.step() } {
        host.show_progress(progress.done, progress.total, "faults");
    }
    host.clear_progress();
    let Progress { done, total } = audit.progress();
    let findings = audit.finish();
    let report = AuditReport::new(&findings, &session.names());
    let names = NameReport::all(&session.names());
    let audited = Audited {
        names,
        from: at,
        summary: findings.summary(),
        interrupted: !report.is_complete,
        report,
        cases_tried: done,
        cases: total,
    };
    if arguments.json {
        target.json(&audited)?;
    } else {
        target.lines(&audited.lines(input.scenario.title()))?;
    }
    Ok(if audited.interrupted {
        ExitStatus::Interrupted
    } else if arguments.fail_on_loss {
        audited.verdict()
    } else {
        ExitStatus::Success
    })
}

impl Audited {
    fn verdict(&self) -> ExitStatus {
        let report = &self.report;
        let mut harms = report.findings.iter().flat_map(|finding| &finding.harms).chain(&report.already);
        if harms.any(|found| found.harm == HarmLabel::LosesData) {
            ExitStatus::Failure
        } else if report.unsettled.is_empty() {
            ExitStatus::Success
        } else {
            ExitStatus::Undecided
        }
    }

    fn lines(&self, title: &str) -> Lines {
        let report = &self.report;
        let mut lines = Lines::default();
        lines.add(format_args!("{title}, starting at {}", value::shown(self.from)));
        if self.interrupted {
            lines.add(format_args!("Interrupted after {} of {} cases.", self.cases_tried, self.cases));
        }
        lines.blank();
        lines.add(&self.summary);
        let mut section = |heading: &str, items: Vec<String>| {
            if items.is_empty() {
                return;
            }
            lines.blank();
            lines.add(heading);
            for line in items {
                lines.add(format_args!("  {line}"));
            }
        };
        let already = report.already.iter().map(|done| format!("The cluster {}.", done.description));
        section("Existing problems, before any further fault:", already.collect());
        let sentences = |faults: usize| {
            let of_size = report.findings.iter().filter(|finding| finding.faults.len() == faults);
            of_size.map(|finding| finding.sentence.clone()).collect::<Vec<_>>()
        };
        section("Single points of failure:", sentences(1));
        section("Pairs of faults that cause harm only in combination:", sentences(2));
        let described =
            |faults: &[FaultReport]| faults.iter().map(|fault| fault.description.clone()).collect::<Vec<_>>();
        let survived =
            if report.already.is_empty() { "Faults survived:" } else { "Faults that caused no further harm:" };
        section(survived, described(&report.survived));
        section("No harm so far, but the cluster had not settled:", described(&report.unsettled));
        section("Limits:", self.limits());
        lines
    }

    fn limits(&self) -> Vec<String> {
        let singles = counted(self.report.singles_tried as u64, "single fault");
        let pairs = counted(self.report.pairs_tried as u64, "pair");
        let mut limits = vec![
            format!("The audit tried {singles} and {pairs}, each at a few moments. `replicarium search` tries others."),
            "It does not examine stale reads or edits.".to_owned(),
        ];
        if !self.report.findings.is_empty() {
            limits.push("A harm is listed once, and not again for a similar fault.".to_owned());
        }
        limits.extend(self.report.notes.iter().cloned());
        limits
    }
}
