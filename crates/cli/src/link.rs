//! Links, which the command line takes wherever it takes a scenario.

use std::path::Path;

use anyhow::{Result, bail};
use replicarium_engine::text::quoted;

use crate::host::Host;

/// The link in an argument: a whole address, `#r3.…` or `r3.…`. A file of that name takes precedence.
pub fn in_argument<'a>(host: &dyn Host, argument: &'a str) -> Result<Option<&'a str>> {
    if host.metadata(Path::new(argument)).is_ok() {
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
    let is_address = text.contains('#') || text.contains("://");
    // A route may precede the link, as in `#/view/r3.…`.
    let link = if is_address { text.rsplit(['#', '/']).next()? } else { text };
    let (version, content) = link.strip_prefix('r')?.split_once('.')?;
    let is_version = !version.is_empty() && version.bytes().all(|byte| byte.is_ascii_digit());
    (is_version && content != "toml" && !text.contains('\n')).then_some(link)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_distinguished_from_a_name_and_from_a_scenario() {
        for text in ["r2.abc", "#r2.abc", "#/view/r2.abc", "https://example.org/a?b=c#r2.abc", " r2.abc\r\n"] {
            assert_eq!(in_text(text), Some("r2.abc"), "{text}");
        }
        for text in ["rot-caught", "r2.toml", "r.abc", "ring.abc", "version = 2\n#r2.abc", "a#/end", ""] {
            assert_eq!(in_text(text), None, "{text}");
        }
    }
}
