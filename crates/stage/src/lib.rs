//! The stage of every view: the [`scene`] says what is shown of a run, the [`layout`] where, and the [`view`] draws it.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod contents;
pub mod export;
pub mod flight;
mod flows;
pub mod geometry;
pub mod handover;
pub mod history;
pub mod hue;
pub mod interpreter;
pub mod layout;
pub mod logs;
pub mod media;
pub mod painter;
pub mod scene;
pub mod shapes;
pub mod shard;
pub mod size;
pub mod snippet;
mod sprites;
pub mod view;
pub mod words;
