//! The course map: the lessons by part, the challenges by kind, and the learner's progress.

use replicarium_course::{Course, Entry, Kind};
use replicarium_engine::text::counted;
use yew::prelude::*;

use super::state::CourseState;
use crate::act::load_error::LoadError;
use crate::act::{Act, ImportAct};
use crate::browser::{dom, files};
use crate::course::source::{self, Source};
use crate::course::status::{self, Status};
use crate::course::{CourseAct, address, hand_in, platform, progress_store};
use crate::editor;

/// The kinds of challenges, with what they ask for.
const CHALLENGES: [(Kind, &str, &str); 4] = [
    (Kind::Build, "Build it", "so it survives"),
    (Kind::Break, "Break it", "with a few faults"),
    (Kind::Diagnose, "Diagnose it", "from a run"),
    (Kind::Order, "Order it", "predict what comes next"),
];

pub(super) fn draw(state: &CourseState, act: &Callback<Act>) -> Html {
    let Some(course) = &state.map else {
        let status = state.error.as_ref().map_or("Loading the course…", |failed| failed.message.as_str());
        return html! {
            <main key="map" class="course">
                <div class="loading" role="status" data-testid="course-waiting"><p class={state.error.as_ref().map(|_| "alarm")}>{ status }</p>if let Some(failed) = &state.error { { retry(failed) }{ built_in(state, act) } }</div>
            </main>
        };
    };
    html! {
        <main key="map" class={classes!("course", course.is_sequence().then_some("sequence"))} data-testid="course">
            <div key="path" class="path">
                <div key="head" class="path-head">
                    <div key="title"><h1 tabindex="-1">{ &course.title }</h1><p>{ about(course) }</p></div>
                    { continue_link(state, course) }
                </div>
                if state.loading_id.is_some() {
                    <p key="awaited" role="status" class="origin">{ "Loading the exercise…" }</p>
                }
                if let Some(failed) = &state.error {
                    <p key="failed" role="alert" class="alarm">{ &failed.message }{ " " }{ retry(failed) }{ built_in(state, act) }</p>
                }
                if let Some(origin) = state.source.origin() {
                    <p key="origin" class="origin" data-testid="origin">{ "This course is not part of Replicarium. It comes from " }<b>{ origin }</b>{ ". " }{ built_in(state, act) }</p>
                }
                { parts(course, state) }
                <div key="hand-in">{ hand_in::whole_course(course, &state.progress, &state.learner(), act) }</div>
                if !source::is_course_site() { { for_teachers(act) } }
            </div>
            if !course.is_sequence() {
                <aside key="challenges" class="challenges" aria-label="Challenges">
                    <h2 key="head">{ "Challenges" }</h2>
                    <p key="about">{ "The simulator grades each attempt." }</p>
                    { for CHALLENGES.into_iter().map(|(kind, title, about)| challenges(kind, title, about, course, state)) }
                </aside>
            }
            <div key="foot" class="course-foot">{ foot(state, course, act) }</div>
        </main>
    }
}

/// The exercises that are taken in order.
fn path(course: &Course) -> Vec<&Entry> {
    if course.is_sequence() { course.entries.iter().collect() } else { course.lessons().collect() }
}

/// The path in the course's order, with a heading wherever the part changes.
fn parts(course: &Course, state: &CourseState) -> Html {
    let numbered: Vec<(usize, &Entry)> = path(course).into_iter().enumerate().collect();
    let section = |entries: &[(usize, &Entry)]| {
        let (index, first) = entries[0];
        let name = first.part.as_deref().unwrap_or("Lessons");
        let about = course.parts.iter().find(|part| part.name == name).map_or("", |part| &part.about);
        html! {
            <section key={index} class="part" aria-label={name.to_owned()}>
                <h2><b>{ name }</b>{ " " }<small>{ about }</small></h2>
                <ol>{ for entries.iter().map(|(index, entry)| on_path(*index, entry, state)) }</ol>
            </section>
        }
    };
    numbered.chunk_by(|(_, one), (_, next)| one.part == next.part).map(section).collect()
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
        <p key="teachers" class="for-teachers">
            <span key="head">{ "For teachers" }</span>
            <a key="write" class="button" href={format!("#{}", editor::ADDRESS)} data-testid="write-exercise">{ "Write an exercise" }</a>
            <label key="open" class="button" title="Choose the course’s files, or drop its folder on this page">{ "Open a course…" }
                <input class="hidden" type="file" multiple=true data-testid="course-files" onchange={files::on_chosen(act, taken)} /></label>
            <button key="submission" data-testid="open-submission" onclick={act.reform(|_| Act::Import(ImportAct::ChooseScenario))}>{ "Open a submission…" }</button>
        </p>
    }
}

fn status_of(entry: &Entry, state: &CourseState) -> Status {
    let standing = state.standing(&entry.id);
    let mut status = Status::of(&standing, entry.kind);
    if status::has_new_chance(&standing, state.outline.revision(&entry.id)) {
        status.word += "; changed since, so try it again";
    }
    status
}

/// How many of these exercises are finished or solved.
fn done<'a>(entries: impl IntoIterator<Item = &'a Entry>, state: &CourseState) -> usize {
    entries.into_iter().filter(|entry| state.standing(&entry.id).is_done()).count()
}

fn on_path(index: usize, entry: &Entry, state: &CourseState) -> Html {
    let Status { mark, class, word } = status_of(entry, state);
    let score = state.standing(&entry.id).score();
    let word = match score.and_then(|_| status::weight(state.outline.weight(&entry.id))) {
        Some(weighted) => format!("{word}, {weighted}"),
        None if word.is_empty() => format!("{} min", entry.minutes),
        None => word,
    };
    html! {
        <li key={entry.id.clone()} class={class}>
            <a href={address(Some(&entry.id))} data-testid={format!("{}-{}", if entry.kind == Kind::Lesson { "lesson" } else { "challenge" }, entry.id)}>
                <span key="mark" class="state-mark" aria-hidden="true">{ mark }</span>
                <b key="title">{ format!("{}. {}", index + 1, entry.title) }</b>
                <span key="summary">{ &entry.summary }</span>
                <small key="state">{ word }</small>
            </a>
        </li>
    }
}

fn challenges(kind: Kind, title: &str, about: &str, course: &Course, state: &CourseState) -> Html {
    let of_kind: Vec<&Entry> = course.entries.iter().filter(|entry| entry.kind == kind).collect();
    if of_kind.is_empty() {
        return Html::default();
    }
    let done = done(of_kind.iter().copied(), state);
    html! {
        <section key={title.to_owned()} class="kind" aria-label={title.to_owned()}>
            <h3><b>{ title }</b>{ " " }<small>{ about }</small><span class="count">{ format!("{done} of {}", of_kind.len()) }</span></h3>
            <ul>
                { for of_kind.into_iter().map(|entry| {
                    let Status { mark, class, word } = status_of(entry, state);
                    html! {
                        <li key={entry.id.clone()} class={class}>
                            <a href={address(Some(&entry.id))} title={entry.summary.clone()} data-testid={format!("challenge-{}", entry.id)}>
                                <span key="mark" class="state-mark" aria-hidden="true">{ mark }</span>
                                <span key="title">{ &entry.title }</span>
                                <small key="state">{ word }</small>
                                { for needed_lesson(entry, course, state) }
                            </a>
                        </li>
                    }
                }) }
            </ul>
        </section>
    }
}

fn needed_lesson(challenge: &Entry, course: &Course, state: &CourseState) -> Option<Html> {
    let needed = state.outline.needs(&challenge.id)?;
    let (index, lesson) = path(course).into_iter().enumerate().find(|(_, entry)| entry.id == needed)?;
    Some(html! { <small key="needs" class="needs">{ format!("Needs lesson {}: {}", index + 1, lesson.title) }</small> })
}

/// The link to the last unfinished exercise, or else to the next one.
fn continue_link(state: &CourseState, course: &Course) -> Html {
    let last = state.progress.last().and_then(|id| course.entry(id));
    let is_open = |entry: &&Entry| !state.standing(&entry.id).is_done();
    let has_lessons = course.lessons().next().is_some();
    let next =
        || if has_lessons { path(course).into_iter().find(is_open) } else { course.entries.iter().find(is_open) };
    let stopped = last.filter(is_open);
    let Some(entry) = stopped.or_else(next) else {
        let praise = match path(course).iter().all(|entry| entry.kind == Kind::Lesson) {
            _ if !has_lessons => "You have solved every challenge.",
            true => "You have completed every lesson.",
            false => "You have completed every exercise.",
        };
        return html! { <p key="all" class="go-on">{ praise }</p> };
    };
    let Status { word, .. } = status_of(entry, state);
    let (label, status) = if word.is_empty() {
        ("Start", format!("{} min", entry.minutes))
    } else {
        (
            "Continue",
            if entry.kind == Kind::Lesson { format!("stopped at {word}") } else { format!("{word}, not solved yet") },
        )
    };
    html! {
        <div key="go-on" class="go-on">
            <span key="what"><b>{ &entry.title }</b><small>{ status }</small></span>
            <a key="go" class="button next" href={address(Some(&entry.id))} data-testid="course-go-on">{ label }</a>
        </div>
    }
}

fn foot(state: &CourseState, course: &Course, act: &Callback<Act>) -> Html {
    let emit = |make: fn() -> CourseAct| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Course(make())))
    };
    let lessons = course.lessons().count();
    let of_lessons = done(course.lessons(), state);
    let all = course.entries.len();
    let of_all = done(&course.entries, state);
    let taken = |list: Vec<web_sys::File>| Act::Course(CourseAct::Import(list));
    html! {
        <>
            <span key="count">if lessons > 0 { <b>{ format!("{of_lessons} of {lessons}") }</b>{ " lessons · " } }<b>{ format!("{} of {}", of_all - of_lessons, all - lessons) }</b>{ " challenges" }</span>
            <progress key="bar" max={all.to_string()} value={of_all.to_string()} aria-label="Progress"></progress>
            <small key="where" data-testid="storage-note">{ storage_note(state) }</small>
            <span key="grow" class="grow"></span>
            <button key="export" data-testid="progress-export" onclick={emit(|| CourseAct::Export)}>{ "Export" }</button>
            <label key="import" class="button">{ "Import" }
                <input class="hidden" type="file" data-testid="progress-import" onchange={files::on_chosen(act, taken)} /></label>
            if state.confirms_erase {
                if let Some(warning) = erase_warning(state) { <small key="others" class="alarm" role="alert" data-testid="erase-others">{ warning }</small> }
                <button key="sure" class="danger" data-testid="progress-erase-sure" onclick={emit(|| CourseAct::Erase(true))}>{ "Erase everything" }</button>
                // It takes the place of the button just clicked, so that a double click does no harm.
                <button key="keep" data-testid="progress-keep" onclick={emit(|| CourseAct::Erase(false))}>{ "Cancel" }</button>
            } else if !platform::is_present() {
                <button key="erase" data-testid="progress-erase" onclick={emit(|| CourseAct::Erase(false))}>{ "Erase…" }</button>
            }
        </>
    }
}

fn erase_warning(state: &CourseState) -> Option<String> {
    let learner = state.learner();
    let others: Vec<&str> = state.progress.students().into_iter().filter(|id| !learner.has_id(id)).collect();
    (!others.is_empty()).then(|| format!("This also erases the work of other student IDs: {}.", others.join(", ")))
}

fn storage_note(state: &CourseState) -> &'static str {
    if progress_store::is_held() {
        ""
    } else if is_in_frame_of_another_origin() {
        "Saved only for this embedded page. Safari erases that when it quits, so export a copy."
    } else if state.progress.has_work() {
        "Saved in this browser only, which may erase it after a week away. Export a copy."
    } else {
        "Saved in this browser only."
    }
}

fn is_in_frame_of_another_origin() -> bool {
    dom::exists("html[data-embedded]")
        && dom::window().is_some_and(|window| !matches!(window.frame_element(), Ok(Some(_))))
}

fn about(course: &Course) -> String {
    if course.is_sequence() {
        let minutes = counted(course.entries.iter().map(|entry| u64::from(entry.minutes)).sum(), "minute");
        return format!("{}, about {minutes}. {}", counted(course.entries.len() as u64, "exercise"), course.about);
    }
    match course.lessons().count() {
        0 => course.about.clone(),
        count => format!("{}, about 5 minutes each. {}", counted(count as u64, "lesson"), course.about),
    }
}
