//! Starts and closes an exercise. Its cluster is set up in the background, in slices.

use std::sync::Arc;

use replicarium_consistency::picture::{Picture, View};
use replicarium_course::progress::Draft;
use replicarium_course::{Attempt, Deciding, Exercise, Submission};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_player::history::labelled_history;
use replicarium_scenario::Scenario;
use replicarium_session::{Opening, Session};

use super::state::{CourseState, StartingExercise};
use crate::act::course::ExerciseAct;
use crate::act::{Act, PlaybackAct, Tab};
use crate::browser::{dom, embedding};
use crate::course::CourseAct;
use crate::course::opened::Opened;
use crate::effect::{Effect, Effects, Notification, Toast, Trigger};
use crate::labels::Shared;

/// The initial state of an exercise.
pub(super) enum InitialState {
    /// A new attempt.
    Fresh,
    /// The saved progress.
    Saved,
    /// The attempt from before a restart.
    Discarded(Box<Draft>),
    /// A submission from a file.
    Submitted(Box<Submission>),
}

impl CourseState {
    pub(super) fn begin_exercise(&mut self, exercise: Exercise, initial: InitialState, out: &mut Effects) {
        let mut opened = Opened::new(exercise);
        if opened.exercise.is_challenge() {
            opened.history = history(&opened.exercise).map(Shared::new);
        }
        let standing = self.progress.standing(&self.stored_learner(), &opened.exercise.id);
        let mut attempt = None;
        match (initial, standing.draft()) {
            (InitialState::Submitted(submission), _) => {
                attempt = Some(Submission::clone(&submission));
                opened.review(*submission);
            }
            (InitialState::Saved, Some(draft)) => {
                opened.restore(draft);
                attempt = Submission::read("attempt.toml", &draft.attempt).ok();
            }
            (InitialState::Discarded(draft), _) => {
                opened.restore(&draft);
                attempt = Submission::read("attempt.toml", &draft.attempt).ok();
            }
            (InitialState::Saved, None) | (InitialState::Fresh, _) => {}
        }
        opened.generation = self.progress.generation();
        opened.set_standing(standing);
        let (opening, last_command) = resume(&opened, attempt);
        out.open(&opened.exercise.title, opening, |run, out| {
            out.send(Act::Course(CourseAct::RunOpened(Box::new(run.session))));
        });
        out.push(Effect::SetTrigger(Trigger::Exercise));
        self.starting = Some(StartingExercise { opened, last_command });
    }

    pub(super) fn run_opened(&mut self, session: Box<Session>, out: &mut Effects) {
        let Some(StartingExercise { opened, last_command }) = self.starting.take() else { return };
        self.grading = None;
        self.deciding = Deciding::default();
        self.opened = Some(opened);
        self.workshop = None;
        out.push(Effect::BeginAttempt { session, last_command });
        out.send(Act::ShowTab(Tab::Ledger));
        out.send(Act::Playback(PlaybackAct::ResetSpeed));
        out.pause();
        out.later(Act::Measure);
        out.send(Act::Course(CourseAct::AttemptBegun));
    }

    pub(super) fn attempt_begun(&mut self, session: &Session, out: &mut Effects) {
        let Some(exercise) = self.opened.as_ref().map(|opened| opened.exercise.clone()) else { return };
        self.hand_over(session);
        if self.opened.as_ref().is_some_and(|opened| opened.submitted.is_none()) {
            self.change_progress(|progress, learner, now| progress.open(learner, &exercise, now));
        }
        self.decide_slice(out);
        self.grade_again(session, out);
        self.save_draft(session);
        embedding::emit("replicarium-opened", &exercise.id);
        // The heading is read as it gets the focus, and the scenario's own name would only confuse.
        out.notify(Notification::ClearAnnouncements);
        out.focus("[data-testid='exercise'] h1");
        out.dom(show_from_the_top);
        if let Some(draft) = self.discarded.take() {
            let resume = move || ExerciseAct::Resume(exercise.id.clone(), Box::new(draft.clone()));
            let toast = Toast::info("The challenge has restarted.");
            out.offer(toast, "Undo", move || Act::Course(CourseAct::Exercise(resume())));
        }
    }

    pub(super) fn close_exercise(&mut self, session: &Session, out: &mut Effects) {
        self.save_draft(session);
        self.close_without_saving(out);
    }

    pub(super) fn close_without_saving(&mut self, out: &mut Effects) {
        self.opened = None;
        self.workshop = None;
        self.grading = None;
        self.simple_run = None;
        self.report_to_platform();
        out.push(Effect::EndAttempt);
    }
}

/// Opens the exercise's cluster at its starting time and replays the earlier attempt as far as possible. The last
/// command is returned separately, so that the caller can apply it as an action that can be undone.
fn resume(opened: &Opened, attempt: Option<Submission>) -> (Opening, Option<Command>) {
    let exercise = &opened.exercise;
    let starts_at = opened.asks_at();
    let Some(mut submission) = attempt.filter(|one| one.seed == exercise.seed) else {
        let opening = starts_at.map_or_else(
            || Opening::new(&exercise.scenario, exercise.seed),
            |until| Opening::like_until(&exercise.scenario, exercise.seed, Vec::new(), until),
        );
        return (opening, None);
    };
    let own = &exercise.scenario;
    let all = own.overrides.iter().chain(&submission.overrides).cloned().collect::<Vec<_>>();
    let scenario = Scenario::parse_with(&own.file_name(), &own.source, &all).map_or_else(|_| Arc::clone(own), Arc::new);
    // Commands after the end don't count, and could be years away.
    submission.commands.retain(|timed| timed.at.since(Time::ZERO) <= own.until);
    submission.commands.sort_by_key(|timed| timed.at);
    let last = submission.commands.pop();
    let until = last.as_ref().map(|timed| timed.at.since(Time::ZERO)).max(starts_at).unwrap_or(Span::ZERO);
    let opening = Opening::like_until(&scenario, exercise.seed, submission.commands, until);
    (opening, last.map(|timed| timed.command))
}

/// The history of an exercise's whole run, if the exercise shows it.
fn history(exercise: &Exercise) -> Option<Picture> {
    if !exercise.plan.details.shows_history || !exercise.kind.is_of_questions() {
        return None;
    }
    let session = Attempt::run(&exercise.scenario, exercise.seed, &[]).session;
    let judged = labelled_history(&session, &session.view());
    Some(Picture::new(&judged.history, judged.report.worst_key()?, &View::default()))
}

/// Scrolls to the top of the exercise, once it is drawn. On a phone the page itself scrolls.
fn show_from_the_top() {
    gloo::timers::callback::Timeout::new(0, || {
        for scroller in ["main.exercising", "html", ".exercise, .lesson-panel"] {
            dom::scroll_to_top(scroller);
        }
    })
    .forget();
}
