//! The time to estimate the chance of losing any file within ± 5 %, by guided and by plain sampling.

#[cfg(not(target_arch = "wasm32"))]
use std::time::Instant;

use replicarium_durability::{Goal, Inputs, Model, Sampler, format};
use wasm_bindgen_test::wasm_bindgen_test;
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::{Instant, console_log as println};

/// There are 1,000 disks unless a case says otherwise.
const CASES: [&[(&str, &str)]; 5] = [
    &[("redundancy", "6 + 3"), ("burst", "none"), ("repair", "1 h")],
    &[("redundancy", "6 + 9"), ("burst", "1 % once a year")],
    &[("redundancy", "3 copies")],
    &[("redundancy", "6 + 3"), ("zone_losses", "every 1000 years"), ("placement", "random")],
    &[("redundancy", "10 + 4"), ("disks", "10000")],
];
const PLAIN_YEARS: u32 = 2_000;

/// The result, and the seconds of the fastest of five runs, which other processes disturbed least.
fn timed<T>(mut work: impl FnMut() -> T) -> (T, f64) {
    let runs = (0..5).map(|_| {
        let start = Instant::now();
        (work(), start.elapsed().as_secs_f64())
    });
    runs.min_by(|a, b| a.1.total_cmp(&b.1)).expect("there are five")
}

#[wasm_bindgen_test(unsupported = test)]
fn time_to_five_percent() {
    for case in CASES {
        let mut inputs = Inputs::default();
        case.iter().try_for_each(|(name, text)| inputs.set(name, text)).expect("it is valid");
        let model = Model::new(&inputs).expect("it is valid");
        let (estimate, guided) = timed(|| Sampler::new(&model, 1).finish());
        assert!(estimate.is_converged);
        let chance = estimate.probability.expect("it has converged");

        let mut sampler = Sampler::plain(&model, 1);
        let ((), plain) = timed(|| sampler.sample(0..PLAIN_YEARS));
        let years_needed = (1.96_f64 / 0.05).powi(2) * (1.0 - chance) / chance;
        let plain = format::duration(plain / f64::from(PLAIN_YEARS) * years_needed);

        let (_, chart) = timed(|| (model.summary(), model.points()));
        let (_, goal) = timed(|| model.cheapest(&Goal::new(11.0)));
        let [guided, chart, goal] = [guided, chart, goal].map(|seconds| format::number(seconds * 1e3));
        println!("{} {case:?}\n  {estimate}, unrounded {chance:e}", std::env::consts::ARCH);
        println!("  guided {guided} ms; plain would need {plain}; summary and chart {chart} ms; goal {goal} ms");
    }
}
