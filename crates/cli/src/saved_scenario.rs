//! Lets `--save` replace its own earlier output, but no scenario that someone has written or edited.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use replicarium_classroom::{FileKind, quoted_path};
use replicarium_scenario::SCENARIO_SIZE_LIMIT_BYTES;

use crate::host::Host;
use crate::output_file::is_stream;

const STAMP: &str = "# --save replaces this file only while it is unchanged. Checksum: ";
const CHECKSUM_DIGITS: usize = 16;

/// The text to save at this path: the scenario, and a comment with its checksum.
pub fn contents(host: &dyn Host, path: &Path, scenario: &str) -> Result<String> {
    let failure = || format!("the file {} can't be written", quoted_path(path));
    let is_file = host.metadata(path).is_ok_and(|metadata| metadata.kind == FileKind::File);
    if is_file && !is_stream(host, path) {
        host.check_output(path).with_context(failure)?;
        let old = host.read(path, 2 * SCENARIO_SIZE_LIMIT_BYTES).with_context(failure)?;
        host.mark_unused(path);
        let is_replaceable = old.is_empty() || str::from_utf8(&old).is_ok_and(is_unchanged);
        ensure!(
            is_replaceable,
            "{}: it has work that --save did not write; move it, or choose another name",
            failure()
        );
    }
    Ok(stamped(scenario))
}

fn stamped(scenario: &str) -> String {
    format!("{scenario}\n{STAMP}{}\n", &blake3::hash(scenario.as_bytes()).to_hex()[..CHECKSUM_DIGITS])
}

fn is_unchanged(text: &str) -> bool {
    text.rsplit_once(&format!("\n{STAMP}")).is_some_and(|(scenario, _)| stamped(scenario) == text)
}
