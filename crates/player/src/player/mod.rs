//! The state of the simple view. It needs no browser: a [`Message`] changes it, and returns [`Effect`]s.
//!
//! Free play, a story and the search are parts with private state. The root says which of them is shown and which
//! dialog is open, and passes each message on.

mod attack;
pub(crate) mod clicks;
pub(crate) mod context;
pub(crate) mod dialog;
pub(crate) mod effect;
pub(crate) mod free_play;
pub(crate) mod message;
pub(crate) mod mode;
mod opener;
mod response;
mod search;
pub(crate) mod story;
mod switch;
pub(crate) mod task;
#[cfg(test)]
mod tests;
mod turn;
mod uploads;

use replicarium_engine::text::listed;
use replicarium_session::Session;
use replicarium_table::backup;
use replicarium_table::grid::request::Request;

use self::context::{Context, Playback};
use self::dialog::{Dialog, Sheet};
use self::effect::{Effect, Report};
use self::message::{FreePlayMessage, Message, RunMessage, SearchMessage, StoryMessage};
use self::mode::Mode;
use self::opener::{Opener, Purpose};
use self::response::{Outcome, Response};
use self::search::Search;
use self::story::{MakeTable, Narration, Story};
use self::task::{Decide, Decision, Task};
use self::turn::Turn;
use crate::action::Action;
use crate::free_play::FreePlay;
use crate::free_play::guide::LaterSteps;
use crate::free_play::saved::{Record, Saved};
use crate::history::Judge;
use crate::options::Options;
use crate::search::attack::{Attacker, BeginAttack};
use crate::source::Source;

/// What the player knows of the browser. Each optional table of functions is None until it has been downloaded.
#[derive(Clone, Copy)]
pub(crate) struct Environment {
    pub(crate) reduces_motion: bool,
    /// Whether a dialog of the page covers the player.
    pub(crate) is_covered: bool,
    /// Begins a slice of time. The result says whether any of it is left.
    pub(crate) time_slice: fn() -> Box<dyn FnMut() -> bool>,
    pub(crate) later_steps: Option<LaterSteps>,
    pub(crate) decide: Option<Decide>,
    pub(crate) begin_attack: Option<BeginAttack>,
    pub(crate) narration: Option<Narration>,
    pub(crate) make_table: Option<MakeTable>,
    pub(crate) judge: Option<Judge>,
}

pub(crate) struct Player {
    context: Context,
    environment: Environment,
    mode: Mode,
    dialog: Option<Dialog>,
    search: Search,
    /// It works for the attack that free play shows.
    attacker: Option<Box<dyn Attacker>>,
    /// The run that will replace the one that is shown.
    opener: Option<Opener>,
    /// What the visitor has asked for, until the part of the program for it has arrived.
    awaited: Option<Task>,
    saved: Saved,
    /// Whether the guide or a narrow page shows its rare controls too.
    shows_all_controls: bool,
    /// Whether the last save of a story's run has succeeded.
    is_story_saved: bool,
}

impl Player {
    /// Its run opens with the first [`Message::Slice`].
    pub(crate) fn new(options: Options, record: Record, environment: Environment) -> Self {
        Self {
            opener: Some(Opener::new(options.source.clone(), Purpose::First { step: options.step, record })),
            context: Context::new(options, environment.reduces_motion),
            environment,
            mode: Mode::Empty,
            dialog: None,
            search: Search::default(),
            attacker: None,
            awaited: None,
            saved: Saved::Everything,
            shows_all_controls: false,
            is_story_saved: false,
        }
    }

    pub(crate) fn options(&self) -> &Options {
        &self.context.options
    }

    pub(crate) fn playback(&self) -> Playback {
        self.context.playback
    }

    pub(crate) fn notice(&self) -> Option<&str> {
        self.context.notice.as_deref()
    }

    pub(crate) fn mode(&self) -> &Mode {
        &self.mode
    }

    pub(crate) fn dialog(&self) -> Option<&Dialog> {
        self.dialog.as_ref()
    }

    pub(crate) fn saved(&self) -> Saved {
        self.saved
    }

    pub(crate) fn shows_all_controls(&self) -> bool {
        self.shows_all_controls
    }

    pub(crate) fn wants_story_table(&self) -> bool {
        let is_wanted = |story: &Story| self.options().table || (story.prefers_table() && !self.options().keeps_stage);
        self.mode.story().is_some_and(|story| is_wanted(story) && story.fits_table())
    }

    pub(crate) fn awaits_narration(&self) -> bool {
        self.environment.narration.is_none() && self.opener.as_ref().is_some_and(Opener::is_open)
    }

    pub(crate) fn awaits_tasks(&self) -> bool {
        self.awaited.is_some() && self.environment.decide.is_none()
    }

    pub(crate) fn awaits_guide(&self) -> bool {
        let is_needed = matches!(self.dialog, Some(Dialog::Sheet(_)))
            || self.mode.table().is_some_and(|table| table.grid.needs_further_views())
            || self.mode.free_play().is_some_and(FreePlay::lacks_later_steps);
        is_needed && self.environment.later_steps.is_none()
    }

    /// Whether it wants the next [`Message::Run(RunMessage::Frame)`].
    pub(crate) fn is_moving(&self) -> bool {
        let moves = self.is_playing() || self.mode.story().is_some_and(Story::is_between_steps);
        moves && self.playback().is_visible && !self.is_covered()
    }

    pub(crate) fn is_playing(&self) -> bool {
        let loops = self.options().loops && self.mode.story().is_some() && !self.mode.can_undo();
        self.playback().is_playing && (loops || !self.mode.is_over())
    }

    pub(crate) fn is_covered(&self) -> bool {
        self.environment.is_covered || self.dialog.is_some()
    }

    /// It takes effect with the next message.
    pub(crate) fn set_environment(&mut self, environment: Environment) {
        self.environment = environment;
        self.context.reduces_motion = environment.reduces_motion;
    }

    pub(crate) fn update(&mut self, message: Message) -> Vec<Effect> {
        if !matches!(message, Message::Run(RunMessage::Frame(_))) {
            self.context.effects.push(Effect::Draw);
        }
        if matches!(
            message,
            Message::Run(RunMessage::Act(_) | RunMessage::Undo | RunMessage::Redo | RunMessage::Play(true))
                | Message::Request(Request::Give(_) | Request::Redesign(_))
                | Message::FreePlay(
                    FreePlayMessage::Follow(_)
                        | FreePlayMessage::Advance
                        | FreePlayMessage::OpenStep(_)
                        | FreePlayMessage::CompareAcks
                )
                | Message::BackUp
        ) {
            self.context.notice = None;
            self.context.idle_ms = 0.0;
        }
        let turn = Turn::begin(&message, &self.mode);
        let outcome = self.ask_or_handle(message);
        self.respond(outcome);
        if let Some(report) = turn.and_then(|turn| turn.finish(&self.mode)) {
            self.context.report(report);
        }
        self.continue_after_download();
        self.assign_attacker();
        self.refresh();
        if let Mode::FreePlay(free_play) = &mut self.mode
            && self.context.effects.iter().any(|effect| matches!(effect, Effect::Draw))
        {
            free_play.announce();
        }
        std::mem::take(&mut self.context.effects)
    }

    fn note_saved_story(&mut self, is_new: bool) {
        self.is_story_saved = true;
        if is_new {
            // An upload may just have caused a notice.
            let earlier = self.context.notice.take().map_or_default(|text| text + " ");
            self.context.show_notice(earlier + "What you wrote is saved in the lab, under “Your runs”.");
        }
    }

    fn ask_or_handle(&mut self, mut message: Message) -> Outcome {
        if let Message::Run(RunMessage::Uploaded(upload)) = &mut message {
            upload.make_name_valid();
            if self.would_overwrite(upload) {
                return Ok(self.ask_to_overwrite(upload.clone()));
            }
        }
        let files = self.discarded_by(&message);
        if files.is_empty() {
            return self.handle(message);
        }
        let sheet = Sheet::Leave { files, is_saved: self.is_story_saved, message: Box::new(message) };
        Ok(Response::Show(Dialog::Sheet(sheet)))
    }

    fn handle_with_notice(&mut self, message: Message) -> Outcome {
        let files = self.discarded_by(&message);
        if !files.is_empty() {
            self.dialog.take_if(|dialog| dialog.ends_with_action());
            self.context.show_notice(format!("This is another run, without what you wrote in {}.", listed(&files)));
        }
        self.handle(message)
    }

    /// The visitor's files that no undo would bring back after this message.
    fn discarded_by(&self, message: &Message) -> Vec<String> {
        let has_way_back = matches!(self.mode, Mode::Failure(_));
        if matches!(message, Message::Search(SearchMessage::LeaveFailure)) && !has_way_back {
            return Vec::new();
        }
        self.mode.story().map_or_default(|story| story.discarded_by(message))
    }

    fn handle(&mut self, message: Message) -> Outcome {
        match message {
            Message::Story(StoryMessage::Key(_)) | Message::Run(RunMessage::Frame(_)) if self.is_covered() => {}
            Message::Run(message) => return self.update_run(message),
            Message::FreePlay(message) => {
                if let Mode::FreePlay(free_play) = &mut self.mode {
                    return free_play::update(free_play, message);
                }
            }
            Message::Story(message) => return self.update_story(message),
            Message::Search(message) => return Ok(self.update_search(message)),
            Message::Scripted(message) => return self.handle_with_notice(*message),
            Message::Slice => {
                self.continue_opening();
                if let Mode::FreePlay(free_play) = &mut self.mode {
                    free_play::pausing_if_fleeting(free_play, &mut self.context, FreePlay::show_verdicts);
                }
                if let Mode::Story(story) | Mode::Failure(story) = &mut self.mode {
                    story.show_verdicts();
                }
                self.continue_attack();
            }
            Message::Refresh => {}
            Message::Visible(is_visible) => self.context.playback.is_visible = is_visible,
            Message::Speed(index) => self.context.set_speed(index),
            Message::Saved(saved) => self.saved = saved,
            Message::StorySaved { is_new } => self.note_saved_story(is_new),
            Message::StoryNotSaved => {
                self.is_story_saved = false;
                self.context.show_notice("Your files could not be saved. They end with their run.".to_owned());
            }
            Message::Notice(text) => self.context.show_notice(text),
            Message::NoticeRead => self.context.notice = None,
            Message::ToggleControls => self.shows_all_controls = !self.shows_all_controls,
            Message::Request(request) => return self.request(request),
            Message::BackUp => return Ok(Response::Start(Task::BackUp)),
            Message::PreviewRestore(file) => {
                // A task waits while a dialog is open.
                self.dialog = None;
                return Ok(Response::Start(Task::PreviewRestore(file)));
            }
            Message::NewFile => return Ok(Response::Show(Dialog::NewFile)),
            Message::Why(file) => return Ok(Response::Show(Dialog::Why(file))),
            Message::Confirm => return self.confirm(),
            Message::KeepBoth => return self.keep_both(),
            Message::Close => self.dialog = None,
            Message::MakeDemo => {
                self.dialog = None;
                self.context.report(Report::MakeDemo);
            }
        }
        Ok(Response::Nothing)
    }

    fn update_run(&mut self, mut message: RunMessage) -> Outcome {
        if let RunMessage::Uploaded(upload) = &mut message
            && let Some(notice) = upload.notice.take()
        {
            self.context.show_notice(notice);
        }
        match &mut self.mode {
            Mode::FreePlay(free_play) => return free_play::update_run(free_play, message, &mut self.context),
            Mode::Story(story) | Mode::Failure(story) => return story.update_run(message, &mut self.context),
            Mode::Empty => match message {
                RunMessage::Play(is_playing) => self.context.playback.set_playing(is_playing),
                RunMessage::Replay => self.context.playback.set_playing(true),
                RunMessage::Uploaded(_) => return Err("The cluster is not ready yet. Add the file again.".to_owned()),
                RunMessage::Frame(_)
                | RunMessage::Seek(_)
                | RunMessage::CatchUp
                | RunMessage::Captioned(_)
                | RunMessage::Act(_)
                | RunMessage::Undo
                | RunMessage::Redo => {}
            },
        }
        Ok(Response::Nothing)
    }

    fn update_story(&mut self, message: StoryMessage) -> Outcome {
        if let Mode::Story(story) | Mode::Failure(story) = &mut self.mode {
            let outcome = story.update(message, &mut self.context);
            if story.walkthrough().is_some() {
                // The reader has returned to the steps, which have their own run.
                self.opener.take_if(|opener| matches!(opener.purpose, Purpose::Rerun));
                self.dialog.take_if(|dialog| matches!(dialog, Dialog::Why(_)));
            }
            return outcome;
        }
        if let StoryMessage::Go(to) = message
            && let Some(Opener { purpose: Purpose::First { step, .. }, .. }) = &mut self.opener
        {
            *step = to.target(*step);
        }
        Ok(Response::Nothing)
    }

    fn update_search(&mut self, message: SearchMessage) -> Response {
        match message {
            SearchMessage::Begin => {
                self.context.report(Report::Action("search", None));
                if let Mode::FreePlay(free_play) = &mut self.mode {
                    free_play.begin_attack(1);
                    return Response::Acted;
                }
                self.dialog = self.mode.session().map(|session| self.search.begin(session));
            }
            SearchMessage::Watch(scenario) => {
                if self.context.options.is_front {
                    self.context.effects.push(Effect::AddHistoryEntry);
                }
                self.open(Opener::new(Source::from_scenario(scenario), Purpose::Failure));
            }
            SearchMessage::Fix => self.dialog = self.search.resume(true),
            SearchMessage::Resume => self.dialog = self.search.resume(false),
            SearchMessage::Adopt(fixed) => {
                self.search.adopt(fixed);
                if let Some(opener) = self.search.fixed_run() {
                    self.open(opener);
                    // The dialog stays, and searches the fixed design.
                    self.dialog = self.search.resume(false);
                    self.context.report(Report::Action("settings", None));
                }
            }
            SearchMessage::LeaveFailure => self.leave_failure(),
        }
        Response::Nothing
    }

    fn respond(&mut self, outcome: Outcome) {
        match outcome {
            Ok(Response::Nothing) => {}
            Ok(Response::Acted) => {
                self.dialog.take_if(|dialog| dialog.ends_with_action());
                self.context.playback.set_playing(true);
            }
            Ok(Response::Show(dialog)) => {
                self.catch_up();
                self.dialog = Some(dialog);
            }
            Ok(Response::Start(task)) => self.awaited = Some(task),
            Ok(Response::Rerun(source)) => self.open(Opener::new(source, Purpose::Rerun)),
            Err(sentence) => {
                self.dialog.take_if(|dialog| dialog.ends_with_action());
                self.context.show_notice(sentence);
            }
        }
    }

    fn catch_up(&mut self) {
        if let Mode::FreePlay(free_play) = &mut self.mode {
            free_play.catch_up();
        }
    }

    fn request(&mut self, request: Request) -> Outcome {
        // The table's buttons act on the real cluster.
        if let Mode::FreePlay(free_play) = &mut self.mode {
            free_play.end_attack();
        }
        self.catch_up();
        if self.mode.table().is_some_and(|table| !table.grid.offers(&request)) {
            return Err(free_play::OUTDATED.to_owned());
        }
        match request {
            Request::Give(command) => self.update_run(RunMessage::Act(Action::Give(command))),
            Request::Explain(sentence) => Err(sentence),
            Request::OpenCopy(server, file) => Ok(Response::Show(Dialog::Copy(server, file))),
            Request::OpenMenu(server) => Ok(Response::Show(Dialog::Menu(server))),
            Request::Redesign(redesign) => {
                // A task waits while a dialog is open.
                self.dialog = None;
                Ok(Response::Start(Task::Redesign(redesign)))
            }
        }
    }

    fn confirm(&mut self) -> Outcome {
        let Some(Dialog::Sheet(sheet)) = self.dialog.take() else { return Ok(Response::Nothing) };
        match sheet {
            Sheet::Restore(preview) => self.carry_out(Decision::Restore(preview)),
            Sheet::Replace(_) => Ok(Response::Start(Task::ReplaceBackup)),
            Sheet::Overwrite(uploads) => self.overwrite(uploads),
            Sheet::Leave { message, .. } => self.handle(*message),
            Sheet::Steps(_) | Sheet::Recap | Sheet::WebsiteRecap(_) => Ok(Response::Nothing),
        }
    }

    /// Continues with whatever has waited for a part of the program.
    fn continue_after_download(&mut self) {
        if self.environment.narration.is_some() && self.opener.as_ref().is_some_and(Opener::is_open) {
            self.continue_opening();
        }
        if let (Some(steps), Mode::FreePlay(free_play)) = (self.environment.later_steps, &mut self.mode) {
            free_play.set_later_steps(steps);
        }
        if let Some(decide) = self.environment.decide
            && !self.is_covered()
            && let Some(session) = self.mode.session()
            && let Some(task) = self.awaited.take()
        {
            let decision = decide(task, session);
            self.catch_up();
            let outcome = decision.and_then(|decision| self.carry_out(decision));
            self.respond(outcome);
        }
    }

    fn carry_out(&mut self, decision: Decision) -> Outcome {
        match (decision, &mut self.mode) {
            (Decision::PlayTrials(trials), Mode::FreePlay(free_play)) => {
                free_play.show_trials(trials);
                Ok(Response::Acted)
            }
            (Decision::PlayAcks(trial), Mode::FreePlay(free_play)) => {
                free_play.show_ack_trial(trial);
                Ok(Response::Acted)
            }
            (Decision::ContinueIn(after), Mode::FreePlay(free_play)) => {
                let before = Box::new(free_play.session().clone());
                free_play.continue_in(Session::clone(&after));
                self.context.report(Report::Fixed { before, after });
                Ok(Response::Acted)
            }
            (Decision::PlayTrials(_) | Decision::PlayAcks(_) | Decision::ContinueIn(_), _) => Ok(Response::Nothing),
            (Decision::Show(sheet), _) => Ok(Response::Show(Dialog::Sheet(sheet))),
            (Decision::BackUp(prepared), Mode::FreePlay(free_play)) => {
                free_play.back_up(*prepared).map(|()| Response::Acted)
            }
            (Decision::BackUp(prepared), _) => {
                self.update_run(RunMessage::Act(Action::Give(backup::snapshot(&prepared))))
            }
            (Decision::Restore(preview), _) => self.update_run(RunMessage::Act(Action::Give(preview.command()))),
        }
    }

    /// Adds the effects that follow from the new state.
    fn refresh(&mut self) {
        let make_table = if self.wants_story_table() { self.environment.make_table } else { None };
        match &mut self.mode {
            Mode::FreePlay(free_play) => {
                let is_link = matches!(self.context.options.source, Source::Link(_));
                self.context.effects.extend(free_play.take_record(is_link).map(Effect::Save));
            }
            Mode::Story(story) | Mode::Failure(story) => story.refresh(make_table, &mut self.context),
            Mode::Empty => {}
        }
    }
}
