//! The tests that run natively, and as Wasm in Node and in Chrome.

#[path = "../support/depth.rs"]
mod depth;
mod engine;
mod exercises;
mod measure;
mod model;
mod same_bits;
mod scenarios;
mod search;
