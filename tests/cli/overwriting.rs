//! No command replaces one of its inputs, however the path is spelled.

use std::fs;

use crate::class::{PASS, PDF, folder};
use crate::course::course;
use crate::{package, replicarium};

fn assert_kept(folder: &str, name: &str, arguments: &[&str]) {
    let last = folder.rsplit(['/', '\\']).next().expect("the folder has a name");
    let indirect = format!("{folder}/../{last}/{name}");
    let before = fs::read(&indirect).expect("the input exists");
    let ended = replicarium(&[arguments, &[&indirect]].concat());
    assert_eq!(ended.code, Some(2), "{arguments:?} {name}");
    assert!(ended.err.contains("would overwrite the input"), "{}", ended.err);
    assert_eq!(fs::read(&indirect).expect("the input still exists"), before);
}

#[test]
fn no_output_replaces_the_scenario() {
    let folder = folder("own-scenario", &[("mine.toml", include_bytes!("../../scenarios/ack-none.toml"))]);
    let scenario = format!("{folder}/mine.toml");
    for flag in ["--trace", "--csv", "--history"] {
        assert_kept(&folder, "mine.toml", &["run", &scenario, flag]);
    }
    assert_kept(&folder, "mine.toml", &["search", &scenario, "--save"]);
}

#[test]
fn grades_replace_earlier_grades_but_no_input() {
    let course = course("own-inputs");
    let class = folder("own-class", &[("11/a.toml", PASS), ("11/notes.pdf", PDF), ("roster.csv", b"student_id\n11\n")]);
    let roster = format!("{class}/roster.csv");
    let grade = ["grade", &course, &class, "--roster", &roster, "--format", "csv", "--to"];
    for name in ["11/a.toml", "11/notes.pdf", "roster.csv"] {
        assert_kept(&class, name, &grade);
    }
    for name in ["course.toml", "the-flood.toml"] {
        assert_kept(&course, name, &grade);
    }
    let report = format!("{class}/grades.csv");
    for _ in 0..2 {
        let ended = replicarium(&[&grade[..], &[&report]].concat());
        assert_eq!(ended.code, Some(1), "{}", ended.err);
    }
}

#[test]
fn no_output_of_a_merge_replaces_a_part() {
    let part = replicarium(&["durability", "--shard", "1/1"]);
    assert_eq!(part.code, Some(0), "{}", part.err);
    let folder = folder("own-part", &[("1.part", part.out.as_bytes())]);
    for flag in ["--save", "--svg", "--csv"] {
        assert_kept(&folder, "1.part", &["merge", &folder, flag]);
    }
}

#[test]
fn a_package_replaces_no_file_of_the_course_or_the_site() {
    let course = course("own-package");
    let site = package::site("own-site").display().to_string();
    let arguments = ["package", &site, &course, "--no-lint", "--to"];
    assert_kept(&course, "the-flood.toml", &arguments);
    assert_kept(&site, "index.html", &arguments);
}

#[cfg(unix)]
#[test]
fn a_saved_row_replaces_no_configuration_through_a_link() {
    let text = "appendonly yes\n";
    let folder = folder("own-configuration", &[("redis.conf", text.as_bytes())]);
    let input = format!("{folder}/redis.conf");
    std::os::unix::fs::symlink(&input, format!("{folder}/deletion.toml")).unwrap();
    let ended = replicarium(&["database", &input, "--no-remedy", "--save", &folder]);
    assert!(ended.err.contains("would overwrite the input"), "{}", ended.err);
    assert_eq!(fs::read_to_string(input).unwrap(), text);
    assert_eq!(fs::read_dir(folder).unwrap().count(), 2);
}

#[test]
fn two_flags_cant_name_one_file() {
    let folder = folder("one-output", &[("other", b"")]);
    let first = format!("{folder}/out");
    let second = format!("{folder}/../one-output/out");
    for arguments in [&["run", "ack-none", "--trace"][..], &["durability", "--svg"], &["durability", "--save"]] {
        let ended = replicarium(&[arguments, &[&first, "--csv", &second]].concat());
        assert!(ended.err.contains("another flag writes to the same file"), "{}", ended.err);
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    }
}

#[cfg(unix)]
#[test]
fn a_failed_write_leaves_the_old_file_and_a_complete_one_keeps_its_permissions() {
    use std::os::unix::fs::PermissionsExt as _;

    let folder = folder("failed-write", &[("out", b"old"), ("a.toml", PASS)]);
    let out = format!("{folder}/out");
    fs::set_permissions(&out, fs::Permissions::from_mode(0o600)).unwrap();
    let submission = format!("{folder}/a.toml");
    let grade = ["grade", "lose-an-ok", &submission, "--to"];
    for arguments in
        [&["run", "ack-none", "--trace"][..], &["run", "ack-none", "--history"], &["durability", "--svg"], &grade]
    {
        // No file may grow, as on a full disk.
        let mut limited = std::process::Command::new("sh");
        limited.args(["-c", "trap '' XFSZ; ulimit -f 0; exec \"$0\" \"$@\""]).arg(crate::program_path());
        let ended = crate::ended(limited.args(arguments).arg(&out).output().unwrap());
        assert!(ended.err.contains("can't be written"), "{arguments:?}: {}", ended.err);
        assert_eq!(fs::read(&out).unwrap(), b"old");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 2);
    }
    replicarium(&[&grade[..], &[&out]].concat());
    assert!(fs::read_to_string(&out).unwrap().contains("3 of 3"));
    assert_eq!(fs::metadata(&out).unwrap().permissions().mode() & 0o777, 0o600);
}
