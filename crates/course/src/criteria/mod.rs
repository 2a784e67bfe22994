//! Checks an attempt against one criterion of a challenge, and explains the result.

pub(crate) mod cause;
pub(crate) mod check;
pub(crate) mod evidence;
pub(crate) mod fault_search;
pub(crate) mod fault_times;
pub(crate) mod finding;
pub(crate) mod key_moment;
pub(crate) mod narration;
pub(crate) mod result;
#[cfg(feature = "built-in")]
#[cfg(test)]
mod tests;
pub(crate) mod tolerance;
pub(crate) mod withstood;
