//! A mirror on loopback, and the archives that tests put on it.

use std::collections::BTreeMap;
use std::io::{Cursor, Write as _};
use std::sync::{Arc, Mutex};

use flate2::Compression;
use flate2::write::GzEncoder;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use crate::setup::download::Source;
use crate::system::files;
use crate::system::http::{Response, Server};

/// The content of a program that starts on Unix.
pub const PROGRAM: &str = "#!/bin/sh\necho 1.0\n";

pub struct TestServer {
    server: Server,
    files: Arc<Mutex<BTreeMap<String, Vec<u8>>>>,
}

impl TestServer {
    pub fn start() -> Self {
        let files = Arc::new(Mutex::new(BTreeMap::<String, Vec<u8>>::new()));
        let served = Arc::clone(&files);
        let answer = move |target: &str| match served.lock().unwrap().get(&target[1..]) {
            Some(bytes) => Response::ok("application/octet-stream", bytes.clone()),
            None => Response::status("404 Not Found", ""),
        };
        Self { server: Server::start(0, answer).unwrap(), files }
    }

    pub fn source(&self) -> Source {
        Source::Mirror(format!("http://{}/", self.server.address()))
    }

    pub fn put(&self, path: &str, bytes: impl Into<Vec<u8>>) {
        self.files.lock().unwrap().insert(path.to_owned(), bytes.into());
    }

    /// Serves and returns an archive whose files are executable, and all have this content.
    ///
    /// An entry `NAME -> TARGET` is a symbolic link.
    pub fn put_archive(&self, path: &str, entries: &[impl AsRef<str>], content: &str) -> Vec<u8> {
        let entries: Vec<&str> = entries.iter().map(AsRef::as_ref).collect();
        let bytes = if files::has_extension(path, "zip") { zip(&entries, content) } else { tar(&entries, content) };
        self.put(path, bytes.clone());
        bytes
    }
}

fn zip(entries: &[&str], content: &str) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated).unix_permissions(0o755);
    for entry in entries {
        if let Some((name, target)) = entry.split_once(" -> ") {
            archive.add_symlink(name, target, options).unwrap();
        } else {
            archive.start_file(*entry, options).unwrap();
            archive.write_all(content.as_bytes()).unwrap();
        }
    }
    archive.finish().unwrap().into_inner()
}

fn tar(entries: &[&str], content: &str) -> Vec<u8> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
    for entry in entries {
        let mut header = tar::Header::new_gnu();
        header.set_mode(0o755);
        if let Some((name, target)) = entry.split_once(" -> ") {
            header.set_entry_type(tar::EntryType::Symlink);
            header.set_size(0);
            archive.append_link(&mut header, name, target).unwrap();
        } else {
            header.set_size(content.len() as u64);
            archive.append_data(&mut header, entry, content.as_bytes()).unwrap();
        }
    }
    archive.into_inner().unwrap().finish().unwrap()
}
