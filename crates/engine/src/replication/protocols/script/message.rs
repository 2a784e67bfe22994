//! A message of the user's code.

use super::json::Json;
use crate::replication::{Cargo, MessageKind, Payload};

/// Any JSON object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// Its `type`.
    pub(super) label: &'static str,
    pub(super) json: Json,
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        self.json.text().len() as u64
    }

    fn cargo(&self) -> Cargo {
        Cargo::plain(if self.label == "heartbeat" { MessageKind::Heartbeat } else { MessageKind::Update })
    }

    fn brings_data(&self) -> bool {
        self.json.copies().next().is_some()
    }

    fn label(&self) -> Option<&'static str> {
        Some(self.label)
    }
}
