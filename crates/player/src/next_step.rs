//! How the next step is announced to a screen reader.

/// The key that presses the control which has this as its `aria-keyshortcuts`. Screen readers take plain letters.
pub const NEXT_KEY: &str = "Alt+N";

/// The sentence that names the next step and its key.
#[must_use]
pub fn sentence(label: &str) -> String {
    let prefix = if label.starts_with("Next") { "" } else { "Next: " };
    format!("{prefix}{label} ({NEXT_KEY}).")
}
