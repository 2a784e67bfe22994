//! All branches as bytes that a browser keeps, so that a reload goes on where one was.
//!
//! The format is postcard with a CRC-32, deflated unless it is big. Stored runs may come from another version, so they
//! are replayed command by command.

use std::sync::Arc;

use super::Branches;
use super::history::{History, Moment};
use super::packed::{Packed, Unpacked};
use crate::session::{Opening, Run, Session, StoredError};

/// How many steps can still be undone after a reload, and as many done again.
const STEPS_STORED: usize = 50;
/// The most bytes that it may unpack to: each of a hundred runs with some large files.
const UNPACKED_LIMIT_BYTES: usize = 256 * 1024 * 1024;

/// More bytes than these, as big files are, are stored as they are: to compress them would hold up the page.
const COMPRESSED_UP_TO_BYTES: usize = 128 * 1024;

impl Branches {
    /// All branches, with the last steps that can be undone or done again; compressed unless they are big.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let (done, undone) = self.history.last(STEPS_STORED);
        let packed = Packed::of(&self.moment(), self.next, done, undone);
        // Nothing in a run is beyond what postcard can encode.
        let bytes = postcard::to_allocvec(&packed).unwrap_or_default();
        debug_assert!(!bytes.is_empty(), "branches have an encoding");
        let mut checked = crc32fast::hash(&bytes).to_le_bytes().to_vec();
        let level = if bytes.len() > COMPRESSED_UP_TO_BYTES { 0 } else { 6 };
        checked.extend(miniz_oxide::deflate::compress_to_vec(&bytes, level));
        checked
    }

    /// Takes stored branches up again, at the moment at which they were stored.
    ///
    /// # Errors
    /// If the bytes are damaged or from another version, or a command of the current run can't be carried out.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, StoredError> {
        let stored = StoredBranches::read(bytes)?;
        let opened = stored.opening().finish::<StoredError>()?;
        Ok(stored.with(opened.session))
    }
}

/// Branches as they were stored, of which the current run is yet to be opened.
#[derive(Clone, Debug)]
pub struct StoredBranches {
    present: Moment,
    next: u32,
    history: History,
    /// The run of the current one.
    run: Arc<Run>,
}

impl StoredBranches {
    /// Reads them.
    ///
    /// # Errors
    /// If the bytes are damaged or from another version.
    pub fn read(bytes: &[u8]) -> Result<Self, StoredError> {
        let Unpacked { present, next, done, undone } = unpacked(bytes)?.unpack()?;
        let run = Arc::clone(present.run().map_err(|_| StoredError::Damaged)?);
        Ok(Self { present, next, history: History::of(done, undone), run })
    }

    /// What opens the current run, at the moment at which it was stored.
    #[must_use]
    pub fn opening(&self) -> Opening {
        Opening::of_run(&self.run, Some(self.run.now))
    }

    /// The branches, with the current run opened.
    #[must_use]
    pub fn with(self, session: Session) -> Branches {
        let Self { present: Moment { list, current }, next, history, .. } = self;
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
