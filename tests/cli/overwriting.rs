//! No command replaces one of its inputs, however the path is spelled, or a scenario that is someone's work.

use std::fs;

use crate::class::{Files, PASS, PDF, file, folder};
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
fn a_saved_scenario_replaces_only_an_unchanged_saved_one() {
    let folder = folder("own-work", &[("empty.toml", b""), ("deletion.toml", b"version = 2\n")]);
    let path = format!("{folder}/empty.toml");
    let save = |command: &[&str], path: &str| replicarium(&[command, &["--save", path]].concat());
    let search = ["search", "ack-none", "--no-remedy"];
    let durability = ["durability", "--disks", "3"];
    assert_eq!([save(&search, &path).code, save(&durability, &path).code], [Some(1), Some(0)]);
    let edited = fs::read_to_string(&path).unwrap() + "# Mine.\n";
    fs::write(&path, &edited).unwrap();
    let database = ["database", "--system", "postgresql", "--set", "standbys=0", "--no-remedy"];
    for ended in [save(&search, &path), save(&durability, &path), save(&database, &folder)] {
        assert!(ended.code == Some(2) && ended.err.contains("work that --save did not write"), "{}", ended.err);
    }
    assert_eq!(fs::read_to_string(path).unwrap(), edited);
    assert_eq!(fs::read_dir(folder).unwrap().count(), 2);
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

#[test]
fn grades_replace_no_submission_that_was_taken_for_the_reports_name() {
    let files: &Files<'_> = &[
        ("a.toml", PASS),
        ("cut.toml", &PASS[..30]),
        ("all.toml", b"progress = 1\n"),
        ("code.js", b"function onRequest() {}"),
        ("a.zip", b"PK\x03\x04"),
        ("a.pdf", PDF),
    ];
    let class = folder("forgotten-name", files);
    let other = file("forgotten-name/other.toml", PASS);
    for (name, bytes) in files {
        let path = format!("{class}/{name}");
        assert!(replicarium(&["grade", "lose-an-ok", "--to", &path, &other]).refusal().contains("like a submission"));
        assert_eq!(fs::read(path).unwrap(), *bytes);
    }
}

#[test]
fn an_earlier_report_in_any_format_is_no_student() {
    let roster = file("earlier-report.csv", b"name,id\nStudent A,1001\n");
    for exercise in ["lose-an-ok", &course("earlier-report")] {
        let class = folder("earlier-report", &[("1001/a.toml", PASS)]);
        let report = format!("{class}/grades");
        let grade = ["grade", exercise, &class, "--roster", &roster, "--format"];
        let rows = || replicarium(&[&grade[..], &["json"]].concat()).json();
        let expected = rows();
        for format in "table json csv excel moodle canvas html junit gradescope prairielearn classroom50".split(' ') {
            let points: &[&str] = if matches!(format, "moodle" | "canvas") { &["--points", "10"] } else { &[] };
            let ended = replicarium(&[&grade[..], &[format, "--to", &report], points].concat());
            assert_ne!(ended.code, Some(2), "{format}: {}", ended.err);
            assert_eq!(rows(), expected, "{format}");
        }
    }
}

#[test]
fn a_student_who_hands_in_a_report_keeps_the_row_and_the_file() {
    let name = "Student A_11_assignsubmission_file/grades.csv";
    let class = folder("submitted-report", &[(name, b"submission,name,seed,score,maximum,passed,lost\n")]);
    assert_eq!(replicarium(&["grade", "lose-an-ok", &class, "--format", "json"]).json()[0]["status"], "ungradable");
    assert_kept(&class, name, &["grade", "lose-an-ok", &class, "--format", "csv", "--to"]);
}

#[cfg(unix)]
#[test]
fn a_write_protected_file_is_kept() {
    use std::os::unix::fs::PermissionsExt as _;

    let folder = folder("write-protected", &[("out", b"old"), ("a.toml", PASS)]);
    let out = format!("{folder}/out");
    fs::set_permissions(&out, fs::Permissions::from_mode(0o444)).unwrap();
    let submission = format!("{folder}/a.toml");
    for arguments in [&["run", "ack-none", "--trace"][..], &["grade", "lose-an-ok", &submission, "--to"]] {
        let ended = replicarium(&[arguments, &[&out]].concat());
        assert_eq!(ended.code, Some(2));
        assert!(ended.err.contains("write-protected"), "{}", ended.err);
        assert_eq!(fs::read(&out).unwrap(), b"old");
    }
}

#[test]
fn grades_that_cant_be_written_are_printed() {
    let class = folder("unwritten", &[("a.toml", PASS)]);
    let ended = replicarium(&["grade", "lose-an-ok", &class, "--format", "json", "--to", &format!("{class}/no/such")]);
    assert_eq!(ended.code, Some(2));
    assert_eq!(ended.json()[0]["grade"]["score"], 3);
}
