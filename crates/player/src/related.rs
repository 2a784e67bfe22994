//! The stories, the lesson and the page of the manual that share a subject.

/// One line of `related.txt`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Related {
    manual: &'static str,
    lesson: &'static str,
    stories: &'static str,
}

fn all() -> impl Iterator<Item = Related> {
    include_str!("related.txt").lines().filter(|line| !line.starts_with('#')).filter_map(|line| {
        let (manual, rest) = line.split_once(' ')?;
        let (lesson, stories) = rest.trim_ascii().split_once(' ')?;
        Some(Related { manual, lesson, stories: stories.trim_ascii() })
    })
}

impl Related {
    pub(crate) fn for_story(slug: &str) -> Option<Self> {
        all().find(|related| related.stories.split(' ').any(|story| story == slug))
    }

    /// The line of a lesson of the built-in course.
    #[must_use]
    pub fn for_lesson(id: &str) -> Option<Self> {
        all().find(|related| related.lesson == id)
    }

    /// The slug of the first story.
    #[must_use]
    pub fn story(self) -> &'static str {
        self.stories.split(' ').next().unwrap_or_default()
    }

    pub(crate) fn lesson(self) -> Option<&'static str> {
        (self.lesson != "-").then_some(self.lesson)
    }

    /// The address of the manual's page, from the main page.
    #[must_use]
    pub fn manual_address(self) -> String {
        format!("manual/{}.html", self.manual)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn every_story_and_lesson_has_links_and_each_link_has_a_target() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let course = std::fs::read_to_string(root.join("exercises/course.toml")).unwrap();
        let course = replicarium_course::Course::read("course.toml", &course).unwrap();
        for (slug, _) in Scenario::listed() {
            assert!(Related::for_story(slug).is_some(), "related.txt lacks the story {slug}");
        }
        for entry in course.lessons() {
            assert!(Related::for_lesson(&entry.id).is_some(), "related.txt lacks the lesson {}", entry.id);
        }
        for Related { manual, lesson, stories } in all() {
            assert!(root.join(format!("docs/{manual}.md")).is_file(), "there is no page {manual}");
            assert!(lesson == "-" || course.lessons().any(|entry| entry.id == lesson), "there is no lesson {lesson}");
            assert!(stories.split(' ').all(|slug| Scenario::by_slug(slug).is_some()), "{stories}");
        }
    }
}
