//! The texts, timestamps and clocks on the cards.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{Content, FileId, ServerId, Time};
use replicarium_engine::world::View;
use replicarium_scenario::StagePart;
use replicarium_session::Session;

use crate::contents::{one_line, short_text};
use crate::excerpt::{Excerpt, recent_contents};
use crate::words::seconds;

/// Only so much of a text is kept, from its end, where writes usually differ.
const TEXT_LIMIT_BYTES: usize = 120;

/// A copy, or one of its siblings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Value {
    pub version: Version,
    /// Its lines, separated by commas. None unless it is a text.
    pub text: Option<String>,
    /// The same text, for a chip that may have to cut it.
    pub excerpt: Option<Excerpt>,
    /// Whether the end of the text matters most, as in a list that grows.
    pub is_list: bool,
    pub timestamp: Option<String>,
}

pub(super) fn is_shown(session: &Session, part: StagePart) -> bool {
    session.presentation().show.contains(&part)
}

impl Value {
    /// None if the scenario shows nothing of it besides its version.
    pub(super) fn new(
        session: &Session,
        view: &View,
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
        let excerpt = content.filter(|_| text.is_some() && !is_list);
        let excerpt = excerpt.and_then(|content| Excerpt::new(content, &recent_contents(file, session, view)));
        let excerpt = excerpt.or_else(|| text.clone().map(Excerpt::whole));
        (text.is_some() || timestamp.is_some()).then_some(Self { version, text, excerpt, is_list, timestamp })
    }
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

/// "clock 5.80 s" and "5.00 s ahead", if the scenario shows clocks.
pub(super) fn clock(session: &Session, server: ServerId) -> Option<Vec<String>> {
    if !is_shown(session, StagePart::Timestamps) {
        return None;
    }
    let reading = session.clock(server)?;
    let now = session.now();
    let (error, side) = if reading < now { (now.since(reading), "behind") } else { (reading.since(now), "ahead") };
    let mut notes = vec![format!("clock {}", since_start(session, reading))];
    notes.extend((error.as_micros() >= 10_000).then(|| format!("{} {side}", seconds(error))));
    Some(notes)
}
