//! Whatever comes from outside is read or refused with a sentence, and what is read runs without breaking a promise.
//!
//! Each test replays its committed corpus in `__fuzz__/` and then tries some random inputs; docs/testing.md says how to let
//! a fuzzer look for more.
#![cfg(not(target_arch = "wasm32"))]

mod examples;
mod judge;
mod packed;
mod texts;
mod transitions;
