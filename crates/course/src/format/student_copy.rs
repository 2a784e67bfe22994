//! The version of an exercise's file that can be handed to students.

use replicarium_scenario::embedding::{Document, Problem};

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::format::redaction::{HEADER, redact};

impl Exercise {
    /// Its file without solutions, wrong tries, teacher's notes and comments. It grades exactly like the whole file.
    ///
    /// # Errors
    /// If `source` was changed, and is no longer TOML.
    pub fn student_copy(&self) -> Result<String, ExerciseError> {
        let document = Document::parse(&self.file, &self.source, &[], &[])?;
        Ok(redact(&self.source).ok_or_else(|| document.locate(Problem::new("", "invalid TOML")))?)
    }

    /// Whether its solutions and wrong tries were left out on purpose.
    pub(crate) fn is_student_copy(&self) -> bool {
        self.source.lines().next() == Some(HEADER) && self.solutions.is_empty() && self.wrong.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_are_removed_from_the_scenario_but_not_from_its_strings() {
        for quotes in ["'''", "\"\"\""] {
            let text = format!("[scenario]\ntext = {quotes}\ntitle = \"#1\" # secret\nseed = {{{{a}}}}\n{quotes}\n");
            assert_eq!(redact(&text), Some(format!("{HEADER}\n{}", text.replace("# secret", ""))));
        }
    }

    #[test]
    fn comments_are_removed_from_every_form_of_an_embedded_scenario() {
        for text in [
            r##"scenario.text = "title = \"#1\" # secret\n""##,
            r##"scenario = { text = """title = \"#1\" # secret""" }"##,
            "[task]\r\nscenario = '''\r\n# secret\r\ntitle = \"#1\"'''",
        ] {
            let copy = redact(text).unwrap();
            assert!(!copy.contains("secret") && copy.contains("title = \"#1\""), "{copy}");
            assert_eq!(redact(&copy), Some(copy));
        }
    }

    #[test]
    fn the_scenarios_variations_are_removed_unless_the_exercise_runs_one() {
        let exercise = |scenario: &str| format!("[scenario]\ntext = '''\n{scenario}'''\n");
        let public = "seed = {{a}}\nstory = \"\"\"\n[[try]]\n\"\"\"\n[[at]]\nkill = \"S1\"\n";
        let tables = "[[try]]\nanswer = \"secret\"\nset = [\n[\"secret\"],\n]\n[[ try.at ]]\nkill = \"secret\"\n";
        let list = "try = [\n{ answer = \"secret\" },\n]\n";
        for scenario in [format!("{public}{tables}"), format!("{list}{public}")] {
            assert_eq!(redact(&exercise(&scenario)), Some(format!("{HEADER}\n{}", exercise(public))));
        }
        let chosen = exercise(&format!("variation = 1\n{tables}"));
        assert_eq!(redact(&chosen), Some(format!("{HEADER}\n{chosen}")));
    }

    #[test]
    fn private_sections_are_removed_wherever_and_however_they_are_written() {
        let public = "text = '''\n[[solution]] # \"{{a}}\"\n'''\n";
        let text = format!(
            "# secret\nwrong = [\n  {{ title = 'secret' }},\n]\nteacher.teaches = 'secret'\n{public}\
             [[ \"solution\" ]]\nset = ['secret']\n[draw]# secret\nwrong = [1,# secret\n2]\n  [[solution.at]]\nkill = 'secret'"
        );
        let copy = redact(&text).unwrap();
        assert_eq!(copy, format!("{HEADER}\n{public}[draw]\nwrong = [1,\n2]\n"));
        assert_eq!(redact(&copy), Some(copy));
        assert_eq!(redact("[[solution"), None);
    }
}
