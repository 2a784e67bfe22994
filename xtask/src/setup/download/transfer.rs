//! Fetches a file with the system's curl, which knows the user's proxy and certificates.

use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::process::{Output, Stdio};
use std::thread;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};

use crate::system::process::command;
use crate::system::progress::Progress;

const CONNECT_SECONDS_LIMIT: &str = "10";

/// A transfer has no other time limit, so that a browser also arrives over a slow line.
const STALL_SECONDS_LIMIT: &str = if cfg!(test) { "2" } else { "30" };

/// How often in a row an attempt that gets no further is repeated.
const RETRIES: u32 = 5;

/// The same before the first byte. It is lower, so that a closed network is soon given up.
const RETRIES_AT_START: u32 = 1;

/// It doubles with each retry in a row.
const FIRST_PAUSE: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 1000 });

const BYTES_PER_TICK: u64 = 1 << 16;

/// curl's exit code for a server that answers a range request with the whole file.
const CURL_RANGE_ERROR: i32 = 33;

/// What a failed attempt calls for.
enum Recovery {
    Resume,
    Restart,
    GiveUp,
}

/// Appends what `file` lacks, and returns the whole content.
pub fn fetch(address: &str, file: &mut File) -> Result<Vec<u8>> {
    complete(address, file).with_context(|| format!("{address} can't be downloaded"))?;
    let mut bytes = Vec::new();
    file.rewind()?;
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

pub fn fetch_text(address: &str) -> Result<String> {
    let mut file = tempfile::tempfile().context("no temporary file can be created")?;
    Ok(String::from_utf8_lossy(&fetch(address, &mut file)?).trim().to_owned())
}

fn complete(address: &str, file: &mut File) -> Result<()> {
    let mut progress = Progress::new("curl");
    let mut furthest = file.seek(SeekFrom::End(0))?;
    let mut retries = 0;
    loop {
        let offset = file.seek(SeekFrom::End(0))?;
        let output = curl(address, offset, file, &mut progress)?;
        if output.status.success() {
            return Ok(());
        }
        let length = file.stream_position()?;
        if length > furthest {
            furthest = length;
            retries = 0;
        }
        let message = String::from_utf8_lossy(&output.stderr);
        let message = message.trim();
        let limit = if furthest == 0 { RETRIES_AT_START } else { RETRIES };
        match recovery(output.status.code(), message) {
            Recovery::Restart if offset > 0 => file.set_len(0)?,
            Recovery::Resume if retries < limit => {
                progress.print(&format!("   {message}; retry {} of {limit}", retries + 1));
                thread::sleep(FIRST_PAUSE * 2_u32.pow(retries));
                retries += 1;
            }
            _ => bail!("{message}"),
        }
    }
}

fn recovery(exit_code: Option<i32>, message: &str) -> Recovery {
    let status = message.split_once("returned error: ").and_then(|(_, rest)| rest.get(..3)?.parse::<u16>().ok());
    match status {
        None if exit_code == Some(CURL_RANGE_ERROR) => Recovery::Restart,
        Some(416) => Recovery::Restart,
        None | Some(408 | 429 | 500..) => Recovery::Resume,
        Some(_) => Recovery::GiveUp,
    }
}

fn curl(address: &str, offset: u64, file: &mut File, progress: &mut Progress) -> Result<Output> {
    let mut curl = command("curl");
    curl.args(["--fail", "--silent", "--show-error", "--location", "--proto-redir", "=https"]);
    curl.args(["--connect-timeout", CONNECT_SECONDS_LIMIT]);
    curl.args(["--speed-limit", "1", "--speed-time", STALL_SECONDS_LIMIT]);
    curl.args(["--continue-at", &offset.to_string(), "--url", address]);
    // The file comes through a pipe, because a curl that is a snap can't write into a hidden folder such as the cache.
    curl.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = curl.spawn().context("curl can't be started, so install it with your package manager")?;
    let mut body = child.stdout.take().context("curl has no output")?;
    while io::copy(&mut body.by_ref().take(BYTES_PER_TICK), file)? > 0 {
        progress.set_activity(format!("{} MB downloaded", file.stream_position()? / 1_000_000));
        progress.tick();
    }
    Ok(child.wait_with_output()?)
}
