//! Each challenge names a lesson, and the lessons up to that one explain its ideas.

use replicarium_course::{Exercise, Kind, Outline};

/// The ideas that a challenge needs, apart from the glossary's terms that its task links to.
const IDEAS: [(&str, &[&str]); 10] = [
    ("through-the-storm", &["in-sync", "asynchronous fallback", "fencing"]),
    ("two-primaries-one-cut", &["asynchronous fallback"]),
    ("plan-the-recovery", &["snapshots", "log archive"]),
    ("size-the-quorums", &["version vectors"]),
    ("count-every-like", &["all-to-all", "**ring**", "applied once"]),
    ("archive-on-a-budget", &["extra shard"]),
    ("serve-rot", &["catches up from a corrupt copy"]),
    ("stop-all-writes", &["a heartbeat proves only"]),
    ("which-rule-is-missing", &["election timer", "earlier terms", "even a heartbeat", "entries that conflict"]),
    ("longest-log-wins", &["term of the last entry"]),
];

/// The words of the links to the glossary.
fn linked_terms(text: &str) -> Vec<String> {
    let before_links = text.match_indices("](term:").map(|(end, _)| &text[..end]);
    before_links.filter_map(|before| Some(before.rsplit_once('[')?.1.to_lowercase())).collect()
}

#[test]
fn no_challenge_rests_on_an_idea_that_its_lessons_leave_out() {
    let outline = Outline::read("course.toml", include_str!("../../../exercises/course.toml")).expect("it reads well");
    let (lessons, challenges): (Vec<Exercise>, Vec<Exercise>) =
        super::all().into_iter().partition(|exercise| exercise.kind == Kind::Lesson);
    let mut missing = Vec::new();
    for challenge in challenges {
        let needed = lessons.iter().position(|lesson| Some(lesson.id.as_str()) == outline.needs(&challenge.id));
        let taken = &lessons[..=needed.unwrap_or_else(|| panic!("{} needs a lesson in course.toml", challenge.id))];
        let texts =
            taken.iter().flat_map(|lesson| [lesson.text.as_str(), lesson.explain.as_deref().unwrap_or_default()]);
        let taught = texts.collect::<Vec<_>>().join(" ").replace('\n', " ").to_lowercase();
        let ideas = IDEAS.iter().filter(|(id, _)| *id == challenge.id).flat_map(|(_, ideas)| *ideas);
        for idea in linked_terms(&challenge.text).into_iter().chain(ideas.map(ToString::to_string)) {
            if !taught.contains(idea.trim_end_matches('s')) {
                missing.push(format!("{}: {idea}", challenge.id));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}
