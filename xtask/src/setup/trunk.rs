//! Step: Trunk, which only its own suite needs.

use anyhow::{Context as _, Result, ensure};

use crate::setup::cargo_install::{self, Tool};
use crate::setup::download::Checksum;
use crate::setup::release::{self, Release, USUAL_EXTENSION};
use crate::setup::step::{Installer, Step};
use crate::system::process::{command, output};

/// The latest release, which users install. `Trunk.toml` also accepts older ones.
const VERSION: &str = "0.22.1";

pub struct Trunk;

impl Step for Trunk {
    fn name(&self) -> String {
        "Trunk".into()
    }

    fn usual_duration(&self) -> &'static str {
        "10 s, or 5 min from source"
    }

    fn detect(&self) -> Result<String> {
        let version = output(command("trunk").arg("--version")).context("trunk is not installed")?;
        ensure!(is_recent(&version), "the tests need Trunk {VERSION} or later, but this is {version}");
        Ok(version)
    }

    fn installers(&self) -> Vec<Installer> {
        let tool = Tool { package: "trunk", version: VERSION.into(), options: &["--locked"], release: release() };
        cargo_install::installers_with_conda(&tool, VERSION)
    }

    fn manual_instructions(&self) -> String {
        cargo_install::by_hand(&format!("trunk@{VERSION} --locked"))
    }
}

fn is_recent(version: &str) -> bool {
    let numbers = |text: &str| text.split(['.', ' ', '-']).filter_map(|part| part.parse().ok()).collect::<Vec<u32>>();
    numbers(version) >= numbers(VERSION)
}

fn release() -> Option<Release> {
    let platform = release::platform("gnu")?;
    let file = format!("v{VERSION}/trunk-{platform}.{USUAL_EXTENSION}");
    Some(Release::on_github("trunk-rs/trunk", &file, Checksum::Published(".sha256"), &["trunk"]))
}
