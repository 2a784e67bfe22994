//! The map's chapters: a card for each lesson, and below the cards the challenges that follow them.

use std::rc::Rc;

use replicarium_course::{Course, Entry, Kind};
use wasm_bindgen_futures::spawn_local;
use web_sys::Element;
use yew::prelude::*;

use super::picture::{self, LessonPicture, Pictures};
use crate::course::address;
use crate::course::mode::state::CourseState;
use crate::course::path::{self, Chapter, Item};
use crate::course::source::Source;
use crate::course::status::{self, Status};

/// The chapters. Those further ahead than the next one are folded, unless the student has begun them.
pub(super) fn all(course: &Course, next: Option<&Entry>, state: &CourseState) -> Html {
    let chapters = path::chapters(course, &state.outline);
    let is_finished =
        |chapter: &&Chapter<'_>| chapter.items.iter().all(|item| state.standing(&item.entry.id).is_done());
    let current = chapters.iter().take_while(is_finished).count();
    let source = Rc::new(state.source.clone());
    let draw = |(index, chapter): (usize, &Chapter<'_>)| {
        let is_begun = chapter.entries().any(|entry| !status_of(entry, state).word.is_empty());
        let count = format!("{} of {}", done(chapter.entries(), state), chapter.entries().count());
        let summary = html! { <><h2>{ chapter.name }</h2><span>{ chapter.about }</span><span>{ count }</span></> };
        let lessons = chapter.entries().filter(|entry| entry.kind == Kind::Lesson);
        let lessons: Vec<String> = lessons.map(|entry| entry.id.clone()).collect();
        html! {
            <Fold key={index} {summary} source={Rc::clone(&source)} {lessons} starts_open={index <= current + 1 || is_begun}>
                <ol class="cards">{ for chapter.items.iter().map(|item| card(item, next == Some(item.entry), state)) }</ol>
                { for chapter.items.iter().filter(|item| !item.challenges.is_empty()).map(|item| challenges(item, next, state)) }
            </Fold>
        }
    };
    chapters.iter().enumerate().map(draw).collect()
}

#[derive(PartialEq, Properties)]
struct FoldProps {
    summary: Html,
    source: Rc<Source>,
    /// The lessons whose pictures are loaded once the chapter is open.
    lessons: Vec<String>,
    /// It holds until the student folds or unfolds the chapter.
    starts_open: bool,
    children: Html,
}

#[component]
fn Fold(FoldProps { summary, source, lessons, starts_open, children }: &FoldProps) -> Html {
    let toggled = use_state_eq(|| None);
    let open = toggled.unwrap_or(*starts_open);
    let pictures = use_state(Pictures::default);
    let set_pictures = pictures.setter();
    let is_complete = lessons.iter().all(|id| pictures.contains_key(id));
    use_effect_with((Rc::clone(source), lessons.clone(), open), move |wanted| {
        let (source, lessons, open) = wanted.clone();
        if open && !is_complete {
            spawn_local(async move { picture::load(&source, &lessons, |loaded| set_pictures.set(loaded)).await });
        }
    });
    let ontoggle =
        move |event: Event| toggled.set(Some(event.target_unchecked_into::<Element>().has_attribute("open")));
    html! {
        <details class="part" {open} {ontoggle}>
            <summary>{ summary.clone() }</summary>
            <ContextProvider<Pictures> context={Rc::clone(&pictures)}>{ children.clone() }</ContextProvider<Pictures>>
        </details>
    }
}

fn card(item: &Item<'_>, is_next: bool, state: &CourseState) -> Html {
    let entry = item.entry;
    let Status { mark, class, word } = status_of(entry, state);
    let score = state.standing(&entry.id).score();
    let word = match score.and_then(|_| status::weight(state.outline.weight(&entry.id))) {
        Some(weighted) => format!("{word}, {weighted}"),
        None if word.is_empty() => format!("{} min", entry.minutes),
        None => word,
    };
    html! {
        <li key={entry.id.clone()} {class}>
            <a href={address(Some(&entry.id))} aria-current={is_next.then_some("step")} data-testid={test_id(entry)}>
                <div class="card-picture">
                    if entry.kind == Kind::Lesson {
                        <LessonPicture id={entry.id.clone()} />
                    } else {
                        { verb(entry.kind) }
                    }
                </div>
                <b>{ format!("{}. {}", item.number, entry.title) }</b>
                <span>{ &entry.summary }</span>
                { progress(mark, &word) }
            </a>
        </li>
    }
}

fn challenges(lesson: &Item<'_>, next: Option<&Entry>, state: &CourseState) -> Html {
    let link = |entry: &&Entry| {
        let Status { mark, class, word } = status_of(entry, state);
        html! {
            <li key={entry.id.clone()} {class}>
                <a class="button" href={address(Some(&entry.id))} title={entry.summary.clone()} aria-current={(next == Some(*entry)).then_some("step")} data-testid={test_id(entry)}>
                    <span><b>{ verb(entry.kind) }</b>{ " " }{ &entry.title }{ " " }if !word.is_empty() { { progress(mark, &word) } }</span>
                </a>
            </li>
        }
    };
    let label = format!("Challenges after lesson {}", lesson.number);
    html! {
        <div class="challenges" data-testid={format!("after-{}", lesson.entry.id)}>
            <h3>{ label }</h3>
            <ul>{ for lesson.challenges.iter().map(link) }</ul>
        </div>
    }
}

fn progress(mark: &'static str, word: &str) -> Html {
    html! { <small>if !mark.is_empty() { <span aria-hidden="true">{ mark }{ "\u{a0}" }</span> }{ word }</small> }
}

fn verb(kind: Kind) -> &'static str {
    match kind {
        Kind::Lesson => "Learn",
        Kind::Build => "Build",
        Kind::Break => "Break",
        Kind::Diagnose => "Diagnose",
        Kind::Order => "Order",
    }
}

fn test_id(entry: &Entry) -> String {
    format!("{}-{}", if entry.kind == Kind::Lesson { "lesson" } else { "challenge" }, entry.id)
}

pub(super) fn status_of(entry: &Entry, state: &CourseState) -> Status {
    let standing = state.standing(&entry.id);
    let mut status = Status::new(&standing, entry.kind);
    if status::has_new_chance(&standing, state.outline.revision(&entry.id)) {
        status.word += "; changed since, so try it again";
    }
    status
}

/// How many of these exercises are finished or solved.
pub(super) fn done<'a>(entries: impl IntoIterator<Item = &'a Entry>, state: &CourseState) -> usize {
    entries.into_iter().filter(|entry| state.standing(&entry.id).is_done()).count()
}
