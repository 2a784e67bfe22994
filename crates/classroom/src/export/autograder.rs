//! The result files of autograders, each for one student.

use std::collections::BTreeMap;

use anyhow::{Result, bail};
use replicarium_engine::text::quoted;
use replicarium_report::{CriterionReport, GradeReport};
use serde_json::{Value, json};

use super::ungradable;
use crate::results::{Points, Row};

/// Gradescope's `results.json`. It has no maximum of its own, so the points of an earlier revision are scaled.
pub fn gradescope(row: &Row, maximum: u32) -> Value {
    let scaled = |points: Points| row.scaled(points, Points::whole(maximum));
    let test = |(criterion, points): (&CriterionReport, Points)| {
        json!({
            "name": criterion.title,
            "score": scaled(points),
            "max_score": scaled(Points::whole(criterion.maximum)),
            "status": if criterion.passed { "passed" } else { "failed" },
            "output": criterion.feedback,
        })
    };
    json!({
        "score": scaled(row.score().unwrap_or_default()),
        "output": row.grade.as_ref().map_or_else(|| ungradable(row), summary),
        // The output may quote the student's text, and Gradescope would render it as HTML.
        "output_format": "text",
        "test_output_format": "text",
        "test_name_format": "text",
        "visibility": "visible",
        "stdout_visibility": "hidden",
        "tests": row.criteria().map(test).collect::<Vec<_>>(),
    })
}

/// `PrairieLearn`'s `results.json`. A submission that is not gradable costs no attempt.
pub fn prairielearn(row: &Row) -> Value {
    let not_gradable = |why: &str| json!({ "gradable": false, "format_errors": [why], "score": 0.0, "tests": [] });
    let Some(grade) = &row.grade else { return not_gradable(&ungradable(row)) };
    if let Some(refusal) = &grade.refusal {
        return not_gradable(refusal);
    }
    let test = |(criterion, points): (&CriterionReport, Points)| {
        json!({
            "name": criterion.title,
            "points": points,
            "max_points": criterion.maximum,
            "message": criterion.feedback,
            "output": "",
        })
    };
    json!({
        "gradable": true,
        "format_errors": [],
        "score": row.score().unwrap_or_default().as_f64() / f64::from(grade.maximum.max(1)),
        "output": summary(grade),
        "tests": row.criteria().map(test).collect::<Vec<_>>(),
    })
}

const FIELDS: [&str; 9] =
    ["classroom", "assignment", "assignment_type", "owner", "submission", "commit", "release", "review", "datetime"];

/// The fields of a Classroom 50 result that only its runner knows.
pub struct Fields(BTreeMap<String, String>);

impl Fields {
    pub fn read(arguments: &[String]) -> Result<Self> {
        let mut fields = BTreeMap::new();
        for argument in arguments {
            match argument.split_once('=') {
                Some((key, value)) if FIELDS.contains(&key) => fields.insert(key.to_owned(), value.to_owned()),
                _ => bail!(
                    "--field expects one of {} and a value, as in classroom=cs1, not {}",
                    FIELDS.join(", "),
                    quoted(argument)
                ),
            };
        }
        Ok(Self(fields))
    }

    pub fn has_invalid_submission(&self) -> bool {
        self.0.get("submission").is_some_and(|tag| !tag.starts_with("submit/"))
    }
}

/// Classroom 50's `result.json`, which has whole points.
pub fn classroom50(row: &Row, id: &str, maximum: u32, fields: &Fields) -> Value {
    let test = |name: &str, passed: bool, score: u32, maximum: u32| json!({ "test-name": name, "passed": passed, "score": score, "max-score": maximum });
    let tests = match &row.grade {
        Some(grade) if grade.refusal.is_none() => {
            grade.criteria.iter().map(|one| test(&one.title, one.passed, one.score, one.maximum)).collect()
        }
        // An empty list would be shown as a success.
        grade => {
            let mut failed = test("The submission can be graded", false, 0, maximum);
            failed["output"] = grade.as_ref().map_or_else(|| ungradable(row), summary).into();
            vec![failed]
        }
    };
    let mut result = json!({
        "schema": "classroom50/result/v1",
        "classroom": "unknown",
        "assignment": id,
        "submission": "submit/unknown",
        "commit": "unknown",
        "release": "unknown",
        "review": "unknown",
        "datetime": null,
        "score": row.grade.as_ref().map_or(0, |grade| grade.score),
        "max-score": row.grade.as_ref().filter(|grade| grade.refusal.is_none()).map_or(maximum, |grade| grade.maximum),
        "tests": tests,
    });
    for (key, value) in &fields.0 {
        result[key] = value.as_str().into();
    }
    result
}

fn summary(grade: &GradeReport) -> String {
    let notes: Vec<&str> = grade.refusal.iter().chain(&grade.notes).map(String::as_str).collect();
    if notes.is_empty() { grade.title.clone() } else { format!("{}. {}", grade.title, notes.join(" ")) }
}
