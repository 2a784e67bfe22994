//! The front page's own run: a table of servers and files, a caption, and advice on what to do next.
//!
//! All three are computed from the present state and the visitor's commands, so they stay true after any undo or seek.

pub(crate) mod advice;
pub(crate) mod guide;
#[cfg(test)]
mod tests;
