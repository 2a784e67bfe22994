//! What a cluster throws.

use js_sys::{Array, Error, Reflect, Uint8Array};
use replicarium_cluster::ErrorKind;
use wasm_bindgen::JsValue;

/// More than the frames of Wasm between a method and its error.
const WASM_FRAMES: f64 = 30.0;

/// A `ClusterError`.
pub struct Failure(Error);

impl Failure {
    fn new(message: &str, kind: ErrorKind, reason: &str, link: Option<&str>, values: &[Vec<u8>]) -> Self {
        let error = with_callers_stack(message).unwrap_or_else(|| Error::new(message));
        error.set_name("ClusterError");
        let values: Array = values.iter().map(|value| Uint8Array::from(value.as_slice())).collect();
        let fields: [(&str, JsValue); 4] = [
            ("kind", kind.to_string().into()),
            ("reason", reason.into()),
            ("link", link.into()),
            ("values", values.into()),
        ];
        for (name, value) in fields {
            Reflect::set(&error, &name.into(), &value).expect("an error is an object");
        }
        Self(error)
    }
}

impl From<replicarium_cluster::Error> for Failure {
    fn from(cause: replicarium_cluster::Error) -> Self {
        Self::new(&cause.to_string(), cause.kind(), cause.reason(), cause.link(), cause.values())
    }
}

impl From<Error> for Failure {
    fn from(wrong_argument: Error) -> Self {
        let reason = String::from(wrong_argument.message());
        Self::new(&reason, ErrorKind::Invalid, &reason, None, &[])
    }
}

impl From<Failure> for JsValue {
    fn from(failure: Failure) -> Self {
        failure.0.into()
    }
}

/// An error whose stack shows the line of the test. V8 keeps ten frames, which those of Wasm would use up. `None` in an
/// engine without that limit.
fn with_callers_stack(message: &str) -> Option<Error> {
    let class = Reflect::get(&js_sys::global(), &"Error".into()).ok()?;
    let key = JsValue::from("stackTraceLimit");
    let limit = Reflect::get(&class, &key).ok()?.as_f64()?;
    Reflect::set(&class, &key, &(limit + WASM_FRAMES).into()).ok()?;
    let error = Error::new(message);
    Reflect::set(&class, &key, &limit.into()).ok()?;
    let stack = Reflect::get(&error, &"stack".into()).ok()?.as_string()?;
    let frames: Vec<&str> = stack.lines().filter(|line| !line.contains("wasm-function[")).collect();
    Reflect::set(&error, &"stack".into(), &frames.join("\n").into()).ok()?;
    Some(error)
}
