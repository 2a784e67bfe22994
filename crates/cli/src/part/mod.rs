//! A part: the result of one shard of a job, which `replicarium merge` combines with the others.
//!
//! It is text, so that it survives any shell's redirection:
//!
//! ```text
//! replicarium part 1
//! the header, as one line of JSON
//! the payload: postcard, deflated, in lines of Base64
//! checksum HEX
//! ```

mod job;
mod set;
mod shard;

use std::io::{self, Read as _};
use std::path::Path;

use anyhow::{Context as _, Result, bail, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use miniz_oxide::{deflate, inflate};
use replicarium_engine::text::quoted;
use replicarium_scenario::decode_text;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub use self::job::Job;
pub use self::set::PartSet;
pub use self::shard::{SHARDS_LIMIT, Shard};
use crate::ExitStatus;
use crate::host::Host;

const MARKER: &str = "replicarium part ";
const VERSION: &str = "1";
const CHECKSUM: &str = "checksum ";
/// The bytes in a line of 76 Base64 characters.
const LINE_BYTES: usize = 57;
/// A payload may be this large, or this many times as large as its compressed form.
const PAYLOAD_LIMIT_BYTES: usize = 256 << 20;
const EXPANSION_LIMIT: usize = 50;
const RERUN: &str = "run its shard again and replace the file";

#[derive(Serialize, Deserialize)]
struct Header {
    shard: Shard,
    #[serde(flatten)]
    job: Job,
}

/// A part whose checksum is correct.
pub struct Part {
    /// The file's name, for messages.
    name: String,
    shard: Shard,
    job: Job,
    /// It stays compressed, so that only one payload at a time takes its full size.
    deflated: Vec<u8>,
}

/// Writes a finished shard's part to standard output. Failures that the shard found are `merge`'s to report, so that a
/// scheduler doesn't take them for a failed task.
pub fn write(host: &dyn Host, job: Job, shard: Shard, payload: &impl Serialize) -> Result<ExitStatus> {
    let mut lines = vec![format!("{MARKER}{VERSION}"), serde_json::to_string(&Header { shard, job })?];
    let payload = postcard::to_vec(payload).ok().context("the part can't be encoded")?;
    let mut deflated = deflate::compress_to_vec(&payload, 6);
    if payload.len() > payload_limit(&deflated) {
        deflated = deflate::compress_to_vec(&payload, 0);
    }
    lines.extend(deflated.chunks(LINE_BYTES).map(|bytes| STANDARD.encode(bytes)));
    lines.push(format!("{CHECKSUM}{}\n", checksum(&lines)));
    host.output().write(&lines.join("\n"))?;
    Ok(ExitStatus::Success)
}

/// Ends an interrupted shard. It has no part, since `merge` could not tell which work is missing from it.
pub fn interrupted(host: &dyn Host, shard: Shard) -> ExitStatus {
    host.note(&format!("shard {shard} was interrupted, so it wrote no part; run it again"));
    ExitStatus::Interrupted
}

impl Part {
    fn read(host: &dyn Host, path: &Path) -> Result<Self> {
        let name = path.display().to_string();
        let bytes = read_bytes(host, path).with_context(|| format!("{name} can't be read"))?;
        let text = decode_text(&name, &bytes).ok();
        let text = text.with_context(|| format!("{name} is damaged or is not a part, as it is not text; {RERUN}"))?;
        Self::parse(name, &text)
    }

    fn parse(name: String, text: &str) -> Result<Self> {
        let lines: Vec<&str> = text.split(['\n', '\r']).map(str::trim).filter(|line| !line.is_empty()).collect();
        let Some(first) = lines.first() else { bail!("{name} is empty; {RERUN}") };
        let truncated = || format!("{name} is truncated; {RERUN}");
        ensure!(!MARKER.starts_with(first), truncated());
        let Some(version) = first.strip_prefix(MARKER) else {
            bail!(
                "{name} is not a part, as it begins with {}; save only the standard output of a command with --shard",
                quoted(first)
            );
        };
        ensure!(
            version == VERSION,
            "{name} has format version {}, but this program reads version {VERSION}; merge with the program that wrote it",
            quoted(version)
        );
        let end = lines.iter().position(|line| line.starts_with(CHECKSUM)).with_context(truncated)?;
        ensure!(end + 1 == lines.len(), "{name} has text after its checksum; save each part alone in its own file");
        let expected = checksum(&lines[..end]);
        let found = &lines[end][CHECKSUM.len()..];
        ensure!(found.len() >= expected.len(), truncated());
        ensure!(found == expected, "{name} was edited or damaged, as its checksum doesn't match; {RERUN}");

        let [_, header, payload @ ..] = &lines[..end] else { bail!(damaged(&name)) };
        let Header { shard, job } = serde_json::from_str(header).ok().with_context(|| damaged(&name))?;
        let deflated = STANDARD.decode(payload.concat()).ok().with_context(|| damaged(&name))?;
        Ok(Self { name, shard, job, deflated })
    }

    /// What the shard gave to [`write`].
    pub fn payload<T: DeserializeOwned>(&self) -> Result<T> {
        let limit = payload_limit(&self.deflated);
        let bytes = inflate::decompress_to_vec_with_limit(&self.deflated, limit);
        ensure!(
            !bytes.as_ref().is_err_and(|error| error.status == inflate::TINFLStatus::HasMoreOutput),
            "{} unpacks to more than {} MiB, the limit for a part of its size; {RERUN}",
            self.name,
            limit >> 20
        );
        bytes.ok().and_then(|bytes| postcard::from_bytes(&bytes).ok()).with_context(|| damaged(&self.name))
    }
}

fn payload_limit(deflated: &[u8]) -> usize {
    PAYLOAD_LIMIT_BYTES.max(deflated.len().saturating_mul(EXPANSION_LIMIT))
}

fn damaged(name: &str) -> String {
    format!("{name} is damaged; {RERUN}")
}

/// Reads all of a part, but only the start of any other file, which may be huge.
fn read_bytes(host: &dyn Host, path: &Path) -> io::Result<Vec<u8>> {
    let mut file = host.open(path)?;
    let mut bytes = Vec::new();
    file.by_ref().take(4_096).read_to_end(&mut bytes)?;
    if String::from_utf8_lossy(&bytes).replace('\0', "").contains(MARKER) {
        file.read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

/// It covers lines, not bytes, so that a transfer may change the line endings.
fn checksum(lines: &[impl AsRef<str>]) -> String {
    let mut hasher = blake3::Hasher::new();
    for line in lines {
        hasher.update(line.as_ref().as_bytes()).update(b"\n");
    }
    hasher.finalize().to_hex().to_string()
}
