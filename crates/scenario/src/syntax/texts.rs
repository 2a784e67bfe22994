//! Validates the texts of a scenario, which are shown on the page and in terminals.

use replicarium_engine::text::turns_direction;

use crate::error::Problem;

/// Checks that a text is not blank, not too long, and has no bidirectional controls, which could make `gnp.exe` look
/// like `exe.png`.
pub fn check(field: &str, text: &str, limit: usize) -> Result<(), Problem> {
    if text.trim().is_empty() || text.chars().count() > limit {
        return Err(Problem::new(field, format!("expected a text of 1 to {limit} characters")));
    }
    match text.chars().find(|letter| turns_direction(*letter)) {
        Some(letter) => {
            let code = u32::from(letter);
            let message = format!("expected a text without the bidirectional control character U+{code:04X}");
            Err(Problem::new(field, message))
        }
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bidirectional_controls_are_refused_but_right_to_left_scripts_are_not() {
        assert!(check("title", "Safe \u{202e}gnp.exe", 80).is_err());
        assert!(check("title", "\u{2067}notes\u{2069}", 80).is_err());
        assert!(check("title", "שלום, world", 80).is_ok());
    }
}
