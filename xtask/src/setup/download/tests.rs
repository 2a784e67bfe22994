use super::test_server::{PROGRAM, TestServer};
use super::*;
use crate::setup::staging;
use crate::system::files;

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
    format!("{:#}", download.unpack(folder.path()).unwrap_err())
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
