//! `package`: the built site as a package for learning platforms.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read as _;
use std::path::{Path, PathBuf};

use zip::ZipArchive;

use crate::{replicarium, scratch};

/// A stand-in for the built site, with the real `course.toml`.
pub fn site(name: &str) -> PathBuf {
    let folder = scratch(name);
    fs::create_dir_all(folder.join("embed")).expect("a folder can be made");
    fs::create_dir_all(folder.join("exercises")).expect("a folder can be made");
    let map = concat!(env!("CARGO_MANIFEST_DIR"), "/exercises/course.toml");
    fs::copy(map, folder.join("exercises/course.toml")).expect("it can be copied");
    for path in ["index.html", "offline.js", "offline.json", "embed/scorm.html", "exercises/repair.toml"] {
        fs::write(folder.join(path), "x").expect("it can be written");
    }
    folder
}

/// The notes about a package. The npm command under test also says that it is a quick build.
fn notes(err: &str) -> Vec<&str> {
    err.lines().filter(|line| !line.starts_with("note: This package is a quick build")).collect()
}

/// The names and texts in a package.
fn contents(path: &Path) -> Vec<(String, String)> {
    let mut archive = ZipArchive::new(File::open(path).expect("it is there")).expect("it is a package");
    let count = archive.len();
    let read = |index| {
        let mut file = archive.by_index(index).expect("a file");
        let mut text = String::new();
        file.read_to_string(&mut text).expect("a text");
        (file.name().expect("a name in UTF-8").into_owned(), text)
    };
    (0..count).map(read).collect()
}

#[test]
fn a_lesson_is_packed_with_only_its_own_challenge() {
    let site = site("package-lesson");
    let path = site.with_extension("zip");
    let site = site.display().to_string();
    let to = path.display().to_string();
    let pack = || replicarium(&["package", &site, "waiting-for-some", "--scorm", "2004", "--to", &to]);
    let ended = pack();
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    assert!(ended.out.contains("Waiting for all, some or none, 1 exercise, for SCORM 2004"), "{}", ended.out);
    let files = contents(&path);
    let names: Vec<&str> = files.iter().map(|(name, _)| name.as_str()).collect();
    let expected = [
        "imsmanifest.xml",
        "embed/revision.txt",
        "embed/scorm.html",
        "exercises/course.toml",
        "exercises/lose-an-ok.toml",
        "exercises/waiting-for-some.toml",
        "index.html",
    ];
    assert_eq!(names, expected);
    assert!(files[3].1.contains("waiting-for-some") && !files[3].1.contains("lose-an-ok"), "{}", files[3].1);
    // The same site gives the same package, byte for byte.
    let first = fs::read(&path).expect("it is there");
    pack();
    assert_eq!(fs::read(&path).expect("it is there"), first);
    replicarium(&["package", &site, "lose-an-ok", "--assessment", "--to", &to]);
    assert!(contents(&path)[0].1.contains("?scorm=1.2&amp;feedback=assessment") && !files[0].1.contains("feedback"));
}

/// The files that every package needs.
const LAB_FILES: [&str; 5] = [
    "embed/outside.html",
    "playground_bg.wasm",
    "split_editor.wasm",
    "workshop/interpreter.js",
    "workshop/lib/quickjs-emscripten-core/index.js",
];
/// Some files of the other pages.
const OTHER_FILES: [&str; 6] = [
    "article.html",
    "exercises/workshop/own-protocol.toml",
    "figure/figure.js",
    "manual/index.html",
    "nines/nines.js",
    "workshop/lib/codemirror-view/index.js",
];

fn site_with_pages(name: &str) -> PathBuf {
    let site = site(name);
    for path in LAB_FILES.iter().chain(&OTHER_FILES).map(|path| site.join(path)) {
        fs::create_dir_all(path.parent().expect("it is in a folder")).expect("a folder can be made");
        fs::write(path, "x").expect("it can be written");
    }
    fs::write(site.join("index.html"), "<html lang=\"en\"><head></head>").expect("it can be written");
    site
}

#[test]
fn a_package_loses_the_other_pages_only_on_request_and_if_no_exercise_leads_there() {
    let site = site_with_pages("package-pages");
    let to = site.with_extension("zip");
    let has_other_pages = |arguments: &[&str]| {
        let exercise = arguments[0];
        let ended =
            replicarium(&[&["package", site.to_str().unwrap(), "--to", to.to_str().unwrap()], arguments].concat());
        assert_eq!(ended.code, Some(0), "{}", ended.err);
        let files: BTreeMap<String, String> = contents(&to).into_iter().collect();
        assert!(LAB_FILES.iter().all(|path| files.contains_key(*path)), "{exercise}");
        let is_whole = !files["index.html"].contains(".site-header");
        assert_eq!(OTHER_FILES.map(|path| files.contains_key(path)), [is_whole; 6], "{exercise}");
        assert!(is_whole || files["figure/index.html"].contains("Not part of this assignment"));
        let is_flag_in_vain = is_whole && arguments.contains(&"--lab-only");
        assert_eq!(notes(&ended.err).len(), usize::from(is_flag_in_vain), "{}", ended.err);
        is_whole
    };
    assert!(has_other_pages(&["waiting-for-some"]));
    assert!(!has_other_pages(&["waiting-for-some", "--lab-only"]));
    assert!(has_other_pages(&["how-many-nines", "--lab-only"]));
    assert!(has_other_pages(&["failover", "--lab-only"]));
    // Only the npm package has the interpreter that a workshop task needs.
    if crate::is_npm() {
        assert!(has_other_pages(&["survive-a-restart", "--lab-only"]));
    }
}

#[test]
fn the_site_of_an_earlier_release_is_packed_whole() {
    let site = site_with_pages("package-earlier");
    fs::remove_file(site.join("embed/outside.html")).unwrap();
    let to = site.with_extension("zip");
    replicarium(&["package", site.to_str().unwrap(), "waiting-for-some", "--lab-only", "--to", to.to_str().unwrap()]);
    let files: BTreeMap<String, String> = contents(&to).into_iter().collect();
    assert!(OTHER_FILES.iter().all(|path| files.contains_key(*path)));
}

#[test]
fn a_package_has_the_built_in_exercises_that_its_texts_link_to() {
    let site = site_with_pages("package-links");
    let to = site.with_extension("zip");
    let folder = scratch("package-links-course");
    fs::create_dir_all(&folder).unwrap();
    let challenge = include_str!("../../exercises/lose-an-ok.toml");
    let links = "\ntext = \"\"\"\nSee [this](#/course/how-many-nines) and [that](#/course/unlisted).\n";
    fs::write(folder.join("own.toml"), challenge.replacen("\ntext = \"\"\"\n", links, 1)).unwrap();
    fs::write(folder.join("course.toml"), "version = 1\ntitle = \"Own\"\nexercises = [\"own\"]\n").unwrap();
    // A course offers no challenge that it doesn't list.
    for (assigned, has_challenge) in [(folder.join("own.toml"), true), (folder, false)] {
        let [site, assigned, target] = [&site, &assigned, &to].map(|path| path.to_str().unwrap());
        let ended = replicarium(&["package", site, assigned, "--no-lint", "--to", target]);
        assert!(ended.out.contains("1 exercise"), "{}", ended.err);
        assert!(ended.err.contains(r#""own" links to "unlisted", which is not in the package"#), "{}", ended.err);
        let files: BTreeMap<String, String> = contents(&to).into_iter().collect();
        assert!(files.contains_key("exercises/how-many-nines.toml") && files.contains_key("nines/nines.js"));
        assert_eq!(files.contains_key("exercises/eight-nines.toml"), has_challenge);
    }
}

#[test]
fn a_package_names_its_revision_asks_for_no_worker_and_warns_of_its_size() {
    let site = site("package-revision");
    let path = site.with_extension("zip");
    fs::write(site.join("offline.json"), r#"{ "version": "0123456789abcdef" }"#).unwrap();
    fs::write(site.join("index.html"), "version 0123456789abcdef").unwrap();
    fs::write(site.join("lab-0123456789abcdef.css"), "x").unwrap();
    let pack = || replicarium(&["package", site.to_str().unwrap(), "--to", path.to_str().unwrap()]);
    let text = |name: &str| contents(&path).into_iter().find(|(path, _)| path == name).unwrap().1;
    assert_eq!(notes(&pack().err), Vec::<&str>::new());
    assert_eq!(text("index.html"), "version no-version");
    let list = text("embed/revision.txt");
    let (revision, files) = list.split_once('\n').unwrap();
    assert_eq!(files, "embed/scorm.html\nexercises/course.toml\nexercises/repair.toml\nindex.html\n");
    assert!(text("exercises/course.toml").contains(revision));

    let mut rng = fastrand::Rng::with_seed(1);
    let large: String = (0..3_000_000).map(|_| rng.alphanumeric()).collect();
    fs::write(site.join("exercises/repair.toml"), large).unwrap();
    let ended = pack();
    assert!(ended.code == Some(0) && ended.err.contains("must accept uploads of 3 MB"), "{}", ended.err);
    assert!(!text("embed/revision.txt").starts_with(revision));
}

#[test]
fn an_invalid_site_or_exercise_is_rejected_and_nothing_is_written() {
    let site = site("package-refused").display().to_string();
    let to = scratch("package-refused.zip");
    let target = to.display().to_string();
    // The npm package has its own site, so it takes any other folder for a course.
    let no_site =
        if crate::is_npm() { "the course has no exercises" } else { "is not a built site: it has no index.html" };
    for (arguments, said) in [
        (vec!["src"], no_site),
        (vec![site.as_str(), "repiar"], "did you mean repair?"),
        (vec![site.as_str(), "repair", "repair"], "the exercise repair is named twice"),
    ] {
        let ended = replicarium(&[&["package"], arguments.as_slice(), &["--to", &target]].concat());
        assert!(ended.refusal().contains(said), "{}", ended.err);
        assert!(!to.exists());
    }
}

#[test]
fn an_exercise_with_any_file_name_is_packed_under_a_short_name_and_its_submissions_are_graded() {
    let site = site("package-names");
    let to = site.with_extension("zip");
    let folder = scratch("package-names-files");
    fs::create_dir_all(&folder).unwrap();
    for (name, id) in [("Week 3", "week-3"), ("übung_1.2", "ubung-1-2")] {
        let exercise = folder.join(format!("{name}.toml"));
        let submission = folder.join("submission.toml");
        fs::write(&exercise, include_str!("../../exercises/revisions/1/lose-an-ok.toml")).unwrap();
        let exercise = exercise.to_str().unwrap();
        let ended = replicarium(&["package", site.to_str().unwrap(), exercise, "--to", to.to_str().unwrap()]);
        assert!(ended.code == Some(0) && ended.err.contains(&format!("short name {id}")), "{}", ended.err);
        let files = contents(&to);
        let map = replicarium_course::Course::read("course.toml", &files[3].1).unwrap();
        assert_eq!((map.entries[0].id.as_str(), &files[4].0), (id, &format!("exercises/{id}.toml")));
        let packed = replicarium_course::Exercise::parse("a.toml", &files[4].1).unwrap();
        assert!(packed.solutions.is_empty() && packed.wrong.is_empty() && packed.teacher.is_none(), "{}", files[4].1);
        for named in [id, name] {
            fs::write(&submission, crate::grade::GOOD.replace("lose-an-ok", named)).unwrap();
            let graded = replicarium(&["grade", exercise, submission.to_str().unwrap()]);
            assert_eq!(graded.code, Some(0), "{}", graded.out);
        }
    }
}

#[test]
fn an_exercise_that_fails_the_lint_is_not_packed() {
    let site = site("package-lint");
    let to = site.with_extension("zip");
    let exercise = site.with_extension("toml");
    let _ = fs::remove_file(&to);
    let sound = include_str!("../../exercises/lose-an-ok.toml");
    fs::write(&exercise, sound.replace("[allow]", "[allow]\nsettings = [\"protocol.akcs\"]")).unwrap();
    let arguments = ["package", site.to_str().unwrap(), exercise.to_str().unwrap(), "--to", to.to_str().unwrap()];
    assert!(replicarium(&arguments).refusal().contains("\"protocol.akcs\" doesn't exist"));
    assert!(!to.exists());
    assert_eq!(replicarium(&[arguments.as_slice(), &["--no-lint"]].concat()).code, Some(0));
    assert!(to.exists());
}

#[test]
fn a_course_is_packed_in_its_order_and_without_solutions() {
    let site = site("package-folder");
    let to = site.with_extension("zip");
    let folder = crate::course::course("package-folder");
    for course in [format!("{folder}/course.toml"), folder] {
        let ended = replicarium(&["package", site.to_str().unwrap(), &course, "--to", to.to_str().unwrap()]);
        assert!(ended.out.contains("Clinic <IT>, 3 exercises"), "{}", ended.err);
        let files = contents(&to);
        let map = replicarium_course::Course::read("course.toml", &files[3].1).unwrap();
        assert!(map.entries.iter().map(|entry| &entry.id).eq(["the-flood", "keep-the-dose", "lose-an-ok"]));
        assert_eq!(files.iter().filter(|(name, _)| name.starts_with("exercises/")).count(), 4);
        assert!(!files.iter().any(|(_, text)| text.contains("[[solution]]")));
    }
}
