//! Courses: which exercises there are, and in which order.

#[cfg(feature = "built-in")]
pub(crate) mod built_in;
pub(crate) mod folder;
pub(crate) mod index;
pub(crate) mod outline;
