//! The track: a run's time span with its epochs and events, at a scale that is stable during playback.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Importance;
use yew::prelude::*;

use crate::labels::{self, Shared};
use crate::names;
use crate::time::log;
use crate::time::timeline::Track;

/// The shortest track.
const SHORTEST: Span = Span::from_millis(200);

/// The minimum width of a band with an epoch label, in percent of the track.
const LABELLED_PERCENT: f64 = 7.0;

/// The minimum distance between two marks of the same kind, in percent of the track.
const APART_PERCENT: f64 = 1.8;

/// The time range that a track covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Scale {
    /// The time at its left end, which is the visible clock's 0.
    pub(crate) start: Time,
    /// The duration that the track spans.
    pub(crate) room: Span,
}

impl Scale {
    /// The smallest round scale that fits the run. It changes only a few times per run, so that positions don't move
    /// under the pointer.
    pub(crate) fn new(start: Time, end: Time) -> Self {
        let reached = end.since(start).as_micros();
        let mut room = SHORTEST.as_micros();
        // 200 ms, 500 ms, 1 s, 2 s, 5 s, and so on.
        while room < reached {
            let leading = room / 10_u64.pow(room.ilog10());
            room = if leading == 2 { room / 2 * 5 } else { room * 2 };
        }
        Self { start, room: Span::from_micros(room) }
    }

    /// The position of a time on the track, in percent.
    pub(crate) fn percent(self, at: Time) -> f64 {
        let passed = at.since(self.start).as_micros().min(self.room.as_micros());
        // Microseconds of a session fit a float exactly.
        #[allow(clippy::cast_precision_loss)]
        let share = passed as f64 / self.room.as_micros() as f64;
        share * 100.0
    }

    /// The time at the track's right end.
    pub(crate) fn max(self) -> Time {
        self.start + self.room
    }

    /// Round times that divide the track into four or five parts, excluding its ends.
    pub(crate) fn ticks(self) -> Vec<Time> {
        let room = self.room.as_micros();
        let parts = if room / 10_u64.pow(room.ilog10()) == 2 { 4 } else { 5 };
        (1..parts).map(|part| self.start + Span::from_micros(room / parts * part)).collect()
    }
}

/// Draws a track's epochs, marks and elapsed part. They are hidden from screen readers, which use the log instead.
pub(crate) fn draw(track: &Shared<Track>, scale: Scale, begin: Time, end: Time) -> Html {
    let left = scale.percent(begin);
    let right = scale.percent(end);
    let bands = track.bands.iter().enumerate().map(|(index, band)| {
        let from = scale.percent(band.from.max(begin));
        let next = track.bands.get(index + 1).map(|next| scale.percent(next.from.max(begin)));
        let to = next.unwrap_or(right);
        let edge = next.unwrap_or(100.0);
        let class = if index % 2 == 0 { "band" } else { "band odd" };
        html! {
            <div key={band.epoch.to_string()} {class} style={format!("left:{from:.2}%;width:{:.2}%", (edge - from).max(0.0))}>
                if to - from > LABELLED_PERCENT {
                    <span key="label" class="instrument">{ format!("{} {}", band.word, band.epoch) }</span>
                }
            </div>
        }
    });
    // Clip the part that grows with every frame, because changing its width would trigger a layout.
    let reached = format!("clip-path:inset(0 {:.2}% 0 {left:.2}% round 4px)", 100.0 - right);
    html! {
        <>
            <i key="written" class="written" aria-hidden="true" style={reached.clone()}></i>
            <div key="bands" class="bands" aria-hidden="true" style={reached}>{ for bands }</div>
            <div key="marks" class="marks" aria-hidden="true"><Marks track={track.clone()} {scale} {begin} /></div>
        </>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct MarksProps {
    track: Shared<Track>,
    scale: Scale,
    begin: Time,
}

/// The marks, as a component so that they are rendered again only when they change.
#[component]
fn Marks(MarksProps { track, scale, begin }: &MarksProps) -> Html {
    let is_shown = |importance: Importance| importance != Importance::Routine;
    let marks = track.marks.iter().filter(|mark| is_shown(mark.importance) && mark.at >= *begin);
    // Of overlapping marks of the same kind, draw only the first.
    let mut last: Vec<(&str, f64)> = Vec::new();
    let marks = marks.filter(|mark| {
        let class = log::tone(mark.importance).0;
        let at = scale.percent(mark.at);
        let same = last.iter_mut().find(|(other, _)| *other == class);
        match same {
            Some((_, before)) if at - *before < APART_PERCENT => return false,
            Some((_, before)) => *before = at,
            None => last.push((class, at)),
        }
        true
    });
    let marks = marks.map(|mark| {
        let (class, _) = log::tone(mark.importance);
        let title = format!("{}: {}", labels::clock(mark.at, scale.start), mark.sentence);
        html! {
            <i key={mark.id.0.to_string()} class={classes!("mark", class)} style={format!("left:{:.2}%", scale.percent(mark.at))} {title}></i>
        }
    });
    names::shown(html! { <>{ for marks }</> })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scale_changes_in_steps_that_are_round() {
        let start = Time::from_micros(400_000);
        let room = |milliseconds: u64| Scale::new(start, start + Span::from_millis(milliseconds)).room;
        let expected =
            [(0, 200), (200, 200), (201, 500), (501, 1_000), (1_100, 2_000), (2_001, 5_000), (33_200, 50_000)];
        for (reached, room_ms) in expected {
            assert_eq!(room(reached), Span::from_millis(room_ms), "{reached} ms");
        }
    }

    #[test]
    fn ticks_are_at_round_times_within_the_track() {
        let scale = Scale::new(Time::from_micros(400_000), Time::from_micros(2_300_000));
        let ticks: Vec<u64> = scale.ticks().iter().map(|tick| tick.since(scale.start).as_micros()).collect();
        assert_eq!(ticks, [500_000, 1_000_000, 1_500_000]);
        assert!((scale.percent(scale.max()) - 100.0).abs() < f64::EPSILON);
    }
}
