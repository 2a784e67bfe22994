//! Grading, as functions.

#![allow(clippy::missing_errors_doc, reason = "these docs are also the JavaScript docs, which use `@throws`")]

use js_sys::Error;
use replicarium_course::{Exercise, Secret, Submission};
use replicarium_report::GradeReport;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::convert::{error, is_nullish, text, to_js};
use super::guard::guarded;

/// Grades a submission to an exercise by replaying it.
///
/// @param exercise - The text of the exercise, in TOML.
/// @param name - The short name of the exercise, which is its file name without the extension.
/// @param submission - The text of the submission, in TOML.
/// @param secret - The text of a file of secret seeds, such as `seeds = [71, 2026]`. Criteria that use many seeds are
/// also checked with these.
/// @throws Error if one of the texts is invalid, or the submission belongs to another exercise.
#[wasm_bindgen(unchecked_return_type = "GradeReport")]
pub fn grade(
    #[wasm_bindgen(unchecked_param_type = "string")] exercise: &JsValue,
    #[wasm_bindgen(unchecked_param_type = "string")] name: &JsValue,
    #[wasm_bindgen(unchecked_param_type = "string")] submission: &JsValue,
    #[wasm_bindgen(unchecked_optional_param_type = "string")] secret: &JsValue,
) -> Result<JsValue, Error> {
    guarded(|| {
        let name = text(name, "the name")?;
        let exercise = text(exercise, "the exercise")?;
        let exercise = Exercise::parse(&format!("{name}.toml"), &exercise).map_err(error)?;
        let submission = text(submission, "the submission")?;
        let submission = Submission::read("the submission", &submission).map_err(error)?;
        let secret = if is_nullish(secret) {
            Secret::default()
        } else {
            Secret::read("the secret", &text(secret, "the secret")?).map_err(error)?
        };
        to_js(&GradeReport::from(&replicarium_course::grade(&exercise, &submission, &secret).map_err(error)?))
    })
}
