//! The shapes of messages on a canvas, one for each kind, and the colours of the style sheet.

use std::f64::consts::TAU;

use replicarium_engine::world::MessageKind;
use wasm_bindgen::JsCast as _;
use web_sys::{CanvasRenderingContext2d, Element, HtmlElement};

use crate::hue::HUES;

/// The colours of the style sheet, read once and again when the theme changes.
#[allow(missing_docs, reason = "each field is the custom property that `read` names")]
pub struct Palette {
    pub files: [String; 6],
    pub ink: String,
    pub quiet: String,
    pub panel: String,
    pub safe: String,
    pub lost: String,
    pub gold: String,
    pub accent: String,
    /// The font family.
    pub font: String,
}

impl Palette {
    /// The colours that apply to an element.
    #[must_use]
    pub fn read(element: &Element) -> Option<Self> {
        let style = web_sys::window()?.get_computed_style(element).ok()??;
        let colour = |name: &str| colour_of(element, name).unwrap_or_default();
        Some(Self {
            files: HUES.map(colour),
            ink: colour("--ink"),
            quiet: colour("--ink-2"),
            panel: colour("--panel"),
            safe: colour("--safe"),
            lost: colour("--lost"),
            gold: colour("--file-e"),
            accent: colour("--accent"),
            font: style.get_property_value("font-family").ok()?,
        })
    }
}

/// The colour in a custom property. The browser resolves it, because a canvas or a file can't read `light-dark()`.
pub(crate) fn colour_of(element: &Element, property: &str) -> Option<String> {
    // This property has no effect on HTML, and forced colours leave it alone.
    let style = element.dyn_ref::<HtmlElement>()?.style();
    style.set_property("flood-color", &format!("var({property})")).ok()?;
    let colour = web_sys::window()?.get_computed_style(element).ok()??.get_property_value("flood-color").ok();
    style.remove_property("flood-color").ok();
    colour
}

/// The SVG path of a message that was lost.
pub const LOST_PATH: &str = "M0 -4V-10M0 4V10M-4 0H-10M4 0H10M-3 -3L-7 -7M3 3L7 7M-3 3L-7 7M3 -3L7 -7";

/// The symbol of a message as an SVG path, for legends and saved pictures.
#[must_use]
pub const fn path(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Update => "M-8 -8 L10 0 L-8 8 Z",
        MessageKind::Ack | MessageKind::VoteGranted => "M-8 0 a8 8 0 1 0 16 0 a8 8 0 1 0 -16 0 M-3.5 0 L-1 3 L4 -2.5",
        MessageKind::VoteRefused => "M-8 0 a8 8 0 1 0 16 0 a8 8 0 1 0 -16 0 M-3 -3 L3 3 M-3 3 L3 -3",
        MessageKind::Heartbeat => "M-3 0 a3 3 0 1 0 6 0 a3 3 0 1 0 -6 0",
        MessageKind::Election | MessageKind::VoteRequest => "M0 -10 L3 -3 L10 0 L3 3 L0 10 L-3 3 L-10 0 L-3 -3 Z",
        MessageKind::FullCopy => "M-12 0h13v10h-13z M-7 -5h13v10h-13z M-2 -10h13v10h-13z",
        MessageKind::Request | MessageKind::Answer => "M-6 -6h12v12h-12z",
        MessageKind::Control => "M-5 0 a5 5 0 1 0 10 0 a5 5 0 1 0 -10 0",
    }
}

fn polygon(context: &CanvasRenderingContext2d, points: &[(f64, f64)]) {
    context.begin_path();
    for (place, (x, y)) in points.iter().enumerate() {
        if place == 0 {
            context.move_to(*x, *y);
        } else {
            context.line_to(*x, *y);
        }
    }
    context.close_path();
}

fn circle(context: &CanvasRenderingContext2d, radius: f64) {
    context.begin_path();
    context.arc(0.0, 0.0, radius, 0.0, TAU).ok();
}

/// Draws the symbol of a message at the origin; `bad` marks one that will not arrive.
pub fn shape(
    context: &CanvasRenderingContext2d,
    palette: &Palette,
    kind: MessageKind,
    colour: &str,
    bad: bool,
    angle: f64,
) {
    context.set_fill_style_str(colour);
    context.set_line_width(2.0);
    match kind {
        MessageKind::Update => {
            context.rotate(angle).ok();
            polygon(context, &[(-8.0, -8.0), (10.0, 0.0), (-8.0, 8.0)]);
            context.fill();
        }
        MessageKind::FullCopy => {
            context.set_stroke_style_str(&palette.panel);
            context.set_line_width(1.5);
            for offset in [-5.0, 0.0, 5.0] {
                context.begin_path();
                context.rect(offset - 7.0, -offset - 5.0, 13.0, 10.0);
                context.fill();
                context.stroke();
            }
        }
        MessageKind::Ack | MessageKind::VoteGranted => {
            let green = if bad { colour } else { &palette.safe };
            circle(context, 8.0);
            context.set_fill_style_str(&palette.panel);
            context.fill();
            context.set_stroke_style_str(green);
            context.stroke();
            context.begin_path();
            context.move_to(-3.5, 0.0);
            context.line_to(-1.0, 3.0);
            context.line_to(4.0, -2.5);
            context.stroke();
        }
        MessageKind::Heartbeat => {
            circle(context, 2.6);
            context.set_fill_style_str(if bad { colour } else { &palette.quiet });
            context.fill();
        }
        MessageKind::VoteRefused => {
            circle(context, 8.0);
            context.set_fill_style_str(&palette.panel);
            context.fill();
            context.set_stroke_style_str(&palette.lost);
            for side in [-3.0, 3.0] {
                context.move_to(side, -3.0);
                context.line_to(-side, 3.0);
            }
            context.stroke();
        }
        MessageKind::Election | MessageKind::VoteRequest => {
            polygon(
                context,
                &[
                    (0.0, -10.0),
                    (3.0, -3.0),
                    (10.0, 0.0),
                    (3.0, 3.0),
                    (0.0, 10.0),
                    (-3.0, 3.0),
                    (-10.0, 0.0),
                    (-3.0, -3.0),
                ],
            );
            context.set_fill_style_str(if bad { colour } else { &palette.gold });
            context.fill();
            context.set_stroke_style_str(&palette.ink);
            context.set_line_width(1.0);
            context.stroke();
        }
        MessageKind::Request => {
            context.begin_path();
            context.rect(-6.0, -6.0, 12.0, 12.0);
            context.fill();
        }
        MessageKind::Answer => {
            context.begin_path();
            context.rect(-6.0, -6.0, 12.0, 12.0);
            context.set_fill_style_str(&palette.panel);
            context.fill();
            context.set_stroke_style_str(colour);
            context.stroke();
        }
        MessageKind::Control => {
            circle(context, 4.5);
            context.set_fill_style_str(&palette.panel);
            context.fill();
            context.set_stroke_style_str(if bad { colour } else { &palette.quiet });
            context.set_line_width(1.5);
            context.stroke();
        }
    }
}

/// Draws a lost message as a burst, which grows as `dying` goes from 0 to 1.
pub(crate) fn burst(context: &CanvasRenderingContext2d, palette: &Palette, dying: f64) {
    context.set_stroke_style_str(&palette.lost);
    context.set_line_width(2.0);
    let inner = 3.0 + 9.0 * dying;
    let outer = 7.0 + 13.0 * dying;
    context.begin_path();
    for ray in 0..8 {
        let angle = f64::from(ray) * TAU / 8.0;
        context.move_to(inner * angle.cos(), inner * angle.sin());
        context.line_to(outer * angle.cos(), outer * angle.sin());
    }
    context.stroke();
}
