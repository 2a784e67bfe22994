//! Copies per file over time, as one small step chart for each file.

use std::fmt::Write as _;

use replicarium_engine::check::CopiesOverTime;
use replicarium_engine::replication::Description;
use replicarium_engine::sim::{FileId, Time};
use yew::prelude::*;

use super::Figures;
use crate::labels;

/// The size of a chart's `viewBox`. The style sheet sets its size on screen.
const WIDTH: u64 = 1_000;
const HEIGHT: u64 = 100;
/// The minimum time span of a chart, so that the first few samples don't fill it.
const MICROS_MINIMUM: u64 = 200_000;

/// The number of copies of one file over time.
#[derive(Debug, PartialEq, Eq)]
struct Curve {
    file: FileId,
    points: Vec<(Time, u16)>,
}

impl Curve {
    fn new(series: &CopiesOverTime, index: usize, file: FileId) -> Self {
        let points = series.points.iter().filter_map(|point| Some((point.at, *point.counts.get(index)?))).collect();
        Self { file, points }
    }

    /// The chart's path. It stays level until the next sample instead of interpolating.
    fn path(&self, from: Time, until: Time, most: u16) -> String {
        let whole = until.since(from).as_micros().max(MICROS_MINIMUM);
        let x = |at: Time| at.since(from).as_micros().min(whole) * WIDTH / whole;
        let y = |count: u16| HEIGHT - u64::from(count) * HEIGHT / u64::from(most.max(1));
        let mut path = String::new();
        let mut before = None;
        for (at, count) in &self.points {
            // Writing to a string can't fail.
            let _ = match before {
                None => write!(path, "M{} {}", x(*at), y(*count)),
                Some(before) if before == *count => Ok(()),
                Some(_) => write!(path, "H{}V{}", x(*at), y(*count)),
            };
            before = Some(*count);
        }
        if before.is_some() {
            let _ = write!(path, "H{}", x(until));
        }
        path
    }

    /// The chart's description for screen readers.
    fn words(&self, name: &str, protocol: Description) -> String {
        let (Some((start, first)), Some((_, last))) = (self.points.first(), self.points.last()) else {
            return format!("{name}: not sampled yet");
        };
        let copies =
            |count: u16| labels::reword(&format!("{count} {}", if count == 1 { "copy" } else { "copies" }), protocol);
        let mut words = format!("{name}: {} at the start", copies(*first));
        if let Some((at, fewest)) = self.points.iter().min_by_key(|(_, count)| *count)
            && (fewest < first || fewest < last)
        {
            // The first sample is taken at 0 on the visible clock.
            let at = crate::labels::clock(*at, *start);
            let _ = write!(words, ", a minimum of {} at {at}", copies(*fewest));
        }
        let _ = write!(words, ", {} at the end", copies(*last));
        words
    }
}

/// Draws the charts, one row for each file.
pub(super) fn charts(figures: &Figures) -> Html {
    let series = &figures.metrics.copies;
    let most = series.points.iter().flat_map(|point| point.counts.iter().copied()).max().unwrap_or(0);
    let rows = series.files.iter().enumerate().map(|(index, file)| {
        let curve = Curve::new(series, index, *file);
        let name = figures.names.get(index).cloned().unwrap_or_default();
        let path = curve.path(figures.metrics.from, figures.metrics.until, most);
        let last = curve.points.last().map_or_else(|| "–".to_owned(), |(_, count)| count.to_string());
        html! {
            <li key={name.clone()} style={labels::hue_style(curve.file)} data-testid={format!("copies-{name}")} data-last={last.clone()}>
                <span class="swatch"></span>
                <span class="rowname" title={name.clone()}>{ labels::fit(&name, 14) }</span>
                <svg viewBox={format!("0 0 {WIDTH} {HEIGHT}")} preserveAspectRatio="none" role="img" aria-label={curve.words(&name, figures.protocol)}>
                    <path class="floor" d={format!("M0 {HEIGHT}H{WIDTH}")} />
                    <path class="curve" d={path} />
                </svg>
                <b class="last" aria-hidden="true">{ last }</b>
            </li>
        }
    });
    html! { <ul class="copies-chart">{ for rows }</ul> }
}

/// A note on how the charts were sampled.
pub(super) fn note(series: &CopiesOverTime) -> String {
    match series.points.last() {
        None => "Not sampled yet.".to_owned(),
        Some(_) if series.files.is_empty() => "No files yet.".to_owned(),
        Some(last) => {
            let start = series.points.first().map_or(last.at, |first| first.at);
            let at = labels::clock(last.at, start);
            format!("Sampled every {} ms, most recently at {at}.", series.interval.as_micros() / 1_000)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn curve(counts: &[u16]) -> Curve {
        let points = (0..).step_by(50).map(Time::from_millis).zip(counts.iter().copied()).collect();
        Curve { file: FileId(1), points }
    }

    #[test]
    fn a_chart_is_level_between_two_samples() {
        let path = curve(&[3, 3, 0, 3]).path(Time::ZERO, Time::from_millis(200), 3);
        assert_eq!(path, "M0 0H500V100H750V0H1000");
    }

    #[test]
    fn the_description_gives_the_first_lowest_and_last_count() {
        let protocol = replicarium_engine::replication::Policy::default().description();
        assert_eq!(
            curve(&[3, 3, 1, 2]).words("a.txt", protocol),
            "a.txt: 3 copies at the start, a minimum of 1 copy at 0.100 s, 2 copies at the end"
        );
        assert_eq!(curve(&[3, 3]).words("a.txt", protocol), "a.txt: 3 copies at the start, 3 copies at the end");
        assert_eq!(curve(&[]).words("a.txt", protocol), "a.txt: not sampled yet");
    }
}
