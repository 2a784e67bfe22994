//! The playground's message handler.

use gloo::render::request_animation_frame;
use gloo::timers::callback::Timeout;
use replicarium_engine::sim::{FileId, ServerId, Span, Time};
use replicarium_engine::world::{Command, OutcomeView, ServerStatus};
use replicarium_player::view::search::Searched;
use replicarium_scenario::Scenario;
use replicarium_session::{Begun, BranchError, Branches, Opening};
use yew::{Callback, MouseEvent};

use super::opening::Trigger;
use super::{Playground, Toast};
use crate::act::{Act, AnalysisAct, Dialog, Draft, ExportAct, ImportAct, PlaybackAct, RestartAct, ServerAct};
use crate::browser::crash;
use crate::browser::dom;
use crate::browser::files;
use crate::browser::slice;
use crate::browser::theme;
use crate::dialogs::why::Question;
use crate::labels;
use crate::panes::audit::AuditRun;
use crate::pieces;
use crate::route;
use crate::stage::handle::Frame;
use crate::stage::service;
use crate::time::throttle::Due;
use crate::time::timeline::Timeline;

impl Playground {
    // One arm for each message reads better than several partial matches.
    #[allow(clippy::too_many_lines, clippy::result_large_err)]
    pub(super) fn act(&mut self, act: Act) -> bool {
        let act = self.resolve_write(act);
        // The course goes first, so that an exercise's locks apply to everything else.
        let act = match self.in_course(act).or_else(|act| self.in_comparison(act)) {
            Ok(render) => return render,
            Err(act) => act,
        };
        match act {
            Act::Frame(at_ms) => return self.frame(at_ms),
            Act::Opening(act) => return self.on_opening(act),
            Act::Measure => self.measure_stages(),
            Act::Playback(PlaybackAct::TogglePlay) => self.play(!self.playing),
            Act::Playback(PlaybackAct::SetSpeed(speed)) => self.set_speed(speed),
            Act::Playback(PlaybackAct::Faster) => self.set_speed(self.speed.saturating_sub(1)),
            Act::Playback(PlaybackAct::Slower) => self.set_speed(self.speed + 1),
            Act::DismissToast => self.toast = None,
            Act::DismissEngineNotice => self.dismiss_engine_notice(),
            Act::Announce => self.announce(),
            Act::Select(None) | Act::Export(ExportAct::Cancel) if self.writing.is_some() => self.stop_writing(),
            // Handled earlier.
            Act::Compare(_) | Act::Course(_) | Act::IndexSlice | Act::Export(ExportAct::Slice | ExportAct::Cancel) => {}
            Act::Select(None) if self.shows_progress_card() => self.cancel_opening(),
            Act::Playback(
                PlaybackAct::Step | PlaybackAct::StopAt(_) | PlaybackAct::StepSlice | PlaybackAct::StopStep,
            ) => self.on_step(&act),
            Act::Playback(PlaybackAct::StepBack) => {
                let to = Timeline::before(self.session()).unwrap_or(self.session().start());
                self.seek(to);
                let last = self.session().events().last().map(|event| self.session().sentence(&event));
                self.pending_announcements.extend(last.map(|last| format!("Back to: {last}")));
                self.schedule_announcement();
            }
            Act::Playback(PlaybackAct::ToStart) => self.seek(self.session().start()),
            Act::Playback(PlaybackAct::Seek(to)) => self.seek(to),
            Act::Playback(PlaybackAct::ShowStep(to)) => {
                self.seek(to);
                self.runs.session_mut().advance(to);
                self.refresh();
            }
            Act::Apply(command) => self.apply(command),
            Act::ApplyAll(commands, name) => self.give_with(|runs| runs.apply_all(commands, &name)),
            Act::Select(server) => {
                if server.is_none() {
                    dom::fold("details.legend[open]");
                }
                self.select(server);
            }
            Act::Arrange(step) => self.arrange(step),
            Act::Inspect(server) => self.inspected = Some(server),
            // Without a leader, P partitions the network even while a server has the focus.
            Act::OnServer(_, ServerAct::Promote) if !self.session().description().has_leader() => {
                self.act.emit(Act::Open(Dialog::Partition));
            }
            Act::OnServer(server, act) => {
                let act = self.act_for(server, act);
                self.apply(act.command(server));
                self.select(None);
            }
            Act::ShowTab(tab) => self.tab = tab,
            Act::Analysis(AnalysisAct::ShowHistory) => self.show_history(),
            Act::Import(ImportAct::HistoryChosen(list)) => self.take_histories(list),
            Act::Import(ImportAct::HistoryLoaded(source)) => self.history_loaded(source),
            Act::Analysis(
                AnalysisAct::Audit
                | AnalysisAct::AuditSlice
                | AnalysisAct::StopAudit
                | AnalysisAct::Why(_)
                | AnalysisAct::SeekRemedy
                | AnalysisAct::WhySlice,
            ) => {
                self.on_audit(act);
            }
            Act::Open(dialog) => self.dialog = Some(dialog),
            Act::CloseDialog => self.close_dialog(),
            Act::Overwrite(file) => self.dialog = Some(Dialog::Write(self.draft(file))),
            Act::OnFile(action) => return self.act(Act::Apply(action.command(self.session(), &self.scene.live))),
            Act::Restart(RestartAct::NewCluster(scenario)) => self.start_cluster(&scenario),
            Act::Notify(text) => self.notify(text, false),
            Act::Restart(RestartAct::BuiltIn(slug)) => {
                if let Some(scenario) = Scenario::by_slug(&slug) {
                    let opening = Opening::new(scenario, self.session().seed());
                    self.open_session(scenario.title(), opening, Self::start);
                }
            }
            Act::Import(ImportAct::ChooseScenario) => dom::click("#scenario-file"),
            Act::Import(ImportAct::ScenarioChosen(list)) => {
                self.take(list, |name, read| Act::Import(ImportAct::ScenarioLoaded(name, read)))
            }
            Act::Import(ImportAct::ScenarioLoaded(name, read)) => self.scenario_loaded(name, read),
            Act::Restart(RestartAct::FromFile(scenario)) => self.run(&scenario),
            Act::Restart(RestartAct::WithSetting(scenario, setting)) => self.redesign(&scenario, setting),
            Act::Restart(RestartAct::Variation(number)) => self.try_out(number),
            Act::Restart(RestartAct::WithRemedy(settings)) => self.run_remedy(&settings),
            Act::Restart(RestartAct::WithCopies(file, copies)) => self.rerun_with_copies(&file, copies),
            Act::Analysis(AnalysisAct::PlayFaults(at, faults, writes)) => {
                self.play_faults(at, &faults, writes.as_ref())
            }
            Act::Analysis(AnalysisAct::Search) => {
                self.play(false);
                self.dialog = Some(Dialog::Search(Searched::new(self.session())));
            }
            Act::Restart(RestartAct::Failure(scenario)) => self.watch_failure(&scenario),
            Act::Store(name, content) => self.store(name, content),
            Act::Restart(RestartAct::WithSeed(seed)) => self.reseed(seed),
            Act::Share(page) => self.share(page),
            Act::Export(ExportAct::Start(what)) => self.export(what),
            Act::Export(ExportAct::PngReady(name, blob)) => self.exported(&name, blob),
            Act::NextTheme => {
                theme::apply(theme::shown().next());
                self.measure_stages();
            }
            Act::Import(ImportAct::Drop(list)) => self.take_dropped(list),
            Act::Import(ImportAct::DragOver(over)) => {
                let changed = self.dragging != over;
                self.dragging = over;
                return changed;
            }
            Act::Import(ImportAct::DropLoaded(name, read)) => self.loaded(name, read),
            Act::Download(file_preview) => {
                files::download(&file_preview.name, &file_preview.content);
            }
            Act::BadSeed => self.notify(format!("The seed must be a whole number from 0 to {}.", u64::MAX), true),
            Act::SavedRuns(act) => self.on_saved_runs(act),
            Act::Branch(act) => self.on_branches(act),
            Act::Policy(act) => self.on_policy(act),
            Act::ShowAll(all) => {
                self.show_all = all;
                self.timeline.show_all(all, self.runs.session());
            }
            Act::SpaceTime(act) => return self.on_space_time(act),
            Act::HashChanged => return self.hash_changed(),
        }
        true
    }

    /// In a scenario without files, turns the write action into a call of the service.
    fn resolve_write(&self, act: Act) -> Act {
        match act {
            Act::Open(Dialog::Write(draft)) if draft == Draft::default() => match service::only(&self.scene.live) {
                Some(service) => Act::Apply(Command::Call { service }),
                None => Act::Open(Dialog::Write(draft)),
            },
            act => act,
        }
    }

    /// Closes the dialog, and resumes playback if the dialog paused it.
    fn close_dialog(&mut self) {
        let question = if self.dialog == Some(Dialog::Why) { self.question.as_ref() } else { None };
        let should_continue = question.is_some_and(|question| question.paused_playback)
            || matches!(self.dialog, Some(Dialog::Share { paused_playback: true, .. }));
        self.dialog = None;
        if should_continue {
            self.play(true);
        }
    }

    /// The pause key resumes a server that is already paused.
    pub(super) fn act_for(&self, server: ServerId, act: ServerAct) -> ServerAct {
        let found = self.scene.live.servers.iter().find(|found| found.id == server);
        let is_paused = found.is_some_and(|found| found.status == ServerStatus::Paused);
        if act == ServerAct::Pause && is_paused { ServerAct::Resume } else { act }
    }

    /// Handles audits and *Why* questions, which run on copies of the world in slices.
    fn on_audit(&mut self, act: Act) {
        match act {
            Act::Analysis(AnalysisAct::Audit) => {
                self.play(false);
                self.audit_run = Some(AuditRun::new(self.session()));
                self.later(Act::Analysis(AnalysisAct::AuditSlice));
            }
            Act::Analysis(AnalysisAct::AuditSlice) => {
                let should_continue = self.audit_run.as_mut().is_some_and(|audit_run| audit_run.slice(slice::begin()));
                if should_continue {
                    self.later(Act::Analysis(AnalysisAct::AuditSlice));
                } else if self.audit_run.is_some() {
                    self.pending_announcements.push("The audit has finished.".to_owned());
                    self.schedule_announcement();
                }
            }
            Act::Analysis(AnalysisAct::Why(file)) => {
                let paused_playback = self.playing;
                self.play(false);
                let mut question = Question::new(self.session(), &file, paused_playback);
                // In a short run the causes are known before the dialog is first drawn.
                if question.slice(slice::begin()) {
                    self.later(Act::Analysis(AnalysisAct::WhySlice));
                }
                self.question = Some(question);
                self.dialog = Some(Dialog::Why);
            }
            Act::Analysis(AnalysisAct::SeekRemedy) => {
                if let Some(question) = &mut self.question {
                    question.seek_remedy(self.runs.session());
                }
                // The button disappears, and the focus must stay in the dialog.
                dom::focus_later("[data-testid='remedies']".to_owned());
                self.later(Act::Analysis(AnalysisAct::WhySlice));
            }
            Act::Analysis(AnalysisAct::WhySlice) => {
                let open = self.dialog == Some(Dialog::Why);
                let should_continue =
                    self.question.as_mut().is_some_and(|question| open && question.slice(slice::begin()));
                if should_continue {
                    self.later(Act::Analysis(AnalysisAct::WhySlice));
                }
            }
            Act::Analysis(AnalysisAct::StopAudit) => {
                if let Some(audit_run) = &mut self.audit_run {
                    audit_run.stop();
                }
            }
            _ => {}
        }
    }

    /// Requests the next animation frame during playback, unless one is pending.
    pub(super) fn request_frame(&mut self) {
        let playing = self.comparing.as_ref().map_or(self.playing, |comparing| comparing.playing);
        if playing && self.frame.is_none() && !crash::stopped() {
            let act = self.act.clone();
            self.frame = Some(request_animation_frame(move |at_ms| act.emit(Act::Frame(at_ms))));
        }
    }

    /// Sends a message after yielding to the browser.
    pub(super) fn later(&self, what: Act) {
        let act = self.act.clone();
        slice::next(move || act.emit(what)).forget();
    }

    pub(super) fn play(&mut self, playing: bool) {
        if self.playing && !playing {
            self.schedule_save();
        }
        self.playing = playing;
        self.pacer.pause();
        self.frames.backlog = Span::ZERO;
        if !playing {
            self.frame = None;
            self.refresh();
        }
    }

    pub(super) fn seek(&mut self, to: Time) {
        self.play(false);
        // The toast was about another point in time.
        self.toast = None;
        let to = to.clamp(self.session().start(), self.session().end());
        self.runs.session_mut().seek(to);
        self.schedule_save();
        self.refresh();
    }

    /// Refreshes the view and the events, and announces any news. Returns whether to render; during playback, most
    /// frames only move the messages.
    pub(super) fn refresh(&mut self) -> bool {
        // During playback, text changes only a few times a second.
        let due = if self.playing { self.throttle.at(dom::now_ms(), self.scene.is_crowded()) } else { Due::ALL };
        self.refresh_due(due)
    }

    /// Refreshes only the parts that are due.
    pub(super) fn refresh_due(&mut self, due: Due) -> bool {
        let Frame { view: before, scene: drawn } = self.scene.frame();
        self.due = due;
        if !self.playing {
            self.scene.refresh(self.runs.session());
        } else if !self.scene.follow(self.runs.session(), self.due) {
            return false;
        }
        let news = self.timeline.refresh(self.runs.session(), self.due);
        // A variation's result can be due even if nothing has changed.
        self.answer();
        self.pending_announcements.extend(news.iter().map(|line| line.sentence.clone()));
        let is_stage_alone = self.playing && self.due.is_none();
        if before == self.scene.last_changed && drawn == self.scene.scene {
            self.schedule_announcement();
            return !is_stage_alone;
        }
        let ended: Vec<String> = self
            .scene
            .live
            .operations
            .iter()
            .filter(|operation| operation.outcome != OutcomeView::Pending && self.asked.contains(&operation.id))
            .filter(|operation| {
                before.operations.iter().any(|old| old.id == operation.id && old.outcome == OutcomeView::Pending)
            })
            .map(|operation| {
                let verb = labels::operation_verb(operation.kind);
                let outcome =
                    labels::outcome(operation, self.session().failure(operation.id), self.session().description());
                format!("{verb} {}: {}.", operation.name, outcome.trim_end_matches('.'))
            })
            .collect();
        let has_toast = !ended.is_empty();
        if let Some(last) = ended.last().cloned() {
            self.pending_announcements.extend(ended);
            // Don't replace an error that the user may not have seen yet.
            if !self.toast.as_ref().is_some_and(|toast| toast.error) {
                self.notify(last, false);
            }
        }
        self.schedule_announcement();
        !(is_stage_alone && !has_toast && self.stage.show(self.scene.frame()))
    }

    /// Schedules a screen reader announcement: about one a second at most, with only the latest sentences.
    pub(super) fn schedule_announcement(&mut self) {
        let extra = self.pending_announcements.len().saturating_sub(3);
        self.pending_announcements.drain(..extra);
        let is_silent = self.pending_announcements.is_empty() && self.announced.is_empty();
        if !is_silent && self.announcement_timer.is_none() {
            let act = self.act.clone();
            self.announcement_timer = Some(Timeout::new(900, move || act.emit(Act::Announce)));
        }
    }

    /// Moves the queued sentences into the live region.
    fn announce(&mut self) {
        self.announcement_timer = None;
        let mut sentences = std::mem::take(&mut self.announced);
        sentences.append(&mut self.pending_announcements);
        self.announcement = sentences.join(" ");
    }

    pub(super) fn apply(&mut self, mut command: Command) {
        if let Command::SetCopies { file, copies, .. } = &command {
            return self.set_copies(command.clone(), file, *copies);
        }
        self.adapt_new_file(&mut command);
        self.give(command, Branches::apply);
    }

    /// Applies a command with the given method of `Branches`, and shows the result.
    pub(super) fn give(
        &mut self,
        command: Command,
        carry_out: fn(&mut Branches, Command) -> Result<Begun, BranchError>,
    ) {
        self.give_with(|runs| carry_out(runs, command).map(|begun| vec![begun]));
    }

    fn give_with(&mut self, carry_out: impl FnOnce(&mut Branches) -> Result<Vec<Begun>, BranchError>) {
        if let Err(error) = self.try_give(carry_out) {
            self.notify(labels::sentence(&error.to_string()), true);
        }
    }

    /// Shows the result of some commands, and leaves a refusal to the caller.
    pub(super) fn try_give(
        &mut self,
        carry_out: impl FnOnce(&mut Branches) -> Result<Vec<Begun>, BranchError>,
    ) -> Result<(), BranchError> {
        let before = self.track_of_current();
        let begun = carry_out(&mut self.runs)?;
        // The error was about an earlier action.
        if self.toast.as_ref().is_some_and(|toast| toast.error) {
            self.toast = None;
        }
        if let Some(branch) = begun.iter().find_map(|one| one.branch) {
            self.forked(branch, before);
        }
        self.asked.extend(begun.iter().filter_map(|one| one.operation));
        self.scene.hurry();
        self.throttle.hurry();
        self.refresh();
        self.changed();
        if begun.iter().any(|one| one.operation.is_some()) && !self.playing {
            self.notify("The run is paused. Play or step to see what happens.".to_owned(), false);
        }
        Ok(())
    }

    fn select(&mut self, server: Option<ServerId>) {
        self.open = server;
        self.inspected = server.or(self.inspected);
    }

    fn hash_changed(&mut self) -> bool {
        let fragment = dom::fragment();
        if self.visit_course(&fragment) {
            return true;
        }
        if route::is_lab(&fragment) {
            return true;
        }
        if let Some(error_message) = route::unknown(&fragment) {
            self.notify(error_message, true);
            return true;
        }
        if fragment == self.session().to_link() {
            return false;
        }
        match Opening::of_link(&fragment) {
            Ok(opening) => {
                self.open_session("the linked run", opening, Self::open_link);
                self.set_trigger(Trigger::Link);
            }
            Err(error) => self.notify(format!("This link can't be opened: {error}."), true),
        }
        true
    }

    fn draft(&self, file: FileId) -> Draft {
        let name = self.scene.live.ledger.rows.iter().find(|row| row.file == file).map(|row| row.name.clone());
        let newest = self
            .scene
            .live
            .servers
            .iter()
            .filter(|server| server.status == ServerStatus::Up)
            .flat_map(|server| &server.copies)
            .filter(|copy| !pieces::is_shard(copy, &self.scene.live))
            .filter(|copy| copy.file == file && copy.content.size_bytes() < 65_536)
            .max_by_key(|copy| copy.version);
        let text = newest.and_then(|copy| String::from_utf8(copy.content.bytes().to_vec()).ok()).unwrap_or_default();
        Draft { name: name.unwrap_or_default(), text, known: true, client: None }
    }

    /// Shows a toast, replacing the previous one.
    pub(super) fn notify(&mut self, text: String, error: bool) {
        self.show_toast(text, error, None, if error { 9_000 } else { 5_000 });
    }

    /// Shows a toast with a button. It stays longer, to leave time to decide.
    pub(super) fn offer(&mut self, text: String, error: bool, label: &str, button: impl Fn() -> Act + 'static) {
        let onclick = self.act.reform(move |_: MouseEvent| button());
        self.show_toast(text, error, Some((label.to_owned(), onclick)), 12_000);
    }

    fn show_toast(&mut self, text: String, error: bool, button: Option<(String, Callback<MouseEvent>)>, stays_ms: u32) {
        let act = self.act.clone();
        let timer = Timeout::new(stays_ms, move || act.emit(Act::DismissToast));
        self.toast = Some(Toast { text, error, button, _timer: timer });
    }
}
