//! The package's files other than the Wasm.

use std::path::Path;

use anyhow::{Result, bail};

use crate::build::notices;
use crate::project::Project;
use crate::system::files::{copy, copy_folder, read_text as read, write};

/// The files that are copied unchanged, each with its name in the package.
const COPIES: [(&str, &str); 7] = [
    ("npm/figure.d.ts", "figure.d.ts"),
    ("npm/node.js", "node.js"),
    ("npm/browser.js", "browser.js"),
    ("npm/interpreter-node.js", "interpreter-node.js"),
    ("npm/interpreter-browser.js", "interpreter-browser.js"),
    ("npm/README.md", "README.md"),
    ("npm/package.json", "package.json"),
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
    notices::copy_into(project, package)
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

#[cfg(test)]
mod tests {
    #[test]
    fn the_package_has_the_version_of_the_workspace() {
        let manifest: serde_json::Value = serde_json::from_str(include_str!("../../../../npm/package.json")).unwrap();
        assert_eq!(manifest["version"], env!("CARGO_PKG_VERSION"), "change the version in npm/package.json too");
    }
}
