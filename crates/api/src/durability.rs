//! The model of durability, as a function.

#![allow(clippy::missing_errors_doc, reason = "these docs are also the JavaScript docs, which use `@throws`")]

use anyhow::ensure;
use js_sys::{Array, Error, Object, Reflect};
use replicarium_durability::{Goal, Inputs, Model, Report, Sampler, chart};
use replicarium_engine::text::quoted;
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast as _, JsValue};

use super::convert::{error, is_nullish, to_js};
use super::guard::guarded;
use super::session::find;

#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = include_str!("durability.d.ts");

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Answer {
    #[serde(flatten)]
    report: Report,
    svg: String,
    loss_scenario: Option<String>,
}

/// Computes a design's yearly chance of data loss, its availability and its cost.
///
/// @param options - The model's inputs, such as `{ redundancy: "6 + 3", repair: "1 day" }`.
/// @throws Error if an option is unknown or invalid, or the inputs are impossible.
#[wasm_bindgen(unchecked_return_type = "DurabilityAnswer")]
pub fn durability(
    #[wasm_bindgen(unchecked_optional_param_type = "DurabilityOptions")] options: &JsValue,
) -> Result<JsValue, Error> {
    guarded(|| {
        let mut options = Options::read(options)?;
        let inputs = match options.take("scenario") {
            Some(scenario) => find(&scenario, &[])?.durability().map_err(error)?,
            None => Inputs::default(),
        };
        to_js(&options.answer(inputs).map_err(error)?)
    })
}

/// Names and values, as text.
struct Options(Vec<(String, String)>);

impl Options {
    fn read(options: &JsValue) -> Result<Self, Error> {
        if is_nullish(options) {
            return Ok(Self(Vec::new()));
        }
        let wrong = || error("the options must be an object of strings, numbers and booleans, such as { copies: 3 }");
        if !options.is_object() || Array::is_array(options) {
            return Err(wrong());
        }
        let mut texts = Vec::new();
        for key in Object::keys(options.unchecked_ref::<Object>()).iter() {
            let name = key.as_string().unwrap_or_default();
            let value = Reflect::get(options, &key).map_err(|_| wrong())?;
            let number = value.as_f64().map(|it| it.to_string());
            let flag = value.as_bool().map(|it| it.to_string());
            if !is_nullish(&value) {
                texts.push((name, value.as_string().or(number).or(flag).ok_or_else(wrong)?));
            }
        }
        Ok(Self(texts))
    }

    fn take(&mut self, name: &str) -> Option<String> {
        self.0.iter().position(|(given, _)| given == name).map(|index| self.0.remove(index).1)
    }

    fn take_whole(&mut self, name: &str, least: u64, most: u64) -> anyhow::Result<Option<u64>> {
        let Some(text) = self.take(name) else { return Ok(None) };
        let number = text.parse().ok().filter(|number| (least..=most).contains(number));
        ensure!(number.is_some(), "{name} must be a whole number from {least} to {most}, not {}", quoted(&text));
        Ok(number)
    }

    fn answer(mut self, mut inputs: Inputs) -> anyhow::Result<Answer> {
        let goal = Goal::from_texts(self.take("goal").as_deref(), self.take("availabilityGoal").as_deref())?;
        let seed = self.take_whole("seed", 0, (1 << 53) - 1)?.unwrap_or(1);
        let trials = self.take_whole("trials", 1, Sampler::TRIALS_LIMIT.into())?;
        inputs.set_all(&self.0)?;
        let model = Model::new(&inputs)?;
        let mut sampler = Sampler::new(&model, seed);
        sampler.sample(0..trials.map_or(Ok(Sampler::DEFAULT_TRIALS), u32::try_from)?);
        let report = model.report(sampler.estimate(), goal);
        Ok(Answer {
            svg: chart::svg(&report.designs),
            loss_scenario: model.sample_loss(seed).to_scenario().ok(),
            report,
        })
    }
}

#[cfg(test)]
mod tests {
    use replicarium_durability::{INPUTS, Input};

    #[test]
    fn the_typescript_options_have_every_input() {
        let fields = include_str!("durability.d.ts").lines().filter_map(|line| line.trim().split_once("?:"));
        let inputs: Vec<Input> = fields.filter_map(|(name, _)| Input::find(name).copied()).collect();
        assert_eq!(inputs, INPUTS);
    }
}
