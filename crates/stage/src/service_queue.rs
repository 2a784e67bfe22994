//! The requests and updates that stand in line at a server which needs time for each.

use std::ops::Range;

use replicarium_engine::replication::counted;
use replicarium_engine::sim::{FileId, ServerId, Span, Time};
use replicarium_engine::world::View;
use replicarium_session::Session;
use yew::prelude::*;

use crate::hue::hue_index;
use crate::progress;
use crate::words::operation_noun;

/// The number of places. If more are waiting, the last place counts them.
pub(crate) const PLACES: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    noun: &'static str,
    file: Option<FileId>,
}

/// A busy server's queue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceQueue {
    /// The server.
    pub server: ServerId,
    /// When it works on the first entry.
    service: Range<Time>,
    /// The first few.
    entries: Vec<Entry>,
    length: usize,
    has_request: bool,
}

impl ServiceQueue {
    /// The queues of all busy servers.
    #[must_use]
    pub fn all(session: &Session, view: &View) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for work in session.world().queued_work() {
            let index = all.partition_point(|queue| queue.server < work.server);
            if all.get(index).is_none_or(|queue| queue.server != work.server) {
                let (server, service) = (work.server, work.service);
                all.insert(index, Self { server, service, entries: Vec::new(), length: 0, has_request: false });
            }
            let queue = &mut all[index];
            queue.length += 1;
            queue.has_request |= work.operation.is_some();
            if queue.length <= PLACES {
                let request = view.operations.iter().rfind(|one| Some(one.id) == work.operation);
                let otherwise = if work.operation.is_some() { "request" } else { "update" };
                queue
                    .entries
                    .push(Entry { noun: request.map_or(otherwise, |one| operation_noun(one.kind)), file: work.file });
            }
        }
        all
    }

    /// Whether a client waits for one of the entries. The others are updates from other servers.
    #[must_use]
    pub fn has_request(&self) -> bool {
        self.has_request
    }

    /// How long the server needs for each entry.
    #[must_use]
    pub fn service_time(&self) -> Span {
        self.service.end.since(self.service.start)
    }

    /// The same in words.
    #[must_use]
    pub fn description(&self) -> String {
        let busy = format!("It is busy with one {}", self.entries[0].noun);
        match self.length - 1 {
            0 => busy,
            1 => format!("{busy}, and another waits"),
            waiting => format!("{busy}, and {} wait", counted(waiting as u64, "other")),
        }
    }

    /// The first entry fills as [`progress::advance`] is called.
    pub fn draw(&self) -> Html {
        let shown = if self.length > PLACES { PLACES - 1 } else { self.length };
        let entry = |(index, Entry { noun, file }): (usize, &Entry)| {
            html! {
                <span class={classes!(file.map(|file| format!("hue-{}", hue_index(file))), (index > 0).then_some("is-waiting"))}>
                    if index == 0 { <svg aria-hidden="true">{ progress::filling(&self.service) }</svg> }
                    <span>{ if index == 0 { format!("busy: {noun}") } else { format!("{noun} waits") } }</span>
                </span>
            }
        };
        html! {
            <span class="service-queue" role="img" aria-label={self.description()} data-testid={format!("queue-{}", self.server)}>
                <>{ for self.entries[..shown].iter().enumerate().map(entry) }</>
                if shown < self.length { <span class="is-waiting"><span>{ format!("{} more wait", self.length - shown) }</span></span> }
            </span>
        }
    }
}
