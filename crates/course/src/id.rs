//! Short names, by which submissions and addresses call exercises, questions and answers.

use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::Problem;

/// Whether a text can be a short name: 1 to 40 small letters, digits and hyphens.
#[must_use]
pub fn is_id(text: &str) -> bool {
    let is_letter = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    (1..=40).contains(&text.len()) && text.bytes().all(is_letter)
}

/// A short name that stands in submissions and addresses.
pub(super) fn check_id(field: &str, id: &str) -> Result<(), Problem> {
    if is_id(id) {
        return Ok(());
    }
    let message = format!("expected 1 to 40 small letters, digits and hyphens, not {}", quoted(id));
    Err(Problem::new(format!("{field}.id"), message))
}

/// The name of a file without its folder and its ending.
pub(super) fn id_of(file: &str) -> String {
    let name = file.rsplit(['/', '\\']).next().unwrap_or(file);
    name.strip_suffix(".toml").unwrap_or(name).to_owned()
}
