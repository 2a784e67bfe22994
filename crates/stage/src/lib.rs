//! The stage of every view: the [`scene`] says what is shown of a run, the [`layout`] where, and the [`view`] draws it.
//!
//! The stage draws these things without being asked:
//!
//! - Servers, badges, copies and messages look as in the table: see `view/machine.css` and `message_chip.rs`.
//! - A message with an edit shows its change, such as “+3”. A primary or a CRDT's site lists its last changes, and
//!   marks a duplicate *ignored* or *again*.
//! - Time and replies look as in the table too: see [`requests`], [`countdown`], [`service_queue`] and [`reply`].
//! - Siblings have their version vectors side by side, for the file used last and up to five servers.
//! - An erasure-coded file is shown in slices, until a read joins them. Real shards split bytes, not pixels.
//! - A write that the cluster will discard is labelled while a server holds it. So are sites that can never agree.
//! - A decision, such as fencing, is a note beside the node for half a virtual second. There are at most three, and
//!   none in the lab. A note appears only where it covers no text and has a short, clear line to its node.
//! - A server's badge shows as many whole facts as fit, and its tooltip has the rest.
//!
//! The layout tries the topology's arrangements with smaller and smaller cards, until the links between them are long
//! enough. If none fits, it uses a grid of zones.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod contents;
pub mod countdown;
pub mod excerpt;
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
mod message_chip;
pub mod painter;
pub mod progress;
pub mod reply;
pub mod requests;
pub mod scene;
pub mod service_queue;
mod services;
pub mod shapes;
pub mod shard;
pub mod size;
pub mod snippet;
mod sprites;
pub mod style;
pub mod view;
pub mod words;
