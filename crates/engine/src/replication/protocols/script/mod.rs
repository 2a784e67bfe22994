//! A protocol that a user has written in JavaScript: five handlers over plain state, run by an [`Interpreter`].
//!
//! The state is JSON text, so a world is cloned as cheaply as with any protocol. **Promises** nothing.
//!
//! [`Interpreter`]: crate::replication::Interpreter

mod disk;
mod effects;
mod fact;
mod invariants;
mod json;
mod message;
mod settings;

use std::sync::Arc;

pub use disk::{Disk, Record};
pub use fact::Fact;
pub use message::Message;
pub use settings::{NoChange, SOURCE_LIMIT_BYTES, Settings, Source};

use self::json::{Json, Known, Reference, literal};
use crate::replication::interpreter::interpret;
use crate::replication::{
    AfterSync, Answer, Change, ControlPolicy, Copy, Description, FileMap, Identity, Layout, MessageKind, Note,
    Observed, Out, Payload as _, Promises, Property, Protocol, Request, Revisions, Startup, WriteContext, WriteOrder,
};
use crate::sim::{FileId, NodeId, OperationId, ServerId, SharedMap, Span, Stream, Time};

/// A server that handles and causes more than this in one second is taken to be in a loop.
const ACTIONS_PER_SECOND_LIMIT: usize = 10_000;

/// One server that runs the user's handlers.
#[derive(Clone, Debug)]
pub struct Script {
    server: ServerId,
    source: Source,
    members: Vec<ServerId>,
    random: Option<Stream>,
    /// What the last handler that succeeded left in `state`.
    state: Json,
    /// The disk as it was at the start, until `onStart` has had it.
    disk: Option<Disk>,
    /// The values and requests that have reached this server.
    known: Known,
    /// The newest value of each file in its state, for observers.
    files: FileMap,
    names: SharedMap<FileId, Arc<str>>,
    /// The timers that have not fired, by their numbers.
    timers: SharedMap<u64, Json>,
    /// Its messages to itself, which never enter the network, by the timer that delivers each.
    own_messages: SharedMap<u64, Message>,
    /// No timer and no message to itself has a higher number.
    last_timer: u64,
    /// What `onSynced` gets, and the copies that were stored with it.
    after_sync: AfterSync<(Json, Vec<(FileId, Copy)>)>,
    /// The current second of its clock, and its actions in that second. Past their limit it has failed.
    actions: (u64, usize),
    /// A message with a value is worth telling, even if its handler ignores it.
    is_handling_data: bool,
    /// After an error it handles nothing until it restarts.
    has_failed: bool,
}

impl Script {
    /// Calls a handler. `arguments` come between the state and the node, and `about` says what they are.
    fn call(&mut self, now: Time, handler: &str, arguments: &str, about: String, out: &mut Out<Self>) {
        if self.has_failed {
            return;
        }
        let servers: Vec<String> = self.members.iter().map(|member| format!("\"{member}\"")).collect();
        let seed = self.random.as_mut().map_or(0, |random| random.below(1 << 32));
        let id = self.server;
        let servers = servers.join(",");
        let micros = now.as_micros();
        let state = self.state.text();
        let call = format!("[\"{handler}\",\"{id}\",[{servers}],{micros},{seed},{state},[{arguments}]]");
        let output = interpret(self.source.text(), &call).ok_or("the interpreter has not been loaded".to_owned());
        let result = output.and_then(|output| {
            self.count_actions(now, output.lines().count())?;
            self.carry_out(handler, about, &output, out)
        });
        if let Err(message) = result {
            self.has_failed = true;
            out.fact(Fact::Failed { handler: handler.to_owned(), message });
        }
    }

    fn count_actions(&mut self, now: Time, count: usize) -> Result<(), String> {
        let second = now.as_micros() / Span::from_millis(1_000).as_micros();
        self.actions = (second, count + if self.actions.0 == second { self.actions.1 } else { 0 });
        if self.actions.1 <= ACTIONS_PER_SECOND_LIMIT {
            return Ok(());
        }
        Err(format!(
            "this server handled and sent more than {ACTIONS_PER_SECOND_LIMIT} things in one second; look for messages \
             or timers that multiply"
        ))
    }

    fn on_request(&mut self, now: Time, request: Reference, value: Option<&str>, out: &mut Out<Self>) {
        let Reference::Request { client, operation, file, write } = &request else { return };
        let kind = if write.is_some() { "write" } else { "read" };
        let name = self.name(*file);
        let id = literal(&format!("{client}#{}", operation.0));
        let value = value.map_or_default(|value| format!(",\"value\":{value}"));
        let arguments = format!("{{\"id\":{id},\"type\":\"{kind}\",\"key\":{}{value}}}", literal(&name));
        let about = format!("the {kind} of {name} from {client}");
        self.known.learn(&id.into(), request);
        self.call(now, "onRequest", &arguments, about, out);
    }

    fn name(&self, file: FileId) -> Arc<str> {
        self.names.get(&file).cloned().unwrap_or_else(|| Arc::from("?"))
    }
}

impl Protocol for Script {
    type Settings = Settings;
    type Variant = ();
    type Durable = Disk;
    type Message = Message;
    type Timer = u64;
    type Fact = Fact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = true;
    const WRITE_ORDER: WriteOrder = WriteOrder::Unknown;
    const FILES: &'static [(&'static str, ())] = &[("javascript", ())];

    fn title((): ()) -> &'static str {
        "your own protocol"
    }

    fn promises(_: &ControlPolicy, _: &Settings) -> Promises {
        Promises::NONE
    }

    fn rows(_: &ControlPolicy, settings: &Settings) -> Vec<(&'static str, String)> {
        vec![("Protocol", format!("JavaScript, {}", settings.source.length()))]
    }

    fn description(_: &Settings) -> Description {
        Description::new(Layout::Sites)
            .with(Property::AnyMemberServes)
            .with(Property::CountsOnlyDisks)
            .with(Property::Opaque)
    }

    fn patience(_: &Settings) -> Span {
        Span::from_millis(500)
    }

    fn record_size_bytes(record: &Record) -> u64 {
        100 + record.value.text().len() as u64
    }

    fn on_start(identity: Identity<Settings>, disk: &Disk, _: &mut Out<Self>) -> Self {
        let mut known = Known::default();
        disk.entries.values().for_each(|entry| known.learn_all(entry));
        Self {
            server: identity.server,
            source: identity.settings.source,
            members: Vec::new(),
            random: None,
            state: known.json("{}"),
            disk: Some(disk.clone()),
            known,
            files: FileMap::default(),
            names: SharedMap::default(),
            timers: SharedMap::default(),
            own_messages: SharedMap::default(),
            last_timer: 0,
            after_sync: AfterSync::default(),
            actions: (0, 0),
            is_handling_data: false,
            has_failed: false,
        }
    }

    fn on_started(&mut self, now: Time, startup: Startup, out: &mut Out<Self>) {
        self.random = Some(startup.random);
        let disk = self.disk.take().unwrap_or_default();
        self.call(now, "onStart", &disk.text(), String::new(), out);
    }

    fn on_members(&mut self, members: &[ServerId]) {
        self.members = members.to_vec();
    }

    fn on_file_name(&mut self, file: FileId, name: &str) {
        if self.names.get(&file).is_none() {
            self.names.insert(file, name.into());
        }
    }

    fn set_policy(&mut self, _: ControlPolicy, _: Settings) {}

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut Out<Self>) {
        self.known.learn_all(&message.json);
        let arguments = format!("\"{from}\",{}", message.json.text());
        self.is_handling_data = message.brings_data() && message.cargo().kind != MessageKind::Heartbeat;
        self.call(now, "onMessage", &arguments, format!("“{}” from {from}", message.label), out);
        self.is_handling_data = false;
    }

    fn on_client(&mut self, now: Time, client: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>) {
        match request {
            Request::Read { file, .. } => {
                self.on_request(now, Reference::Request { client, operation, file, write: None }, None, out);
            }
            // A change always comes with its context.
            Request::Change { .. } | Request::Call => out.answer(client, operation, Answer::NotPrimary),
        }
    }

    fn on_causal_client(
        &mut self,
        now: Time,
        client: NodeId,
        operation: OperationId,
        request: Request,
        context: WriteContext,
        out: &mut Out<Self>,
    ) {
        let Request::Change { file, change, .. } = request else {
            return self.on_client(now, client, operation, request, out);
        };
        let update = context.update(file, change, operation, Revisions::None);
        let mut value = "null".to_owned();
        if let Change::Put(content) = &update.change {
            value = literal(&String::from_utf8_lossy(content.bytes()));
            self.known.learn(&value.as_str().into(), Reference::Value(file, update.copy()));
        }
        let write = Some(update.copy());
        out.note(Note::Logged(update));
        self.on_request(now, Reference::Request { client, operation, file, write }, Some(&value), out);
    }

    fn on_timer(&mut self, now: Time, timer: u64, out: &mut Out<Self>) {
        if let Some(message) = self.own_messages.get(&timer).cloned() {
            self.own_messages.remove(&timer);
            return self.on_message(now, self.server, message, out);
        }
        let Some(json) = self.timers.get(&timer).cloned() else { return };
        self.timers.remove(&timer);
        self.call(now, "onTimer", json.text(), json.excerpt(), out);
    }

    fn on_synced(&mut self, now: Time, synced_count: u64, out: &mut Out<Self>) {
        self.after_sync.on_synced(synced_count);
        while let Some((tag, copies)) = self.after_sync.next_due() {
            for (file, copy) in copies {
                out.note(Note::OnDisk(copy.update(file)));
            }
            self.call(now, "onSynced", tag.text(), tag.excerpt(), out);
        }
    }

    fn assert_sound(&self) {
        self.assert_invariants();
    }
}

impl Observed for Script {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.files)
    }

    fn lines(&self) -> Vec<(&'static str, String)> {
        vec![("State", self.state.text().to_owned())]
    }

    fn carried(message: &Message, file: FileId) -> Vec<(u8, Copy)> {
        message.json.copies().filter(|(of, _)| *of == file).map(|(_, copy)| (0, copy.clone())).collect()
    }

    fn pending(&self, file: FileId) -> Vec<(u8, Copy)> {
        let own = self.own_messages.values().map(|message| &message.json);
        let all = self.timers.values().chain(own).chain([&self.state]).flat_map(Json::copies);
        all.filter(|(of, _)| *of == file).map(|(_, copy)| (0, copy.clone())).collect()
    }
}
