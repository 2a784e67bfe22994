//! The system's allocator would take a sixth of the time of tests that simulate.
#![cfg(not(target_arch = "wasm32"))]

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
