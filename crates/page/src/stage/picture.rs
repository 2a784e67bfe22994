//! In-flight messages as SVG, for exports. The page itself paints them on a canvas.

use std::f64::consts::PI;
use std::fmt::Write as _;

use replicarium_engine::world::{MessageKind, Traffic};
use replicarium_stage::flight::Flight;
use replicarium_stage::painter::{Painter, Surface};
use replicarium_stage::shapes::Palette;

use crate::browser::dom;
use crate::browser::vector::escaped;
use crate::labels::hue_index;
use crate::stage::legend;

/// The messages of a view as elements of an SVG file.
pub(crate) fn messages(traffic: Traffic<'_>, layout: &dyn Surface) -> String {
    let palette = dom::find(":root").and_then(|root| Palette::read(&root));
    let Some(palette) = palette else { return String::new() };
    let size = Painter::size(traffic.messages.len());
    let mut text = String::new();
    for message in traffic.messages {
        let Some(way) = layout.way(message.from, message.to) else { continue };
        let flight = Flight::of(message, &way, traffic.now, false);
        let Flight { at, angle, .. } = flight;
        let colour = message.file.map_or(palette.accent.as_str(), |file| palette.files[hue_index(file)].as_str());
        let turn = if message.kind == MessageKind::Update { angle * 180.0 / PI } else { 0.0 };
        let shape = if message.lost.is_some() { legend::LOST } else { legend::shape(message.kind) };
        let style = style(message.kind, message.lost.is_some(), message.doomed, colour, &palette);
        // Writing to a `String` can't fail.
        let _ = write!(
            text,
            "<path transform=\"translate({:.1} {:.1}) rotate({turn:.1}) scale({size:.2})\" d=\"{shape}\" style=\"{style}\"/>",
            at.x, at.y
        );
        if !message.label.is_empty() && message.lost.is_none() {
            let place = flight.label_place(if message.kind == MessageKind::Ack { 20.0 } else { 7.0 }, 1.0);
            let _ = write!(
                text,
                "<text x=\"{:.1}\" y=\"{:.1}\" style=\"text-anchor:middle;font:600 12px system-ui,sans-serif;fill:{};stroke:{};stroke-width:3.5px;stroke-linejoin:round;paint-order:stroke\">{}</text>",
                place.x,
                place.y,
                if message.doomed { &palette.lost } else { &palette.ink },
                palette.panel,
                escaped(&layout.label(message))
            );
        }
    }
    format!("<g transform=\"scale({:.4})\">{text}</g>", layout.extent().scale)
}

fn style(kind: MessageKind, is_lost: bool, is_bad: bool, colour: &str, palette: &Palette) -> String {
    let Palette { lost, panel, safe, gold, ink, quiet, .. } = palette;
    let or_lost = |colour: &str| if is_bad { lost.clone() } else { colour.to_owned() };
    if is_lost {
        return format!("fill:none;stroke:{lost};stroke-width:2");
    }
    match kind {
        MessageKind::Update | MessageKind::Request => format!("fill:{}", or_lost(colour)),
        MessageKind::FullCopy => format!("fill:{};stroke:{panel};stroke-width:1.5", or_lost(colour)),
        MessageKind::VoteRefused => format!("fill:{panel};stroke:{lost};stroke-width:2"),
        MessageKind::Ack | MessageKind::VoteGranted => format!("fill:{panel};stroke:{};stroke-width:2", or_lost(safe)),
        MessageKind::Heartbeat => format!("fill:{}", or_lost(quiet)),
        MessageKind::Election | MessageKind::VoteRequest => {
            format!("fill:{};stroke:{ink}", or_lost(gold))
        }
        MessageKind::Answer => format!("fill:{panel};stroke:{};stroke-width:2", or_lost(colour)),
        MessageKind::Control => format!("fill:{panel};stroke:{};stroke-width:1.5", or_lost(quiet)),
    }
}
