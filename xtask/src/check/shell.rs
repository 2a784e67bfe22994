//! The lint of shell scripts.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::project::Project;
use crate::system::process::{command, find, run};
use crate::system::{apt, checkout};

/// Runs `shellcheck` on every shell script of the project.
pub fn lint(project: &Project) -> Result<()> {
    if find("shellcheck").is_none() {
        apt::install(&["shellcheck"]).context("shellcheck is missing; install it with your package manager")?;
    }
    let mut scripts = checkout::files(project.root())?;
    scripts.retain(|file| is_script(&project.root().join(file)));
    println!("{} files", scripts.len());
    run(command("shellcheck").current_dir(project.root()).args(scripts)).context("ShellCheck does not pass")
}

fn is_script(path: &Path) -> bool {
    let mut start = Vec::new();
    File::open(path).and_then(|file| file.take(80).read_to_end(&mut start)).is_ok()
        && String::from_utf8_lossy(&start).lines().next().is_some_and(is_shell_shebang)
}

fn is_shell_shebang(line: &str) -> bool {
    line.starts_with("#!") && line.split(['/', ' ']).any(|word| matches!(word, "sh" | "bash"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shell_script_is_recognized_by_its_first_line() {
        assert!(is_shell_shebang("#!/usr/bin/env bash") && is_shell_shebang("#!/bin/sh -e"));
        assert!(!is_shell_shebang("#!/usr/bin/env node") && !is_shell_shebang("# Run it with bash"));
    }
}
