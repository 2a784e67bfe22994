//! Asks Cargo what it has built. The layout of its build folder is internal, and changes between versions.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, ensure};
use serde_json::Value;

use crate::system::process::Beside;

/// A target that Cargo has compiled, or has found up to date.
#[derive(Debug, PartialEq, Eq)]
pub struct Artifact {
    /// The target's name. A library has underscores where its package has hyphens.
    pub name: String,
    /// Such as `lib`, `cdylib`, `bin`, `test` or `custom-build`.
    pub kinds: Vec<String>,
    pub filenames: Vec<PathBuf>,
    pub executable: Option<PathBuf>,
}

/// Runs Cargo, shows its progress and the compiler's messages, and returns the artifacts, including dependencies.
///
/// It appends an option, so the command must not contain `--`.
pub fn compile(cargo: &mut Command) -> Result<Vec<Artifact>> {
    let mut cargo = Beside::start(cargo.arg("--message-format=json-render-diagnostics"))?;
    let mut artifacts = Vec::new();
    let status = cargo.follow(None, |line, progress| match parse_message(line) {
        Some(message) => artifacts.extend(Artifact::from_message(&message)),
        None => progress.print(line),
    })?;
    ensure!(status.success(), "`{}` failed ({status})", cargo.command_line());
    Ok(artifacts)
}

fn parse_message(line: &str) -> Option<Value> {
    serde_json::from_str::<Value>(line).ok().filter(|message| message["reason"].is_string())
}

impl Artifact {
    fn from_message(message: &Value) -> Option<Self> {
        if message["reason"] != "compiler-artifact" {
            return None;
        }
        Some(Self {
            name: message["target"]["name"].as_str()?.to_owned(),
            kinds: strings(&message["target"]["kind"]).map(str::to_owned).collect(),
            filenames: strings(&message["filenames"]).map(PathBuf::from).collect(),
            executable: message["executable"].as_str().map(PathBuf::from),
        })
    }
}

fn strings(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::system::files;
    use crate::system::process::command;

    fn build(folder: &Path, program: &str) -> Result<Vec<Artifact>> {
        files::write(&folder.join("Cargo.toml"), "package = { name = 'tiny-tool', edition = '2024' }\n[workspace]")?;
        files::write(&folder.join("src/lib.rs"), "")?;
        files::write(&folder.join("src/main.rs"), program)?;
        compile(command("cargo").current_dir(folder).args(["build", "--target-dir", "target"]))
    }

    #[test]
    fn a_build_returns_its_library_and_its_program() {
        let folder = tempfile::tempdir().unwrap();
        let [library, program] = build(folder.path(), "fn main() {}").unwrap().try_into().unwrap();
        assert_eq!(library.name, "tiny_tool");
        assert_eq!(library.kinds, ["lib"]);
        assert!(library.filenames[0].is_file());
        assert_eq!(library.executable, None);
        assert_eq!(program.kinds, ["bin"]);
        assert!(program.executable.unwrap().is_file());
    }

    #[test]
    fn a_failed_build_is_an_error() {
        let folder = tempfile::tempdir().unwrap();
        assert!(build(folder.path(), "fn main(").unwrap_err().to_string().contains("`cargo build"));
    }

    #[test]
    fn other_output_is_not_a_message() {
        for line in ["warning: unused variable", "42", "{}", ""] {
            assert_eq!(parse_message(line), None, "{line}");
        }
    }
}
