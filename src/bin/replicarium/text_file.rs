//! Decodes text files in the encodings that editors save.

use anyhow::{Context as _, Result};
use replicarium::session::Decoded;

use crate::output;

/// The text of a file, however its editor saved it. Prints a note if the encoding is unusual.
pub fn decode(bytes: &[u8], name: &str) -> Result<String> {
    let decoded =
        Decoded::from_bytes(bytes).with_context(|| format!("{name} is not a text file; save it as plain text"))?;
    if let Some(note) = decoded.note(name) {
        output::note(&note);
    }
    Ok(decoded.text)
}
