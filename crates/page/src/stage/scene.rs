//! The picture that the page shows: the live view, and a shared one that changes only when something other than
//! the messages does.

use replicarium_engine::check::Operations;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{MessageView, Traffic, View};
use replicarium_session::Session;

use crate::browser::dom;
use crate::labels::Shared;
use crate::time::turns::{Due, Topic};

pub(crate) struct Scene {
    /// The last view that was taken: of this moment, but for its messages while time runs.
    pub(crate) live: Shared<View>,
    /// The messages of this moment, where the view's are older.
    newer: Option<(Time, Vec<MessageView>)>,
    /// How much later it is for the messages than for all else: they go on while a frame draws, and time makes up for it.
    ahead: Span,
    /// The last view whose servers, links, coordinator, operations or ledger differed from the one before.
    pub(crate) still: Shared<View>,
    /// What became of the calls of services, if there are services.
    pub(crate) calls: Option<Operations>,
    /// When the view was taken last, in milliseconds since the page was opened.
    seen_at_ms: f64,
    /// How many incidents there had been then.
    incidents: usize,
    /// The same view for what is read: while time runs it changes a few times a second.
    pub(crate) calm: Shared<View>,
}

/// While time runs the view is taken so often: nobody reads versions that change with every frame.
const SEE_EVERY_MS: f64 = 64.0;
/// In a crowd it is taken so often, unless there is more to see than traffic: the messages go on in between, and one frame in
/// forty draws every server.
const SEE_CROWD_EVERY_MS: f64 = 700.0;
/// So many messages are a crowd: nobody can follow a single one and see the version that it brings.
const CROWD: usize = 64;
/// How much longer it waits for a frame that has nothing else to draw.
const GIVES_WAY_MS: f64 = 16.0;

impl Scene {
    pub(crate) fn new(session: &Session) -> Self {
        let live = Shared::new(session.view());
        let calls = calls(session, &live);
        let (still, calm) = (live.clone(), live.clone());
        Self { still, calm, live, newer: None, ahead: Span::ZERO, calls, seen_at_ms: f64::MIN, incidents: 0 }
    }

    /// Takes the messages anew, while time runs, and all else a few times a second: the stage at its own pace, and what is
    /// read when its turn has come. A frame that has something to read leaves the stage to the next one. Tells whether there
    /// is more to draw than messages.
    pub(crate) fn follow(&mut self, session: &Session, due: Due) -> bool {
        let is_due = self.is_due(session, due);
        if is_due {
            self.seen_at_ms = dom::now_ms();
            self.see(session);
            self.take(session);
        } else {
            self.follow_messages(session);
        }
        if due.has(Topic::Panes) {
            self.calm = self.still.clone();
        }
        is_due || !due.is_none()
    }

    /// Whether it is time to take all of the stage anew.
    pub(crate) fn is_due(&self, session: &Session, due: Due) -> bool {
        let is_calm = self.incidents == session.events().incidents().len();
        let every_ms = if is_calm && self.is_crowded() { SEE_CROWD_EVERY_MS } else { SEE_EVERY_MS };
        dom::now_ms() - self.seen_at_ms >= if due.is_none() { every_ms } else { every_ms + GIVES_WAY_MS }
    }

    /// Whether there are more messages than one can follow.
    pub(crate) fn is_crowded(&self) -> bool {
        self.traffic().messages.len() > CROWD
    }

    /// Takes the messages anew, and nothing else.
    pub(crate) fn follow_messages(&mut self, session: &Session) {
        self.ahead = Span::ZERO;
        self.newer = Some((session.now(), session.messages()));
    }

    /// Has the messages go on while nothing else does.
    pub(crate) fn look_ahead(&mut self, ahead: Span) {
        self.ahead = ahead;
    }

    /// What happens next is seen at once: a person asked for it.
    pub(crate) fn hurry(&mut self) {
        self.seen_at_ms = f64::MIN;
    }

    /// Takes the view anew.
    pub(crate) fn refresh(&mut self, session: &Session) {
        self.see(session);
        self.settle(session);
    }

    /// The messages that are under way now.
    pub(crate) fn traffic(&self) -> Traffic<'_> {
        let Traffic { now, messages } = match &self.newer {
            Some((now, messages)) => Traffic { now: *now, messages },
            None => self.live.traffic(),
        };
        Traffic { now: now + self.ahead, messages }
    }

    fn see(&mut self, session: &Session) {
        self.live = Shared::new(session.view());
        self.incidents = session.events().incidents().len();
        self.newer = None;
        self.ahead = Span::ZERO;
    }

    /// Sees to it that the shared views are those of this moment.
    pub(crate) fn settle(&mut self, session: &Session) {
        self.take(session);
        self.calm = self.still.clone();
    }

    fn take(&mut self, session: &Session) {
        if !same(&self.live, &self.still) {
            self.still = self.live.clone();
            self.calls = calls(session, &self.live);
        }
    }
}

fn calls(session: &Session, view: &View) -> Option<Operations> {
    (!view.services.is_empty()).then(|| session.metrics().calls)
}

/// Whether two views differ in nothing but the moment and the messages under way.
fn same(one: &View, other: &View) -> bool {
    one.servers == other.servers
        && one.coordinator == other.coordinator
        && one.links == other.links
        && one.operations == other.operations
        && one.client_cuts == other.client_cuts
        && one.services == other.services
        && one.ledger == other.ledger
        && one.policy == other.policy
}
