//! Prebuilt programs from a project's releases page.

use std::env;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use sha2::{Digest as _, Sha256};

use crate::project;
use crate::system::process::{command, output, quietly};

/// The seconds that a server may take to connect, or may stall. It is short, so that an offline machine fails quickly.
const SILENCE_SECONDS_LIMIT: u32 = 4;

/// The time limit for a download that has no alternative.
const PATIENT_SECONDS_LIMIT: u32 = 30;

/// The time limit for one download.
const DOWNLOAD_LIMIT: Duration = Duration::from_secs(120);

/// The file of a release for this machine.
#[derive(Clone)]
pub struct Release {
    /// The archive's address, for tar to unpack.
    pub archive: String,
    /// The archive's SHA-256.
    pub checksum: Checksum,
    /// The programs to extract.
    pub programs: &'static [&'static str],
}

/// Where the expected SHA-256 of an archive comes from.
#[derive(Clone, Copy)]
pub enum Checksum {
    /// A file whose address is the archive's with this suffix.
    Published(&'static str),
    /// This value.
    Pinned(&'static str),
}

/// This machine's target triple as releases name it; `None` for platforms that rarely have prebuilt files.
///
/// `linux` is the C library that the release is linked with, `musl` or `gnu`.
pub fn platform(linux: &str) -> Option<String> {
    let processor = env::consts::ARCH;
    match (processor, env::consts::OS) {
        ("x86_64" | "aarch64", "linux") => Some(format!("{processor}-unknown-linux-{linux}")),
        ("x86_64" | "aarch64", "macos") => Some(format!("{processor}-apple-darwin")),
        _ => None,
    }
}

impl Release {
    /// Downloads the archive, verifies its checksum, and installs its programs into the project's cache.
    ///
    /// Nothing is installed unless every program starts.
    pub fn install(&self) -> Result<()> {
        let name = self.file_name();
        let work = project::cache().join("download").join(format!("{}-{name}", std::process::id()));
        let result = self.install_into(&project::tools(), &work, SILENCE_SECONDS_LIMIT);
        // Leftovers in the cache are harmless.
        let _ = fs::remove_dir_all(&work);
        result
    }

    fn file_name(&self) -> &str {
        self.archive.rsplit('/').next().unwrap_or(&self.archive)
    }

    /// Installs into `bin`, with `work` as the scratch folder.
    fn install_into(&self, bin: &Path, work: &Path, silence_seconds_max: u32) -> Result<()> {
        install_atomically(&self.unpack(work, silence_seconds_max)?, bin)
    }

    /// Downloads and unpacks the programs into `work`.
    fn unpack(&self, work: &Path, silence_seconds_max: u32) -> Result<Vec<PathBuf>> {
        fs::create_dir_all(work).with_context(|| format!("{} can't be created", work.display()))?;
        let expected = match self.checksum {
            Checksum::Pinned(value) => value.to_owned(),
            // Download the small file first, since it fails soonest if the release is unreachable.
            Checksum::Published(suffix) => {
                let checksum_file = work.join("checksum");
                download(&format!("{}{suffix}", self.archive), &checksum_file, silence_seconds_max)?;
                let text = fs::read_to_string(&checksum_file).context("the checksum can't be read")?;
                checksum(&text).context("the file with the checksum holds no SHA-256")?
            }
        };
        let unpacked = work.join("unpacked");
        unpack_verified(&self.archive, &expected, &unpacked, silence_seconds_max)?;
        self.programs.iter().map(|program| working(program, &unpacked)).collect()
    }
}

/// Downloads an archive and unpacks it into a new folder, if it has the `expected` SHA-256.
pub fn unpack_archive(address: &str, expected: &str, folder: &Path) -> Result<()> {
    unpack_verified(address, expected, folder, PATIENT_SECONDS_LIMIT)
}

fn unpack_verified(address: &str, expected: &str, folder: &Path, silence_seconds_max: u32) -> Result<()> {
    fs::create_dir_all(folder).with_context(|| format!("{} can't be created", folder.display()))?;
    let name = address.rsplit('/').next().unwrap_or(address);
    let archive = folder.join(name);
    download(address, &archive, silence_seconds_max)?;
    let found = sha256(&fs::read(&archive).with_context(|| format!("{} can't be read", archive.display()))?);
    if found != expected {
        bail!("{name} has the checksum {found}, but {expected} is expected: it is not used");
    }
    quietly(command("tar").arg("-xf").arg(&archive).arg("-C").arg(folder), None)
}

/// Finds a program at the top of an unpacked archive or one folder down, and checks that it starts.
fn working(program: &str, unpacked: &Path) -> Result<PathBuf> {
    let entries = fs::read_dir(unpacked).with_context(|| format!("{} can't be read", unpacked.display()))?;
    let folders = entries.flatten().map(|entry| entry.path()).filter(|path| path.is_dir());
    let file = format!("{program}{}", env::consts::EXE_SUFFIX);
    let places = std::iter::once(unpacked.to_owned()).chain(folders).map(|folder| folder.join(&file));
    let path =
        places.into_iter().find(|path| path.is_file()).with_context(|| format!("the archive holds no {program}"))?;
    output(command(&path).arg("--version")).with_context(|| format!("this {program} does not start on this system"))?;
    Ok(path)
}

/// Copies each program under a temporary name and then renames it, so that a partial copy is never used.
pub fn install_atomically(programs: &[PathBuf], bin: &Path) -> Result<()> {
    fs::create_dir_all(bin).with_context(|| format!("{} can't be created", bin.display()))?;
    for program in programs {
        let name = program.file_name().context("a program without a name")?;
        let part = bin.join(format!(".{}.part", name.to_string_lossy()));
        fs::copy(program, &part).with_context(|| format!("{} can't be written", part.display()))?;
        let place = bin.join(name);
        fs::rename(&part, &place).with_context(|| format!("{} can't be put in place", place.display()))?;
    }
    Ok(())
}

/// Downloads one file with curl. A redirect can't change the scheme, so HTTPS is never downgraded.
fn download(address: &str, to: &Path, silence_seconds_max: u32) -> Result<()> {
    let scheme = address.split(':').next().unwrap_or_default();
    let silence = silence_seconds_max.to_string();
    let mut curl = command("curl");
    curl.args(["--fail", "--silent", "--show-error", "--location", "--proto"]).arg(format!("={scheme}"));
    // Less than one byte per second for that long counts as a stall.
    curl.args(["--connect-timeout", &silence, "--speed-limit", "1", "--speed-time", &silence]);
    quietly(curl.arg("--output").arg(to).arg(address), Some(DOWNLOAD_LIMIT))
}

/// The SHA-256 at the beginning of a checksum file, alone or followed by a name.
fn checksum(text: &str) -> Option<String> {
    let word = text.split_whitespace().next()?;
    (word.len() == 64 && word.bytes().all(|byte| byte.is_ascii_hexdigit())).then(|| word.to_ascii_lowercase())
}

pub fn sha256(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().fold(String::new(), |mut text, byte| {
        // Writing to a string does not fail.
        let _ = write!(text, "{byte:02x}");
        text
    })
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::net::{Ipv4Addr, TcpListener};
    use std::os::unix::fs::PermissionsExt as _;
    use std::thread;

    use super::*;
    use crate::serve::http::{Response, Server};

    const PROGRAMS: &[&str] = &["some-tool"];

    /// An empty folder for one test.
    fn folder(name: &str) -> PathBuf {
        let folder = env::temp_dir().join(format!("replicarium-release-{}-{name}", std::process::id()));
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        folder
    }

    /// A release archive with this script as its program, inside a folder as in wasm-bindgen's releases.
    fn archive(folder: &Path, program: &str, script: &str) -> Vec<u8> {
        let inside = folder.join("tool-1.0");
        fs::create_dir_all(&inside).unwrap();
        fs::write(inside.join(program), script).unwrap();
        fs::set_permissions(inside.join(program), fs::Permissions::from_mode(0o755)).unwrap();
        let path = folder.join("tool.tar.gz");
        quietly(command("tar").arg("-czf").arg(&path).arg("-C").arg(folder).arg("tool-1.0"), None).unwrap();
        fs::read(path).unwrap()
    }

    /// Serves an archive and its checksum on loopback. Any other path is a 404.
    fn serve(archive: Vec<u8>, checksum: String) -> String {
        let answer = move |target: &str| match target {
            "/tool.tar.gz" => Response::ok("application/gzip", archive.clone()),
            "/tool.tar.gz.sha256" => Response::ok("text/plain", checksum.clone().into_bytes()),
            _ => Response::status("404 Not Found", ""),
        };
        let mut server = Server::start(0, answer).unwrap();
        let address = format!("http://{}", server.address());
        thread::spawn(move || server.wait());
        address
    }

    /// Installs `file` from a server. Returns the result, and whether the program was installed.
    fn install(address: &str, file: &str, name: &str) -> (Result<()>, bool) {
        let folder = folder(name);
        let bin = folder.join("bin");
        let archive = format!("{address}/{file}");
        let release = Release { archive, checksum: Checksum::Published(".sha256"), programs: PROGRAMS };
        let result = release.install_into(&bin, &folder.join("work"), 1);
        (result, bin.join(PROGRAMS[0]).exists())
    }

    fn error_of(outcome: (Result<()>, bool)) -> String {
        assert!(!outcome.1, "the program was put in place");
        format!("{:#}", outcome.0.unwrap_err())
    }

    const WORKS: &str = "#!/bin/sh\necho some-tool 1.0\n";

    #[test]
    fn a_valid_release_is_installed() {
        let bytes = archive(&folder("right-file"), PROGRAMS[0], WORKS);
        let checksum = format!("{}  tool.tar.gz\n", sha256(&bytes));
        let address = serve(bytes, checksum);
        let (result, is_there) = install(&address, "tool.tar.gz", "right");
        result.unwrap();
        assert!(is_there);
        let place = env::temp_dir().join(format!("replicarium-release-{}-right/bin/some-tool", std::process::id()));
        assert_eq!(output(command(place).arg("--version")).as_deref(), Some("some-tool 1.0"));
    }

    #[test]
    fn a_file_with_another_checksum_is_not_used() {
        let bytes = archive(&folder("changed-file"), PROGRAMS[0], WORKS);
        let address = serve(bytes, sha256(b"another file"));
        let error = error_of(install(&address, "tool.tar.gz", "changed"));
        assert!(error.contains("is not used"), "{error}");
    }

    #[test]
    fn a_pinned_checksum_decides_instead_of_a_published_one() {
        let folder = folder("pinned");
        let bytes = archive(&folder, PROGRAMS[0], WORKS);
        let right = sha256(&bytes);
        let archive = format!("{}/tool.tar.gz", serve(bytes, right.clone()));
        for (pinned, is_installed) in [(sha256(b"another file"), false), (right, true)] {
            let release =
                Release { archive: archive.clone(), checksum: Checksum::Pinned(pinned.leak()), programs: PROGRAMS };
            assert_eq!(release.install_into(&folder.join("bin"), &folder.join("work"), 1).is_ok(), is_installed);
        }
    }

    #[test]
    fn an_invalid_checksum_file_is_an_error() {
        let address = serve(Vec::new(), "<html>please sign in</html>".to_owned());
        let error = error_of(install(&address, "tool.tar.gz", "sign-in"));
        assert!(error.contains("no SHA-256"), "{error}");
    }

    #[test]
    fn a_missing_file_is_an_error() {
        let address = serve(Vec::new(), String::new());
        let error = error_of(install(&address, "other.tar.gz", "absent"));
        assert!(error.contains("404"), "{error}");
    }

    #[test]
    fn a_silent_server_times_out() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let address = format!("http://{}", listener.local_addr().unwrap());
        // The server accepts connections but never answers.
        thread::spawn(move || listener.incoming().collect::<Vec<_>>());
        let error = error_of(install(&address, "tool.tar.gz", "silent"));
        assert!(error.contains("curl"), "{error}");
        assert!(!error.contains("was stopped"), "it waited for the limit of a whole download: {error}");
    }

    #[test]
    fn a_release_without_the_program_or_with_a_broken_one_is_not_used() {
        for (name, program, script, expected) in [
            ("without", "another-tool", WORKS, "holds no some-tool"),
            ("broken", PROGRAMS[0], "#!/bin/sh\nexit 1\n", "does not start"),
        ] {
            let bytes = archive(&folder(&format!("{name}-file")), program, script);
            let checksum = sha256(&bytes);
            let error = error_of(install(&serve(bytes, checksum), "tool.tar.gz", name));
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn a_checksum_is_the_first_word_of_its_file() {
        let sum = "0F".repeat(32);
        assert_eq!(checksum(&format!("{sum}\n")), Some(sum.to_lowercase()));
        assert_eq!(checksum(&format!("{sum} *trunk.tar.gz\n")), Some(sum.to_lowercase()));
        assert_eq!(checksum("404: Not Found"), None);
        assert_eq!(checksum(""), None);
        assert_eq!(sha256(b"abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    }
}
