//! A design that a build challenge marks safe is safe, and scores at least as much as any that isn't.

use replicarium_course::{Attempt, Exercise, Grade, Kind, Submission};
use replicarium_session::analysis::{Search, SearchFault, SearchGoal, SearchSettings};

use super::credit::{current, graded, graded_as_stored, marks, revision};
use super::designs::setting_values;

/// The criteria whose miss means that data is lost or wrong.
fn safety_criteria(id: &str) -> &'static [&'static str] {
    match id {
        "survive-any-server" => &["data", "told"],
        "keep-the-website-up" | "survive-any-zone" | "survive-a-data-centre" => &["data"],
        "within-a-budget" => &["disk", "power", "elsewhere"],
        "through-the-storm" => &["kept", "storms", "restart"],
        "no-rotten-read" => &["clean", "kept"],
        "plan-the-recovery" => &["loss", "mistake"],
        "size-the-quorums" => &["fresh", "concurrent"],
        "count-every-like" => &["apart", "once"],
        "archive-on-a-budget" => &["zone", "margin"],
        "eight-nines" => &["outage", "independent"],
        "a-quick-standby" => &[],
        _ => panic!("{id} needs its criteria about safety here"),
    }
}

fn is_safe(grade: &Grade) -> bool {
    grade.criteria.iter().all(|one| one.passed || !safety_criteria(&grade.exercise).contains(&one.id.as_str()))
}

/// A criterion that promises to lose no write, with the faults that its title names.
struct Promise {
    exercise: &'static str,
    criterion: &'static str,
    kinds: &'static [SearchFault],
    faults: usize,
}

const PROMISES: [Promise; 11] = {
    use SearchFault::{Crash, DiskLoss, Partition, Pause, PowerCut};
    [
        Promise { exercise: "survive-any-server", criterion: "told", kinds: &[DiskLoss], faults: 1 },
        Promise { exercise: "keep-the-website-up", criterion: "data", kinds: &[DiskLoss], faults: 1 },
        Promise { exercise: "survive-any-zone", criterion: "data", kinds: &[DiskLoss, PowerCut], faults: 1 },
        Promise { exercise: "within-a-budget", criterion: "disk", kinds: &[DiskLoss], faults: 1 },
        Promise { exercise: "within-a-budget", criterion: "power", kinds: &[PowerCut], faults: 1 },
        Promise { exercise: "through-the-storm", criterion: "kept", kinds: &[DiskLoss, Partition], faults: 2 },
        Promise { exercise: "through-the-storm", criterion: "storms", kinds: &[Crash, Pause, Partition], faults: 6 },
        Promise { exercise: "through-the-storm", criterion: "restart", kinds: &[Crash], faults: 2 },
        Promise { exercise: "no-rotten-read", criterion: "kept", kinds: &[DiskLoss], faults: 1 },
        Promise { exercise: "size-the-quorums", criterion: "concurrent", kinds: &[], faults: 0 },
        Promise { exercise: "archive-on-a-budget", criterion: "margin", kinds: &[Crash, DiskLoss], faults: 3 },
    ]
};

/// The designs that differ in one setting from the start or from the first solution.
fn single_changes(exercise: &Exercise) -> Vec<Submission> {
    let mut designs = Vec::new();
    for base in [None, exercise.solutions.first()] {
        for setting in setting_values(exercise) {
            let mut design = Submission::from_exercise(exercise, base);
            design.overrides.retain(|one| one.key != setting.key);
            design.overrides.push(setting);
            if exercise.varied(&design.overrides).is_ok() && !designs.contains(&design) {
                designs.push(design);
            }
        }
    }
    designs
}

/// What the search finds with its default budget, if a design is marked as keeping a promise.
fn broken(promise: &Promise, exercise: &Exercise, design: &Submission) -> Option<String> {
    let mut alone = exercise.clone();
    alone.criteria.retain(|criterion| criterion.id == promise.criterion);
    if !marks(&alone, design).criteria[0].passed {
        return None;
    }
    let overrides = [design.overrides.as_slice(), &alone.criteria[0].overrides].concat();
    let scenario = exercise.varied(&overrides).expect("it was graded");
    let start = Attempt::run(&scenario, exercise.seed, &[]).at(replicarium_engine::sim::Span::ZERO);
    let mut settings = SearchSettings::default();
    settings.goals = vec![SearchGoal::LostWrite];
    settings.kinds = Some(promise.kinds.to_vec());
    settings.faults = promise.faults;
    let mut search = Search::new(&start, settings).expect("the settings are valid");
    while search.go_on(|| true).is_some() {}
    let found = search.finish().expect("it ends").counterexample?;
    Some(format!("{} {} with {:?}: {} {}", exercise.id, promise.criterion, design.overrides, found.sentence, found.why))
}

#[test]
#[ignore = "slow"]
fn every_single_change_that_is_marked_safe_survives_the_whole_search() {
    let cases = PROMISES.iter().flat_map(|promise| {
        let designs = crate::depth::sample(single_changes(&current(promise.exercise)), 3);
        designs.into_iter().map(move |design| (promise, design))
    });
    let found = crate::parallel::map(cases, |(promise, design)| broken(promise, &current(promise.exercise), &design));
    let found: Vec<String> = found.into_iter().flatten().collect();
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn waiting_for_all_in_sync_replicas_loses_a_write_and_the_earlier_revision_keeps_its_mark() {
    let design = "set = ['protocol.acks = all']";
    let kept = &graded(&current("through-the-storm"), design).criteria[0];
    assert!(!kept.passed && kept.found.contains("notes.txt is lost"), "{kept:?}");
    assert_eq!(graded_as_stored(&revision("through-the-storm", 2), design).score, 4);
}

#[test]
fn a_lag_outlasts_the_in_sync_set_except_for_a_stored_submission_to_version_1() {
    let design = r#"set = ['cluster.zones = ["A", "A", "A", "A", "B"]', 'protocol.acks = all']"#;
    let data = &graded(&current("survive-any-zone"), design).criteria[0];
    assert!(!data.passed && data.found.contains("while the other servers lag"), "{data:?}");
    assert!(graded_as_stored(&revision("survive-any-zone", 3), design).criteria[0].passed);
}

#[test]
#[ignore = "slow"]
fn a_design_that_loses_data_never_outscores_a_safe_one() {
    crate::parallel::for_each(super::all().into_iter().filter(|exercise| exercise.kind == Kind::Build), |exercise| {
        let safety = exercise.criteria.iter().filter(|one| safety_criteria(&exercise.id).contains(&one.id.as_str()));
        // A safe design may miss every other criterion.
        let least: u32 = safety.filter(|criterion| !criterion.already).map(|criterion| criterion.points).sum();
        let wrong = exercise.wrong.iter().map(|trial| Submission::from_exercise(&exercise, Some(trial)));
        for design in wrong.chain(crate::depth::sample(single_changes(&exercise), 2)) {
            let grade = marks(&exercise, &design);
            assert!(is_safe(&grade) || grade.score <= least, "{}: {:?}", exercise.id, design.overrides);
        }
    });
}

#[test]
fn a_fault_that_loses_nothing_earns_nothing() {
    for id in ["lose-an-ok", "lose-it-despite-three"] {
        let kill = "at = [{ time = '300 ms', kill = 'S1' }]";
        assert_eq!((graded(&current(id), kill).score, graded(&revision(id, 1), kill).score), (0, 1), "{id}");
    }
}
