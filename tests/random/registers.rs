//! A client-level reference model: each file is a register that clients write, delete and read.
//!
//! It knows only the requests, the responses and the guarantees that apply under the faults so far. It knows nothing of
//! servers, logs or events. So it shares no blind spots with checks that trust the engine's events, and it can check
//! any protocol that stores files.

use std::collections::BTreeMap;

use replicarium_engine::sim::{Content, OperationId, Time};

/// Which reads must see every earlier acknowledged write, even during faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Current {
    /// None.
    Nobody,
    /// Reads from the primary.
    AtPrimary,
    /// Reads from any server.
    Anywhere,
}

/// The policy's guarantees at one moment, given the faults so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Promised {
    /// No acknowledged write is lost.
    pub changes_are_kept: bool,
    /// The reads that must see acknowledged writes.
    pub current: Current,
    /// A refused write is never applied.
    pub refusals_are_final: bool,
}

/// A client's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Write this content, or delete the file if it is `None`.
    Change(Option<Content>),
    /// Read from the primary.
    Read,
    /// Read from any server.
    ReadAnywhere,
}

/// The response that a client gets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Response {
    /// The write was acknowledged.
    Done,
    /// The file's content, or `None` if there is no such file.
    Found(Option<Content>),
    /// The request was refused and had no effect.
    Refused,
    /// The outcome is unknown.
    Nothing,
}

#[derive(Clone, Debug)]
struct Operation {
    file: String,
    request: Request,
    started: Time,
    response: Option<(Time, Response)>,
}

/// The history of requests and responses.
#[derive(Clone, Debug, Default)]
pub struct Registers {
    operations: BTreeMap<OperationId, Operation>,
}

impl Registers {
    pub fn on_request(&mut self, id: OperationId, file: &str, request: Request, now: Time) {
        self.operations.insert(id, Operation { file: file.to_owned(), request, started: now, response: None });
    }

    /// The operations that have no response yet.
    pub fn open(&self) -> impl Iterator<Item = OperationId> + '_ {
        self.operations.iter().filter(|(_, operation)| operation.response.is_none()).map(|(id, _)| *id)
    }

    /// Whether any client has tried to change the file. Until then, the cluster doesn't know it.
    pub fn has(&self, file: &str) -> bool {
        self.changes(file).next().is_some()
    }

    /// Records a response, and returns the violation that it shows, if any.
    pub fn on_response(
        &mut self,
        id: OperationId,
        response: Response,
        now: Time,
        promised: Promised,
    ) -> Option<String> {
        let operation = self.operations.get_mut(&id)?;
        operation.response = Some((now, response));
        let operation = self.operations.get(&id)?;
        let Some((_, Response::Found(found))) = &operation.response else { return None };
        self.violation(id, operation, found.as_ref(), promised)
    }

    fn violation(
        &self,
        id: OperationId,
        read: &Operation,
        found: Option<&Content>,
        promised: Promised,
    ) -> Option<String> {
        let Operation { file, request, .. } = read;
        let makes =
            |change: &Operation| matches!(&change.request, Request::Change(content) if content.as_ref() == found);
        let sources: Vec<&Operation> = self.changes(file).filter(|change| makes(change)).collect();
        let what = found.map_or("no such file".into(), |content| String::from_utf8_lossy(content.bytes()));
        // Initially the file doesn't exist.
        if sources.is_empty() && found.is_some() {
            return Some(format!("{id} read \"{what}\" in {file}, which nobody wrote"));
        }
        let is_refused = |change: &&Operation| matches!(change.response, Some((_, Response::Refused)));
        if promised.refusals_are_final && found.is_some() && sources.iter().all(is_refused) {
            return Some(format!("{id} found \"{what}\" in {file}, although that write was refused"));
        }
        let is_current = match request {
            Request::Read => promised.current >= Current::AtPrimary,
            Request::ReadAnywhere => promised.current == Current::Anywhere,
            Request::Change(_) => false,
        };
        let is_promised = promised.changes_are_kept && is_current;
        let newer = |after: Option<Time>| {
            let is_newer = |change: &&Operation| {
                let is_done = matches!(change.response, Some((response, Response::Done)) if response < read.started);
                is_done && after.is_none_or(|after| after < change.started)
            };
            self.changes(file).find(is_newer)
        };
        // A write with an unknown outcome may take effect at any time.
        let is_replaced = |source: &&Operation| match source.response {
            Some((response, Response::Done)) => newer(Some(response)).is_some(),
            Some((_, Response::Refused)) => true,
            Some((_, Response::Found(_) | Response::Nothing)) | None => false,
        };
        let is_old = if sources.is_empty() {
            newer(None).is_some()
        } else {
            let is_first_state = found.is_none() && newer(None).is_none();
            !is_first_state && sources.iter().all(is_replaced)
        };
        (is_promised && is_old)
            .then(|| format!("{id} found \"{what}\" in {file}, though a later change had been acknowledged"))
    }

    fn changes<'a>(&'a self, file: &'a str) -> impl Iterator<Item = &'a Operation> + 'a {
        let is_change = |operation: &&Operation| matches!(operation.request, Request::Change(_));
        self.operations.values().filter(move |operation| operation.file == file).filter(is_change)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: Promised = Promised { changes_are_kept: true, current: Current::Anywhere, refusals_are_final: true };

    struct History {
        registers: Registers,
        now: u64,
    }

    impl History {
        fn request(&mut self, id: u64, request: Request) {
            self.now += 1;
            self.registers.on_request(OperationId(id), "notes.txt", request, Time::from_millis(self.now));
        }

        fn is_violation(&mut self, id: u64, response: Response, promised: Promised) -> bool {
            self.now += 1;
            self.registers.on_response(OperationId(id), response, Time::from_millis(self.now), promised).is_some()
        }
    }

    fn content(text: &str) -> Content {
        Content::new(text.as_bytes())
    }

    fn two_writes(second: Response) -> History {
        let mut history = History { registers: Registers::default(), now: 0 };
        history.request(1, Request::Change(Some(content("one"))));
        assert!(!history.is_violation(1, Response::Done, ALL));
        history.request(2, Request::Change(Some(content("two"))));
        assert!(!history.is_violation(2, second, ALL));
        history.request(3, Request::Read);
        history
    }

    #[test]
    fn reading_an_overwritten_or_unwritten_value_is_a_violation() {
        let found = |text| Response::Found(Some(content(text)));
        assert!(!two_writes(Response::Done).is_violation(3, found("two"), ALL));
        assert!(two_writes(Response::Done).is_violation(3, found("one"), ALL));
        assert!(two_writes(Response::Done).is_violation(3, Response::Found(None), ALL));
        assert!(two_writes(Response::Done).is_violation(3, found("three"), ALL));
        let nothing = Promised { changes_are_kept: false, refusals_are_final: false, ..ALL };
        assert!(!two_writes(Response::Done).is_violation(3, found("one"), nothing), "nothing is promised");
        assert!(two_writes(Response::Done).is_violation(3, found("three"), nothing), "nobody wrote that");
    }

    #[test]
    fn a_read_from_any_server_may_be_stale_unless_the_policy_forbids_it() {
        for (current, is_wrong) in [(Current::Anywhere, true), (Current::AtPrimary, false)] {
            let mut history = two_writes(Response::Done);
            history.request(4, Request::ReadAnywhere);
            let promised = Promised { current, ..ALL };
            assert_eq!(history.is_violation(4, Response::Found(Some(content("one"))), promised), is_wrong);
        }
    }

    #[test]
    fn an_indeterminate_write_may_be_read_but_a_refused_one_may_not() {
        for text in ["one", "two"] {
            assert!(!two_writes(Response::Nothing).is_violation(3, Response::Found(Some(content(text))), ALL));
        }
        assert!(!two_writes(Response::Refused).is_violation(3, Response::Found(Some(content("one"))), ALL));
        assert!(two_writes(Response::Refused).is_violation(3, Response::Found(Some(content("two"))), ALL));
    }
}
