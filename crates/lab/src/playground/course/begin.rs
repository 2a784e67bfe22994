//! Starts an exercise. Its cluster is set up in the background, in slices.

use std::sync::Arc;

use replicarium_course::{Deciding, Exercise, Kind, Submission};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::{Branches, Opening, Session};

use super::show_from_the_top;
use crate::act::{Act, Tab};
use crate::browser::{dom, embedding};
use crate::course::assignment;
use crate::course::opened::Opened;
use crate::course::state::CourseState;
use crate::labels::{self, Shared};
use crate::playground::opening::Trigger;
use crate::playground::{Playground, history};
use crate::time::speed::DEFAULT_SPEED;

/// The initial state of an exercise.
pub(super) enum InitialState {
    /// A new attempt.
    Fresh,
    /// The saved progress.
    Saved,
    /// A submission from a file.
    Submitted(Submission),
}

impl Playground {
    /// Opens an exercise.
    pub(super) fn begin_exercise(&mut self, exercise: Exercise, initial: InitialState) {
        let Some(course) = &self.course else { return };
        let mut opened = Opened::new(exercise);
        if opened.exercise.is_challenge() {
            opened.history = history::of_exercise(&opened.exercise).map(Shared::new);
        }
        let kept = course.progress.kept.get(&opened.exercise.id);
        let mut attempt = None;
        match (initial, kept) {
            (InitialState::Submitted(submission), _) => {
                attempt = Some(submission.clone());
                opened.review(submission);
            }
            (InitialState::Saved, Some(kept)) => {
                opened.restore(kept);
                attempt = Submission::read("attempt.toml", &kept.attempt).ok();
            }
            (InitialState::Fresh, Some(kept)) => opened.follow(kept),
            (InitialState::Saved | InitialState::Fresh, None) => {}
        }
        opened.resume_streak(kept, assignment::assigned(&opened.exercise, course.progress.student.as_deref()));
        let (opening, last) = resume(&opened, attempt);
        let title = opened.exercise.title.clone();
        self.open_session(&title, opening, move |page, session| page.show_exercise(opened, session, last));
        self.set_trigger(Trigger::Exercise);
    }

    fn show_exercise(&mut self, opened: Opened, session: Session, last: Option<Command>) {
        let Some(course) = &mut self.course else { return };
        let id = opened.exercise.id.clone();
        let title = opened.exercise.title.clone();
        let is_another =
            course.progress.last.replace(id.clone()).is_some_and(|last| last != id) && opened.submitted.is_none();
        if opened.exercise.kind == Kind::Lesson {
            course.lesson = Some(id.clone());
        }
        course.grading = None;
        course.deciding = Deciding::default();
        course.opened = Some(opened);
        course.workshop = None;
        if self.suspended.is_none() {
            self.save_now();
            self.suspended = Some(std::mem::replace(&mut self.runs, Branches::new(session, "your attempt")));
        } else {
            self.runs = Branches::new(session, "your attempt");
        }
        if let Some(command) = last {
            // A command that fails now also failed originally.
            self.runs.apply(command).ok();
        }
        self.hand_over();
        self.summaries = crate::playground::BranchSummaries::default();
        self.close_overlays();
        self.tab = Tab::Ledger;
        self.reset_views();
        self.speed = DEFAULT_SPEED;
        self.play(false);
        self.later(Act::Measure);
        if is_another && self.unsaved_attempt().is_none() {
            // The work is saved already, but not which exercise was opened last.
            self.with_course(CourseState::store);
        }
        self.save_course();
        self.decide_further();
        self.grade_again();
        embedding::emit("replicarium-opened", &id);
        self.announce_text(&labels::sentence(&title));
        dom::focus_later("[data-testid='exercise'] h1".to_owned());
        show_from_the_top();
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
