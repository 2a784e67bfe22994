//! Serving the built site on this machine.

pub mod request_path;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use mime_guess::mime;

use crate::build::programs::{LAB, NINES, SIMPLE_VIEW};
use crate::build::{Build, Mode};
use crate::build::{manual, site, workshop};
use crate::project::Project;
use crate::system::headings::{flush, human};
use crate::system::http::{Response, Server};
use crate::system::open;

/// How often a request that waits for the build looks for its file.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// How many further ports are tried if the requested one is in use.
const PORTS: u16 = 100;

/// A site being served; it stops when this is dropped.
pub struct Site {
    server: Server,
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
        let is_building = Arc::new(AtomicBool::new(false));
        let building = Arc::clone(&is_building);
        let below = prefix.to_owned();
        let answer = move |target: &str| {
            // A browser asks for this by itself when it shows a file that names no icon, and logs a 404 as an error.
            if target == "/favicon.ico" {
                return Response::no_content();
            }
            while building.load(Ordering::Acquire) && file_for(target, &folder, &below).is_none() {
                thread::sleep(POLL_INTERVAL);
            }
            answer(target, &folder, &below)
        };
        let server = (port..=port.saturating_add(PORTS)).find_map(|port| Server::start(port, answer.clone()).ok());
        let server = server.with_context(|| format!("no port from {port} on is free"))?;
        Ok(Self { url: format!("http://{}{prefix}", server.address()), server, is_building })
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
}

/// Builds the front page and serves it at once, adds the rest of the site, and serves until the user stops it.
pub fn build_and_serve(project: &Project, mode: Mode, port: u16, open: bool) -> Result<()> {
    let start = Instant::now();
    let build = Build::new(project, mode.set_up(project, &[])?.toolchain, mode);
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
    served.server.wait();
    Ok(())
}

fn answer(target: &str, folder: &Path, prefix: &str) -> Response {
    let Some(file) = file_for(target, folder, prefix) else {
        return match location_of_folder(target, folder, prefix) {
            Some(location) => Response::status("302 Found", "the folder's address ends with a slash")
                .with_header("Location", &location),
            None => Response::status("404 Not Found", "there is nothing here"),
        };
    };
    let response = match fs::read(&file) {
        Ok(bytes) => Response::ok(&content_type(&file), bytes),
        Err(error) => Response::status("500 Internal Server Error", &format!("the file can't be read: {error}")),
    };
    // A rebuilt page must not use a cached style sheet from the previous build.
    let response = response.with_header("Cache-Control", "no-cache");
    // A page on another origin may load the figures.
    let is_shared = ["figure", "nines", "workshop"].iter().any(|shared| file.starts_with(folder.join(shared)));
    if is_shared { response.with_header("Access-Control-Allow-Origin", "*") } else { response }
}

fn content_type(file: &Path) -> String {
    let media_type = mime_guess::from_path(file).first_or_octet_stream();
    if media_type.type_() == mime::TEXT { format!("{media_type}; charset=utf-8") } else { media_type.to_string() }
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
fn location_of_folder(target: &str, folder: &Path, prefix: &str) -> Option<String> {
    let path = path_of(target);
    file_for(&format!("{path}/"), folder, prefix)?;
    // Use a relative location, so that a path with two leading slashes can't name another host.
    let name = path.rsplit('/').next().filter(|name| !name.is_empty())?;
    let query = target[path.len()..].split('#').next()?;
    Some(format!("{name}/{query}"))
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

    fn connect(site: &Site) -> TcpStream {
        let address = site.url().trim_start_matches("http://").split('/').next().unwrap();
        let stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        stream
    }

    fn get(site: &Site, request: &str) -> String {
        let mut stream = connect(site);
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
        assert!(get(&site, "GET /favicon.ico").starts_with("HTTP/1.1 204"));
        assert!(get(&site, "POST /some/sub/path/").starts_with("HTTP/1.1 405"));
        assert!(get(&site, "GET /a space").starts_with("HTTP/1.1 400"));
        let head = get(&site, "HEAD /some/sub/path/");
        assert!(head.contains("Content-Length: 8\r\n") && head.ends_with("\r\n\r\n"), "{head}");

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
    fn modules_and_style_sheets_get_the_types_that_browsers_require() {
        assert_eq!(content_type(Path::new("page.js")), "text/javascript; charset=utf-8");
        assert_eq!(content_type(Path::new("tokens.css")), "text/css; charset=utf-8");
        assert_eq!(content_type(Path::new("icon.svg")), "image/svg+xml");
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
                crate::system::files::write(&folder.path().join("late.js"), "late").unwrap();
                assert!(late.join().unwrap().ends_with("late"));
                never
            });
            assert!(never.join().unwrap().starts_with("HTTP/1.1 404"));
        });
    }

    /// A browser opens several connections at once, and leaves some of them idle.
    #[test]
    fn idle_connections_hold_up_no_request() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("index.html"), "front").unwrap();
        for _ in 0..50 {
            let site = Site::serve(folder.path(), "/", 0).unwrap();
            assert!(get(&site, "GET /").ends_with("front"));
            let _idle: Vec<TcpStream> = (0..6).map(|_| connect(&site)).collect();
            assert!(get(&site, "GET /").ends_with("front"));
        }
    }

    #[test]
    fn the_next_port_is_used_if_one_is_taken() {
        let folder = std::env::temp_dir();
        let first = Site::serve(&folder, "/", 48_731).unwrap();
        let second = Site::serve(&folder, "/", 48_731).unwrap();
        assert_ne!(first.url(), second.url());
    }
}
