//! Serializes all branches for browser storage, so that a reload resumes where the user left off.
//!
//! The format is postcard with a CRC-32, deflated unless it is large. Stored runs may come from another version, so
//! they are replayed command by command.

use std::sync::Arc;

use super::Branches;
use super::history::{History, Snapshot};
use super::packed::{Packed, Unpacked};
use crate::session::{Opening, Run, Session, StoredError};

/// The number of undo steps, and of redo steps, that survive a reload.
const STEPS_STORED: usize = 50;
/// The maximum decompressed size: enough for a hundred runs with a few large files each.
const UNPACKED_LIMIT_BYTES: usize = 256 * 1024 * 1024;

/// Larger data is stored uncompressed, because compressing it would block the page.
const COMPRESSED_UP_TO_BYTES: usize = 128 * 1024;

impl Branches {
    /// Serializes all branches and the most recent undo and redo steps. The result is compressed unless it is large.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let (done, undone) = self.history.last(STEPS_STORED);
        let packed = Packed::new(&self.snapshot(), self.next, done, undone);
        // Postcard can encode everything in a run.
        let bytes = postcard::to_vec(&packed).unwrap_or_default();
        debug_assert!(!bytes.is_empty(), "branches have an encoding");
        let mut checked = crc32fast::hash(&bytes).to_le_bytes().to_vec();
        let level = if bytes.len() > COMPRESSED_UP_TO_BYTES { 0 } else { 6 };
        checked.extend(miniz_oxide::deflate::compress_to_vec(&bytes, level));
        checked
    }

    /// Restores stored branches, at the time at which they were stored.
    ///
    /// # Errors
    ///
    /// If the bytes are damaged or from another version.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, StoredError> {
        let stored = StoredBranches::read(bytes)?;
        let opened = stored.opening().finish::<StoredError>()?;
        Ok(stored.with(opened.session))
    }
}

/// Decoded branches whose current run has not been opened yet.
#[derive(Clone, Debug)]
pub struct StoredBranches {
    present: Snapshot,
    next: u32,
    history: History,
    /// The run of the current branch.
    run: Arc<Run>,
}

impl StoredBranches {
    /// Decodes stored branches.
    ///
    /// # Errors
    /// If the bytes are damaged or from another version.
    pub fn read(bytes: &[u8]) -> Result<Self, StoredError> {
        let Unpacked { present, next, done, undone } = unpacked(bytes)?.unpack()?;
        let run = Arc::clone(present.run().map_err(|_| StoredError::Damaged)?);
        Ok(Self { present, next, history: History::new(done, undone), run })
    }

    /// The opening that replays the current run up to the time at which it was stored.
    #[must_use]
    pub fn opening(&self) -> Opening {
        Opening::from_run(&self.run, Some(self.run.now))
    }

    /// Combines the branches with the opened session of the current run.
    #[must_use]
    pub fn with(self, session: Session) -> Branches {
        let Self { present: Snapshot { list, current }, next, history, .. } = self;
        Branches { session, list, current, next, history }
    }
}

fn unpacked(bytes: &[u8]) -> Result<Packed, StoredError> {
    let (checksum, compressed) = bytes.split_first_chunk::<4>().ok_or(StoredError::Damaged)?;
    let unpacked = miniz_oxide::inflate::decompress_to_vec_with_limit(compressed, UNPACKED_LIMIT_BYTES)
        .map_err(|_| StoredError::Damaged)?;
    if u32::from_le_bytes(*checksum) != crc32fast::hash(&unpacked) {
        return Err(StoredError::Damaged);
    }
    Packed::decode(&unpacked)
}
