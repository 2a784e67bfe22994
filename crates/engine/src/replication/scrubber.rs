//! Scrubbing: copies are checked for rot one at a time, at the rate that the policy sets.

use core::ops::Bound;

use super::{ControlPolicy, FileMap};
use crate::sim::{FileId, Span};

/// The progress of a server's scrub.
#[derive(Clone, Copy, Debug, Default)]
pub struct Scrubber {
    /// The file that was checked last.
    last: Option<FileId>,
    /// Whether the timer for the next check is running.
    is_due: bool,
}

impl Scrubber {
    /// Applies the current policy. Returns the delay until the next check, unless scrubbing is off or a timer is
    /// already running.
    pub fn begin(&mut self, control: &ControlPolicy) -> Option<Span> {
        if self.is_due { None } else { self.go_on(control) }
    }

    /// The timer fired. Returns the delay until the next check, or `None` if scrubbing was turned off.
    pub fn go_on(&mut self, control: &ControlPolicy) -> Option<Span> {
        self.is_due = control.scrub_every.is_some();
        control.scrub_every
    }

    /// Checks the next copy in turn. Returns its file if its checksum is wrong.
    pub fn check_next(&mut self, files: &FileMap) -> Option<FileId> {
        self.next_file(files).filter(|file| files.get(file).is_some_and(|copy| !copy.is_sound()))
    }

    /// The next file to check.
    pub fn next_file(&mut self, files: &FileMap) -> Option<FileId> {
        let next = self.last.and_then(|last| files.first_after(Bound::Excluded(last)));
        let file = next.or_else(|| files.first_after(Bound::Unbounded))?;
        self.last = Some(file);
        Some(file)
    }
}
