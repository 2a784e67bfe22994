//! Lends the engine the page's interpreter, for protocols that are written in JavaScript.

use replicarium_session::InterpreterTimeouts;
use wasm_bindgen::prelude::*;

#[wasm_bindgen]
extern "C" {
    /// `static/workshop/on-demand.js` defines it.
    #[wasm_bindgen(js_name = replicariumInterpret, catch)]
    fn interpret(source: &str, call: &str) -> Result<Option<String>, JsValue>;
}

/// Called once, before any scenario is read.
pub fn install() {
    replicarium_engine::replication::set_interpreter(|source, call| {
        let output = interpret(source, call).unwrap_or_else(|_| Some("error\tthis page has no interpreter".to_owned()));
        output.map(InterpreterTimeouts::record)
    });
}
