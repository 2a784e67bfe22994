//! The wording of expectation results: what was observed, then the goal.

use core::fmt::Display;

use replicarium_consistency::Level;
use replicarium_engine::notation::shown;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::text::{listed, quoted};
use replicarium_engine::world::OperationKind;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::embedding::percent;
use replicarium_scenario::{Condition, Counted, Health, StatusLabel};

/// Sizes from this many bytes on are given in kB.
const KILOBYTES_FROM: u64 = 10_000;

/// Shorter times keep their decimals.
const ROUNDED_FROM: Span = Span::from_millis(10);

/// What was observed, as a clause without a full stop.
#[derive(Clone)]
pub(super) enum Fact {
    /// Its first letter is capitalized at the start of a sentence.
    Plain(String),
    /// It starts with a file name, which keeps its case.
    Named(String),
    /// A plain clause, and the measured time that ends it.
    Timed(String, Span),
}

impl Fact {
    pub(super) fn rounded(self, condition: &Condition) -> Self {
        match self {
            Self::Timed(clause, time) => Self::Timed(clause, rounded_time(time, condition)),
            fact => fact,
        }
    }
}

/// A measured time in whole milliseconds. It stays exact if rounding would hide its difference from the condition's
/// limit.
#[must_use]
pub fn rounded_time(time: Span, condition: &Condition) -> Span {
    let (Condition::Latency { least, most, .. } | Condition::Recovery { least, most, .. }) = condition else {
        return time;
    };
    let rounded = Span::from_millis((time.as_micros() + 500) / 1_000);
    let hides_difference = least.iter().chain(most).any(|limit| time.cmp(limit) != rounded.cmp(limit));
    if time < ROUNDED_FROM || hides_difference { time } else { rounded }
}

/// The result of checking a condition. `at` is the time of the check, if the text should mention it.
pub(super) fn result(condition: &Condition, is_met: bool, fact: Fact, at: Option<Span>) -> String {
    let goal = goal_after(condition, is_met).map_or_default(|goal| format!(" {goal}"));
    measurement(condition, fact, at) + &goal
}

/// The goal as a sentence, unless it would repeat the measurement.
pub(super) fn goal_after(condition: &Condition, is_met: bool) -> Option<String> {
    (!is_met || is_range(condition)).then(|| format!("{}.", goal(condition)))
}

/// A fact as a sentence.
pub(super) fn measurement(condition: &Condition, fact: Fact, at: Option<Span>) -> String {
    let is_cumulative = match condition {
        Condition::Count { counted, .. } => {
            !matches!(counted, Counted::StoredBytes | Counted::BackupBytes | Counted::Servers)
        }
        Condition::Availability { .. }
        | Condition::Latency { .. }
        | Condition::Acknowledged { .. }
        | Condition::Consistency { .. } => true,
        _ => false,
    };
    match (fact, at) {
        (Fact::Timed(clause, time), _) => measurement(condition, Fact::Plain(format!("{clause} {}", shown(time))), at),
        (Fact::Plain(fact) | Fact::Named(fact), Some(at)) => {
            format!("{} {}, {fact}.", if is_cumulative { "As of" } else { "At" }, shown(at))
        }
        (Fact::Named(fact), None) => format!("{fact}."),
        (Fact::Plain(mut fact), None) => {
            if let Some(first) = fact.get_mut(..1) {
                first.make_ascii_uppercase();
            }
            format!("{fact}.")
        }
    }
}

/// Whether the condition has a limit that the observed value does not show.
fn is_range(condition: &Condition) -> bool {
    match condition {
        Condition::Count { least: Some(1), most: None, .. } => false,
        Condition::Count { least, most, .. } => *most != Some(least.unwrap_or(0)),
        Condition::Availability { .. } | Condition::Latency { .. } | Condition::Recovery { .. } => true,
        _ => false,
    }
}

/// What should hold, as a sentence that follows the fact.
fn goal(condition: &Condition) -> String {
    match condition {
        Condition::Verdict { file, verdict } => {
            let (is_past, state) = state(*verdict);
            let subject = if file.is_some() { "It" } else { "Every file" };
            format!("{subject} should {} {state}", if is_past { "have been" } else { "be" })
        }
        Condition::ServiceVerdict { verdict, .. } => format!("It should be {verdict}"),
        Condition::CriticalZones { zones, .. } if zones.is_empty() => {
            "It should survive the loss of any one zone".to_owned()
        }
        Condition::CriticalZones { zones, .. } => {
            format!("It should depend on exactly {}", replicarium_engine::text::listed(zones))
        }
        Condition::Acknowledged { version: 0, .. } => "No write should have been acknowledged".to_owned(),
        Condition::Acknowledged { version, .. } => format!("The goal is v{version}"),
        Condition::Read { version: 0, .. } => "The last read should find no such file".to_owned(),
        Condition::Read { version, .. } => format!("The last read should return v{version}"),
        Condition::Copies { count, .. } => format!("It should have {}", number(*count)),
        Condition::Health { server, health, .. } => {
            format!("The copy on {server} should be {}", Health::from(health).as_str())
        }
        Condition::Text { text, .. } => format!("The file should contain {}", quoted(text.trim_end())),
        Condition::Primary(Some(server)) => format!("The primary should be {server}"),
        Condition::Primary(None) => "There should be no primary".to_owned(),
        Condition::Primaries(0) => "No server should act as primary".to_owned(),
        Condition::Primaries(count) => format!("There should be exactly {}", counted(*count, "primary", "primaries")),
        Condition::Consistency { level: Level::Linearizable, holds, .. } => {
            format!("The goal is a history that is {}linearizable", if *holds { "" } else { "not " })
        }
        Condition::Consistency { level, holds, .. } => {
            format!("The goal is to {} {}", if *holds { "satisfy" } else { "violate" }, level.keyword())
        }
        Condition::Version { server, version: 0, .. } => format!("{server} should have no copy"),
        Condition::Version { server, version, .. } => format!("{server} should have v{version}"),
        Condition::Restorable { file, version: 0 } => format!("No available backup should have {file}"),
        Condition::Restorable { file, version } => format!("A restore should bring back {file} v{version}"),
        Condition::Log { terms, .. } if terms.is_empty() => "The log should be empty".to_owned(),
        Condition::Log { terms, .. } => {
            let terms: Vec<String> = terms.iter().map(ToString::to_string).collect();
            format!("The terms should be {}", terms.join(", "))
        }
        Condition::Committed { index, .. } => format!("The commit index should be {index}"),
        Condition::Epoch(epoch) | Condition::ServerEpoch { epoch, .. } => format!("It should be {epoch}"),
        Condition::InSync(servers) if servers.is_empty() => "No server should be in sync".to_owned(),
        Condition::InSync(servers) => format!("The in-sync set should be {}", listed(servers)),
        Condition::Status { status, .. } => format!("It should be {}", StatusLabel::from(status).as_str()),
        Condition::Availability { least_hundredths } => {
            format!("The goal is at least {} %", percent(*least_hundredths))
        }
        Condition::Latency { least, most, .. } | Condition::Recovery { least, most, .. } => {
            bounds(least.map(shown), most.map(shown))
        }
        Condition::Count { counted: Counted::LostFiles, most: Some(0), .. } => "The goal is to lose none".to_owned(),
        Condition::Count { counted: Counted::LostFiles, least: Some(1), most: None } => {
            "The goal is to lose one".to_owned()
        }
        Condition::Count { counted: Counted::StaleReads, least: Some(1), most: None } => {
            "The goal is to get a stale read".to_owned()
        }
        Condition::Count { counted: Counted::Promotions, least: Some(1), most: None } => {
            "Another server should take over".to_owned()
        }
        Condition::Count { counted: Counted::DollarsPerTerabyte, least, most } => {
            let dollars = |amount: u64| format!("${amount}");
            bounds(least.map(dollars), most.map(dollars))
        }
        Condition::Count { counted: Counted::SentBytes | Counted::StoredBytes | Counted::BackupBytes, least, most }
            if least.or(*most) >= Some(KILOBYTES_FROM) =>
        {
            bounds(least.map(kilobytes), most.map(kilobytes))
        }
        Condition::Count { most: Some(0), .. } => "The goal is zero".to_owned(),
        Condition::Count { least, most: Some(most @ 10..), .. } => bounds(*least, Some(*most)),
        Condition::Count { least, most, .. } => bounds(least.map(number), most.map(number)),
    }
}

fn bounds<T: Display + PartialEq>(least: Option<T>, most: Option<T>) -> String {
    format!("The goal is {}", range(least, most))
}

fn range<T: Display + PartialEq>(least: Option<T>, most: Option<T>) -> String {
    match (least, most) {
        (Some(least), Some(most)) if least == most => format!("exactly {least}"),
        (Some(least), Some(most)) => format!("between {least} and {most}"),
        (Some(least), None) => format!("at least {least}"),
        (None, Some(most)) => format!("at most {most}"),
        (None, None) => "any value".to_owned(),
    }
}

/// Whether a verdict reads as a past event, and its words.
fn state(verdict: Verdict) -> (bool, &'static str) {
    match verdict {
        Verdict::Safe => (false, "safe"),
        Verdict::AtRisk => (false, "at risk"),
        Verdict::Unavailable => (false, "unavailable"),
        Verdict::Pending => (false, "pending"),
        Verdict::Deleted => (true, "deleted"),
        Verdict::LostAcknowledged => (true, "lost after being acknowledged"),
        Verdict::LostUnacknowledged => (true, "lost without being acknowledged"),
    }
}

pub(super) fn verdict(file: &str, verdict: Verdict) -> Fact {
    let (is_past, state) = state(verdict);
    Fact::Named(format!("{file} {} {state}", if is_past { "was" } else { "is" }))
}

/// The verdict that all files share, when there is not exactly one file.
pub(super) fn verdict_of_all(files: usize, verdict: Verdict) -> Fact {
    let (is_past, state) = state(verdict);
    let verb = if is_past { "were" } else { "are" };
    Fact::Plain(match files {
        0 => "there are no files".to_owned(),
        2 => format!("both files {verb} {state}"),
        _ => format!("all {} files {verb} {state}", number(files as u64)),
    })
}

pub(super) fn copies(file: &str, count: u64, is_split: bool) -> Fact {
    let (one, several) = if is_split { ("current shard", "current shards") } else { ("fresh copy", "fresh copies") };
    Fact::Named(format!("{file} has {}", counted(count, one, several)))
}

pub(super) fn primaries(servers: &[ServerId]) -> Fact {
    Fact::Plain(match servers {
        [] => "no server acts as primary".to_owned(),
        [one] => format!("only {one} acts as primary"),
        [one, other] => format!("both {one} and {other} act as primary"),
        several => format!("{} all act as primary", listed(several)),
    })
}

pub(super) fn in_sync(servers: &[ServerId]) -> Fact {
    Fact::Plain(match servers {
        [] => "no server is in sync".to_owned(),
        [one] => format!("only {one} is in sync"),
        several => format!("{} are in sync", listed(several)),
    })
}

/// A percentile of the latencies of `samples` operations; `found` is none if there were none.
pub(super) fn latency(kind: OperationKind, percentile: usize, found: Option<Span>, samples: usize) -> Fact {
    let noun = match kind {
        OperationKind::Write => "write",
        OperationKind::Read => "read",
        OperationKind::Delete => "deletion",
        OperationKind::Call => "call",
    };
    let statistic = match percentile {
        50 => "median".to_owned(),
        100 => "maximum".to_owned(),
        _ => format!("p{percentile}"),
    };
    let Some(found) = found else {
        return Fact::Plain(format!("no {noun} succeeded, so there is no {statistic} latency"));
    };
    let samples = counted(samples as u64, noun, &format!("{noun}s"));
    Fact::Timed(format!("the {statistic} latency of {samples} was"), found)
}

pub(super) fn count(what: Counted, found: u64) -> Fact {
    if found >= KILOBYTES_FROM {
        match what {
            Counted::SentBytes => return Fact::Plain(format!("{} were sent", kilobytes(found))),
            Counted::StoredBytes => return Fact::Plain(format!("{} are stored", kilobytes(found))),
            Counted::BackupBytes => return Fact::Plain(format!("{} are in backups", kilobytes(found))),
            _ => {}
        }
    }
    let (one, several) = match what {
        Counted::Done => ("operation succeeded", "operations succeeded"),
        Counted::Refused => ("operation was refused", "operations were refused"),
        Counted::Unknown => ("operation had an unknown outcome", "operations had an unknown outcome"),
        Counted::Retried => ("retry was sent", "retries were sent"),
        Counted::CorruptReads => ("read returned corrupt data", "reads returned corrupt data"),
        Counted::StaleReads => ("read was stale", "reads were stale"),
        Counted::DifferingFiles => ("file differs between sites", "files differ between sites"),
        Counted::LostFiles => ("file lost acknowledged data", "files lost acknowledged data"),
        Counted::Logged => ("update was logged", "updates were logged"),
        Counted::CutOff => ("update was truncated from a log", "updates were truncated from logs"),
        Counted::Repeated => ("duplicate request was detected", "duplicate requests were detected"),
        Counted::Promotions => ("promotion took place", "promotions took place"),
        Counted::Suspicions => ("server failure was suspected", "server failures were suspected"),
        Counted::Fenced => ("message from an old primary was rejected", "messages from an old primary were rejected"),
        Counted::LostMessages => ("message was lost", "messages were lost"),
        Counted::FullCopies => ("full copy was sent", "full copies were sent"),
        Counted::Repairs => ("repair was started", "repairs were started"),
        Counted::Trimmed => ("surplus copy was removed", "surplus copies were removed"),
        Counted::RotFound => ("corrupt copy was found", "corrupt copies were found"),
        Counted::RotRepaired => ("corrupt copy was repaired", "corrupt copies were repaired"),
        Counted::WentAsync => {
            ("fallback to asynchronous replication took place", "fallbacks to asynchronous replication took place")
        }
        Counted::RefusedCommands => ("planned command was refused", "planned commands were refused"),
        Counted::BrokenInvariants => ("invariant violation occurred", "invariant violations occurred"),
        Counted::SentBytes => ("byte was sent", "bytes were sent"),
        Counted::StoredBytes => ("byte is stored", "bytes are stored"),
        Counted::Nines | Counted::IndependentNines => ("nine", "nines"),
        Counted::DollarsPerTerabyte => ("dollar per TB", "dollars per TB"),
        Counted::Servers => ("server is in the cluster", "servers are in the cluster"),
        Counted::BackupBytes => ("byte is in backups", "bytes are in backups"),
        Counted::LostByRestore => ("write was lost by the restore", "writes were lost by the restore"),
    };
    Fact::Plain(counted(found, one, several))
}

/// Exact, so that a size just above its goal doesn't look equal to it.
fn kilobytes(bytes: u64) -> String {
    let number = format!("{}.{:03}", bytes / 1_000, bytes % 1_000);
    format!("{} kB", number.trim_end_matches('0').trim_end_matches('.'))
}

fn counted(count: u64, one: &str, several: &str) -> String {
    match count {
        0 => format!("no {several}"),
        1 => format!("one {one}"),
        _ => format!("{} {several}", number(count)),
    }
}

/// A number as a word below ten, and in digits from ten on.
fn number(value: u64) -> String {
    const WORDS: [&str; 10] = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
    let word = usize::try_from(value).ok().and_then(|index| WORDS.get(index));
    word.map_or_else(|| value.to_string(), |word| (*word).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counting(what: Counted, bounds: (Option<u64>, Option<u64>), found: u64, is_met: bool) -> String {
        result(&Condition::Count { counted: what, least: bounds.0, most: bounds.1 }, is_met, count(what, found), None)
    }

    #[test]
    fn a_failure_gives_the_fact_and_then_the_goal() {
        let lost = counting(Counted::LostFiles, (None, Some(0)), 2, false);
        assert_eq!(lost, "Two files lost acknowledged data. The goal is to lose none.");
        let promoted = counting(Counted::Promotions, (Some(1), Some(1)), 0, false);
        assert_eq!(promoted, "No promotions took place. The goal is exactly one.");
        let kept = counting(Counted::LostFiles, (Some(1), None), 0, false);
        assert_eq!(kept, "No files lost acknowledged data. The goal is to lose one.");
    }

    #[test]
    fn a_success_gives_the_goal_only_if_it_is_a_range() {
        assert_eq!(counting(Counted::LostFiles, (None, Some(0)), 0, true), "No files lost acknowledged data.");
        assert_eq!(counting(Counted::StaleReads, (Some(1), Some(1)), 1, true), "One read was stale.");
        let done = counting(Counted::Done, (Some(30), None), 41, true);
        assert_eq!(done, "41 operations succeeded. The goal is at least 30.");
        assert_eq!(counting(Counted::StaleReads, (Some(1), None), 2, true), "Two reads were stale.");
    }

    #[test]
    fn times_are_rounded_unless_that_hides_a_miss() {
        let most = Some(Span::from_millis(50));
        let goal = Condition::Latency { kind: OperationKind::Write, percentile: 50, least: None, most };
        for (micros, expected) in [(232_341, 232_000), (50_200, 50_200), (400, 400)] {
            assert_eq!(rounded_time(Span::from_micros(micros), &goal).as_micros(), expected);
        }
    }

    #[test]
    fn a_file_name_keeps_its_case_and_a_time_comes_first() {
        let safe = Condition::Verdict { file: Some("notes.txt".to_owned()), verdict: Verdict::Safe };
        assert_eq!(result(&safe, true, verdict("notes.txt", Verdict::Safe), None), "notes.txt is safe.");
        let early = result(&safe, false, verdict("notes.txt", Verdict::AtRisk), Some(Span::from_millis(1_000)));
        assert_eq!(early, "At 1 s, notes.txt is at risk. It should be safe.");
    }
}
