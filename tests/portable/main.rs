//! The tests that run natively, and as Wasm in Node and in Chrome.

#[path = "../support/allocator.rs"]
mod allocator;
mod cluster;
#[path = "../support/depth.rs"]
mod depth;
mod engine;
mod exercises;
mod golden_bits;
mod measure;
mod model;
#[path = "../support/parallel.rs"]
mod parallel;
mod scenarios;
mod search;
mod wasm_memory;
mod whole_cluster;
