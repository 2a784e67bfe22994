//! Decodes text files in the encodings that editors save.

use anyhow::{Context as _, Result};
use replicarium_scenario::Decoded;

use crate::host::Host;

/// The text of a file, however its editor saved it. Prints a note if the encoding is unusual.
pub fn decode(host: &dyn Host, bytes: &[u8], name: &str) -> Result<String> {
    let decoded =
        Decoded::from_bytes(bytes).with_context(|| format!("{name} is not a text file; save it as plain text"))?;
    if let Some(note) = decoded.note(name) {
        host.note(&note);
    }
    Ok(decoded.text)
}
