//! Awards points for a submission, from the results of its criteria or questions.

pub(crate) mod ablation;
pub(crate) mod grade;
pub(crate) mod secret;
pub(crate) mod streak;
