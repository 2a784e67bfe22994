//! Plain JavaScript files, from students who use their own editor.

use replicarium_scenario::embedding::with_lf;

use crate::text::has_extension;

pub struct Code {
    pub source: String,
    /// The workshop task that the file's path names.
    pub task: Option<String>,
}

impl Code {
    pub fn is_named(name: &str) -> bool {
        let name = name.strip_suffix(".txt").unwrap_or(name);
        ["js", "mjs", "cjs"].iter().any(|extension| has_extension(name, extension))
    }

    /// `None` for a script that is no protocol, such as a test or a configuration in the student's repository.
    pub(super) fn read(text: &str) -> Option<Self> {
        let source = with_lf(text).into_owned();
        source.contains("onRequest").then_some(Self { source, task: None })
    }
}

/// The task that is named in the innermost part of a path. Case and separators don't matter, and the longest name wins.
pub(super) fn named_task(parts: &[String], tasks: &[String]) -> Option<String> {
    let named_in = |part: &String| {
        let words: Vec<String> = part.split(|letter: char| !letter.is_alphanumeric()).map(str::to_lowercase).collect();
        let is_named = |task: &&String| {
            let joined = task.replace('-', "");
            (1..=task.split('-').count()).flat_map(|length| words.windows(length)).any(|run| run.concat() == joined)
        };
        tasks.iter().filter(is_named).max_by_key(|task| task.len())
    };
    parts.iter().rev().find_map(named_in).cloned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_names_a_task_by_whole_words() {
        let tasks = ["fail-over", "fail-over-2", "log"].map(str::to_owned);
        for (path, task) in [
            ("log/FailOver.js", Some("fail-over")),
            ("lee_17_900_fail_over_2.js", Some("fail-over-2")),
            ("log/main.js", Some("log")),
            ("logan/main.js", None),
        ] {
            let parts: Vec<String> = path.split('/').map(str::to_owned).collect();
            assert_eq!(named_task(&parts, &tasks).as_deref(), task, "{path}");
        }
    }
}
