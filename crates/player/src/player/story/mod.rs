//! A run on the stage: told in its author's steps, or by the narrator once the reader takes over.
//!
//! Free play needs neither the stage nor the narrator, so the player reaches this code only through [`Narration`].

mod own_files;
mod report;
mod steps;

use std::sync::Arc;

use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::Command;
use replicarium_scenario::{Scenario, ScenarioError, ScenarioView};
use replicarium_session::Session;
use replicarium_stage::scene::Topology;
use replicarium_table::Table;
use replicarium_table::opening::refusal;
use replicarium_table::opening::with_settings;
use replicarium_table::origin::has_visitors_backup;

use self::own_files::OwnWrite;
use self::report::Drawn;
use super::context::Context;
use super::effect::Report;
use super::message::{Message, Move, RunMessage, StoryMessage};
use super::response::{Outcome, Response};
use super::task::Task;
use crate::action::{Action, new_file};
use crate::history::Judge;
use crate::run::Run;
use crate::settings::{self, Selector};
use crate::source::{Source, varied};
use crate::walkthrough::Walkthrough;

pub(crate) type MakeTable = fn(&Run) -> Table;

#[derive(Clone, Copy)]
pub(crate) struct Narration {
    pub(super) begin: fn(Session, Source, Option<Judge>, Beginning, &mut Context) -> Box<Story>,
    pub(super) rerun: fn(&mut Story, Session, Source, &mut Context),
    update: fn(&mut Story, StoryMessage, &mut Context) -> Outcome,
    update_run: fn(&mut Story, RunMessage, &mut Context) -> Outcome,
    discarded_by: fn(&Story, &Message) -> Vec<String>,
    show_verdicts: fn(&mut Story),
    refresh: fn(&mut Story, Option<MakeTable>, &mut Context),
}

pub(crate) const NARRATION: Narration = Narration {
    begin: Story::begin,
    rerun: Story::rerun,
    update: Story::handle,
    update_run: Story::handle_run,
    discarded_by: Story::find_discarded,
    show_verdicts: |story| story.run.show_verdicts(),
    refresh: Story::report_changes,
};

#[derive(Clone, Copy)]
pub(super) enum Beginning {
    /// The player's own story, at this step or else with the narrator.
    First(Option<usize>),
    /// The same, after a failure.
    Again,
    Failure,
    WithoutSteps,
}

pub(crate) struct Story {
    narration: Narration,
    run: Run,
    /// What *Start over* opens.
    source: Source,
    /// The run that the steps belong to.
    source_of_steps: Source,
    steps: Option<Walkthrough>,
    /// Whether a step has been shown.
    has_begun: bool,
    selectors: Vec<Selector>,
    /// The write of the visitor's own file, with which each replay of an erasure code begins.
    own_file: Option<Action>,
    written: Vec<OwnWrite>,
    /// The visitor's writes in the run that was last sent to the lab's saved runs.
    saved_writes: Vec<Command>,
    /// How long a narrated run that loops has rested at its end.
    rested_ms: f64,
    table: Option<Table>,
    drawn: Option<Drawn>,
}

impl Story {
    pub(crate) fn run(&self) -> &Run {
        &self.run
    }

    pub(crate) fn table(&self) -> Option<&Table> {
        self.table.as_ref()
    }

    pub(crate) fn selectors(&self) -> &[Selector] {
        &self.selectors
    }

    pub(crate) fn is_erasure_coded(&self) -> bool {
        self.run.scene().topology == Topology::Row
    }

    pub(crate) fn has_backup_controls(&self) -> bool {
        self.table.is_some() && has_visitors_backup(self.run.session())
    }

    /// Whether its scenario asks for the table.
    pub(super) fn prefers_table(&self) -> bool {
        self.run.session().presentation().view == Some(ScenarioView::Table)
    }

    pub(super) fn show_verdicts(&mut self) {
        (self.narration.show_verdicts)(self);
    }

    pub(super) fn fits_table(&self) -> bool {
        replicarium_table::has_room(self.run.view())
    }

    pub(super) fn update_run(&mut self, message: RunMessage, context: &mut Context) -> Outcome {
        (self.narration.update_run)(self, message, context)
    }

    pub(super) fn update(&mut self, message: StoryMessage, context: &mut Context) -> Outcome {
        (self.narration.update)(self, message, context)
    }

    /// The visitor's files that would be gone after this message.
    pub(super) fn discarded_by(&self, message: &Message) -> Vec<String> {
        (self.narration.discarded_by)(self, message)
    }

    pub(super) fn refresh(&mut self, make_table: Option<MakeTable>, context: &mut Context) {
        (self.narration.refresh)(self, make_table, context);
    }

    #[allow(clippy::unnecessary_box_returns, reason = "the mode keeps it boxed")]
    fn begin(
        session: Session,
        source: Source,
        judge: Option<Judge>,
        beginning: Beginning,
        context: &mut Context,
    ) -> Box<Self> {
        let mut story = Box::new(Self {
            narration: NARRATION,
            selectors: settings::selectors(session.scenario()),
            run: Run::new(session).judged_by(judge),
            source_of_steps: source.clone(),
            source,
            steps: None,
            has_begun: false,
            own_file: None,
            written: Vec::new(),
            saved_writes: Vec::new(),
            rested_ms: 0.0,
            table: None,
            drawn: None,
        });
        match (beginning, story.open_steps(beginning, context)) {
            (Beginning::First(_), result) => context.report(result.map_or_else(Report::Error, |()| Report::Ready)),
            (_, Err(error)) => context.show_notice(error),
            (_, Ok(())) => {}
        }
        story
    }

    fn rerun(&mut self, session: Session, source: Source, context: &mut Context) {
        self.leave_steps();
        self.source = source;
        self.saved_writes.clear();
        self.selectors = settings::selectors(session.scenario());
        let is_changed = session.scenario() != self.run.session().scenario();
        let next = Run::for_story(session, &self.run);
        self.run = if is_changed { next.after(&self.run) } else { next };
        if let Some(write) = self.own_file.clone()
            && let Err(sentence) = self.act(write, context)
        {
            context.show_notice(sentence);
        }
    }

    fn handle(&mut self, message: StoryMessage, context: &mut Context) -> Outcome {
        match message {
            StoryMessage::Go(to) => self.go(to, context),
            StoryMessage::Key(to) => {
                if self.walkthrough().is_some() {
                    self.go(to, context);
                }
            }
            StoryMessage::SeekTime(micros) => {
                self.go(Move::Leave, context);
                self.run.seek(self.run.session().start() + Span::from_micros(micros));
            }
            StoryMessage::Vary(number) => return self.vary(number, context),
            StoryMessage::Set(values) => {
                context.report(Report::Action("settings", None));
                return self.replay_as(|scenario| with_settings(scenario, &values));
            }
            StoryMessage::WriteTwice => {
                let file = new_file(self.run.view());
                for text in ["Buy milk", "Call Bob"] {
                    self.take_over(Action::WriteFile(file.clone(), Content::new(text.as_bytes())), context)?;
                }
                return Ok(Response::Acted);
            }
        }
        Ok(Response::Nothing)
    }

    fn handle_run(&mut self, message: RunMessage, context: &mut Context) -> Outcome {
        match message {
            RunMessage::Frame(frame_ms) => self.tick(frame_ms, context),
            RunMessage::Play(is_playing) => self.play(is_playing, context),
            RunMessage::Seek(share) => {
                context.playback.is_playing = false;
                self.run.seek_share(share);
            }
            RunMessage::CatchUp => {
                if !self.run.is_caption_current() {
                    self.run.seek(self.run.session().now());
                }
            }
            RunMessage::Captioned(to) => {
                self.run.seek(to);
                self.run.mark_captioned();
            }
            RunMessage::Act(Action::Restore) if self.has_backup_controls() => {
                return Ok(Response::Start(Task::Restore(None)));
            }
            RunMessage::Act(action) => return self.act(action, context),
            RunMessage::Uploaded(upload) if self.is_erasure_coded() => {
                self.own_file = Some(Action::Store(upload.name, upload.content));
                return self.replay_as(settings::emptied);
            }
            RunMessage::Uploaded(upload) => return self.act(Action::Store(upload.name, upload.content), context),
            RunMessage::Undo => {
                self.run.undo();
                context.report(Report::Action("undo", None));
            }
            RunMessage::Redo => {
                self.run.redo();
                context.report(Report::Action("redo", None));
            }
            RunMessage::Replay => {
                context.report(Report::Action("replay", None));
                if self.walkthrough().is_none() {
                    return Ok(self.replay(self.source.clone()));
                }
                self.go(Move::To(0), context);
            }
        }
        Ok(Response::Nothing)
    }

    fn act(&mut self, action: Action, context: &mut Context) -> Outcome {
        self.take_over(action.clone(), context)?;
        self.keep_own_files(action, context);
        Ok(Response::Acted)
    }

    fn take_over(&mut self, action: Action, context: &mut Context) -> Result<(), String> {
        let report = Report::Action(action.name(), action.server());
        self.run.take_over(action).map_err(|error| refusal(&self.run.session().named(error.to_string())))?;
        self.leave_steps();
        context.report(report);
        Ok(())
    }

    fn vary(&mut self, number: Option<usize>, context: &Context) -> Outcome {
        // An earlier variation may have replaced the seed that the figure was given.
        let seed = match context.options.source {
            Source::Scenario(_, seed) => seed,
            Source::Link(_) | Source::Saved(_) => self.run.session().seed(),
        };
        let source = varied(self.run.session().scenario(), number, seed)?;
        Ok(self.replay(source))
    }

    /// Starts over with a changed scenario.
    fn replay_as(&mut self, change: impl FnOnce(&Scenario) -> Result<Scenario, ScenarioError>) -> Outcome {
        let session = self.run.session();
        let scenario = change(session.scenario()).map_err(|error| format!("That isn't possible: {error}"))?;
        let source = Source::Scenario(Arc::new(scenario), session.seed());
        Ok(self.replay(source))
    }

    fn replay(&mut self, source: Source) -> Response {
        self.leave_steps();
        Response::Rerun(source)
    }
}
