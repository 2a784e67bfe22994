//! An HTTP server on loopback, with a thread for each connection and one request on each.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};

/// The most bytes of a request that are read. Other servers on `localhost` may have left many cookies.
const REQUEST_BYTES_LIMIT: u64 = 1 << 20;
const HEADERS_LIMIT: usize = 100;

/// The answer to a request.
pub struct Response {
    status: &'static str,
    headers: Vec<(&'static str, String)>,
    body: Vec<u8>,
}

impl Response {
    /// A successful response.
    pub fn ok(content_type: &str, body: Vec<u8>) -> Self {
        Self { status: "200 OK", headers: Vec::new(), body }.with_header("Content-Type", content_type)
    }

    /// A successful response without a body.
    pub fn no_content() -> Self {
        Self { status: "204 No Content", headers: Vec::new(), body: Vec::new() }
    }

    /// A response with a status such as `404 Not Found`, and a line that explains it.
    pub fn status(status: &'static str, text: &str) -> Self {
        Self { status, ..Self::ok("text/plain; charset=utf-8", format!("{text}\n").into_bytes()) }
    }

    /// Adds a header.
    pub fn with_header(mut self, name: &'static str, value: &str) -> Self {
        self.headers.push((name, value.to_owned()));
        self
    }

    fn head(&self) -> String {
        let headers: String = self.headers.iter().flat_map(|(name, value)| [name, ": ", value, "\r\n"]).collect();
        let length = self.body.len();
        format!("HTTP/1.1 {}\r\n{headers}Content-Length: {length}\r\nConnection: close\r\n\r\n", self.status)
    }
}

/// A running server; it stops listening when this is dropped.
pub struct Server {
    address: SocketAddr,
    is_stopped: Arc<AtomicBool>,
    listener: Option<JoinHandle<()>>,
}

impl Server {
    /// Answers each GET and HEAD request by its target. Port 0 takes any free one.
    pub fn start(port: u16, answer: impl Fn(&str) -> Response + Clone + Send + 'static) -> io::Result<Self> {
        let socket = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        let address = socket.local_addr()?;
        let is_stopped = Arc::new(AtomicBool::new(false));
        let stopped = Arc::clone(&is_stopped);
        let listener = thread::spawn(move || {
            for stream in socket.incoming().take_while(|_| !stopped.load(Ordering::Acquire)).flatten() {
                let answer = answer.clone();
                // A client that has disconnected is not an error.
                thread::spawn(move || respond(&stream, answer).ok());
            }
        });
        Ok(Self { address, is_stopped, listener: Some(listener) })
    }

    /// Where the server listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Waits until the server stops.
    pub fn wait(&mut self) {
        // A listener that panicked has already printed its message.
        let _ = self.listener.take().map(JoinHandle::join);
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::Release);
        // Only a connection wakes the listener.
        if TcpStream::connect(self.address).is_ok() {
            self.wait();
        }
    }
}

fn respond(mut stream: &TcpStream, answer: impl Fn(&str) -> Response) -> io::Result<()> {
    let mut reader = BufReader::new(stream.take(REQUEST_BYTES_LIMIT));
    let mut head = Vec::new();
    while reader.read_until(b'\n', &mut head)? > "\r\n".len() {}
    if head.is_empty() {
        return Ok(());
    }
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_LIMIT];
    let mut request = httparse::Request::new(&mut headers);
    let response = match (request.parse(&head), request.method, request.path) {
        (Ok(httparse::Status::Complete(_)), Some("GET" | "HEAD"), Some(target)) => answer(target),
        (Ok(httparse::Status::Complete(_)), ..) => {
            Response::status("405 Method Not Allowed", "only GET and HEAD are answered")
        }
        _ => Response::status("400 Bad Request", "this is not an HTTP request"),
    };
    stream.write_all(response.head().as_bytes())?;
    if request.method != Some("HEAD") {
        stream.write_all(&response.body)?;
    }
    stream.shutdown(Shutdown::Write)?;
    // Closing with unread bytes would reset the connection, and the client could lose the response.
    io::copy(&mut reader, &mut io::sink()).map(drop)
}
