//! A mirror on loopback, and the archives that tests put on it.

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, BufRead as _, BufReader, Cursor, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use flate2::Compression;
use flate2::write::GzEncoder;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use crate::setup::download::Source;
use crate::system::files;

/// The content of a program that starts on Unix.
pub const PROGRAM: &str = "#!/bin/sh\necho 1.0\n";

/// What goes wrong with one request.
#[derive(Clone, Copy)]
pub enum Fault {
    /// The connection closes after this many bytes of the body.
    CloseAfter(usize),
    /// The connection stays open, but silent, after this many bytes of the body.
    StallAfter(usize),
    /// Sending the body takes this long.
    Slow(Duration),
    /// The answer has this status, and not the file.
    Status(&'static str),
}

#[derive(Default)]
struct State {
    files: BTreeMap<String, Vec<u8>>,
    faults: VecDeque<Fault>,
    ignores_ranges: bool,
    offsets: Vec<usize>,
}

/// It runs until the tests end.
pub struct TestServer {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
}

impl TestServer {
    pub fn start() -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let server = Self { address: listener.local_addr().unwrap(), state: Arc::default() };
        let state = Arc::clone(&server.state);
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                // A client that has disconnected is not an error.
                let _ = respond(&stream, &state);
            }
        });
        server
    }

    pub fn source(&self) -> Source {
        Source::Mirror(format!("http://{}/", self.address))
    }

    pub fn put(&self, path: &str, bytes: impl Into<Vec<u8>>) {
        self.state.lock().unwrap().files.insert(path.to_owned(), bytes.into());
    }

    /// Each of the next requests gets one of these faults.
    pub fn set_faults(&self, faults: impl IntoIterator<Item = Fault>) {
        self.state.lock().unwrap().faults = faults.into_iter().collect();
    }

    /// Makes it answer a range request with the whole file, as HTTP allows.
    pub fn ignore_ranges(&self) {
        self.state.lock().unwrap().ignores_ranges = true;
    }

    /// The first byte that each request has asked for.
    pub fn offsets(&self) -> Vec<usize> {
        self.state.lock().unwrap().offsets.clone()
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

struct Response {
    status: &'static str,
    content_range: Option<String>,
    body: Vec<u8>,
    fault: Option<Fault>,
}

impl State {
    fn answer(&mut self, path: &str, offset: Option<usize>) -> Response {
        self.offsets.push(offset.unwrap_or(0));
        let fault = self.faults.pop_front();
        let error = |status: &'static str| Response { status, content_range: None, body: status.into(), fault };
        if let Some(Fault::Status(status)) = fault {
            return error(status);
        }
        let Some(file) = self.files.get(path) else { return error("404 Not Found") };
        let length = file.len();
        match offset.filter(|_| !self.ignores_ranges) {
            None => Response { status: "200 OK", content_range: None, body: file.clone(), fault },
            Some(offset) if offset >= length => {
                Response { content_range: Some(format!("*/{length}")), ..error("416 Range Not Satisfiable") }
            }
            Some(offset) => Response {
                status: "206 Partial Content",
                content_range: Some(format!("{offset}-{}/{length}", length - 1)),
                body: file[offset..].to_vec(),
                fault,
            },
        }
    }
}

fn respond(mut stream: &TcpStream, state: &Mutex<State>) -> io::Result<()> {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let Some(path) = head.first().and_then(|line| line.strip_prefix("GET /")?.split(' ').next()) else { return Ok(()) };
    let offset = head.iter().find_map(|line| line.strip_prefix("Range: bytes=")?.strip_suffix('-')?.parse().ok());
    let Response { status, content_range, body, fault } = state.lock().unwrap().answer(path, offset);
    let range = content_range.map_or_default(|range| format!("Content-Range: bytes {range}\r\n"));
    write!(stream, "HTTP/1.1 {status}\r\n{range}Content-Length: {}\r\nConnection: close\r\n\r\n", body.len())?;
    match fault {
        Some(Fault::CloseAfter(length)) => stream.write_all(&body[..length]),
        Some(Fault::StallAfter(length)) => {
            stream.write_all(&body[..length])?;
            io::copy(&mut stream, &mut io::sink()).map(drop)
        }
        Some(Fault::Slow(duration)) => body.iter().try_for_each(|byte| {
            thread::sleep(duration / u32::try_from(body.len()).unwrap());
            stream.write_all(&[*byte])
        }),
        Some(Fault::Status(_)) | None => stream.write_all(&body),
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
