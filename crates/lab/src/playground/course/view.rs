//! The course's views.

use replicarium_engine::sim::Time;
use replicarium_player::related::Related;
use replicarium_scenario::TimedCommand;
use replicarium_stage::history;
use yew::prelude::*;

use crate::act::Dialog;
use crate::browser::theme;
use crate::challenge::Challenge;
use crate::course::card::Card;
use crate::course::source::Source;
use crate::course::state::CourseState;
use crate::course::workshop::WorkshopTask;
use crate::course::{assignment, map, steps, unreadable};
use crate::dialogs;
use crate::editor::{Editor, LabRun};
use crate::header::Header;
use crate::lesson::Lesson;
use crate::names;
use crate::playground::Playground;

impl Playground {
    /// The name of the current page, for its tab and the browser's history.
    pub(in crate::playground) fn title(&self) -> String {
        match (&self.course, self.opened()) {
            (_, Some(opened)) => format!("{} · Course", opened.exercise.title),
            (Some(CourseState { workshop: Some(task), .. }), None) => format!("{} · Course", task.title),
            (Some(course), None) => if course.is_writing { "Exercise editor" } else { "Course" }.to_owned(),
            (None, None) => format!("{} · Lab", self.session().scenario().title()),
        }
    }

    /// The map or a workshop task, if it is the current page.
    pub(in crate::playground) fn view_map(&self) -> Option<Html> {
        let course = self.course.as_ref().filter(|course| course.opened.is_none())?;
        let act = &self.act;
        if let Some(task) = &course.workshop {
            let best = course.progress.kept.get(&task.id).and_then(|kept| kept.best.clone());
            let notices: Html = origin(course).into_iter().chain(unreadable::draw(course, act)).collect();
            let position = course.map.as_ref().and_then(|map| steps::position_label(map, &task.id));
            return Some(html! {
                <WorkshopTask key={task.id.clone()} {position} exercise={task.clone()} {best} name={course.progress.name.clone()}
                    next_exercise={course.next_exercise().cloned()} {notices} act={act.clone()} />
            });
        }
        Some(html! {
            <div class="page on-map">
                <div key="header" class="top">
                    <Header key="header" scenario={self.session().scenario().clone()} seed={self.session().seed()} theme={theme::shown()} in_course=true act={act.clone()} />
                    { for unreadable::draw(course, act) }
                </div>
                if course.asks_student {
                    { assignment::form(course.progress.student.as_deref(), act) }
                } else if course.is_writing {
                    <Editor key="editor" lab_run={self.lab_run()} known={known(course)} act={act.clone()} />
                } else {
                    { map::draw(course, act) }
                }
                <div key="waiting" class="waiting">{ self.waiting() }</div>
                <div key="toasts" class="toasts course-toasts">{ self.toast() }</div>
                <div key="spoken" class="visually-hidden" aria-live="polite" data-testid="spoken">{ &self.announcement }</div>
                <div key="dialogs">{ if self.dialog == Some(Dialog::Help) { dialogs::help::draw(None, act) } else { Html::default() } }</div>
            </div>
        })
    }

    /// The bar of the exercise that is open.
    pub(in crate::playground) fn view_steps(&self) -> Html {
        let Some(opened) = self.opened() else { return Html::default() };
        let Some(course) = &self.course else { return Html::default() };
        let map = course.map.as_ref();
        html! {
            <>
                { steps::draw(opened, map.map(|course| &**course), course.source == Source::Draft, course.simple.is_none(), &self.act) }
                { for origin(course) }
                { for assignment::notice(if opened.submitted.is_none() { course.progress.student.as_deref() } else { None }, &self.act) }
                { for unreadable::draw(course, &self.act) }
            </>
        }
    }

    /// The exercise, if one is open in the simple view.
    pub(in crate::playground) fn view_simple(&self) -> Option<Html> {
        let course = self.course.as_ref()?;
        let (opened, attempt) = course.opened.as_ref().zip(course.simple.as_ref())?;
        let next_exercise = course.next_exercise().cloned();
        let measurements = course.measurements;
        let act = self.act.clone();
        let exercise = if opened.exercise.is_challenge() {
            names::set(attempt.names());
            html! {
                <Challenge key="challenge" opened={opened.clone()} attempt={attempt.clone()} name={course.progress.name.clone()} {next_exercise}
                    history={self.view_asked_history()} {measurements} {act} />
            }
        } else {
            let related = if course.source == Source::BuiltIn { Related::of_lesson(&opened.exercise.id) } else { None };
            let is_next = |id: &str| next_exercise.as_ref().is_some_and(|entry| entry.id == id);
            let challenge = opened.exercise.challenge.clone().filter(|id| course.offers(id) && !is_next(id));
            html! { <Lesson key="lesson" opened={opened.clone()} name={course.progress.name.clone()} {challenge} {next_exercise} {related} {measurements} {act} /> }
        };
        Some(html! {
            <div class="page on-lesson">
                <div key="lesson-top" class="top">{ self.view_steps() }</div>
                { exercise }
                <div key="waiting" class="waiting">{ self.waiting() }</div>
                <div key="toasts" class="toasts course-toasts">{ self.toast() }</div>
                <div key="spoken" class="visually-hidden" aria-live="polite" data-testid="spoken">{ &self.announcement }</div>
            </div>
        })
    }

    /// The history that a challenge asks about. The verdict appears once the questions are answered.
    pub(in crate::playground) fn view_asked_history(&self) -> Option<Html> {
        let opened = self.opened()?;
        let picture = opened.history.as_ref()?;
        Some(html! {
            <div key="asked-history" class="asked-history" role="group" aria-label="History" tabindex="0">
                <p data-testid="history-verdict">
                    if opened.is_answered() { { history::verdict(picture) } } else { { "Each bar is one operation, from its request to its answer. Time runs to the right." } }
                </p>
                { history::bars(picture, opened.is_answered(), None) }
            </div>
        })
    }

    /// The current run, as input for the editor.
    fn lab_run(&self) -> LabRun {
        let session = self.session();
        let start = session.start();
        let commands = session.commands().iter().filter(|timed| timed.at <= session.now());
        LabRun {
            scenario: session.scenario().clone(),
            seed: session.seed(),
            commands: commands
                .map(|timed| TimedCommand { at: Time::ZERO + timed.at.since(start.min(timed.at)), ..timed.clone() })
                .collect(),
            now: session.now().since(start.min(session.now())),
        }
    }

    /// The card of the exercise that is open.
    pub(in crate::playground) fn view_exercise(&self) -> Option<Html> {
        let opened = self.opened()?;
        Some(
            html! { <Card key={format!("exercise-{}", opened.exercise.id)} opened={opened.clone()} act={self.act.clone()} /> },
        )
    }
}

fn origin(course: &CourseState) -> Option<Html> {
    let text = format!("This exercise is not part of Replicarium. It comes from {}.", course.source.origin()?);
    Some(html! { <p key="origin" class="origin" data-testid="origin">{ text }</p> })
}

/// The IDs of the course's exercises, which links may refer to.
fn known(course: &CourseState) -> Vec<String> {
    course.map.iter().flat_map(|map| &map.entries).map(|entry| entry.id.clone()).collect()
}
