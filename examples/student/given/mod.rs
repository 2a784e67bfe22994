//! The code that is given to students. It turns the functions in `server.rs` into a protocol of the engine.
//!
//! With the feature `student`, the engine compiles this folder as one of the protocols listed in
//! `crates/engine/src/replication/registry/mod.rs`. Scenarios call it `"student"`.

mod actions;
mod log;
mod member;
mod message;
mod observed;
mod primary;
#[path = "../server.rs"]
mod server;

use core::fmt::Debug;
use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;

pub use actions::{Actions, Client, Group, Sender, Write};
pub use log::{Disk, Log, Record};
pub use member::Member;
pub use message::Message;
pub use server::Server;

use crate::replication::Update;
use crate::sim::{FileId, ServerId};

/// The behaviour of one server in a group. `server.rs` specifies each function.
pub trait PrimaryBackup: Clone + Debug {
    /// The server becomes the primary.
    fn on_primary(&mut self, group: &Group, actions: &mut Actions);

    /// A client asks for a change.
    fn on_write(&mut self, group: &Group, client: Client, write: Write, actions: &mut Actions);

    /// An update arrives.
    fn on_update(&mut self, group: &Group, from: Sender, update: &Arc<Update>, actions: &mut Actions);

    /// An ack arrives at the primary.
    fn on_ack(&mut self, group: &Group, from: ServerId, number: u64, actions: &mut Actions);

    /// A client reads a file.
    fn on_read(&mut self, group: &Group, client: Client, file: FileId, actions: &mut Actions);

    /// The server starts with the log on its disk.
    fn on_start(log: &Log) -> Self;

    /// The server's log.
    fn log(&self) -> &Log;
}

/// A server that scenarios can name.
pub trait Listed: PrimaryBackup {
    /// Selects one of several protocols that share this type.
    type Variant: Copy + Debug + Default + Ord + Serialize + DeserializeOwned + 'static;

    /// Each variant's name in scenarios.
    const WORDS: &'static [(&'static str, Self::Variant)];

    /// The variant's display name.
    fn title(variant: Self::Variant) -> &'static str;

    /// Starts the server from the log on its disk.
    fn start(variant: Self::Variant, log: &Log) -> Self;
}

impl Listed for Server {
    type Variant = ();

    const WORDS: &'static [(&'static str, ())] = &[("student", ())];

    fn title((): ()) -> &'static str {
        "primary–backup by a student"
    }

    fn start((): (), log: &Log) -> Self {
        Self::on_start(log)
    }
}

/// The protocol of `server.rs`.
pub type Student = Member<Server>;
