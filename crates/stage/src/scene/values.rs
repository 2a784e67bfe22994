//! The texts, timestamps and clocks on the cards.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{Content, FileId, ServerId, Time};
use replicarium_engine::text::visible;
use replicarium_scenario::StagePart;
use replicarium_session::Session;

use crate::words::{seconds, shortened};

/// Only so much of a text is kept, from its end, where writes usually differ.
const TEXT_LIMIT_BYTES: usize = 120;
/// So much of a file's beginning decides whether it is a text.
const SHORT_BYTES: usize = 500;
const SHORT_CHARACTERS: usize = 60;

/// A copy, or one of its siblings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Value {
    pub version: Version,
    /// Its lines, separated by commas. None unless it is a text.
    pub text: Option<String>,
    /// Whether the end of the text matters most, as in a list that grows.
    pub is_list: bool,
    pub timestamp: Option<String>,
}

pub(super) fn is_shown(session: &Session, part: StagePart) -> bool {
    session.presentation().show.contains(&part)
}

impl Value {
    /// None if the scenario shows nothing of it besides its version.
    pub(super) fn of(
        session: &Session,
        server: ServerId,
        file: FileId,
        version: Version,
        content: Option<&Content>,
    ) -> Option<Self> {
        let is_listed = is_shown(session, StagePart::Contents);
        let text = content.and_then(if is_listed { text } else { short_text });
        let is_list = is_listed && content.is_some_and(|content| content.bytes().trim_ascii_end().contains(&b'\n'));
        let timestamp = is_shown(session, StagePart::Timestamps).then(|| session.timestamp(server, file, version));
        let is_initial =
            || version.0 == 1 && session.scenario().files.iter().any(|(name, ..)| name == session.file_name(file));
        let timestamp = timestamp.flatten();
        let timestamp = timestamp.map(|at| if is_initial() { "start".to_owned() } else { since_start(session, at) });
        (text.is_some() || timestamp.is_some()).then_some(Self { version, text, is_list, timestamp })
    }
}

/// The beginning of a text, on one line. A short one that is corrupt keeps what is left of it.
#[must_use]
pub fn short_text(content: &Content) -> Option<String> {
    let (all, is_short) = (content.bytes(), content.bytes().len() <= SHORT_BYTES);
    let starts_letter = |at: &usize| all[*at] & 0xc0 != 0x80;
    let bytes = if is_short { all } else { &all[..(SHORT_BYTES - 3..=SHORT_BYTES).rfind(starts_letter)?] };
    // Generated contents begin with four words of five letters, and mean nothing.
    if bytes.iter().skip(5).step_by(6).take(4).eq(b"---\n") && bytes[..5].iter().all(u8::is_ascii_lowercase) {
        return None;
    }
    let whole = String::from_utf8_lossy(bytes);
    let is_text =
        is_short && content.is_corrupt() || matches!(whole, std::borrow::Cow::Borrowed(_)) && !bytes.contains(&0);
    is_text.then(|| shortened(&one_line(&whole), SHORT_CHARACTERS)).filter(|text| !text.is_empty())
}

fn one_line(text: &str) -> String {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.map(|line| visible(line).to_string()).collect::<Vec<_>>().join(", ")
}

pub(super) fn text(content: &Content) -> Option<String> {
    let whole = std::str::from_utf8(content.bytes()).ok()?;
    let from = (whole.len().saturating_sub(TEXT_LIMIT_BYTES)..=whole.len()).find(|at| whole.is_char_boundary(*at))?;
    let text = one_line(&whole[from..]);
    Some(match from {
        0 if text.is_empty() => "(empty)".to_owned(),
        0 => text,
        _ => format!("…{text}"),
    })
}

/// A clock's reading on the scenario's time scale, on which the initial files were written before 0.
fn since_start(session: &Session, reading: Time) -> String {
    let start = session.start();
    if reading < start { format!("−{}", seconds(start.since(reading))) } else { seconds(reading.since(start)) }
}

/// "clock 5.80 s (5.00 s ahead)", if the scenario shows clocks.
pub(super) fn clock(session: &Session, server: ServerId) -> Option<String> {
    let (reading, now) = (session.clock(server).filter(|_| is_shown(session, StagePart::Timestamps))?, session.now());
    let (error, side) = if reading < now { (now.since(reading), "behind") } else { (reading.since(now), "ahead") };
    let error = if error.as_micros() < 10_000 { String::new() } else { format!(" ({} {side})", seconds(error)) };
    Some(format!("clock {}{error}", since_start(session, reading)))
}
