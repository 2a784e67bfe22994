//! The clock shared by both runs: the controls, a track for each run, and one cursor.

use replicarium_engine::replication::Roles;
use replicarium_engine::sim::{Span, Time};
use replicarium_session::analysis::{Comparison, Landmark, Side};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::letter;
use super::{Move, class};
use crate::act::{Act, PlaybackAct};
use crate::labels::{self, Shared};
use crate::time::track::Scale;
use crate::time::transport::{back_and_play, icon, speeds};

/// The limit on marks for successful operations per track. Beyond it, they are thinned out evenly.
const MARKS_LIMIT: usize = 240;
/// The minimum width of a band with an epoch label, in percent of the track.
const LABELLED_PERCENT: f64 = 8.0;
/// The space that a label needs on a phone, where it is also hidden if it would overlap a mark.
const CROWDED_PERCENT: f64 = 17.0;

/// The kinds of mark, in the order of the legend.
const LEGEND: [Landmark; 7] = [
    Landmark::ToldOk,
    Landmark::Unknown,
    Landmark::Refused,
    Landmark::Fault,
    Landmark::Loss,
    Landmark::NewPrimary,
    Landmark::Restart,
];

/// A mark's CSS class and legend text.
fn mark_style(landmark: Landmark) -> (&'static str, &'static str) {
    match landmark {
        Landmark::ToldOk => ("ok", "succeeded"),
        Landmark::Unknown => ("unknown", "outcome unknown"),
        Landmark::Refused => ("refused", "refused"),
        Landmark::Fault => ("fault", "fault"),
        Landmark::Loss => ("loss", "acknowledged write lost"),
        Landmark::NewPrimary => ("primary", "new"),
        Landmark::Restart => ("back", "recovered"),
    }
}

#[derive(Clone, Debug, PartialEq)]
struct ClockMark {
    /// Its index among the run's notable events.
    place: usize,
    at: Span,
    landmark: Landmark,
    title: String,
    /// The index of the matching event in the other run.
    counterpart: Option<usize>,
    is_difference: bool,
}

/// One run's track.
#[derive(Clone, Debug, Default, PartialEq)]
struct Lane {
    marks: Vec<ClockMark>,
    epochs: Vec<(Span, u64)>,
    roles: Option<Roles>,
}

/// Both tracks.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Lanes {
    of: [Lane; 2],
    length: Span,
    first: Option<Span>,
}

impl Lanes {
    /// What the legend calls a mark; none for a new leader if neither run has leaders.
    fn legend(&self, landmark: Landmark) -> Option<String> {
        let (_, what) = mark_style(landmark);
        if landmark != Landmark::NewPrimary {
            return Some(what.to_owned());
        }
        let mut leaders: Vec<&str> = self.of.iter().filter_map(|lane| Some(lane.roles?.leader)).collect();
        leaders.dedup();
        (!leaders.is_empty()).then(|| format!("{what} {}", leaders.join(" or ")))
    }

    pub(crate) fn from_comparison(comparison: &Comparison) -> Self {
        Self {
            of: Side::BOTH.map(|side| lane(comparison, side)),
            length: comparison.length(),
            first: comparison.first_difference().map(|first| first.at),
        }
    }
}

fn lane(comparison: &Comparison, side: Side) -> Lane {
    let events = comparison.told(side);
    let is_marked = |landmark: Landmark| landmark != Landmark::ToldOk;
    let ordinary = events.iter().filter(|happening| happening.landmark == Some(Landmark::ToldOk)).count();
    // Keep one in `every` of the successful operations.
    let every = ordinary / MARKS_LIMIT + 1;
    let mut seen = 0;
    let mut marks = Vec::new();
    for (place, happening) in events.iter().enumerate() {
        let Some(landmark) = happening.landmark else { continue };
        seen += usize::from(landmark == Landmark::ToldOk);
        if is_marked(landmark) || seen.is_multiple_of(every) {
            marks.push(ClockMark {
                place,
                at: happening.at,
                landmark,
                title: format!("{} {}", Time::ZERO + happening.at, happening.sentence),
                counterpart: comparison.place_of_like(side, happening),
                is_difference: comparison.is_difference(side, happening),
            });
        }
    }
    let roles = comparison.world(side).session().description().roles();
    Lane { marks, epochs: comparison.epochs(side).to_vec(), roles }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) lanes: Shared<Lanes>,
    pub(crate) now: Span,
    pub(crate) playing: bool,
    pub(crate) speed: usize,
    pub(crate) hovered: Option<(Side, usize)>,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn Clock(props: &Props) -> Html {
    html! {
        <>
            <div key="controls" class="transport" role="group" aria-label="Time">{ controls(props) }</div>
            <ul key="legend" class="mark-legend" aria-label="Timeline markers">
                { for LEGEND.into_iter().filter_map(|landmark| {
                    let (class, _) = mark_style(landmark);
                    let what = props.lanes.legend(landmark)?;
                    Some(html! { <li key={class}><i class={classes!("mark", class)} aria-hidden="true"></i>{ what }</li> })
                }) }
            </ul>
            <div key="tracks" class="two-tracks">{ tracks(props) }</div>
        </>
    }
}

fn controls(props: &Props) -> Html {
    let Props { now, playing, speed, act, .. } = props;
    let send = |make: fn() -> Act| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(make()))
    };
    html! {
        <>
            { back_and_play(*playing, act) }
            <button key="step" class="is-icon" aria-label="Step to the next event in either run" title="Step to the next event in either run (→)"
                data-testid="step" onclick={send(|| Act::Playback(PlaybackAct::Step))}>{ icon("M12 3v10M3 3l7 5-7 5z") }</button>
            <button key="next" class="is-icon" aria-label="Go to the next difference" title="Go to the next difference (N, or Shift+N for the previous one)"
                data-testid="next-difference" onclick={send(|| Act::Compare(Move::NextDifference))}>
                { icon("M3 3l6 5-6 5zM13 2v3M13 7v2M13 11v3") }
            </button>
            { speeds(*speed, act) }
            <span key="clock" class="clock" data-testid="clock" data-micros={now.as_micros().to_string()}>{ (Time::ZERO + *now).to_string() }</span>
        </>
    }
}

fn tracks(props: &Props) -> Html {
    let Props { lanes, now, hovered, act, .. } = props;
    let share = |at: Span| percent(at, lanes.length);
    let ticks = Scale::new(Time::ZERO, Time::ZERO + lanes.length).ticks();
    // Skip ticks that would overlap the label of the first difference or of the end.
    let is_free = |at: f64| at < 94.0 && lanes.first.is_none_or(|first| (share(first) - at).abs() > 11.0);
    let oninput = {
        let act = act.clone();
        Callback::from(move |event: InputEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            if let Ok(micros) = field.value().parse() {
                act.emit(Act::Compare(Move::To(Span::from_micros(micros))));
            }
        })
    };
    html! {
        <>
            <div key="ruler" class="cmp-ruler" aria-hidden="true">
                { for ticks.into_iter().map(|tick| tick.since(Time::ZERO)).filter(|tick| is_free(share(*tick))).map(|tick| html! {
                    <span key={tick.as_micros().to_string()} class={(share(tick) > 80.0).then_some("late")} style={format!("left:{:.3}%", share(tick))}>{ labels::tick(tick) }</span>
                }) }
                <span key="end" class="end">{ labels::tick(lanes.length) }</span>
                if let Some(first) = lanes.first {
                    <span key="first" class={classes!("flag", (share(first) > 70.0).then_some("left"))} style={format!("left:{:.3}%", share(first))}>
                        { format!("first difference · {}", Time::ZERO + first) }
                    </span>
                }
            </div>
            <div key="letters" class="letters" aria-hidden="true">{ letter(Side::A) }{ letter(Side::B) }</div>
            <div key="lanes" class="lanes">
                { for Side::BOTH.into_iter().zip(&lanes.of).map(|(side, lane)| draw(side, lane, props)) }
                if let Some(first) = lanes.first {
                    <i key="first" class="first-difference" style={format!("left:{:.3}%", share(first))} aria-hidden="true"></i>
                }
                <i key="cursor" class="cursor" style={format!("left:{:.3}%", share(*now))} aria-hidden="true"></i>
                <input key="seek" class="seek" type="range" aria-label="Time in both runs" aria-valuetext={(Time::ZERO + *now).to_string()}
                    data-testid="seek" min="0" max={lanes.length.as_micros().max(1).to_string()} step="1000" value={now.as_micros().to_string()} {oninput} />
                <div key="marks" class="cmp-marks" aria-hidden="true">
                    { for Side::BOTH.into_iter().zip(&lanes.of).map(|(side, lane)| marks(side, lane, lanes.length, *hovered, act)) }
                </div>
            </div>
        </>
    }
}

fn draw(side: Side, lane: &Lane, props: &Props) -> Html {
    let share = |at: Span| percent(at, props.lanes.length);
    let bands = lane.epochs.iter().enumerate().filter_map(|(index, (from, epoch))| {
        let word = lane.roles?.epoch;
        let left = share(*from);
        let right = lane.epochs.get(index + 1).map_or(100.0, |(next, _)| share(*next));
        let class = if index % 2 == 0 { "band" } else { "band odd" };
        // A loss near the start of the band would cover the label.
        let is_covered = lane.marks.iter().any(|mark| {
            mark.landmark == Landmark::Loss && (left - 1.0..left + LABELLED_PERCENT).contains(&share(mark.at))
        });
        // On a phone a label takes more of the track.
        let is_crowded = right - left < CROWDED_PERCENT
            || lane.marks.iter().any(|mark| (left..left + CROWDED_PERCENT).contains(&share(mark.at)));
        Some(html! {
            <div key={epoch.to_string()} {class} style={format!("left:{left:.3}%;width:{:.3}%", (right - left).max(0.0))}>
                if right - left > LABELLED_PERCENT && !is_covered { <span class={is_crowded.then_some("crowded")}>{ format!("{word} {epoch}") }</span> }
            </div>
        })
    });
    html! {
        <div key={class(side)} class={classes!("track", class(side))} aria-hidden="true">
            <i class="written"></i>
            <div class="bands">{ for bands }</div>
        </div>
    }
}

fn marks(side: Side, lane: &Lane, length: Span, hovered: Option<(Side, usize)>, act: &Callback<Act>) -> Html {
    let drawn = lane.marks.iter().map(|mark| {
        let (class, _) = mark_style(mark.landmark);
        let is_hovered = hovered == Some((side, mark.place));
        let is_counterpart =
            hovered.is_some_and(|(other, place)| other == side.other() && mark.counterpart == Some(place));
        let send = |what: Move| {
            let act = act.clone();
            Callback::from(move |_: MouseEvent| act.emit(Act::Compare(what.clone())))
        };
        let classes = classes!(
            "mark",
            class,
            mark.is_difference.then_some("different"),
            (is_hovered || is_counterpart).then_some("like")
        );
        html! {
            <i key={mark.place.to_string()} class={classes} title={mark.title.clone()} style={format!("left:{:.3}%", percent(mark.at, length))}
                onclick={send(Move::To(mark.at))} onmouseenter={send(Move::Hover(Some((side, mark.place))))} onmouseleave={send(Move::Hover(None))}></i>
        }
    });
    html! { <div key={class(side)} class={class(side)}>{ for drawn }</div> }
}

/// The position of a time on the tracks, in percent.
#[allow(clippy::cast_precision_loss)]
fn percent(at: Span, length: Span) -> f64 {
    // Microseconds of a run fit a float exactly.
    at.as_micros().min(length.as_micros()) as f64 / length.as_micros().max(1) as f64 * 100.0
}
