//! The links to runs in the pages for teachers.

use std::fs;
use std::path::Path;

use replicarium::session::Session;

/// The word after each occurrence of the prefix, in all pages.
fn words_after(prefix: &str) -> Vec<String> {
    let folder = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/teaching")).expect("it is there");
    let read = |entry: fs::DirEntry| fs::read_to_string(entry.path()).expect("it is text");
    let pages: String = folder.flatten().map(read).collect();
    let is_in_word = |letter: &char| letter.is_ascii_alphanumeric() || "-_.".contains(*letter);
    pages.split(prefix).skip(1).map(|rest| rest.chars().take_while(is_in_word).collect()).collect()
}

#[test]
fn the_demo_links_open_without_a_notice_about_the_engine() {
    let links = words_after("`#r");
    assert_eq!(links.len(), 2);
    for link in links {
        let session = Session::from_link(&format!("r{link}")).unwrap();
        assert_eq!(session.engine_notice(), None, "check the demo, and replace r{link} with {}", session.to_link());
    }
}
