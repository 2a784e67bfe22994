//! Seeded random histories.

use replicarium_consistency::picture::{Picture, Scale, View};
use replicarium_consistency::{
    AnomalyKind, Answer, Blame, Budget, History, Judge, Level, Limit, Operation, Outcome, Verdict, check, check_within,
};

use crate::generate::{Shape, Workload, generate};
use crate::model;

const WORKLOADS: [Workload; 4] = [Workload::Unique, Workload::Deletes, Workload::Cas, Workload::Appends];

fn small(workload: Workload) -> impl Iterator<Item = History> {
    (0..1500_u16).map(move |seed| {
        let number = usize::from(seed);
        let operations = 5 + number % 5;
        let clients = 1 + number % 7 % 4;
        let unknown = number % 3 * 150;
        generate(seed.into(), Shape { workload, operations, clients, unknown, wrong: 700 })
    })
}

fn assert_minimal(history: &History, blame: &Blame) {
    assert!(blame.minimal && !model::has_order_with_help(history, &blame.core), "{blame:?} in {history:?}");
    for left_out in &blame.core {
        let rest: Vec<usize> = blame.core.iter().copied().filter(|id| id != left_out).collect();
        assert!(model::has_order_with_help(history, &rest), "{left_out} of {blame:?} in {history:?}");
    }
    assert!(!model::linearizable(history, blame.operations.iter().copied()), "{blame:?} in {history:?}");
    for &read in &blame.core {
        let sources = model::sources(history, &history.operations()[read]);
        assert!(
            sources.is_empty() || sources.iter().any(|source| source.is_none_or(|id| blame.operations.contains(&id)))
        );
    }
}

#[test]
fn verdicts_agree_with_stateright_and_come_with_proof() {
    for workload in WORKLOADS {
        let mut yes = 0;
        let mut no = 0;
        for history in small(workload) {
            let expected = model::linearizable(&history, 0..history.operations().len());
            *(if expected { &mut yes } else { &mut no }) += 1;
            for budget in [Budget::default(), Budget::default().without_shortcuts()] {
                match &check_within(&history, budget).keys[0].verdict {
                    Verdict::Yes(points) if expected => model::assert_valid_order(&history, points),
                    Verdict::No(blame) if !expected => assert_minimal(&history, blame),
                    verdict => panic!("{verdict:?} for {history:?}"),
                }
            }
        }
        assert!(yes > 300 && no > 300, "{workload:?}: {yes} yes, {no} no");
    }
}

#[test]
fn shortcuts_agree_with_the_general_search_on_longer_histories() {
    for workload in WORKLOADS {
        let mut yes = 0;
        for seed in 0..100 {
            let history = generate(seed, Shape { workload, operations: 80, clients: 5, unknown: 60, wrong: 40 });
            let fast = check(&history);
            let general = check_within(&history, Budget::default().without_shortcuts());
            assert_eq!(fast.holds(Level::Linearizable), general.holds(Level::Linearizable), "{workload:?} {seed}");
            for report in [fast, general] {
                if let Verdict::Yes(points) = &report.keys[0].verdict {
                    model::assert_valid_order(&history, points);
                    yes += 1;
                }
            }
        }
        assert!((20..190).contains(&yes), "{workload:?}: {yes} of 200");
    }
}

#[test]
fn long_histories_of_a_correct_register_are_linearizable() {
    for workload in [Workload::Unique, Workload::Deletes, Workload::Cas] {
        let history = generate(1, Shape { workload, operations: 3000, clients: 10, unknown: 20, wrong: 0 });
        let report = check(&history);
        let Verdict::Yes(points) = &report.keys[0].verdict else { panic!("{}", report.sentence()) };
        model::assert_valid_order(&history, points);
        assert_eq!(report.anomalies().count(), 0);
    }
}

#[test]
fn session_guarantees_are_never_wrong_and_seldom_unknown() {
    for (level, after_writes) in [(Level::ReadYourWrites, true), (Level::MonotonicReads, false)] {
        let mut found = 0;
        let mut unknown = 0;
        for history in WORKLOADS[..3].iter().flat_map(|&workload| small(workload)) {
            let answer = check(&history).holds(level);
            let exact =
                if model::session_guarantee_possible(&history, after_writes) { Answer::Yes } else { Answer::No };
            assert!([exact, Answer::Unknown].contains(&answer), "{level:?} is {answer:?} in {history:?}");
            found += usize::from(answer == Answer::No);
            // A value that nobody wrote has no age.
            let is_unwritten = |read: &Operation| {
                matches!(read.outcome, Outcome::Read(_, Some(_))) && model::sources(&history, read).is_empty()
            };
            unknown += usize::from(answer == Answer::Unknown && !history.operations().iter().any(is_unwritten));
        }
        println!("{level:?}: {found} violated, {unknown} unknown");
        assert!(found > 100 && unknown * 10 < found, "{level:?}: {found} violated, {unknown} unknown");
    }
}

#[test]
fn stale_reads_match_their_definition() {
    let mut total = 0;
    for history in WORKLOADS[..3].iter().flat_map(|&workload| small(workload)) {
        let all = history.operations();
        let report = check(&history);
        for (id, read) in all.iter().enumerate() {
            let sources = model::sources(&history, read);
            let newer = |write: &&Operation| {
                let overwrites = sources.iter().flatten().all(|&source| model::precedes(&all[source], write));
                !sources.is_empty()
                    && matches!(write.outcome, Outcome::Ok(_))
                    && model::precedes(write, read)
                    && overwrites
            };
            let ends: Vec<u64> =
                all.iter().filter(newer).filter_map(|write| Some(write.outcome.moment()?.time)).collect();
            let expected = ends.iter().min().map(|first| (ends.len(), Some(read.invoked.time - first)));
            let actual = report.anomalies().find_map(|anomaly| match anomaly.kind {
                AnomalyKind::StaleRead { versions_behind, microseconds_behind, .. } if anomaly.read == id => {
                    Some((versions_behind, microseconds_behind))
                }
                _ => None,
            });
            assert_eq!(actual, expected, "{id} in {history:?}");
            total += usize::from(actual.is_some());
        }
        assert!(report.anomalies().count() == 0 || report.holds(Level::Linearizable) == Answer::No);
    }
    assert!(total > 500, "{total}");
}

#[test]
fn a_small_budget_gives_unknown_and_never_a_wrong_answer() {
    let history = generate(1, Shape { workload: Workload::Cas, operations: 500, clients: 10, unknown: 20, wrong: 0 });
    let verdict = |budget| check_within(&history, budget).keys.remove(0).verdict;
    assert_eq!(verdict(Budget::default().with_steps(100)), Verdict::Unknown(Limit::Steps));
    assert_eq!(verdict(Budget::default().with_memory_bytes(1000)), Verdict::Unknown(Limit::Memory));
    for (history, size) in WORKLOADS.into_iter().flat_map(small).zip((0..150_u8).cycle()) {
        let exact = check(&history).holds(Level::Linearizable);
        for budget in
            [Budget::default().with_steps(size.into()), Budget::default().with_memory_bytes(4 * usize::from(size))]
        {
            assert!([exact, Answer::Unknown].contains(&check_within(&history, budget).holds(Level::Linearizable)));
        }
    }
}

#[test]
fn slices_give_the_same_report_with_rising_progress() {
    for wrong in [0, 200] {
        let history = generate(2, Shape { workload: Workload::Cas, operations: 300, clients: 6, unknown: 20, wrong });
        let mut judge = Judge::new(&history, Budget::default());
        let mut done = Vec::new();
        while judge.step(1).is_none() {
            done.push(judge.progress().done);
        }
        assert!(done.len() > 2 && done.is_sorted());
        assert_eq!((judge.progress().done, judge.progress().total), (300, 300));
        assert_eq!(judge.finish(), check(&history));
    }
}

#[test]
fn pictures_keep_points_within_bars_and_show_the_blamed() {
    for (seed, workload) in (0..200).zip(WORKLOADS.into_iter().cycle()) {
        let history = generate(seed, Shape { workload, operations: 60, clients: 4, unknown: 50, wrong: 40 });
        let key = &check(&history).keys[0];
        for (scale, window) in [(Scale::Events, None), (Scale::Time, None), (Scale::Events, Some((40, 70)))] {
            let mut view = View::default();
            (view.scale, view.window) = (scale, window);
            let picture = Picture::new(&history, key, &view);
            let bars: Vec<_> = picture.rows.iter().flat_map(|row| &row.bars).collect();
            assert!(bars.len() <= view.bars_max && bars.len() + picture.omitted == 60);
            for bar in &bars {
                assert!(
                    [0.0, bar.start, bar.point.map_or(bar.start, |point| point.position), bar.end, 1.0].is_sorted()
                );
            }
            if let (Verdict::No(blame), None) = (&key.verdict, window) {
                assert!(blame.core.iter().all(|&id| bars.iter().any(|bar| bar.operation == id && bar.blamed)));
            }
        }
    }
}
