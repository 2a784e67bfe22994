//! The features of the page, and the wiring between them. It needs no browser until it is drawn.

mod effects;
mod layout;
mod routing;
mod sync;
#[cfg(test)]
mod tests;

use replicarium_player::view::update::Retry;
use replicarium_session::Branches;
use yew::{Callback, Html, NodeRef};

use super::InitialRuns;
use crate::act::spacetime::{SpaceTimeAct, View};
use crate::act::{Act, Routing};
use crate::analyses::Analyses;
use crate::browser::ticker::Ticker;
use crate::browser::{dom, history};
use crate::card::panel::StoryPanel;
use crate::compare::mode::ComparisonMode;
use crate::compare::state::ComparisonState;
use crate::course::mode::CourseMode;
use crate::course::{self, CourseAct};
use crate::dialogs::host::DialogHost;
use crate::effect::{Effects, Notification, Task, Toast};
use crate::export::Exporter;
use crate::import::Importer;
use crate::monitor::Monitor;
use crate::notice::Notice;
use crate::notifications::{EngineNotice, Notifications};
use crate::opening::opener::Opener;
use crate::panes::sidebar::Sidebar;
use crate::parts::part;
use crate::playback::Playback;
use crate::policy::panels::PolicyPanels;
use crate::route;
use crate::runs::{self, Runs};
use crate::saved_runs::{self, SavedRuns, ViewSettings};
use crate::spacetime::panel::DiagramPanel;
use crate::stage::cluster::ClusterView;

/// What only the lab's own page needs, and the course's map and lessons don't.
#[derive(Clone, Copy)]
pub(crate) struct LabPart {
    page: fn(&Lab) -> Html,
    comparison_page: fn(&Lab, &ComparisonState) -> Html,
    route: fn(&mut Lab, Act, &mut Effects) -> bool,
    intercept_for_comparison: fn(&mut ComparisonMode, &Act, bool, &mut Effects) -> Routing,
    visit_comparison: fn(&mut ComparisonMode, &str, &Branches, &mut Effects) -> bool,
}

part!(pub(crate) LAB: LabPart in lab = LabPart {
    page: Lab::lab_page,
    comparison_page: Lab::comparison_page,
    route: Lab::route_to_tool,
    intercept_for_comparison: ComparisonMode::intercept,
    visit_comparison: ComparisonMode::visit,
});

pub(super) struct Lab {
    runs: Runs,
    playback: Playback,
    monitor: Monitor,
    opener: Opener,
    saved_runs: SavedRuns,
    importer: Importer,
    exporter: Exporter,
    analyses: Analyses,

    story: StoryPanel,
    cluster: ClusterView,
    diagram: DiagramPanel,
    sidebar: Sidebar,
    policy: PolicyPanels,
    dialogs: DialogHost,
    notifications: Notifications,
    engine_notice: EngineNotice,

    course: CourseMode,
    comparison: ComparisonMode,

    /// The view that the page's address asks for.
    linked_view: Option<View>,
    /// Whether the page was opened for a course, and has not entered it yet.
    awaits_course: bool,
    is_index_slice_pending: bool,
    /// Meanwhile the run stops, and the old picture stays.
    awaits_verdicts: bool,
    tasks: Vec<Task>,
    /// The element around the stage, the table or the diagram.
    container: NodeRef,
    act: Callback<Act>,
}

impl Lab {
    pub(super) fn new(initial: InitialRuns, act: Callback<Act>) -> Self {
        let out = &mut Effects::default();
        let runs = Runs::new(initial.id.clone(), initial.runs.take().unwrap_or_else(runs::default_branches));
        let monitor = Monitor::new(runs.session());
        let settings = ViewSettings::load();
        let linked_view =
            dom::parameter("view").and_then(|name| route::view(&name).map_err(|error| out.error(error)).ok());
        if linked_view == Some(View::SpaceTime) {
            out.later(Act::SpaceTime(SpaceTimeAct::Show(View::SpaceTime)));
        }
        let mut lab = Self {
            playback: Playback::new(!initial.is_restored && !Ticker::is_motion_reduced(), settings.speed),
            opener: Opener::default(),
            saved_runs: SavedRuns::new(initial.id),
            importer: Importer::default(),
            exporter: Exporter::default(),
            analyses: Analyses::default(),
            story: StoryPanel::new(runs.session(), out),
            cluster: ClusterView::new(settings.layouts),
            diagram: DiagramPanel::default(),
            sidebar: Sidebar::new(runs.session(), &monitor.snapshot().live),
            policy: PolicyPanels::default(),
            dialogs: DialogHost::default(),
            notifications: Notifications::default(),
            engine_notice: EngineNotice::default(),
            course: CourseMode::default(),
            comparison: ComparisonMode::default(),
            linked_view,
            awaits_course: course::is_addressed(),
            is_index_slice_pending: false,
            awaits_verdicts: false,
            tasks: Vec::new(),
            container: NodeRef::default(),
            runs,
            monitor,
            act,
        };
        lab.engine_notice.refresh(lab.runs.session(), None);
        if let Some(Notice { text, is_error }) = initial.notice {
            out.notify(Notification::Toast(Toast { text, is_error, button: None }));
        }
        if let Some(run) = initial.unreadable {
            saved_runs::keep_unreadable(run, out);
        }
        if initial.is_restored {
            lab.runs.changed(out);
            if !lab.awaits_course {
                out.info("Your run was restored after the reload.");
            }
        }
        let retry = Retry::take();
        if retry == Retry::Choice {
            out.info("The page has reloaded to get its newest version. Open your file or saved run again.");
        }
        let has_pending_link = retry == Retry::Link && initial.is_restored;
        if has_pending_link {
            history::forget_visit();
        }
        let fragment = dom::fragment();
        if has_pending_link || course::addressed(&fragment).is_some() || fragment.starts_with(route::COMPARISON) {
            out.later(Act::HashChanged);
        } else if fragment.is_empty() && course::source::asked().is_some() {
            out.later(Act::Course(CourseAct::Map));
        }
        lab.perform_all(out);
        lab.sync_table();
        lab
    }

    /// Handles a message; returns whether to render.
    pub(super) fn update(&mut self, act: Act) -> bool {
        self.monitor.begin_message();
        let is_frame = matches!(act, Act::Frame(_));
        let mut render = self.dispatch(act);
        self.awaits_course &= !self.course.is_open();
        if render || !self.awaits_verdicts {
            render |= self.sync_table();
        }
        if render || !is_frame {
            self.sync_panels();
        }
        render
    }

    pub(super) fn take_tasks(&mut self) -> Vec<Task> {
        std::mem::take(&mut self.tasks)
    }

    pub(super) fn is_animating(&self) -> bool {
        self.comparison.current().map_or(self.playback.is_playing(), ComparisonState::is_playing)
    }

    pub(super) fn container(&self) -> &NodeRef {
        &self.container
    }

    /// Saves the work without a message, and returns the part of that which takes time.
    pub(super) fn store(&self) -> Option<Task> {
        if self.runs.is_attempt() {
            self.course.store_attempt(self.runs.session());
            return None;
        }
        // Without the lab's page the run can't have changed, and the address may be a link that is not yet followed.
        LAB.get()?;
        let task = self.saved_runs.store(self.runs.branches())?;
        self.save_view_settings();
        Some(task)
    }

    fn save_view_settings(&self) {
        ViewSettings { speed: self.playback.speed(), layouts: self.cluster.layouts().clone() }.save();
    }

    /// The table's caption could answer an exercise's open question.
    fn can_show_table(&self) -> bool {
        let is_allowed = !self.course.is_open() || (self.runs.is_attempt() && !self.course.hides_explanations());
        is_allowed && replicarium_table::has_room(&self.monitor.snapshot().live)
    }

    /// The view that is shown unless the space-time diagram is.
    fn cluster_view(&self) -> View {
        if self.cluster.prefers_table() && self.can_show_table() { View::Table } else { View::Stage }
    }

    fn current_view(&self) -> View {
        if self.diagram.is_shown() { View::SpaceTime } else { self.cluster_view() }
    }
}
