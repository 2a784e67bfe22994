//! Which of a server's copies its card has room for.

use replicarium_engine::world::ServerStatus;

use super::{Node, Style};
use crate::scene::{Card, Chip};
use crate::words::text_width;

/// The width of a copy without its name, with the gap after it.
const MINI_WIDTH: f64 = 30.0;

/// The copies that a card draws. It counts the others, and never leaves out a highlighted one.
pub(crate) struct ShownCopies<'a> {
    pub(crate) rows: usize,
    /// The width of a row.
    pub(crate) room: f64,
    /// These have a row each.
    pub(crate) named: &'a [Chip],
    /// These share a row.
    pub(crate) small: Vec<&'a Chip>,
    /// The highlighted ones that have no room inside the card.
    pub(crate) on_rim: Vec<&'a Chip>,
    pub(crate) hidden: usize,
    /// Whether the count of the hidden ones has no room inside the card.
    pub(crate) is_count_on_rim: bool,
}

impl<'a> ShownCopies<'a> {
    pub(crate) fn new(card: &'a Card, node: &Node, has_button: bool) -> Self {
        let rows = match node.style {
            Style::Roomy(rows) | Style::Tight(rows) => rows,
            Style::Line => 0,
            _ => 1,
        };
        // The newest files keep their names; the others share a row.
        let named = if card.chips.len() <= rows { card.chips.len() } else { rows.saturating_sub(1) };
        let (others, named) = card.chips.split_at(card.chips.len() - named);
        let room = if rows == 0 { room_on_line(card, node, has_button) } else { node.rect.width - 16.0 };
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is a small count")]
        let places = if room > MINI_WIDTH * 0.8 { (room / MINI_WIDTH).max(1.0) as usize } else { 0 };
        let needs_place_for_count = places > 1 && others.len() + card.more.min(1) > places;
        let mut ranked: Vec<usize> = (0..others.len()).rev().collect();
        ranked.sort_by_key(|index| !others[*index].is_highlighted);
        let (inside, outside) = ranked.split_at(others.len().min(places - usize::from(needs_place_for_count)));
        let chips = |indices: &[usize]| -> Vec<&Chip> {
            others.iter().enumerate().filter(|(index, _)| indices.contains(index)).map(|(_, chip)| chip).collect()
        };
        let mut on_rim = chips(outside);
        on_rim.retain(|chip| chip.is_highlighted);
        let hidden = outside.len() - on_rim.len() + card.more;
        Self { rows, room, named, small: chips(inside), on_rim, hidden, is_count_on_rim: places <= 1 }
    }
}

/// Whether a card has too little room for its usual heading.
pub(crate) fn is_narrow(card: &Card, node: &Node, has_button: bool) -> bool {
    let narrowest = match node.style {
        // The contents of a lone copy say more than an ordinary role.
        Style::Line if !has_button && card.chips.len() + card.more == 1 => 185.0,
        Style::Line if !has_button => 130.0,
        Style::Roomy(_) | Style::Line | Style::Flat => 215.0,
        Style::Tight(_) => 150.0,
        Style::Upright { .. } => 76.0,
        Style::Box => 70.0,
        Style::Cell => 0.0,
    };
    node.rect.width < narrowest
}

/// How much wider than an ID its name is, about.
pub(crate) fn name_excess(card: &Card) -> f64 {
    (text_width(&card.name) - text_width(&card.id.to_string())).max(0.0)
}

fn room_on_line(card: &Card, node: &Node, has_button: bool) -> f64 {
    let is_narrow = is_narrow(card, node, has_button);
    let heading = match (is_narrow, has_button) {
        (true, false) => 34.0,
        (true, true) if card.status == ServerStatus::Up => 68.0,
        (true, true) => 92.0,
        (false, false) => 94.0,
        (false, true) => 150.0,
    };
    let unused_role = if card.role.is_empty() && !is_narrow { 56.0 } else { 0.0 };
    let room = node.rect.width - heading + unused_role;
    // A long name takes the room of all copies but one.
    (room - name_excess(card)).max(room.min(MINI_WIDTH))
}
