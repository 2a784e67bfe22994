//! Checks the model against formulas, published figures and plain simulation.
#![cfg(not(target_arch = "wasm32"))]

mod availability;
mod formulas;
mod inputs;
mod losses;
mod notes;
mod reference;
mod sampling;

use replicarium_durability::{InputError, Inputs, Model};

/// Settings are written `name=value|name=value`.
fn try_model(settings: &str) -> Result<Model, InputError> {
    let mut inputs = Inputs::default();
    for setting in settings.split_terminator('|') {
        let (name, value) = setting.split_once('=').expect("a setting has a value");
        inputs.set(name, value)?;
    }
    Model::new(&inputs)
}

#[track_caller]
fn model(settings: &str) -> Model {
    try_model(settings).expect("the settings are valid")
}

/// A model in which only whole disks fail, one by one, unless the settings add more.
#[track_caller]
fn simple(settings: &str) -> Model {
    model(&format!("burst=none|latent_errors=none|zone_outages=never|server_outages=never|{settings}"))
}

#[track_caller]
fn assert_close(found: f64, expected: f64, tolerance: f64) {
    assert!((found / expected - 1.0).abs() <= tolerance, "{found:e} is not within {tolerance} of {expected:e}");
}
