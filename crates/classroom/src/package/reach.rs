//! Gives a package the files that a student can reach from its exercises, and no others.
//!
//! Every exercise needs the lab. A workshop task, the calculator and the website open other pages, whose header leads to
//! the whole site. Without those, `--lab-only` keeps only the lab, and hides its own ways to the other pages.

use std::collections::BTreeSet;

use anyhow::Result;
use replicarium_course::Exercise;
use replicarium_engine::text::quoted;

use crate::exercises::Catalog;
use crate::host::Host;
use crate::site::{Site, exercise_path};

/// How an exercise's Markdown links to other pages of the site.
const PAGE_LINKS: [&str; 2] = ["nines/", "#/website"];
/// How the paths begin that the lab doesn't need. The workshop's interpreter stays, since any scenario may contain code.
const OTHER_PAGES: [&str; 9] = [
    "article",
    "example/",
    "exercises/workshop/",
    "figure/",
    "manual/",
    "nines/",
    "site/preview.png",
    "workshop/lib/codemirror-",
    "workshop/lib/lezer-",
];
/// The pages that the lab would still open for a link or a file that a student brings along.
const REPLACED_PAGES: [&str; 3] = ["figure/index.html", "nines/index.html", "workshop/index.html"];
/// The labs of sites without this file have other controls than `lab-only.html` expects, so those sites stay whole.
const RECENT_FILE: &str = "embed/outside.html";

/// Adds the built-in exercises that the site's exercises link to, and notes each link to any other that it lacks.
pub(super) fn add_linked_exercises(host: &dyn Host, catalog: &Catalog<'_>, site: &mut Site) -> Result<()> {
    let mut unchecked: Vec<Exercise> = site.exercises().filter_map(parse).collect();
    while let Some(mut exercise) = unchecked.pop() {
        // The site of one course offers only the challenges that the course lists.
        if site.is_of_one_course() {
            exercise.challenge = None;
        }
        let missing: BTreeSet<&str> = exercise.linked_exercises().filter(|id| !site.has_exercise(id)).collect();
        for id in missing {
            // A workshop task fails to load without an interpreter.
            if let Some(linked) = catalog.built_in_text(id).and_then(|_| catalog.load(id).ok()) {
                site.insert(&exercise_path(id), linked.student_copy()?);
                unchecked.push(linked);
            } else {
                host.note(&format!(
                    "{} links to {}, which is not in the package; add it to the assignment, or remove the link",
                    quoted(&exercise.id),
                    quoted(id)
                ));
            }
        }
    }
    Ok(())
}

/// Leaves only the lab, unless an exercise needs another page.
pub(super) fn remove_unreachable_pages(host: &dyn Host, site: &mut Site) {
    if site.file(RECENT_FILE).is_none() {
        return host.note("the package has the whole site, because --lab-only needs a newer one; build the site again");
    }
    if site.exercises().any(needs_other_pages) {
        return host.note("the package has the whole site, because an exercise leads to another page than the lab");
    }
    site.remove(|path| OTHER_PAGES.iter().any(|start| path.starts_with(start)));
    for path in REPLACED_PAGES {
        site.insert(path, include_str!("left-out.html").to_owned());
    }
    site.edit("index.html", |page| page.replacen("</head>", concat!(include_str!("lab-only.html"), "</head>"), 1));
}

/// An exercise that this program can't read may need any page.
fn needs_other_pages((name, text): (&str, &str)) -> bool {
    PAGE_LINKS.iter().any(|link| text.contains(link))
        || parse((name, text)).is_none_or(|exercise| exercise.is_workshop_task())
}

fn parse((name, text): (&str, &str)) -> Option<Exercise> {
    Exercise::parse(name, text).ok()
}
