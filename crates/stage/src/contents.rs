//! Contents and edits as short labels.

use replicarium_engine::replication::Edit;
use replicarium_engine::sim::{Content, OperationId};
use replicarium_engine::text::visible;
use replicarium_session::Session;

use crate::words::shortened;

/// The most characters of a message's label.
pub(crate) const LABEL_CHARACTERS: usize = 18;
/// The number of leading bytes that decide whether a file is a text.
const SHORT_BYTES: usize = 500;
const SHORT_CHARACTERS: usize = 60;

/// The beginning of a text, on one line. A short corrupt text keeps its readable part.
#[must_use]
pub fn short_text(content: &Content) -> Option<String> {
    let all = content.bytes();
    let is_short = content.bytes().len() <= SHORT_BYTES;
    let starts_letter = |at: &usize| all[*at] & 0xc0 != 0x80;
    let bytes = if is_short { all } else { &all[..(SHORT_BYTES - 3..=SHORT_BYTES).rfind(starts_letter)?] };
    // Generated contents begin with four words of five letters, and mean nothing.
    if bytes.iter().skip(5).step_by(6).take(4).eq(b"---\n") && bytes[..5].iter().all(u8::is_ascii_lowercase) {
        return None;
    }
    let whole = String::from_utf8_lossy(bytes);
    let is_text =
        is_short && content.is_corrupt() || matches!(whole, std::borrow::Cow::Borrowed(_)) && !bytes.contains(&0);
    is_text.then(|| shortened(&one_line(&whole), SHORT_CHARACTERS)).filter(|text| !text.is_empty())
}

pub(crate) fn one_line(text: &str) -> String {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.map(|line| visible(line).to_string()).collect::<Vec<_>>().join(", ")
}

/// "+3", "−eggs".
pub(crate) fn edit_label(edit: &Edit) -> String {
    let short = |text| shortened(&visible(text), LABEL_CHARACTERS);
    match edit {
        Edit::Increment(by) => format!("{}{}", if *by < 0 { "−" } else { "+" }, by.unsigned_abs()),
        Edit::Add(text) | Edit::Insert { text, .. } => format!("+{}", short(text)),
        Edit::Remove(item) => format!("−{}", short(item)),
        Edit::Erase { count, .. } => format!("erase {count}"),
        _ => "edit".to_owned(),
    }
}

/// A write as its edit if `as_edit`, or else as so many characters of its text, in quotes.
#[must_use]
pub fn change_label(session: &Session, write: OperationId, as_edit: bool, characters: usize) -> Option<String> {
    match session.edit_of(write) {
        Some(edit) if as_edit => Some(edit_label(edit)),
        _ => Some(format!("“{}”", shortened(&short_text(session.written_by(write)?)?, characters))),
    }
}
