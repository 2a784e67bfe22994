//! The static pages that lead to a story: one with its link preview, and the manual's page on its subject.

use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result};
use toml_edit::{DocumentMut, Item};

use super::header;
use crate::system::files;

/// The folder of the site with a page for each story.
const FOLDER: &str = "example";

/// A server never sees the `#` part of an address, so each story needs a file of its own for a preview.
pub fn write_previews(root: &Path, site: &Path) -> Result<()> {
    let scenarios = root.join("scenarios");
    for name in files::below(&scenarios)? {
        let Some(slug) = name.strip_suffix(".toml").filter(|slug| !slug.contains('/')) else { continue };
        let file = scenarios.join(&name);
        let title = value(&file, "title")? + " · Replicarium";
        let address = format!("../index.html#/example/{slug}");
        let preview = header::preview(&title, &value(&file, "teaches")?, "../");
        let page = format!(
            "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\" />\n<title>{title}</title>\n{preview}\
             <link rel=\"icon\" href=\"data:,\" />\n<meta http-equiv=\"refresh\" content=\"0; url={address}\" />\n\
             <a href=\"{address}\">{title}</a>\n</html>\n"
        );
        files::write(&site.join(FOLDER).join(format!("{slug}.html")), page)?;
    }
    Ok(())
}

/// The section with the lessons and stories that link to the page at this path; empty if there are none.
pub fn links_back(root: &Path, path: &str) -> Result<String> {
    let site = "../".repeat(path.matches('/').count());
    let mut items = String::new();
    for line in files::read_text(&root.join("crates/player/src/related.txt"))?.lines() {
        let [manual, lesson, stories @ ..] = &line.split_whitespace().collect::<Vec<_>>()[..] else { continue };
        if path != format!("manual/{manual}.html") {
            continue;
        }
        let link = |folder: &str, route: &str, name: &str| -> Result<String> {
            let title = value(&root.join(folder).join(format!("{name}.toml")), "title")?;
            Ok(format!("<a href=\"{site}index.html{route}/{name}\">{title}</a>"))
        };
        items.push_str("<li>");
        if *lesson != "-" {
            write!(items, "Lesson: {}<br />", link("exercises", "?lab#/course", lesson)?)?;
        }
        let stories = stories.iter().map(|slug| link("scenarios", "#/example", slug)).collect::<Result<Vec<_>>>()?;
        writeln!(items, "Watch: {}</li>", stories.join(" · "))?;
    }
    if items.is_empty() {
        return Ok(items);
    }
    Ok(format!("<h2 id=\"examples-and-lessons\">Examples and lessons</h2>\n<ul>\n{items}</ul>\n"))
}

/// The string with this top-level key in a TOML file, escaped for HTML.
fn value(file: &Path, key: &str) -> Result<String> {
    let document: DocumentMut =
        files::read_text(file)?.parse().with_context(|| format!("{} is not valid TOML", file.display()))?;
    let value = document.get(key).and_then(Item::as_str).with_context(|| format!("{} has no {key}", file.display()))?;
    Ok(html_escape::encode_double_quoted_attribute(value).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_of_the_manual_links_back_to_its_own_lessons_and_stories() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let links = links_back(&root, "manual/protocols/raft.html").unwrap();
        assert!(links.contains("\"../../index.html#/example/raft-election\">Electing a leader<"), "{links}");
        assert!(links.contains("?lab#/course/raft-commit") && !links.contains("quorum"), "{links}");
        assert_eq!(links_back(&root, "manual/index.html").unwrap(), "");
    }
}
