//! Times each job at its usual size and at ten times that, on any target. `cargo xtask bench --growth` runs this natively
//! and in Node.

mod commands;
mod job;
mod methods;
#[path = "../timing/mod.rs"]
mod timing;

use timing::print_line;
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test(unsupported = test)]
fn growth() {
    print_line(job::HEADING);
    for job in methods::jobs().into_iter().chain(commands::jobs()) {
        print_line(&job.row());
    }
}
