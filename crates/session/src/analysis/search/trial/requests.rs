//! The clients' requests in a trial.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{Content, OperationId, ServerId};
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom};

use super::ScheduleRun;
use crate::analysis::search::role::Role;
use crate::analysis::search::schedule::TargetFile;
use crate::analysis::search::targets::{OTHER_FILE, Target};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verb {
    Write,
    Read,
    Delete,
}

impl ScheduleRun {
    pub(super) fn request(
        &mut self,
        target: &Target,
        client: usize,
        role: Option<Role>,
        verb: Verb,
    ) -> Option<OperationId> {
        if target.file.is_none() {
            return self.apply(Command::Call { service: target.name.clone() });
        }
        let via = match role {
            Some(role) => Some(self.roles.server(role)?),
            None => None,
        };
        let index = client % self.session.world.clients().count().max(1);
        let file = if self.file == TargetFile::Other { OTHER_FILE.to_owned() } else { target.name.clone() };
        let request = match verb {
            Verb::Write => FileRequest::Write { file, content: Content::new(&[]), placement: Placement::EveryServer },
            Verb::Delete => FileRequest::Delete { file },
            Verb::Read => {
                let from = match self.session.settings().clients.get(index).map(|client| client.read_from) {
                    Some(ReadTarget::Nearest) if via.is_none() => ReadFrom::Nearest,
                    Some(ReadTarget::Any) if via.is_none() => ReadFrom::Any,
                    _ => ReadFrom::Primary,
                };
                FileRequest::Read { file, from }
            }
        };
        let command = Command::ByClient { client: self.session.world.clients().nth(index)?, via, request };
        // A server that refuses a read gets it again and again, so a second one would only cost time.
        let is_open = |earlier: &Request| earlier.command == command && self.is_open(earlier.operation);
        if verb == Verb::Read && matches!(role, Some(Role::Member(_))) && self.requests.iter().any(is_open) {
            return None;
        }
        self.apply(if index == 0 && via.is_none() { command.plain().into_owned() } else { command })
    }

    pub(super) fn is_open(&self, operation: OperationId) -> bool {
        self.session.world.outcome_of(operation).is_none()
    }

    pub(super) fn is_answered(&self) -> bool {
        self.requests.last().is_none_or(|request| !self.is_open(request.operation))
    }
}

/// A request that a client has made.
#[derive(Clone)]
pub(super) struct Request {
    pub operation: OperationId,
    pub command: Command,
}

impl Request {
    /// The only server that the client may ask, if there is one. That server is free to refuse.
    pub(super) fn pinned_server(&self) -> Option<ServerId> {
        if let Command::ByClient { via, .. } = self.command { via } else { None }
    }

    pub(super) fn file(&self) -> TargetFile {
        match &*self.command.plain() {
            Command::Write { file, .. } | Command::Read { file, .. } | Command::Delete { file }
                if file == OTHER_FILE =>
            {
                TargetFile::Other
            }
            _ => TargetFile::Main,
        }
    }
}
