//! Changes to the JavaScript that wasm-bindgen generates.

use anyhow::{Context as _, Result, bail};

/// Jest's jsdom environment lacks these globals.
const NODE_IMPORTS: &str = "const { TextDecoder, TextEncoder } = require(\"util\");\n";

/// Like [`with_checks`], for Node's glue.
pub fn for_node(glue: &str, check: &str) -> Result<String> {
    let (first_line, rest) = glue.split_once('\n').context("wasm-bindgen's glue is empty")?;
    // Deno reads the first line to find the types.
    with_checks(&format!("{first_line}\n{NODE_IMPORTS}{rest}"), check)
}

/// Adds the checks that Rust can't make. `check` is the module that exports `checkArguments`.
pub fn with_checks(glue: &str, check: &str) -> Result<String> {
    let glue = with_freed_check(with_argument_checks(glue)?)?;
    Ok(format!("{glue}\n{}", check.replace("export function", "function")))
}

/// Calls `checkArguments` at the start of each method of `Cluster`.
fn with_argument_checks(glue: &str) -> Result<String> {
    const START: &str = "class Cluster {\n";
    let (before, rest) = glue.split_once(START).context("wasm-bindgen's glue has no class Cluster")?;
    let (body, after) = rest.split_once("\n}\n").context("the class Cluster has no end")?;
    let lines: Vec<String> = body.lines().map(|line| checked_method(line).unwrap_or_else(|| line.to_owned())).collect();
    Ok(format!("{before}{START}{}\n}}\n{after}", lines.join("\n")))
}

/// The line followed by its check, if it begins a public method.
fn checked_method(line: &str) -> Option<String> {
    let (name, parameters) = line.strip_prefix("    ")?.strip_suffix(") {")?.split_once('(')?;
    let count = parameters.split_terminator(',').count();
    let title = if name == "constructor" { "new Cluster" } else { name };
    let is_public = name.chars().all(char::is_alphanumeric);
    is_public.then(|| format!("{line}\n        checkArguments(this, \"{title}\", {count}, arguments);"))
}

/// Makes a freed object say so. wasm-bindgen rejects it before any of our Rust runs, with "null pointer passed to rust".
fn with_freed_check(mut glue: String) -> Result<String> {
    for class in ["Session", "Cluster"] {
        let unregister = format!("{class}Finalization.unregister(this);");
        if glue.matches(&unregister).count() != 1 {
            bail!("wasm-bindgen no longer frees a {class} with `{unregister}`");
        }
        let getter = format!("get() {{ throw new Error(\"this {} was freed\"); }}", class.to_lowercase());
        let check = format!("Object.defineProperty(this, \"__wbg_ptr\", {{ enumerable: false, {getter} }});");
        glue = glue.replace(&unregister, &format!("{unregister}\n        {check}"));
    }
    Ok(glue)
}
