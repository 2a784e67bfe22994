//! The election timers and the logs of a ring.

use replicarium_engine::sim::Time;
use web_sys::Element;
use yew::prelude::*;

use super::placed::{data_box, set};
use crate::flight::ratio;
use crate::geometry::Rect;
use crate::layout::{WIDE_LOGS, log_text_height, number};
use crate::logs::{Cell, Logs};
use crate::scene::Scene;
use crate::words::{safe_width, text_width};

/// The column of terms, with the gaps around it.
const TERM_WIDTH: f64 = 34.0;
/// The column of names, if they are IDs.
const ID_WIDTH: f64 = 22.0;
/// The borders and gaps around an entry's text.
const ENTRY_PADDING: f64 = 8.0;
/// The width of the stage's own typeface, as a share of the safe width.
const TYPEFACE_SHARE: f64 = 0.88;

/// The width of the column of names.
fn name_width(logs: &Logs, area: Rect) -> f64 {
    let widest = logs.rows.iter().map(|row| text_width(&row.name)).fold(0.0, f64::max);
    if widest > text_width("S10") { (widest * 1.1).min(area.width * 0.3).ceil() } else { ID_WIDTH }
}

/// The width that is left for the entries.
fn entries_width(logs: &Logs, area: Rect) -> f64 {
    // Wide logs have a larger type.
    area.width - name_width(logs, area) - TERM_WIDTH.max(area.width * 0.11)
}

/// The height of a row of the logs, and the width of an entry.
fn cell(logs: &Logs, area: Rect) -> (f64, f64) {
    let rows = f64::from(u16::try_from(logs.rows.len().max(1)).unwrap_or(u16::MAX));
    let height = ((area.height - log_text_height(area.width)) / rows).floor().max(12.0);
    let width = (entries_width(logs, area) / number(logs.length().clamp(3, 8))).clamp(22.0, 170.0).floor();
    (height.min(width + 2.0), width)
}

fn type_size(logs: &Logs, area: Rect) -> f64 {
    let (height, width) = cell(logs, area);
    (height * 0.45).min(width * 0.16).clamp(11.0, 20.0).round()
}

/// Whether the last so many columns have room for their whole texts, if the others give way to the wide ones.
fn fits_whole(logs: &Logs, area: Rect, columns: usize) -> bool {
    let size = type_size(logs, area) * TYPEFACE_SHARE;
    let text = |cell: &Cell| if let Cell::Entry { summary, .. } = cell { safe_width(summary, size) } else { 0.0 };
    let widest =
        |index: usize| logs.rows.iter().map(|row| text(&row.cells[index])).fold(safe_width("term 1", size), f64::max);
    let needed: f64 = (0..logs.length()).rev().take(columns).map(|index| widest(index) + ENTRY_PADDING).sum();
    needed <= entries_width(logs, area)
}

pub(super) fn logs(logs: &Logs, area: Rect) -> Html {
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is a small count")]
    let columns = (entries_width(logs, area) / cell(logs, area).1).max(1.0) as usize;
    let (height, width) = cell(logs, area);
    let whole = fits_whole(logs, area, columns).then_some("has-whole-texts");
    let class = classes!("ring-logs", (area.width >= WIDE_LOGS).then_some("wide"), whole);
    html! { <div {class} data-box={data_box(area)}>{ logs.table(columns, width >= 52.0 && height >= 28.0) }</div> }
}

pub(super) fn size_logs(room: &Element, logs: &Logs, area: Rect) {
    let (height, width) = cell(logs, area);
    set(room, "--log-name", &format!("{}px", name_width(logs, area).max(32.0)));
    set(room, "--log-row", &format!("{height}px"));
    set(room, "--log-column", &format!("{width}px"));
    set(room, "--log-font", &format!("{}px", type_size(logs, area)));
}

/// Shows what is left of each election timer.
pub(super) fn turn_timers(room: &Element, scene: &Scene, now: Time) {
    for card in &scene.cards {
        let timer = scene.timers.iter().find(|(id, _)| *id == card.id).map(|(_, timer)| timer);
        let left = timer.map_or(0.0, |timer| {
            ratio(timer.expires.since(now).as_micros(), timer.expires.since(timer.set).as_micros().max(1)).min(1.0)
        });
        if let Some(outline) = room.query_selector(&format!("[data-server='{}'] .timer", card.id.0)).ok().flatten() {
            set(&outline, "--timer", &format!("{left:.3}"));
        }
    }
}
