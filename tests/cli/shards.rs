//! `sweep --shard` and `merge`.

use std::fs;
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use replicarium_session::ENGINE_VERSION;

use crate::{Ended, ended, program, replicarium, scratch};

const SMALL: [&str; 6] = ["sweep", "three-copies", "--seeds", "8", "--until", "300 ms"];

fn empty_folder(name: &str) -> PathBuf {
    let folder = scratch(&format!("shards-{name}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("it can be made");
    folder
}

fn part(command: &[&str], shard: &str) -> String {
    let ended = replicarium(&[command, &["--shard", shard]].concat());
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    ended.out
}

fn save(folder: &Path, name: &str, content: impl AsRef<[u8]>) {
    fs::write(folder.join(name), content).expect("it can be written");
}

/// A folder with `1.part` to `COUNT.part`.
fn parts(name: &str, command: &[&str], count: u64) -> PathBuf {
    let folder = empty_folder(name);
    for number in 1..=count {
        save(&folder, &format!("{number}.part"), part(command, &format!("{number}/{count}")));
    }
    folder
}

fn merge(folder: &Path, arguments: &[&str]) -> Ended {
    ended(program(&[&["merge"], arguments].concat()).current_dir(folder).output().expect("it can be started"))
}

/// Edits a part and corrects its checksum, as if another program had written it.
fn rewritten(part: &str, from: &str, to: &str) -> String {
    assert!(part.contains(from), "{part}");
    let body = part.split_once("checksum ").expect("it has one").0.replace(from, to);
    format!("{body}checksum {}\n", blake3::hash(body.as_bytes()).to_hex())
}

#[track_caller]
fn assert_problems(ended: &Ended, expected: &[&str]) {
    assert_eq!((ended.code, ended.out.as_str()), (Some(2), ""), "{}", ended.err);
    assert_eq!(ended.err.lines().count(), expected.len(), "{}", ended.err);
    for (line, expected) in ended.err.lines().zip(expected) {
        assert!(line.starts_with("error: ") && line.contains(expected), "{expected} is not in: {line}");
    }
}

/// Asserts that the merged parts give the output of one process, and returns the output of `merge --json`.
#[track_caller]
pub fn assert_merges(name: &str, command: &[&str], count: u64) -> Ended {
    let folder = parts(name, command, count);
    let [_, json] = [&[][..], &["--json"]].map(|format| {
        let whole = replicarium(&[command, format].concat());
        let merged = merge(&folder, &[&["."], format].concat());
        assert_eq!((merged.code, &merged.out), (whole.code, &whole.out), "{}", merged.err);
        assert!(whole.err.ends_with(&merged.err), "{}", merged.err);
        merged
    });
    json
}

#[test]
fn merged_parts_give_the_report_of_one_process() {
    let stormy = ["sweep", "stormy-weather", "--seeds", "23", "--first-seed", "7", "--until", "5 s"];
    for count in [1, 4, 11] {
        assert_eq!(assert_merges("stormy", &stormy, count).code, Some(0));
    }
}

#[test]
fn failing_seeds_fail_the_merge_but_not_their_shards() {
    let failing = ["sweep", "split-brain", "--seeds", "25", "--set", "fencing on"];
    assert_eq!(assert_merges("failing", &failing, 3).code, Some(1));
}

#[test]
#[ignore = "slow"]
fn runs_that_reach_a_limit_are_merged() {
    let big = "clients[1].workload = { rate = 60, read_percent = 0, size = { least = \"1 MiB\", most = \"4 MiB\" } }";
    let command = ["sweep", "three-copies", "--seeds", "2", "--until", "60 s", "--set", big];
    assert_eq!(assert_merges("full", &command, 2).code, Some(3));
}

#[test]
fn there_may_be_more_shards_than_seeds_up_to_the_last_seed() {
    let command = ["sweep", "three-copies", "--seeds", "2", "--first-seed", "18446744073709551614", "--until", "1 s"];
    assert_eq!(assert_merges("sparse", &command, 5).code, Some(0));
}

#[test]
fn threads_and_the_order_of_the_files_do_not_matter() {
    let with = |threads| part(&[&SMALL[..], &["--threads", threads]].concat(), "1/2");
    assert_eq!(with("1"), with("3"));
    let folder = parts("order", &SMALL, 3);
    assert_eq!(merge(&folder, &["3.part", "1.part", "2.part"]).out, replicarium(&SMALL).out);
}

#[test]
fn a_scenario_may_have_another_path_but_not_another_text() {
    let folder = empty_folder("paths");
    let source = replicarium(&["scenarios", "three-copies"]).out;
    let run = |place: &str, source: &str, shard| {
        fs::create_dir_all(folder.join(place)).unwrap();
        save(&folder.join(place), "mine.toml", source);
        let file = folder.join(place).join("mine.toml");
        part(&["sweep", file.to_str().unwrap(), "--seeds", "2", "--until", "300 ms"], shard)
    };
    save(&folder, "1.part", run("a", &source, "1/2"));
    save(&folder, "2.part", run("b", &source.replace('\n', "\r\n"), "2/2"));
    assert_eq!(merge(&folder, &["."]).code, Some(0));
    save(&folder, "2.part", run("a", &format!("{source}\n# Edited.\n"), "2/2"));
    assert_problems(&merge(&folder, &["."]), &["another version of the scenario's text", "shard 2 of 2 is missing"]);
}

#[test]
fn every_damaged_repeated_and_missing_part_is_named_at_once() {
    let folder = parts("damaged", &SMALL, 8);
    let text = |number| fs::read_to_string(folder.join(format!("{number}.part"))).unwrap();
    save(&folder, "2.part", "");
    save(&folder, "3.part", &text(3)[..300]);
    save(&folder, "4.part", text(4).replace("\"4/8\"", "\"6/8\""));
    fs::remove_file(folder.join("6.part")).unwrap();
    save(&folder, "both.part", text(7) + &text(8));
    save(&folder, "copy.part", text(1));
    save(&folder, "report.part", replicarium(&SMALL).out);
    let expected = [
        "2.part is empty; run its shard again",
        "3.part is truncated; run its shard again",
        "4.part was edited or damaged",
        "both.part has text after its checksum",
        "report.part is not a part",
        "absent.part can't be read",
        "shard 1/8 is repeated",
        "shards 2-4, 6 of 8 are missing; run the same command with --shard 2/8",
    ];
    assert_problems(&merge(&folder, &[".", "absent.part"]), &expected);
    let missing = merge(&folder, &[".", "--missing"]);
    assert_eq!((missing.code, missing.out.as_str()), (Some(0), "2\n3\n4\n6\n"));
    assert_eq!(merge(&folder, &[".", "--missing", "--json"]).json(), serde_json::json!([2, 3, 4, 6]));
}

#[test]
fn no_prefix_of_a_part_and_no_changed_byte_is_accepted() {
    let folder = empty_folder("every-byte");
    let whole = part(&SMALL, "1/1");
    let whole = whole.trim_end().as_bytes();
    for index in 0..whole.len() {
        save(&folder, &format!("cut-{index}.part"), &whole[..index]);
        let mut changed = whole.to_vec();
        changed[index] ^= 1;
        save(&folder, &format!("changed-{index}.part"), changed);
    }
    let ended = merge(&folder, &[".", "--missing", "--shards", "1"]);
    assert_eq!((ended.out.as_str(), ended.err.lines().count()), ("1\n", 2 * whole.len()));
}

#[test]
fn a_small_part_that_unpacks_past_the_limit_is_refused() {
    let folder = empty_folder("expanding");
    let part = part(&SMALL, "1/1");
    let lines: Vec<&str> = part.lines().collect();
    let zeros = STANDARD.encode(miniz_oxide::deflate::compress_to_vec(&vec![0; 257 << 20], 1));
    save(&folder, "1.part", rewritten(&part, &lines[2..lines.len() - 1].join("\n"), &zeros));
    assert_problems(&merge(&folder, &["."]), &["unpacks to more than 256 MiB"]);
}

#[test]
fn parts_of_other_jobs_are_named_even_if_they_come_first() {
    let folder = parts("foreign", &SMALL, 2);
    let with = |more: &[&str]| part(&[&SMALL[..], more].concat(), "1/2");
    let others = [
        (part(&["sweep", "one-copy", "--seeds", "8", "--until", "300 ms"], "1/2"), "another scenario (\"one-copy\""),
        (with(&["--set", "acks=1"]), "other settings (protocol.acks=1 instead of none)"),
        (with(&["--try", "1"]), "other settings"),
        (with(&["--first-seed", "2"]), "other options (--seeds 8 --first-seed 2"),
        (part(&SMALL, "1/3"), "another number of shards (3 instead of 2)"),
        (rewritten(&with(&[]), ENGINE_VERSION, "0.0.1+00000000"), "another engine (\"0.0.1+00000000\""),
        (rewritten(&with(&[]), "\"sweep\"", "\"future\""), "another command (\"future\""),
    ];
    for (index, (text, _)) in others.iter().enumerate() {
        save(&folder, &format!("0-{index}.part"), text);
    }
    assert_problems(&merge(&folder, &["."]), &others.map(|(_, problem)| problem));
}

#[test]
fn parts_of_a_later_program_are_merged_or_refused_with_the_reason() {
    let folder = empty_folder("later");
    let whole = part(&SMALL, "1/1");
    save(&folder, "engine", rewritten(&whole, ENGINE_VERSION, "9.0.0+00000000"));
    let merged = merge(&folder, &["engine"]);
    assert_eq!((merged.code, merged.out), (Some(0), replicarium(&SMALL).out));
    assert!(merged.err.starts_with("note: another engine (\"9.0.0+00000000\")"), "{}", merged.err);
    save(&folder, "version", rewritten(&whole, "replicarium part 1", "replicarium part 2"));
    assert!(merge(&folder, &["version"]).refusal().contains("has format version \"2\""));
    save(&folder, "task", rewritten(&whole, "\"sweep\"", "\"future\""));
    assert!(merge(&folder, &["task"]).refusal().contains("can't merge parts of \"future\""));
}

#[test]
fn missing_shards_are_listed_even_without_any_part() {
    let folder = empty_folder("none");
    assert!(merge(&folder, &["."]).refusal().starts_with("there are no parts"));
    assert!(merge(&folder, &[".", "--missing"]).refusal().ends_with("add --shards N"));
    assert_eq!(merge(&folder, &[".", "--missing", "--shards", "3"]).out, "1\n2\n3\n");
    save(&folder, "1.part", part(&SMALL, "1/1"));
    let complete = merge(&folder, &[".", "--missing"]);
    assert_eq!((complete.code, complete.out.as_str(), complete.err.as_str()), (Some(0), "", ""));
    assert_eq!(merge(&folder, &[".", "--missing", "--shards", "2"]).out, "1\n2\n");
}

#[test]
fn parts_saved_by_windows_and_macos_are_read() {
    let folder = empty_folder("systems");
    let windows = |shard| format!("\u{feff}{}", part(&SMALL, shard).replace('\n', "\r\n"));
    save(&folder, "1.part", windows("1/2"));
    save(&folder, "2.part", windows("2/2").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>());
    save(&folder, "._1.part", [0, 5, 22, 7]);
    let merged = merge(&folder, &["."]);
    assert_eq!((merged.err.as_str(), merged.out), ("", replicarium(&SMALL).out));
}

#[test]
fn an_invalid_shard_is_refused_with_the_valid_form() {
    for (shard, cure) in [
        ("0/8", "use 1/8 to 8/8"),
        ("9/8", "use 1/8 to 8/8"),
        ("1/0", "from 1 to 100000"),
        ("1/100001", "from 1 to 100000"),
        ("3", "write I/N"),
        ("/8", "write I/N"),
    ] {
        let ended = replicarium(&[&SMALL[..], &["--shard", shard]].concat());
        assert_eq!((ended.code, ended.out.as_str()), (Some(2), ""));
        assert!(ended.err.contains("--shard") && ended.err.contains(cure), "{}", ended.err);
    }
}

#[test]
fn parts_of_format_version_1_still_give_their_report() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/released/formats/sweep-parts-1");
    let merged = merge(&folder, &[".", "--json"]);
    assert_eq!(merged.code, Some(1), "{}", merged.err);
    let report = merged.json();
    let recorded = fs::read_to_string(folder.join("report.json")).unwrap();
    let recorded: serde_json::Value = serde_json::from_str(&recorded).unwrap();
    for (field, value) in recorded.as_object().unwrap() {
        assert_eq!(&report[field], value, "{field}");
    }
}
