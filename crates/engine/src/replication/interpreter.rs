//! The interpreter that runs a protocol written in JavaScript. The engine has none of its own, so its host lends one.

use std::sync::OnceLock;

/// Runs one handler of a source. The second argument is the call, as JSON, and the result has a line for each effect.
/// It returns `None` while the interpreter is still being downloaded. An empty call only asks for that.
pub type Interpreter = fn(&str, &str) -> Option<String>;

static INTERPRETER: OnceLock<Interpreter> = OnceLock::new();

/// Sets the interpreter of this process. Only the first call has an effect.
pub fn set_interpreter(interpreter: Interpreter) {
    INTERPRETER.get_or_init(|| interpreter);
}

/// Whether this process can run protocols that are written in JavaScript.
#[must_use]
pub fn has_interpreter() -> bool {
    INTERPRETER.get().is_some()
}

pub(crate) fn is_being_downloaded() -> bool {
    has_interpreter() && interpret("", "").is_none()
}

pub(super) fn interpret(source: &str, call: &str) -> Option<String> {
    INTERPRETER.get()?(source, call)
}
