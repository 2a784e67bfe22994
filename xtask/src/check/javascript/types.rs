//! Type checking of JavaScript with `tsc`.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use serde_json::{Value, json};

use super::files::EXEMPT;
use crate::project::Project;
use crate::system::files;
use crate::system::process::command;

/// Where code runs.
#[derive(Clone, Copy)]
pub enum Platform {
    Browser,
    Node,
}

/// The `tsconfig.json` for these files. They import the packages in `modules` by name.
fn configuration(platform: Platform, modules: &Path, files: &[PathBuf]) -> Value {
    let mut options = match platform {
        Platform::Browser => {
            json!({ "lib": ["es2024", "dom"], "module": "esnext", "moduleResolution": "bundler", "types": [] })
        }
        Platform::Node => {
            json!({ "lib": ["es2025"], "module": "nodenext", "types": ["node"], "typeRoots": [modules.join("@types")] })
        }
    };
    for flag in ["noEmit", "allowJs", "checkJs", "strict", "skipLibCheck"] {
        options[flag] = true.into();
    }
    options["paths"] = json!({ "*": [modules.join("*")] });
    json!({ "compilerOptions": options, "files": files })
}

/// Checks `sources` for one platform, with the compiler and the type definitions in `modules`.
pub fn check(project: &Project, modules: &Path, platform: Platform, sources: &[String]) -> Result<()> {
    if sources.is_empty() {
        return Ok(());
    }
    let paths: Vec<PathBuf> = sources.iter().map(|source| project.root().join(source)).collect();
    let tsconfig = project.target().join("tsconfig.json");
    files::write(&tsconfig, configuration(platform, modules, &paths).to_string())?;
    let mut tsc = command("node");
    tsc.current_dir(project.root()).arg(modules.join("typescript/bin/tsc"));
    tsc.args(["--pretty", "false", "--project"]).arg(tsconfig);
    let output = tsc.output().context("`tsc` can't be started")?;
    let report = String::from_utf8_lossy(&output.stdout);
    let errors = without_exempt(&report);
    if !errors.is_empty() {
        println!("{}", errors.join("\n"));
        bail!("tsc does not pass");
    }
    if !output.status.success() && (report.is_empty() || !output.stderr.is_empty()) {
        bail!("tsc failed ({}): {}", output.status, String::from_utf8_lossy(&output.stderr).trim());
    }
    Ok(())
}

/// The lines of a report that are not about exempt files, which `tsc` checks too when a new file imports them.
fn without_exempt(report: &str) -> Vec<&str> {
    let mut is_exempt = false;
    let keep = |line: &&str| {
        if !line.starts_with(' ') {
            is_exempt = line.split_once('(').is_some_and(|(file, _)| EXEMPT.contains(&file));
        }
        !is_exempt
    };
    report.lines().filter(keep).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_errors_in_exempt_files_are_dropped() {
        let kept = ["static/new.js(1,2): error TS2322: b", "  detail of b", "error TS2688: c"];
        let report = format!("static/embed/page.js(3,4): error TS7006: a\n  detail of a\n{}\n", kept.join("\n"));
        assert_eq!(without_exempt(&report), kept);
    }
}
