//! The simple view: one stage, one caption and a few buttons. It is the front page, and a figure in any other page.
//!
//! Everything but [`view`] and [`program`] is free of the browser, and tested natively.

pub mod action;
mod gallery;
mod history;
mod options;
mod pace;
pub mod program;
pub mod run;
mod settings;
pub mod story;
mod suggestion;
mod tally;
#[cfg(test)]
mod tests;
pub mod view;
