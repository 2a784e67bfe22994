//! External input is either accepted or rejected with a message, and accepted input runs without breaking an invariant.
//!
//! Each target replays its crashes in `__fuzz__/` and then tries some random inputs, and `corpus` samples its archive.
//! `tests/README.md` says how to let a fuzzer look for more.
#![cfg(not(target_arch = "wasm32"))]

mod corpus;
#[path = "../support/depth.rs"]
mod depth;
mod examples;
mod judge;
mod packed;
mod texts;
mod transitions;
