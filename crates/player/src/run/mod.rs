//! A session as the simple view plays it: paced by its messages and captions, and at rest when nothing is left to see.

mod actions;
mod captions;
mod motion;
mod takeover;
mod verdicts;

use std::mem::Discriminant;

use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::{MessageKind, MessageView, Traffic, View};
use replicarium_scenario::Highlight;
use replicarium_session::Session;
use replicarium_stage::requests::{Comparison, EarlierRun, Strip};
use replicarium_stage::scene::{Detail, Scene};
use replicarium_table::caption::{Caption, Topic};
use replicarium_table::verdicts::Verdicts;

use self::verdicts::Trials;
use crate::history::{HistoryPanel, Judge};
use crate::pace::Pace;
use crate::story::{Beat, Narrator};
use crate::tally::{Tally, tally};
use crate::timeline::{JUMPS_LIMIT, Timeline, planned_end};
use crate::undo::{RedoStack, UndoStack};

/// What a lesson leaves out, because it has its own captions or hasn't introduced it yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Hidden {
    /// The captions; the run then doesn't wait for them to be read.
    pub captions: bool,
    /// Which server is the primary.
    pub roles: bool,
    /// Acks, and what waits for them.
    pub acks: bool,
}

/// What an exercise changes in the table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TableDetails {
    /// Adds each copy's checksum.
    pub shows_checksums: bool,
    /// Adds what each disk holds.
    pub shows_disks: bool,
    /// Leaves the wires out until the first request.
    pub hides_routes: bool,
}

/// What is shown of a moment, apart from the caption and the messages.
#[derive(Clone, PartialEq)]
pub(crate) struct Shown {
    pub(crate) scene: Scene,
    pub(crate) tallies: Vec<Tally>,
    pub(crate) history: Option<HistoryPanel>,
    pub(crate) comparison: Comparison,
}

/// A time that a run is moving to.
#[derive(Clone, Copy)]
struct Target {
    at: Time,
    /// How long the run has been hurrying. `None` if it plays at the usual speed.
    hurried_ms: Option<f64>,
}

/// A write by the visitor that has not reached a server yet.
#[derive(Clone, Copy)]
struct AwaitedWrite {
    operation: OperationId,
    elapsed_ms: f64,
}

/// A run that is being watched.
pub struct Run {
    session: Session,
    narrator: Narrator,
    view: View,
    verdicts: Verdicts,
    trials: Trials,
    shown: Shown,
    /// The messages that are drawn.
    messages: Vec<MessageView>,
    caption: Caption,
    /// The number of the beat that the caption reports.
    beat: u64,
    captioned_at: Time,
    unread_ms: f64,
    /// How long the caption has had its present text.
    written_ms: f64,
    seen: Vec<Discriminant<Beat>>,
    pace: Pace,
    /// Where the run comes to rest, as far as is known.
    horizon: Time,
    before_actions: UndoStack<Session>,
    undone: RedoStack<Session>,
    hidden: Hidden,
    hides_anomalies: bool,
    has_left_story: bool,
    prefers_table: bool,
    table_details: TableDetails,
    /// How long the run waits for each caption while they are hidden.
    glance_ms: f64,
    judge: Option<Judge>,
    /// What is shown even if the story doesn't need it.
    detail: Detail,
    /// The parts that the current step of a story highlights.
    highlight: Option<Vec<Highlight>>,
    /// The time that the run is moving to.
    target: Option<Target>,
    /// The visitor's write, until it reaches a server.
    awaited: Option<AwaitedWrite>,
}

impl Run {
    /// Starts to watch a session where it is.
    #[must_use]
    pub fn new(session: Session) -> Self {
        Self::without(session, Hidden::default())
    }

    /// Another run of the story that `other` belongs to. A variation has its title.
    pub(crate) fn for_story(session: Session, other: &Self) -> Self {
        let title = session.scenario().tried().map(|tried| tried.title.clone());
        let mut run = Self::new(session).judged_by(other.judge);
        run.shown.comparison.title = title;
        run
    }

    /// Creates a run that leaves out the `hidden` details.
    #[must_use]
    pub fn without(session: Session, hidden: Hidden) -> Self {
        let narrator = Narrator::new(&session);
        let view = session.view();
        let scene = Scene::new(&session, &view, Detail::default(), None);
        let mut run = Self {
            shown: Shown { scene, tallies: Vec::new(), history: None, comparison: Comparison::default() },
            messages: Vec::new(),
            caption: Caption::plain(Topic::Opening, ""),
            beat: 0,
            captioned_at: Time::ZERO,
            unread_ms: 0.0,
            written_ms: 0.0,
            seen: Vec::new(),
            pace: Pace::new(session.scenario().until),
            horizon: planned_end(&session),
            before_actions: UndoStack::default(),
            undone: RedoStack::default(),
            hidden,
            hides_anomalies: false,
            has_left_story: false,
            prefers_table: false,
            table_details: TableDetails::default(),
            glance_ms: 0.0,
            judge: None,
            verdicts: Verdicts::default(),
            trials: Trials::InFrame,
            detail: Detail::default(),
            highlight: None,
            target: None,
            awaited: None,
            session,
            narrator,
            view,
        };
        run.show_now();
        run
    }

    /// Sets whether the clients' history is shown below the stage.
    #[must_use]
    pub fn with_history(self, is_shown: bool) -> Self {
        self.judged_by(is_shown.then_some(HistoryPanel::new))
    }

    /// Sets whether an exercise shows the run in the table.
    #[must_use]
    pub fn with_table(self, prefers_table: bool) -> Self {
        Self { prefers_table, ..self }
    }

    /// Sets what an exercise changes in the table.
    #[must_use]
    pub fn with_table_details(self, table_details: TableDetails) -> Self {
        Self { table_details, ..self }
    }

    /// Names the run in its strip of requests, and gives that the scale which it needs by the `end` of the run.
    #[must_use]
    pub fn with_plan(mut self, title: Option<&str>, end: &Session) -> Self {
        self.shown.comparison.title = title.map(str::to_owned);
        self.shown.comparison.planned = Strip::new(end, &end.view());
        self
    }

    /// How long each outage in the strip of requests has lasted.
    pub fn outage_sentences(&self) -> impl Iterator<Item = String> {
        self.scene().requests.iter().flat_map(Strip::outage_sentences)
    }

    /// Keeps the strip of the run that this one replaces.
    #[must_use]
    pub fn after(mut self, earlier: &Self) -> Self {
        let Comparison { title, earlier: even_earlier, .. } = &earlier.shown.comparison;
        let own = earlier.scene().requests.clone().map(|strip| EarlierRun { title: title.clone(), strip });
        self.shown.comparison.earlier = own.or_else(|| even_earlier.clone());
        self
    }

    /// When the event that the caption reports happened.
    #[must_use]
    pub fn captioned_at(&self) -> Time {
        self.captioned_at
    }

    pub(crate) fn table_details(&self) -> TableDetails {
        self.table_details
    }

    /// Whether an exercise shows it in the table, as long as that has room for it.
    #[must_use]
    pub fn prefers_table(&self) -> bool {
        self.prefers_table
    }

    pub(crate) fn hidden(&self) -> Hidden {
        self.hidden
    }

    pub(crate) fn judged_by(mut self, judge: Option<Judge>) -> Self {
        self.judge = judge;
        self.shown.history = judge.map(|judge| judge(&self.session, &self.view, None));
        self
    }

    /// Sets whether the marks on wrong results are hidden.
    #[must_use]
    pub fn without_anomalies(mut self, are_hidden: bool) -> Self {
        self.hide_anomalies(are_hidden);
        self
    }

    /// Shows the marks of wrong results, or hides them.
    pub fn hide_anomalies(&mut self, are_hidden: bool) {
        if std::mem::replace(&mut self.hides_anomalies, are_hidden) != are_hidden {
            self.refresh_view();
        }
    }

    /// Shows these parts on the stage from the start.
    #[must_use]
    pub fn with_detail(mut self, detail: Detail) -> Self {
        self.detail = detail;
        self.refresh_view();
        self
    }

    pub(crate) fn highlights(&self) -> &[Highlight] {
        self.highlight.as_deref().unwrap_or_default()
    }

    /// Shows a time of a story, with the step's highlights. The narrator's captions no longer hold the run up.
    pub(crate) fn show_step(&mut self, at: Time, highlight: &[Highlight]) {
        self.hidden.captions = true;
        self.highlight = Some(highlight.to_vec());
        // A run at its horizon is over, and draws no messages.
        self.horizon = self.horizon.max(at + Span::from_micros(1));
        self.seek(at);
    }

    /// Shows a session without any commands, as a step of a story.
    pub(crate) fn show_opening(&mut self, healthy: Session) {
        self.hidden.captions = true;
        self.highlight = Some(Vec::new());
        self.target = None;
        self.session = healthy;
        self.show_now();
    }

    /// Hands the run back to the narrator.
    pub(crate) fn leave_story(&mut self) {
        self.hidden.captions = false;
        self.highlight = None;
        self.target = None;
        self.has_left_story = true;
        self.show_now();
    }

    /// The session.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// The world as of its last change; its time and its messages may be older than now.
    #[must_use]
    pub fn view(&self) -> &View {
        &self.view
    }

    /// The caption.
    #[must_use]
    pub fn caption(&self) -> &Caption {
        &self.caption
    }

    /// Whether the coordinator is on the stage.
    #[must_use]
    pub fn shows_coordinator(&self) -> bool {
        !self.scene().coordinators.is_empty()
    }

    /// Whether a panel, the history or a strip of requests shares the picture with the servers.
    #[must_use]
    pub fn has_panels(&self) -> bool {
        let has_strip = self.scene().requests.is_some() || self.shown.comparison.planned.is_some();
        has_strip || self.shown.history.is_some() || !(self.prefers_table || self.scene().panels.is_empty())
    }

    pub(crate) fn scene(&self) -> &Scene {
        &self.shown.scene
    }

    pub(crate) fn shown(&self) -> &Shown {
        &self.shown
    }

    /// The messages that are drawn.
    pub(crate) fn traffic(&self) -> Traffic<'_> {
        Traffic { now: self.session.now(), messages: &self.messages }
    }

    pub(crate) fn narrator(&self) -> &Narrator {
        &self.narrator
    }

    /// Whether the caption reports the latest beat. If not, time waits until the caption has been read.
    pub(crate) fn is_caption_current(&self) -> bool {
        self.beat == self.narrator.number()
    }

    /// Whether nothing is left to see.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.is_caption_current() && self.timeline().is_at_end()
    }

    pub(crate) fn verdicts(&self) -> &Verdicts {
        &self.verdicts
    }

    pub(crate) fn timeline(&self) -> Timeline<'_> {
        Timeline { session: &self.session, horizon: self.horizon }
    }

    /// The time since the start.
    #[must_use]
    pub fn clock(&self) -> Span {
        self.session.now().since(self.session.start())
    }

    fn refresh_view(&mut self) {
        self.view = self.session.view();
        self.update_verdicts();
        let session = &self.session;
        let view = &self.view;
        let detail = Detail::for_story(session);
        let coordinator = (detail.coordinator || self.detail.coordinator) && !self.hidden.roles;
        let detail = Detail { coordinator, zones: detail.zones || self.detail.zones, ..detail };
        let mut scene = Scene::new(session, view, detail, Some(&self.shown.scene));
        if self.hidden.roles {
            scene.hide_roles();
        }
        if self.hides_anomalies {
            scene.hide_anomalies();
        }
        if self.hidden.acks {
            scene.waiting = None;
        }
        if let Some(all) = &self.highlight {
            highlight(&mut scene, all, view);
        }
        self.shown = Shown {
            scene,
            tallies: view.ledger.rows.iter().map(|row| tally(row, session, view)).collect(),
            history: self.judge.map(|judge| judge(session, view, self.shown.history.take())),
            comparison: std::mem::take(&mut self.shown.comparison),
        };
        self.keep_drawn(self.view.messages.clone());
    }

    fn keep_drawn(&mut self, mut messages: Vec<MessageView>) {
        messages.retain(|one| self.scene().draws(one) && !(self.hidden.acks && one.kind == MessageKind::Ack));
        self.messages = messages;
        if self.is_over() {
            // A background workload would leave its messages hanging.
            self.messages.clear();
        }
    }

    /// Goes to a place on the timeline, from 0 to 1.
    pub(crate) fn seek_share(&mut self, share: f64) {
        self.seek(self.timeline().time_at(share));
        for _ in 0..JUMPS_LIMIT {
            if share < 1.0 || self.is_over() {
                break;
            }
            self.seek(self.horizon);
        }
    }

    /// Goes to a time, which may be beyond what was run so far.
    pub fn seek(&mut self, to: Time) {
        self.target = None;
        self.awaited = None;
        self.session.seek(to);
        self.session.advance(to);
        self.horizon = self.horizon.max(self.session.now());
        self.show_now();
    }
}

fn highlight(scene: &mut Scene, all: &[Highlight], view: &View) {
    let mut nodes = Vec::new();
    let mut files = Vec::new();
    for one in all {
        match one {
            Highlight::Node(node) => nodes.push(*node),
            Highlight::File(name) => {
                files.extend(view.ledger.rows.iter().find(|row| row.name == *name).map(|row| row.file));
            }
        }
    }
    scene.highlight(nodes, &files);
}
