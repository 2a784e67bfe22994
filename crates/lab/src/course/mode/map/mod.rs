//! The course map: one path through the lessons and challenges, with the student's progress.

mod chapter;
mod picture;
mod storage;

use replicarium_course::{Course, Entry, Kind};
use replicarium_engine::text::counted;
use yew::prelude::*;

use super::state::CourseState;
use crate::act::load_error::LoadError;
use crate::act::{Act, ImportAct};
use crate::browser::{dom, files};
use crate::course::source::{self, Source};
use crate::course::status::Status;
use crate::course::{CourseAct, address, hand_in, path};
use crate::editor;

pub(super) fn draw(state: &CourseState, act: &Callback<Act>) -> Html {
    let Some(course) = &state.map else {
        let status = state.error.as_ref().map_or("Loading the course…", |failed| failed.message.as_str());
        return html! {
            <main key="map" class="course">
                <div class="loading" role="status" data-testid="course-waiting"><p class={state.error.as_ref().map(|_| "alarm")}>{ status }</p>if let Some(failed) = &state.error { { retry(failed) }{ built_in(state, act) } }</div>
            </main>
        };
    };
    let next = next_entry(state, course);
    let learner = state.learner();
    html! {
        <main key="map" class="course" data-testid="course">
            <div key="path" class="path">
                <div key="head" class="path-head">
                    <div key="title"><h1 tabindex="-1">{ &course.title }</h1><p>{ about(course) }</p></div>
                    { continue_link(next, state) }
                </div>
                if state.loading_id.is_some() {
                    <p key="awaited" role="status" class="origin in-sight">{ "Loading the exercise…" }</p>
                }
                if let Some(failed) = &state.error {
                    <p key="failed" role="alert" class="alarm in-sight">{ &failed.message }{ " " }{ retry(failed) }{ built_in(state, act) }</p>
                }
                if let Some(origin) = state.source.origin() {
                    <p key="origin" class="origin" data-testid="origin">{ "This course is not part of Replicarium. It comes from " }<b>{ origin }</b>{ ". " }{ built_in(state, act) }</p>
                }
                <div key="assignment">{ hand_in::under_assignment(course, &state.progress, &learner, act) }</div>
                <div key="chapters">{ chapter::all(course, next, state) }</div>
                { storage::draw(state, act) }
                if !source::is_course_site() { { for_teachers(act) } }
            </div>
            <div key="foot" class="course-foot">
                { count(course, state) }
                { hand_in::whole_course(course, &state.progress, &learner, act) }
            </div>
        </main>
    }
}

/// The link back to the built-in course.
fn built_in(state: &CourseState, act: &Callback<Act>) -> Html {
    if source::asked().is_some() {
        return html! { <a key="built-in" data-testid="built-in" href={source::without_course()}>{ "Open the built-in course" }</a> };
    }
    if state.source == Source::BuiltIn {
        return Html::default();
    }
    let act = act.clone();
    let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Course(CourseAct::OpenBuiltIn)));
    html! { <button key="built-in" class="is-quiet" data-testid="built-in" {onclick}>{ "Open the built-in course" }</button> }
}

/// After a failed download, the address still names what the student wanted.
fn retry(failure: &LoadError) -> Html {
    if !failure.can_retry {
        return Html::default();
    }
    let onclick = |_: MouseEvent| drop(dom::window().map(|window| window.location().reload()));
    html! { <button key="retry" data-testid="course-retry" {onclick}>{ "Try again" }</button> }
}

/// The links for writing an exercise and opening a custom course.
fn for_teachers(act: &Callback<Act>) -> Html {
    let taken = |list: Vec<web_sys::File>| Act::Course(CourseAct::OpenFiles(None, list));
    html! {
        <div key="teachers" class="course-row">
            <span key="head"><b>{ "For teachers" }</b></span>
            <a key="write" class="button is-quiet" href={format!("#{}", editor::ADDRESS)} data-testid="write-exercise">{ "Write an exercise" }</a>
            <label key="open" class="button is-quiet" title="Choose the course’s files, or drop its folder on this page">{ "Open a course…" }
                <input class="hidden" type="file" multiple=true data-testid="course-files" onchange={files::on_chosen(act, taken)} /></label>
            <button key="submission" class="is-quiet" data-testid="open-submission" onclick={act.reform(|_| Act::Import(ImportAct::ChooseScenario))}>{ "Open a submission…" }</button>
        </div>
    }
}

/// The exercise at which the student stopped, or else the first that is not done. The lessons come before their challenges.
fn next_entry<'a>(state: &CourseState, course: &'a Course) -> Option<&'a Entry> {
    let is_open = |entry: &&Entry| !state.standing(&entry.id).is_done();
    let stopped = state.progress.last().and_then(|id| course.entry(id));
    let chapters = path::chapters(course, &state.outline);
    let items = chapters.iter().flat_map(|chapter| &chapter.items).map(|item| item.entry);
    stopped.into_iter().chain(items).chain(chapters.iter().flat_map(path::Chapter::entries)).find(is_open)
}

fn continue_link(next: Option<&Entry>, state: &CourseState) -> Html {
    let Some(entry) = next else {
        return html! { <p key="all" class="go-on"><b>{ "You have completed every exercise." }</b></p> };
    };
    let Status { word, .. } = chapter::status_of(entry, state);
    let label = if word.is_empty() { "Start" } else { "Continue" };
    let status = match entry.kind {
        _ if word.is_empty() => format!("Next · {} min", entry.minutes),
        Kind::Lesson => format!("Stopped at {word}"),
        _ => format!("Not solved yet · {word}"),
    };
    html! {
        <div key="go-on" class="go-on">
            <span key="what"><small>{ status }</small><b>{ &entry.title }</b></span>
            <a key="go" class="button next" href={address(Some(&entry.id))} data-testid="course-go-on">{ label }</a>
        </div>
    }
}

/// How many lessons and challenges are done.
fn count(course: &Course, state: &CourseState) -> Html {
    let (lessons, challenges): (Vec<&Entry>, Vec<&Entry>) =
        course.entries.iter().partition(|entry| entry.kind == Kind::Lesson);
    let mut counts = Vec::new();
    for (entries, noun) in [(lessons, "lesson"), (challenges, "challenge")] {
        if !entries.is_empty() {
            let all = counted(entries.len() as u64, noun);
            counts.push(format!("{} of {all}", chapter::done(entries, state)));
        }
    }
    let done = chapter::done(&course.entries, state);
    html! {
        <div class="course-count">
            <b>{ counts.join(" · ") }</b>
            <progress max={course.entries.len().to_string()} value={done.to_string()} aria-label="Progress"></progress>
        </div>
    }
}

fn about(course: &Course) -> String {
    if course.is_sequence() {
        let minutes = counted(course.entries.iter().map(|entry| u64::from(entry.minutes)).sum(), "minute");
        return format!("{}, about {minutes}. {}", counted(course.entries.len() as u64, "exercise"), course.about);
    }
    let lessons = course.lessons().count();
    if lessons == 0 {
        return course.about.clone();
    }
    let challenges = match course.entries.len() - lessons {
        0 => String::new(),
        count => format!(" and {}", counted(count as u64, "challenge")),
    };
    format!("{}{challenges}. {}", counted(lessons as u64, "lesson"), course.about)
}
