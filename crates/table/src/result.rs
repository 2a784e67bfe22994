//! What the client was told last.

use replicarium_engine::sim::ClientId;
use replicarium_engine::world::{OperationKind, View};
use replicarium_session::Session;
use replicarium_stage::scene::{Client, Outcome};
use replicarium_stage::words::client_name;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientResult {
    pub client: ClientId,
    pub name: String,
    pub outcome: Outcome,
}

impl ClientResult {
    pub fn from_client(client: &Client) -> Option<Self> {
        Some(Self { client: client.id, name: client.name.clone(), outcome: client.outcome.clone()? })
    }

    /// The cells show what a write has done, but nothing else shows what a read got.
    pub fn from_last_read(session: &Session, view: &View) -> Option<Self> {
        let read = view.operations.last().filter(|last| last.kind == OperationKind::Read && last.ended.is_some())?;
        let outcome = Outcome::new(read.client, session, view, true)?;
        Some(Self { client: read.client, name: client_name(read.client, view, &session.names()), outcome })
    }
}
