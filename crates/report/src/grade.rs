//! A grade, as JSON.

use replicarium_course::{CriterionGrade, Grade};
use serde::{Deserialize, Serialize};

/// The grade of a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct GradeReport {
    /// The short name of the exercise.
    pub exercise: String,
    /// The title of the exercise.
    pub title: String,
    /// The seed of the variant, as a decimal string.
    pub seed: String,
    /// The name in the submission, if it has one.
    pub name: Option<String>,
    /// The points earned.
    pub score: u32,
    /// The points available.
    pub maximum: u32,
    /// Whether the submission earned all the points.
    pub passed: bool,
    /// Why the submission was not graded, if it breaks the exercise's rules.
    pub refusal: Option<String>,
    /// The result for each criterion and question, in the order of the exercise.
    pub criteria: Vec<CriterionReport>,
    /// Further remarks, as sentences.
    pub notes: Vec<String>,
}

/// The result for one criterion or question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CriterionReport {
    /// Its short name.
    pub id: String,
    /// The requirement or the question.
    pub title: String,
    /// The points earned.
    pub score: u32,
    /// The points available.
    pub maximum: u32,
    /// Whether the criterion is met, or the answer is correct.
    pub passed: bool,
    /// The explanation of the result, followed by what was observed in the run.
    pub feedback: String,
}

impl From<&Grade> for GradeReport {
    fn from(grade: &Grade) -> Self {
        Self {
            exercise: grade.exercise.clone(),
            title: grade.title.clone(),
            seed: grade.seed.to_string(),
            name: grade.name.clone(),
            score: grade.score,
            maximum: grade.maximum,
            passed: grade.passed,
            refusal: grade.refusal.clone(),
            criteria: grade.criteria.iter().map(CriterionReport::from).collect(),
            notes: grade.notes.clone(),
        }
    }
}

impl From<&CriterionGrade> for CriterionReport {
    fn from(criterion: &CriterionGrade) -> Self {
        Self {
            id: criterion.id.clone(),
            title: criterion.title.clone(),
            score: criterion.score,
            maximum: criterion.maximum,
            passed: criterion.passed,
            feedback: criterion.told(),
        }
    }
}
