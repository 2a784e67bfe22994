//! The package's files other than the Wasm.

use std::path::Path;

use anyhow::{Result, bail};

use super::glue;
use crate::build::notices;
use crate::project::Project;
use crate::system::files::{copy, copy_folder, read_text as read, write};

/// The files that are copied unchanged, each with its name in the package.
const COPIES: [(&str, &str); 12] = [
    ("npm/figure.d.ts", "figure.d.ts"),
    ("npm/node.js", "node.js"),
    ("npm/browser.js", "browser.js"),
    ("npm/interpreter-node.js", "interpreter-node.js"),
    ("npm/interpreter-browser.js", "interpreter-browser.js"),
    ("npm/interpreter-node.cjs", "interpreter-node.cjs"),
    ("npm/interpreter-load.js", "interpreter-load.js"),
    ("npm/interpreter-thread.js", "interpreter-thread.js"),
    ("npm/interpreter.d.ts", "interpreter.d.ts"),
    ("npm/interpreter.d.ts", "interpreter.d.cts"),
    ("npm/README.md", "README.md"),
    ("npm/package.json", "package.json"),
];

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
    let check = read(&project.root().join("npm/check-arguments.js"))?;
    write(&package.join("node.cjs"), glue::for_node(&read(&work.join("nodejs/replicarium.js"))?, &check)?)?;
    write(&package.join("web.js"), glue::with_checks(&read(&work.join("web/replicarium.js"))?, &check)?)?;
    for (from, to) in TYPES {
        write(&package.join(to), LIBRARY.to_owned() + &read(&work.join(from))?)?;
    }
    notices::copy_into(project, package)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_package_has_the_version_of_the_workspace() {
        let manifest: serde_json::Value = serde_json::from_str(include_str!("../../../../npm/package.json")).unwrap();
        assert_eq!(manifest["version"], env!("CARGO_PKG_VERSION"), "change the version in npm/package.json too");
    }
}
