//! Loads the interpreter for protocols that are written in JavaScript.

use replicarium_session::InterpreterTimeouts;
use wasm_bindgen::prelude::*;

#[wasm_bindgen]
extern "C" {
    /// `replicarium/interpreter` defines it.
    #[wasm_bindgen(js_name = replicariumInterpret, catch)]
    fn interpret(source: &str, call: &str) -> Result<Option<String>, JsValue>;
}

/// Lends the engine the interpreter that the package has loaded. Programs import `replicarium/interpreter` instead.
#[wasm_bindgen(js_name = useInterpreter, skip_typescript)]
pub fn use_interpreter() {
    replicarium_engine::replication::set_interpreter(|source, call| {
        let output = interpret(source, call).unwrap_or_else(|_| Some("error\tthe interpreter has failed".to_owned()));
        output.map(InterpreterTimeouts::record)
    });
}
