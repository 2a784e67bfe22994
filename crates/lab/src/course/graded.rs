//! Shows the grade of an attempt.

use replicarium_course::progress::Score;
use replicarium_course::{CriterionGrade, Entry, Grade, Kind};
use yew::prelude::*;

use crate::act::Act;
use crate::course::CourseAct;
use crate::course::opened::Opened;
use crate::course::{address, assignment, hand_in, next_exercise_label};
use crate::markdown::{markdown, plain};

/// The grade, or the grading progress. `takeaway` replaces the author's explanation, and `review` shows the run that
/// misses a criterion.
pub(crate) fn draw(
    opened: &Opened,
    name: Option<&str>,
    next_exercise: Option<&Entry>,
    takeaway: Option<Html>,
    review: &Callback<String>,
    act: &Callback<Act>,
) -> Html {
    let emit = |make: fn() -> CourseAct| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Course(make())))
    };
    if let Some((done, total)) = opened.graded {
        return html! {
            <div class="grading" data-testid="grading">
                <label>{ "Running your attempt…" }<progress aria-hidden="true" max={total.to_string()} value={done.to_string()}></progress></label>
                // Answers count once they are locked in, so cancelling would only lose their grade.
                if !opened.exercise.kind.is_of_questions() || opened.submitted.is_some() {
                    <button data-testid="grading-stop" onclick={emit(|| CourseAct::StopGrading)}>{ "Cancel" }</button>
                }
            </div>
        };
    }
    let Some(grade) = &opened.grade else {
        let best = opened.best_score().filter(|best| !best.is_zero());
        return best.map_or_else(
            || streak_progress(opened, act),
            |best| {
                html! { <p class="quiet-note" data-testid="best">{ format!("Your best result: {best}.") }</p> }
            },
        );
    };
    let is_right = is_right(grade);
    let is_solved = grade.passed || (is_right && opened.is_solved_as_practice());
    let exercise = &opened.exercise;
    // The streak's progress replaces the note on the streak, which comes last.
    let notes = &grade.notes[..grade.notes.len().saturating_sub(usize::from(opened.open_streak().is_some()))];
    let can_vary =
        opened.counting.next_seed.is_some() || (assignment::key().is_none() && exercise.another(0).is_some());
    let explanation = exercise.explain.as_ref().or(exercise.teacher.as_ref().map(|teacher| &teacher.teaches));
    let takeaway =
        takeaway.or_else(|| Some(html! { <div key="teaches" data-testid="teaches">{ markdown(explanation?) }</div> }));
    html! {
        <section class={classes!("grade", if is_right { "passed" } else { "missed" })} aria-label="Your result" data-testid="grade" data-passed={grade.passed.to_string()}>
            <h2 key="score" tabindex="-1">{ opened.headline(grade) }</h2>
            <div key="standing">{ streak_progress(opened, act) }</div>
            if let Some(refusal) = &grade.refusal {
                <p key="refusal" class="refusal" data-testid="refusal">{ refusal }</p>
            }
            <ul key="criteria">
                if grade.refusal.is_none() {
                    // The verdict on each question is already shown with its answer.
                    { for grade.criteria.iter().filter(|one| !opened.verdicts.contains_key(&one.id)).map(|one| criterion(one, grade, opened, review)) }
                }
            </ul>
            { for notes.iter().enumerate().map(|(index, note)| html! { <p key={index} class="quiet-note">{ note }</p> }) }
            if is_solved && opened.explains_answers() && let Some(takeaway) = takeaway {
                { takeaway }
            }
            if is_solved && opened.submitted.is_none() {
                { for next_exercise.map(|entry| next(entry, "next")) }
            }
            if opened.submitted.is_none() {
            <div key="ways" class="button-row">
                { hand_in::one_exercise(opened, name, act) }
                if opened.open_streak().is_none() && can_vary {
                    <button key="variant" data-testid="variant" onclick={emit(|| CourseAct::Variant)}>{ "Another variant" }</button>
                }
            </div>
            }
        </section>
    }
}

/// A criterion's result: one reason if it calls for one, and everything else behind it.
fn criterion(one: &CriterionGrade, grade: &Grade, opened: &Opened, review: &Callback<String>) -> Html {
    let is_withheld = one.passed && one.score < one.maximum && opened.counting.needed.is_none();
    let reason = one.finding.headline_text();
    let details = one.finding.details_text();
    // Without a cause, the advice is what the student can learn from.
    let shows_advice = !one.passed && one.finding.is_only_measured() && !one.feedback.is_empty();
    let (class, mark, reason, details) = match one.passed {
        true if is_withheld => ("met withheld", "– ", one.feedback.clone(), [reason, details]),
        true if opened.exercise.kind == Kind::Build => ("met", "✓ ", String::new(), [reason, details]),
        true => ("met", "✓ ", reason, [details, one.feedback.clone()]),
        false if reason.is_empty() => ("unmet", "✕ ", one.feedback.clone(), Default::default()),
        false if shows_advice => ("unmet", "✕ ", reason, [details, String::new()]),
        false => ("unmet", "✕ ", reason, [details, one.feedback.clone()]),
    };
    let details = details.join(" ");
    html! {
        <li key={one.id.clone()} {class}>
            <b key="title">{ mark }{ plain(&one.title) }</b>
            if grade.passed || opened.counting.needed.is_none() {
                <span key="points" class="points">{ format!("{} of {}", one.score, one.maximum) }</span>
            }
            if !reason.is_empty() { <p key="found">{ plain(&reason) }</p> }
            if shows_advice { <p key="advice" class="quiet-note">{ plain(&one.feedback) }</p> }
            if opened.counterexamples.contains_key(&one.id) {
                { counterexample(&one.id, &one.title, review) }
            }
            if !details.trim().is_empty() {
                <details key="details">
                    <summary aria-description={one.title.clone()}>{ "Details" }</summary>
                    <p class="quiet-note">{ plain(details.trim()) }</p>
                </details>
            }
        </li>
    }
}

/// The link to the next exercise.
fn next(entry: &Entry, class: &'static str) -> Html {
    html! { <a key="onward" class={classes!("button", class)} data-testid="onward" href={address(Some(&entry.id))}>{ next_exercise_label(entry) }</a> }
}

/// The button that shows a criterion's counterexample.
fn counterexample(id: &str, title: &str, review: &Callback<String>) -> Html {
    let shown = id.to_owned();
    let onclick = review.reform(move |_: MouseEvent| shown.clone());
    html! { <button key="show" aria-description={title.to_owned()} data-testid={format!("show-{id}")} {onclick}>{ "Show me the run" }</button> }
}

/// Whether every answer is right, or every criterion met.
fn is_right(grade: &Grade) -> bool {
    grade.criteria.iter().all(|one| one.passed)
}

/// The progress of the streak, whether this attempt counts, and a button for the next variant that counts.
fn streak_progress(opened: &Opened, act: &Callback<Act>) -> Html {
    let counting = &opened.counting;
    let onclick = act.reform(|_: MouseEvent| Act::Course(CourseAct::Variant));
    let can_continue = opened.grade.is_some() || counting.is_practice;
    let streak = opened.open_streak().map(|(length, needed)| {
        let is_miss = opened.grade.as_ref().is_some_and(|grade| !counting.is_practice && !is_right(grade));
        let count = counting.count;
        let progress = if count >= needed {
            "You have solved it as practice.".to_owned()
        } else if count > length {
            format!("{count} of {needed} variants right.")
        } else {
            format!("{length} of {needed} variants right in a row.")
        };
        let advice = match is_miss {
            true if counting.forgives_slips => {
                "A wrong answer takes back one variant in practice. Your streak for points starts again.".to_owned()
            }
            true => "A wrong answer starts the count again.".to_owned(),
            false if count >= needed => format!("Points to hand in take {needed} in a row, and you have {length}."),
            false if count > length => {
                format!("That count is for practice. Points take {needed} in a row, and you have {length}.")
            }
            false => "The points count once all are right.".to_owned(),
        };
        html! { <p key="streak" data-testid="streak"><b>{ progress }</b>{ " " }{ advice }</p> }
    });
    let remark = match counting.needed {
        Some(_) if opened.submitted.is_some() => {
            Some("This is the submission's last variant. The grade command also checks its streak.")
        }
        _ if !counting.is_practice || counting.is_solved_without_streak => None,
        None => Some("This try is practice. Only your first answer counts."),
        Some(_) if streak.is_some() => Some("This try is practice, and doesn't count toward your streak."),
        Some(_) => Some("This try is practice. You have solved the challenge, and your submission keeps that result."),
    };
    html! {
        <>
            if let Some(remark) = remark {
                <p key="practice" class="quiet-note" data-testid="practice">{ remark }</p>
            }
            if let Some(streak) = streak {
                { streak }
                if can_continue {
                    <button key="variant" class="next" data-testid="variant" {onclick}>{ "Next variant" }</button>
                }
            }
        </>
    }
}

impl Opened {
    /// The length of the student's streak and the length needed, until the challenge is solved.
    pub(super) fn open_streak(&self) -> Option<(u32, u32)> {
        if self.submitted.is_some() || self.counting.is_solved_without_streak {
            return None;
        }
        let needed = self.counting.needed?;
        Some((self.counting.length, needed)).filter(|(length, needed)| length < needed)
    }

    /// Whether the student has the count of a streak despite a slip.
    fn is_solved_as_practice(&self) -> bool {
        self.open_streak().is_some_and(|(_, needed)| self.counting.count >= needed)
    }

    /// The student's best score in a build or break challenge.
    fn best_score(&self) -> Option<Score> {
        self.standing.score().filter(|_| !self.exercise.kind.is_of_questions() && self.submitted.is_none())
    }

    /// The result of a try, in a few words.
    pub(crate) fn headline(&self, grade: &Grade) -> String {
        let verdict = if is_right(grade) { "Correct" } else { "Not correct" };
        match self.open_streak() {
            Some(_) if self.is_solved_as_practice() && !self.counting.is_practice => "Solved as practice".to_owned(),
            Some((length, needed)) if self.counting.count > length && !self.counting.is_practice => {
                format!("{verdict}: {} of {needed}", self.counting.count)
            }
            Some((length, needed)) if !self.counting.is_practice => format!("{verdict}: {length} of {needed} in a row"),
            _ if self.counting.is_practice && !self.counting.is_solved_without_streak => {
                format!("{verdict}, as practice")
            }
            _ if self.counting.needed.is_some() && self.submitted.is_some() => format!("{verdict} on this variant"),
            _ => {
                let points = if grade.maximum == 1 { "point" } else { "points" };
                let score = format!("{} of {} {points}", grade.score, grade.maximum);
                match self.best_score().filter(|best| best.share() > Score::from_grade(grade).share()) {
                    Some(best) if best.is_full() => format!("Solved earlier. This try: {score}"),
                    Some(best) => format!("Best so far: {best}. This try: {score}"),
                    None if grade.passed => format!("Solved: {score}"),
                    None if self.exercise.kind.is_of_questions() => format!("Not solved: {score}"),
                    None => format!("Not solved yet: {score}"),
                }
            }
        }
    }
}
