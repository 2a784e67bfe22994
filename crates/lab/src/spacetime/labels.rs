//! Greedy label placement. Each label takes the first free spot, and is dropped if there is none.

/// A bounding box.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Box {
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

impl Box {
    fn overlaps(&self, other: &Self) -> bool {
        self.x < other.x + other.width
            && other.x < self.x + self.width
            && self.y < other.y + other.height
            && other.y < self.y + self.height
    }
}

/// A text's position and anchor.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Spot {
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) anchor: Anchor,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Anchor {
    Start,
    Middle,
    End,
}

impl Anchor {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Middle => "middle",
            Self::End => "end",
        }
    }
}

/// An upper bound on the average width of a character in a label.
const LETTER: f64 = 6.7;
const ASCENT: f64 = 11.0;
const HEIGHT: f64 = 15.0;
/// The padding at both ends, so that two labels are not read as one.
const PADDING: f64 = 5.0;

/// The areas that are already occupied.
pub(crate) struct Places {
    bounds: Box,
    taken: Vec<Box>,
}

impl Places {
    pub(crate) fn new(bounds: Box) -> Self {
        Self { bounds, taken: Vec::new() }
    }

    pub(crate) fn take(&mut self, taken: Box) {
        self.taken.push(taken);
    }

    /// Reserves the first spot at which the text is within bounds and overlaps nothing.
    pub(crate) fn find(&mut self, text: &str, spots: &[Spot]) -> Option<Spot> {
        for spot in spots {
            let found = extent(text, *spot);
            let inside = found.x >= self.bounds.x
                && found.y >= self.bounds.y
                && found.x + found.width <= self.bounds.x + self.bounds.width
                && found.y + found.height <= self.bounds.y + self.bounds.height;
            if inside && !self.taken.iter().any(|taken| taken.overlaps(&found)) {
                self.taken.push(found);
                return Some(*spot);
            }
        }
        None
    }
}

/// The bounding box of a text at a spot.
fn extent(text: &str, spot: Spot) -> Box {
    #[allow(clippy::cast_precision_loss)]
    let width = text.chars().count() as f64 * LETTER + 2.0 * PADDING;
    let x = match spot.anchor {
        Anchor::Start => spot.x - PADDING,
        Anchor::Middle => spot.x - width / 2.0,
        Anchor::End => spot.x - width + PADDING,
    };
    Box { x, y: spot.y - ASCENT, width, height: HEIGHT }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_label_covers_another_or_leaves_the_drawing() {
        let mut places = Places::new(Box { x: 0.0, y: 0.0, width: 200.0, height: 40.0 });
        let spot = |x, y| Spot { x, y, anchor: Anchor::Start };
        assert!(places.find("one", &[spot(10.0, 20.0)]).is_some());
        assert!(places.find("two", &[spot(12.0, 22.0)]).is_none());
        assert_eq!(places.find("two", &[spot(12.0, 22.0), spot(90.0, 22.0)]).map(|spot| spot.x), Some(90.0));
        assert!(places.find("too far to the right", &[spot(150.0, 38.0)]).is_none());
    }
}
