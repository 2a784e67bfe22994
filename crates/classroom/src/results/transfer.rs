//! The result of grading as text, for threads that share no memory.

use anyhow::{Context as _, Result};

use super::Row;

impl Row {
    /// Everything that depends on the student's files.
    pub(super) fn to_text(&self) -> String {
        let Self { file, grade, error, status, tries, other_files, notes, review, fingerprint, .. } = self;
        serde_json::json!((file, grade, error, status, tries, other_files, notes, review, fingerprint)).to_string()
    }

    pub(super) fn from_text(text: &str) -> Result<Self> {
        let (file, grade, error, status, tries, other_files, notes, review, fingerprint) =
            serde_json::from_str(text).context("a thread's result can't be read")?;
        Ok(Self {
            grade,
            error,
            status,
            tries,
            other_files,
            notes,
            review,
            fingerprint,
            ..Self::ungradable(file, String::new())
        })
    }
}
