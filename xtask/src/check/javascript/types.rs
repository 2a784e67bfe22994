//! Type checking of JavaScript with `tsc`.

use std::path::Path;

use anyhow::{Context as _, Result, bail};

use super::files::EXEMPT;
use crate::project::Project;
use crate::system::process::command;

const COMMON: &str = "--noEmit --allowJs --checkJs --strict --skipLibCheck --target es2022 --pretty false";

/// The options for code that runs in browsers.
pub const BROWSER: &str = "--lib es2022,dom,dom.iterable --module esnext --moduleResolution bundler";

/// The options for code that runs in Node.
pub const NODE: &str = "--lib es2022 --module nodenext --types node";

/// Checks `files` for one platform, with the compiler and the type definitions in `modules`.
pub fn check(project: &Project, modules: &Path, platform: &str, files: &[String]) -> Result<()> {
    if files.is_empty() {
        return Ok(());
    }
    // Browser code must not see Node's types, and the command line has no way to give an empty `--types`.
    let type_roots = modules.join(if platform == NODE { "@types" } else { "none" });
    let mut tsc = command("node");
    tsc.current_dir(project.root()).arg(modules.join("typescript/bin/tsc"));
    tsc.args(COMMON.split(' ')).args(platform.split(' '));
    tsc.arg("--typeRoots").arg(type_roots).arg("--baseUrl").arg(modules).args(files);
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
