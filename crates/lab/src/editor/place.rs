//! Maps a finding to its field, and a field to its display name.

use replicarium_course::Manuscript;

/// Stands for a field in a finding about the learners' copy.
pub(super) const LEARNER_COPY: &str = "copy";

/// The field that a lint location refers to: `question vanished` is the question with the ID `vanished`.
pub(super) fn field(manuscript: &Manuscript, part: &str) -> String {
    let Some((list, id)) = part.split_once(' ') else { return part.to_owned() };
    let is_it = |path: &String| manuscript.said(&format!("{path}.id")) == id;
    let entries = |list: &str| -> Vec<String> {
        (1..=manuscript.entries(list).len()).map(|number| format!("{list}[{number}]")).collect()
    };
    match list {
        "question" => {
            let all = ["predict".to_owned()].into_iter().chain(entries("happened")).chain(entries("question"));
            all.into_iter().find(is_it).map_or_else(|| part.to_owned(), |path| format!("{path}.ask"))
        }
        "criterion" => {
            entries(list).into_iter().find(is_it).map_or_else(|| part.to_owned(), |path| format!("{path}.title"))
        }
        _ => format!("{list}[{id}].title"),
    }
}

/// A field's display name: `question[1].answer[2].because` is `Question 1, answer 2, explanation`.
pub(super) fn named(field: &str) -> String {
    if field.is_empty() {
        return "The exercise".to_owned();
    }
    match field {
        LEARNER_COPY => return "The learners’ copy".to_owned(),
        "summary" => return "One-line summary".to_owned(),
        "text" => return "Task description".to_owned(),
        _ => {}
    }
    let parts: Vec<String> = field.split('.').map(part).collect();
    let mut letters = parts.join(", ");
    if let Some(first) = letters.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    letters
}

fn part(name: &str) -> String {
    let (word, number) = name.split_once('[').map_or((name, ""), |(word, rest)| (word, rest.trim_end_matches(']')));
    let said = match word {
        "predict" => "the prediction",
        "happened" => return format!("follow-up question {number}").replace("  ", " "),
        "wrong" => "wrong attempt",
        "ask" => "question text",
        "because" => "explanation",
        "expect" => "conditions",
        "see" => "deciding moment",
        "allow" => "what learners can do",
        word => word,
    };
    format!("{said} {number}").trim_end().replace('_', " ")
}

#[cfg(test)]
mod tests {
    use replicarium_course::Field;

    use super::*;

    #[test]
    fn a_finding_leads_to_its_field_and_has_a_name_in_plain_english() {
        let mut manuscript = Manuscript::new([]);
        manuscript.push("question", Field::table([("id", Field::text("what"))]));
        manuscript.push("criterion", Field::table([("id", Field::text("kept"))]));
        for (part, leads_to, name) in [
            ("question what", "question[1].ask", "Question 1, question text"),
            ("criterion kept", "criterion[1].title", "Criterion 1, title"),
            ("wrong 2", "wrong[2].title", "Wrong attempt 2, title"),
            ("question[1].answer[2].because", "question[1].answer[2].because", "Question 1, answer 2, explanation"),
            ("happened[1].ask", "happened[1].ask", "Follow-up question 1, question text"),
            ("text", "text", "Task description"),
            ("", "", "The exercise"),
        ] {
            assert_eq!((field(&manuscript, part).as_str(), named(leads_to).as_str()), (leads_to, name), "{part}");
        }
    }
}
