//! Builds SCORM packages of the page with the public command line.

use std::fs;

use anyhow::{Context as _, Result};

use crate::project::Project;
use crate::system::headings::under;
use crate::system::process::{command, run};

/// The cargo arguments that run the command line. Packaging is quick, so the build is not optimized.
const REPLICARIUM: [&str; 9] =
    ["run", "--quiet", "--no-default-features", "--features", "cli", "--package", "replicarium", "--", "package"];

/// The SCORM versions.
const VERSIONS: [&str; 2] = ["1.2", "2004"];

/// Makes a package for each version in `dist-scorm/`, of these exercises or of the whole course.
pub fn package(project: &Project, exercises: &[String]) -> Result<()> {
    let folder = project.root().join("dist-scorm");
    fs::create_dir_all(&folder).with_context(|| format!("{} can't be created", folder.display()))?;
    let packages = || {
        VERSIONS.iter().try_for_each(|version| {
            let name = format!("replicarium-scorm-{version}.zip");
            let mut cargo = command("cargo");
            cargo.current_dir(project.root()).args(REPLICARIUM).arg(project.dist()).args(exercises);
            run(cargo.args(["--scorm", version, "--to"]).arg(folder.join(name)))
        })
    };
    under("make the packages", packages).0.context("the packages can't be made")
}
