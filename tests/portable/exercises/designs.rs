//! The marks of random designs agree with an independent statement of each build challenge's task.
//!
//! A design is drawn from everything that `[allow]` accepts, including values that the page doesn't offer. A statement
//! leaves a criterion open where latencies decide it.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_course::{Ablation, Exercise, Grade, Kind, Submission};
use replicarium_engine::sim::{Purpose, Stream, Streams};
use replicarium_scenario::Override;

use super::credit::{current, graded};

/// Whether each criterion is met, if the statement decides it.
type Marks = Vec<(&'static str, Option<bool>)>;

/// A design that is being drawn.
struct Draw {
    random: Stream,
    settings: BTreeMap<&'static str, String>,
}

impl Draw {
    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[usize::try_from(self.random.below(items.len() as u64)).expect("it is small")]
    }

    fn set<T: Copy + ToString>(&mut self, key: &'static str, values: &[T]) -> T {
        let value = self.pick(values);
        self.settings.insert(key, value.to_string());
        value
    }

    fn millis(&mut self, key: &'static str, values: &[u32]) -> Option<u32> {
        let value = Some(self.pick(values)).filter(|value| *value > 0);
        self.settings.insert(key, value.map_or_else(|| "never".to_owned(), |value| format!("{value} ms")));
        value
    }

    /// How many replicas a write waits for; `None` for all that are in sync.
    fn acks(&mut self, values: &[&str]) -> Option<usize> {
        match self.set("protocol.acks", values) {
            "none" => Some(0),
            number => number.parse().ok(),
        }
    }

    /// How many servers share each server's zone, including itself.
    fn zones(&mut self, servers: usize, letters: &[char]) -> (Vec<char>, Vec<usize>) {
        let zones: Vec<char> = (0..servers).map(|_| self.pick(letters)).collect();
        self.settings.insert("cluster.zones", format!("{zones:?}"));
        let sizes = zones.iter().map(|zone| zones.iter().filter(|other| *other == zone).count()).collect();
        (zones, sizes)
    }
}

/// True if `yes`, false if `no`, and otherwise open.
fn decided(yes: bool, no: bool) -> Option<bool> {
    (yes != no).then_some(yes)
}

fn any_server(draw: &mut Draw) -> Marks {
    let acks = draw.acks(&["none", "1", "1", "2", "all"]);
    let is_automatic = draw.set("policy.failover", &["automatic", "automatic", "manual"]) == "automatic";
    let least = draw.set("protocol.min_in_sync", &[1, 1, 2, 3]);
    draw.set("protocol.ack_when", &["received", "in memory", "on disk", "applied"]);
    draw.set("protocol.window", &[1, 3, 50]);
    let copies = draw.set("files[2].copies", &["every server", "every server", "one server S2", "2", "3"]);
    let resumes = is_automatic && acks != Some(2) && least < 3;
    // With two copies, writes that need both must wait for a repair.
    let needs_repair = copies == "2" && (acks == Some(1) || least == 2);
    vec![
        ("data", Some(copies != "one server S2")),
        ("writes", decided(resumes && !needs_repair, !resumes)),
        ("told", Some(acks != Some(0))),
    ]
}

fn website(draw: &mut Draw) -> Marks {
    let servers = draw.set("cluster.servers", &[1, 2, 3, 3, 4, 5]);
    let instances = draw.set("services[1].instances", &[1, 2, 3, 3, 4]);
    let shares_load = draw.set("services[1].mode", &["active-standby", "active-active"]) == "active-active";
    let is_kept = draw.set("files[1].copies", &["1", "2", "3", "every server"]) != "1" && servers > 1;
    vec![
        ("data", Some(is_kept)),
        ("up", Some(is_kept && instances > 1)),
        ("capacity", Some(is_kept && shares_load && instances > 2)),
        ("fewest", Some(servers <= 3)),
    ]
}

fn data_centre(draw: &mut Draw) -> Marks {
    let (zones, _) = draw.zones(7, &['A', 'B', 'C']);
    let spread = |servers: &[usize]| servers.iter().map(|server| zones[*server]).collect::<BTreeSet<_>>().len();
    let is_kept = spread(&[5, 6]) == 2;
    let has_spares = is_kept && spread(&[0, 1]) == 2 && spread(&[2, 3, 4]) > 1;
    let can_fail_over = zones[5] != zones[0] && zones[5] != zones[2];
    // A primary that survives may serve on without the coordinator.
    let is_up = decided(has_spares && spread(&[0, 2, 5]) == 3, !has_spares || !can_fail_over);
    let has_capacity = if spread(&[2, 3, 4]) == 3 { is_up } else { Some(false) };
    vec![("data", Some(is_kept)), ("up", is_up), ("capacity", has_capacity)]
}

fn any_zone(draw: &mut Draw) -> Marks {
    let (zones, sizes) = draw.zones(5, &['A', 'B', 'C']);
    let acks = draw.acks(&["none", "1", "2", "2", "3", "4", "all"]);
    let largest = sizes.iter().copied().max().unwrap_or_default();
    // With k acks, a write is on k + 1 servers, and a failover must hear from all but k of the five.
    let (is_kept, continues) = match acks {
        Some(acks) => (acks >= sizes[0], 5 - largest > acks && (acks == 0 || acks >= sizes[0])),
        None => (largest < 5, largest < 5),
    };
    let near = zones[1..4].iter().filter(|zone| **zone == 'A').count();
    let is_fast = zones[0] == 'A' && acks.is_some_and(|acks| acks <= near);
    vec![
        ("data", Some(is_kept)),
        ("writes", Some(continues)),
        ("fast", decided(is_fast, acks.is_none_or(|acks| acks == 4))),
    ]
}

fn budget(draw: &mut Draw) -> Marks {
    let (zones, sizes) = draw.zones(3, &['A', 'A', 'A', 'B', 'C']);
    let acks = draw.acks(&["none", "1", "1", "2", "all"]).unwrap_or(2);
    let is_on_disk = ["on disk", "applied"]
        .contains(&draw.set("protocol.ack_when", &["received", "in memory", "on disk", "applied"]));
    draw.set("protocol.window", &[1, 2, 40]);
    let is_local = acks < sizes[0];
    vec![
        ("fast", decided(zones[0] == 'A' && is_local, !is_local && is_on_disk)),
        ("disk", Some(acks > 0)),
        ("power", decided(acks > 0 && is_on_disk, !is_on_disk && acks > 0 && is_local && zones[0] == 'A')),
        ("elsewhere", Some(sizes[0] < 3)),
    ]
}

fn storm(draw: &mut Draw) -> Marks {
    let acks = draw.acks(&["none", "1", "1", "1", "2", "all"]);
    let mut is_harmless = true;
    let mut is_open = false;
    match draw.pick(&[0, 1, 2, 3, 4, 5]) {
        0 => {
            is_harmless = ["on disk", "applied"]
                .contains(&draw.set("protocol.ack_when", &["received", "in memory", "on disk", "applied"]));
        }
        1 => is_harmless = draw.set("protocol.fencing", &[true, false]),
        2 => {
            let timeouts = ["{ go_async = '70 ms' }", "{ go_async = '9 s' }", "{ go_async = '55 min' }"];
            (is_harmless, _) = (false, draw.set("protocol.when_short", &timeouts));
        }
        3 => drop(draw.set("protocol.window", &[2, 7, 100])),
        4 => is_open = draw.set("protocol.min_in_sync", &[2, 3]) > 1,
        _ => is_open = draw.set("policy.failover", &["automatic", "manual"]) == "manual",
    }
    let is_majority = acks == Some(1);
    vec![("all", decided(is_majority && is_harmless, !is_majority || !is_harmless).filter(|_| !is_open))]
}

fn standby(draw: &mut Draw) -> Marks {
    let every = draw.millis("policy.heartbeat_every", &[3, 7, 10, 25, 50, 90]).unwrap_or_default();
    let timeout = draw.millis("policy.detector.time_out", &[45, 100, 105, 110, 150, 260, 900]).unwrap_or_default();
    // The pause takes 50 ms, and eight heartbeats in a row are almost never lost.
    vec![
        ("quick", decided(timeout <= 110 && timeout > 2 * every, timeout > 200 + every)),
        ("calm", decided(timeout > 55 + 8 * every, timeout < 50 || timeout < 3 * every)),
    ]
}

fn rot(draw: &mut Draw) -> Marks {
    let has_checksums = draw.set("policy.checksums", &[true, true, false]);
    let every = draw.millis("policy.scrub_every", &[0, 13, 70, 100, 700, 4_000]);
    let acks = draw.acks(&["none", "1", "all"]);
    draw.set("protocol.min_in_sync", &[1, 2]);
    draw.set("clients[2].read_from", &["primary", "any", "nearest"]);
    // A scrub checks one of three files at a time, and has half a second.
    let is_safe = has_checksums && acks != Some(0);
    let kept =
        decided(is_safe && every.is_some_and(|every| every <= 100), !is_safe || every.is_none_or(|every| every > 500));
    vec![("clean", Some(has_checksums)), ("kept", kept)]
}

fn recovery(draw: &mut Draw) -> Marks {
    let is_elsewhere = draw.set("backups[1].zone", &["A", "B", "C", "Q"]) != "A";
    let every =
        draw.millis("backups[1].every", &[300, 1_000, 1_700, 2_000, 2_500, 4_850, 9_700, 60_000]).unwrap_or_default();
    let keep = draw.set("backups[1].keep", &[1, 2, 3, 3, 4, 12]);
    let log = draw.millis("backups[1].log_archive", &[0, 90, 200, 450, 1_390, 9_750]);
    // The restore also undoes what the restarted servers take before it, which adds up to 200 ms.
    let gap = log.map_or(every, |log| log.min(every));
    // Five writes a second take 80 ms each to replay, and the snapshot takes about 200 ms.
    let replay = log.filter(|log| *log < every).map_or(0, |log| (every - log) * 2 / 5);
    let reach = (keep - 1) * every;
    vec![
        ("loss", decided(is_elsewhere && gap <= 300, !is_elsewhere || gap > 900)),
        ("time", decided(is_elsewhere && (log.is_none() || every <= 2_500), !is_elsewhere || replay > 1_600)),
        ("mistake", decided(reach > 3_100, reach < 2_800)),
        ("space", decided(keep <= 3 && every <= 9_700, keep > 3 && every <= 9_700)),
    ]
}

fn quorums(draw: &mut Draw) -> Marks {
    let write = draw.set("protocol.write_quorum", &[1, 2, 3, 4, 5]);
    let read = draw.set("protocol.read_quorum", &[1, 2, 3, 4, 5]);
    let keeps_both = draw.set("protocol.conflicts", &["version vectors", "last writer wins"]) == "version vectors";
    vec![
        ("reads", Some(read <= 2)),
        ("writes", Some(write <= 4)),
        ("fresh", Some(read + write > 5)),
        ("concurrent", Some(keeps_both)),
    ]
}

fn archive(draw: &mut Draw) -> Marks {
    let data: usize = draw.set("protocol.data_shards", &[1, 2, 3, 4, 5, 6, 6, 7, 8]);
    let parity: usize = draw.set("protocol.parity_shards", &[1, 2, 3, 3, 4, 5]);
    let extra = draw.set("protocol.extra_shards", &[0, 1, 1, 2, 3]);
    let shards = data + parity;
    let needed = (data + extra).max(parity + 1);
    vec![
        ("space", decided(2 * shards <= 3 * data && 60_000 % (2 * data) == 0, 2 * shards > 3 * data)),
        ("zone", Some(shards.div_ceil(3) <= parity)),
        ("writes", Some(shards >= needed + 2)),
        ("margin", Some(needed > data)),
    ]
}

fn nines(draw: &mut Draw) -> Marks {
    let data: i32 = draw.set("protocol.data_shards", &[1, 2, 3, 4, 5, 6, 7, 8, 9, 11]);
    let parity = draw.set("protocol.parity_shards", &[1, 2, 3, 4, 5, 6, 8]);
    let sets: f64 = (0..=parity).map(|index| f64::from(data + parity - index) / f64::from(index + 1)).product();
    let outage = sets * 0.01_f64.powi(parity + 1);
    let independent = sets * f64::from(parity + 1) * 0.0136 * (0.0136_f64 / 365.0).powi(parity);
    let price = 20.0 * f64::from(data + parity) / f64::from(data);
    vec![
        ("outage", decided(outage < 0.8e-8, outage > 1.6e-8)),
        ("independent", decided(independent < 1e-12, independent > 1e-9)),
        ("price", decided(price < 42.0, price > 45.0)),
    ]
}

fn likes(draw: &mut Draw) -> Marks {
    let rules = ["siblings", "last writer wins", "home site", "counter", "counter", "counter", "set", "text"];
    let rule = draw.set("protocol.resolution", &rules);
    let is_linked = draw.set("protocol.topology", &["all-to-all", "star", "ring"]) == "all-to-all";
    let detects_duplicates = draw.set("protocol.duplicate_detection", &[true, false]);
    // S1 is the home site, the hub of the star, and between S3 and S2 in the ring. A set or a text can't count.
    vec![
        ("apart", decided(rule == "counter" && detects_duplicates, rule != "counter")),
        ("once", Some(["counter", "home site"].contains(&rule) && detects_duplicates)),
        ("down", Some(is_linked && ["siblings", "last writer wins", "counter"].contains(&rule))),
    ]
}

fn statement(id: &str) -> fn(&mut Draw) -> Marks {
    match id {
        "survive-any-server" => any_server,
        "keep-the-website-up" => website,
        "survive-any-zone" => any_zone,
        "survive-a-data-centre" => data_centre,
        "within-a-budget" => budget,
        "through-the-storm" => storm,
        "a-quick-standby" => standby,
        "no-rotten-read" => rot,
        "plan-the-recovery" => recovery,
        "size-the-quorums" => quorums,
        "archive-on-a-budget" => archive,
        "eight-nines" => nines,
        "count-every-like" => likes,
        _ => panic!("{id} needs a statement of its task here"),
    }
}

/// The valid designs of the seeds in order, each with its expected marks.
fn designs(exercise: &Exercise) -> impl Iterator<Item = (Submission, Marks)> {
    (0..).filter_map(move |seed| {
        let mut draw = Draw { random: Streams::new(seed).stream(Purpose::Exercise, (0, 0)), settings: BTreeMap::new() };
        let marks = statement(&exercise.id)(&mut draw);
        let overrides: Vec<Override> =
            draw.settings.into_iter().map(|(key, value)| Override { key: key.to_owned(), value }).collect();
        exercise.varied(&overrides).ok().map(|_| (Submission { overrides, ..Submission::new(exercise) }, marks))
    })
}

/// Every value that the statement draws for a setting. Of the placements, it takes a few.
pub(super) fn setting_values(exercise: &Exercise) -> Vec<Override> {
    let mut values: Vec<Override> = Vec::new();
    for setting in designs(exercise).take(200).flat_map(|(submission, _)| submission.overrides) {
        let known = values.iter().filter(|known| known.key == setting.key).count();
        if known < 10 && !values.contains(&setting) {
            values.push(setting);
        }
    }
    values
}

fn is_met(grade: &Grade, id: &str) -> bool {
    if id == "all" {
        grade.passed
    } else {
        grade.criteria.iter().find(|one| one.id == id).expect("it is a criterion").passed
    }
}

#[test]
#[ignore = "slow"]
fn the_marks_of_random_designs_agree_with_the_task() {
    let disagreements =
        crate::parallel::map(super::all().into_iter().filter(|exercise| exercise.kind == Kind::Build), |exercise| {
            let mut disagreements = Vec::new();
            for (submission, marks) in designs(&exercise).take(crate::depth::count(3, 60)) {
                let grade = super::credit::marks(&exercise, &submission);
                assert_eq!(grade.refusal, None);
                for (id, _) in marks.into_iter().filter(|(id, expected)| *expected == Some(!is_met(&grade, id))) {
                    let settings: Vec<String> = submission.overrides.iter().map(ToString::to_string).collect();
                    let found = grade
                        .criteria
                        .iter()
                        .find(|one| one.id == id || (id == "all" && !one.passed))
                        .map(|one| &one.found);
                    disagreements.push(format!(
                        "{} {id} is {} for {settings:?}: {found:?}",
                        exercise.id,
                        is_met(&grade, id)
                    ));
                }
            }
            disagreements
        });
    let disagreements = disagreements.concat();
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n"));
}

#[test]
fn a_zone_that_does_not_exist_is_refused_and_a_crowded_one_fails() {
    let exercise = current("survive-any-zone");
    let of = |zones: &str| graded(&exercise, &format!("set = [\"cluster.zones = {zones}\", 'protocol.acks = 2']"));
    let refusal = of("['A', 'F', 'F', 'F', 'F']").refusal.unwrap_or_default();
    assert!(refusal.contains("there is no Zone F; the zones here are A, B and C"), "{refusal}");
    assert!(of("['A', 'A', 'B', 'B', 'C', 'C']").refusal.is_some_and(|refusal| refusal.contains("5 servers")));
    let crowded = of("['A', 'C', 'C', 'C', 'C']");
    assert!(!is_met(&crowded, "writes") && crowded.criteria[1].found.starts_with("With Zone C down"), "{crowded:?}");
}

#[test]
#[ignore = "slow"]
fn a_miss_is_described_by_its_own_run() {
    let design = "set = ['backups[1].zone = B', 'backups[1].every = 60 s', 'backups[1].log_archive = 200 ms']";
    let grade = graded(&current("plan-the-recovery"), design);
    assert!(
        is_met(&grade, "loss") && grade.criteria[1].found.starts_with("The restore has not finished"),
        "{grade:#?}"
    );
    let outage = &graded(&current("eight-nines"), "").criteria[0];
    assert!(outage.found.starts_with("photo.png can spare only 1 of its 5 shards, so 2 disks"), "{outage:?}");
}

#[test]
fn a_sentence_about_a_rerun_says_so() {
    let exercise = current("miss-the-quorum");
    let grade =
        exercise.check_try(&Submission::from_exercise(&exercise, exercise.wrong.last())).expect("it can be graded");
    let found: Vec<&str> = grade.criteria.iter().map(|one| one.found.as_str()).collect();
    assert!(found[0].contains("This was a rerun with read quorum = 1, handoff every = never and"), "{found:?}");
    assert!(found[1].contains("This was a rerun with") && !found[2].contains("This was a rerun"), "{found:?}");
}

#[test]
fn each_contribution_to_a_success_is_what_grading_without_it_gives() {
    for id in crate::depth::sample(["eight-nines", "survive-any-zone", "plan-the-recovery", "size-the-quorums"], 2) {
        let exercise = current(id);
        let submission = Submission::from_exercise(&exercise, exercise.solutions.last());
        let mut ablation = Ablation::new(&exercise, &submission);
        while ablation.step() {}
        assert_eq!(ablation.found().len(), submission.overrides.len(), "{id}");
        for contribution in ablation.found() {
            let mut without = submission.clone();
            without.overrides.retain(|one| one.key != contribution.key);
            let missed =
                exercise.check_try(&without).expect("it can be graded").criteria.into_iter().find(|one| !one.passed);
            assert_eq!(contribution.missed, missed, "{id}");
        }
    }
}

#[test]
fn at_any_moment_means_the_worst_moment() {
    let with_log = |every: &str| {
        let design = "'backups[1].zone = B', 'backups[1].every = 2 s', 'backups[1].keep = 3'";
        graded(&current("plan-the-recovery"), &format!("set = [{design}, 'backups[1].log_archive = {every}']"))
    };
    let rare = with_log("500 ms");
    assert!(!is_met(&rare, "loss") && rare.criteria[0].found.contains("lost data was 692 ms"), "{rare:#?}");
    let often = with_log("200 ms");
    let loss = &often.criteria[0].found;
    let space = &often.criteria[3].found;
    assert!(often.passed && loss.starts_with("It holds at all") && loss.contains("At the worst, "), "{often:#?}");
    assert!(space.ends_with("kB are in backups. The goal is at most 350 kB."), "{space}");
}
