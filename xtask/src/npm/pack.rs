//! The package's files other than the Wasm.

use std::path::Path;

use anyhow::{Context as _, Result, bail};

use crate::files::{copy, copy_folder, read_text as read, write};
use crate::project::Project;

/// The files that are copied unchanged, each with its name in the package.
const COPIES: [(&str, &str); 8] = [
    ("npm/figure.d.ts", "figure.d.ts"),
    ("npm/node.js", "node.js"),
    ("npm/browser.js", "browser.js"),
    ("npm/interpreter-node.js", "interpreter-node.js"),
    ("npm/interpreter-browser.js", "interpreter-browser.js"),
    ("npm/README.md", "README.md"),
    ("LICENSE-APACHE", "LICENSE-APACHE"),
    ("LICENSE-MIT", "LICENSE-MIT"),
];

/// wasm-bindgen's glue code, each file with its name in the package.
const GLUE: [(&str, &str); 2] = [("nodejs/replicarium.js", "node.cjs"), ("web/replicarium.js", "web.js")];

/// wasm-bindgen's type declarations, each with its name in the package.
const TYPES: [(&str, &str); 3] = [
    ("nodejs/replicarium.d.ts", "replicarium.d.ts"),
    ("nodejs/replicarium.d.ts", "replicarium.d.cts"),
    ("web/replicarium.d.ts", "web.d.ts"),
];

/// A session supports `using`, whose symbol is only in TypeScript's `esnext` library.
const LIBRARY: &str = "/// <reference lib=\"esnext.disposable\" />\n";

/// Puts all files but the Wasm into the package.
pub fn assemble(project: &Project, work: &Path, package: &Path) -> Result<()> {
    for (from, to) in COPIES {
        copy(&project.root().join(from), &package.join(to))?;
    }
    copy_folder(&project.root().join("npm/cli"), &package.join("cli"))?;
    copy_folder(&project.root().join("npm/development"), &package.join("development"))?;
    copy_folder(&project.root().join("npm/autograders"), &package.join("autograders"))?;
    if !project.dist().join("index.html").is_file() {
        bail!("{} has no built site: run `cargo xtask build`", project.dist().display());
    }
    copy_folder(&project.dist(), &package.join("site"))?;
    super::docs::copy(&project.root().join("docs"), &package.join("docs"))?;
    for (from, to) in GLUE {
        write(&package.join(to), with_freed_check(read(&work.join(from))?)?)?;
    }
    for (from, to) in TYPES {
        write(&package.join(to), LIBRARY.to_owned() + &read(&work.join(from))?)?;
    }
    let template = read(&project.root().join("npm/package.json"))?;
    let manifest = with_version(&template, &version(&read(&project.root().join("Cargo.toml"))?)?)?;
    write(&package.join("package.json"), manifest)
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

/// The version of the workspace, which is the package's too.
fn version(cargo_toml: &str) -> Result<String> {
    let mut section = cargo_toml.lines().skip_while(|line| *line != "[workspace.package]");
    let version = section.find_map(|line| line.strip_prefix("version = \"")?.strip_suffix('"'));
    version.map(str::to_owned).context("Cargo.toml names no version")
}

/// The package's manifest, with the version in place of the template's placeholder.
fn with_version(template: &str, version: &str) -> Result<String> {
    const PLACE: &str = "\"version\": \"0.0.0\"";
    if template.matches(PLACE).count() != 1 {
        bail!("npm/package.json has no place for the version: {PLACE}");
    }
    Ok(template.replace(PLACE, &format!("\"version\": \"{version}\"")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_the_workspaces() {
        assert_eq!(version("[workspace.package]\nversion = \"1.2.3\"\n").unwrap(), "1.2.3");
        assert!(version("[workspace]\n").is_err());
    }

    #[test]
    fn the_template_needs_a_version_placeholder() {
        assert_eq!(with_version(r#"{ "version": "0.0.0" }"#, "1.2.3").unwrap(), r#"{ "version": "1.2.3" }"#);
        assert!(with_version("{}", "1.2.3").is_err());
    }
}
