//! Version vectors as tallies: a row for each server, with conflicting values side by side.

use replicarium_engine::notation::Names;
use replicarium_engine::sim::NodeId;

use super::{Drawing, LEFT, fitted};
use crate::geometry::Rect;
use crate::layout::number;
use crate::scene::panels::Vectors;

const BOX_WIDTH: f64 = 118.0;
/// The number of counters that fit in a box.
const COUNTERS_LIMIT: usize = 3;

pub(super) fn draw(
    drawing: &mut Drawing,
    vectors @ Vectors { file, writers, rows, has_names }: &Vectors,
    names: &Names,
) {
    let aside = if vectors.has_conflict() { "≠ neither saw the other".to_owned() } else { fitted(file, 150.0) };
    drawing.title("Version vectors".to_owned(), aside);
    for (row, (server, values)) in rows.iter().enumerate() {
        let y = vectors.row_height() * number(row + 1) - 20.0;
        let name = names.label(*server);
        let shown = &values[values.len().saturating_sub(2)..];
        drawing.text("title", LEFT - 4.0, y + 25.0, server.to_string());
        // A counter has room only for an ID.
        if *has_names {
            drawing.text("muted", LEFT - 4.0, y - 4.0, fitted(&format!("{server} is {name}"), 280.0));
        }
        if values.len() > 2 {
            drawing.text("muted", LEFT - 4.0, y + 38.0, format!("+{}", values.len() - 2));
        }
        // If not all counters fit, those that differ explain the conflict.
        let mut writers = writers.clone();
        if writers.len() > COUNTERS_LIMIT
            && let [one, other] = shown
        {
            writers.retain(|writer| one.count(*writer) != other.count(*writer));
        }
        let width = if shown.len() == 1 && writers.len() > 2 { 2.0 * BOX_WIDTH + 16.0 } else { BOX_WIDTH };
        for (column, value) in shown.iter().enumerate() {
            let x = 42.0 + (BOX_WIDTH + 16.0) * number(column);
            drawing
                .rect(if shown.len() > 1 { "member conflict" } else { "member" }, Rect { x, y, width, height: 42.0 });
            drawing.text("middle", x + width / 2.0, y + 14.0, fitted(&value.label, width - 2.0));
            drawing.description.push(format!("{name}: {}", value.label));
            if column > 0 {
                drawing.text("middle title", x - 8.0, y + 25.0, "≠".to_owned());
            }
            let pitch = (width - 4.0) / number(writers.len());
            for (place, writer) in writers.iter().enumerate() {
                let count = value.count(*writer);
                // A client's counter is the version of its last write.
                let count_text =
                    format!(":{}{count}", if matches!(writer, NodeId::Client(_)) && count > 0 { "v" } else { "" });
                let label = writer.to_string() + &count_text;
                let is_ahead = shown.iter().any(|other| other.count(*writer) < count);
                let rect = Rect { x: x + 3.0 + pitch * number(place), y: y + 20.0, width: pitch - 2.0, height: 19.0 };
                drawing.token(if is_ahead { "update hue-4" } else { "track" }, rect, &label);
                drawing.description.push(label);
            }
        }
    }
}
