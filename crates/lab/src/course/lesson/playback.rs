//! A lesson's run: it moves from pause to pause, and then follows the moves of the task. Nothing here depends on the
//! browser.

use replicarium_course::{Attempt, Exercise, GoalResult, GoalState, LessonPlan, Pause, Played, PossibleAnswer};
use replicarium_engine::sim::Span;
use replicarium_player::run::{Hidden, Run};
use replicarium_session::Session;
use replicarium_table::caption::{Caption, Topic};

use crate::course::table_details;

const DEAD_END: &str = "No move can reach the goal from here. Start over.";

pub(super) struct Playback {
    pub(super) plan: LessonPlan,
    pub(super) run: Run,
    /// The pause at which the run waits, or which it approaches.
    pause: usize,
    /// Whether the run is an answer's hypothetical one instead of the lesson's.
    pub(super) is_hypothetical: bool,
    /// The task so far, and the action that was chosen last.
    played: Option<(Played, Option<usize>)>,
    /// The short names of the moves that led there.
    pub(super) moves: Vec<String>,
    /// Where the last move waits for the student, until they have gone on.
    move_pause: Option<Pause>,
    /// Why the last action of the task wasn't possible.
    refusal: Option<String>,
    /// The feedback on the move after which no other could reach the goal.
    dead_end: Option<String>,
}

/// The task's feedback after a move.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Solved(String),
    /// The design misses the goal, or a move has broken a part of it.
    Failed(String),
    NotYet(String),
}

impl Outcome {
    pub(super) fn verdict(&self) -> &'static str {
        match self {
            Self::Solved(_) => "Solved.",
            Self::Failed(_) => "Not solved.",
            Self::NotYet(_) => "Not solved yet.",
        }
    }

    pub(super) fn reason(&self) -> &str {
        let (Self::Solved(reason) | Self::Failed(reason) | Self::NotYet(reason)) = self;
        reason
    }
}

fn run_of(plan: &LessonPlan, session: Session) -> Run {
    let details = plan.details;
    Run::without(session, Hidden { captions: plan.has_captions, roles: details.hides_roles, acks: details.hides_acks })
        .with_history(details.shows_history)
        .with_table(details.shows_table)
        .with_table_details(table_details(details))
}

impl Playback {
    /// The run at the point where the student makes a prediction.
    pub(super) fn new(exercise: &Exercise) -> Self {
        // The exercise was read from the same text a moment ago.
        let plan = exercise.plan.clone();
        let mut session = Session::new(&exercise.scenario, exercise.seed);
        session.advance(session.start() + plan.starts_at);
        let mut end = session.clone();
        end.advance(end.start() + plan.pauses.last().map_or_default(|pause| pause.at));
        let run = run_of(&plan, session).with_plan(None, &end);
        Self {
            plan,
            run,
            pause: 0,
            is_hypothetical: false,
            played: None,
            moves: Vec::new(),
            move_pause: None,
            refusal: None,
            dead_end: None,
        }
    }

    /// The time of the last pause.
    pub(super) fn end(&self) -> Span {
        self.plan.pauses.last().map_or_default(|pause| pause.at)
    }

    /// The pause at which the run waits.
    pub(super) fn pause(&self) -> Option<&Pause> {
        if self.run.is_moving() { None } else { self.plan.pauses.get(self.pause) }
    }

    pub(super) fn is_at_last_pause(&self) -> bool {
        !self.run.is_moving() && self.pause + 1 >= self.plan.pauses.len()
    }

    /// Starts moving to the current pause.
    pub(super) fn approach(&mut self) {
        if let Some(pause) = self.plan.pauses.get(self.pause) {
            self.run.play_to(self.run.session().start() + pause.stops_at());
        }
    }

    /// Leaves the pause at which the run waits.
    pub(super) fn proceed(&mut self) {
        if self.is_at_last_pause() {
            return;
        }
        let Some(pause) = self.pause() else { return };
        // The click causes the failure at once.
        let at = self.run.session().start() + pause.at;
        self.run.seek(at);
        self.pause += 1;
        self.approach();
    }

    /// Shows a moment of the lesson's own run.
    pub(super) fn review(&mut self, exercise: &Exercise, at: Span) {
        if self.is_hypothetical || self.played.is_some() {
            *self = Self::new(exercise);
        }
        self.run.seek(self.run.session().start() + at);
    }

    /// Shows a moment of the run in which an answer is judged.
    pub(super) fn show_evidence(&mut self, exercise: &Exercise, answer: Option<&PossibleAnswer>, at: Span) {
        let hypothetical = answer.filter(|answer| !answer.overrides.is_empty() || !answer.commands.is_empty());
        let Some((answer, Ok(scenario))) = hypothetical.map(|answer| (answer, exercise.varied(&answer.overrides)))
        else {
            return self.review(exercise, at);
        };
        self.run = run_of(&self.plan, Attempt::run(&scenario, exercise.seed, &answer.commands).at(at));
        self.is_hypothetical = true;
    }

    /// The author's caption for the present moment of the lesson's run.
    pub(super) fn reviewed_caption(&self) -> &str {
        let passed = self.plan.pauses.iter().rfind(|pause| pause.stops_at() <= self.run.clock());
        // A pause's text no longer holds after its action.
        passed.filter(|pause| pause.action.is_none()).map_or("", |pause| &pause.text)
    }

    /// Starts the task, if there is one.
    pub(super) fn start_task(&mut self) {
        let Some(practice) = &self.plan.practice else { return };
        let played = practice.start();
        self.run = run_of(&self.plan, played.session.clone());
        self.played = Some((played, None));
        self.moves.clear();
        self.move_pause = None;
        self.refusal = None;
        self.dead_end = None;
    }

    /// Starts the task, and goes to the end of these earlier moves.
    pub(super) fn resume_task(&mut self, moves: &[String]) {
        self.start_task();
        for id in moves {
            let mut actions = self.plan.practice.iter().flat_map(|practice| &practice.actions);
            let Some(index) = actions.position(|action| action.id == *id) else { break };
            self.act(index);
        }
        self.resume_move();
        self.run.arrive();
    }

    /// Makes a move of the task. A move that is still being shown counts as complete.
    pub(super) fn act(&mut self, index: usize) {
        let (Some(practice), Some((before, _))) = (&self.plan.practice, &self.played) else { return };
        let Some(action) = practice.actions.get(index) else { return };
        match practice.play(before, action) {
            Ok(played) => {
                if self.dead_end.is_none() && practice.is_dead_end(&played) {
                    self.dead_end = Some(played.caption.clone().unwrap_or_else(|| DEAD_END.to_owned()));
                }
                let mut session = played.session.clone();
                session.seek(played.began);
                let title = action.design.is_some().then_some(action.label.as_str());
                let run = run_of(&self.plan, session).with_plan(title, &played.session);
                let is_another_design = action.design.is_some() && self.chosen() != Some(index);
                self.run = if is_another_design { run.after(&self.run) } else { run };
                let pause = action.pause.as_ref().map(|pause| played.began + pause.stops_at());
                self.run.play_to(pause.unwrap_or(played.session.now()));
                self.played = Some((played, Some(index)));
                // A design starts the run again.
                if action.design.is_some() {
                    self.moves.clear();
                }
                self.moves.push(action.id.clone());
                self.move_pause.clone_from(&action.pause);
                if !self.plan.details.hides_roles {
                    self.run.narrate_briefly();
                }
                self.refusal = None;
            }
            Err(error) => {
                self.refusal = Some(format!("That isn't possible now: {error}."));
                self.run.arrive();
            }
        }
    }

    /// The pause at which a move waits for the student.
    pub(super) fn move_pause(&self) -> Option<&Pause> {
        self.move_pause.as_ref().filter(|_| !self.run.is_moving())
    }

    /// Gives the command that the move waits for, and plays the rest.
    pub(super) fn resume_move(&mut self) {
        let (Some(pause), Some((played, _))) = (self.move_pause.take(), &self.played) else { return };
        self.run.seek(played.began + pause.at);
        self.run.play_to(played.session.now());
    }

    fn is_move_shown(&self) -> bool {
        !self.run.is_moving() && self.move_pause.is_none()
    }

    /// The task's goals. A move changes their marks once it has been shown.
    pub(super) fn goals(&self) -> &[GoalResult] {
        match &self.played {
            Some((played, _)) if !self.is_move_shown() => &played.pending_goals,
            Some((played, _)) => &played.goals,
            None => &[],
        }
    }

    /// The index of the action that was chosen last.
    pub(super) fn chosen(&self) -> Option<usize> {
        self.played.as_ref()?.1
    }

    /// What is happening in the last move.
    pub(super) fn narration(&self) -> Option<Caption> {
        let action = self.plan.practice.as_ref()?.actions.get(self.chosen()?)?;
        if let Some(label) = self.move_pause().and_then(|pause| pause.action.as_ref()) {
            return Some(Caption::plain(
                Topic::Opening,
                &format!("You chose “{}”. Now press “{label}”.", action.label),
            ));
        }
        let caption = self.run.caption();
        let (played, _) = self.played.as_ref()?;
        let is_about_move = caption.topic != Topic::Opening && self.run.captioned_at() >= played.began;
        // The narrator speaks of primaries and replicas, which the first lessons have not introduced.
        if self.plan.details.hides_roles || !is_about_move || self.run.is_steady() {
            return Some(Caption::plain(Topic::Opening, &format!("You chose “{}”.", action.label)));
        }
        Some(caption.clone())
    }

    /// What the last move achieved, once it has been shown.
    pub(super) fn outcome(&self) -> Option<Outcome> {
        if let Some(dead_end) = self.dead_end.as_ref().filter(|_| self.is_move_shown()) {
            return Some(Outcome::Failed(dead_end.clone()));
        }
        if let Some(refusal) = &self.refusal {
            return Some(Outcome::NotYet(refusal.clone()));
        }
        if !self.is_move_shown() {
            return None;
        }
        let (practice, (played, last)) = self.plan.practice.as_ref().zip(self.played.as_ref())?;
        if played.is_solved {
            return Some(Outcome::Solved(practice.success.clone()));
        }
        let action = practice.actions.get((*last)?)?;
        let sentences: Vec<&str> = played.caption.iter().chain(&played.shortfall).map(String::as_str).collect();
        let reason = if sentences.is_empty() { self.narration()?.text() } else { sentences.join(" ") };
        let has_failed = action.design.is_some() || played.goals.iter().any(|goal| goal.state == GoalState::Missed);
        Some(if has_failed { Outcome::Failed(reason) } else { Outcome::NotYet(reason) })
    }
}

#[cfg(test)]
mod tests {
    use replicarium_course::{BUILT_IN, Kind};

    use replicarium_engine::sim::Time;

    use super::*;
    use crate::course::task_moves;

    const FRAME_MS: f64 = 20.0;

    fn lessons() -> Vec<Exercise> {
        let all = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).unwrap());
        all.filter(|exercise| exercise.kind == Kind::Lesson).collect()
    }

    /// Plays until the run waits; returns how long that takes, in seconds.
    fn watch(playback: &mut Playback) -> f64 {
        let mut seconds = 0.0;
        while playback.run.is_moving() {
            playback.run.approach(FRAME_MS);
            seconds += FRAME_MS / 1_000.0;
            assert!(seconds < 300.0, "it never pauses");
        }
        seconds
    }

    #[test]
    fn every_fault_of_a_lesson_waits_for_the_student() {
        for lesson in lessons() {
            let mut playback = Playback::new(&lesson);
            let mut caused = Vec::new();
            let mut seconds = 0.0;
            playback.approach();
            loop {
                seconds += watch(&mut playback);
                let pause = playback.pause().unwrap().clone();
                assert_eq!(playback.run.clock(), pause.stops_at(), "{}", lesson.id);
                caused.extend(pause.commands);
                if playback.is_at_last_pause() {
                    break;
                }
                playback.proceed();
            }
            let during = lesson.scenario.plan.iter().filter(|timed| {
                (Time::ZERO + playback.plan.starts_at..=Time::ZERO + playback.end()).contains(&timed.at)
            });
            for timed in during.filter(|timed| timed.command.is_fault() && timed.at > Time::ZERO) {
                assert!(caused.contains(&timed.command), "{}: {timed:?} happens by itself", lesson.id);
            }
            assert!(!caused.is_empty() && seconds < 60.0, "{}: {seconds} s of watching", lesson.id);
        }
    }

    #[test]
    fn every_task_is_solved_by_its_solution_and_the_stage_shows_the_same_run_also_after_a_reload() {
        for lesson in lessons() {
            let mut playback = Playback::new(&lesson);
            let practice = playback.plan.practice.clone().unwrap_or_else(|| panic!("{} has no task", lesson.id));
            playback.start_task();
            for action in practice.solve(1_000).unwrap() {
                assert!(!matches!(playback.outcome(), Some(Outcome::Solved(_))), "{}", lesson.id);
                playback.act(practice.actions.iter().position(|one| one.id == action.id).unwrap());
                let before_pause = watch(&mut playback);
                assert_eq!(playback.outcome().is_none(), action.pause.is_some(), "{}", lesson.id);
                playback.resume_move();
                assert!(before_pause + watch(&mut playback) < 60.0, "{}: {} takes too long", lesson.id, action.id);
            }
            assert_eq!(playback.outcome(), Some(Outcome::Solved(practice.success.clone())), "{}", lesson.id);
            let mut reloaded = Playback::new(&lesson);
            reloaded.resume_task(&task_moves::read(&task_moves::attempt(&lesson, &playback.moves).unwrap()));
            assert_eq!((reloaded.goals(), reloaded.outcome()), (playback.goals(), playback.outcome()), "{}", lesson.id);
            assert_eq!(reloaded.run.clock(), playback.run.clock(), "{}", lesson.id);
            assert_eq!(playback.run.session().trace_hash(), playback.played.unwrap().0.session.trace_hash());
        }
    }

    #[test]
    fn a_numeric_goal_shows_its_measured_figure() {
        let mut playback = Playback::new(&lessons().into_iter().find(|lesson| lesson.id == "the-ack").unwrap());
        playback.start_task();
        playback.act(0);
        assert!(playback.goals().iter().all(|goal| goal.state == GoalState::Open && goal.latency.is_none()));
        watch(&mut playback);
        let [goal] = playback.goals() else { panic!("the task has one goal") };
        assert_eq!(goal.state, GoalState::Missed);
        assert_eq!(goal.latency.unwrap().as_micros() / 1_000, 400);
        assert!(matches!(playback.outcome(), Some(Outcome::Failed(_))));
    }

    /// The feedback after these moves in a lesson's task.
    fn outcome_after(id: &str, moves: &[&str]) -> Outcome {
        let mut playback = Playback::new(&lessons().into_iter().find(|lesson| lesson.id == id).unwrap());
        playback.resume_task(&moves.iter().map(|&id| id.to_owned()).collect::<Vec<_>>());
        playback.outcome().unwrap()
    }

    #[test]
    fn a_task_that_can_no_longer_be_solved_keeps_its_advice_to_start_over() {
        let failed = outcome_after("single-points", &["crash-s2"]);
        assert!(matches!(&failed, Outcome::Failed(reason) if reason.contains("Start over")), "{failed:?}");
        assert_eq!(outcome_after("single-points", &["crash-s2", "crash-s1"]), failed);
        assert!(matches!(outcome_after("single-points", &["crash-s1"]), Outcome::NotYet(_)));
    }

    #[test]
    fn a_promotion_is_blamed_for_a_loss_only_if_it_lost_the_write() {
        let reports_loss = |moves: &[&str]| outcome_after("primary-and-replicas", moves).reason().contains("lost");
        assert!(reports_loss(&["write", "promote-s3"]));
        assert!(!reports_loss(&["promote-s3"]) && !reports_loss(&["promote-s2"]));
    }

    #[test]
    fn a_move_is_narrated_slowly_enough_to_read() {
        let mut playback = Playback::new(&lessons().into_iter().find(|lesson| lesson.id == "repair").unwrap());
        playback.start_task();
        playback.act(1);
        let mut frames = Vec::new();
        while playback.run.is_moving() {
            frames.push((playback.run.captioned_at(), playback.narration().unwrap().text()));
            playback.run.approach(FRAME_MS);
        }
        for beat in frames.chunk_by(|one, next| one.0 == next.0) {
            assert!(beat.len() >= 50, "{:?} flashes", beat[0]);
        }
        // The table shows the photo's primary, and S2 has no copy.
        let says = |words| frames.iter().any(|(_, text)| text.contains(words));
        assert!(says("S3 takes over") && !says("S2 takes over"));
    }

    #[test]
    fn a_lesson_without_pauses_waits_before_its_faults_and_is_narrated() {
        let (_, text) =
            replicarium_course::EARLIER_REVISIONS.iter().find(|(name, _)| name.ends_with("/one-copy")).unwrap();
        let mut playback = Playback::new(&Exercise::parse("one-copy.toml", text).unwrap());
        playback.approach();
        watch(&mut playback);
        assert_eq!(playback.pause().unwrap().action.as_deref(), Some("Kill S1"));
        playback.proceed();
        assert!(playback.run.caption().text().starts_with("S1 is gone."), "{:?}", playback.run.caption());
    }
}
