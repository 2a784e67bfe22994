//! The detectors against published values, and what a history learns and forgets.

use super::*;

const SECOND: Span = Span::from_millis(1_000);
const HUNDRED: Span = Span::from_millis(100);

/// A history of heartbeats at these intervals, in milliseconds, repeated cyclically.
fn history(intervals: &[u64], heartbeats: usize) -> HeartbeatHistory {
    let mut history = HeartbeatHistory::new(Time::ZERO, SECOND);
    for milliseconds in intervals.iter().cycle().take(heartbeats) {
        history.heard(history.last_heard() + Span::from_millis(*milliseconds));
    }
    history
}

fn phi_after(history: &HeartbeatHistory, milliseconds: u64) -> f64 {
    history.phi(HUNDRED, Span::ZERO, history.last_heard() + Span::from_millis(milliseconds))
}

fn is_near(value: f64, expected: f64, tolerance: f64) -> bool {
    (value - expected).abs() <= tolerance
}

#[test]
fn phi_is_that_of_the_normal_distribution() {
    let history = history(&[900, 1_100], 100);
    assert_eq!((history.mean(), history.deviation()), (SECOND, HUNDRED));
    // Mean 1000 ms, standard deviation 100 ms: Akka's examples, and the values of the exact distribution.
    for (milliseconds, phi) in [(1_000, 0.301), (1_200, 1.643), (1_400, 4.499), (1_600, 9.006), (1_700, 11.893)] {
        let found = phi_after(&history, milliseconds);
        assert!(is_near(found, phi, 0.001), "{milliseconds} ms: {found}");
    }
    assert!(phi_after(&history, 0) < 1e-9);
}

#[test]
fn phi_never_falls_and_stays_finite() {
    let history = history(&[900, 1_100], 100);
    let values: Vec<f64> = (0..20_000).step_by(7).map(|milliseconds| phi_after(&history, milliseconds)).collect();
    assert!(values.windows(2).all(|pair| pair[0] <= pair[1]));
    assert!(history.phi(Span::ZERO, Span::ZERO, Time::from_micros(u64::MAX)).is_finite());
    // Where the series takes over from the function itself.
    let below = minus_log_of_tail(EXACT_DEVIATIONS - 1e-9);
    let above = minus_log_of_tail(EXACT_DEVIATIONS);
    assert!(is_near(below, above, 2e-6), "{below} and {above}");
}

#[test]
fn a_new_history_has_the_expected_mean_and_a_quarter_of_it_as_deviation() {
    let history = HeartbeatHistory::new(Time::from_millis(7), SECOND);
    assert_eq!(history.last_heard(), Time::from_millis(7));
    assert_eq!((history.mean(), history.deviation()), (SECOND, Span::from_millis(250)));
    // Threshold 8 is reached 5.61 deviations above the mean.
    let detector = Detector::PhiAccrual { threshold_tenths: 80, deviation_min: HUNDRED, pause_accepted: Span::ZERO };
    assert!(!history.is_silent(detector, Time::from_millis(2_400)));
    assert!(history.is_silent(detector, Time::from_millis(2_420)));
}

#[test]
fn a_timeout_expires_only_after_its_duration() {
    let mut history = HeartbeatHistory::new(Time::from_millis(10), SECOND);
    let detector = Detector::TimeOut { after: Span::from_millis(160) };
    assert!(!history.is_silent(detector, Time::from_millis(170)));
    assert!(history.is_silent(detector, Time::from_micros(170_001)));
    history.heard(Time::from_millis(200));
    assert!(!history.is_silent(detector, Time::from_millis(360)));
    assert!(!history.is_silent(detector, Time::ZERO), "nothing is silent before it was heard");
}

#[test]
fn the_tolerated_silence_ends_where_the_suspicion_begins() {
    let history = history(&[900, 1_100], 100);
    assert_eq!(history.tolerated_silence(Detector::TimeOut { after: HUNDRED }), HUNDRED);
    // Threshold 8 is reached 5.61 deviations above the mean.
    let phi = Detector::PhiAccrual { threshold_tenths: 80, deviation_min: HUNDRED, pause_accepted: Span::ZERO };
    assert_eq!(history.tolerated_silence(phi).as_micros() / 1_000, 1_561);
}

#[test]
fn the_minimum_deviation_and_the_accepted_pause_delay_suspicion() {
    let history = history(&[1_000], 200);
    assert_eq!(history.deviation(), Span::ZERO);
    let at = |milliseconds| history.last_heard() + Span::from_millis(milliseconds);
    assert!(history.phi(Span::ZERO, Span::ZERO, at(1_001)) > 1_000.0);
    assert!(is_near(history.phi(HUNDRED, Span::ZERO, at(1_200)), 1.643, 0.001));
    assert!(is_near(history.phi(HUNDRED, SECOND, at(2_200)), 1.643, 0.001));
    // Threshold 8, deviation 5 ms, 150 ms accepted: 50 + 150 + 5.61 * 5 = 228 ms.
    let quick = HeartbeatHistory::new(Time::ZERO, Span::from_millis(50));
    let mut quick = (1..=200).fold(quick, |mut history, number| {
        history.heard(Time::from_millis(50 * number));
        history
    });
    let detector = Detector::phi_accrual(Span::from_millis(50));
    assert!(!quick.is_silent(detector, Time::from_millis(10_227)));
    assert!(quick.is_silent(detector, Time::from_millis(10_229)));
    quick.heard(Time::from_millis(10_229));
    assert!(!quick.is_silent(detector, Time::from_millis(10_229)));
}

#[test]
fn an_irregular_peer_is_given_more_time_than_a_regular_one() {
    let regular = history(&[1_000], 100);
    let irregular = history(&[500, 1_500], 100);
    assert_eq!(regular.mean(), irregular.mean());
    assert!(phi_after(&regular, 1_700) > 11.0);
    assert!(phi_after(&irregular, 1_700) < 1.2);
    // Old samples expire: a hundred regular heartbeats later, both are alike.
    let mut calmed = irregular;
    for _ in 0..100 {
        calmed.heard(calmed.last_heard() + SECOND);
    }
    assert_eq!((calmed.mean(), calmed.deviation()), (SECOND, Span::ZERO));
}

#[test]
fn the_history_ignores_an_outage_but_adapts_to_a_new_rate() {
    let mut history = history(&[900, 1_100], 100);
    let before = (history.mean(), history.deviation());
    for _ in 0..3 {
        history.heard(history.last_heard() + Span::from_millis(60_000));
        assert_eq!((history.mean(), history.deviation()), before);
        history.heard(history.last_heard() + Span::from_millis(900));
        history.heard(history.last_heard() + Span::from_millis(1_100));
    }
    for _ in 0..101 {
        history.heard(history.last_heard() + Span::from_millis(60_000));
    }
    assert_eq!((history.mean(), history.deviation()), (Span::from_millis(60_000), Span::ZERO));
}

#[test]
fn an_interval_of_four_times_the_mean_is_not_an_outage() {
    for (micros, is_learned_from) in [(4_000_000, true), (4_000_001, false)] {
        let mut history = history(&[1_000], 200);
        history.heard(history.last_heard() + Span::from_micros(micros));
        assert_eq!(history.mean() > SECOND, is_learned_from, "{micros} µs");
    }
}

#[test]
fn the_detector_adapts_to_lost_heartbeats() {
    // Every tenth heartbeat is lost.
    let history = history(&[1_000, 1_000, 1_000, 1_000, 1_000, 1_000, 1_000, 1_000, 2_000], 100);
    let detector = Detector::PhiAccrual { threshold_tenths: 80, deviation_min: HUNDRED, pause_accepted: Span::ZERO };
    assert!(!history.is_silent(detector, history.last_heard() + Span::from_millis(2_100)));
    assert!(history.is_silent(detector, history.last_heard() + Span::from_millis(3_000)));
}

#[test]
fn extreme_times_do_not_overflow_the_sums() {
    let mut history = HeartbeatHistory::new(Time::from_micros(u64::MAX), Span::from_micros(u64::MAX));
    history.heard(Time::ZERO);
    assert_eq!(history.last_heard(), Time::from_micros(u64::MAX));
    let mut history = HeartbeatHistory::new(Time::ZERO, Span::ZERO);
    for number in 0..300 {
        history.heard(Time::from_micros(u64::MAX / 300 * number));
    }
    assert!(history.mean() > Span::ZERO && history.deviation() < history.mean());
    let sums = history.intervals.iter().fold((0, 0), |(sum, squares), interval| {
        (sum + interval, squares + u128::from(*interval) * u128::from(*interval))
    });
    assert_eq!(sums, (history.sum, history.sum_of_squares));
}
