//! A message as the table draws it: a chip with its contents, a green ack, or a word. One that has no room for that
//! remains a symbol.

use std::f64::consts::{FRAC_PI_2, PI};

use replicarium_engine::sim::{FileId, MessageId, NodeId, Time};
use replicarium_engine::world::{MessageKind, MessageView};
use web_sys::CanvasRenderingContext2d;

use crate::flight::Flight;
use crate::geometry::{Point, Rect, Route};
use crate::hue::hue_index;
use crate::reply::OK;
use crate::shapes::{Palette, shape};
use crate::words::{BOLD, safe_width};

pub(crate) const TYPE_SIZE: f64 = 11.0;
const HEIGHT: f64 = 18.0;
/// The opacity of a file's hue on a chip. The text's colour below it gives every hue enough contrast.
const TINT: f64 = 0.62;
/// The size of the arrow, relative to an update's symbol.
pub(crate) const ARROW_SIZE: f64 = 0.5;
/// A chip needs a link on which it can move this far.
const SHORTEST_TRAVEL: f64 = 10.0;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Contents { hue: usize },
    Ack,
    Refusal,
    Word,
    Doomed,
}

pub(crate) struct MessageChip {
    pub(crate) message: MessageId,
    pub(crate) rect: Rect,
    pub(crate) text: String,
    /// Its heading, in radians.
    pub(crate) angle: f64,
    kind: Kind,
    to: NodeId,
    /// The text of one message, and the number of messages that it stands for.
    single: String,
    count: usize,
}

pub(crate) struct Colours<'a> {
    pub(crate) border: &'a str,
    pub(crate) text: &'a str,
    pub(crate) ground: &'a str,
    /// The opacity of the border's colour on that ground.
    pub(crate) tint: f64,
}

fn face(message: &MessageView, file: Option<FileId>, label: &str) -> Option<(Kind, String)> {
    let vote = if label.contains("pre") { "pre-vote" } else { "vote" };
    let contents = label.strip_prefix('“').and_then(|text| text.strip_suffix('”'));
    let has_data = contents.is_some() || matches!(message.kind, MessageKind::Update | MessageKind::FullCopy);
    let text = contents.unwrap_or(label).to_owned();
    let (kind, text) = match (message.kind, file) {
        (MessageKind::Heartbeat | MessageKind::Control | MessageKind::Election, _) => return None,
        (MessageKind::Ack, _) => (Kind::Ack, "ack".to_owned()),
        (MessageKind::Answer, _) if label == OK => (Kind::Ack, text),
        (MessageKind::VoteRequest, _) => (Kind::Word, format!("{vote}?")),
        (MessageKind::VoteGranted, _) => (Kind::Ack, vote.to_owned()),
        (MessageKind::VoteRefused, _) => (Kind::Refusal, format!("no {vote}")),
        _ if label.is_empty() => return None,
        (_, Some(file)) if has_data => (Kind::Contents { hue: hue_index(file) }, text),
        _ => (Kind::Word, text),
    };
    Some(match kind {
        _ if message.doomed => (Kind::Doomed, format!("{text} ✗")),
        Kind::Ack => (kind, format!("✓ {text}")),
        _ => (kind, text),
    })
}

fn width_of(text: &str) -> f64 {
    safe_width(text, TYPE_SIZE) * BOLD + 8.0
}

impl MessageChip {
    /// The chip on its route, clear of both ends. `size` is relative to the usual one.
    pub(crate) fn new(
        message: &MessageView,
        file: Option<FileId>,
        label: &str,
        route: &Route,
        now: Time,
        is_resting: bool,
        size: f64,
    ) -> Option<Self> {
        if message.lost.is_some() {
            return None;
        }
        let (kind, text) = face(message, file, label)?;
        let width = width_of(&text) * size;
        let height = HEIGHT * size;
        let clearance = |share: f64| {
            let (_, heading) = route.place(share);
            let across = width / heading.x.abs().max(0.01);
            let down = height / heading.y.abs().max(0.01);
            (if heading.x.abs() > 0.7 { across } else { down }) / 2.0 + 6.0
        };
        let clearance = clearance(0.0).max(clearance(1.0));
        if route.length() < 2.0 * clearance + SHORTEST_TRAVEL {
            return None;
        }
        let Flight { at, angle, .. } = Flight::within(message, route, now, is_resting, clearance / route.length());
        let rect = Rect { x: at.x - width / 2.0, y: at.y - height / 2.0, width, height };
        Some(Self { message: message.id, rect, single: text.clone(), text, angle, kind, to: message.to, count: 1 })
    }

    /// One chip such as "✓ ok ×2" for both, if they say the same to the same node.
    pub(crate) fn joined(&self, other: &Self) -> Option<Self> {
        if self.kind != other.kind || self.to != other.to || self.single != other.single {
            return None;
        }
        let count = self.count + other.count;
        let text = format!("{} ×{count}", self.single);
        let width = width_of(&text) * self.rect.height / HEIGHT;
        // It grows away from the node that it is heading for.
        let x = self.rect.x - (width - self.rect.width) * f64::midpoint(self.angle.cos(), 1.0);
        Some(Self { rect: Rect { x, width, ..self.rect }, text, single: self.single.clone(), count, ..*self })
    }

    pub(crate) fn colours<'a>(&self, palette: &'a Palette) -> Colours<'a> {
        let Palette { files, ink, lost, panel, quiet, safe, .. } = palette;
        match self.kind {
            Kind::Contents { hue } => Colours { border: &files[hue], text: panel, ground: ink, tint: TINT },
            Kind::Ack => Colours { border: safe, text: panel, ground: panel, tint: 1.0 },
            Kind::Word => Colours { border: quiet, text: ink, ground: panel, tint: 0.0 },
            Kind::Refusal | Kind::Doomed => Colours { border: lost, text: lost, ground: panel, tint: 0.0 },
        }
    }

    pub(crate) fn radius(&self) -> f64 {
        self.rect.height * if matches!(self.kind, Kind::Contents { .. }) { 0.25 } else { 0.5 }
    }

    /// The centre of its text's baseline.
    pub(crate) fn baseline(&self) -> Point {
        Point { y: self.rect.y + self.rect.height * 0.72, ..self.rect.centre() }
    }

    /// The centre of the arrow in front of it.
    pub(crate) fn arrow(&self) -> Point {
        let (sin, cos) = self.angle.sin_cos();
        let Point { x, y } = self.rect.centre();
        self.rect.grown(4.0).edge_towards(Point { x: x + 1_000.0 * cos, y: y + 1_000.0 * sin })
    }

    /// Draws it in the context's font.
    pub(crate) fn paint(&self, context: &CanvasRenderingContext2d, palette: &Palette) {
        let Colours { border, text, ground, tint } = self.colours(palette);
        let inner = self.rect.grown(-self.radius());
        context.begin_path();
        for (x, y, start) in [
            (inner.right(), inner.y, -FRAC_PI_2),
            (inner.right(), inner.bottom(), 0.0),
            (inner.x, inner.bottom(), FRAC_PI_2),
            (inner.x, inner.y, PI),
        ] {
            context.arc(x, y, self.radius(), start, start + FRAC_PI_2).ok();
        }
        context.close_path();
        for (colour, opacity) in [(ground, 1.0), (border, tint)] {
            context.set_global_alpha(opacity);
            context.set_fill_style_str(colour);
            context.fill();
        }
        context.set_global_alpha(1.0);
        context.set_stroke_style_str(border);
        context.set_line_width(1.5);
        context.stroke();
        context.set_fill_style_str(text);
        context.fill_text(&self.text, self.baseline().x, self.baseline().y).ok();
        context.save();
        if context
            .translate(self.arrow().x, self.arrow().y)
            .and_then(|()| context.scale(ARROW_SIZE, ARROW_SIZE))
            .is_ok()
        {
            shape(context, palette, MessageKind::Update, border, false, self.angle);
        }
        context.restore();
    }
}
