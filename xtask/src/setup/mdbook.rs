//! Step: mdBook, which builds the manual.

use anyhow::{Context as _, Result, ensure};

use crate::setup::cargo_install::{self, Tool};
use crate::setup::download::Checksum;
use crate::setup::release::{self, Release, USUAL_EXTENSION};
use crate::setup::step::{Installer, Step};
use crate::system::process::{command, output};

const VERSION: &str = "0.5.4";

/// The theme relies on the markup of this series.
const SERIES: &str = "0.5";

/// mdBook's releases have no checksum files, so the SHA-256 of each archive is pinned here.
const ARCHIVES: [(&str, &str); 5] = [
    ("x86_64-unknown-linux-musl", "5222beabd3e37dc5be0d18ff99b79058469354db5c220153a1b92db5ba12be89"),
    ("aarch64-unknown-linux-musl", "753e5c5c363ee8a56972344dcf91466f005a51db84a7aeffe427ae3ef83d6d44"),
    ("x86_64-apple-darwin", "a47d7bf0d5d670cff9ee6cce95537cbeb62dc10704d9e7131ffbd13e2b59a5de"),
    ("aarch64-apple-darwin", "03e8a6d8b13a2971e0b3280affd03b388373c1485e26f73407c3a76b0b1838df"),
    ("x86_64-pc-windows-msvc", "8a6b2421aa522de06d746871d2b8fff9c8d71773467e310a4516d2566e7f2de4"),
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
        let is_supported = version.starts_with(&format!("mdbook v{SERIES}."));
        ensure!(is_supported, "the manual needs mdBook {SERIES}, but this is {version}");
        Ok(version)
    }

    fn installers(&self) -> Vec<Installer> {
        let options = &["--locked", "--no-default-features", "--features", "search"];
        let tool = Tool { package: "mdbook", version: VERSION.into(), options, release: release() };
        cargo_install::installers_with_conda(&tool, SERIES)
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
