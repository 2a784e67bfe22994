//! Sessions and their analyses. Programs use them through the crate `replicarium`.
//!
//! [`analysis`] is a layer above the session, which never imports it. The two share a crate because
//! [`Session::why`] is a method, and Rust allows methods only in the crate of their type.

pub mod analysis;
mod session;

pub use session::*;
