//! Builds `docs/` into the site's folder `manual/`, with mdBook.

mod description;
pub mod links;
pub mod published;

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::build::site;
use crate::project::Project;
use crate::setup;
use crate::system::files;
use crate::system::process::{command, run};

const FOLDER: &str = "manual";
const CONTENTS: &str = "SUMMARY.md";
/// The folder of `docs/` with the screenshots.
pub const PICTURES: &str = "pictures";

/// Gets mdBook if it is missing, and adds the manual to a finished site. The offline worker's list is written by then,
/// so a visit to the lab doesn't download the manual.
pub fn add(project: &Project) -> Result<()> {
    let docs = project.root().join("docs");
    let manual = project.dist().join(FOLDER);
    let has_mdbook = setup::mdbook()?;
    files::empty(&manual)?;
    if !has_mdbook {
        return write_notices(&docs, &manual);
    }
    let book = tempfile::tempdir().context("no temporary folder can be created")?;
    prepare(project, &docs, book.path())?;
    run(command("mdbook").arg("build").arg(book.path()).env("MDBOOK_LOG", "warn"))
        .context("the manual can't be built")?;
    let built = book.path().join("book");
    let mut published = files::below(&built)?.into_iter().filter(|name| !name.starts_with('.'));
    published.try_for_each(|name| files::write(&manual.join(&name), files::read(&built.join(&name))?))?;
    pages(&docs)?.iter().try_for_each(|name| {
        let address = address(name);
        let markdown = files::read_text(&docs.join(name))?;
        let html = files::read_text(&built.join(&address))?;
        files::write(&manual.join(&address), description::replace(&html, &markdown))?;
        site::add_header(project, &format!("{FOLDER}/{address}"))
    })
}

/// Writes mdBook's input: the configuration, the theme, the pictures, and the pages with their links adapted.
fn prepare(project: &Project, docs: &Path, book: &Path) -> Result<()> {
    files::copy(&docs.join("book.toml"), &book.join("book.toml"))?;
    files::copy_folder(&docs.join("theme"), &book.join("theme"))?;
    files::copy_folder(&docs.join(PICTURES), &book.join("src").join(PICTURES))?;
    files::copy(&project.root().join("static/favicon.svg"), &book.join("theme/favicon.svg"))?;
    pages(docs)?.iter().map(String::as_str).chain([CONTENTS]).try_for_each(|name| {
        let page = links::for_site(
            name,
            &without_stills(&published::read(docs, &docs.join(name), published::Audience::Students)?),
        );
        files::write(&book.join("src").join(name.replace("README.md", "index.md")), page)
    })
}

/// Readers of the Markdown files see a still picture where the site has a live figure.
fn without_stills(page: &str) -> String {
    page.split_inclusive('\n').filter(|line| !(line.starts_with("![") && line.contains("pictures/figures/"))).collect()
}

/// Puts a notice at the address of each page, so that no link to the manual is dead.
fn write_notices(docs: &Path, manual: &Path) -> Result<()> {
    let notice = files::read_text(&docs.join("theme/missing.html"))?;
    pages(docs)?.iter().try_for_each(|name| {
        let root = "../".repeat(name.matches('/').count() + 1);
        files::write(&manual.join(address(name)), notice.replace("{page}", name).replace("{root}", &root))
    })
}

fn pages(docs: &Path) -> Result<Vec<String>> {
    Ok(files::below(docs)?.into_iter().filter(|name| files::has_extension(name, "md") && name != CONTENTS).collect())
}

/// A page's path in the built manual.
fn address(name: &str) -> String {
    name.replace("README.md", "index.md").replace(".md", ".html")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_mdbook_each_page_says_where_to_read_it() {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
        let manual = tempfile::tempdir().unwrap();
        write_notices(&docs, manual.path()).unwrap();
        for (address, source) in
            [("index.html", "docs/README.md"), ("teaching/grading.html", "docs/teaching/grading.md")]
        {
            let notice = files::read_text(&manual.path().join(address)).unwrap();
            assert!(notice.contains(source) && notice.contains("cargo xtask manual"), "{notice}");
        }
    }

    #[test]
    fn each_live_figure_has_a_still_that_the_site_leaves_out() {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
        for name in pages(&docs).unwrap() {
            let page = files::read_text(&docs.join(&name)).unwrap();
            let figures = page.lines().filter(|line| line.starts_with("<replicarium-figure scenario")).count();
            assert_eq!(page.lines().count() - without_stills(&page).lines().count(), figures, "{name}");
        }
    }
}
