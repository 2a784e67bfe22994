//! Where a file's copies belong, and what keeps them from getting there. Both are pure functions of the servers' state.

pub(crate) mod advice;
pub(crate) mod choice;
pub(crate) mod progress;
pub(crate) mod writability;
