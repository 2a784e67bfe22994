//! A challenge's task, with the rules that its author has put behind *Details*.

use yew::prelude::*;

use crate::markdown::markdown;

/// Separates the task from its rules. It is a comment in Markdown, so a reader that doesn't know it shows both.
const DETAILS: &str = "\n<!-- details -->";

pub(super) fn draw(text: &str) -> Html {
    let (task, rules) = text.split_once(DETAILS).unwrap_or((text, ""));
    html! {
        <div key="task" class="task" data-testid="task">
            { markdown(task) }
            if !rules.trim().is_empty() {
                <details><summary aria-description="The rules of the task" data-testid="task-details">{ "Details" }</summary>{ markdown(rules) }</details>
            }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use replicarium_course::{BUILT_IN, Exercise};

    use super::*;

    const SENTENCES_LIMIT: usize = 3;
    const SENTENCE_LIMIT_WORDS: usize = 25;
    /// A quiz lists the events and figures of its variant, which the student needs in sight to answer.
    const FACTS_LIMIT: usize = 8;

    #[test]
    fn a_built_in_task_is_at_most_three_short_sentences() {
        let all = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).unwrap());
        for challenge in all.filter(Exercise::is_challenge) {
            let is_quiz = challenge.kind.is_of_questions();
            for seed in 1..=if is_quiz { 12 } else { 1 } {
                let text = challenge.drawn(seed).unwrap().text;
                let task = text.split(DETAILS).next().unwrap();
                let (facts, lines): (Vec<&str>, Vec<&str>) = task.lines().partition(|line| line.starts_with("- "));
                assert!(facts.len() <= if is_quiz { FACTS_LIMIT } else { 0 }, "{task}");
                let words: Vec<&str> = lines.iter().flat_map(|line| line.split_whitespace()).collect();
                let ends_sentence = |word: &&str| word.trim_end_matches(['*', '”']).ends_with(['.', '?', '!']);
                let lengths: Vec<usize> = words.split_inclusive(ends_sentence).map(<[&str]>::len).collect();
                assert!((1..=SENTENCES_LIMIT).contains(&lengths.len()), "{task}");
                assert!(lengths.iter().all(|length| *length <= SENTENCE_LIMIT_WORDS), "{lengths:?}: {task}");
            }
        }
    }
}
