//! The views of a session that the page shows, each refreshed at its own rate while time runs.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{MessageView, Traffic, View};
use replicarium_player::hint::{Hint, hint};
use replicarium_session::Session;
use replicarium_stage::scene::focus::Focus;
use replicarium_stage::scene::{Detail, Scene};
use replicarium_table::verdicts::Verdicts;

use super::handle::Frame;
use crate::browser::dom;
use crate::labels::Shared;
use crate::time::throttle::{Due, Topic};

/// While time runs the view is refreshed this often: nobody can read versions that change with every frame.
const REFRESH_MS: f64 = 64.0;
/// The refresh interval under heavy traffic, unless there is an incident. The messages keep moving in between.
const CROWDED_REFRESH_MS: f64 = 700.0;
/// The number of messages in flight above which traffic counts as heavy.
const CROWD: usize = 64;
/// How much longer a refresh waits for a frame that has nothing else to draw.
const YIELD_MS: f64 = 16.0;

pub(crate) struct Snapshot {
    /// The newest view. While time runs, its messages may be out of date.
    pub(crate) live: Shared<View>,
    /// The newest view that differed from the one before in more than its time and its messages, or had other verdicts.
    pub(crate) last_changed: Shared<View>,
    /// The view for the panes, which is refreshed only a few times a second.
    pub(crate) for_panes: Shared<View>,
    /// The verdicts on the services in the newest view.
    pub(crate) verdicts: Verdicts,
    /// The hint for the view of the panes.
    pub(crate) hint: Shared<Hint>,
    /// What the stage shows of the newest view.
    pub(crate) scene: Shared<Scene>,
    /// The present messages, if they are newer than the view's.
    messages: Option<(Time, Vec<MessageView>)>,
    /// How far the messages are drawn ahead of the session, which catches up in later frames.
    ahead: Span,
    /// When the view was taken, in milliseconds since the page opened.
    taken_at_ms: f64,
    /// The number of incidents at that moment.
    incidents: usize,
}

impl Snapshot {
    pub(crate) fn new(session: &Session, detail: Detail) -> Self {
        let live = Shared::new(shown_view(session));
        let verdicts = Verdicts::new(session, &live);
        Self {
            scene: Shared::new(Scene::new(session, &live, detail, None)),
            hint: Shared::new(hint(session, &live, &verdicts)),
            verdicts,
            last_changed: live.clone(),
            for_panes: live.clone(),
            live,
            messages: None,
            ahead: Span::ZERO,
            taken_at_ms: f64::MIN,
            incidents: 0,
        }
    }

    pub(crate) fn frame(&self) -> Frame {
        Frame { view: self.last_changed.clone(), scene: self.scene.clone() }
    }

    /// Follows a running session: the messages always, and the rest when it is due. Returns whether there is more to
    /// draw than messages.
    pub(crate) fn follow(&mut self, session: &Session, due: Due) -> bool {
        let is_due = self.is_due(session, due);
        if is_due {
            self.taken_at_ms = dom::now_ms();
            self.take(session);
        } else {
            self.follow_messages(session);
        }
        if due.has(Topic::Panes) && self.for_panes != self.last_changed {
            self.update_panes(session);
        }
        is_due || !due.is_none()
    }

    /// Whether it is time for a new view.
    pub(crate) fn is_due(&self, session: &Session, due: Due) -> bool {
        let is_calm = self.incidents == session.events().incidents().len();
        let every_ms = if is_calm && self.is_crowded() { CROWDED_REFRESH_MS } else { REFRESH_MS };
        dom::now_ms() - self.taken_at_ms >= if due.is_none() { every_ms } else { every_ms + YIELD_MS }
    }

    /// Whether there are more messages than anyone can follow.
    pub(crate) fn is_crowded(&self) -> bool {
        self.traffic().messages.len() > CROWD
    }

    /// Refreshes only the messages.
    pub(crate) fn follow_messages(&mut self, session: &Session) {
        self.ahead = Span::ZERO;
        self.messages = Some((session.now(), session.messages()));
    }

    /// Moves the messages on while the session waits.
    pub(crate) fn look_ahead(&mut self, ahead: Span) {
        self.ahead = ahead;
    }

    /// Makes the next frame take a new view, because the user has acted.
    pub(crate) fn hurry(&mut self) {
        self.taken_at_ms = f64::MIN;
    }

    /// Refreshes everything.
    pub(crate) fn refresh(&mut self, session: &Session) {
        self.take(session);
        self.update_panes(session);
    }

    fn update_panes(&mut self, session: &Session) {
        self.for_panes = self.last_changed.clone();
        self.hint = Shared::new(hint(session, &self.for_panes, &self.verdicts));
    }

    /// The messages in flight.
    pub(crate) fn traffic(&self) -> Traffic<'_> {
        let Traffic { now, messages } = match &self.messages {
            Some((now, messages)) => Traffic { now: *now, messages },
            None => self.live.traffic(),
        };
        Traffic { now: now + self.ahead, messages }
    }

    fn take(&mut self, session: &Session) {
        self.live = Shared::new(shown_view(session));
        self.incidents = session.events().incidents().len();
        self.messages = None;
        self.ahead = Span::ZERO;
        let verdicts = self.verdicts.updated(session, &self.live);
        let has_same_verdicts = verdicts == self.verdicts;
        self.verdicts = verdicts;
        if !has_same_verdicts || !same(&self.live, &self.last_changed) {
            self.last_changed = self.live.clone();
        }
        let scene = Scene::new(session, &self.live, self.scene.detail, Some(&self.scene));
        if scene != *self.scene {
            self.scene = Shared::new(scene);
        }
    }
}

/// The menus and panes show the same roles as the stage.
fn shown_view(session: &Session) -> View {
    let mut view = session.view();
    if let Some(focus) = Focus::from_session(session) {
        focus.apply(&mut view);
    }
    view
}

/// Whether two views differ only in their time and their messages.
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
