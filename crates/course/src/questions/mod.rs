//! Finds the right answers to an exercise's questions, and limits what guessing can earn.

pub(crate) mod answer_key;
pub(crate) mod guessing;
pub(crate) mod streak;
