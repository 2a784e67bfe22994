//! The sequential specifications of a counter, a set and a text. Each value that the search meets gets a number.

use super::table::Table;
use crate::history::{Call, Edit, Operation};

/// No budget allows more, and the values that clients saw are numbered before one applies.
const BYTES_LIMIT: usize = 1 << 29;

#[expect(clippy::struct_excessive_bools, reason = "they are independent facts about a key")]
pub(crate) struct Model {
    /// Distinct, so that the search can tell equal edits.
    edits: Vec<Edit>,
    edit_numbers: Table,
    /// A set is stored as one bit for each of these items. Any other value is stored as its text.
    items: Option<Table>,
    values: Table,
    /// Whether nothing but additions, or nothing but increments, changes it. Their order then doesn't matter.
    pub commutes: bool,
    /// Whether it also never shrinks.
    grows: bool,
    /// Whether an absent counter is 0, and an absent set is empty. That holds if only edits can have created the key.
    absent_is_empty: bool,
    is_counter: bool,
    /// The work since the search last asked.
    pub steps: u64,
}

impl Model {
    /// None if the key has no edits. `exists` tells whether it is known to be there from the start.
    pub fn new(operations: &[&Operation], exists: bool) -> Option<Self> {
        let edits =
            || operations.iter().filter_map(|one| if let Call::Edit(edit) = &one.call { Some(edit) } else { None });
        edits().next()?;
        let is_only_edited = operations.iter().all(|one| matches!(one.call, Call::Read | Call::Edit(_)));
        let has_appends = operations.iter().any(|one| matches!(one.call, Call::Append(_)));
        let is_set = !has_appends && edits().all(|edit| matches!(edit, Edit::Add(_) | Edit::Remove(_)));
        let is_counter = edits().all(|edit| matches!(edit, Edit::Increment(_)));
        let commutes = is_only_edited && (is_counter || edits().all(|edit| matches!(edit, Edit::Add(_))));
        // Larger steps could wrap around.
        let is_small = |edit: &Edit| matches!(edit, Edit::Add(_) | Edit::Increment(0..=0xffff_ffff));
        Some(Self {
            edits: Vec::new(),
            edit_numbers: Table::default(),
            items: is_set.then(Table::default),
            values: Table::default(),
            commutes,
            grows: commutes && edits().all(is_small),
            absent_is_empty: is_only_edited && !exists,
            is_counter,
            steps: 0,
        })
    }

    pub fn values(&self) -> usize {
        self.values.len()
    }

    pub fn is_larger_than(&self, bytes: usize) -> bool {
        self.values.bytes > bytes.min(BYTES_LIMIT)
    }

    pub fn add_edit(&mut self, edit: &Edit) -> usize {
        let name = match edit {
            Edit::Increment(by) => format!("={by}"),
            Edit::Add(item) => format!("+{}", item.identity()),
            Edit::Remove(item) => format!("-{}", item.identity()),
            Edit::Insert { at, text } => format!(">{at} {text}"),
            Edit::Erase { at, count } => format!("<{at} {count}"),
        };
        let number = self.edit_numbers.number(name.as_bytes(), &mut self.steps);
        self.edits.extend((number == self.edits.len()).then(|| edit.clone()));
        number
    }

    /// The number of a value; none if it is absent.
    pub fn number(&mut self, value: Option<&str>) -> Option<usize> {
        let text = value.or(self.absent_is_empty.then_some(if self.is_counter { "0" } else { "" }))?;
        if self.is_larger_than(BYTES_LIMIT) {
            return None;
        }
        let mut stored = if self.items.is_some() { Vec::new() } else { text.as_bytes().to_vec() };
        for item in lines(text) {
            self.switch(&mut stored, item, true);
        }
        Some(self.values.number(&stored, &mut self.steps))
    }

    /// The value after an edit. An absent one counts as empty.
    pub fn apply(&mut self, value: Option<usize>, edit: usize) -> usize {
        let mut stored = value.map_or(&[][..], |value| self.values.get(value)).to_vec();
        let edit = self.edits[edit].clone();
        match &edit {
            Edit::Add(item) | Edit::Remove(item) if self.items.is_some() => {
                self.switch(&mut stored, item.identity(), matches!(edit, Edit::Add(_)));
            }
            _ => stored = edited(&String::from_utf8_lossy(&stored), &edit).into_bytes(),
        }
        self.values.number(&stored, &mut self.steps)
    }

    /// Whether no edits can turn the first value into the second.
    pub fn has_passed(&self, value: usize, wanted: usize) -> bool {
        let value = self.values.get(value);
        let wanted = self.values.get(wanted);
        let count = |bytes| counted(&String::from_utf8_lossy(bytes));
        self.grows
            && if self.is_counter {
                count(value) > count(wanted) && count(value) < i64::MAX / 2
            } else {
                value.len() > wanted.len() || value.iter().zip(wanted).any(|(has, allowed)| has & !allowed != 0)
            }
    }

    /// Sets or clears the bit of a set's item. The last byte is never 0.
    fn switch(&mut self, bits: &mut Vec<u8>, item: &str, is_in: bool) {
        let Some(items) = &mut self.items else { return };
        let number = items.number(item.as_bytes(), &mut self.steps);
        bits.resize(bits.len().max(number / 8 + 1), 0);
        bits[number / 8] = bits[number / 8] & !(1 << (number % 8)) | u8::from(is_in) << (number % 8);
        bits.truncate(bits.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1));
    }
}

pub(super) fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.split('\n').filter(|line| !line.is_empty())
}

/// Anything that is no number counts as 0.
pub(super) fn counted(text: &str) -> i64 {
    text.trim_ascii().parse().unwrap_or(0)
}

fn edited(before: &str, edit: &Edit) -> String {
    let offset = |characters: u32| before.char_indices().nth(characters as usize).map_or(before.len(), |(at, _)| at);
    match edit {
        Edit::Increment(by) => counted(before).wrapping_add(*by).to_string(),
        Edit::Add(item) | Edit::Remove(item) => {
            let is_added = matches!(edit, Edit::Add(_));
            let mut items: Vec<&str> = lines(before).filter(|line| is_added || *line != item.identity()).collect();
            items.extend((is_added && !items.contains(&item.identity())).then_some(item.identity()));
            items.join("\n")
        }
        Edit::Insert { at, text } => [&before[..offset(*at)], text, &before[offset(*at)..]].concat(),
        Edit::Erase { at, count } => [&before[..offset(*at)], &before[offset(at.saturating_add(*count))..]].concat(),
    }
}
