//! Draws the strip, below that of an earlier run. All lengths are percentages, so it needs no measuring.

use replicarium_engine::replication::counted;
use yew::prelude::*;

use super::layout::{Bar, Scale};
use super::{Comparison, LANES_LIMIT, Outage, Request, State, Strip};
use crate::geometry::number;
use crate::progress::{self, percent};
use crate::words::{duration, operation_noun, safe_width};

/// The sizes must match `strip.css`.
const TYPE_SIZE: f64 = 11.0;
const LANE_EMS: f64 = 1.15;
/// The least widths of a strip at that type size, each with the class of the labels that need it.
const WIDTHS: [(f64, &str); 3] = [(300.0, ""), (560.0, "from-medium"), (790.0, "from-wide")];
/// The share of the width that even the quickest request gets.
const SHORTEST_BAR: f64 = 0.006;

const PENDING: &str = "pending";

/// The class of the present run's strip.
const PRESENT: &str = "requests";

/// The strips of a run and of the run before it. Nothing if neither has a request.
pub fn draw(present: Option<&Strip>, comparison: &Comparison) -> Html {
    let Comparison { title, planned, earlier } = comparison;
    // Below an earlier strip, the new one keeps its place from the start.
    let Some(measure) = planned.as_ref().or(present).filter(|_| present.is_some() || earlier.is_some()) else {
        return Html::default();
    };
    let strips: Vec<&Strip> =
        [present, planned.as_ref(), earlier.as_ref().map(|run| &run.strip)].into_iter().flatten().collect();
    let scale = Scale::from_strips(&strips);
    let usual_title = || if measure.is_complete { "The client's requests" } else { "The latest requests" }.to_owned();
    let title = match earlier {
        Some(_) => titled("Now", title.as_deref()),
        None => title.clone().unwrap_or_else(usual_title),
    };
    let own = strips.iter().take(usize::from(present.is_some()) + usize::from(planned.is_some()));
    let rows = own.map(|strip| rows(strip, scale)).max().unwrap_or(0);
    // The number of a workload's lanes changes all the time.
    let rows = if measure.is_complete { rows } else { LANES_LIMIT + 1 };
    html! {
        <div class="request-strips">
            if let Some(run) = earlier {
                { Frame { title: titled("Before", run.title.as_deref()), id: "earlier-requests", rows: self::rows(&run.strip, scale), scale }.draw(Some(&run.strip)) }
            }
            { Frame { title, id: PRESENT, rows, scale }.draw(present) }
        </div>
    }
}

fn titled(when: &str, title: Option<&str>) -> String {
    title.map_or_else(|| when.to_owned(), |title| format!("{when}: {title}"))
}

/// The lanes, and a row for the outages.
fn rows(strip: &Strip, scale: Scale) -> usize {
    scale.lanes(strip) + usize::from(!strip.outages.is_empty())
}

struct Frame {
    title: String,
    id: &'static str,
    rows: usize,
    scale: Scale,
}

impl Frame {
    fn draw(&self, strip: Option<&Strip>) -> Html {
        let content = strip.map(|strip| {
            html! {
                <>
                    <g>{ for strip.outages.iter().map(|outage| self.outage(strip, *outage)) }</g>
                    <g>{ for self.scale.bars(strip).iter().map(|bar| self.bar(strip, bar)) }</g>
                </>
            }
        });
        let label = format!("{}. {}", self.title, strip.map_or_else(|| "No request yet.".to_owned(), description));
        html! {
            <div class={classes!("request-strip", self.id, strip.is_some_and(|strip| !strip.is_complete).then_some("is-dense"))} role="img" aria-label={label} data-testid={self.id}>
                <small><b>{ self.title.clone() }</b><span>{ strip.and_then(waits).map(|waits| format!("answers in {waits}")) }</span></small>
                <svg height={format!("{:.2}em", LANE_EMS * number(self.rows))}>{ content }</svg>
            </div>
        }
    }

    /// The height at this share of a row.
    fn y(&self, row: usize, share: f64) -> String {
        percent((number(row) + share) / number(self.rows))
    }

    fn outage(&self, strip: &Strip, Outage { start, end, is_over, .. }: Outage) -> Html {
        let left = self.scale.position(strip, start.max(strip.requests[0].start));
        let right = self.scale.position(strip, end.min(strip.end()));
        let text = format!("outage: {}{}", duration(end.since(start)), if is_over { "" } else { " so far" });
        let (x, anchor) = if left < 0.55 { (left, "start") } else { (right, "end") };
        html! {
            <g class="outage">
                <rect x={percent(left)} width={percent(right - left)} height="100%" />
                <text x={percent(x)} y={self.y(self.rows - 1, 0.8)} text-anchor={anchor}>{ text }</text>
            </g>
        }
    }

    fn bar(&self, strip: &Strip, bar: &Bar<'_>) -> Html {
        let request = bar.request;
        let x = percent(bar.left);
        let y = self.y(bar.lane, 0.06);
        let height = self.y(0, 0.88);
        let baseline = self.y(bar.lane, 0.8);
        let (class, mark, fault) = match request.state {
            State::Waiting => {
                // An earlier run has stopped, so its bars no longer grow.
                let growing =
                    (self.id == PRESENT).then(|| progress::filling(&(request.start..request.start + self.scale.width)));
                let filled =
                    growing.unwrap_or_else(|| html! { <rect width={percent(bar.right - bar.left)} height="100%" /> });
                let is_label_inside = width_class(PENDING, bar.right - bar.left) == Some("");
                let label_x = if is_label_inside { bar.left } else { bar.right };
                return html! {
                    <g class="is-waiting">
                        <svg {x} {y} width="100%" {height}>{ filled }</svg>
                        // Under a workload, the bars are too close for a label.
                        if strip.is_complete { <text x={percent(label_x)} y={baseline} dx="3">{ PENDING }</text> }
                    </g>
                };
            }
            State::Succeeded => ("is-good", "✓", None),
            State::Wrong(word) | State::Failed(word) => ("is-bad", "✗", Some(word.to_owned())),
        };
        let length = (bar.right - bar.left).max(SHORTEST_BAR);
        let wait = duration(request.wait());
        let is_wait_inside = width_class(&wait, length) == Some("");
        let outside = [strip.subject(request), request.server.clone(), (!is_wait_inside).then(|| wait.clone()), fault];
        let words = fitting(mark, outside.into_iter().flatten(), bar.limit - bar.left - length);
        html! {
            <g {class}>
                <rect x={x.clone()} {y} width={percent(length)} {height} rx="2" />
                if is_wait_inside { <text {x} y={baseline.clone()} dx="3">{ wait }</text> }
                <text x={percent(bar.left + length)} y={baseline} dx="1"><tspan class="mark">{ mark }</tspan>{ words }</text>
            </g>
        }
    }
}

/// The class that hides a text where it has less than this share of the strip. None if it never fits.
fn width_class(text: &str, share: f64) -> Option<&'static str> {
    let needed = safe_width(text, TYPE_SIZE) + 3.0;
    WIDTHS.into_iter().find(|(width, _)| needed <= width * share).map(|(_, class)| class)
}

/// The words after a mark. A narrow strip has only the first of them.
fn fitting(mark: &str, words: impl Iterator<Item = String>, share: f64) -> Html {
    let mut line = mark.to_owned();
    let spans = words.enumerate().map_while(|(index, word)| {
        let word = format!("{}{word}", if index == 0 { "\u{a0}" } else { ",\u{a0}" });
        line.push_str(&word.replace('\u{a0}', " "));
        let class = width_class(&line, share)?;
        Some(html! { <tspan {class}>{ word }</tspan> })
    });
    spans.collect()
}

/// The shortest and the longest wait for an answer.
fn waits(strip: &Strip) -> Option<String> {
    let all = || strip.requests.iter().filter(|request| request.is_answered()).map(Request::wait);
    let least = duration(all().min()?);
    let most = duration(all().max()?);
    Some(if least == most { least } else { format!("{least} to {most}") })
}

/// A strip in a few sentences.
pub(super) fn description(strip: &Strip) -> String {
    let requests = &strip.requests;
    let first = requests[0].kind;
    let noun = if requests.iter().all(|request| request.kind == first) { operation_noun(first) } else { "request" };
    let count = |is_it: fn(&State) -> bool, words: &str| {
        let count = requests.iter().filter(|request| is_it(&request.state)).count();
        (count > 0).then(|| format!("{count} {words}"))
    };
    let counts = [
        count(|state| *state == State::Succeeded, "succeeded"),
        count(|state| matches!(state, State::Wrong(_)), "got a wrong result"),
        count(|state| matches!(state, State::Failed(_)), "failed"),
        count(|state| *state == State::Waiting, "still waiting"),
    ];
    let counts: Vec<String> = counts.into_iter().flatten().collect();
    let mut sentences = vec![format!("{}: {}.", counted(requests.len() as u64, noun), counts.join(", "))];
    sentences.extend(waits(strip).map(|waits| format!("An answer took {waits}.")));
    sentences.extend(strip.outage_sentences());
    sentences.join(" ")
}
