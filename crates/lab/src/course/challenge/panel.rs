//! The panel beside a challenge's stage: the task, the allowed controls and the result.

use replicarium_course::Kind;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_scenario::shown_span;
use replicarium_session::command_label;
use yew::prelude::*;

use super::moves::{Choice, Counter, Moves, Verb};
use super::{Challenge, Message, Props, TargetMenu, placement, takeaway};
use crate::act::course::ExerciseAct;
use crate::course::card::{self, button};
use crate::course::{CourseAct, ask, graded, hand_in, task};
use crate::policy::control::Control;
use crate::policy::rows::{Setting, ZONES};
use crate::{labels, names};

/// The most settings that are all shown. A longer list is collapsed to its first few.
const SETTINGS_LIMIT: usize = 5;
const FIRST_SETTINGS: usize = 3;

pub(super) struct Panel<'a> {
    pub(super) challenge: &'a Challenge,
    pub(super) props: &'a Props,
    pub(super) send: &'a Callback<Message>,
}

impl Panel<'_> {
    pub(super) fn draw(&self) -> Html {
        let Props { opened, act, .. } = self.props;
        let exercise = &opened.exercise;
        let is_quiz = !exercise.questions.is_empty();
        let is_ungraded = opened.grade.is_none() && opened.graded.is_none();
        names::shown(html! {
            <section class="lesson-panel" aria-label="Challenge">
                <h1 tabindex="-1">{ &exercise.title }</h1>
                <div class="lesson-body" role="group" tabindex="-1" aria-label="Task" data-testid="step-body">
                    <div key="task" class="challenge-column">
                        <div key="submitted">{ for opened.submitted.iter().map(|submission| card::submitted(submission, act)) }</div>
                        { task::draw(&exercise.text) }
                        <div key="work" class="challenge-work">if !is_quiz { { self.work() } }</div>
                    </div>
                    <div key="result" class="challenge-column challenge-result">
                        <div key="asked" class="challenge-work">
                            if is_quiz { { self.questions() } } else if is_ungraded { <div class="goals"><h2>{ "Goals" }</h2>{ card::criteria(opened) }</div> }
                        </div>
                        <div key="grade">{ self.grade() }</div>
                        <div key="earlier" class="button-row">if is_ungraded { { self.earlier_submission() } }</div>
                        <div key="hints">{ card::hints(opened, act) }</div>
                    </div>
                    { self.footer() }
                </div>
            </section>
        })
    }

    /// A mark from an earlier try or revision can be handed in without another try.
    fn earlier_submission(&self) -> Html {
        let Props { opened, name, act, .. } = self.props;
        let standing = &opened.standing;
        let has_mark = standing.is_done() || standing.score().is_some_and(|score| !score.is_zero());
        if opened.submitted.is_some() || !has_mark || standing.answers().next().is_none() {
            return Html::default();
        }
        hand_in::one_exercise(opened, name.as_deref(), act)
    }

    fn own_button(&self, label: &str, test: &str, class: &'static str, message: Message) -> Html {
        let onclick = self.send.reform(move |_| message.clone());
        html! { <button key={test} {class} data-testid={test.to_owned()} {onclick}>{ label }</button> }
    }

    fn questions(&self) -> Html {
        let Props { opened, act, .. } = self.props;
        let question = |question: &replicarium_course::Question| {
            let id = question.id.clone();
            if opened.is_answered() {
                ask::verdict(question, opened, &self.send.reform(move |at| Message::See(id.clone(), at)))
            } else {
                ask::form(question, opened, "Lock in", self.send.reform(move |_| Message::PickNow(id.clone())), act)
            }
        };
        // One question at a time.
        let open = opened.exercise.questions.iter().position(|question| !opened.answers.contains_key(&question.id));
        opened.exercise.questions.iter().take(open.map_or(usize::MAX, |open| open + 1)).map(question).collect()
    }

    fn work(&self) -> Html {
        let opened = &self.props.opened;
        let design = &self.challenge.design;
        let moves = self.challenge.moves(opened);
        let mut elsewhere = design.only_in_lab(&opened.exercise);
        elsewhere.extend(moves.iter().flat_map(Moves::only_in_lab));
        html! {
            <>
                <div key="settings" class="challenge-settings">{ self.settings() }</div>
                <div key="moves">{ for moves.map(|moves| self.moves(&moves)) }</div>
                if !elsewhere.is_empty() {
                    <p key="elsewhere" class="quiet-note">{ format!("Solve it in the lab to use these too: {}.", elsewhere.join(", ")) }</p>
                }
            </>
        }
    }

    fn settings(&self) -> Html {
        let design = &self.challenge.design;
        let change = self.send.reform(|(key, value)| Message::Change(key, value));
        let control = |setting: &Setting| {
            if setting.key == ZONES && !design.zones.is_empty() && self.props.opened.submitted.is_none() {
                return placement::draw(design, setting, &change);
            }
            html! {
                <Control key={setting.key.clone()} setting={setting.clone()} pending={design.pending(&setting.key).cloned()}
                    is_locked={self.props.opened.submitted.is_some()} change={change.clone()} />
            }
        };
        let count = design.settings.len();
        let (first, rest) = design.settings.split_at(if count > SETTINGS_LIMIT { FIRST_SETTINGS } else { count });
        html! {
            <>
                <div key="first">{ for first.iter().map(control) }</div>
                if !rest.is_empty() {
                    <details key="rest"><summary>{ format!("{} more settings", rest.len()) }</summary>{ for rest.iter().map(control) }</details>
                }
            </>
        }
    }

    fn moves(&self, moves: &Moves<'_>) -> Html {
        let menu = self.challenge.menu.as_ref();
        let verb = |verb: Verb| {
            let is_open =
                moves.only_command(verb).is_none().then(|| menu.is_some_and(|menu| menu.verb == verb).to_string());
            html! {
                <button key={verb.name} aria-expanded={is_open} data-testid={format!("move-{}", verb.name)}
                    onclick={self.send.reform(move |_| Message::Verb(verb))}>{ verb.label }</button>
            }
        };
        let targets = menu.map(|TargetMenu { verb, picked }| {
            let targets = moves.targets(*verb, picked);
            let choice = |(label, choice): (String, Choice)| {
                let is_pressed = match &choice {
                    Choice::Pick(node) if verb.name == "partition" => Some(picked.contains(node).to_string()),
                    _ => None,
                };
                let class = matches!(choice, Choice::Give(Command::Partition { .. })).then_some("next");
                let onclick = self.send.reform(move |_| Message::Choose(choice.clone()));
                html! { <button key={label.clone()} {class} aria-pressed={is_pressed} {onclick}>{ &label }</button> }
            };
            html! {
                <div key="targets" class="challenge-targets" role="group" aria-label={targets.prompt.clone()} data-testid="targets">
                    <p key="prompt">{ &targets.prompt }</p>
                    { for targets.choices.into_iter().map(choice) }
                </div>
            }
        });
        html! {
            <>
                <div key="counters">{ for moves.counters().into_iter().map(|counter| self.counter(counter)) }</div>
                <div key="verbs" class="challenge-verbs" data-testid="moves">{ for moves.panel_verbs().into_iter().map(verb) }</div>
                { for targets }
                { self.given(moves) }
            </>
        }
    }

    fn counter(&self, Counter { file, wanted, fewer, more }: Counter) -> Html {
        let button = |sign: &'static str, label: &str, command: Option<Command>| {
            let is_disabled = command.is_none().then_some("true");
            let onclick =
                command.map(|command| self.send.reform(move |_| Message::Choose(Choice::Give(command.clone()))));
            html! {
                <button aria-label={format!("{label} copies of {file}")} aria-disabled={is_disabled} data-testid={format!("{label}-{file}")} {onclick}>{ sign }</button>
            }
        };
        html! {
            <div key={file.clone()} class="challenge-counter">
                <span>{ "Copies of " }<b dir="auto">{ file.clone() }</b></span>
                <div class="table-count">
                    { button("−", "fewer", fewer) }
                    <b data-testid={format!("wanted-{file}")}>{ wanted }</b>
                    { button("+", "more", more) }
                </div>
            </div>
        }
    }

    /// The student's commands, and what is left of the limits.
    fn given(&self, moves: &Moves<'_>) -> Html {
        let exercise = moves.exercise;
        let session = moves.playback.session();
        let given = moves.playback.given();
        let limits = exercise.limits;
        let faults = given.iter().filter(|timed| timed.command.is_fault()).count();
        let used = [("Faults", faults, limits.faults), ("Commands", given.len(), limits.commands)];
        let mut notes = Vec::new();
        for (name, count, limit) in used {
            if exercise.kind != Kind::Build
                && let Some(limit @ 1..) = limit
            {
                notes.push(format!("{name}: {count} of {limit}."));
            }
        }
        notes.extend(limits.time.map(|time| format!("Act by {}.", shown_span(time))));
        if moves.is_testing {
            notes.push("Your test is not submitted.".to_owned());
        }
        let can_count = moves.counters().iter().any(|counter| counter.fewer.is_some() || counter.more.is_some());
        if moves.verbs().is_empty() && !can_count && moves.only_in_lab().is_empty() {
            notes.push("No more commands are possible here. Go back or undo to give another.".to_owned());
        }
        let line = |(index, timed): (usize, &replicarium_scenario::TimedCommand)| {
            let at: Time = timed.at;
            let at = shown_span(Span::from_millis(at.since(session.start()).as_micros() / 1_000));
            html! {
                <li key={index} class={(index >= given.len()).then_some("later")}>
                    <span>{ at }</span>{ labels::sentence(&command_label(&timed.command)) }
                </li>
            }
        };
        html! {
            <div key="given" class="challenge-given">
                <p class="quiet-note" data-testid="allowance">{ notes.join(" ") }</p>
                if !session.commands().is_empty() {
                    <ol aria-label="Your commands" data-testid="given">{ for session.commands().iter().enumerate().map(line) }</ol>
                    { UndoStep::Undo.button(None, Some(self.send.reform(|_| Message::Undo))) }
                }
            </div>
        }
    }

    fn grade(&self) -> Html {
        let Props { opened, name, next_exercise, act, .. } = self.props;
        let is_outdated = opened.grade.is_some() && !opened.is_unchanged_since_submission(self.challenge.own.session());
        let exercise = &opened.exercise;
        let takeaway =
            exercise.questions.is_empty().then(|| takeaway::draw(self.challenge.takeaway.as_ref(), exercise));
        html! {
            <div class={is_outdated.then_some("outdated")}>
                if is_outdated {
                    <p key="outdated" class="quiet-note" data-testid="outdated">{ "You have changed your attempt since this result." }</p>
                }
                <div key="grade">{ graded::draw(opened, name.as_deref(), next_exercise.as_ref(), takeaway, &self.send.reform(Message::Review), act) }</div>
            </div>
        }
    }

    /// The main buttons, which stay in sight.
    fn footer(&self) -> Html {
        let Props { opened, act, .. } = self.props;
        let challenge = self.challenge;
        let exercise = &opened.exercise;
        if !exercise.questions.is_empty() || opened.submitted.is_some() {
            return html! { <div key="way" /> };
        }
        let session = challenge.own.session();
        let is_changed = !session.commands().is_empty() || session.scenario().overrides != exercise.scenario.overrides;
        let is_graded = opened.grade.is_some() && opened.is_unchanged_since_submission(session);
        let is_grading = opened.graded.is_some();
        // A review hides the commands, but not the settings.
        let has_only_settings = exercise.kind == Kind::Build && exercise.allowed.commands.is_empty();
        let is_reviewed = challenge.review.is_some() && !has_only_settings;
        let test = if challenge.is_testing && challenge.review.is_none() { "End my test" } else { "Break it myself" };
        html! {
            <div key="way" class="lesson-way">
                if let Some(conflict) = &challenge.design.conflict {
                    <p key="conflict" class="refusal" role="alert" data-testid="conflict">{ conflict }</p>
                } else if is_grading {
                    // It stays, so that it keeps the focus.
                    <button key="hand-in" aria-disabled="true">{ "Submit" }</button>
                } else if is_reviewed {
                    { self.own_button("Back to your run", "aside-end", if opened.grade.as_ref().is_some_and(|grade| grade.passed) { "" } else { "next" }, Message::EndReview) }
                } else {
                    { button("Submit", "hand-in", if is_graded { "" } else { "next" }, || CourseAct::Exercise(ExerciseAct::Submit), act) }
                }
                if exercise.kind == Kind::Build && challenge.design.conflict.is_none() && !is_grading {
                    { self.own_button(test, "test-design", "", Message::ToggleTest) }
                }
                if (is_changed || challenge.design.conflict.is_some()) && !is_grading {
                    { button("Start over", "again", "is-quiet", || CourseAct::Exercise(ExerciseAct::Again), act) }
                }
            </div>
        }
    }
}
