//! The machine's processes, files, packages and terminal.

pub mod apt;
pub mod cargo_messages;
pub mod checkout;
pub mod files;
pub mod headings;
pub mod http;
pub mod node;
pub mod open;
pub mod process;
pub mod progress;
pub mod root;
