//! A cache of message symbols, each drawn once and then copied onto the canvas.

use std::collections::BTreeMap;
use std::f64::consts::TAU;

use replicarium_engine::world::{MessageKind, MessageView};
use wasm_bindgen::JsCast;
use web_sys::{
    CanvasRenderingContext2d, HtmlCanvasElement, ImageBitmap, OffscreenCanvas, OffscreenCanvasRenderingContext2d,
};

use crate::flight::Flight;
use crate::hue::hue_index;
use crate::shapes::{Palette, shape};

/// Half the side of a sprite, in stage units.
const HALF_SIDE: f64 = 14.0;
/// The number of directions in which an arrow can point.
const DIRECTIONS: f64 = 48.0;

/// Everything that a symbol's appearance depends on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SpriteKey {
    kind: MessageKind,
    hue: Option<usize>,
    doomed: bool,
    direction: u8,
}

/// The symbols as immutable bitmaps. A canvas as the source would be copied on every draw.
#[derive(Default)]
pub(crate) struct Sprites {
    drawn: BTreeMap<SpriteKey, Option<ImageBitmap>>,
    scale: f64,
}

impl Sprites {
    /// Draws a message at its position. Returns `None` if the browser can't create the bitmap.
    pub(crate) fn put(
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
        // Only updates have a direction. The index is at most 48, so the cast is safe.
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let direction = if message.kind == MessageKind::Update {
            ((flight.angle / TAU).rem_euclid(1.0) * DIRECTIONS).round() as u8
        } else {
            0
        };
        let key = SpriteKey { kind: message.kind, hue: message.file.map(hue_index), doomed: flight.doomed, direction };
        let sprite = self.drawn.entry(key).or_insert_with(|| sprite(palette, key, scale)).as_ref()?;
        let half = HALF_SIDE * size;
        let x = flight.at.x - half;
        let y = flight.at.y - half;
        let side = half * 2.0;
        context.draw_image_with_image_bitmap_and_dw_and_dh(sprite, x, y, side, side).ok()
    }
}

fn sprite(palette: &Palette, SpriteKey { kind, hue, doomed, direction }: SpriteKey, scale: f64) -> Option<ImageBitmap> {
    let canvas = web_sys::window()?.document()?.create_element("canvas").ok()?.dyn_into::<HtmlCanvasElement>().ok()?;
    // A sprite is some tens of pixels wide.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    let side = (HALF_SIDE * 2.0 * scale).ceil() as u32;
    canvas.set_width(side);
    canvas.set_height(side);
    let context = canvas.get_context("2d").ok()??.dyn_into::<CanvasRenderingContext2d>().ok()?;
    let real = f64::from(side) / (HALF_SIDE * 2.0);
    context.set_transform(real, 0.0, 0.0, real, f64::from(side) / 2.0, f64::from(side) / 2.0).ok()?;
    let colour = match (doomed, hue) {
        (true, _) => palette.lost.as_str(),
        (false, Some(hue)) => palette.files[hue].as_str(),
        (false, None) => palette.accent.as_str(),
    };
    shape(&context, palette, kind, colour, doomed, f64::from(direction) / DIRECTIONS * TAU);
    let picture = OffscreenCanvas::new(side, side).ok()?;
    let copy = picture.get_context("2d").ok()??.dyn_into::<OffscreenCanvasRenderingContext2d>().ok()?;
    copy.draw_image_with_html_canvas_element(&canvas, 0.0, 0.0).ok()?;
    picture.transfer_to_image_bitmap().ok()
}
