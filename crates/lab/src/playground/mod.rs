//! The root component. It owns the session and receives every message.

mod acts;
mod branches;
mod compare;
mod copies;
mod course;
mod engine_notice;
mod event_export;
mod export;
mod flags;
mod history;
mod incoming;
mod indexing;
mod opening;
mod pace;
mod policy;
mod saved_runs;
mod share;
mod spacetime;
mod stage;
mod steps;
mod summary;
mod table;
mod tries;
mod view_settings;
mod watch;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::render::AnimationFrame;
use gloo::timers::callback::Timeout;
use replicarium_engine::notation::Names;
use replicarium_engine::sim::{OperationId, ServerId};
use replicarium_engine::text::visible;
use replicarium_player::view::file::Opened;
use replicarium_scenario::Scenario;
use replicarium_session::{Branches, Opening, Session, Stop};
use replicarium_stage::layout::Adjustments;
use replicarium_stage::scene::Detail;
use web_sys::Element;
use yew::prelude::*;

use self::branches::BranchSummaries;
use self::engine_notice::EngineNotice;
use self::event_export::EventExport;
use self::opening::PendingOpen;
use self::pace::Frames;
use self::policy::PolicyPanels;
use self::saved_runs::SaveState;
use self::steps::Search;
use self::table::{ScenarioTexts, TableState};
use crate::act::{Act, Dialog, ExportAct, Tab, UnreadableRun};
use crate::browser::crash;
use crate::browser::size::SizeObserver;
use crate::browser::slice::Next;
use crate::browser::theme;
use crate::card::attempts::Attempts;
use crate::card::{CompactStory, Story, steps as story_steps};
use crate::compare::state::ComparisonState;
use crate::copies::stepper::WantedCopies;
use crate::course::source::asked;
use crate::course::state::CourseState;
use crate::course::{CourseAct, addressed};
use crate::dialogs;
use crate::dialogs::command::CommandDialog;
use crate::dialogs::new_cluster::NewClusterDialog;
use crate::dialogs::partition::PartitionDialog;
use crate::dialogs::scenario_file;
use crate::dialogs::why;
use crate::dialogs::why::Question;
use crate::dialogs::write::FileDialog;
use crate::header::Header;
use crate::labels::Shared;
use crate::names;
use crate::notice::Notice;
use crate::panes::Panes;
use crate::panes::audit::AuditRun;
use crate::panes::figures::Figures;
use crate::policy::chaos::ChaosPanel;
use crate::policy::drawer::Drawer;
use crate::spacetime::View;
use crate::spacetime::moment::Moments;
use crate::spacetime::state::DiagramState;
use crate::stage::LabStage;
use crate::stage::handle::Handle;
use crate::stage::snapshot::Snapshot;
use crate::time::full;
use crate::time::log::Log;
use crate::time::speed::{DEFAULT_SPEED, Pacer};
use crate::time::throttle::{Due, UpdateThrottle};
use crate::time::timeline::Timeline;
use crate::time::transport::Transport;
use crate::time::tree::BranchRow;
use crate::violations::ViolationView;
use crate::window_events;

/// The scenario and the seed with which the page opens.
const OPENING: (&str, u64) = ("at-work", 61);
/// The name of a root branch.
pub(crate) const ROOT_BRANCH_NAME: &str = "original";

/// A temporary message over the stage.
struct Toast {
    text: String,
    error: bool,
    /// An optional button, with its label.
    button: Option<(String, Callback<MouseEvent>)>,
    /// Dismisses the toast.
    _timer: Timeout,
}

/// The page's initial runs.
#[derive(Clone)]
pub(crate) struct InitialRuns {
    /// Their ID in the browser's storage.
    pub(crate) id: String,
    /// Taken by the page when it is created.
    pub(crate) runs: Rc<RefCell<Option<Branches>>>,
    /// A message to show once the runs are open.
    pub(crate) notice: Option<Notice>,
    /// Whether they were restored after a reload.
    pub(crate) is_restored: bool,
    /// The run from before a reload, if it could not be opened.
    pub(crate) unreadable: Option<UnreadableRun>,
}

impl PartialEq for InitialRuns {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.runs, &other.runs)
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) entered: InitialRuns,
}

pub(crate) struct Playground {
    runs: Branches,
    save_state: SaveState,
    /// The run that is being opened, if one is.
    pending_open: Option<PendingOpen>,
    attempts: Attempts,
    scene: Snapshot,
    timeline: Timeline,
    stage: Handle,
    table: TableState,
    texts: ScenarioTexts,
    /// During playback, the text panes refresh in turn. `due` lists those that refresh in this frame.
    throttle: UpdateThrottle,
    due: Due,
    /// The tracks and outcomes of the other branches.
    summaries: BranchSummaries,
    /// The branches as the tree shows them, if there are several.
    tree: Shared<Vec<BranchRow>>,
    /// The space-time diagram.
    diagram: DiagramState,
    /// The small stage beside the diagram.
    moments: Moments,
    tab_before: Option<Tab>,
    figures: Shared<Figures>,
    /// When the metrics were last computed, in milliseconds since the page loaded.
    figures_at_ms: f64,
    /// The invariants violated so far.
    broken: Shared<Vec<ViolationView>>,
    flags: flags::Flags,
    /// The export in progress.
    writing: Option<EventExport>,
    /// The next slice of event indexing.
    reading: Option<Next>,
    /// The user's stage layouts, by scenario title.
    arrangements: BTreeMap<String, Adjustments>,
    playing: bool,
    speed: usize,
    /// The kind of event that a step stops at.
    stop: Stop,
    stepping: Option<Search>,
    pacer: Pacer,
    frames: Frames,
    frame: Option<AnimationFrame>,
    tab: Tab,
    /// The server whose menu is open.
    open: Option<ServerId>,
    inspected: Option<ServerId>,
    /// The inspected server, and its protocol's description of it.
    lines: (Option<ServerId>, Vec<(&'static str, String)>),
    dialog: Option<Dialog>,
    /// The open comparison.
    comparing: Option<ComparisonState>,
    /// A selector for the element that had the focus before the comparison.
    compared_from: Option<String>,
    /// The open course. During an exercise, the playground's own runs are in `suspended`.
    course: Option<CourseState>,
    suspended: Option<Branches>,
    audit_run: Option<AuditRun>,
    question: Option<Question>,
    /// The operations that the user started. Their outcomes get a toast; those of workloads only appear in the log.
    asked: BTreeSet<OperationId>,
    toast: Option<Toast>,
    engine_notice: EngineNotice,
    show_all: bool,
    dragging: bool,
    /// The last screen reader announcement. `pending_announcements` queues the next one, and `announcement_timer` spaces them out.
    announcement: String,
    pending_announcements: Vec<String>,
    /// Announcements that are never dropped, however long the queue is.
    announced: Vec<String>,
    announcement_timer: Option<Timeout>,
    panels: PolicyPanels,
    room: NodeRef,
    /// Observes the size of `room`, which depends on the footer, the tools and the panes.
    watched: Option<SizeObserver>,
    act: Callback<Act>,
    _listeners: Vec<EventListener>,
}

impl Component for Playground {
    type Message = Act;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let act = ctx.link().callback(|act| act);
        let InitialRuns { id, runs, notice, is_restored, unreadable } = ctx.props().entered.clone();
        let scenario = Scenario::by_slug(OPENING.0).unwrap_or_else(|| &Scenario::all()[0]);
        let runs = runs.take().unwrap_or_else(|| Branches::new(Session::new(scenario, OPENING.1), ROOT_BRANCH_NAME));
        let session = runs.session();
        let scene = Snapshot::new(session, Detail::FULL);
        crash::remember(session.to_link());
        let mut page = Self {
            timeline: Timeline::new(session),
            stage: Handle::default(),
            table: TableState::default(),
            texts: ScenarioTexts::of(session.scenario()),
            throttle: UpdateThrottle::default(),
            due: Due::ALL,
            summaries: BranchSummaries::default(),
            tree: Shared::new(Vec::new()),
            figures: Shared::new(Figures::of(session, &scene.live)),
            figures_at_ms: 0.0,
            broken: Shared::new(Vec::new()),
            flags: flags::Flags::default(),
            writing: None,
            reading: None,
            arrangements: BTreeMap::new(),
            scene,
            attempts: Attempts::new(runs.session()),
            runs,
            save_state: SaveState::new(id),
            pending_open: None,
            diagram: DiagramState::default(),
            moments: Moments::default(),
            tab_before: None,
            playing: !is_restored,
            speed: DEFAULT_SPEED,
            stop: Stop::default(),
            stepping: None,
            pacer: Pacer::default(),
            frames: Frames::default(),
            frame: None,
            tab: Tab::Ledger,
            open: None,
            inspected: None,
            lines: (None, Vec::new()),
            dialog: None,
            comparing: None,
            compared_from: None,
            course: None,
            suspended: None,
            audit_run: None,
            question: None,
            asked: BTreeSet::new(),
            toast: None,
            engine_notice: EngineNotice::default(),
            show_all: false,
            dragging: false,
            announcement: String::new(),
            pending_announcements: Vec::new(),
            announced: Vec::new(),
            announcement_timer: None,
            panels: PolicyPanels::default(),
            room: NodeRef::default(),
            watched: None,
            _listeners: window_events::listen(&act)
                .into_iter()
                .chain(saved_runs::save_when_hidden(ctx.link()))
                .collect(),
            act,
        };
        if let Some(Notice { text, is_error }) = notice {
            page.notify(text, is_error);
        }
        if let Some(run) = unreadable {
            page.keep_unreadable(run);
        }
        crate::browser::history::replace(page.runs.current());
        page.restore_view_settings();
        page.table.is_preferred = page.texts.story.is_none();
        page.update_table();
        page.refresh_engine_notice();
        if is_restored {
            page.changed();
            page.notify("Your run was restored after the reload.".to_owned(), false);
        }
        let fragment = crate::browser::dom::fragment();
        if addressed(&fragment).is_some() {
            page.later(Act::HashChanged);
        } else if fragment.is_empty() && asked().is_some() {
            page.later(Act::Course(CourseAct::Map));
        }
        page.request_frame();
        page
    }

    fn update(&mut self, _: &Context<Self>, act: Act) -> bool {
        if crash::stopped() {
            return false;
        }
        self.due = Due::default();
        self.frames.is_resting = false;
        let is_frame = matches!(act, Act::Frame(_));
        let render = match act {
            // Background work continues in every mode.
            Act::IndexSlice => self.index_slice(),
            Act::Export(ExportAct::Slice) => self.write_slice(),
            act => self.act(act),
        };
        let render = self.update_table() || render;
        if is_frame && !render {
            // Most frames only move the messages.
            self.paint();
            self.request_frame();
            return false;
        }
        self.measure();
        self.inspect();
        self.judge();
        self.draw_space_time();
        self.update_flags();
        self.update_panels();
        self.schedule_indexing();
        self.request_frame();
        render
    }

    fn rendered(&mut self, _: &Context<Self>, first_render: bool) {
        if first_render {
            self.act.emit(Act::Measure);
        }
        crate::browser::dom::set_title(&self.title());
        self.watch_room();
        self.paint();
    }

    fn view(&self, _: &Context<Self>) -> Html {
        // A comparison and a lesson have runs of their own, whose texts already have their names.
        names::set(Names::default());
        if let Some(comparing) = &self.comparing {
            return self.comparison(comparing);
        }
        if let Some(page) = self.view_map().or_else(|| self.view_simple()) {
            return page;
        }
        names::set(self.session().names());
        let for_panes = &self.scene.for_panes;
        let act = &self.act;
        let scenario = self.session().scenario();
        let choices = self.attempts.choices(scenario);
        let locks = self.locked();
        names::shown(html! {
            <div class="page">
                <div key="header" class={classes!("top", self.suspended.is_some().then_some("in-exercise"))}>
                <Header key="header" scenario={scenario.clone()} seed={self.session().seed()} theme={theme::shown()} in_course={self.course.is_some()}
                    undo={self.runs.undo_label().map(str::to_owned)} redo={self.runs.redo_label().map(str::to_owned)} act={act.clone()} />
                { self.view_steps() }
                if self.course.is_none() && !self.texts.is_outdated() { { story_steps::draw(self.session(), act) } }
                { for self.view_engine_notice() }
                </div>
                <main key="main" class={self.locks()}>
                    if let Some(exercise) = self.view_exercise() {
                        { exercise }
                    } else if let Some(story) = &self.texts.story {
                    <Story key="story" scenario={story.clone()} view={for_panes.clone()} hint={self.scene.hint.clone()}
                        choices={choices.clone()} answered={self.attempts.answered()} act={act.clone()} />
                    } else {
                        <h1 key="title" class="visually-hidden">{ scenario.title() }</h1>
                    }
                    <section key="center" class={classes!("center", self.dragging.then_some("dragging"))} aria-label="Stage">
                        if let (None, Some(story)) = (&self.course, &self.texts.story) {
                        <CompactStory key="nudge" scenario={story.clone()} view={for_panes.clone()} hint={self.scene.hint.clone()}
                            {choices} answered={self.attempts.answered()} act={act.clone()} />
                        }
                        if self.view_asked_history().is_none() { { self.view_bar() } }
                        <div key="room" class="stage-room" ref={self.room.clone()}>
                            if let Some(diagram) = self.view_asked_history().or_else(|| self.space_time()).or_else(|| self.view_table()) {
                                { diagram }
                            } else {
                                <LabStage key="stage" frame={self.scene.frame()} handle={self.stage.clone()} adjustments={self.adjustments()}
                                    has_menus=true selected={self.open} start={self.session().start()} locks={locks.clone()} act={act.clone()} />
                            }
                        </div>
                        <div key="tools" class={"tools-row"}>
                            <ChaosPanel key="chaos" tally={self.tally()} settings={self.settings_now()} runs={self.is_in_chaos()}
                                start={self.session().start()} is_open={self.panels.chaos_is_open} speed={self.speed} act={act.clone()} />
                            { self.foot() }
                            if let Some(note) = self.lock_note() {
                                <p key="locks" class="lock-note" data-testid="locks">{ note }</p>
                            }
                        </div>
                        <div key="waiting" class="waiting">{ self.waiting() }{ self.writing() }</div>
                        <div key="toasts" class="toasts">{ self.toast() }</div>
                    </section>
                    if self.panels.is_open {
                        <Drawer key="policy" scenario={scenario.clone()} settings={self.settings_now()} allowed={self.allowed()} act={act.clone()} />
                    } else {
                    <Panes key="panes" tab={self.tab} wanted={WantedCopies::of(self.session(), for_panes)} backups={crate::panes::backups::Backups::of(self.session())}
                        applied_twice={crate::panes::ledger::applied_twice(self.session(), for_panes)} view={for_panes.clone()} start={self.session().start()} figures={self.figures.clone()} broken={self.broken.clone()} selected={self.inspected} lines={self.lines.1.clone()} failures={self.failures(for_panes)}
                        audit={self.audit_run.as_ref().map(|audit_run| audit_run.shown.clone())} event={self.pinned_details()}
                        moment={self.moments.shown.clone()} {locks} act={act.clone()} />
                    }
                </main>
                <footer key="footer">
                    { for full::draw(self.session(), act) }
                    <Transport key="transport" now={self.session().now()} at={self.timeline.at} start={self.session().start()} end={self.session().end()}
                        playing={self.playing} speed={self.speed} behind={self.playing && self.pacer.is_behind()} stop={self.stop} searching={self.stepping.is_some()} hidden_stop={self.hidden_stop()}
                        track={self.timeline.track.clone()} flags={self.flags.shown.clone()} tree={self.tree.clone()} outcome={self.outcome()} shown={self.shown()} act={act.clone()} />
                    <Log key="log" lines={self.timeline.lines.clone()} start={self.session().start()} all={self.show_all} playing={self.playing} act={act.clone()} />
                </footer>
                <div key="spoken" class="visually-hidden" aria-live="polite" data-testid="spoken">{ &self.announcement }</div>
                <div key="dialogs">{ self.dialog() }</div>
            </div>
        })
    }
}

/// Starts opening the default scenario.
pub(crate) fn default_run() -> Opening {
    Opening::new(Scenario::by_slug(OPENING.0).unwrap_or_else(|| &Scenario::all()[0]), OPENING.1)
}

impl Playground {
    /// The current run.
    fn session(&self) -> &Session {
        self.runs.session()
    }

    /// Measures again whenever the container of the stage and the diagram is resized.
    fn watch_room(&mut self) {
        let room = self.room.cast::<Element>();
        if self.watched.as_ref().is_some_and(|watched| room.as_ref().is_some_and(|room| watched.is(room))) {
            return;
        }
        let act = self.act.clone();
        self.watched = room.and_then(|room| {
            SizeObserver::new(room, move || {
                if !crash::stopped() {
                    act.emit(Act::Measure);
                }
            })
        });
    }

    /// Draws the messages in flight.
    fn paint(&mut self) {
        if self.frames.is_resting {
            return;
        }
        if let Some(comparing) = &mut self.comparing {
            comparing.paint();
        } else if let Some(moment) = &self.moments.shown {
            moment.paint(self.scene.traffic());
        } else if self.diagram.view == View::Table {
            self.paint_table();
        } else {
            self.stage.paint(&self.scene.scene, &self.scene.live, self.scene.traffic());
        }
    }

    fn toast(&self) -> Html {
        let Some(toast) = &self.toast else { return Html::default() };
        let act = self.act.clone();
        html! {
            <div class={classes!("toast", toast.error.then_some("error"))} role={if toast.error { "alert" } else { "status" }} data-testid="toast">
                <span>{ &toast.text }</span>
                if let Some((label, onclick)) = &toast.button {
                    <button class="way" data-testid="toast-way" {onclick}>{ label }</button>
                }
                <button class="icon quiet" aria-label="Dismiss" onclick={Callback::from(move |_: MouseEvent| act.emit(Act::DismissToast))}>{ "✕" }</button>
            </div>
        }
    }

    fn dialog(&self) -> Html {
        let Some(dialog) = &self.dialog else { return Html::default() };
        let act = &self.act;
        match dialog {
            Dialog::Help => dialogs::help::draw(Some(&self.scene.last_changed), act),
            Dialog::Partition => {
                html! { <PartitionDialog key="partition" view={self.scene.last_changed.clone()} act={act.clone()} /> }
            }
            Dialog::History(source) => {
                html! { <dialogs::history::HistoryDialog key="history" source={source.clone()} act={act.clone()} /> }
            }
            Dialog::Why => {
                self.question.as_ref().map_or_else(Html::default, |question| why::draw(&question.shown, act))
            }
            Dialog::Search(searched) => dialogs::search::draw(searched, act),
            Dialog::Share { page, host, run, .. } => dialogs::share::draw(*page, *host, run, act),
            Dialog::ScenarioFile(candidate) => scenario_file::draw(candidate, act),
            Dialog::Export => dialogs::export::draw(act),
            Dialog::Runs(kept) => dialogs::runs::draw(kept, act),
            Dialog::Preview(file_preview) => {
                html! { <dialogs::preview::Preview key="preview" file_preview={file_preview.clone()} act={act.clone()} /> }
            }
            Dialog::Command => {
                let given = self.session().commands().len() as u64;
                html! { <CommandDialog key="command" view={self.scene.last_changed.clone()} scenario={self.session().scenario().clone()} {given} locks={self.locked()} act={act.clone()} /> }
            }
            Dialog::Write(draft) => {
                let view = self.scene.last_changed.clone();
                let opened = if draft.known {
                    Opened::write(draft.name.clone(), draft.text.clone(), &view)
                } else {
                    Opened::new_file(self.session(), &view)
                };
                let writer = draft.client.map(|client| format!(" as {client}")).unwrap_or_default();
                html! { <FileDialog key="write" title={format!("Write a file{writer}")} {opened} client={draft.client} {view} act={act.clone()} /> }
            }
            Dialog::Copy(server, file) => {
                let view = self.scene.last_changed.clone();
                let title = format!("{} on {server}", visible(self.session().file_name(*file)));
                let opened = Opened::copy(self.session(), &view, *server, *file);
                html! { <FileDialog key="copy" {title} {opened} {view} act={act.clone()} /> }
            }
            Dialog::NewCluster => html! { <NewClusterDialog key="new-cluster" act={act.clone()} /> },
        }
    }
}
