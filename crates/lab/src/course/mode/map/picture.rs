//! A lesson's picture on the map: a moment of its run that sets up the question, but doesn't answer it.

use std::collections::BTreeMap;
use std::rc::Rc;

use replicarium_course::{Exercise, LessonPlan, Pause};
use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_player::view::thumbnail::{Picture, ShownMoment, Thumbnail};
use yew::prelude::*;

use crate::course::source::Source;

/// Long enough for a request to leave its client, and too short for the cluster to react.
const GLIMPSE: Span = Span::from_millis(4);
/// How far the picture follows requests that only prepare a fault.
const PREPARATION: Span = Span::from_millis(40);

/// The pictures of a chapter's lessons, by their short names.
pub(super) type Pictures = Rc<BTreeMap<String, Html>>;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) id: String,
}

/// The picture that the chapter around it has loaded.
#[component]
pub(super) fn LessonPicture(Props { id }: &Props) -> Html {
    use_context::<Pictures>().and_then(|pictures| pictures.get(id).cloned()).unwrap_or_default()
}

/// Reports the pictures so far after each lesson. One that can't be loaded has none, and opening it reports why.
pub(super) async fn load(source: &Source, lessons: &[String], report: impl Fn(Pictures)) {
    let mut pictures = BTreeMap::new();
    let mut previous = None;
    for id in lessons {
        let Ok(text) = source.text(id).await else { continue };
        let Ok(lesson) = Exercise::parse(&format!("{id}.toml"), &text) else { continue };
        let plan = lesson.plan.clone();
        let moment = ShownMoment::At(distinct_moment(&lesson, &plan, &mut previous));
        // Lessons hide the routes when they ask about them.
        let class = plan.details.hides_routes.then_some("without-wires");
        pictures.insert(id.clone(), html! { <div {class}><Thumbnail scenario={lesson.scenario} {moment} /></div> });
        report(Rc::new(pictures.clone()));
    }
}

/// Goes back to the lesson's start if its picture would repeat the `previous` one, which it then replaces.
fn distinct_moment(lesson: &Exercise, plan: &LessonPlan, previous: &mut Option<Picture>) -> Span {
    let picture = |at| Picture::new(&lesson.scenario, ShownMoment::At(at));
    let preferred = opening_moment(plan);
    let first_choice = picture(preferred);
    if first_choice == *previous {
        *previous = picture(plan.starts_at);
        return plan.starts_at;
    }
    *previous = first_choice;
    preferred
}

/// The student's first action is the premise of the prediction, so the picture shows it under way. It stops before
/// an action that destroys data, because that has its result at once.
fn opening_moment(plan: &LessonPlan) -> Span {
    let Some(opening) = plan.opening_action() else { return plan.starts_at };
    let destroys = |command: &Command| matches!(command, Command::Kill { .. } | Command::Wipe { .. });
    if opening.commands.iter().any(destroys) {
        return plan.starts_at;
    }
    let has_fault = |pause: &Pause| pause.commands.iter().any(Command::is_fault);
    match plan.pauses.get(1) {
        Some(second) if has_fault(second) && !has_fault(opening) => {
            let halfway = Span::from_micros(u64::midpoint(opening.at.as_micros(), second.at.as_micros()));
            halfway.min(opening.at + PREPARATION)
        }
        _ => opening.at + GLIMPSE,
    }
}

#[cfg(test)]
mod tests {
    use replicarium_course::BUILT_IN;

    use super::*;

    #[test]
    fn a_lessons_picture_differs_from_its_neighbours_and_comes_before_the_first_result() {
        let all = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).unwrap());
        let mut previous = None;
        let mut repeated = Vec::new();
        for lesson in all.filter(|exercise| !exercise.is_challenge()) {
            let plan = lesson.plan.clone();
            let neighbour = previous.clone();
            let at = distinct_moment(&lesson, &plan, &mut previous);
            assert!(at < plan.pauses[1].at, "{}", lesson.id);
            let picture = Picture::new(&lesson.scenario, ShownMoment::At(at));
            assert!(picture.is_some(), "{}", lesson.id);
            if picture == neighbour {
                repeated.push(lesson.id);
            }
        }
        assert_eq!(repeated, [""; 0]);
    }
}
