//! The labels of messages.

use std::borrow::Cow;
use std::cell::Ref;

use replicarium_engine::replication::Property;
use replicarium_engine::sim::{FileId, NodeId, ServerId};
use replicarium_engine::world::{MessageKind, MessageView, OperationKind, View};

use crate::contents::LABEL_CHARACTERS;
use crate::excerpt::Excerpt;
use crate::geometry::{Rect, Route};
use crate::layout::Layout;
use crate::painter::{Extent, Surface};
use crate::reply::{OK, Reply};
use crate::scene::{Scene, Topology};
use crate::words::{short_name, text_width};

/// A layout, with what the labels of messages need to know.
pub struct Labelled<'a> {
    layout: &'a Layout,
    scene: &'a Scene,
    view: &'a View,
    /// The places of the results and notes, which would cover a label.
    notes: Ref<'a, Vec<Rect>>,
}

impl<'a> Labelled<'a> {
    pub(super) fn new(layout: &'a Layout, scene: &'a Scene, view: &'a View, notes: Ref<'a, Vec<Rect>>) -> Self {
        Self { layout, scene, view, notes }
    }

    fn reply(&self, message: &MessageView) -> Option<&Reply> {
        self.scene.replies.iter().find(|(id, _)| *id == message.id).map(|(_, reply)| reply)
    }

    /// The short text that an update carries.
    fn text(&self, message: &MessageView) -> Option<&Excerpt> {
        match (message.kind, message.from) {
            // The value of a CRDT stays on its server.
            (MessageKind::Update, NodeId::Server(server)) if self.scene.protocol.data_type().is_none() => {
                self.text_on(server, message.file?, &message.label)
            }
            _ => None,
        }
    }

    /// The text of a server's copy, if that has this version.
    fn text_on(&self, server: ServerId, file: FileId, version: &str) -> Option<&Excerpt> {
        let card = self.scene.cards.iter().find(|card| card.id == server)?;
        let mut values = card.chips.iter().filter(|chip| chip.file == file).flat_map(|chip| &chip.values);
        values.find(|value| value.version.to_string() == version)?.excerpt.as_ref()
    }
}

impl Surface for Labelled<'_> {
    fn extent(&self) -> Extent {
        Extent { width: self.layout.bounds.width, height: self.layout.bounds.height, scale: self.layout.scale }
    }

    fn route(&self, from: NodeId, to: NodeId) -> Option<Route> {
        self.layout.route(from, to)
    }

    /// A label that overlaps a card by a little is still readable; the card covers the rest.
    fn has_room(&self, label: &Rect) -> bool {
        let buttons = self.layout.buttons.iter().map(|(.., rect)| *rect);
        !self
            .layout
            .taken()
            .chain(buttons)
            .chain(self.notes.iter().copied())
            .any(|rect| rect.overlaps(&label.grown(-2.0)))
    }

    fn label<'a>(&self, message: &'a MessageView) -> Cow<'a, str> {
        match self.reply(message) {
            Some(Reply::Ok) => return OK.into(),
            Some(Reply::Other(words)) => return (*words).into(),
            Some(Reply::Contents(..)) | None => {}
        }
        if message.file.is_none() && message.label.is_empty() && message.kind != MessageKind::FullCopy {
            return if message.kind == MessageKind::Ack { "ack" } else { "" }.into();
        }
        let row = self.view.ledger.rows.iter().find(|row| Some(row.file) == message.file);
        let name = row.map_or_default(|row| short_name(&row.name));
        let version = message.label.as_str();
        let protocol = self.scene.protocol;
        let is_short = matches!(self.scene.topology, Topology::Column | Topology::Row)
            || self.route(message.from, message.to).is_some_and(|route| route.length() < text_width(&name) + 45.0);
        let mut operations = self.view.operations.iter().rev();
        let client = if message.kind == MessageKind::Request { message.from } else { message.to };
        let operation = operations.find(|one| NodeId::Client(one.client) == client && Some(one.file) == message.file);
        let verb = match operation.map(|operation| operation.kind) {
            Some(OperationKind::Write) => "write",
            Some(OperationKind::Read) => "read",
            Some(OperationKind::Delete) => "delete",
            Some(OperationKind::Call) => "call",
            None => "",
        };
        let is_between_servers = matches!((message.from, message.to), (NodeId::Server(_), NodeId::Server(_)));
        let topology = self.scene.topology;
        let has_data = !version.is_empty();
        // An edit has no quotes, and is short enough for any link.
        if let Some(text) = self.contents(message).filter(|text| !is_short || !text.starts_with('“')) {
            return text.to_owned().into();
        }
        if !is_short && let Some(text) = self.text(message) {
            return format!("“{}”", text.within(LABEL_CHARACTERS)).into();
        }
        match message.kind {
            MessageKind::Request if is_between_servers && protocol.waits_for_quorums() => "read".into(),
            MessageKind::Request if is_between_servers && has_data => version.into(),
            MessageKind::Update if protocol.has(Property::Opaque) => version.into(),
            MessageKind::Update | MessageKind::Answer
                if is_between_servers && has_data && topology == Topology::Row =>
            {
                "shard".into()
            }
            MessageKind::Request if is_short || verb == "call" => verb.into(),
            MessageKind::Request => format!("{verb} {name}").into(),
            MessageKind::Update if version.contains(' ') => {
                format!("{} updates", version.split(' ').next().unwrap_or_default()).into()
            }
            MessageKind::Update if is_short || name.is_empty() => version.into(),
            MessageKind::Update => format!("{name} {version}").into(),
            MessageKind::Ack => format!("ack {version}").trim_end().to_owned().into(),
            MessageKind::FullCopy if version.is_empty() && self.scene.focus.is_some() => "copy".into(),
            MessageKind::FullCopy if version.is_empty() => "all files".into(),
            _ => version.into(),
        }
    }

    fn contents(&self, message: &MessageView) -> Option<&str> {
        self.scene.payloads.iter().find(|(id, _)| *id == message.id).map(|(_, text)| text.as_str())
    }

    fn file(&self, message: &MessageView) -> Option<FileId> {
        if let Some(Reply::Contents(file, _)) = self.reply(message) { Some(*file) } else { message.file }
    }

    fn symbol_size(&self) -> f64 {
        if self.layout.is_roomy() { 1.2 } else { 1.0 }
    }
}
