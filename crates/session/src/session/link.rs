//! Links that replay a run: scenario, seed and commands, compressed into a URL fragment. A built-in scenario is stored
//! by name, and any other as its text.
//!
//! A link is serialized with postcard, given a CRC-32, compressed with deflate and encoded as base64url. It replaces a
//! large file with generated contents of the same size, so the events stay the same.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use replicarium_engine::sim::{Content, Time};
use replicarium_engine::world::{Command, FILE_SIZE_LIMIT_BYTES, FileRequest};
use replicarium_scenario::{Override, RUN_LIMIT, Scenario, ScenarioError, TimedCommand};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::command_log::CommandLog;
use super::recording::{ENGINE_VERSION, RecordedBy};
use super::{RunIsFull, Session};

/// In a link, a file larger than this many bytes is replaced by placeholder content of the same size.
pub const STAND_IN_ABOVE_BYTES: u64 = 8 * 1024;
/// The format version, which starts each link.
const PREFIX: &str = "r3.";
/// Version 2 is the same, but lacks the trailing engine identifier.
const PREFIX_2: &str = "r2.";
/// The maximum length of a link, in characters.
pub const LINK_LIMIT_CHARACTERS: usize = 1024 * 1024;
/// The maximum decompressed size of a link.
const UNPACKED_LIMIT_BYTES: usize = 2 * 1024 * 1024;
/// The maximum number of commands in a link.
const COMMANDS_LIMIT: usize = 10_000;
/// The messages of [`LinkError::Limit`].
const TOO_MANY_CHARACTERS: &str = "too many characters";
const TOO_MANY_COMMANDS: &str = "too many commands";
const TOO_MANY_EVENTS: &str = "too many events";
const TOO_MANY_BYTES: &str = "too much file data";
const TOO_LONG: &str = "more than an hour of virtual time";
/// Placeholder content repeats this text.
const PLACEHOLDER: &[u8] = b"This file was too big for the link. ";

/// Why a link can't be opened.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum LinkError {
    /// The version prefix is missing or unknown.
    #[error(
        "the link does not start with {PREFIX} or {PREFIX_2}, so it is either not a Replicarium link or from another version"
    )]
    Format,
    /// A character or the length is wrong.
    #[error("the link is damaged; it contains an invalid character or was cut short")]
    Encoding,
    /// The bytes can't be decompressed or decoded.
    #[error("the link is damaged and can't be decoded")]
    Packing,
    /// The scenario isn't known.
    #[error("the link refers to the unknown scenario {0}")]
    Scenario(String),
    /// The embedded scenario is invalid.
    #[error("the scenario in the link is invalid: {0}")]
    ScenarioText(ScenarioError),
    /// The scenario no longer matches its source text.
    #[error("the scenario {0} was changed after it was parsed, but a link can only contain its original text")]
    ScenarioChanged(String),
    /// A limit is exceeded.
    #[error("the link exceeds the limits of a run: {0}")]
    Limit(&'static str),
    /// A command can't be applied.
    #[error("command {number} in the link can't be applied: {reason}")]
    Command {
        /// Its number, starting at 1.
        number: usize,
        /// The reason.
        reason: String,
    },
}

#[derive(Serialize, Deserialize)]
pub(super) enum PackedScenario {
    /// A built-in scenario's versioned slug.
    BuiltIn(String),
    /// Any other scenario, with its source text and overrides.
    Text { file_name: String, source: Arc<str>, overrides: Vec<Override> },
}

#[derive(Serialize, Deserialize)]
struct PackedLink {
    scenario: PackedScenario,
    seed: u64,
    now: Time,
    commands: Vec<PackedCommand>,
}

/// A command as it is stored in a link.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct PackedCommand {
    pub at: Time,
    command: Command,
    /// The size of the original content, if it was replaced by a placeholder.
    stand_in_bytes: Option<u64>,
}

/// What the link to one moment of a run is made of. It shares the commands with its session, so it is cheap to take,
/// whereas encoding a link takes time for every command.
#[derive(Clone)]
pub struct LinkSource {
    scenario: Arc<Scenario>,
    seed: u64,
    start: Time,
    now: Time,
    commands: CommandLog,
    given: usize,
}

impl LinkSource {
    /// Encodes the link, and checks that it can be opened again.
    ///
    /// # Errors
    ///
    /// If the run exceeds the limits of a link, or its scenario no longer matches its source text.
    pub fn to_checked_link(&self) -> Result<String, LinkError> {
        // Not through `PackedScenario::open`, which would bring every built-in scenario into the front page's program.
        let Scenario { source, overrides, .. } = &*self.scenario;
        let parsed = Scenario::parse_with(&self.scenario.file_name(), source, overrides);
        if parsed.map_err(LinkError::ScenarioText)? != *self.scenario {
            return Err(LinkError::ScenarioChanged(self.scenario.slug.clone()));
        }
        if self.given > COMMANDS_LIMIT {
            return Err(LinkError::Limit(TOO_MANY_COMMANDS));
        }
        if self.now.since(self.start) > RUN_LIMIT {
            return Err(LinkError::Limit(TOO_LONG));
        }
        let bytes = self.packed_bytes();
        if bytes.len() > UNPACKED_LIMIT_BYTES {
            return Err(LinkError::Limit("more than 2 MiB of files and commands"));
        }
        let link = encode(&bytes);
        if link.len() > LINK_LIMIT_CHARACTERS { Err(LinkError::Limit(TOO_MANY_CHARACTERS)) } else { Ok(link) }
    }

    fn packed_bytes(&self) -> Vec<u8> {
        let before_now = &self.commands[..self.given];
        let packed = PackedLink {
            scenario: PackedScenario::from_scenario(&self.scenario),
            seed: self.seed,
            now: self.now,
            commands: before_now.iter().map(pack).collect(),
        };
        // Postcard can encode everything in a session.
        let bytes = postcard::to_vec(&(packed, ENGINE_VERSION)).unwrap_or_default();
        debug_assert!(!bytes.is_empty(), "every session has an encoding");
        bytes
    }
}

impl Session {
    /// The link, without `#`, that reproduces this run up to the current time.
    #[must_use]
    pub fn to_link(&self) -> String {
        encode(&self.link_source().packed_bytes())
    }

    /// Like [`Session::to_link`], but checks that the link can be opened again.
    ///
    /// # Errors
    ///
    /// If the run exceeds the limits of a link, or its scenario no longer matches its source text.
    pub fn to_checked_link(&self) -> Result<String, LinkError> {
        self.link_source().to_checked_link()
    }

    /// Keeps what is needed to encode the current link later.
    #[doc(hidden)]
    #[must_use]
    pub fn link_source(&self) -> LinkSource {
        LinkSource {
            scenario: Arc::clone(&self.scenario),
            seed: self.seed,
            start: self.start,
            now: self.now(),
            commands: self.commands.clone(),
            given: self.given,
        }
    }

    /// The names of the files whose content [`Session::to_link`] replaces with a placeholder.
    #[must_use]
    pub fn stand_ins(&self) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for timed in &self.commands[..self.given] {
            if let Command::Write { file, content, .. }
            | Command::ByClient { request: FileRequest::Write { file, content, .. }, .. }
            | Command::WithOptions { request: FileRequest::Write { file, content, .. }, .. } = &timed.command
                && content.size_bytes() > STAND_IN_ABOVE_BYTES
                && !names.contains(file)
            {
                names.push(file.clone());
            }
        }
        names
    }
}

/// The same link, with other contents in its commands and another text for its scenario.
///
/// # Errors
/// If the link can't be decoded.
pub fn rewrite_link(
    link: &str,
    rewrite_content: impl Fn(&Content) -> Content,
    rewrite_source: impl Fn(&str) -> String,
) -> Result<String, LinkError> {
    let DecodedLink { mut packed, engine } = DecodedLink::read(link)?;
    if let PackedScenario::Text { source, .. } = &mut packed.scenario {
        *source = rewrite_source(source).into();
    }
    for content in packed.commands.iter_mut().filter_map(|packed| packed.command.content_mut()) {
        *content = rewrite_content(content);
    }
    let bytes = postcard::to_vec(&(packed, engine.unwrap_or_default())).map_err(|_| LinkError::Packing)?;
    Ok(encode(&bytes))
}

struct DecodedLink {
    packed: PackedLink,
    /// Version 2 has none.
    engine: Option<String>,
}

impl DecodedLink {
    fn read(link: &str) -> Result<Self, LinkError> {
        if link.len() > LINK_LIMIT_CHARACTERS {
            return Err(LinkError::Limit(TOO_MANY_CHARACTERS));
        }
        let encoded = link.strip_prefix(PREFIX).or_else(|| link.strip_prefix(PREFIX_2)).ok_or(LinkError::Format)?;
        let checked = URL_SAFE_NO_PAD.decode(encoded).map_err(|_| LinkError::Encoding)?;
        let (checksum, compressed) = checked.split_first_chunk::<4>().ok_or(LinkError::Packing)?;
        let bytes = miniz_oxide::inflate::decompress_to_vec_with_limit(compressed, UNPACKED_LIMIT_BYTES)
            .map_err(|_| LinkError::Packing)?;
        if u32::from_le_bytes(*checksum) != crc32fast::hash(&bytes) {
            return Err(LinkError::Packing);
        }
        let (packed, rest): (PackedLink, &[u8]) = postcard::take_from_bytes(&bytes).map_err(|_| LinkError::Packing)?;
        let (engine, rest) = if link.starts_with(PREFIX_2) {
            (None, rest)
        } else {
            let (engine, rest) = postcard::take_from_bytes(rest).map_err(|_| LinkError::Packing)?;
            (Some(engine), rest)
        };
        if rest.is_empty() { Ok(Self { packed, engine }) } else { Err(LinkError::Packing) }
    }
}

/// A decoded link whose run has not been replayed yet.
pub(super) struct UnpackedLink {
    pub scenario: Arc<Scenario>,
    pub seed: u64,
    pub now: Time,
    pub commands: Vec<PackedCommand>,
    pub engine: RecordedBy,
}

impl UnpackedLink {
    pub fn read(link: &str) -> Result<Self, LinkError> {
        let DecodedLink { packed, engine } = DecodedLink::read(link)?;
        let scenario = packed.scenario.open()?;
        if packed.commands.len() > COMMANDS_LIMIT {
            return Err(LinkError::Limit(TOO_MANY_COMMANDS));
        }
        let engine = RecordedBy::from_name(engine);
        Ok(Self { scenario, seed: packed.seed, now: packed.now, commands: packed.commands, engine })
    }
}

/// The error for a link whose run exceeds the time limit.
pub(super) fn too_long() -> LinkError {
    LinkError::Limit(TOO_LONG)
}

pub(super) fn limit_exceeded(full: RunIsFull) -> LinkError {
    LinkError::Limit(match full {
        RunIsFull::Events { .. } | RunIsFull::EventsOfOpening => TOO_MANY_EVENTS,
        RunIsFull::Contents { .. } | RunIsFull::ContentsOfOpening => TOO_MANY_BYTES,
    })
}

/// Adds a checksum, compresses, and encodes as URL-safe Base64.
fn encode(bytes: &[u8]) -> String {
    let mut checked = crc32fast::hash(bytes).to_le_bytes().to_vec();
    checked.extend(miniz_oxide::deflate::compress_to_vec(bytes, 9));
    format!("{PREFIX}{}", URL_SAFE_NO_PAD.encode(checked))
}

impl PackedScenario {
    pub fn from_scenario(scenario: &Scenario) -> Self {
        if scenario.is_built_in() {
            return Self::BuiltIn(scenario.versioned_slug());
        }
        Self::Text {
            file_name: scenario.file_name(),
            source: Arc::clone(&scenario.source),
            overrides: scenario.overrides.clone(),
        }
    }

    pub fn open(self) -> Result<Arc<Scenario>, LinkError> {
        match self {
            Self::BuiltIn(slug) => Scenario::by_versioned_slug(&slug).map(Arc::clone).ok_or(LinkError::Scenario(slug)),
            Self::Text { file_name, source, overrides } => {
                let parsed = Scenario::parse_with(&file_name, &source, &overrides);
                parsed.map(Arc::new).map_err(LinkError::ScenarioText)
            }
        }
    }
}

fn pack(timed: &TimedCommand) -> PackedCommand {
    let mut command = timed.command.clone();
    let mut stand_in_bytes = None;
    if let Some(content) = command.content_mut()
        && content.size_bytes() > STAND_IN_ABOVE_BYTES
    {
        stand_in_bytes = Some(content.size_bytes());
        *content = Content::new(&[]);
    }
    PackedCommand { at: timed.at, command, stand_in_bytes }
}

impl From<TimedCommand> for PackedCommand {
    /// Keeps the command's content, however large.
    fn from(TimedCommand { at, command }: TimedCommand) -> Self {
        Self { at, command, stand_in_bytes: None }
    }
}

impl PackedCommand {
    /// Restores the command, filling in any placeholder content.
    pub fn unpack(self) -> Result<Command, String> {
        let mut command = self.command;
        let Some(size_bytes) = self.stand_in_bytes else { return Ok(command) };
        let Some(content) = command.content_mut() else {
            return Err("only a write can have placeholder content".to_owned());
        };
        if size_bytes > FILE_SIZE_LIMIT_BYTES {
            return Err(format!("its file is too large ({size_bytes} bytes)"));
        }
        let length = usize::try_from(size_bytes).unwrap_or(0);
        let bytes: Vec<u8> = PLACEHOLDER.iter().copied().cycle().take(length).collect();
        *content = Content::new(&bytes);
        Ok(command)
    }
}
