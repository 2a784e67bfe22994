//! Passes each message to its feature, with the arguments that the feature needs.

use replicarium_engine::world::{Command, Placement};
use replicarium_player::view::search::Place;
use replicarium_player::view::share::Host;

use super::{LAB, Lab};
use crate::act::spacetime::View;
use crate::act::{Act, Dialog, Draft, ExportAct, OpeningAct, Routing, ServerAction};
use crate::browser::{dom, files, theme};
use crate::copies::change::{CopyChange, adapt_new_file};
use crate::effect::{Effect, Effects};
use crate::export::ExportSource;
use crate::opening::link;
use crate::stage::service;
use crate::{backup, restart};

impl Lab {
    /// Lets the course and the comparison intercept a message; returns whether to render.
    pub(super) fn dispatch(&mut self, act: Act) -> bool {
        // Background work continues in every mode.
        if matches!(act, Act::IndexSlice | Act::Verdicts | Act::Export(ExportAct::Slice)) {
            return self.route(act);
        }
        let act = self.resolve(act);
        let out = &mut Effects::default();
        // The course goes first, so that an exercise's locks apply to everything else.
        let mut routing = self.course.intercept(&act, self.runs.session(), self.playback.is_playing(), out);
        self.perform_all(out);
        if routing == Routing::Pass
            && let Some(part) = LAB.get()
        {
            routing =
                (part.intercept_for_comparison)(&mut self.comparison, &act, self.dialogs.current().is_some(), out);
            self.perform_all(out);
        }
        match routing {
            Routing::Pass => self.route(act),
            Routing::Stop { render } => render,
        }
    }

    /// Gives a shortcut the meaning that it has in this cluster.
    fn resolve(&self, act: Act) -> Act {
        let view = &self.monitor.snapshot().live;
        match &act {
            // A scenario without files has a service to call instead.
            Act::Open(Dialog::Write(draft)) if *draft == Draft::default() => {
                service::in_place_of_files(self.runs.session(), view)
                    .map_or(act, |service| Act::Apply(Command::Call { service }))
            }
            Act::OnServer(server, action) => Act::OnServer(*server, crate::act::resolve(*action, *server, view)),
            _ => act,
        }
    }

    /// Returns whether to render.
    pub(super) fn route(&mut self, act: Act) -> bool {
        let out = &mut Effects::default();
        let session = self.runs.session();
        let snapshot = self.monitor.snapshot();
        let dialog = self.dialogs.current();
        let mut render = true;
        match act {
            Act::Frame(at_ms) => render = self.frame(at_ms),
            Act::IndexSlice => render = self.index_slice(out),
            Act::Verdicts => render = self.try_verdicts(),
            Act::HashChanged => self.visit(&dom::fragment()),
            Act::Playback(act) => {
                let limit = self.course.next_pause(session);
                self.playback.update(act, self.runs.session_mut(), limit, out);
            }
            Act::Branch(act) => self.runs.update(act, self.monitor.timeline(), out),
            Act::Restart(act) => restart::update(act, session, self.story.original_seed(), &self.course.locks(), out),
            Act::Opening(OpeningAct::Slice) => render = self.opener.slice(self.runs.branches(), dialog, &self.act, out),
            Act::Opening(OpeningAct::Cancel) => self.opener.cancel(self.runs.branches(), out),
            Act::SavedRuns(act) => self.saved_runs.update(act, &self.runs, dialog, out),
            Act::Import(act) => render = self.importer.update(act, session, dialog, out),
            // Only the lab's own page offers these.
            Act::Export(_) | Act::Analysis(_) | Act::Compare(_) | Act::Share(_) => {
                render = LAB.get().is_some_and(|part| (part.route)(self, act, out));
            }
            Act::Policy(act) => self.policy.update(act, session, out),
            Act::SpaceTime(act) => self.diagram.update(act, session, self.cluster_view(), out),
            Act::Course(act) => self.course.update(act, session, self.policy.unapplied(), out),

            Act::Apply(command) => self.apply(command, out),
            Act::ApplyAll(commands, name) => self.runs.apply_all(commands, &name, self.monitor.timeline(), out),
            Act::Store(file, content) => {
                self.apply(Command::Write { file, content, placement: Placement::EveryServer }, out);
            }
            Act::OnFile(action) => out.push(Effect::SendAsUser(Act::Apply(action.command(session, &snapshot.live)))),
            Act::Backup(task) => backup::update(task, session, out),
            Act::Follow(offered) => self.cluster.follow(offered, session, out),
            // Without a leader, P partitions the network even while a server has the focus.
            Act::OnServer(_, ServerAction::Promote) if !session.description().has_leader() => {
                out.push(Effect::SendAsUser(Act::Open(Dialog::Partition)));
            }
            Act::OnServer(server, action) => {
                self.apply(action.command(server), out);
                self.cluster.close_menu();
            }

            // Escape cancels slow work before it closes a menu.
            Act::Select(None) if self.exporter.is_busy() => out.send(Act::Export(ExportAct::Cancel)),
            Act::Select(None) if self.opener.shows_progress_card() => out.send(Act::Opening(OpeningAct::Cancel)),
            Act::Select(server) => self.cluster.select(server, out),
            Act::Arrange(step) => self.cluster.arrange(step, session, snapshot, out),
            Act::Inspect(server) => self.sidebar.inspect(Some(server)),
            Act::ToggleSidebar => self.sidebar.set_folded(!self.sidebar.is_folded()),
            Act::ShowTab(tab) => self.sidebar.show_tab(tab),
            Act::ShowAll(all) => self.monitor.log_all_events(all, session),

            Act::Open(dialog) => self.dialogs.open(dialog),
            Act::CloseDialog => self.dialogs.close(self.analyses.why_paused_playback(), out),
            Act::Overwrite(file) => self.dialogs.overwrite(file, &snapshot.live),

            Act::Notify(text) => out.info(text),
            Act::BadSeed => out.error(format!("The seed must be a whole number from 0 to {}.", u64::MAX)),
            Act::DismissToast => out.dismiss_toast(),
            Act::DismissEngineNotice => self.engine_notice.dismiss(),
            Act::Announce => self.notifications.announce_queued(),

            Act::Download(file) => {
                files::download(&file.name, &file.content);
            }
            Act::NextTheme => {
                theme::apply(theme::shown().next());
                out.send(Act::Measure);
            }
            Act::Measure => {
                self.cluster.measure();
                self.diagram.measure();
            }
        }
        self.perform_all(out);
        render
    }

    /// Returns whether to render.
    pub(super) fn route_to_tool(&mut self, act: Act, out: &mut Effects) -> bool {
        let session = self.runs.session();
        let is_playing = self.playback.is_playing();
        match act {
            Act::Export(act) => return self.export(act, out),
            Act::Analysis(act) => {
                let place = if self.course.is_open() { Place::Exercise } else { Place::Lab };
                self.analyses.update(act, session, is_playing, place, self.dialogs.current(), out);
            }
            Act::Compare(act) => self.comparison.update(act, self.runs.branches(), self.runs.is_attempt(), out),
            Act::Share(page) => {
                let host = if self.runs.is_attempt() { Host::Exercise } else { Host::Lab };
                self.dialogs.share(page, host, session, self.current_view() == View::Table, is_playing, out);
            }
            _ => return false,
        }
        true
    }

    pub(super) fn visit(&mut self, fragment: &str) {
        let out = &mut Effects::default();
        let is_in_course = self.course.visit(fragment, self.runs.session(), out);
        self.perform_all(out);
        // Without the lab's page, the address is visited again once that has arrived.
        let is_taken = is_in_course
            || LAB
                .get()
                .is_none_or(|part| (part.visit_comparison)(&mut self.comparison, fragment, self.runs.branches(), out));
        if !is_taken {
            link::follow(fragment, &self.runs, out);
        }
        self.perform_all(out);
    }

    fn export(&mut self, act: ExportAct, out: &mut Effects) -> bool {
        let source = ExportSource {
            session: self.runs.session(),
            view: self.comparison.current().is_none().then(|| self.current_view()),
            draw_cluster: &|| self.cluster.picture(self.monitor.snapshot()),
        };
        self.exporter.update(act, &source, out)
    }

    fn apply(&mut self, mut command: Command, out: &mut Effects) {
        let is_exercise = self.runs.is_attempt();
        let Some(change) = CopyChange::from_command(&command) else {
            if !is_exercise {
                adapt_new_file(&mut command, self.runs.session(), &self.monitor.snapshot().live);
            }
            return self.runs.apply(command, self.monitor.timeline(), out);
        };
        if let Some(refusal) = change.refusal() {
            return out.error(refusal);
        }
        let result = self.runs.try_apply(command, self.monitor.timeline(), out);
        self.perform_all(out);
        let session = self.runs.session();
        match result {
            Ok(()) => change.confirm(session, &self.monitor.snapshot().live, self.playback.is_playing(), out),
            Err(error) => change.explain(error, session, is_exercise, out),
        }
    }
}
