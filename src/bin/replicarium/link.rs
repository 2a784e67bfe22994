//! Links, which the command line takes wherever it takes a scenario.

use std::path::Path;

use anyhow::{Result, bail};
use replicarium::text::quoted;

/// The link in an argument: a whole address, `#r3.…` or `r3.…`. A file of that name takes precedence.
pub fn in_argument(argument: &str) -> Result<Option<&str>> {
    if Path::new(argument).exists() {
        return Ok(None);
    }
    let link = in_text(argument);
    if link.is_none() && (argument.starts_with("http://") || argument.starts_with("https://")) {
        bail!(
            "the address {} does not contain a run (a part that starts with #r3. or #r2.); copy a link with Share on the page, or download the scenario and pass its file name",
            quoted(argument)
        );
    }
    Ok(link)
}

/// The link in a text that consists only of a link or its address.
pub fn in_text(text: &str) -> Option<&str> {
    let text = text.trim();
    let link = text.rsplit('#').next()?;
    let (version, content) = link.strip_prefix('r')?.split_once('.')?;
    let is_version = !version.is_empty() && version.bytes().all(|byte| byte.is_ascii_digit());
    (is_version && content != "toml" && !text.contains('\n')).then_some(link)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_distinguished_from_a_name_and_from_a_scenario() {
        for text in ["r2.abc", "#r2.abc", "https://example.org/a?b=c#r2.abc", " r2.abc\r\n"] {
            assert_eq!(in_text(text), Some("r2.abc"), "{text}");
        }
        for text in ["rot-caught", "r2.toml", "r.abc", "ring.abc", "version = 2\n#r2.abc", "a#/course", ""] {
            assert_eq!(in_text(text), None, "{text}");
        }
    }
}
