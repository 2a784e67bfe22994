//! Fetches a file with the system's curl, which knows the user's proxy and certificates.

use std::io::Read as _;
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};

use crate::system::process::command;
use crate::system::progress::Progress;

const CONNECT_SECONDS_LIMIT: &str = "10";

/// A transfer has no other time limit, so that a browser also arrives over a slow line.
const STALL_SECONDS_LIMIT: u32 = 30;

const BYTES_PER_TICK: u64 = 1 << 16;

pub fn fetch(address: &str) -> Result<Vec<u8>> {
    curl(address, STALL_SECONDS_LIMIT).with_context(|| format!("{address} can't be downloaded"))
}

pub fn fetch_text(address: &str) -> Result<String> {
    Ok(String::from_utf8_lossy(&fetch(address)?).trim().to_owned())
}

fn curl(address: &str, stall_seconds_limit: u32) -> Result<Vec<u8>> {
    let mut curl = command("curl");
    curl.args(["--fail", "--silent", "--show-error", "--location", "--proto-redir", "=https"]);
    curl.args(["--connect-timeout", CONNECT_SECONDS_LIMIT]);
    curl.args(["--speed-limit", "1", "--speed-time", &stall_seconds_limit.to_string(), "--url", address]);
    // The file comes through a pipe, because a curl that is a snap can't write into a hidden folder such as the cache.
    curl.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = curl.spawn().context("curl can't be started, so install it with your package manager")?;
    let mut body = child.stdout.take().context("curl has no output")?;
    let mut bytes = Vec::new();
    let mut progress = Progress::new("curl");
    while body.by_ref().take(BYTES_PER_TICK).read_to_end(&mut bytes)? > 0 {
        progress.set_activity(format!("{} MB downloaded", bytes.len() / 1_000_000));
        progress.tick();
    }
    let output = child.wait_with_output()?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader, Write as _};
    use std::net::{Ipv4Addr, TcpListener};
    use std::thread;

    use super::*;

    #[test]
    fn a_silent_server_times_out() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let error = curl(&format!("http://{}", listener.local_addr().unwrap()), 1).unwrap_err();
        assert!(error.to_string().contains("curl: (28)"), "{error}");
    }

    #[test]
    fn a_connection_that_closes_early_is_an_error() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let address = format!("http://{}", listener.local_addr().unwrap());
        thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            BufReader::new(&stream).lines().map(Result::unwrap).find(String::is_empty);
            stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nhalf").unwrap();
        });
        let error = format!("{:#}", fetch(&address).unwrap_err());
        assert!(error.contains(&address) && error.contains("curl: (18)"), "{error}");
    }
}
