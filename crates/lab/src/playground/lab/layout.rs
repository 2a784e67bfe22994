//! Lays out the features' views.

use replicarium_engine::notation::Names;
use yew::prelude::*;

use super::{LAB, Lab};
use crate::act::spacetime::View;
use crate::act::{Act, Dialog};
use crate::browser::theme;
use crate::card::steps;
use crate::compare::state::ComparisonState;
use crate::course::locks::Locks;
use crate::dialogs::command::CommandDialog;
use crate::dialogs::history::HistoryDialog;
use crate::dialogs::new_cluster::NewClusterDialog;
use crate::dialogs::partition::PartitionDialog;
use crate::dialogs::preview::Preview;
use crate::header::Header;
use crate::shell::{self, Destination};
use crate::{compare, dialogs, export, names, parts, saved_runs};

impl Lab {
    pub(crate) fn title(&self) -> String {
        let run = || self.runs.session().scenario().title().to_owned();
        let name = self.comparison.current().map_or_else(run, ComparisonState::title);
        self.course.title().unwrap_or_else(|| format!("{name} · Lab"))
    }

    /// Draws the messages in flight.
    pub(crate) fn paint(&self) {
        if self.monitor.skips_painting() {
            return;
        }
        if let Some(comparison) = self.comparison.current() {
            comparison.paint();
        } else if let Some(moment) = self.diagram.moment() {
            moment.paint(self.monitor.snapshot().traffic());
        } else {
            self.cluster.paint(self.monitor.snapshot());
        }
    }

    pub(crate) fn view(&self) -> Html {
        // A comparison and a lesson have runs of their own, whose texts already have their names.
        names::set(Names::default());
        if let Some((comparison, part)) = self.comparison.current().zip(LAB.get()) {
            (part.comparison_page)(self, comparison)
        } else if let Some(page) = self.course.view_workshop(&self.act) {
            page
        } else if let Some(map) = self.course.view_map(self.runs.session(), &self.act) {
            self.map_page(map)
        } else if let Some(waiting) = self.course.view_awaited_grader(&self.act) {
            self.exercise_page(waiting)
        } else if let Some(exercise) = self.course.view_simple(&self.act) {
            self.exercise_page(exercise)
        } else if let Some(part) = LAB.get() {
            names::set(self.runs.session().names());
            names::shown((part.page)(self))
        } else if self.awaits_course {
            shell::draw(Destination::Course, shell::status("Loading the course…"), "")
        } else if self.course.is_open() {
            self.exercise_page(parts::wait_in_page(&LAB, self.act.reform(|()| Act::Measure)))
        } else {
            shell::draw(Destination::Lab, parts::wait_for(&LAB, self.act.reform(|()| Act::HashChanged)), "")
        }
    }

    pub(super) fn lab_page(&self) -> Html {
        let act = &self.act;
        let session = self.runs.session();
        let locks = self.course.locks();
        let is_folded = self.sidebar.is_folded() && self.current_view() == View::Table && !self.course.is_open();
        html! {
            <div class={classes!("page", is_folded.then_some("details-folded"))}>
                <div key="header" class={classes!("top", self.runs.is_attempt().then_some("in-exercise"))}>
                    <Header key="header" scenario={session.scenario().clone()} seed={session.seed()} theme={theme::shown()} in_course={self.course.is_open()} act={act.clone()} />
                    { self.course.view_steps(act) }
                    if self.shows_steps() { { steps::draw(session, act) } }
                    { for self.engine_notice.view(act) }
                </div>
                <main key="main" class={classes!(locks.classes(), self.policy.is_editor_open().then_some("with-drawer"))}>
                    if let Some(exercise) = self.course.view_exercise(act) {
                        { exercise }
                    } else if let Some(story) = self.story.view(self.monitor.snapshot(), act) {
                        { story }
                    } else {
                        <h1 key="title" class="unseen">{ session.scenario().title() }</h1>
                    }
                    { self.center(&locks) }
                    if self.policy.is_editor_open() {
                        { self.policy.view_editor(session, locks.allowed(), act) }
                    } else {
                        { self.sidebar.view(session, &self.monitor, &self.diagram, !self.has_search_above_table(), locks.clone(), act) }
                    }
                </main>
                { self.playback.view(&self.runs, &self.monitor, self.diagram.time_ranges(), act) }
                { self.notifications.view_announcement() }
                <div key="dialogs">{ self.dialog() }</div>
            </div>
        }
    }

    fn center(&self, locks: &Locks) -> Html {
        let act = &self.act;
        let session = self.runs.session();
        let snapshot = self.monitor.snapshot();
        let story = if self.course.is_open() { None } else { self.story.view_compact(snapshot, act) };
        let history = self.course.view_asked_history();
        let has_bar = history.is_none();
        let main_view = history
            .or_else(|| self.diagram.view(session, &snapshot.live, self.course.hides_explanations(), act))
            .or_else(|| self.cluster.view_table(snapshot, locks.clone(), act))
            .unwrap_or_else(|| self.cluster.view_stage(session, snapshot, locks.clone(), act));
        let tools = if self.diagram.is_shown() {
            self.diagram.view_legend(session)
        } else {
            self.cluster.view_tools(session, snapshot, locks.clone(), act)
        };
        let class = classes!(
            "center",
            self.importer.is_dragging().then_some("dragging"),
            (self.current_view() == View::Table).then_some("with-table")
        );
        html! {
            <section key="center" {class} aria-label="Stage">
                if let Some(story) = story { { story } }
                if has_bar { { self.view_bar() } }
                <div key="room" class="stage-room" ref={self.container.clone()}>{ main_view }</div>
                <div key="tools" class="tools-row">
                    { self.policy.view_chaos(session, self.playback.speed(), act) }
                    { tools }
                    if let Some(note) = locks.tools_note() {
                        <p key="locks" class="lock-note" data-testid="locks">{ note }</p>
                    }
                </div>
                <div key="waiting" class="waiting">{ self.opener.view(act) }{ self.exporter.view(act) }</div>
                <div key="toasts" class="toasts">{ self.notifications.view_toast(act) }</div>
            </section>
        }
    }

    /// Elsewhere, the sidebar has that button.
    fn has_search_above_table(&self) -> bool {
        self.current_view() == View::Table && !self.course.is_open()
    }

    fn view_bar(&self) -> Html {
        let snapshot = self.monitor.snapshot();
        let view = self.current_view();
        let status = if view == View::Table {
            let toggle = self.sidebar.view_toggle(!self.monitor.violations().is_empty(), &self.act);
            html! { <>{ self.story.view_design(snapshot) }if !self.course.is_open() { { dialogs::search::button(&Locks::default(), &self.act) }{ toggle } }</> }
        } else {
            self.cluster.view_status(self.runs.session(), snapshot, self.playback.can_follow_updates(), &self.act)
        };
        self.diagram.view_bar(view, self.can_show_table(), status, &self.act)
    }

    pub(super) fn comparison_page(&self, comparison: &ComparisonState) -> Html {
        let act = &self.act;
        let session = comparison.here();
        html! {
            <div class="page comparing" data-testid="comparing">
                <Header key="header" scenario={session.scenario().clone()} seed={session.seed()} theme={theme::shown()} comparison={comparison.title()} act={act.clone()} />
                <h1 key="title" class="unseen">{ comparison.title() }</h1>
                { compare::view::setup(comparison, act) }
                { compare::view::worlds(comparison, act) }
                <div key="toasts" class="toasts">{ self.notifications.view_toast(act) }</div>
                { self.notifications.view_announcement() }
                <div key="dialogs">
                    { self.dialog() }
                    if let Some(chooser) = compare::view::chooser(comparison, act) { { chooser } }
                </div>
            </div>
        }
    }

    fn map_page(&self, map: Html) -> Html {
        let act = &self.act;
        let help = matches!(self.dialogs.current(), Some(Dialog::Help)).then(|| dialogs::help::draw(None, act));
        html! {
            <div class="page on-map">
                <div key="header" class="top">
                    { self.course.view_map_bar(act) }
                    { for self.course.view_unreadable(act) }
                </div>
                { map }
                <div key="waiting" class="waiting">{ self.opener.view(act) }</div>
                <div key="toasts" class="toasts course-toasts">{ self.notifications.view_toast(act) }</div>
                { self.notifications.view_announcement() }
                <div key="dialogs">{ help.unwrap_or_default() }</div>
            </div>
        }
    }

    fn exercise_page(&self, exercise: Html) -> Html {
        let act = &self.act;
        html! {
            <div class="page on-lesson">
                <div key="lesson-top" class="top">{ self.course.view_steps(act) }</div>
                { exercise }
                <div key="waiting" class="waiting">{ self.opener.view(act) }</div>
                <div key="toasts" class="toasts course-toasts">{ self.notifications.view_toast(act) }</div>
                { self.notifications.view_announcement() }
            </div>
        }
    }

    fn dialog(&self) -> Html {
        let Some(dialog) = self.dialogs.current() else { return Html::default() };
        let act = self.act.clone();
        let session = self.runs.session();
        let view = self.monitor.snapshot().last_changed.clone();
        match dialog {
            Dialog::Help => dialogs::help::draw(Some(&view), &act),
            Dialog::Partition => html! { <PartitionDialog key="partition" {view} {act} /> },
            Dialog::History(source) => html! { <HistoryDialog key="history" source={source.clone()} {act} /> },
            Dialog::Rename(server) => dialogs::rename::draw(*server, session, &act),
            Dialog::Backup(question) => dialogs::backup::draw(question, &act),
            Dialog::Overwrite(files) => dialogs::overwrite::draw(files, &act),
            Dialog::Why => self.analyses.view_why(&act),
            Dialog::Search(searched) => dialogs::search::draw(searched, &self.course.locks(), &act),
            Dialog::Share { page, host, run, .. } => {
                dialogs::share::draw(*page, *host, run, export::buttons::draw(*host, &act), &act)
            }
            Dialog::ScenarioFile(candidate) => dialogs::scenario_file::draw(candidate, &act),
            Dialog::ShareComparison(shared) => dialogs::share::comparison(shared, &act),
            Dialog::Runs(list) => dialogs::open::draw(saved_runs::list::draw(list, &act), &act),
            Dialog::Preview(file) => html! { <Preview key="preview" file_preview={file.clone()} {act} /> },
            Dialog::Command => {
                let given = session.commands().len() as u64;
                html! { <CommandDialog key="command" {view} scenario={session.scenario().clone()} {given} locks={self.course.locks()} {act} /> }
            }
            Dialog::Write(draft) => dialogs::write::draft_dialog(draft, session, view, act),
            Dialog::Copy(server, file) => dialogs::write::copy_dialog(*server, *file, session, view, act),
            Dialog::NewCluster => html! { <NewClusterDialog key="new-cluster" {act} /> },
        }
    }
}
