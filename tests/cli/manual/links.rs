//! The links between the manual's pages, and those to the site.

use std::collections::BTreeSet;

use replicarium_course::text_of;
use replicarium_scenario::Scenario;

use super::{pages, read, root};

/// The anchors of a page's headings, as GitHub and mdBook make them.
fn anchors(page: &str) -> Vec<String> {
    let headings = page.lines().filter(|line| line.starts_with('#')).map(|line| line.trim_start_matches('#').trim());
    let is_kept = |letter: &char| letter.is_alphanumeric() || " -_".contains(*letter);
    headings.map(|text| text.to_lowercase().chars().filter(is_kept).collect::<String>().replace(' ', "-")).collect()
}

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let mut broken = Vec::new();
    let mut unread = pages();
    let mut seen = BTreeSet::new();
    while let Some(path) = unread.pop() {
        if !seen.insert(path.canonicalize().expect("the page exists")) {
            continue;
        }
        let page = read(&path);
        let prose: String = page.split('`').step_by(2).collect();
        let targets = prose.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for target in targets.filter(|target| !target.starts_with("https://")) {
            let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
            let file = if file.is_empty() { path.clone() } else { path.with_file_name(file) };
            if !file.exists() || !(anchor.is_empty() || anchors(&read(&file)).iter().any(|found| found == anchor)) {
                broken.push(format!("{}: {target}", path.display()));
            } else if file.ends_with("README.md") {
                // The manual leaves details to the pages beside the code.
                unread.push(file);
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn the_contents_list_every_page() {
    let docs = root().join("docs");
    let contents = read(&docs.join("SUMMARY.md"));
    for path in pages().iter().filter_map(|path| path.strip_prefix(&docs).ok()) {
        let name = path.to_string_lossy().replace('\\', "/");
        assert!(name == "SUMMARY.md" || contents.contains(&format!("]({name})")), "docs/SUMMARY.md lacks {name}");
    }
}

#[test]
fn every_story_figure_and_exercise_is_built_in() {
    let text: String = pages().iter().map(|path| read(path)).collect();
    let names_after = |prefix: &str| {
        let is_in_name = |letter: &char| letter.is_ascii_alphanumeric() || *letter == '-';
        let names = text.split(prefix).skip(1).map(|rest| rest.chars().take_while(is_in_name).collect::<String>());
        let names: Vec<_> = names.filter(|name| !["NAME", "lose-the-draft"].contains(&name.as_str())).collect();
        assert!(names.len() >= 10, "{prefix}");
        names
    };
    for name in [names_after("#/example/"), names_after(" scenario=\"")].concat() {
        assert!(Scenario::by_slug(&name).is_some(), "{name}");
    }
    for name in names_after("#/course/") {
        assert!(text_of(&name).is_some(), "{name}");
    }
}
