//! A comparison of two runs.

use replicarium_session::analysis::{
    Comparison, Contrast, FirstDifference, Happening, Measure, OutcomeRow, Parting, Shared, Side, Situation,
};
use serde::Serialize;

use super::{ImportanceLabel, JudgementLabel, LandmarkLabel, MoodLabel, span_milliseconds};

/// The maximum number of differences in a report.
const DIFFERENCES_LIMIT: usize = 200;

/// A comparison of two runs. Times are milliseconds of virtual time since the initial files were written.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ComparisonReport {
    /// The first run.
    pub a: WorldReport,
    /// The second run.
    pub b: WorldReport,
    /// The duration of both runs.
    pub length_ms: f64,
    /// What the two setups have in common.
    pub same: Vec<SharedReport>,
    /// How the setups differ: settings by their keys, and `seed`, `plan`, `random faults` or `commands`.
    pub different: Vec<ContrastReport>,
    /// The first event at which the runs diverge. Omitted if all their events are the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_difference: Option<FirstDifferenceReport>,
    /// The notable events of one run that did not happen at the same time in the other, in chronological order.
    pub differences: Vec<DifferenceReport>,
    /// Whether `differences` was truncated.
    pub more_differences: bool,
    /// The final metrics of both runs.
    pub outcomes: Vec<OutcomeReport>,
    /// The comparison in one or two sentences.
    pub summary: String,
    /// The size limit that ended the runs before the requested time, as a sentence. Omitted if none did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub full: Option<String>,
}

/// One of the two compared runs.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct WorldReport {
    /// The run's name.
    pub name: String,
    /// The short name of its scenario.
    pub scenario: String,
    /// The title of its scenario.
    pub title: String,
    /// Its seed.
    pub seed: u64,
    /// The overrides of its scenario's settings, such as `protocol.acks=none`.
    pub settings: Vec<String>,
    /// The number of events in the run.
    pub events: usize,
    /// The BLAKE3 hash of its events.
    pub trace_hash: String,
    /// The number of the other run's commands that could not be applied to this one.
    pub skipped_commands: usize,
    /// The run's final state.
    pub situation: SituationReport,
}

/// A summary of a run's state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SituationReport {
    /// How good the state is.
    pub mood: MoodLabel,
    /// The verdict in two or three words.
    pub verdict: String,
    /// The state, in one or two sentences.
    pub sentence: String,
    /// The reason, or further detail.
    pub detail: String,
}

/// Something that both setups have in common.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SharedReport {
    /// The shared part of the setup.
    pub what: String,
    /// Further detail. May be empty.
    pub detail: String,
}

/// A difference between the two setups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ContrastReport {
    /// The setting or other input that differs.
    pub key: String,
    /// Its value in A.
    pub a: String,
    /// Its value in B.
    pub b: String,
}

/// The point at which two runs diverge.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FirstDifferenceReport {
    /// The time at which they diverge.
    pub at_ms: f64,
    /// A's event at that point. Omitted if A has no more events.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub a: Option<PartingReport>,
    /// B's event at that point. Omitted if B has no more events.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub b: Option<PartingReport>,
}

/// One run's event at the point where the runs diverge.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct PartingReport {
    /// The time of the event.
    pub at_ms: f64,
    /// What happened, in one sentence.
    pub sentence: String,
}

/// An event of one run that did not happen at the same time in the other.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct DifferenceReport {
    /// The time of the event.
    pub at_ms: f64,
    /// The run in which it happened, `A` or `B`.
    #[cfg_attr(feature = "api", tsify(type = "\"A\" | \"B\""))]
    pub world: String,
    /// What happened, in one sentence.
    pub sentence: String,
    /// The importance of the event.
    pub importance: ImportanceLabel,
    /// Its marker on the timeline. Omitted if it has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mark: Option<LandmarkLabel>,
    /// The time of the matching event in the other run. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_the_other_ms: Option<f64>,
}

/// One metric, measured in both runs.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OutcomeReport {
    /// A stable identifier, such as `lost`.
    pub key: String,
    /// The metric's human-readable name.
    pub label: String,
    /// The value in A.
    pub a: MeasureReport,
    /// The value in B.
    pub b: MeasureReport,
    /// B minus A, in the unit of the values. Omitted if either has no value.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delta: Option<f64>,
    /// The difference, formatted for display.
    pub delta_text: String,
    /// How B compares with A.
    pub judgement: JudgementLabel,
}

/// The value of a metric in one run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MeasureReport {
    /// The number. Omitted if nothing was measured, or the event never happened.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<f64>,
    /// The total, if the value is part of one, such as the 20 in `18 of 20`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub of: Option<f64>,
    /// The unit: `ms`, `bytes`, or empty for a count.
    pub unit: String,
    /// The value formatted for display, such as `18 of 20`, `56.8 ms`, `never` or `–`.
    pub text: String,
}

impl ComparisonReport {
    /// The report of a finished comparison.
    #[must_use]
    pub fn new(comparison: &Comparison) -> Self {
        let (differences, more_differences) = differences(comparison);
        Self {
            a: WorldReport::new(comparison, Side::A),
            b: WorldReport::new(comparison, Side::B),
            length_ms: span_milliseconds(comparison.length()),
            same: comparison.setup().same.iter().map(SharedReport::from).collect(),
            different: comparison.setup().different.iter().map(ContrastReport::from).collect(),
            first_difference: comparison.first_difference().map(FirstDifferenceReport::from),
            differences,
            more_differences,
            outcomes: comparison.outcome_at_end().iter().map(OutcomeReport::from).collect(),
            summary: comparison.summary(),
            full: comparison.full().map(|(side, full)| format!("in {}, {full}", side.letter())),
        }
    }
}

fn differences(comparison: &Comparison) -> (Vec<DifferenceReport>, bool) {
    let of = |side: Side| {
        let events = comparison.told(side).iter().filter(move |happening| comparison.is_difference(side, happening));
        events.map(move |happening| (side, happening))
    };
    let mut all: Vec<(Side, &Happening)> = Side::BOTH.into_iter().flat_map(of).collect();
    all.sort_by_key(|(side, happening)| (happening.at, *side));
    let more = all.len() > DIFFERENCES_LIMIT || Side::BOTH.into_iter().any(|side| comparison.is_cut(side));
    let report = |(side, happening): &(Side, &Happening)| DifferenceReport {
        at_ms: span_milliseconds(happening.at),
        world: side.letter().to_owned(),
        sentence: happening.sentence.clone(),
        importance: ImportanceLabel::from(&happening.importance),
        mark: happening.landmark.as_ref().map(LandmarkLabel::from),
        in_the_other_ms: comparison.like(*side, happening).map(|like| span_milliseconds(like.at)),
    };
    (all.iter().take(DIFFERENCES_LIMIT).map(report).collect(), more)
}

impl WorldReport {
    fn new(comparison: &Comparison, side: Side) -> Self {
        let world = comparison.world(side);
        let session = world.session();
        let situation = comparison.situation_at_end(side).cloned().unwrap_or_else(|| comparison.situation(side));
        Self {
            name: world.name().to_owned(),
            scenario: session.scenario().slug().to_owned(),
            title: session.scenario().title().to_owned(),
            seed: session.seed(),
            settings: session.scenario().overrides.iter().map(ToString::to_string).collect(),
            events: session.events().len(),
            trace_hash: session.trace_hash(),
            skipped_commands: world.skipped(),
            situation: SituationReport::from(&situation),
        }
    }
}

impl From<&Situation> for SituationReport {
    fn from(situation: &Situation) -> Self {
        let Situation { mood, verdict, sentence, detail } = situation.clone();
        Self { mood: MoodLabel::from(&mood), verdict, sentence, detail }
    }
}

impl From<&Shared> for SharedReport {
    fn from(shared: &Shared) -> Self {
        let Shared { what, detail } = shared.clone();
        Self { what, detail }
    }
}

impl From<&Contrast> for ContrastReport {
    fn from(contrast: &Contrast) -> Self {
        let Contrast { key, a, b } = contrast.clone();
        Self { key, a, b }
    }
}

impl From<&FirstDifference> for FirstDifferenceReport {
    fn from(first: &FirstDifference) -> Self {
        let parting = |parting: &Parting| PartingReport {
            at_ms: span_milliseconds(parting.at),
            sentence: parting.sentence.clone(),
        };
        Self { at_ms: span_milliseconds(first.at), a: first.a.as_ref().map(parting), b: first.b.as_ref().map(parting) }
    }
}

impl From<&OutcomeRow> for OutcomeReport {
    fn from(row: &OutcomeRow) -> Self {
        let unit = match row.a {
            Measure::Span(_) | Measure::Percentile(_) => 1_000.0,
            _ => 1.0,
        };
        #[expect(clippy::cast_precision_loss, reason = "the counts of a run are far below 2^53")]
        let delta = row.a.delta(row.b).map(|delta| delta as f64 / unit);
        Self {
            key: row.key.to_owned(),
            label: row.label.clone(),
            a: MeasureReport::from(row.a),
            b: MeasureReport::from(row.b),
            delta,
            delta_text: row.delta_shown(),
            judgement: JudgementLabel::from(&row.judgement),
        }
    }
}

impl From<Measure> for MeasureReport {
    #[expect(clippy::cast_precision_loss, reason = "the counts of a run are far below 2^53")]
    fn from(measure: Measure) -> Self {
        let (value, of, unit) = match measure {
            Measure::Count(count) => (Some(count as f64), None, ""),
            Measure::Of(part, whole) => (Some(part as f64), Some(whole as f64), ""),
            Measure::Span(span) | Measure::Percentile(span) => (Some(span_milliseconds(span)), None, "ms"),
            Measure::Bytes(bytes) => (Some(bytes as f64), None, "bytes"),
            Measure::Never | Measure::Missing => (None, None, ""),
        };
        Self { value, of, unit: unit.to_owned(), text: measure.shown() }
    }
}
