//! Lets a split Wasm program leave the invariants and deflate out of its first download.

use std::sync::OnceLock;

use miniz_oxide::deflate::compress_to_vec;
use replicarium_engine::check::Checker;
use replicarium_engine::replication::IS_SPLIT;
use replicarium_engine::world::{Event, World};

type CheckInvariants = fn(&mut Checker, &World, &[Event]);
type Deflate = fn(&[u8], u8) -> Vec<u8>;

const CHECK_INVARIANTS: CheckInvariants = |checker, world, events| checker.observe(world, events);

static INVARIANTS: OnceLock<CheckInvariants> = OnceLock::new();
static DEFLATE: OnceLock<Deflate> = OnceLock::new();

/// Makes the sessions that begin from now on check their invariants.
#[doc(hidden)]
pub fn load_invariants() {
    INVARIANTS.get_or_init(|| CHECK_INVARIANTS);
}

pub(super) fn load_deflate() {
    DEFLATE.get_or_init(|| compress_to_vec);
}

#[inline]
pub(super) fn invariants() -> Option<CheckInvariants> {
    if IS_SPLIT { INVARIANTS.get().copied() } else { Some(CHECK_INVARIANTS) }
}

pub(super) fn deflate(bytes: &[u8], level: u8) -> Vec<u8> {
    if IS_SPLIT {
        DEFLATE.get().map_or_else(|| uncompressed(bytes), |deflate| deflate(bytes, level))
    } else {
        compress_to_vec(bytes, level)
    }
}

/// Deflate's blocks without compression (RFC 1951, 3.2.4). For a few commands they are hardly longer.
fn uncompressed(mut rest: &[u8]) -> Vec<u8> {
    let mut blocks = Vec::new();
    while !rest.is_empty() {
        let length = u16::try_from(rest.len()).unwrap_or(u16::MAX);
        let (block, later) = rest.split_at(length.into());
        blocks.extend(
            [&[u8::from(later.is_empty())][..], &length.to_le_bytes(), &(!length).to_le_bytes(), block].concat(),
        );
        rest = later;
    }
    blocks
}

#[cfg(test)]
mod tests {
    #[test]
    fn uncompressed_blocks_can_be_inflated() {
        for length in [1, 65_535, 65_536, 200_000] {
            let bytes: Vec<u8> = (0..=250).cycle().take(length).collect();
            assert_eq!(miniz_oxide::inflate::decompress_to_vec(&super::uncompressed(&bytes)).unwrap(), bytes);
        }
    }
}
