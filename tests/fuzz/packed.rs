//! Links and stored branches. An input is the unpacked payload, since a fuzzer can't guess a checksum.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bolero::check;
use replicarium_engine::sim::Span;
use replicarium_session::{Opening, StoredBranches, Turn};

use super::judge::{accepted, advance, judge, open};

const LINK_PREFIXES: [&str; 2] = ["r3.", "r2."];

/// A payload's checksum, followed by the payload as one uncompressed block (RFC 1951, section 3.2.4).
fn pack(payload: &[u8]) -> Vec<u8> {
    let length = u16::try_from(payload.len()).expect("inputs are short");
    [&crc32fast::hash(payload).to_le_bytes()[..], &[1], &length.to_le_bytes(), &(!length).to_le_bytes(), payload]
        .concat()
}

/// The payload of stored branches.
pub fn payload(packed: &[u8]) -> Vec<u8> {
    miniz_oxide::inflate::decompress_to_vec(&packed[size_of::<u32>()..]).expect("the engine has packed it")
}

/// The payload of a link.
pub fn payload_of_link(link: &str) -> Vec<u8> {
    payload(&URL_SAFE_NO_PAD.decode(&link[LINK_PREFIXES[0].len()..]).expect("the engine has made the link"))
}

/// The run of the link that has this payload, in any version of the format.
pub fn link_opening(payload: &[u8]) -> Option<Opening> {
    let encoded = URL_SAFE_NO_PAD.encode(pack(payload));
    LINK_PREFIXES.iter().find_map(|prefix| accepted(Opening::from_link(&format!("{prefix}{encoded}"))))
}

/// The stored branches that have this payload.
pub fn read_branches(payload: &[u8]) -> Option<StoredBranches> {
    accepted(StoredBranches::read(&pack(payload)))
}

#[test]
fn a_link() {
    check!(name = "link").for_each(link);
}

pub fn link(input: &[u8]) {
    accepted(Opening::from_link(&String::from_utf8_lossy(input)));
    let Some(mut session) = link_opening(input).and_then(open) else { return };
    advance(&mut session, Span::from_millis(300));
    judge(&session);
}

#[test]
fn stored_branches() {
    check!(name = "branches").for_each(branches);
}

pub fn branches(input: &[u8]) {
    accepted(StoredBranches::read(input));
    let Some(stored) = read_branches(input) else { return };
    let Some(session) = open(stored.opening()) else { return };
    let mut branches = stored.with(session);
    let first = branches.family()[0].id;
    for turn in [Turn::Undo, Turn::Redo, Turn::To(first)] {
        let Some(opening) = accepted(branches.opening_for(turn)) else { continue };
        let opened = opening.map(open);
        if !matches!(opened, Some(None)) {
            accepted(branches.turn(turn, opened.flatten()));
        }
    }
    judge(branches.session());
}
