use std::time::Duration;

use super::test_server::{Fault, PROGRAM, TestServer};
use super::*;

/// Published archives, each with its top folder and one of its files.
const LAYOUTS: [[&str; 3]; 6] = [
    ["node-v22.22.0-win-x64.zip", "node-v22.22.0-win-x64/", "node_modules/npm/bin/npm-cli.js"],
    ["chromedriver-win64.zip", "chromedriver-win64/", "chromedriver.exe"],
    ["mdbook-v0.5.2-x86_64-pc-windows-msvc.zip", "", "mdbook.exe"],
    ["mdbook-v0.5.2-aarch64-apple-darwin.tar.gz", "", "mdbook"],
    [
        "wasm-bindgen-0.2.130-x86_64-pc-windows-msvc.tar.gz",
        "wasm-bindgen-0.2.130-x86_64-pc-windows-msvc/",
        "wasm-bindgen.exe",
    ],
    ["view-6.44.5.tgz", "package/", "dist/index.js"],
];

fn error_of(server: &TestServer, name: &str, checksum: Checksum) -> String {
    let folder = tempfile::tempdir().unwrap();
    let download = Download { address: server.source().address(name), checksum };
    format!("{:#}", download.unpack(&folder.path().join("tool")).unwrap_err())
}

#[test]
fn a_truncated_archive_leaves_nothing_and_the_next_attempt_succeeds() {
    let server = TestServer::start();
    for [name, top, file] in LAYOUTS {
        let whole = server.put_archive(name, &[format!("{top}{file}")], PROGRAM);
        for checksum in [Checksum::Pinned(sha256(&whole).leak()), Checksum::Unpublished] {
            let cache = tempfile::tempdir().unwrap();
            let folder = cache.path().join("a tool");
            let download = Download { address: server.source().address(name), checksum };
            let install = || staging::install(&folder, |scratch| download.unpack(scratch), |_| Ok(()));
            for length in [0, whole.len() / 2, whole.len() - 4] {
                server.put(name, &whole[..length]);
                assert!(install().unwrap_err().to_string().contains(name));
                assert_eq!(files::below(cache.path()).unwrap(), ["a tool.lock"]);
            }
            server.put(name, whole.clone());
            install().unwrap();
            assert_eq!(files::read_text(&folder.join(file)).unwrap(), PROGRAM);
        }
    }
}

#[test]
fn a_flipped_bit_is_noticed_without_a_published_checksum() {
    let server = TestServer::start();
    let content: String = (0..100).map(|number| sha256(&[number])).collect();
    for name in ["tool.zip", "tool.tar.gz"] {
        let mut bytes = server.put_archive(name, &["tool"], &content);
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        server.put(name, bytes);
        assert!(error_of(&server, name, Checksum::Unpublished).contains("can't be unpacked"));
    }
}

#[test]
fn an_archive_needs_its_expected_checksum() {
    let server = TestServer::start();
    server.put_archive("tool.tar.gz", &["tool"], PROGRAM);
    let other = sha256(b"another file");
    server.put("tool.tar.gz.other", other.clone());
    server.put("tool.tar.gz.portal", "<html>please sign in</html>");
    for (checksum, expected) in [
        (Checksum::Pinned(other.leak()), "is not used"),
        (Checksum::Published(".other"), "is not used"),
        (Checksum::Published(".portal"), "holds no SHA-256"),
        (Checksum::Published(".missing"), "error: 404"),
    ] {
        let error = error_of(&server, "tool.tar.gz", checksum);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_checksum_is_the_first_word_of_its_file() {
    let sum = "0F".repeat(32);
    assert_eq!(parse_checksum(&format!("{sum}\n")), Some(sum.to_lowercase()));
    assert_eq!(parse_checksum(&format!("{sum} *trunk.tar.gz\n")), Some(sum.to_lowercase()));
    assert_eq!(parse_checksum("404: Not Found"), None);
    assert_eq!(parse_checksum(""), None);
    assert_eq!(sha256(b"abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

/// A server with one archive, and a cache to install it into.
struct Fixture {
    server: TestServer,
    archive: Vec<u8>,
    cache: tempfile::TempDir,
}

impl Fixture {
    fn new(faults: impl IntoIterator<Item = Fault>) -> Self {
        let server = TestServer::start();
        let archive = server.put_archive("tool.tar.gz", &["tool"], PROGRAM);
        server.set_faults(faults);
        Self { server, archive, cache: tempfile::tempdir().unwrap() }
    }

    fn install(&self) -> Result<()> {
        let checksum = Checksum::Pinned(sha256(&self.archive).leak());
        let download = Download { address: self.server.source().address("tool.tar.gz"), checksum };
        staging::install(&self.cache.path().join("tool"), |scratch| download.unpack(scratch), |_| Ok(()))?;
        assert_eq!(files::below(self.cache.path())?, ["tool.lock", "tool/tool"]);
        Ok(())
    }

    fn leave_partial(&self, bytes: &[u8]) {
        fs::write(self.cache.path().join("tool.part.download"), bytes).unwrap();
    }
}

#[test]
fn a_download_is_resumed_as_long_as_it_makes_progress() {
    let fixture = Fixture::new([Fault::CloseAfter(5); 8]);
    fixture.install().unwrap();
    assert_eq!(fixture.server.offsets(), [0, 5, 10, 15, 20, 25, 30, 35, 40]);
}

#[test]
fn a_slow_download_outlasts_the_stall_limit() {
    let fixture = Fixture::new([Fault::Slow(Duration::from_secs(4))]);
    fixture.install().unwrap();
    assert_eq!(fixture.server.offsets(), [0]);
}

#[test]
fn a_stalled_download_is_resumed() {
    let fixture = Fixture::new([Fault::StallAfter(1)]);
    fixture.install().unwrap();
    assert_eq!(fixture.server.offsets(), [0, 1]);
}

#[test]
fn the_next_run_resumes_a_download_that_was_given_up() {
    let outage = [Fault::Status("503 Service Unavailable"); 20];
    let fixture = Fixture::new([Fault::CloseAfter(30)].into_iter().chain(outage));
    assert!(format!("{:#}", fixture.install().unwrap_err()).contains("error: 503"));
    fixture.server.set_faults([]);
    fixture.install().unwrap();
    assert_eq!(fixture.server.offsets(), [0, 30, 30, 30, 30, 30, 30]);
}

#[test]
fn a_missing_file_is_not_requested_again() {
    let fixture = Fixture::new([Fault::Status("404 Not Found")]);
    fixture.install().unwrap_err();
    assert_eq!(fixture.server.offsets(), [0]);
}

#[test]
fn a_server_that_ignores_ranges_sends_the_whole_file_again() {
    let fixture = Fixture::new([Fault::CloseAfter(30)]);
    fixture.server.ignore_ranges();
    fixture.install().unwrap();
    assert_eq!(fixture.server.offsets(), [0, 30, 0]);
}

#[test]
fn a_server_that_ignores_ranges_and_never_gets_further_is_given_up() {
    let fixture = Fixture::new([Fault::CloseAfter(30); 100]);
    fixture.server.ignore_ranges();
    assert!(format!("{:#}", fixture.install().unwrap_err()).contains("curl: (18)"));
}

#[test]
fn a_partial_file_that_is_complete_damaged_or_too_long_does_no_harm() {
    let whole = Fixture::new([]).archive;
    for partial in [whole.clone(), vec![0; 30], vec![0; whole.len()], vec![0; whole.len() + 1]] {
        let fixture = Fixture::new([]);
        fixture.leave_partial(&partial);
        fixture.install().unwrap();
        assert_eq!(fixture.server.offsets()[0], partial.len());
    }
}

#[test]
fn a_resumed_download_needs_its_checksum_too() {
    let fixture = Fixture::new([]);
    let other = fixture.server.put_archive("tool.tar.gz", &["tool"], "another program");
    fixture.leave_partial(&other[..30]);
    assert!(fixture.install().unwrap_err().to_string().contains("is not used"));
    assert_eq!(files::below(fixture.cache.path()).unwrap(), ["tool.lock"]);
}
