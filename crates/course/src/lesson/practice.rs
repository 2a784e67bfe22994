//! A lesson's closing task: the student reaches a goal with a few buttons. It isn't graded.

use replicarium_engine::sim::Time;
use replicarium_scenario::Expectation;
use replicarium_session::{Fulfilment, Session};

use super::goal::GoalResult;
use crate::criteria::check::is_measurement;
use crate::exercise::fact::hold;
use crate::exercise::lesson_plan::{Caption, Goal, Practice, PracticeAction};

/// The maximum number of moves in one attempt.
const MOVES_LIMIT: usize = 30;
/// How many sequences of further moves are tried to show that none of them reaches the goal.
const DEAD_END_LIMIT: usize = 20;

/// A task after some moves.
#[derive(Clone)]
pub struct Played {
    /// The run, at the end of the last move.
    pub session: Session,
    /// When the last move began.
    pub began: Time,
    /// Whether the goal is reached.
    pub is_solved: bool,
    /// What the last move did: the first of the task's captions that applies, or else the action's feedback.
    pub caption: Option<String>,
    /// The goals that have a title, after the last move.
    pub goals: Vec<GoalResult>,
    /// The same goals while that move plays.
    pub pending_goals: Vec<GoalResult>,
    /// How the run misses a condition that has no title.
    pub shortfall: Option<String>,
    /// Whether each goal held at the start, so that the student has to keep it.
    held_at_start: Vec<bool>,
    moves: usize,
}

/// The result of a search for moves that reach the goal.
enum Solution<'a> {
    Found(Vec<&'a PracticeAction>),
    /// Every sequence of moves was tried.
    Impossible,
    Unknown,
}

impl Practice {
    /// The task before any move.
    #[must_use]
    pub fn start(&self) -> Played {
        let session = Session::new(&self.scenario, self.seed);
        Played {
            began: session.now(),
            is_solved: false,
            caption: None,
            goals: self.open_goals(),
            pending_goals: self.open_goals(),
            shortfall: None,
            held_at_start: self.titled_goals.iter().map(|goal| goal.holds_in(&session)).collect(),
            moves: 0,
            session,
        }
    }

    /// The task after one more move.
    ///
    /// # Errors
    /// If the move isn't possible now; the sentence says why.
    pub fn play(&self, before: &Played, action: &PracticeAction) -> Result<Played, String> {
        let (mut session, moves) = match &action.design {
            Some(design) => (Session::new(design, self.seed), 1),
            None => (before.session.clone(), before.moves + 1),
        };
        if moves > MOVES_LIMIT {
            return Err(format!("a task has at most {MOVES_LIMIT} moves, so start over"));
        }
        session.check_room().map_err(|full| full.to_string())?;
        let began = session.now();
        for timed in &action.commands {
            session.advance(began + timed.at.since(Time::ZERO));
            session.apply(timed.command.clone()).map_err(|error| error.to_string())?;
        }
        session.advance(began + action.runs);
        let applies = |caption: &&Caption| {
            caption.after.contains(&action.id) && hold(&session, &caption.when).iter().all(|holds| *holds)
        };
        let caption = self.captions.iter().find(applies).map(|caption| &caption.text).or(action.feedback.as_ref());
        let is_design = action.design.is_some();
        let goals = self.titled_goals.iter().zip(&before.held_at_start);
        Ok(Played {
            is_solved: self.is_met_in(&session),
            caption: caption.cloned(),
            goals: goals.map(|(goal, held)| goal.judge(&session, is_design || *held)).collect(),
            pending_goals: if is_design { self.open_goals() } else { before.goals.clone() },
            shortfall: self.shortfall(&session, is_design),
            held_at_start: before.held_at_start.clone(),
            session,
            began,
            moves,
        })
    }

    fn open_goals(&self) -> Vec<GoalResult> {
        self.titled_goals.iter().map(Goal::open).collect()
    }

    /// In a sequence of moves it reports only figures, because another condition could give the next move away.
    fn shortfall(&self, session: &Session, is_design: bool) -> Option<String> {
        let at = session.now().since(session.start());
        let reported: Vec<Expectation> = self
            .goal
            .iter()
            .filter(|condition| is_design || is_measurement(condition))
            .filter(|condition| self.titled_goals.iter().all(|goal| !goal.conditions.contains(condition)))
            .map(|condition| Expectation { at, because: String::new(), condition: condition.clone() })
            .collect();
        let missed = session.judge(&reported).into_iter().find(|result| result.fulfilment != Fulfilment::Met);
        missed.map(|result| [result.measurement].into_iter().chain(result.goal).collect::<Vec<_>>().join(" "))
    }

    pub(crate) fn is_met_in(&self, session: &Session) -> bool {
        hold(session, &self.goal).iter().all(|holds| *holds)
    }

    /// A shortest sequence of moves that reaches the goal, among the first `limit` sequences.
    #[must_use]
    pub fn solve(&self, limit: usize) -> Option<Vec<&PracticeAction>> {
        if let Solution::Found(moves) = self.search(self.start(), limit) { Some(moves) } else { None }
    }

    /// Whether every sequence of further moves was tried, and none reaches the goal.
    #[must_use]
    pub fn is_dead_end(&self, played: &Played) -> bool {
        // A design starts the run again.
        let can_restart = self.actions.iter().any(|action| action.design.is_some());
        !played.is_solved && !can_restart && matches!(self.search(played.clone(), DEAD_END_LIMIT), Solution::Impossible)
    }

    fn search(&self, from: Played, limit: usize) -> Solution<'_> {
        let mut queue = std::collections::VecDeque::from([(from, Vec::new())]);
        let mut tried = 0;
        while let Some((before, moves)) = queue.pop_front() {
            // A design starts the run again, so it can only be the first move of a shortest solution.
            for action in self.actions.iter().filter(|action| action.design.is_none() || moves.is_empty()) {
                tried += 1;
                if tried > limit {
                    return Solution::Unknown;
                }
                let Ok(played) = self.play(&before, action) else { continue };
                let moves = [moves.as_slice(), &[action]].concat();
                if played.is_solved {
                    return Solution::Found(moves);
                }
                queue.push_back((played, moves));
            }
        }
        Solution::Impossible
    }
}
