//! A file's row. It is drawn again only when that file has changed.

use replicarium_engine::text::{listed, visible};
use replicarium_engine::world::Command;
use replicarium_stage::style::Icon;
use web_sys::Element;
use yew::prelude::*;

use super::contents::hue;
use super::row_props::Props;
use super::stepper::Stepper;
use super::{DRAGGED_COPY, MEANT, cell};
use crate::grid::row::Status;
use crate::trial::Trial;

/// A name with more characters gets smaller type and a second line.
const SHORT_NAME: usize = 12;

/// What a trial would do to a file.
#[derive(Clone, Copy)]
enum TrialVerdict {
    Restorable,
    Lost,
    Outdated,
    Survives,
    Open,
}

impl TrialVerdict {
    fn new(name: &String, trial: &Trial) -> Self {
        let lists = [
            (&trial.restorable, Self::Restorable),
            (&trial.lost, Self::Lost),
            (&trial.outdated, Self::Outdated),
            (&trial.surviving, Self::Survives),
        ];
        lists.into_iter().find(|(names, _)| names.contains(name)).map_or(Self::Open, |(_, verdict)| verdict)
    }
}

#[function_component]
pub(super) fn FileRowView(props: &Props) -> Html {
    let row = &props.row;
    let is_dragging = use_state_eq(|| false);
    let element = use_node_ref();
    use_effect_with((element.clone(), props.watched_at), |(element, watched_at)| {
        watched_at.and_then(|_| reveal(&element.cast()?));
    });
    let in_trial =
        props.trial.as_ref().map(|trial| TrialVerdict::new(&row.name, trial)).filter(|_| row.status != Status::Deleted);
    let ondragstart = {
        let is_dragging = is_dragging.clone();
        move |event: DragEvent| {
            // Some browsers start no drag without data.
            event.data_transfer().and_then(|data| data.set_data(DRAGGED_COPY, "copy").ok());
            is_dragging.set(true);
        }
    };
    let cells: Html = row.cells.iter().map(|one| cell::on_server(props, one, *is_dragging)).collect();
    let class = classes!(
        "table-row",
        hue(row.file),
        is_dragging.then_some("is-dragging"),
        row.has_survived.then_some("has-survived"),
        matches!(in_trial, Some(TrialVerdict::Restorable | TrialVerdict::Lost | TrialVerdict::Outdated))
            .then_some("would-be-lost")
    );
    html! {
        <div {class} ref={element} role="row" {ondragstart} ondragend={move |_| is_dragging.set(false)}>
            <div class="table-file">
                { header(props, in_trial) }
                if props.has_count { { count(props) } }
            </div>
            <>{ cells }</>
            if props.has_backup_column { { cell::in_backup(props) } }
        </div>
    }
}

fn header(props: &Props, in_trial: Option<TrialVerdict>) -> Html {
    let Props { row, request, names, meant, .. } = props;
    let name = visible(&row.name).to_string();
    let holders: Vec<String> = row.holders.iter().map(|server| names.label(*server)).collect();
    let icon = if row.status == Status::Lost { Icon::FileX } else { Icon::FileText };
    let content = html! {
        <>
            { icon.draw() }
            <b dir="auto" translate="no" class={(name.chars().count() > SHORT_NAME).then_some("is-long")}>{ name.clone() }</b>
            { tally(props, in_trial) }
            if !holders.is_empty() && in_trial.is_none() { <span class="unseen">{ format!("stored on {}", listed(&holders)) }</span> }
        </>
    };
    let id = format!("file-{name}");
    let class = classes!("table-name", (row.status == Status::Lost).then_some("is-lost"));
    let Some(request) = request else {
        return html! { <div role="rowheader" tabindex="-1"><div {class} data-testid={id}>{ content }</div></div> };
    };
    let is_meant = matches!(meant, Some(Command::Delete { file }) if *file == row.name);
    let onclick = row.request_of_name().map(|open| request.reform(move |_| open.clone()));
    html! {
        <div role="rowheader">
            <button type="button" tabindex="-1" class={classes!(class, is_meant.then_some(MEANT))} aria-haspopup="dialog" data-testid={id} {onclick}>{ content }</button>
        </div>
    }
}

fn count(Props { row, request, .. }: &Props) -> Html {
    let name = visible(&row.name).to_string();
    let subject = format!("copies of {name}");
    Stepper { subject, id: &name, value: row.wanted_label(), fewer: row.fewer().into(), more: row.more().into() }
        .draw_in_grid(request.as_ref())
}

/// The row's result. During a trial, that is what would become of the file.
fn tally(Props { row, names, .. }: &Props, in_trial: Option<TrialVerdict>) -> Html {
    let say = |class: &'static str, text: String| {
        html! { <small {class} data-testid={format!("tally-{}", visible(&row.name))}>{ text }</small> }
    };
    let tone = match row.status {
        Status::Safe if row.corrupt_copies() > 0 => "risk",
        Status::Safe if row.unfinished_change().is_none() => "safe",
        Status::Unavailable if row.has_survived && row.holders.len() > 1 => "safe",
        Status::Safe | Status::BeingWritten | Status::Deleted => "quiet",
        Status::AtRisk | Status::Unavailable | Status::NotAcknowledged => "risk",
        Status::NotStored | Status::WriteLost | Status::Lost => "bad",
    };
    match in_trial {
        Some(TrialVerdict::Restorable) => say("bad", "would need a restore".to_owned()),
        Some(TrialVerdict::Lost) => say("bad", "would be lost".to_owned()),
        Some(TrialVerdict::Outdated) => say("bad", "would lose a write".to_owned()),
        Some(TrialVerdict::Survives) => say("safe", "would survive".to_owned()),
        Some(TrialVerdict::Open) if row.exists() => say("quiet", "under attack".to_owned()),
        Some(TrialVerdict::Open) | None => say(tone, names.apply(row.verdict())),
    }
}

/// Scrolls only the table, since a figure must not move the page around it.
fn reveal(row: &Element) -> Option<()> {
    let grid = row.closest(".table").ok()??;
    let part = |selector| Some(grid.query_selector(selector).ok()??.get_bounding_client_rect());
    let top = part(".table-head")?.bottom();
    let bottom = grid.get_bounding_client_rect().bottom() - part(".table-notes")?.height();
    let place = row.last_element_child()?.get_bounding_client_rect();
    let below = (place.bottom() - bottom).max(0.0).ceil();
    grid.scroll_by_with_x_and_y(0.0, below.min(place.top() - top));
    Some(())
}
