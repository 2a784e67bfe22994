//! The durability model for `static/nines/`, without the engine. `program.d.ts` there describes the JSON.

use replicarium_durability::chart::Chart;
use replicarium_durability::{Design, Goal, INPUTS, Input, InputError, Inputs, Model, Point, Sampler, format};
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

const SEED: u64 = 61;
const GOAL: &str = "goal";
/// The chart has erasure codes only once the reader has chosen one.
const FEW_COPIES: [Design; 3] = [Design::copies(1), Design::copies(2), Design::copies(3)];

/// The fields of the form, as JSON.
#[wasm_bindgen]
#[must_use]
pub fn fields() -> String {
    let field = |input: &Input| {
        json!({
            "name": input.name, "label": input.label, "about": input.about, "default": input.default,
            "choices": input.choices, "source": input.source, "section": input.section, "isMain": input.is_main,
        })
    };
    let goal = json!({
        "name": GOAL, "label": "Find the cheapest design for", "default": "no goal", "isMain": true,
        "about": "The durability that one file should have, such as 11 nines.",
        "choices": ["no goal", "4 nines", "6 nines", "9 nines", "11 nines", "15 nines"],
    });
    INPUTS.iter().map(field).chain([goal]).collect::<Value>().to_string()
}

/// The results for one set of inputs.
#[wasm_bindgen]
pub struct Calculation {
    model: Model,
    sampler: Sampler,
    goal: Option<Goal>,
    cheapest: Option<Point>,
    points: Vec<Point>,
}

#[wasm_bindgen]
impl Calculation {
    /// Takes the inputs that differ from their defaults.
    ///
    /// # Errors
    /// The name of an invalid input and a message, as JSON.
    #[wasm_bindgen(constructor)]
    pub fn new(names: Vec<String>, values: Vec<String>) -> Result<Self, String> {
        let refusal = |error: InputError| json!({ "name": error.input, "message": error.message }).to_string();
        let mut inputs = Inputs::default();
        let mut goal = None;
        for (name, value) in names.into_iter().zip(values) {
            if name == GOAL {
                goal = Some(value.parse::<Goal>().map_err(refusal)?);
            } else {
                inputs.set(&name, &value).map_err(refusal)?;
            }
        }
        let model = Model::new(&inputs).map_err(refusal)?;
        let cheapest = goal.as_ref().and_then(|goal| model.cheapest(goal));
        let mut points = if inputs.design().data == 1 { model.points_beside(&FEW_COPIES) } else { model.points() };
        points.extend(cheapest.filter(|found| points.iter().all(|point| point.design != found.design)));
        Ok(Self { sampler: Sampler::new(&model, SEED), model, goal, cheapest, points })
    }

    /// Samples for a moment; returns whether the estimate is finished.
    pub fn step(&mut self) -> bool {
        self.sampler.step();
        self.sampler.is_done()
    }

    /// The sentences and the tables, as JSON. The chance of losing any file is among them once it is finished.
    #[must_use]
    pub fn answer(&self) -> String {
        let summary = self.model.summary();
        let estimate = self.sampler.is_done().then(|| self.sampler.estimate());
        let designs = self.points.iter().map(|point| {
            json!([
                point.design.to_string(),
                format!("{:.2}×", point.overhead),
                format::dollars(point.price_per_terabyte),
                format!("{:.1}", point.independent_nines),
                format!("{:.1}", point.nines),
                format!("{:.1}", point.availability_nines),
            ])
        });
        let downtime = summary.availability.parts.iter().map(|part| {
            let time = |minutes: f64| if minutes > 0.0 { format::duration(minutes * 60.0) } else { "none".to_owned() };
            json!([
                part.name,
                format!("{:.1} nines", part.nines),
                time(part.minutes_per_year),
                time(part.failover_minutes_per_year)
            ])
        });
        let other = self.cheapest.as_ref().filter(|point| point.design != summary.design);
        json!({
            "sentence": summary.sentence,
            "availability": summary.availability.sentence,
            "goal": self.goal.as_ref().map(|goal| goal.sentence(&self.model, self.cheapest.as_ref())),
            "cheapest": other.map(|point| point.design.to_string()),
            "anyLoss": estimate.as_ref().map(ToString::to_string),
            "rows": summary.rows(estimate.as_ref()),
            "designs": designs.collect::<Value>(),
            "downtime": downtime.collect::<Value>(),
            "notes": summary.notes,
        })
        .to_string()
    }

    /// The chart, as SVG.
    #[must_use]
    pub fn chart(&self, width: u32, height: u32) -> String {
        Chart::new(&self.points).with_goal(self.goal.as_ref().map(|goal| goal.nines)).svg(width, height)
    }

    /// A sampled loss, as a scenario.
    ///
    /// # Errors
    /// If the engine can't run the design.
    pub fn loss(&self, seed: u32) -> Result<String, String> {
        self.model.sample_loss(seed.into()).to_scenario().map_err(|error| error.message)
    }
}
