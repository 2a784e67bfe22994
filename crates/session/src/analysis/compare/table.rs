//! The outcome table: each measurement for A and B, the difference, and which is better.

use replicarium_engine::check::{Operations, Times};
use replicarium_engine::replication::{Description, Roles};
use replicarium_engine::sim::Span;
use replicarium_engine::text::counted;

use super::latency::{self, WriteTimes};
use super::measure::{Favours, Judgement, Measure, shown_span};
use super::outcome::{Recovery, RunOutcome};

/// The summary mentions a difference of more than one in this many operations.
const SIGNIFICANT_ONE_IN: u64 = 20;
/// The summary mentions a difference of at least this much time without a primary.
const LONG: Span = Span::from_millis(500);

/// The key of a row that is kept only for programs. Its value depends on when the clients happen to write.
const FAULT_TO_ACK: &str = "faultToOk";

/// One row of the table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutcomeRow {
    /// A stable identifier, such as `lost`.
    pub key: &'static str,
    /// A human-readable name of the measurement.
    pub label: String,
    /// The value in A.
    pub a: Measure,
    /// The value in B.
    pub b: Measure,
    /// How B compares with A.
    pub judgement: Judgement,
}

struct Rows<'a> {
    worlds: [&'a RunOutcome; 2],
    rows: Vec<OutcomeRow>,
}

impl Rows<'_> {
    fn add(&mut self, key: &'static str, label: &str, favours: Favours, measure: impl Fn(&RunOutcome) -> Measure) {
        let [a, b] = self.worlds.map(measure);
        self.rows.push(OutcomeRow { key, label: label.to_owned(), a, b, judgement: a.judge(b, favours) });
    }

    fn any(&self, predicate: impl Fn(&RunOutcome) -> bool) -> bool {
        self.worlds.iter().any(|world| predicate(world))
    }

    fn any_protocol(&self, predicate: impl Fn(Description) -> bool) -> bool {
        self.any(|world| world.protocols.iter().any(|protocol| predicate(*protocol)))
    }
}

/// The rows for two outcomes. It omits rows that apply to neither run, such as calls if there is no service.
pub(super) fn rows(a: &RunOutcome, b: &RunOutcome) -> Vec<OutcomeRow> {
    let mut rows = Rows { worlds: [a, b], rows: Vec::new() };
    let count = |count: usize| Measure::Count(u64::try_from(count).unwrap_or(u64::MAX));
    let has_files = rows.any(|world| !world.files.is_empty());
    if has_files || rows.any(|world| world.metrics.writes.started > 0) {
        rows.add("lost", "Acknowledged files lost", Favours::Less, |world| count(world.lost));
    }
    // The ledger has nothing against a deletion, but whoever restores a backup wants it undone.
    if rows.any(|world| world.restores.is_some()) {
        rows.add("restoresFinished", "Restores finished", Favours::Neither, |world| count(world.restores.unwrap_or(0)));
        rows.add("deleted", "Files still deleted", Favours::Less, |world| count(world.deleted));
    }
    if rows.any(|world| world.wrong > 0) {
        rows.add("wrongContents", "Files with a doubled edit or an ignored deletion", Favours::Less, |world| {
            count(world.wrong)
        });
    }
    if rows.any(|world| world.metrics.reads.started > 0) {
        rows.add("notLinearizable", "Files not linearizable", Favours::Less, |world| {
            world.not_linearizable.map_or(Measure::Missing, count)
        });
        if rows.any(|world| world.rolled_back_reads > 0) {
            rows.add("rolledBackReads", "Rolled-back reads", Favours::Less, |world| count(world.rolled_back_reads));
        }
        rows.add("staleReads", "Stale reads", Favours::Less, |world| Measure::Count(world.metrics.stale_reads));
        rows.add("corruptReads", "Corrupt reads", Favours::Less, |world| Measure::Count(world.metrics.corrupt_reads));
    }
    if has_files {
        let label = match (a.files.as_slice(), b.files.as_slice()) {
            _ if rows.any_protocol(Description::splits_files) => {
                let has_copies = rows.any_protocol(|protocol| !protocol.splits_files());
                if has_copies { "Fresh copies or shards" } else { "Fresh shards" }.to_owned()
            }
            ([one], [two]) if one == two => format!("Fresh copies of {one}"),
            _ => "Fresh copies".to_owned(),
        };
        rows.add("freshCopies", &label, Favours::More, |world| {
            Measure::Of(world.fresh_copies as u64, world.wanted_copies as u64)
        });
    }
    add_operations(&mut rows);
    let needs_primary = rows.any(|world| world.without_primary.is_some());
    let leader = leader(a, b);
    if needs_primary {
        rows.add("withoutPrimary", &format!("Time without a {leader}"), Favours::Less, |world| {
            world.without_primary.map_or(Measure::Missing, Measure::Span)
        });
    }
    rows.add(FAULT_TO_ACK, "Time from fault to next ack", Favours::Less, |world| match world.recovery {
        Recovery::None => Measure::Missing,
        Recovery::After(span) => Measure::Span(span),
        Recovery::Never => Measure::Never,
    });
    if needs_primary {
        rows.add("promotions", "Failovers", Favours::Neither, |world| {
            world.without_primary.map_or(Measure::Missing, |_| Measure::Count(world.metrics.failover_count))
        });
    }
    rows.add("sentBytes", "Network traffic", Favours::Less, |world| Measure::Bytes(world.metrics.sent_bytes));
    rows.add("writtenBytes", "Written to disk", Favours::Less, |world| Measure::Bytes(world.metrics.written_bytes));
    rows.add("storedBytes", "Stored on disk", Favours::Less, |world| Measure::Bytes(world.metrics.stored_bytes));
    // These measurements are the reason to choose quorums or shards, so show them if either run uses those.
    if rows.any_protocol(Description::waits_for_quorums) {
        if rows.any(|world| world.metrics.reads.started > 0) {
            rows.add("readP50", "Read latency, p50", Favours::Less, |world| {
                percentile(&world.metrics.reads.latency, |times| times.median)
            });
        }
        rows.add("repairBytes", "Repair traffic", Favours::Less, |world| Measure::Bytes(world.repair_bytes));
        rows.add("lossesSurvived", "Disk losses it can survive", Favours::More, |world| {
            world.losses_survived.map_or(Measure::Missing, count)
        });
    }
    rows.rows
}

/// What both runs call their leader, or the general word if they differ.
fn leader(a: &RunOutcome, b: &RunOutcome) -> &'static str {
    let mut words =
        a.protocols.iter().chain(&b.protocols).filter_map(|protocol| protocol.roles()).map(|roles| roles.leader);
    let first = words.next().unwrap_or(Roles::PRIMARY.leader);
    if words.all(|other| other == first) { first } else { Roles::ELECTED.leader }
}

fn add_operations(rows: &mut Rows<'_>) {
    if rows.any(|world| world.metrics.writes.started > 0) {
        let succeeded = |operations: &Operations| Measure::Of(operations.ok, operations.started);
        rows.add("writesOk", "Writes acknowledged", Favours::More, |world| succeeded(&world.metrics.writes));
        rows.add("writesUnknown", "Writes with unknown outcome", Favours::Less, |world| {
            Measure::Count(world.metrics.writes.unknown)
        });
        rows.add("writesRefused", "Writes refused", Favours::Less, |world| {
            Measure::Count(world.metrics.writes.refused)
        });
        rows.add("timeToOkP50", "Write latency, p50", Favours::Less, |world| {
            percentile(&world.metrics.writes.latency, |times| times.median)
        });
        rows.add("timeToOkP99", "Write latency, p99", Favours::Less, |world| {
            percentile(&world.metrics.writes.latency, |times| times.p99)
        });
        rows.add("longestGap", "Longest gap for a writer", Favours::Less, |world| {
            let writes = &world.metrics.writes;
            if writes.started == 0 { Measure::Missing } else { Measure::Span(writes.longest_gap) }
        });
    }
    add_answers(rows, ["readsOk", "readsFailed"], "Reads", |world| world.metrics.reads);
    // A steady stream always has calls under way when a run ends, and those say nothing unless they hang.
    add_answers(rows, ["callsOk", "callsFailed"], "Calls", |world| {
        let mut calls = world.metrics.calls;
        if calls.availability_hundredths == Some(10_000) && calls.refused + calls.unknown == 0 {
            calls.started = calls.ok;
        }
        calls
    });
    if rows.any(|world| world.metrics.calls.ok > 0) {
        rows.add("callP50", "Call latency, p50", Favours::Less, |world| {
            percentile(&world.metrics.calls.latency, |times| times.median)
        });
    }
}

fn add_answers(
    rows: &mut Rows<'_>,
    [ok_key, failed_key]: [&'static str; 2],
    label: &str,
    of: fn(&RunOutcome) -> Operations,
) {
    if rows.any(|world| of(world).started > 0) {
        rows.add(ok_key, &format!("{label} answered"), Favours::More, |world| {
            Measure::Of(of(world).ok, of(world).started)
        });
        rows.add(failed_key, &format!("{label} failed"), Favours::Less, |world| {
            Measure::Count(of(world).unknown + of(world).refused)
        });
    }
}

fn percentile(times: &Times, of: impl Fn(&Times) -> Span) -> Measure {
    if times.count == 0 { Measure::Missing } else { Measure::Percentile(of(times)) }
}

/// Summarizes the table in a few sentences.
pub(super) fn summary(a: &RunOutcome, b: &RunOutcome, writes: [&WriteTimes; 2], losses: Option<String>) -> String {
    let rows = rows(a, b);
    let find = |key: &str| rows.iter().find(|row| row.key == key);
    let mut sentences = Vec::from_iter(losses);
    if sentences.is_empty()
        && let Some(OutcomeRow { a: Measure::Count(a), b: Measure::Count(b), .. }) = find("lost")
    {
        let files = |count: u64| match count {
            0 => "none".to_owned(),
            count => count.to_string(),
        };
        if a == b && *a == 0 {
            sentences.push("Neither run loses an acknowledged file.".to_owned());
        } else if a == b {
            sentences.push(format!("Both runs lose {}.", counted(*a, "acknowledged file")));
        } else if *a > *b {
            sentences.push(format!("A loses {}, and B loses {}.", counted(*a, "acknowledged file"), files(*b)));
        } else {
            sentences.push(format!("B loses {}, and A loses {}.", counted(*b, "acknowledged file"), files(*a)));
        }
    }
    // Only the most serious difference gets a sentence.
    let difference = count_in(find("deleted"), "deleted file")
        .or_else(|| count_in(find("restoresFinished"), "finished restore"))
        .or_else(|| count_in(find("staleReads"), "stale read"))
        .or_else(|| count_in(find("corruptReads"), "corrupt read"))
        .or_else(|| count_in(find("wrongContents"), "wrong file"))
        .or_else(|| count_in(find("rolledBackReads"), "rolled-back read"))
        .or_else(|| count_in(find("notLinearizable"), "non-linearizable file"))
        .or_else(|| answered(find("writesOk")?, "acknowledges", "write"))
        .or_else(|| answered(find("readsOk")?, "answers", "read"))
        .or_else(|| answered(find("callsOk")?, "answers", "call"))
        .or_else(|| without_primary(find("withoutPrimary")?, leader(a, b)))
        .or_else(|| find("timeToOkP50").and_then(|row| latency::sentences(row.a, row.b, writes)));
    sentences.extend(difference);
    if sentences.is_empty() {
        let differs = rows.iter().any(|row| row.is_shown() && row.differs());
        let sentence =
            if differs { "The two runs have different metrics." } else { "The two runs have the same metrics." };
        sentences.push(sentence.to_owned());
    }
    sentences.join(" ")
}

/// Describes a difference in the count of something bad.
fn count_in(row: Option<&OutcomeRow>, noun: &str) -> Option<String> {
    let row = row?;
    let (Measure::Count(a), Measure::Count(b)) = (row.a, row.b) else { return None };
    (a != b).then(|| format!("A has {}, and B has {b}.", counted(a, noun)))
}

/// Describes the answered operations, if one run leaves far more unanswered. A few that are still pending at the end
/// don't count as a difference.
fn answered(row: &OutcomeRow, verb: &str, noun: &str) -> Option<String> {
    let (Measure::Of(a, all_a), Measure::Of(b, all_b)) = (row.a, row.b) else { return None };
    let open_a = all_a.saturating_sub(a);
    let open_b = all_b.saturating_sub(b);
    let is_significant = open_a.abs_diff(open_b) * SIGNIFICANT_ONE_IN > all_a.max(all_b);
    is_significant.then(|| format!("A {verb} {a} of {}, and B {verb} {b} of {all_b}.", counted(all_a, noun)))
}

/// Describes the time without a primary, if it differs significantly.
fn without_primary(row: &OutcomeRow, leader: &str) -> Option<String> {
    let (Measure::Span(a), Measure::Span(b)) = (row.a, row.b) else { return None };
    let is_long = a.as_micros().abs_diff(b.as_micros()) >= LONG.as_micros();
    is_long.then(|| format!("A has no {leader} for {}, compared with {} for B.", shown_span(a), shown_span(b)))
}

fn shown_bytes(bytes: u64) -> String {
    if bytes < 1_000 {
        return format!("{bytes} B");
    }
    let (unit, size) = if bytes < 1_000_000 { ("kB", 1_000) } else { ("MB", 1_000_000) };
    let tenths = bytes.saturating_mul(10) / size;
    format!("{}.{} {unit}", tenths / 10, tenths % 10)
}

impl Measure {
    /// The value as text, as in `18 of 20`, `56.8 ms` or `–`.
    #[must_use]
    pub fn shown(self) -> String {
        match self {
            Self::Count(count) => count.to_string(),
            Self::Of(part, whole) => format!("{part} of {whole}"),
            Self::Span(span) | Self::Percentile(span) => shown_span(span),
            Self::Bytes(bytes) => shown_bytes(bytes),
            Self::Never => "never".to_owned(),
            Self::Missing => "–".to_owned(),
        }
    }
}

impl OutcomeRow {
    /// Whether the lab and the text report show this row. JSON has all rows.
    #[must_use]
    pub fn is_shown(&self) -> bool {
        let applies = |measure: Measure| !matches!(measure, Measure::Missing | Measure::Of(_, 0));
        self.key != FAULT_TO_ACK && (applies(self.a) || applies(self.b))
    }

    /// Whether the values differ by more than noise. Counts can differ although neither is better.
    #[must_use]
    pub fn differs(&self) -> bool {
        self.judgement != Judgement::Same || (matches!(self.a, Measure::Count(_) | Measure::Of(..)) && self.a != self.b)
    }

    /// B minus A as text, as in `+34.9 ms`, `−1` or `0`.
    #[must_use]
    pub fn delta_shown(&self) -> String {
        let Some(delta) = self.a.delta(self.b) else { return "–".to_owned() };
        let size = delta.unsigned_abs();
        let shown = match self.a {
            Measure::Span(_) | Measure::Percentile(_) => shown_span(Span::from_micros(size)),
            Measure::Bytes(_) => shown_bytes(size),
            Measure::Count(_) | Measure::Of(..) | Measure::Never | Measure::Missing => size.to_string(),
        };
        match delta {
            0 => shown,
            1.. => format!("+{shown}"),
            _ => format!("−{shown}"),
        }
    }
}
