//! Presses the editor's controls without a browser.

mod cases;
mod random;
mod teacher;
