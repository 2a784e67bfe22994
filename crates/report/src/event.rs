//! Events, each with its sentence and its data.

use replicarium_engine::world::Event;
use replicarium_session::Session;
use serde::Serialize;
use serde_json::{Map, Value};

use super::named::Named;
use super::{ImportanceLabel, milliseconds};

/// An event of a run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct EventReport {
    /// The event's ID. IDs are consecutive.
    pub id: u64,
    /// The time of the event, in milliseconds since the simulation began.
    pub at_ms: f64,
    /// The ID of the event that caused it. Omitted for a command, and for an event caused only by the passing of time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<u64>,
    /// The kind of event, such as `ServerKilled`.
    pub kind: String,
    /// How much the event matters to an observer.
    pub importance: ImportanceLabel,
    /// What happened, as one plain sentence.
    pub sentence: String,
    /// The protocol that this kind of event is specific to, such as `PrimaryReplica`. Omitted for events that can occur
    /// under any protocol.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protocol: Option<String>,
    /// The event's fields, which depend on its kind.
    #[cfg_attr(feature = "api", tsify(type = "Record<string, unknown>"))]
    pub data: Map<String, Value>,
}

impl EventReport {
    /// The report of one of the session's events.
    #[must_use]
    pub fn new(session: &Session, event: &Event) -> Self {
        // Every event can be serialized as JSON, since all its fields are named.
        let (mut kind, data) = split_variant(event.kind.serialize(Named(session)).unwrap_or_default());
        let mut data = fields(data);
        let mut protocol = None;
        if let Some(fact) = data.remove("fact") {
            // Flatten a protocol-specific fact into an ordinary event, and record its protocol.
            let (owner, own) = split_variant(fact);
            let (name, own) = split_variant(own);
            data.extend(fields(own));
            (kind, protocol) = (name, Some(owner));
        }
        debug_assert!(!kind.is_empty(), "every kind of event has a name");
        Self {
            id: event.id.0,
            at_ms: milliseconds(event.at),
            cause: event.cause.map(|cause| cause.0),
            kind,
            importance: ImportanceLabel::from(&event.importance()),
            sentence: session.sentence(event),
            protocol,
            data,
        }
    }
}

/// Splits a serialized enum value into its variant name and its contents.
fn split_variant(value: Value) -> (String, Value) {
    match value {
        Value::Object(fields) => fields.into_iter().next().unwrap_or_default(),
        Value::String(name) => (name, Value::Null),
        _ => Default::default(),
    }
}

/// The fields of an object; empty for any other value.
fn fields(value: Value) -> Map<String, Value> {
    if let Value::Object(fields) = value { fields } else { Map::new() }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{ServerId, Span};
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn an_event_is_reported_with_its_sentence_and_its_data() {
        let mut session = Session::new(&Scenario::all()[0], 61);
        session.apply(Command::Kill { server: ServerId(1) }).unwrap();
        session.advance(session.now() + Span::from_millis(1_000));
        let reports: Vec<EventReport> =
            session.events().iter().map(|event| EventReport::new(&session, &event)).collect();
        let killed = reports.iter().find(|report| report.kind == "ServerKilled").unwrap();
        assert_eq!(serde_json::to_string(&killed.data).unwrap(), r#"{"server":"S1"}"#);
        assert_eq!(killed.importance, ImportanceLabel::Fault);
        let sent = reports.iter().find(|report| report.kind == "MessageSent").unwrap();
        assert!(sent.data["from"].is_string(), "{:?}", sent.data);
        assert!(reports.iter().all(|report| !report.kind.is_empty() && !report.sentence.is_empty()));
        let nodes_by_number = |report: &&EventReport| {
            let text = serde_json::to_string(&report.data).unwrap();
            ["\"Server\"", "\"Client\"", "\"Coordinator\"", "\"server\":1", "_"].iter().any(|part| text.contains(part))
        };
        assert_eq!(reports.iter().find(nodes_by_number), None);
    }

    #[test]
    fn a_protocol_specific_event_names_its_protocol() {
        let mut session = Session::new(&Scenario::all()[0], 61);
        for command in [Command::Crash { server: ServerId(2) }, Command::Restart { server: ServerId(2) }] {
            session.apply(command).unwrap();
            session.advance(session.now() + Span::from_millis(1_000));
        }
        let mut reports = session.events().iter().map(|event| EventReport::new(&session, &event));
        let own = reports.find(|report| report.kind == "CaughtUp").unwrap();
        assert_eq!(own.protocol.as_deref(), Some("PrimaryReplica"));
        assert_eq!(serde_json::to_string(&own.data).unwrap(), r#"{"group":0,"replica":"S2","server":"S1"}"#);
    }
}
