//! An exercise's status in words. A tick means full marks that will be handed in.

use replicarium_course::progress::{GradedTry, Standing, Step};
use replicarium_course::{Exercise, Kind};
use replicarium_engine::text::counted;

/// An exercise's status on the map.
pub(super) struct Status {
    pub(super) mark: &'static str,
    pub(super) class: &'static str,
    pub(super) word: String,
}

impl Status {
    pub(super) fn new(standing: &Standing, kind: Kind) -> Self {
        let is_lesson = kind == Kind::Lesson;
        let partly = |word: String| Self { mark: "•", class: "done partly", word };
        let begun = |word: String| Self { mark: "▶", class: "begun", word };
        let finished = if is_lesson { "finished" } else { "solved" };
        match standing.score() {
            Some(score) if score.is_full() => {
                let word = if is_lesson { "finished, full marks" } else { finished };
                Self { mark: "✓", class: "done", word: word.to_owned() }
            }
            Some(score) if is_lesson => partly(format!("finished, {score}")),
            Some(score) if standing.is_done() => partly(format!("solved as practice; your mark is {score}")),
            None if standing.is_done() && standing.best().is_some() => {
                partly(format!("{finished}; open it to see your mark"))
            }
            None if standing.is_done() => partly(format!("{finished}, but your answer is not saved")),
            score => {
                let step = standing.draft().map(|draft| draft.step);
                let tries = counted(standing.tries().into(), "attempt");
                match (step, score.filter(|score| !score.is_zero())) {
                    (Some(step), _) if step != Step::Work => begun(format!("step {}", step.number())),
                    (_, Some(score)) => begun(format!("{tries}, best {score}")),
                    _ if standing.tries() > 0 => begun(tries),
                    (Some(_), None) => begun("started".to_owned()),
                    (None, None) => Self { mark: "", class: "open", word: String::new() },
                }
            }
        }
    }
}

/// How often an exercise's points count, unless that is once.
pub(super) fn weight(weight: u32) -> Option<String> {
    match weight {
        0 => Some("practice only".to_owned()),
        1 => None,
        _ => Some(format!("counts {weight} times")),
    }
}

/// Whether the student's mark is not full, and they have yet to try the exercise's present revision.
pub(super) fn has_new_chance(standing: &Standing, revision: Option<u32>) -> bool {
    let is_earlier = |one: &GradedTry| one.revision().is_some() && one.revision() < revision;
    standing.best().is_some_and(is_earlier) && !standing.has_passed() && standing.answers().all(is_earlier)
}

/// Tells a student whose mark is from an earlier revision that it stands.
pub(super) fn revision_notice(standing: &Standing, exercise: &Exercise) -> Option<String> {
    let is_earlier = |revision: Option<u32>| revision.is_some_and(|revision| revision < exercise.revision);
    let best = standing.best().filter(|best| is_earlier(best.revision()))?;
    let consequence = match best.score() {
        Some(score) if score.is_full() => "Your full marks stand, so you needn't do it again.".to_owned(),
        Some(score) if !score.is_zero() => {
            format!("Your earlier mark of {score} stands, unless you now earn a better one.")
        }
        Some(_) => "A right answer to this version counts.".to_owned(),
        None => "Your earlier answer will still be handed in, and the better mark counts.".to_owned(),
    };
    let is_answered_again = standing.answers().any(|one| one.revision() == Some(exercise.revision));
    let is_news = !is_answered_again || best.score().is_some_and(|score| !score.is_zero());
    is_news.then(|| format!("This exercise has changed since you answered it. {consequence}"))
}
