//! In-flight messages as SVG, for exports. The page itself paints them on a canvas.

use std::f64::consts::PI;
use std::fmt::Write as _;

use replicarium_engine::world::{MessageKind, Traffic};

use super::colour::painted;
use super::{attribute, escaped};
use crate::flight::Flight;
use crate::geometry::Rect;
use crate::hue::hue_index;
use crate::message_chip::{ARROW_SIZE, Colours, MessageChip, TYPE_SIZE};
use crate::painter::{LABELS_LIMIT, Painter, Surface, place_labels, take_chips};
use crate::shapes::{LOST_PATH, Palette, path};
use crate::words::text_width;

/// The messages of a view as elements of an SVG file.
pub(crate) fn messages(traffic: Traffic<'_>, surface: &dyn Surface, palette: &Palette) -> Option<String> {
    let size = Painter::size(traffic.messages.len()) * surface.symbol_size();
    let mut text = String::new();
    let mut labels = Vec::new();
    let mut symbols: Vec<_> = traffic.messages.iter().collect();
    let chips = take_chips(surface, &mut symbols, traffic.now, false);
    for message in symbols {
        let Some(route) = surface.route(message.from, message.to) else { continue };
        let flight = Flight::new(message, &route, traffic.now, false);
        let Flight { at, angle, .. } = flight;
        let colour = message.file.map_or(palette.accent.as_str(), |file| palette.files[hue_index(file)].as_str());
        let turn = if message.kind == MessageKind::Update { angle * 180.0 / PI } else { 0.0 };
        let shape = if message.lost.is_some() { LOST_PATH } else { path(message.kind) };
        let (fill, stroke, width) = style(message.kind, message.lost.is_some(), message.doomed, colour, palette);
        write!(
            text,
            r#"<path transform="translate({:.1} {:.1}) rotate({turn:.1}) scale({size:.2})" d="{shape}" {} {} stroke-width="{width:.1}"/>"#,
            at.x,
            at.y,
            painted("fill", fill),
            painted("stroke", stroke)
        )
        .ok()?;
        if message.lost.is_none() && traffic.messages.len() <= LABELS_LIMIT {
            labels.push((flight, surface.label(message)));
        }
    }
    labels.retain(|(_, label)| !label.is_empty());
    let size = surface.symbol_size();
    for (place, flight, label) in place_labels(surface, &labels, &chips, &|label| text_width(label) * 0.9 * size) {
        write!(
            text,
            r#"<text x="{:.1}" y="{:.1}" text-anchor="middle" font-weight="600" font-size="{:.0}" font-family="{}" {} {} stroke-width="3.5" stroke-linejoin="round" paint-order="stroke">{}</text>"#,
            place.x,
            place.y,
            12.0 * size,
            attribute(&palette.font),
            painted("fill", if flight.doomed { &palette.lost } else { &palette.ink }),
            painted("stroke", &palette.panel),
            escaped(label)
        )
        .ok()?;
    }
    text.extend(chips.iter().map(|one| chip(one, size, palette)));
    Some(format!(r#"<g class="messages" transform="scale({:.4})">{text}</g>"#, surface.extent().scale))
}

fn chip(chip: &MessageChip, size: f64, palette: &Palette) -> String {
    let Colours { border, text, ground, tint } = chip.colours(palette);
    let Rect { x, y, width, height } = chip.rect;
    let rect =
        format!(r#"rect x="{x:.1}" y="{y:.1}" width="{width:.1}" height="{height:.1}" rx="{:.1}""#, chip.radius());
    let fill = painted("fill", border);
    [
        format!(r#"<{rect} {} {} stroke-width="1.5"/>"#, painted("fill", ground), painted("stroke", border)),
        format!(r#"<{rect} {fill} opacity="{tint:.2}"/>"#),
        format!(r#"<path transform="translate({:.1} {:.1}) rotate({:.1}) scale({ARROW_SIZE:.1})" d="{}" {fill}/>"#, chip.arrow().x, chip.arrow().y, chip.angle.to_degrees(), path(MessageKind::Update)),
        format!(r#"<text x="{:.1}" y="{:.1}" text-anchor="middle" font-weight="600" font-size="{:.0}" font-family="{}" {}>{}</text>"#, chip.baseline().x, chip.baseline().y, TYPE_SIZE * size, attribute(&palette.font), painted("fill", text), escaped(&chip.text)),
    ].concat()
}

/// The fill, the stroke and the stroke's width.
fn style<'a>(
    kind: MessageKind,
    is_lost: bool,
    is_bad: bool,
    colour: &'a str,
    palette: &'a Palette,
) -> (&'a str, &'a str, f64) {
    let Palette { lost, panel, safe, gold, ink, quiet, .. } = palette;
    let or_lost = |colour: &'a str| if is_bad { lost.as_str() } else { colour };
    match kind {
        _ if is_lost => ("none", lost, 2.0),
        MessageKind::Update | MessageKind::Request => (or_lost(colour), "none", 0.0),
        MessageKind::FullCopy => (or_lost(colour), panel, 1.5),
        MessageKind::VoteRefused => (panel, lost, 2.0),
        MessageKind::Ack | MessageKind::VoteGranted => (panel, or_lost(safe), 2.0),
        MessageKind::Heartbeat => (or_lost(quiet), "none", 0.0),
        MessageKind::Election | MessageKind::VoteRequest => (or_lost(gold), ink, 1.0),
        MessageKind::Answer => (panel, or_lost(colour), 2.0),
        MessageKind::Control => (panel, or_lost(quiet), 1.5),
    }
}
