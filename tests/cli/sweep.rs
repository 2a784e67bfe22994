//! `sweep`.

use crate::replicarium;

#[test]
fn a_sweep_reports_proportions_with_confidence_intervals() {
    let ended = replicarium(&["sweep", "three-copies", "--seeds", "20", "--until", "1 s", "--json"]);
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    // Standard error is not a terminal, so there is no progress bar.
    assert_eq!(ended.err, "");
    let report = ended.json();
    assert_eq!(report["passed"]["count"], 20);
    assert_eq!(report["passed"]["of"], 20);
    let low = report["passed"]["low"].as_f64().unwrap();
    assert!((0.80..0.86).contains(&low), "{low}");
}

#[test]
fn the_number_of_threads_does_not_change_the_result() {
    let arguments = ["sweep", "three-copies", "--seeds", "9", "--first-seed", "5", "--until", "500 ms", "--threads"];
    let one = replicarium(&[&arguments[..], &["1"]].concat());
    let four = replicarium(&[&arguments[..], &["4"]].concat());
    assert_eq!(one.code, Some(0), "{}", one.err);
    assert_eq!(one.out, four.out);
}
