//! The lines of a text, as the browser has wrapped and clipped them.

use wasm_bindgen::JsCast as _;
use web_sys::{DomRect, HtmlElement, Node};

use super::{computed, style_of};

/// The width of an ellipsis, as a share of its line's height.
const ELLIPSIS_WIDTH: f64 = 0.85;

struct Letter {
    sign: char,
    rect: DomRect,
}

pub(super) struct Line {
    letters: Vec<Letter>,
    top: f64,
    height: f64,
    is_cut: bool,
    is_right_to_left: bool,
}

impl Line {
    pub(super) fn left(&self) -> f64 {
        let left = self.letters.iter().map(|letter| letter.rect.left()).fold(f64::MAX, f64::min);
        if self.is_cut && self.is_right_to_left { left - ELLIPSIS_WIDTH * self.height } else { left }
    }

    pub(super) fn baseline(&self) -> f64 {
        self.top + 0.79 * self.height
    }

    pub(super) fn text(&self) -> String {
        let text: String = self.letters.iter().map(|letter| letter.sign).chain(self.is_cut.then_some('…')).collect();
        // Unlike the attribute `direction`, these marks leave a text's position at its left end.
        if self.is_right_to_left { format!("\u{202b}{text}\u{202c}") } else { text }
    }

    /// Makes room for an ellipsis.
    fn cut(&mut self, clip: &DomRect) {
        self.is_cut = true;
        while let [_, .., Letter { rect, .. }] = &self.letters[..] {
            let room = if self.is_right_to_left { rect.left() - clip.left() } else { clip.right() - rect.right() };
            if room >= ELLIPSIS_WIDTH * self.height {
                break;
            }
            self.letters.pop();
        }
    }
}

/// An ellipsis stands for the letters that are outside `clip`.
pub(super) fn visible_lines(node: &Node, clip: Option<&DomRect>) -> Option<Vec<Line>> {
    if clip.is_none() {
        return measure(node, clip);
    }
    // WebKit reports the letters that its own ellipsis replaces as inside the box.
    let style = node.parent_element()?.unchecked_into::<HtmlElement>().style();
    style.set_property("text-overflow", "clip").ok()?;
    let lines = measure(node, clip);
    style.remove_property("text-overflow").ok()?;
    lines
}

fn measure(node: &Node, clip: Option<&DomRect>) -> Option<Vec<Line>> {
    let range = node.owner_document()?.create_range().ok()?;
    let is_right_to_left = computed(&style_of(&node.parent_element()?)?, "direction") == "rtl";
    let mut lines = Vec::<Line>::new();
    let mut offset = 0;
    for letter in node.text_content()?.chars() {
        range.set_start(node, offset).ok()?;
        offset += if letter.len_utf16() == 1 { 1 } else { 2 };
        range.set_end(node, offset).ok()?;
        let rect = range.get_bounding_client_rect();
        let is_hidden = clip.is_some_and(|clip| is_outside(&rect, clip));
        match lines.last_mut() {
            // Collapsed white space takes no room.
            _ if letter.is_whitespace() && (is_hidden || rect.width() == 0.0) => {}
            None if is_hidden => {}
            Some(line) if is_hidden => line.cut(clip?),
            Some(line) if (line.top - rect.top()).abs() < line.height / 2.0 => {
                line.letters.push(Letter { sign: letter, rect });
            }
            _ => lines.push(Line {
                top: rect.top(),
                height: rect.height(),
                letters: vec![Letter { sign: letter, rect }],
                is_cut: false,
                is_right_to_left,
            }),
        }
    }
    Some(lines)
}

fn is_outside(letter: &DomRect, clip: &DomRect) -> bool {
    letter.left() < clip.left() - 1.0 || letter.right() > clip.right() + 1.0 || letter.bottom() > clip.bottom() + 4.0
}
