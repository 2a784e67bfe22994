//! The options of `wasm-bindgen` that xtask uses, for a machine that can't download that program. Its own package
//! takes twice as long to compile, because it includes a test runner.

use std::env;

use anyhow::{Context as _, Result, bail};
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    bindgen.typescript(true).omit_default_module_path(false);
    let mut arguments = env::args().skip(1);
    let mut folder = None;
    while let Some(argument) = arguments.next() {
        let mut value = || arguments.next().with_context(|| format!("{argument} needs a value"));
        match argument.as_str() {
            "--version" => {
                println!("wasm-bindgen {}", wasm_bindgen_shared::version());
                return Ok(());
            }
            "--target" => match value()?.as_str() {
                "web" => bindgen.web(true)?,
                "nodejs" => bindgen.nodejs(true)?,
                other => bail!("the target {other} is not supported"),
            },
            "--no-typescript" => bindgen.typescript(false),
            "--omit-default-module-path" => bindgen.omit_default_module_path(true),
            "--keep-lld-exports" => bindgen.keep_lld_exports(true),
            "--no-demangle" => bindgen.demangle(false),
            "--remove-name-section" => bindgen.remove_name_section(true),
            "--out-name" => bindgen.out_name(&value()?),
            "--out-dir" => {
                folder = Some(value()?);
                continue;
            }
            option if option.starts_with('-') => bail!("the option {option} is not supported"),
            input => bindgen.input_path(input),
        };
    }
    bindgen.generate(folder.context("--out-dir is missing")?)
}
