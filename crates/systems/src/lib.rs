//! The replication settings of real databases, with their own names, defaults and syntax.
//!
//! ```
//! use replicarium_systems::{Configuration, System};
//!
//! let mut configuration = Configuration::new(System::PostgreSql);
//! configuration.set("wal_sender_timeout", "0.5 min")?;
//! assert_eq!(configuration.line("wal_sender_timeout"), "wal_sender_timeout = 30s");
//! # Ok::<(), replicarium_systems::SettingError>(())
//! ```

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod advice;
mod catalog;
mod configuration;
mod constraints;
mod cost;
#[cfg(feature = "files")]
mod files;
mod manager;
mod preset;
mod safeguards;
mod servers;
mod setting;
mod steps;
mod system;
mod value;

pub use configuration::{Configuration, SettingError};
#[cfg(feature = "files")]
pub use files::{FILE_BYTES_LIMIT, FileError, Gap, Key, Origin, Reading, read_files};
#[cfg(feature = "files")]
#[doc(hidden)]
pub use files::{FaultKind, InputState};
pub use preset::{Preset, Words};
pub use safeguards::Safeguard;
pub use setting::{Kind, Setting, Source, Support};
pub use system::System;
pub use value::StandbyNames;
