//! The messages in flight, drawn on a canvas: a chip or a symbol for each, or a flow for a busy link.

use std::borrow::Cow;

use js_sys::Reflect;
use replicarium_engine::sim::{FileId, MessageId, NodeId, Time};
use replicarium_engine::world::{MessageKind, MessageView, Traffic};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use crate::flight::{Flight, in_lane, ratio};
use crate::flows::{self, Flow};
use crate::geometry::{Point, Rect, Route};
use crate::hue::hue_index;
use crate::message_chip::{MessageChip, TYPE_SIZE};
use crate::shapes::{Palette, burst, shape};
use crate::sprites::Sprites;

/// With more messages than this their labels would cover each other.
pub(crate) const LABELS_LIMIT: usize = 40;
/// With more messages than this, besides heartbeats, all are symbols.
const CHIPS_LIMIT: usize = 12;
/// Above this number of messages, their symbols gradually shrink.
const ROOMY: u32 = 48;
/// The smallest size of a symbol, relative to its usual one.
const SIZE_MIN: f64 = 0.6;
/// The distance between the dashes of a flow.
const DASH_PITCH: f64 = 14.0;

/// The extent of a stage.
#[derive(Clone, Copy, Debug)]
pub struct Extent {
    /// Its width, in units.
    pub width: f64,
    /// Its height, in units.
    pub height: f64,
    /// CSS pixels per unit.
    pub scale: f64,
}

/// What the painter needs to know of a view's layout.
pub trait Surface {
    /// How big the stage is.
    fn extent(&self) -> Extent;

    /// The route of a message, or `None` if one of its ends isn't drawn.
    fn route(&self, from: NodeId, to: NodeId) -> Option<Route>;

    /// Whether a label may cover this area.
    fn has_room(&self, label: &Rect) -> bool;

    /// The text beside a message.
    fn label<'a>(&self, message: &'a MessageView) -> Cow<'a, str>;

    /// The text or the edit that a message carries, even if it is too long for a label.
    fn contents(&self, _message: &MessageView) -> Option<&str> {
        None
    }

    /// The file whose colour a message has.
    fn file(&self, message: &MessageView) -> Option<FileId> {
        message.file
    }

    /// The size of symbols and labels, relative to the usual one.
    fn symbol_size(&self) -> f64 {
        1.0
    }
}

/// The browser's drawing state, cached for each canvas and theme.
struct Target {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    pixel_ratio: f64,
    palette: Palette,
    reduced_motion: bool,
}

/// Draws the messages of a view.
#[derive(Default)]
pub struct Painter {
    target: Option<Target>,
    sprites: Sprites,
    flows: Vec<Flow>,
    chips: Vec<MessageChip>,
    is_empty: bool,
}

impl Painter {
    /// Reads the colours and the preference for reduced motion again.
    pub fn forget(&mut self) {
        self.target = None;
    }

    /// Clears the canvas for a frame of so many messages; none if there is nothing to draw.
    fn begin(&mut self, canvas: &HtmlCanvasElement, extent: Extent, messages: usize) -> Option<()> {
        if self.target.as_ref().is_none_or(|target| target.canvas != *canvas) {
            self.target = Target::from_canvas(canvas);
            self.sprites = Sprites::default();
        }
        let target = self.target.as_ref()?;
        let resized = target.resize(extent);
        if messages == 0 && self.is_empty && !resized {
            return None;
        }
        self.is_empty = messages == 0;
        let scale = target.pixel_ratio * extent.scale;
        target.context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0).ok()?;
        target.context.clear_rect(0.0, 0.0, extent.width, extent.height);
        Some(())
    }

    /// The message whose chip was last drawn at this point.
    pub(crate) fn chip_at(&self, point: Point) -> Option<MessageId> {
        self.chips.iter().find(|chip| chip.rect.grown(4.0).contains(point)).map(|chip| chip.message)
    }

    /// Draws one frame.
    pub fn paint(&mut self, canvas: &HtmlCanvasElement, surface: &dyn Surface, Traffic { now, messages }: Traffic<'_>) {
        if self.begin(canvas, surface.extent(), messages.len()).is_none() {
            return;
        }
        let Some(target) = &self.target else { return };
        let length = |from, to| surface.route(from, to).map_or(f64::MAX, |route| route.length());
        self.flows = flows::busy(messages, &self.flows, length);
        let mut single: Vec<&MessageView> =
            messages.iter().filter(|message| !self.flows.iter().any(|flow| flow.covers(message))).collect();
        self.chips = take_chips(surface, &mut single, now, target.reduced_motion);
        let size = Self::size(single.len()) * surface.symbol_size();
        let scale = target.pixel_ratio * surface.extent().scale;
        let mut labels = Vec::new();
        for flow in &self.flows {
            let first = &messages[flow.first];
            if let Some(route) = surface.route(flow.from, flow.to) {
                labels.push((target.flow(&route, first, now, size), Cow::Owned(flow.label())));
            }
        }
        // Heartbeats first, so that data is drawn over them.
        let is_heartbeat = |message: &&&MessageView| message.kind == MessageKind::Heartbeat;
        for message in single.iter().filter(is_heartbeat).chain(single.iter().filter(|one| !is_heartbeat(one))) {
            let Some(route) = surface.route(message.from, message.to) else { continue };
            let flight = Flight::new(message, &route, now, target.reduced_motion);
            let is_copied = flight.dying.is_none()
                && scale <= 3.5
                && self.sprites.put(&target.context, &target.palette, message, &flight, (scale, size)).is_some();
            if !is_copied {
                target.symbol(message, &flight, size);
            }
            if single.len() <= LABELS_LIMIT && flight.dying.is_none() {
                labels.push((flight, surface.label(message)));
            }
        }
        labels.retain(|(_, text)| !text.is_empty());
        labels.dedup_by(|one, other| one.1 == other.1 && one.0.at == other.0.at);
        target.labels(surface, &labels, &self.chips);
        target.chips(&self.chips, surface.symbol_size());
    }

    /// The size of each of so many symbols, relative to the usual one.
    #[must_use]
    pub fn size(count: usize) -> f64 {
        let count = u32::try_from(count).unwrap_or(u32::MAX).max(ROOMY);
        (f64::from(ROOMY) / f64::from(count)).sqrt().sqrt().max(SIZE_MIN)
    }
}

/// A canvas on the GPU turns the stage into layers, which `WebKit` paints at their own size and then enlarges. A dense
/// screen hides that blur, and has too many pixels for a canvas on the CPU.
fn blurs_layers(window: &web_sys::Window) -> bool {
    let vendor = Reflect::get(&window.navigator(), &"vendor".into()).ok().and_then(|vendor| vendor.as_string());
    vendor.is_some_and(|vendor| vendor.starts_with("Apple")) && window.device_pixel_ratio() < 2.0
}

impl Target {
    fn from_canvas(canvas: &HtmlCanvasElement) -> Option<Self> {
        let window = web_sys::window()?;
        let motion = window.match_media("(prefers-reduced-motion: reduce)").ok().flatten();
        let options = js_sys::Object::new();
        Reflect::set(&options, &"willReadFrequently".into(), &blurs_layers(&window).into()).ok()?;
        Some(Self {
            canvas: canvas.clone(),
            context: canvas.get_context_with_context_options("2d", &options).ok()??.dyn_into().ok()?,
            pixel_ratio: window.device_pixel_ratio().clamp(1.0, 3.0),
            palette: Palette::read(canvas)?,
            reduced_motion: motion.is_some_and(|query| query.matches()),
        })
    }

    /// Gives the canvas as many pixels as the screen has; returns whether that emptied it.
    fn resize(&self, extent: Extent) -> bool {
        let scale = self.pixel_ratio * extent.scale;
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a stage has some thousand pixels")]
        let (width, height) = ((extent.width * scale).round() as u32, (extent.height * scale).round() as u32);
        let differs = self.canvas.width() != width || self.canvas.height() != height;
        if differs {
            self.canvas.set_width(width);
            self.canvas.set_height(height);
        }
        differs
    }

    fn colour(&self, message: &MessageView) -> &str {
        match message.file {
            _ if message.doomed => &self.palette.lost,
            Some(file) => &self.palette.files[hue_index(file)],
            None => &self.palette.accent,
        }
    }

    fn symbol(&self, message: &MessageView, flight: &Flight, size: f64) {
        let context = &self.context;
        context.save();
        if context.translate(flight.at.x, flight.at.y).and_then(|()| context.scale(size, size)).is_ok() {
            if let Some(dying) = flight.dying {
                context.set_global_alpha((1.0 - dying).max(0.0));
                burst(context, &self.palette, if self.reduced_motion { 0.3 } else { dying });
            } else {
                shape(context, &self.palette, message.kind, self.colour(message), flight.doomed, flight.angle);
            }
        }
        context.restore();
    }

    /// Draws dashes that move along a lane, and one symbol on them; returns where that is.
    fn flow(&self, route: &Route, first: &MessageView, now: Time, size: f64) -> Flight {
        let context = &self.context;
        let length = route.length().max(1.0);
        // The phase follows the clock alone, so that it doesn't jump when the oldest message arrives.
        let phase = if self.reduced_motion { 0.0 } else { ratio(now.as_micros() % 4_000, 4_000) * DASH_PITCH };
        context.begin_path();
        let mut along = phase;
        while along + DASH_PITCH / 2.0 < length {
            let (start, _) = in_lane(route, along / length);
            let (end, _) = in_lane(route, (along + DASH_PITCH / 2.0) / length);
            context.move_to(start.x, start.y);
            context.line_to(end.x, end.y);
            along += DASH_PITCH;
        }
        let is_ack = first.kind == MessageKind::Ack && !first.doomed;
        context.set_stroke_style_str(if is_ack { &self.palette.safe } else { self.colour(first) });
        context.set_line_width(4.0);
        context.stroke();
        // Past the middle, so that the symbols of the two directions don't meet.
        let (at, angle) = in_lane(route, 0.64);
        let flight = Flight { at, angle, dying: None, doomed: first.doomed };
        self.symbol(first, &flight, size);
        flight
    }

    fn chips(&self, chips: &[MessageChip], size: f64) {
        if chips.is_empty() {
            return;
        }
        self.context.set_font(&format!("600 {:.0}px {}", TYPE_SIZE * size, self.palette.font));
        self.context.set_text_align("center");
        for chip in chips {
            chip.paint(&self.context, &self.palette);
        }
    }

    fn labels(&self, surface: &dyn Surface, labels: &[(Flight, Cow<'_, str>)], chips: &[MessageChip]) {
        if labels.is_empty() {
            return;
        }
        let context = &self.context;
        let size = surface.symbol_size();
        context.set_font(&format!("600 {:.0}px {}", 12.0 * size, self.palette.font));
        context.set_text_align("center");
        context.set_line_join("round");
        // A rim in the colour of the ground keeps a label readable where it crosses a line.
        context.set_line_width(3.5);
        context.set_stroke_style_str(&self.palette.panel);
        let measure = |text: &str| context.measure_text(text).map_or(20.0, |metrics| metrics.width());
        for (Point { x, y }, flight, text) in place_labels(surface, labels, chips, &measure) {
            context.set_fill_style_str(if flight.doomed { &self.palette.lost } else { &self.palette.ink });
            context.stroke_text(text, x, y).ok();
            context.fill_text(text, x, y).ok();
        }
    }
}

/// Takes out the messages that have room for a chip.
pub(crate) fn take_chips(
    surface: &dyn Surface,
    messages: &mut Vec<&MessageView>,
    now: Time,
    is_resting: bool,
) -> Vec<MessageChip> {
    let mut chips: Vec<MessageChip> = Vec::new();
    if messages.iter().filter(|message| message.kind != MessageKind::Heartbeat).count() > CHIPS_LIMIT {
        return chips;
    }
    let stage = Rect { x: 0.0, y: 0.0, width: surface.extent().width, height: surface.extent().height };
    messages.retain(|message| {
        let Some(route) = surface.route(message.from, message.to) else { return true };
        let chip = |text: &str| {
            MessageChip::new(message, surface.file(message), text, &route, now, is_resting, surface.symbol_size())
        };
        let chip = surface.contents(message).and_then(chip).or_else(|| chip(&surface.label(message)));
        let Some(mut chip) = chip else { return true };
        chip.rect = chip.rect.kept_in(&stage);
        if let Some(covered) = chips.iter_mut().find(|other| other.rect.grown(-3.0).overlaps(&chip.rect)) {
            let Some(both) = covered.joined(&chip).filter(|both| surface.has_room(&both.rect)) else { return true };
            *covered = both;
            return false;
        }
        let has_room = surface.has_room(&chip.rect);
        if has_room {
            chips.push(chip);
        }
        !has_room
    });
    chips
}

/// The labels that have room, each with the centre of its baseline. An earlier one has precedence over a later one.
pub(crate) fn place_labels<'a>(
    surface: &dyn Surface,
    labels: &'a [(Flight, Cow<'_, str>)],
    chips: &[MessageChip],
    measure: &dyn Fn(&str) -> f64,
) -> Vec<(Point, &'a Flight, &'a str)> {
    let size = surface.symbol_size();
    let mut placed = Vec::new();
    let stage = Rect { x: 0.0, y: 0.0, width: surface.extent().width, height: surface.extent().height };
    let mut taken: Vec<Rect> = chips.iter().map(|chip| chip.rect).collect();
    for (flight, text) in labels {
        let width = measure(text);
        let place = flight.label_place(width / 2.0, size);
        let opposite = Point { x: 2.0 * flight.at.x - place.x, y: 2.0 * (flight.at.y + 4.0) - place.y };
        let areas = [place, opposite].map(|Point { x, y }| Rect {
            x: x - width / 2.0,
            y: y - 11.0 * size,
            width,
            height: 14.0 * size,
        });
        let is_free = |area: &Rect| {
            area.kept_in(&stage) == *area && surface.has_room(area) && !taken.iter().any(|other| other.overlaps(area))
        };
        let Some(area) = areas.into_iter().find(is_free) else { continue };
        taken.push(area);
        placed.push((Point { x: area.centre().x, y: area.y + 11.0 * size }, flight, &**text));
    }
    placed
}
