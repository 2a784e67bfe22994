//! Step: mdBook, which builds the manual.

use anyhow::{Context as _, Result, ensure};

use crate::setup::cargo_install::{self, Tool};
use crate::setup::download::Checksum;
use crate::setup::release::{self, Release, USUAL_EXTENSION};
use crate::setup::step::{Installer, Step};
use crate::system::process::{command, output};

const VERSION: &str = "0.5.2";

/// The theme relies on the markup of this series.
const SERIES: &str = "mdbook v0.5.";

/// mdBook's releases have no checksum files, so the SHA-256 of each archive is pinned here.
const ARCHIVES: [(&str, &str); 5] = [
    ("x86_64-unknown-linux-musl", "8e9d802bbecea34380aabfc65bec4fdba23c07453ef2c7e06fa34c282082e2c4"),
    ("aarch64-unknown-linux-musl", "fb229bfdc68dd6c93692e64c502a67a8d3d2fc35c37c61fc72768843e6476add"),
    ("x86_64-apple-darwin", "17cc64478ec279a73881420e850bd8f9d460552e56b50159ff465bc97eb90d6c"),
    ("aarch64-apple-darwin", "da2f55653e96e3f6e1c53e2e13e91cc0cfbce8ab971c2e0de792c0f1f8d24222"),
    ("x86_64-pc-windows-msvc", "e78fa1159bfc381d03f9c6659c48c883706497dc63c9153007a8a4c8df8da166"),
];

pub struct MdBook;

impl Step for MdBook {
    fn name(&self) -> String {
        "mdBook".into()
    }

    fn usual_duration(&self) -> &'static str {
        "10 s, or a few minutes from source"
    }

    fn detect(&self) -> Result<String> {
        let version = output(command("mdbook").arg("--version")).context("mdbook is not installed")?;
        ensure!(version.starts_with(SERIES), "the manual needs {SERIES}x, but this is {version}");
        Ok(version)
    }

    fn installers(&self) -> Vec<Installer> {
        let options = &["--locked", "--no-default-features", "--features", "search"];
        cargo_install::installers_with_conda(&Tool {
            package: "mdbook",
            version: VERSION.into(),
            options,
            release: release(),
        })
    }

    fn without(&self) -> Option<&'static str> {
        Some("the site is built without the manual, whose pages are also in docs/")
    }

    fn manual_instructions(&self) -> String {
        cargo_install::by_hand(&format!("mdbook@{VERSION} --locked"))
    }
}

fn release() -> Option<Release> {
    let platform = release::platform("musl")?;
    let (_, checksum) = ARCHIVES.into_iter().find(|(name, _)| *name == platform)?;
    let file = format!("v{VERSION}/mdbook-v{VERSION}-{platform}.{USUAL_EXTENSION}");
    Some(Release::on_github("rust-lang/mdBook", &file, Checksum::Pinned(checksum), &["mdbook"]))
}
