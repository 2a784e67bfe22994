//! The messages under way, drawn on a canvas over the stage: one shape for each kind.

use std::collections::BTreeMap;
use std::f64::consts::TAU;

use replicarium_engine::sim::Time;
use replicarium_engine::world::{MessageKind, MessageView, Traffic};
use wasm_bindgen::JsCast;
use web_sys::{
    CanvasRenderingContext2d, HtmlCanvasElement, ImageBitmap, OffscreenCanvas, OffscreenCanvasRenderingContext2d,
};

use crate::browser::dom;
use crate::labels::hue_index;
use crate::stage::bundles;
use crate::stage::layout::{Density, Layout, Point, Rect};
use crate::stage::shapes::{Palette, shape};

/// The canvas, its context and the pixels of the screen for each of the page: asked for once.
struct Ground {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    pixels: f64,
}

/// Draws the messages of a view.
#[derive(Default)]
pub(crate) struct Painter {
    palette: Option<Palette>,
    still: bool,
    ground: Option<Ground>,
    /// The shapes of messages, each drawn once and then put where it is needed.
    sprites: Sprites,
    /// Whether there is nothing on the canvas.
    is_empty: bool,
}

/// Where a message is, and how it fares.
struct Flight {
    at: Point,
    angle: f64,
    /// From 0 (it has just been lost) to 1 (it is gone), if it was lost.
    dying: Option<f64>,
    doomed: bool,
}

/// How far from a server the middle of a message is when it sets out, and that of a heartbeat.
const CLEAR: f64 = 12.0;
const DOT: f64 = 4.0;

/// With more messages than this their labels would cover each other.
const MOST_LABELS: usize = 40;
/// With more messages than this each is drawn smaller, by little at a time.
const ROOMY: u32 = 48;
/// How small a message becomes at the least, beside one that has room.
const SIZE_MIN: f64 = 0.6;

impl Painter {
    /// Reads the colours and the wish for less motion anew.
    pub(crate) fn forget(&mut self) {
        self.palette = None;
        self.ground = None;
        self.sprites = Sprites::default();
    }

    pub(crate) fn paint(&mut self, canvas: &HtmlCanvasElement, layout: &Layout, traffic: Traffic<'_>) {
        let Traffic { now, messages } = traffic;
        if self.palette.is_none() {
            self.palette = Palette::read();
            self.still = dom::reduced_motion();
        }
        if self.ground.as_ref().is_none_or(|ground| ground.canvas != *canvas) {
            self.ground = Ground::of(canvas);
            self.sprites = Sprites::default();
        }
        let (Some(palette), Some(ground)) = (&self.palette, &self.ground) else { return };
        let resized = ground.resize(layout);
        if messages.is_empty() && self.is_empty && !resized {
            return;
        }
        self.is_empty = messages.is_empty();
        let (context, scale) = (&ground.context, ground.pixels * layout.scale);
        if context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0).is_err() {
            return;
        }
        context.clear_rect(0.0, 0.0, layout.width, layout.height);
        if layout.density != Density::Full {
            bundles::paint(context, palette, layout, messages);
            return;
        }
        let (labelled, size) = (messages.len() <= MOST_LABELS, Self::size(messages.len()));
        // Heartbeats first, so that what carries data is drawn over them.
        let quiet = |message: &&MessageView| message.kind == MessageKind::Heartbeat;
        let loud = |message: &&MessageView| message.kind != MessageKind::Heartbeat;
        if labelled {
            context.set_font("600 12px system-ui, sans-serif");
            context.set_text_align("center");
            context.set_line_join("round");
        }
        for message in messages.iter().filter(quiet).chain(messages.iter().filter(loud)) {
            let Some(flight) = self.flight(message, layout, now) else { continue };
            // Where there is no way round a server, the message passes behind it.
            if layout.is_blocked(message.from, message.to)
                && layout.is_behind_another(flight.at, message.from, message.to)
            {
                continue;
            }
            let is_put = flight.dying.is_none()
                && scale <= 3.5
                && self.sprites.put(context, palette, message, &flight, (scale, size)).is_some();
            if !is_put {
                draw(context, palette, message, &flight, (size, self.still));
            }
            if labelled {
                label(context, palette, layout, message, &flight);
            }
        }
    }

    /// How big each of so many messages is drawn, beside one that has room.
    pub(super) fn size(count: usize) -> f64 {
        let count = u32::try_from(count).unwrap_or(u32::MAX).max(ROOMY);
        (f64::from(ROOMY) / f64::from(count)).sqrt().sqrt().max(SIZE_MIN)
    }

    /// Where a message is, and in which direction it goes.
    pub(super) fn place(message: &MessageView, layout: &Layout, now: Time) -> Option<(Point, f64)> {
        Self::default().flight(message, layout, now).map(|flight| (flight.at, flight.angle))
    }

    /// Where the label of a message stands: at the side of its lane, clear of what comes the other way.
    pub(super) fn label_place(at: Point, angle: f64) -> Point {
        Point { x: at.x - angle.sin() * 18.0, y: at.y + angle.cos() * 15.0 + 4.0 }
    }

    fn flight(&self, message: &MessageView, layout: &Layout, now: Time) -> Option<Flight> {
        let way = layout.way(message.from, message.to)?;
        let share = |moment: Time| {
            let whole = message.arrives.since(message.sent).as_micros();
            let passed = moment.since(message.sent).as_micros().min(whole);
            if whole == 0 { 1.0 } else { ratio(passed, whole) }
        };
        let dying = message.lost.map(|lost| {
            let left = message.arrives.since(lost).as_micros();
            if left == 0 { 1.0 } else { ratio(now.since(lost).as_micros().min(left), left) }
        });
        let progress = if self.still { 0.5 } else { share(message.lost.unwrap_or(now).min(now)) };
        // A message sets out and ends beside its servers, not over what is written on them.
        let clear = if message.kind == MessageKind::Heartbeat { DOT } else { CLEAR };
        let margin = (clear / way.length().max(1.0)).min(0.3);
        let progress = margin + progress * (1.0 - 2.0 * margin);
        // Both directions of a link have their own lane, so that an ack does not run over the update that it answers.
        let (place, heading) = way.place(progress);
        let lane = 5.0;
        let at = Point { x: place.x - heading.y * lane, y: place.y + heading.x * lane };
        Some(Flight { at, angle: heading.y.atan2(heading.x), dying, doomed: message.doomed })
    }
}

/// Micros fit a float exactly for as long as anyone watches.
#[allow(clippy::cast_precision_loss)]
fn ratio(part: u64, whole: u64) -> f64 {
    part as f64 / whole as f64
}

impl Ground {
    fn of(canvas: &HtmlCanvasElement) -> Option<Self> {
        let context = canvas.get_context("2d").ok()??.dyn_into::<CanvasRenderingContext2d>().ok()?;
        let pixels = dom::window()?.device_pixel_ratio().clamp(1.0, 3.0);
        Some(Self { canvas: canvas.clone(), context, pixels })
    }

    /// Gives the canvas as many pixels as the screen has; says whether that emptied it.
    fn resize(&self, layout: &Layout) -> bool {
        let scale = self.pixels * layout.scale;
        // The stage is at most some thousands of pixels wide and high.
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let (width, height) = ((layout.width * scale).round() as u32, (layout.height * scale).round() as u32);
        let differs = self.canvas.width() != width || self.canvas.height() != height;
        if differs {
            self.canvas.set_width(width);
            self.canvas.set_height(height);
        }
        differs
    }
}

fn draw(
    context: &CanvasRenderingContext2d,
    palette: &Palette,
    message: &MessageView,
    flight: &Flight,
    (size, still): (f64, bool),
) {
    let hue = message.file.map_or(palette.accent.as_str(), |file| palette.files[hue_index(file)].as_str());
    let bad = flight.dying.is_some() || flight.doomed;
    context.set_global_alpha(flight.dying.map_or(1.0, |dying| (1.0 - dying).max(0.0)));
    context.save();
    if context.translate(flight.at.x, flight.at.y).and_then(|()| context.scale(size, size)).is_err() {
        context.restore();
        return;
    }
    if let Some(dying) = flight.dying {
        burst(context, palette, if still { 0.3 } else { dying });
    } else {
        shape(context, palette, message.kind, if bad { &palette.lost } else { hue }, bad, flight.angle);
    }
    context.restore();
    context.set_global_alpha(1.0);
}

/// What a message carries, over it.
fn label(
    context: &CanvasRenderingContext2d,
    palette: &Palette,
    layout: &Layout,
    message: &MessageView,
    flight: &Flight,
) {
    if message.label.is_empty() || flight.dying.is_some() {
        return;
    }
    let Point { x, y } = Painter::label_place(flight.at, flight.angle);
    // It doesn't cover the name of a client or of the coordinator; what it says is told again on the way.
    let room = Rect { x: x - 10.0, y: y - 11.0, width: 20.0, height: 14.0 };
    if layout.clients.values().chain(layout.coordinators.values()).any(|standing| standing.overlaps(&room)) {
        return;
    }
    // A rim in the colour of the ground keeps the label readable where it crosses a line.
    context.set_line_width(3.5);
    context.set_stroke_style_str(&palette.panel);
    context.set_fill_style_str(if flight.doomed { &palette.lost } else { &palette.ink });
    context.stroke_text(&message.label, x, y).ok();
    context.fill_text(&message.label, x, y).ok();
}

/// Half the side of a sprite, in units.
const SPRITE: f64 = 14.0;
/// In how many directions an arrow is drawn.
const TURNS: f64 = 48.0;

/// What makes a message look as it does.
type Looks = (MessageKind, Option<usize>, bool, u8);

/// The shapes as pictures that never change: a canvas would be copied each time that it is put somewhere.
#[derive(Default)]
struct Sprites {
    drawn: BTreeMap<Looks, Option<ImageBitmap>>,
    scale: f64,
}

impl Sprites {
    /// Puts the shape of a message where it is, if the browser can make a picture of it.
    fn put(
        &mut self,
        context: &CanvasRenderingContext2d,
        palette: &Palette,
        message: &MessageView,
        flight: &Flight,
        (scale, size): (f64, f64),
    ) -> Option<()> {
        if (self.scale - scale).abs() > 1e-6 {
            self.drawn.clear();
            self.scale = scale;
        }
        // Only an update has a direction; a turn is a small count.
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let turn = if message.kind == MessageKind::Update {
            ((flight.angle / TAU).rem_euclid(1.0) * TURNS).round() as u8
        } else {
            0
        };
        let looks: Looks = (message.kind, message.file.map(hue_index), flight.doomed, turn);
        let sprite = self.drawn.entry(looks).or_insert_with(|| sprite(palette, looks, scale)).as_ref()?;
        let half = SPRITE * size;
        let (x, y, side) = (flight.at.x - half, flight.at.y - half, half * 2.0);
        context.draw_image_with_image_bitmap_and_dw_and_dh(sprite, x, y, side, side).ok()
    }
}

fn sprite(palette: &Palette, (kind, hue, doomed, turn): Looks, scale: f64) -> Option<ImageBitmap> {
    let canvas = dom::document()?.create_element("canvas").ok()?.dyn_into::<HtmlCanvasElement>().ok()?;
    // A sprite is some tens of pixels wide.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    let side = (SPRITE * 2.0 * scale).ceil() as u32;
    canvas.set_width(side);
    canvas.set_height(side);
    let context = canvas.get_context("2d").ok()??.dyn_into::<CanvasRenderingContext2d>().ok()?;
    let real = f64::from(side) / (SPRITE * 2.0);
    context.set_transform(real, 0.0, 0.0, real, f64::from(side) / 2.0, f64::from(side) / 2.0).ok()?;
    let colour = match (doomed, hue) {
        (true, _) => palette.lost.as_str(),
        (false, Some(hue)) => palette.files[hue].as_str(),
        (false, None) => palette.accent.as_str(),
    };
    shape(&context, palette, kind, colour, doomed, f64::from(turn) / TURNS * TAU);
    let picture = OffscreenCanvas::new(side, side).ok()?;
    let copy = picture.get_context("2d").ok()??.dyn_into::<OffscreenCanvasRenderingContext2d>().ok()?;
    copy.draw_image_with_html_canvas_element(&canvas, 0.0, 0.0).ok()?;
    picture.transfer_to_image_bitmap().ok()
}

/// A lost message flies apart.
fn burst(context: &CanvasRenderingContext2d, palette: &Palette, dying: f64) {
    context.set_stroke_style_str(&palette.lost);
    context.set_line_width(2.0);
    let (inner, outer) = (3.0 + 9.0 * dying, 7.0 + 13.0 * dying);
    context.begin_path();
    for ray in 0..8 {
        let angle = f64::from(ray) * TAU / 8.0;
        context.move_to(inner * angle.cos(), inner * angle.sin());
        context.line_to(outer * angle.cos(), outer * angle.sin());
    }
    context.stroke();
}
