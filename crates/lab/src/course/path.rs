//! The order in which a student takes a course: its chapters, with each challenge after the lesson that it needs.

use replicarium_course::{Course, Entry, Kind, Outline};

pub(super) struct Chapter<'a> {
    pub(super) name: &'a str,
    pub(super) about: &'a str,
    pub(super) items: Vec<Item<'a>>,
}

/// An exercise that has a card on the map.
pub(super) struct Item<'a> {
    pub(super) entry: &'a Entry,
    pub(super) number: usize,
    /// The challenges that build on it.
    pub(super) challenges: Vec<&'a Entry>,
}

impl<'a> Chapter<'a> {
    /// Its exercises in order.
    pub(super) fn entries(&self) -> impl Iterator<Item = &'a Entry> {
        self.items.iter().flat_map(|item| [item.entry].into_iter().chain(item.challenges.iter().copied()))
    }
}

/// A teacher who lists all exercises in one sequence has chosen their order, so each of them is an item.
pub(super) fn chapters<'a>(course: &'a Course, outline: &Outline) -> Vec<Chapter<'a>> {
    let is_sequence = course.is_sequence();
    let (mut listed, challenges): (Vec<&Entry>, Vec<&Entry>) =
        course.entries.iter().partition(|entry| is_sequence || entry.kind == Kind::Lesson);
    let lesson_of = |challenge: &Entry| needed_lesson(challenge, course, outline).map(|lesson| lesson.id.as_str());
    listed.extend(challenges.iter().filter(|challenge| lesson_of(challenge).is_none()));

    let mut chapters: Vec<Chapter<'a>> = Vec::new();
    for (number, entry) in (1..).zip(listed) {
        let following = challenges.iter().copied().filter(|challenge| lesson_of(challenge) == Some(entry.id.as_str()));
        let item = Item { entry, number, challenges: following.collect() };
        let name = entry.part.as_deref().unwrap_or(if entry.kind == Kind::Lesson { "Lessons" } else { "Challenges" });
        match chapters.last_mut() {
            Some(chapter) if chapter.name == name => chapter.items.push(item),
            _ => {
                let about = course.parts.iter().find(|part| part.name == name).map_or("", |part| &part.about);
                chapters.push(Chapter { name, about, items: vec![item] });
            }
        }
    }
    chapters
}

/// All exercises in the order of the map.
fn entries<'a>(course: &'a Course, outline: &Outline) -> Vec<&'a Entry> {
    chapters(course, outline).iter().flat_map(Chapter::entries).collect()
}

/// What follows an exercise. A sequence keeps its order, and a lesson leads to the next lesson. A challenge leads to the
/// next exercise on the path that is not done, and after the last one to the first.
pub(super) fn next<'a>(
    course: &'a Course,
    outline: &Outline,
    id: &str,
    is_done: impl Fn(&str) -> bool,
) -> Option<&'a Entry> {
    let path = entries(course, outline);
    let place = path.iter().position(|entry| entry.id == id)?;
    let mut later = path[place + 1..].iter().copied();
    if course.is_sequence() {
        later.next()
    } else if path[place].kind == Kind::Lesson {
        later.find(|entry| entry.kind == Kind::Lesson)
    } else {
        later.chain(path[..place].iter().copied()).find(|entry| !is_done(&entry.id))
    }
}

/// The lesson that `[needs]` names, or else the last one that the course lists before the challenge.
fn needed_lesson<'a>(challenge: &Entry, course: &'a Course, outline: &Outline) -> Option<&'a Entry> {
    let named = course.lessons().find(|lesson| Some(lesson.id.as_str()) == outline.needs(&challenge.id));
    let earlier = course.entries.iter().take_while(|entry| entry.id != challenge.id);
    named.or_else(|| earlier.filter(|entry| entry.kind == Kind::Lesson).last())
}

#[cfg(test)]
mod tests {
    use replicarium_course::{Exercise, text_of};

    use super::*;

    fn exercises(ids: &[&str]) -> Vec<Exercise> {
        ids.iter().map(|id| Exercise::parse(&format!("{id}.toml"), text_of(id).unwrap()).unwrap()).collect()
    }

    fn ids<'a>(course: &'a Course, outline: &Outline) -> Vec<&'a str> {
        entries(course, outline).into_iter().map(|entry| entry.id.as_str()).collect()
    }

    #[test]
    fn each_built_in_challenge_follows_the_lesson_that_it_needs() {
        let outline = Outline::read("course.toml", include_str!("../../../../exercises/course.toml")).unwrap();
        let course = outline.course(&[]).unwrap();
        let path = entries(&course, &outline);
        assert_eq!(path.len(), course.entries.len());
        assert_eq!(chapters(&course, &outline).len(), course.parts.len());
        let mut lesson = None;
        for entry in path {
            if entry.kind == Kind::Lesson {
                lesson = Some(entry.id.as_str());
            } else {
                assert_eq!(outline.needs(&entry.id), lesson, "{}", entry.id);
            }
        }
    }

    #[test]
    fn a_challenge_leads_to_the_next_unfinished_exercise_on_the_path() {
        let listed = ["one-copy", "survive-any-server", "the-ack", "lose-an-ok", "failover"];
        let course = Course::new("T", &exercises(&listed));
        let after = |id, done: &[&str]| {
            next(&course, &Outline::default(), id, |id| done.contains(&id)).map(|entry| entry.id.as_str())
        };
        assert_eq!(after("survive-any-server", &["one-copy"]), Some("the-ack"));
        assert_eq!(after("survive-any-server", &["one-copy", "the-ack"]), Some("lose-an-ok"));
        assert_eq!(after("lose-an-ok", &["one-copy", "failover"]), Some("survive-any-server"));
        assert_eq!(after("lose-an-ok", &listed), None);
        assert_eq!(after("one-copy", &["the-ack"]), Some("the-ack"), "a lesson leads to the next one");
    }

    #[test]
    fn a_teachers_sequence_keeps_its_order() {
        let listed = ["lose-an-ok", "one-copy", "survive-any-server", "the-ack"];
        let outline = Outline::new("T", &listed.map(str::to_owned)).unwrap();
        let course = outline.course(&exercises(&listed)).unwrap();
        assert_eq!(ids(&course, &outline), listed);
    }

    #[test]
    fn in_a_folder_a_challenge_follows_the_lesson_before_it_or_else_comes_last() {
        let course = Course::new("T", &exercises(&["lose-an-ok", "one-copy", "survive-any-server", "the-ack"]));
        assert_eq!(ids(&course, &Outline::default()), ["one-copy", "survive-any-server", "the-ack", "lose-an-ok"]);
    }
}
