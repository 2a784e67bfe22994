//! The hook that `Trunk.toml` runs. It builds the site into Trunk's staging folder.

use std::env;
use std::path::PathBuf;

use anyhow::{Context as _, Result};

use crate::build::{self, Mode};
use crate::build::{offline, sizes};
use crate::project::{Project, SiteUse};
use crate::system::files;

/// Only the script with which `trunk serve` reloads a page has this.
const RELOAD_MARK: &str = "__TRUNK_ADDRESS__";

/// Builds the optimized site for `--release`, and otherwise the quick one.
pub fn hook(project: &Project) -> Result<()> {
    let staging = env::var_os("TRUNK_STAGING_DIR").map(PathBuf::from);
    let staging = staging.context("only Trunk runs this command: use `trunk serve`, or `cargo xtask serve`")?;
    // The build empties the folder.
    let staged_page = files::read_text(&staging.join("index.html"))?;
    let is_release = env::var_os("TRUNK_PROFILE").is_some_and(|profile| profile == "release");
    let (mode, project) = if is_release {
        (Mode::Small, project.with_site_in(staging))
    } else {
        (Mode::Quick, project.with_quick_site(SiteUse::Served).with_site_in(staging))
    };
    build::build(&project, mode.set_up(&project, &[])?.toolchain, mode)?;
    match reload_script(&staged_page) {
        Some(script) => add_to_pages(&project, script),
        None if is_release => sizes::check_site(&project.dist()).map(drop),
        None => Ok(()),
    }
}

/// The script element that `trunk serve` has added to its copy of the page. `trunk build` adds none.
fn reload_script(page: &str) -> Option<&str> {
    let mark = page.find(RELOAD_MARK)?;
    let start = page[..mark].rfind("<script")?;
    let length = page[mark..].find("</script>")? + "</script>".len();
    Some(&page[start..mark + length])
}

/// Makes every page reload after an edit.
fn add_to_pages(project: &Project, script: &str) -> Result<()> {
    let site = project.dist();
    for name in files::below(&site)?.iter().filter(|name| files::has_extension(name, "html")) {
        let page = files::read_text(&site.join(name))?;
        if let Some((body, rest)) = page.rsplit_once("</body>") {
            files::write(&site.join(name), format!("{body}{script}</body>{rest}"))?;
        }
    }
    // Trunk writes its address into each page that it serves, so no page would match its checksum.
    offline::disable(project)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_page_from_trunk_serve_has_a_reload_script() {
        let script = "<script nonce=\"a\">open('{{__TRUNK_ADDRESS__}}')</script>";
        assert_eq!(reload_script(&format!("<script>a()</script>{script}<script>b()</script>")), Some(script));
        assert_eq!(reload_script(include_str!("../../../index.html")), None);
    }
}
