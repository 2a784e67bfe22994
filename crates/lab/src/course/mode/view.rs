//! The course's views.

use replicarium_course::Exercise;
use replicarium_course::progress::Standing;
use replicarium_player::parts::Part;
use replicarium_player::related::Related;
use replicarium_session::Session;
use replicarium_stage::history;
use yew::prelude::*;

use super::grading::GRADER;
use super::state::CourseState;
use super::{CourseMode, map, unreadable};
use crate::act::{Act, ImportAct};
use crate::browser::files;
use crate::course::card::Card;
use crate::course::challenge::{self, Challenge};
use crate::course::lesson::Lesson;
use crate::course::source::Source;
use crate::course::workshop::WorkshopTask;
use crate::course::{CourseAct, assignment, status, steps};
use crate::editor::{self, Editor, LabRun};
use crate::names;
use crate::parts::{self, part};

type DrawChallenge = fn(challenge::Props) -> Html;
type DrawEditor = fn(editor::Props) -> Html;

part!(pub(super) CHALLENGE: DrawChallenge in grading = |props| html! { <Challenge key="challenge" ..props /> });
part!(EDITOR: DrawEditor in editor = |props| html! { <Editor key="editor" ..props /> });

impl CourseMode {
    /// The name of the current page, for its tab and the browser's history.
    pub(crate) fn title(&self) -> Option<String> {
        let course = self.state.as_ref()?;
        Some(match course.open_exercise() {
            Some(exercise) => format!("{} · Course", exercise.title),
            None if course.shows_editor => "Exercise editor".to_owned(),
            None => "Course".to_owned(),
        })
    }

    /// The whole page, if a workshop task is open.
    pub(crate) fn view_workshop(&self, act: &Callback<Act>) -> Option<Html> {
        let course = self.state.as_ref()?;
        let task = course.workshop.as_ref()?;
        let standing = course.standing(&task.id);
        let assignment = assignment::notice(standing.learner(), act);
        let notices = [origin(course), assignment, revised(&standing, task), unreadable::draw(course, act)];
        let notices: Html = notices.into_iter().flatten().collect();
        let position = course.map.as_ref().and_then(|map| steps::position_label(map, &task.id));
        Some(html! {
                        <WorkshopTask key={task.id.clone()} {position} exercise={task.clone()} {standing} name={course.name()}
                            drafts_scope={course.source.drafts_scope()} drafts_student={course.drafts_student()} next_exercise={course.next_exercise().cloned()} {notices} act={act.clone()} />
        })
    }

    /// The map, the editor or the form for the student ID, unless an exercise is open.
    pub(crate) fn view_map(&self, session: &Session, act: &Callback<Act>) -> Option<Html> {
        let course = self.state.as_ref().filter(|course| course.opened.is_none())?;
        Some(html! {
            if course.asks_student {
                { assignment::form(course.progress.student(), act) }
            } else if course.shows_editor {
                if let Some(draw) = EDITOR.get() {
                    { draw(editor::Props { lab_run: LabRun::new(session), known: known(course), act: act.clone() }) }
                } else {
                    { wait_for(&EDITOR, act) }
                }
            } else {
                { map::draw(course, act) }
            }
        })
    }

    /// The bar above the map and the editor, beside the site's header.
    pub(crate) fn view_map_bar(&self, act: &Callback<Act>) -> Html {
        let shows_editor = self.state.as_ref().is_some_and(|course| course.shows_editor);
        html! {
            <section class="lesson-head" aria-label="Toolbar">
                <span>{ if shows_editor { "Exercise editor" } else { "Course" } }</span>
                <button data-testid="course-leave" onclick={act.reform(|_| Act::Course(CourseAct::Leave))}>{ "Open the lab" }</button>
                // The shortcut for opening a file clicks it.
                <input id="scenario-file" class="hidden" type="file" tabindex="-1" aria-label="Choose a submission" data-testid="scenario-file"
                    onchange={files::on_chosen(act, |list| Act::Import(ImportAct::ScenarioChosen(list)))} />
            </section>
        }
    }

    pub(crate) fn view_unreadable(&self, act: &Callback<Act>) -> Option<Html> {
        unreadable::draw(self.state.as_ref()?, act)
    }

    /// The bar of the exercise that is open, or the way back to the editor.
    pub(crate) fn view_steps(&self, act: &Callback<Act>) -> Html {
        if self.is_editor_waiting && !self.is_open() {
            return editor::way_back();
        }
        let Some(opened) = self.opened() else { return Html::default() };
        let Some(course) = &self.state else { return Html::default() };
        let map = course.map.as_ref();
        let is_own = opened.submitted.is_none();
        html! {
            <>
                { steps::draw(opened, map.map(|course| &**course), course.source == Source::Draft, course.simple_run.is_none(), act) }
                { for origin(course) }
                { for is_own.then(|| assignment::notice(opened.standing.learner(), act)).flatten() }
                { for is_own.then(|| revised(&opened.standing, &opened.exercise)).flatten() }
                { for unreadable::draw(course, act) }
            </>
        }
    }

    /// The exercise, if one is open in the simple view.
    pub(crate) fn view_simple(&self, act: &Callback<Act>) -> Option<Html> {
        let course = self.state.as_ref()?;
        let (opened, attempt) = course.opened.as_ref().zip(course.simple_run.as_ref())?;
        let next_exercise = course.next_exercise().cloned();
        let measurements = course.measurements;
        let act = act.clone();
        let exercise = if opened.exercise.is_challenge() {
            names::set(attempt.names());
            let Some(draw) = CHALLENGE.get() else { return Some(wait_for(&CHALLENGE, &act)) };
            draw(challenge::Props {
                opened: opened.clone(),
                attempt: attempt.clone(),
                name: course.name(),
                next_exercise,
                history: self.view_asked_history(),
                measurements,
                act,
            })
        } else {
            let related =
                if course.source == Source::BuiltIn { Related::for_lesson(&opened.exercise.id) } else { None };
            let is_next = |id: &str| next_exercise.as_ref().is_some_and(|entry| entry.id == id);
            let challenge = opened.exercise.challenge.clone().filter(|id| course.offers(id) && !is_next(id));
            html! { <Lesson key="lesson" opened={opened.clone()} name={course.name()} {challenge} {next_exercise} {related} {measurements} {act} /> }
        };
        Some(exercise)
    }

    /// The download of the grader, in place of a step that needs it.
    pub(crate) fn view_awaited_grader(&self, act: &Callback<Act>) -> Option<Html> {
        let needs_grader = self.opened()?.needs_grader();
        let loaded = act.reform(|()| Act::Course(CourseAct::GraderLoaded));
        (needs_grader && GRADER.get().is_none()).then(|| parts::wait_in_page(&GRADER, loaded))
    }

    /// The history that a challenge asks about. The verdict appears once the questions are answered.
    pub(crate) fn view_asked_history(&self) -> Option<Html> {
        let opened = self.opened()?;
        let picture = opened.history.as_ref()?;
        Some(html! {
            <div key="asked-history" class="asked-history" role="group" aria-label="History" tabindex="0">
                <p data-testid="history-verdict">
                    if opened.shows_answers() { { history::verdict(picture) } } else { { "Each bar is one operation, from its request to its answer. Time runs to the right." } }
                </p>
                { history::bars(picture, opened.shows_answers(), None) }
            </div>
        })
    }

    /// The card of the exercise that is open.
    pub(crate) fn view_exercise(&self, act: &Callback<Act>) -> Option<Html> {
        let opened = self.opened()?;
        Some(
            html! { <Card key={format!("exercise-{}", opened.exercise.id)} opened={opened.clone()} act={act.clone()} /> },
        )
    }
}

fn wait_for<T: Copy>(part: &'static Part<T>, act: &Callback<Act>) -> Html {
    parts::wait_in_page(part, act.reform(|()| Act::Measure))
}

fn origin(course: &CourseState) -> Option<Html> {
    let text = format!("This exercise is not part of Replicarium. It comes from {}.", course.source.origin()?);
    Some(html! { <p key="origin" class="origin" data-testid="origin">{ text }</p> })
}

fn revised(standing: &Standing, exercise: &Exercise) -> Option<Html> {
    let text = status::revision_notice(standing, exercise)?;
    Some(html! { <p key="revised" class="origin" role="note" data-testid="revised">{ text }</p> })
}

/// The IDs of the course's exercises, which links may refer to.
fn known(course: &CourseState) -> Vec<String> {
    course.map.iter().flat_map(|map| &map.entries).map(|entry| entry.id.clone()).collect()
}
