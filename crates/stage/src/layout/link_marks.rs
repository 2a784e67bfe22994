//! The places of the crosses and words on faulty links.

use super::Layout;
use crate::geometry::{Point, Rect, Route};
use crate::scene::{Link, Scene};
use crate::words::{BOLD, safe_width};

/// A cut in one direction is marked near the sender whose messages are lost.
const NEAR_SENDER: [f64; 5] = [0.3, 0.35, 0.4, 0.45, 0.2];
const NEAR_MIDDLE: [f64; 5] = [0.5, 0.4, 0.6, 0.3, 0.7];
const CROSS_RADIUS: f64 = 8.0;

/// The mark of a link that is cut or bad.
pub(crate) struct LinkMark<'a> {
    pub(crate) link: &'a Link,
    pub(crate) at: Point,
    /// Empty where there is no room for it.
    pub(crate) word: &'static str,
}

impl LinkMark<'_> {
    /// The box around the cross and the word, as `view/parts.rs` draws them.
    pub(crate) fn rect(&self) -> Rect {
        let width = safe_width(self.word, 11.0 * BOLD).max(2.0 * CROSS_RADIUS);
        let above = if self.link.is_cut() && !self.word.is_empty() { 20.0 } else { CROSS_RADIUS };
        Rect { x: self.at.x - width / 2.0, y: self.at.y - above, width, height: above + CROSS_RADIUS }
    }
}

impl Layout {
    /// Each mark moves along its link to a free place, and loses its word if there is none.
    pub(crate) fn link_marks<'a>(&self, scene: &'a Scene, reserved: &[Rect]) -> Vec<LinkMark<'a>> {
        let mut faulty = scene.links.iter().filter(|link| ["cut", "bad"].contains(&link.state)).peekable();
        let mut marks = Vec::new();
        if faulty.peek().is_none() {
            return marks;
        }
        let mut taken = [&self.obstacles(), &self.overhangs(scene), reserved].concat();
        for link in faulty {
            let Some(route) = self.route(link.from, link.to) else { continue };
            let route = if link.cut_from == Some(link.to) { route.reversed() } else { route };
            let shares = if link.cut_from.is_some() { NEAR_SENDER } else { NEAR_MIDDLE };
            let word = match link.cut_from {
                Some(_) => "one way",
                None if link.is_cut() => "",
                None => link.fault,
            };
            let mark = |word, share| LinkMark { link, at: route.at(share), word };
            let is_free = |mark: &LinkMark<'_>| {
                let rect = mark.rect();
                rect.kept_in(&self.bounds) == rect && !taken.iter().any(|other| other.overlaps(&rect))
            };
            let candidates = [word, ""].into_iter().flat_map(|word| shares.map(|share| mark(word, share)));
            let best = candidates.filter(is_free).min_by_key(|mark| (mark.word != word, self.links_under(mark, scene)));
            let chosen = best.unwrap_or_else(|| mark("", shares[0]));
            taken.push(chosen.rect());
            marks.push(chosen);
        }
        marks
    }

    /// How many other links a mark would seem to cut too.
    fn links_under(&self, mark: &LinkMark<'_>, scene: &Scene) -> usize {
        let cross = Rect { x: mark.at.x, y: mark.at.y, width: 0.0, height: 0.0 }.grown(CROSS_RADIUS + 2.0);
        let is_under = |route: &Route| {
            let mut pieces = route.samples().zip(route.samples().skip(1));
            pieces.any(|((_, from), (_, to))| cross.is_crossed_by(from, to))
        };
        let others = scene.links.iter().filter(|link| *link != mark.link && link.state != "walled");
        others.filter_map(|link| self.route(link.from, link.to)).filter(is_under).count()
    }
}
