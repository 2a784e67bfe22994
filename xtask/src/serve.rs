//! Serving the built site on this machine.

use std::fs::{self, File};
use std::io;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow};
use tiny_http::{Header, Method, Request, Response, Server};

use crate::build::{Build, How};
use crate::headings::{flush, human};
use crate::programs::{LAB, NINES, SIMPLE_VIEW};
use crate::project::Project;
use crate::setup::Scope;
use crate::{content_type, manual, open, request_path, site, workshop};

/// How often a request that waits for the build looks for its file.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// How many further ports are tried if the requested one is in use.
const PORTS: u16 = 100;

/// A site being served; it stops when this is dropped.
pub struct Site {
    server: Arc<Server>,
    listener: Option<JoinHandle<()>>,
    /// While this is set, a request for a missing file waits for it.
    is_building: Arc<AtomicBool>,
    url: String,
}

impl Site {
    /// Serves `folder` below `prefix`, which starts and ends with a slash, on `port` or the next free one.
    ///
    /// Port 0 takes any free one.
    pub fn serve(folder: &Path, prefix: &str, port: u16) -> Result<Self> {
        let folder = fs::canonicalize(folder).with_context(|| format!("{} is not there", folder.display()))?;
        let server = Arc::new(listen(port)?);
        let port = server.server_addr().to_ip().context("the server has no port")?.port();
        let url = format!("http://{}:{port}{prefix}", Ipv4Addr::LOCALHOST);
        let is_building = Arc::new(AtomicBool::new(false));
        let (requests, building, prefix) = (Arc::clone(&server), Arc::clone(&is_building), prefix.to_owned());
        let listener = thread::spawn(move || {
            while let Ok(request) = requests.recv() {
                let (folder, prefix, building) = (folder.clone(), prefix.clone(), Arc::clone(&building));
                thread::spawn(move || {
                    while building.load(Ordering::Acquire) && file_for(request.url(), &folder, &prefix).is_none() {
                        thread::sleep(POLL_INTERVAL);
                    }
                    // A client that has disconnected is not an error.
                    let _ = answer(request, &folder, &prefix);
                });
            }
        });
        Ok(Self { server, listener: Some(listener), is_building, url })
    }

    /// Runs work that adds files to the site. No request for one of them is refused meanwhile.
    fn while_building<T>(&self, build: impl FnOnce() -> T) -> T {
        self.is_building.store(true, Ordering::Release);
        let result = build();
        self.is_building.store(false, Ordering::Release);
        result
    }

    /// The address of the site's first page.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Serves until the server is unblocked.
    fn wait(&mut self) {
        // A listener that panicked has already printed its message.
        let _ = self.listener.take().map(JoinHandle::join);
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        self.server.unblock();
        self.wait();
    }
}

/// Builds the front page and serves it at once, adds the rest of the site, and serves until the user stops it.
pub fn build_and_serve(project: &Project, how: How, port: u16, open: bool) -> Result<()> {
    let start = Instant::now();
    let build = Build::new(project, how.set_up(project, Scope::Build)?.toolchain, how);
    println!("Compiling the front page. The first time, this takes a few minutes.");
    build.program(&SIMPLE_VIEW)?;
    site::begin(project)?;
    let mut served = Site::serve(&project.dist(), "/", port)?;
    served.while_building(|| {
        println!("\nReplicarium is at {} (Ctrl+C stops it)\n", served.url());
        println!(
            "The front page took {}. Compiling the lab, the course and the manual; links to them wait.",
            human(start.elapsed())
        );
        flush();
        if open && let Err(error) = open::in_browser(served.url()) {
            println!("no browser could be opened: {error:#}");
        }
        build.program(&NINES)?;
        site::add(project, &NINES)?;
        build.program(&LAB)?;
        site::finish(project)?;
        println!("The lab and the course are ready after {}.", human(start.elapsed()));
        workshop::add(project)?;
        // A mistake in the docs is no reason to stop serving the rest.
        if let Err(error) = manual::add(project) {
            eprintln!("error: {error:#}");
        }
        anyhow::Ok(())
    })?;
    println!("The whole site is ready after {}.", human(start.elapsed()));
    flush();
    served.wait();
    Ok(())
}

fn listen(port: u16) -> Result<Server> {
    let mut refusal = anyhow!("no port was tried");
    for port in port..=port.saturating_add(PORTS) {
        match Server::http((Ipv4Addr::LOCALHOST, port)) {
            Ok(server) => return Ok(server),
            Err(error) => refusal = anyhow!(error),
        }
    }
    Err(refusal.context(format!("no port from {port} on is free")))
}

fn answer(request: Request, folder: &Path, prefix: &str) -> io::Result<()> {
    if !matches!(request.method(), Method::Get | Method::Head) {
        return request.respond(Response::from_string("only GET and HEAD are answered\n").with_status_code(405));
    }
    let Some(file) = file_for(request.url(), folder, prefix) else {
        let Some(location) = location_of_folder(request.url(), folder, prefix) else {
            return request.respond(Response::from_string("there is nothing here\n").with_status_code(404));
        };
        let answer = Response::from_string("the folder's address ends with a slash\n").with_status_code(302);
        return request.respond(answer.with_header(location));
    };
    let mut response = Response::from_file(File::open(&file)?);
    // A rebuilt page must not use a cached style sheet from the previous build.
    for (name, value) in [("Content-Type", content_type::of(&file)), ("Cache-Control", "no-cache")] {
        if let Ok(header) = Header::from_bytes(name, value) {
            response.add_header(header);
        }
    }
    // A page on another origin may load the figures.
    if ["figure", "nines", "workshop"].iter().any(|shared| file.starts_with(folder.join(shared)))
        && let Ok(header) = Header::from_bytes("Access-Control-Allow-Origin", "*")
    {
        response.add_header(header);
    }
    request.respond(response)
}

/// The file that answers a request, if there is one inside the folder.
fn file_for(target: &str, folder: &Path, prefix: &str) -> Option<PathBuf> {
    let mut file = folder.join(request_path::relative(target, prefix)?);
    if path_of(target).ends_with('/') {
        file.push("index.html");
    }
    // A link inside the folder could still lead out of it.
    let file = fs::canonicalize(file).ok()?;
    (file.starts_with(folder) && file.is_file()).then_some(file)
}

/// The redirect for a folder that is requested without its trailing slash.
///
/// Without the slash, the page's relative addresses would resolve against the parent folder.
fn location_of_folder(target: &str, folder: &Path, prefix: &str) -> Option<Header> {
    let path = path_of(target);
    file_for(&format!("{path}/"), folder, prefix)?;
    // Use a relative location, so that a path with two leading slashes can't name another host.
    let name = path.rsplit('/').next().filter(|name| !name.is_empty())?;
    let query = target[path.len()..].split('#').next()?;
    Header::from_bytes("Location", format!("{name}/{query}")).ok()
}

/// A request's target without its query.
fn path_of(target: &str) -> &str {
    target.split(['?', '#']).next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::io::{Read as _, Write as _};
    use std::net::TcpStream;

    use super::*;

    fn get(site: &Site, request: &str) -> String {
        let address = site.url().trim_start_matches("http://").split('/').next().unwrap();
        let mut stream = TcpStream::connect(address).unwrap();
        write!(stream, "{request} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n").unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    }

    #[test]
    fn a_site_is_served_below_a_sub_path_and_only_there() {
        let folder = std::env::temp_dir().join(format!("replicarium-site-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("index.html"), "<p>hello").unwrap();
        fs::write(folder.join("page_bg.wasm"), "wasm").unwrap();
        let site = Site::serve(&folder, "/some/sub/path/", 0).unwrap();

        let page = get(&site, "GET /some/sub/path/");
        assert!(page.starts_with("HTTP/1.1 200") && page.ends_with("<p>hello"), "{page}");
        assert!(page.contains("Content-Type: text/html; charset=utf-8"), "{page}");
        let wasm = get(&site, "GET /some/sub/path/page_bg.wasm?v=1");
        assert!(wasm.contains("Content-Type: application/wasm"), "{wasm}");
        for missing in ["/", "/some/sub/path/none.js", "/some/sub/path/../../../Cargo.toml", "/index.html"] {
            let answer = get(&site, &format!("GET {missing}"));
            assert!(answer.starts_with("HTTP/1.1 404"), "{missing}: {answer}");
        }
        assert!(get(&site, "POST /some/sub/path/").starts_with("HTTP/1.1 405"));

        fs::create_dir_all(folder.join("docs")).unwrap();
        fs::write(folder.join("docs").join("index.html"), "<p>docs").unwrap();
        fs::create_dir_all(folder.join("empty")).unwrap();
        for (target, location) in
            [("/some/sub/path", "path/"), ("/some/sub/path/docs?s=1", "docs/?s=1"), ("/some/sub/path//docs", "docs/")]
        {
            let answer = get(&site, &format!("GET {target}"));
            assert!(answer.starts_with("HTTP/1.1 302"), "{target}: {answer}");
            assert!(answer.contains(&format!("Location: {location}\r\n")), "{target}: {answer}");
        }
        assert!(get(&site, "GET /some/sub/path/empty").starts_with("HTTP/1.1 404"));

        drop(site);
        fs::remove_dir_all(&folder).unwrap();
    }

    #[test]
    fn during_a_build_a_missing_file_is_awaited_and_holds_up_no_other() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("index.html"), "front").unwrap();
        let site = Site::serve(folder.path(), "/", 0).unwrap();
        thread::scope(|scope| {
            let never = site.while_building(|| {
                let [late, never] = ["GET /late.js", "GET /never.js"].map(|path| scope.spawn(|| get(&site, path)));
                assert!(get(&site, "GET /").ends_with("front"));
                thread::sleep(POLL_INTERVAL);
                assert!(!late.is_finished() && !never.is_finished());
                crate::files::write(&folder.path().join("late.js"), "late").unwrap();
                assert!(late.join().unwrap().ends_with("late"));
                never
            });
            assert!(never.join().unwrap().starts_with("HTTP/1.1 404"));
        });
    }

    #[test]
    fn the_next_port_is_used_if_one_is_taken() {
        let folder = std::env::temp_dir();
        let first = Site::serve(&folder, "/", 48_731).unwrap();
        let second = Site::serve(&folder, "/", 48_731).unwrap();
        assert_ne!(first.url(), second.url());
    }
}
