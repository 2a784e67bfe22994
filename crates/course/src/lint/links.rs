//! The lint of an exercise's Markdown and of the exercises that it links to.

use replicarium_engine::text::quoted;

use crate::exercise::Exercise;
use crate::glossary;
use crate::lint::findings::Findings;

pub(crate) fn check(exercise: &Exercise, is_known: &dyn Fn(&str) -> bool, findings: &mut Findings) {
    if let Some(challenge) = exercise.challenge.as_ref().filter(|challenge| !is_known(challenge)) {
        findings.add("challenge", format!("there is no exercise {}", quoted(challenge)));
    }
    for (part, text) in [("text", exercise.text.as_str()), ("explain", exercise.explain.as_deref().unwrap_or_default())]
    {
        if let Some(tag) = html_tag(text) {
            findings.add(part, format!("HTML such as {} is left out: write Markdown", quoted(tag)));
        }
        for Link { target, is_picture } in links(text) {
            let is_good = match (target.strip_prefix("#/course/"), target.strip_prefix("term:")) {
                (Some(id), _) => is_known(id),
                (None, Some(term)) => glossary::meaning(&term.replace('-', " ")).is_some(),
                (None, None) if target == "#/website" => true,
                (None, None) => target.split('#').next() == Some("nines/") || target.starts_with("https://"),
            };
            if is_picture {
                findings
                    .add(part, format!("pictures are left out, {} too: say in words what it shows", quoted(target)));
            } else if !is_good {
                findings.add(part, format!("the link {} leads nowhere", quoted(target)));
            }
        }
    }
}

impl Exercise {
    /// The short names of its challenge, and of the exercises that its texts link to.
    pub fn linked_exercises(&self) -> impl Iterator<Item = &str> {
        let all = [&self.text].into_iter().chain(&self.explain).flat_map(|text| links(text));
        all.filter_map(|link| link.target.strip_prefix("#/course/")).chain(self.challenge.as_deref())
    }
}

/// A Markdown link or image.
struct Link<'a> {
    target: &'a str,
    is_picture: bool,
}

/// The first HTML tag outside code spans. An autolink in angle brackets is not a tag.
fn html_tag(text: &str) -> Option<&str> {
    // Every other piece is inside a code span.
    text.split('`').step_by(2).find_map(|piece| {
        piece.match_indices('<').find_map(|(at, _)| {
            let tag = &piece[at..=at + piece[at..].find('>')?];
            let is_named = tag[1..].trim_start_matches('/').starts_with(|letter: char| letter.is_ascii_alphabetic());
            (is_named && !tag.contains([':', '@'])).then_some(tag)
        })
    })
}

fn links(text: &str) -> Vec<Link<'_>> {
    let link = |(at, _): (usize, &str)| {
        let before = &text[..at];
        let rest = &text[at + 2..];
        let is_picture = before.rfind('[').is_some_and(|begin| before[..begin].ends_with('!'));
        rest.split_once(')').map(|(target, _)| Link { target, is_picture })
    };
    text.match_indices("](").filter_map(link).collect()
}
