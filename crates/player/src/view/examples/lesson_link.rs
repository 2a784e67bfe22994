//! The link from a story to its lesson. The site of a teacher's course may omit that lesson.

use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Response;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) id: &'static str,
}

#[component]
pub(super) fn LessonLink(Props { id }: &Props) -> Html {
    let map = use_state(String::new);
    let setter = map.setter();
    use_effect_with((), |()| {
        if is_course_site() {
            spawn_local(async move { setter.set(fetch_map().await.unwrap_or_default()) });
        }
    });
    if is_course_site() && !lists(&map, id) {
        return Html::default();
    }
    html! { <a href={format!("?lab#/course/{id}")} data-testid="to-lesson">{ "Take the lesson" }</a> }
}

fn is_course_site() -> bool {
    // Native tests render this without a document.
    cfg!(target_arch = "wasm32") && gloo::utils::document_element().has_attribute("data-course")
}

async fn fetch_map() -> Option<String> {
    let request = web_sys::window()?.fetch_with_str("exercises/course.toml");
    let response: Response = JsFuture::from(request).await.ok()?.unchecked_into();
    JsFuture::from(response.text().ok()?).await.ok()?.as_string()
}

/// A site's map is generated, so its lines have one form and need no parser.
fn lists(map: &str, id: &str) -> bool {
    let entry = format!("id = \"{id}\"");
    map.lines().any(|line| line == entry)
}

#[cfg(test)]
mod tests {
    use replicarium_course::{Exercise, Outline};

    use super::*;

    #[test]
    fn only_the_lessons_of_the_course_are_listed() {
        let text = include_str!("../../../../../exercises/redundancy-for-speed.toml");
        let lesson = Exercise::parse("redundancy-for-speed.toml", text).unwrap();
        let outline = Outline::new("Speed", std::slice::from_ref(&lesson.id)).unwrap();
        let map = outline.published(&[lesson]).unwrap();
        assert!(lists(&map, "redundancy-for-speed"));
        assert!(!lists(&map, "redundancy"));
    }
}
