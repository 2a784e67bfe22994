//! What an uploaded file holds. A submission is recognized by its bytes, whatever its name.

use replicarium_course::{CourseSubmission, SUBMISSION_SIZE_LIMIT_BYTES, Submission};
use replicarium_engine::text::quoted;
use replicarium_scenario::decode_text;

use super::code::Code;

/// Enough of a file to recognize its type.
const SIGNATURE_BYTES: usize = 1_024;
const CURE: &str = "submit the .toml file that Replicarium saved";

/// The types of file that students submit by mistake, by their first bytes in lower case.
const SIGNATURES: [(&[u8], &str); 10] = [
    (b"%pdf", "a PDF"),
    (b"pk\x03\x04", "an office document or an archive"),
    (b"\xd0\xcf\x11\xe0", "an office document"),
    (b"{\\rtf", "a rich text document"),
    (b"\x89png", "an image"),
    (b"\xff\xd8\xff", "an image"),
    (b"\x1f\x8b", "a gzip archive"),
    (b"7z\xbc\xaf", "a 7z archive"),
    (b"rar!", "a RAR archive"),
    (b"<", "a web page or a text entry"),
];

pub enum Content {
    Submission(Box<Submission>),
    Course(CourseSubmission),
    Code(Code),
    /// A submission with an error in it.
    Invalid(String),
    /// Something else, and why it can't be graded.
    Other(String),
}

/// How many bytes to read of a file of this size. One byte over the limit reveals a size that was wrong.
pub fn bytes_to_read(size: u64) -> usize {
    if size > SUBMISSION_SIZE_LIMIT_BYTES as u64 { SIGNATURE_BYTES } else { SUBMISSION_SIZE_LIMIT_BYTES + 1 }
}

impl Content {
    pub fn read(name: &str, size: u64, bytes: &[u8]) -> Self {
        let other = |what: &str| Self::Other(format!("{} {what}; {CURE}", quoted(name)));
        let start = bytes[..bytes.len().min(SIGNATURE_BYTES)].trim_ascii_start().to_ascii_lowercase();
        if let Some((_, kind)) = SIGNATURES.iter().find(|(signature, _)| start.starts_with(signature)) {
            return other(&format!("is {kind}, not a submission"));
        }
        if size.max(bytes.len() as u64) > SUBMISSION_SIZE_LIMIT_BYTES as u64 {
            return other(&format!("has more than {SUBMISSION_SIZE_LIMIT_BYTES} bytes, the limit for a submission"));
        }
        let text = match decode_text(&quoted(name), bytes) {
            Ok(text) => text,
            Err(error) if has_key(&String::from_utf8_lossy(bytes), "exercise") => {
                return Self::Invalid(error.to_string());
            }
            Err(error) => return Self::Other(error.to_string()),
        };
        if text.trim().is_empty() {
            return other("is empty");
        }
        if has_key(&text, "progress") && !has_key(&text, "submission") && !Code::is_named(name) {
            return match CourseSubmission::read(name, &text) {
                Ok(course) => Self::Course(course),
                Err(error) => Self::Invalid(error.to_string()),
            };
        }
        match Submission::read(name, &text) {
            Ok(submission) => Self::Submission(Box::new(submission)),
            Err(_) if Code::is_named(name) => match Code::read(&text) {
                Some(code) => Self::Code(code),
                None => {
                    Self::Other(format!("{} is not a protocol, because it has no function onRequest", quoted(name)))
                }
            },
            Err(error) if has_key(&text, "submission") || has_key(&text, "exercise") => {
                Self::Invalid(error.to_string())
            }
            Err(error) => Self::Other(format!("{} is not a submission ({error}); {CURE}", quoted(name))),
        }
    }
}

fn has_key(text: &str, key: &str) -> bool {
    let values = text.lines().filter_map(|line| line.trim_start().strip_prefix(key));
    values.map(str::trim_start).any(|rest| rest.starts_with('='))
}

/// Whether an operating system or a tool leaves files or folders of this name behind.
pub fn is_system_file(name: &str) -> bool {
    const NAMES: [&str; 7] = ["__macosx", ".ds_store", "thumbs.db", "desktop.ini", ".git", ".directory", ".localized"];
    NAMES.iter().any(|known| name.eq_ignore_ascii_case(known))
        || ["._", "~$", ".~lock."].iter().any(|prefix| name.starts_with(prefix))
}
