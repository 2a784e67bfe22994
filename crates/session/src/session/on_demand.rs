//! Lets a split Wasm program leave the invariants and deflate out of its first download.

use std::sync::OnceLock;

use replicarium_engine::check::Checker;
use replicarium_engine::replication::IS_SPLIT;
use replicarium_engine::world::{Event, World};

#[derive(Clone, Copy)]
pub(super) struct Functions {
    pub check_invariants: fn(&mut Checker, &World, &[Event]),
    deflate: fn(&[u8], u8) -> Vec<u8>,
}

const ALL: Functions = Functions {
    check_invariants: |checker, world, events| checker.observe(world, events),
    deflate: miniz_oxide::deflate::compress_to_vec,
};

static LOADED: OnceLock<Functions> = OnceLock::new();

pub(super) fn load() {
    LOADED.get_or_init(|| ALL);
}

#[inline]
pub(super) fn loaded() -> Option<Functions> {
    if IS_SPLIT { LOADED.get().copied() } else { Some(ALL) }
}

pub(super) fn deflate(bytes: &[u8], level: u8) -> Vec<u8> {
    loaded().map_or_else(|| uncompressed(bytes), |loaded| (loaded.deflate)(bytes, level))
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
