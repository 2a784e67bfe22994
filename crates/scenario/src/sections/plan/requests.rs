//! The commands by which a client writes, reads, deletes or merges a file, or calls a service.

use core::fmt;

use replicarium_engine::notation::{Bytes, Named, Names, Natural, NodeName, ServerName, Whole, server};
use replicarium_engine::replication::{AckWhenWord, AcksForm, DataType, Edit, OperationOptions, QuorumSizeForm};
use replicarium_engine::sim::{ClientId, NodeId};
use replicarium_engine::world::{Command, FileRequest, ReadFrom};
use serde::Deserialize;
use serde::de::{Deserializer, Error, Unexpected, Visitor};

use crate::error::Problem;
use crate::sections::ack_levels;
use crate::sections::cluster::{CopiesForm, content, placement};
use crate::syntax::shorthand::Shorthand;

/// A write.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Write"))]
pub(super) struct WriteForm {
    /// The name of the file, new or existing.
    pub(super) file: String,
    /// The contents. Give either this or `size`.
    text: Option<String>,
    /// The size of generated contents. Give either this or `text`.
    size: Option<Bytes>,
    /// How many copies a new file has: "every server" (the default), "one server S1", or a number for the ring.
    pub(super) copies: Option<CopiesForm>,
    /// Whether `set_copies` can change its copies while the cluster runs. It is implied if the scenario has that command.
    pub(super) adjustable: Option<bool>,
    /// The client, such as "client 2". Defaults to the first.
    client: Option<NodeName>,
    /// The only server that the client asks. By default the client chooses.
    via: Option<ServerName>,
    /// How many replicas must acknowledge this write, in place of the protocol's setting.
    acks: Option<AcksForm>,
    /// What their acknowledgement means, in place of the protocol's setting.
    ack_when: Option<AckWhenWord>,
    /// How many servers must store it where there is no leader: a number, "majority" or "all".
    write_quorum: Option<QuorumSizeForm>,
}

/// A read.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Read"))]
pub(super) struct ReadForm {
    /// The name of the file.
    file: String,
    /// The server to read from: "primary" (the default), "nearest", "any", or a server such as "S2".
    from: Option<ReadFromForm>,
    /// The client, such as "client 2". Defaults to the first.
    client: Option<NodeName>,
    /// The only server that the client asks. By default the client chooses.
    via: Option<ServerName>,
    /// How many servers must answer this read where there is no leader: a number, "majority" or "all".
    read_quorum: Option<QuorumSizeForm>,
}

/// A deletion.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Delete"))]
pub(super) struct DeleteForm {
    /// The name of the file.
    pub(super) file: String,
    /// The client, such as "client 2". Defaults to the first.
    client: Option<NodeName>,
    /// The only server that the client asks. By default the client chooses.
    via: Option<ServerName>,
    /// How many replicas must acknowledge this deletion, in place of the protocol's setting.
    acks: Option<AcksForm>,
    /// What their acknowledgement means, in place of the protocol's setting.
    ack_when: Option<AckWhenWord>,
    /// How many servers must store it where there is no leader: a number, "majority" or "all".
    write_quorum: Option<QuorumSizeForm>,
}

/// A merge.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Merge"))]
pub(super) struct MergeForm {
    /// The name of the file.
    file: String,
    /// Lines to add. By default there are none.
    #[serde(default)]
    add: String,
    /// The client, such as "client 2". Defaults to the first.
    client: Option<NodeName>,
    /// The only server that the client asks. By default the client chooses.
    via: Option<ServerName>,
    /// How many replicas must acknowledge this write, in place of the protocol's setting.
    acks: Option<AcksForm>,
    /// What their acknowledgement means, in place of the protocol's setting.
    ack_when: Option<AckWhenWord>,
    /// How many servers must store it where there is no leader: a number, "majority" or "all".
    write_quorum: Option<QuorumSizeForm>,
}

/// An edit. Give exactly one of `increment`, `add`, `remove`, `insert` and `erase`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Edit"))]
pub(super) struct EditForm {
    /// The name of the file.
    file: String,
    /// Adds this number to a counter. It may be negative.
    increment: Option<Whole<i64, { -INCREMENT_LIMIT }, INCREMENT_LIMIT>>,
    /// Adds this line to a set.
    add: Option<String>,
    /// Removes this line from a set.
    remove: Option<String>,
    /// Inserts this into a text.
    insert: Option<String>,
    /// Erases so many characters of a text.
    erase: Option<Natural>,
    /// How many characters come before those that are inserted or erased. An insertion defaults to the end.
    at: Option<Natural>,
    /// The client, such as "client 2". Defaults to the first.
    client: Option<NodeName>,
    /// The only server that the client asks. By default the client chooses.
    via: Option<ServerName>,
}

/// A call.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Call"))]
pub(super) struct CallForm {
    /// The name of the service.
    service: String,
    /// The client, such as "client 2". Defaults to the first.
    client: Option<NodeName>,
}

/// The largest step of a counter.
const INCREMENT_LIMIT: i64 = 1_000_000_000;

/// Which server a client reads from.
#[derive(Clone, Copy, Debug)]
struct ReadFromForm(ReadFrom);

/// The command for a request. One that names no client and no server keeps the form that links have always had.
fn command(
    field: &str,
    client: Option<NodeName>,
    via: Option<ServerName>,
    options: OperationOptions,
    request: FileRequest,
) -> Result<Command, Problem> {
    let is_plain =
        client.is_none() && via.is_none() && !matches!(request, FileRequest::Merge { .. } | FileRequest::Edit { .. });
    let client = client.map_or(Ok(ClientId(1)), |node| client_id(field, node))?;
    let via = via.map(|via| via.0);
    if !options.is_empty() {
        return Ok(Command::WithOptions { client, via, request, options });
    }
    let command = Command::ByClient { client, via, request };
    Ok(if is_plain { command.plain().into_owned() } else { command })
}

fn client_id(field: &str, node: NodeName) -> Result<ClientId, Problem> {
    match node.0 {
        NodeId::Client(client) => Ok(client),
        _ => Err(Problem::new(format!("{field}.client"), "expected a client such as \"client 2\"")),
    }
}

impl CallForm {
    pub fn command(&self, field: &str) -> Result<Command, Problem> {
        let service = self.service.clone();
        Ok(match self.client {
            Some(node) => Command::CallByClient { client: client_id(&format!("{field}.call"), node)?, service },
            None => Command::Call { service },
        })
    }
}

impl WriteForm {
    pub fn command(&self, field: &str, number: u64) -> Result<Command, Problem> {
        let field = format!("{field}.write");
        // Use different salts than the initial files, so that a write changes the content.
        let content = content(&field, None, self.text.as_deref(), self.size, 1_000_000 + number)?;
        let placement = placement(self.copies, self.adjustable);
        let options = ack_levels::write_options(self.acks, self.ack_when, self.write_quorum);
        command(
            &field,
            self.client,
            self.via,
            options,
            FileRequest::Write { file: self.file.clone(), content, placement },
        )
    }
}

impl ReadForm {
    pub fn command(&self, field: &str) -> Result<Command, Problem> {
        let field = format!("{field}.read");
        if self.from.is_some() && self.via.is_some() {
            return Err(Problem::new(field, "expected either from or via, but not both"));
        }
        let from = self.from.map_or(ReadFrom::Primary, |from| from.0);
        let options = ack_levels::read_options(self.read_quorum);
        command(&field, self.client, self.via, options, FileRequest::Read { file: self.file.clone(), from })
    }
}

impl DeleteForm {
    pub fn command(&self, field: &str) -> Result<Command, Problem> {
        let options = ack_levels::write_options(self.acks, self.ack_when, self.write_quorum);
        command(
            &format!("{field}.delete"),
            self.client,
            self.via,
            options,
            FileRequest::Delete { file: self.file.clone() },
        )
    }
}

impl MergeForm {
    pub fn command(&self, field: &str) -> Result<Command, Problem> {
        let request = FileRequest::Merge { file: self.file.clone(), add: self.add.clone() };
        let options = ack_levels::write_options(self.acks, self.ack_when, self.write_quorum);
        command(&format!("{field}.merge"), self.client, self.via, options, request)
    }
}

impl EditForm {
    pub fn command(&self, field: &str) -> Result<Command, Problem> {
        let field = format!("{field}.edit");
        let at = self.at.map(|at| at.0);
        let edits = [
            self.increment.map(|by| Edit::Increment(by.0)),
            self.add.clone().map(Edit::Add),
            self.remove.clone().map(Edit::Remove),
            self.insert.clone().map(|text| Edit::Insert { at: at.unwrap_or(u32::MAX), text }),
            self.erase.map(|count| Edit::Erase { at: at.unwrap_or(0), count: count.0 }),
        ];
        let mut edits = edits.into_iter().flatten();
        let (Some(edit), None) = (edits.next(), edits.next()) else {
            return Err(Problem::new(field, "expected exactly one of increment, add, remove, insert and erase"));
        };
        if at.is_some() && edit.data_type() != DataType::Text {
            return Err(Problem::new(format!("{field}.at"), "expected only with insert or erase"));
        }
        if at.is_none() && self.erase.is_some() {
            return Err(Problem::new(field, "expected at, the number of characters before those to erase"));
        }
        let request = FileRequest::Edit { file: self.file.clone(), edit };
        command(&field, self.client, self.via, OperationOptions::default(), request)
    }
}

impl Shorthand for CallForm {
    const EXPECTED: &'static str = "a service such as \"web\"";

    fn from_text<E: Error>(text: &str) -> Result<Self, E> {
        Ok(Self { service: text.to_owned(), client: None })
    }
}

impl Shorthand for ReadForm {
    const EXPECTED: &'static str = "a file such as \"notes.txt\", or { file = \"notes.txt\", from = \"S2\" }";

    fn from_text<E: Error>(text: &str) -> Result<Self, E> {
        Ok(Self { file: text.to_owned(), ..Self::default() })
    }
}

impl Shorthand for DeleteForm {
    const EXPECTED: &'static str = "a file such as \"notes.txt\"";

    fn from_text<E: Error>(text: &str) -> Result<Self, E> {
        Ok(Self { file: text.to_owned(), ..Self::default() })
    }
}

impl Shorthand for MergeForm {
    const EXPECTED: &'static str = "a file such as \"cart.txt\", or { file = \"cart.txt\", add = \"eggs\" }";

    fn from_text<E: Error>(text: &str) -> Result<Self, E> {
        Ok(Self { file: text.to_owned(), ..Self::default() })
    }
}

impl<'de> Deserialize<'de> for ReadFromForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct SourceVisitor;

        impl Visitor<'_> for SourceVisitor {
            type Value = ReadFromForm;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("\"primary\", \"nearest\", \"any\" or a server such as \"S2\"")?;
                formatter.write_str(&Names::in_scope().hint(Named::is_server))
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<ReadFromForm, E> {
                let from = match text {
                    "primary" => Some(ReadFrom::Primary),
                    "nearest" => Some(ReadFrom::Nearest),
                    "any" => Some(ReadFrom::Any),
                    name => server(name).map(ReadFrom::Server),
                };
                from.map(ReadFromForm).ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
            }
        }

        deserializer.deserialize_str(SourceVisitor)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for ReadFromForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "ReadFrom".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({ "type": "string", "pattern": r"^\S(.*\S)?$" })
    }
}
