//! The clients' operations as bars in time. It sets no `style` attributes, so a content security policy allows it.

use replicarium_consistency::Answer;
use replicarium_consistency::picture::{Bar, Picture, Row, Status};
use yew::prelude::*;

/// The style sheet, for a shadow tree. The lab's page includes the same file.
pub const STYLES: &str = include_str!("history.css");

/// The height of a bar with its label, in pixels.
const LANE: usize = 36;

/// The verdict in a few words and one sentence.
pub fn verdict(picture: &Picture) -> Html {
    let has_dots = picture.rows.iter().flat_map(|row| &row.bars).any(|bar| bar.point.is_some());
    let (class, words, sentence) = match picture.answer {
        Answer::Yes => ("yes", "Linearizable.", if has_dots { "The numbered dots show a valid order." } else { "" }),
        Answer::No => ("no", "Not linearizable.", picture.sentence.as_str()),
        Answer::Unknown => ("unknown", "Unknown.", picture.sentence.as_str()),
    };
    html! { <><b class={classes!("history-answer", class)} data-testid="history-answer" data-answer={class}>{ words }</b>{ " " }{ sentence }</> }
}

/// The bars. `select` gets the time of a bar that is clicked. Without `is_judged`, nothing shows the verdict.
pub fn bars(picture: &Picture, is_judged: bool, select: Option<&Callback<u64>>) -> Html {
    let row = |row: &Row| {
        html! {
            <div class="history-row" role="group" aria-label={row.client.clone()}>
                <b aria-hidden="true">{ row.client.clone() }</b>
                <svg height={(row.lanes * LANE).to_string()}>{ for row.bars.iter().map(|one| bar(one, is_judged, select)) }</svg>
            </div>
        }
    };
    html! { <div class="history" data-testid="history">{ for picture.rows.iter().map(row) }</div> }
}

fn bar(bar: &Bar, is_judged: bool, select: Option<&Callback<u64>>) -> Html {
    let percent = |share: f32| format!("{:.2}%", share * 100.0);
    let top = |offset: usize| (bar.lane * LANE + offset).to_string();
    let is_blamed = is_judged && bar.blamed;
    let point = if is_judged { bar.point } else { None };
    let time = bar.time;
    let status = match bar.status {
        Status::Failed => Some("failed"),
        Status::Unknown => Some("unknown"),
        _ => None,
    };
    let label = format!("{}{}", if is_blamed { "✕ " } else { "" }, bar.label);
    let place = point.map_or_default(|point| format!(", number {} in the order", point.number));
    let description = format!("{label}: {}{place}", bar.description);
    let onclick = select.map(|select| select.reform(move |_: MouseEvent| time));
    let onkeydown = select.cloned().map(|select| {
        Callback::from(move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                select.emit(time);
            }
        })
    });
    let x = percent(bar.start);
    let width = percent((bar.end - bar.start).max(0.01));
    // The labels of short bars are centred, so that they keep the bars' spacing.
    let is_short = bar.end - bar.start < 0.15;
    let (label_x, anchor) =
        if is_short { (percent(bar.start.midpoint(bar.end)), "middle") } else { (x.clone(), "start") };
    html! {
        <g class={classes!("history-bar", status, is_blamed.then_some("blamed"))} role={if select.is_some() { "button" } else { "img" }}
            tabindex={select.map(|_| "0")} aria-label={description} {onclick} {onkeydown}>
            <rect class="target" x={x.clone()} y={top(2)} width={width.clone()} height="33" />
            <text x={label_x} y={top(14)} text-anchor={anchor}>{ label }</text>
            <rect class="span" {x} y={top(20)} {width} height="12" rx="4" />
            if let Some(point) = point {
                <circle cx={percent(point.position)} cy={top(26)} r="8" />
                <text class="number" x={percent(point.position)} y={top(30)} text-anchor="middle" aria-hidden="true">{ point.number.to_string() }</text>
            }
        </g>
    }
}
