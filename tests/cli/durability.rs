//! `replicarium durability`.

use std::fs;

use serde_json::json;

use crate::shards::assert_merges;
use crate::{Ended, replicarium, scratch};

fn durability(options: &str) -> Ended {
    replicarium(&["durability"].into_iter().chain(options.split(' ')).collect::<Vec<_>>())
}

#[test]
fn the_textbook_question_is_answered() {
    let ended = durability("--data 6 --parity 3 --failure-rate 1.36% --repair 1day --independent");
    assert_eq!((ended.code, ended.err.as_str()), (Some(0), ""));
    for expected in ["12 nines: of a trillion files", "3.54e-13 a year", "95 % interval", "Drive Stats", "assumption"] {
        assert!(ended.out.contains(expected), "{expected} is not in: {}", ended.out);
    }
}

#[test]
fn flags_override_a_scenarios_design() {
    let design = |options| durability(options).json()["summary"]["design"].clone();
    assert_eq!(design("erasure-any-two --json"), json!({ "data": 4, "parity": 2 }));
    assert_eq!(design("erasure-any-two --copies 2 --disks 2 --json"), json!({ "data": 1, "parity": 1 }));
}

#[test]
fn merged_parts_give_the_report_of_one_process() {
    let merged = assert_merges("durability", &["durability", "--disks", "60", "--trials", "2003", "--goal", "7"], 3);
    assert_eq!(merged.json()["anyLoss"]["trials"], 2003);
    assert_eq!(assert_merges("exact", &["durability", "--disks", "3"], 2).json()["anyLoss"]["isExact"], true);
}

#[test]
fn parts_of_different_designs_do_not_merge() {
    let [one, other] = [1, 2].map(|shard| {
        let path = scratch(&format!("durability-{shard}.part"));
        fs::write(&path, durability(&format!("--trials 10 --copies {shard} --shard {shard}/2")).out).unwrap();
        path.display().to_string()
    });
    let ended = replicarium(&["merge", &one, &other]);
    assert!(ended.code == Some(2) && ended.err.contains("2 copies"), "{}", ended.err);
}

#[test]
fn too_few_trials_give_no_probability() {
    let ended = durability("--trials 5 --csv -");
    assert!(ended.err.contains("has not converged"), "{}", ended.err);
    let rows: Vec<Vec<&str>> = ended.out.lines().map(|line| line.split(',').collect()).collect();
    let cell = |name| rows[4][rows[0].iter().position(|heading| *heading == name).unwrap()];
    assert_eq!(["design", "overhead", "any_loss", "any_loss_converged"].map(cell), ["3 copies", "3.0", "", "false"]);
}

#[test]
fn a_goal_that_no_design_meets_is_a_failure() {
    let [possible, impossible] = [7, 11].map(|nines| durability(&format!("--disks 4 --trials 1 --goal {nines}")));
    assert!(possible.out.contains("The cheapest design for 7 nines is 4 copies."), "{}", possible.out);
    assert_eq!([possible.code, impossible.code], [Some(0), Some(1)]);
}

#[test]
fn the_chart_and_a_playable_loss_are_saved() {
    let [loss, chart] =
        ["sampled-loss.toml", "nines.svg"].map(|name| crate::unused_scratch(name).display().to_string());
    assert_eq!(replicarium(&["durability", "--disks", "3", "--save", &loss, "--svg", &chart]).code, Some(0));
    assert!(fs::read_to_string(chart).unwrap().contains("3 copies"));
    let run = replicarium(&["run", &loss]);
    assert!(run.code == Some(0) && run.out.contains("lost after it was acknowledged"), "{}", run.out);
    for flag in ["--save", "--svg", "--csv"] {
        let ended = replicarium(&["durability", &loss, flag, &loss]);
        assert!(ended.code == Some(2) && ended.err.contains("would overwrite the input"), "{flag}: {}", ended.err);
    }
}

#[test]
fn errors_name_the_flag() {
    for (options, expected) in [
        ("--failure-rate -1%", "--failure-rate: \"-1%\" is not valid"),
        ("--data 6 --parity 3 --disks 5", "--disks: use at least 9"),
        ("--json --svg -", "two outputs would go to `-`"),
        ("--data 6", "--parity: it is missing"),
        ("--copies 3 --data 6 --parity 3", "--data: it can't be combined with copies"),
        ("--independent --burst 1%", "--burst: it can't be combined with independent"),
        ("--availability-goal 100%", "--availability-goal: \"100%\" is not valid"),
    ] {
        let ended = durability(options);
        assert!(ended.refusal().starts_with(expected), "{}", ended.err);
    }
}

#[test]
fn a_goal_is_not_rounded_and_its_obstacle_is_named() {
    assert!(durability("--trials 1 --goal 1e-6").out.contains("This just misses the goal, with 5.9"));
    let service = durability("--trials 1 --availability-goal 99.9% --services web:1x99.89%").out;
    assert!(service.contains("This misses the goal. No storage design can help, because web"), "{service}");
    assert!(durability("--trials 1 --disks 3 --goal 11").out.contains("up to 3 copies or shards"));
    assert!(durability("--failure-rate 0.5").refusal().contains("write a percentage"));
}
