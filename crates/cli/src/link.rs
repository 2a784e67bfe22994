//! Links, which the command line takes wherever it takes a scenario.

use std::path::Path;

use anyhow::{Result, bail};
use replicarium_engine::text::quoted;
use replicarium_session::SharedAddress;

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

/// The text, if it consists only of a link or its address.
pub fn in_text(text: &str) -> Option<&str> {
    SharedAddress::parse(text).map(|_| text)
}
