//! Computes each metric of `docs/reference/metrics.md` again from a run's events, and compares it with the engine's.
//!
//! The engine measures as it runs. These computations follow the definitions by searching the whole list of events.
//!
//! The test skips what the events can't decide: a stale read without a single order of versions, the lag behind a
//! failed primary, and the time of a Raft failover after the voters have changed. The byte counts and the copies over
//! time are checked on fixed runs instead, against calculated values.

mod failovers;
mod replicas;
mod requests;

use std::fmt::Debug;

use replicarium_engine::check::Times;
use replicarium_engine::sim::Span;
use replicarium_engine::world::{Event, EventKind};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::claims;
use crate::depth::count;
use crate::model::{Failure, failure};
use crate::scripted::{Run, Scripted};
use crate::seeds::for_each_seed;

const CHECK: &str = "metrics-match-the-events";

type Checked = Result<(), Failure>;

/// The runs of all families of `claims`: six protocols, real databases and changing copies.
const ALL_PROTOCOLS: Scripted = Scripted {
    name: "metrics::match_the_events",
    draft: |seed, pace, stream| {
        let families = claims::ALL.len() as u64;
        let family = claims::ALL[usize::try_from(seed % families).expect("it is small")];
        (family.0.draft)(seed / families, pace, stream)
    },
    judge,
};

#[wasm_bindgen_test(unsupported = test)]
fn match_the_events() {
    for_each_seed(claims::Claims(ALL_PROTOCOLS), count(96, 2_000));
}

/// A run's events up to now.
struct Trace<'a> {
    session: &'a Session,
    /// Everything but the messages, from the beginning of the world.
    all: &'a [Event],
    /// Those after the initial files were written.
    measured: &'a [Event],
}

/// Checks a replay of the run while its faults last, and after them.
fn judge(run: &mut Run) -> Checked {
    let mut session = Session::new(run.session.scenario(), run.session.seed());
    let opening = session.events().len();
    for (index, timed) in run.session.commands().iter().enumerate() {
        session.advance(timed.at);
        if index % 8 == 7 {
            check(&session, opening)?;
        }
        session.apply(timed.command.clone()).expect("it was accepted before");
    }
    session.advance(session.now() + Span::from_millis(2_000));
    check(&session, opening)
}

fn check(session: &Session, opening: usize) -> Checked {
    let is_message = |event: &Event| {
        matches!(
            event.kind,
            EventKind::MessageSent { .. } | EventKind::MessageReceived { .. } | EventKind::MessageLost { .. }
        )
    };
    let mut all: Vec<Event> = session.events().first(opening).iter().filter(|event| !is_message(event)).collect();
    let (messages, measured): (Vec<Event>, Vec<Event>) = session.events().skip(opening).iter().partition(is_message);
    all.extend_from_slice(&measured);
    let trace = Trace { session, all: &all, measured: &measured };
    let metrics = session.metrics();

    let sent = messages.iter().filter(|event| matches!(event.kind, EventKind::MessageSent { .. })).count();
    let lost = messages.iter().filter(|event| matches!(event.kind, EventKind::MessageLost { .. })).count();
    same("messages sent", &metrics.messages_sent, &(sent as u64))?;
    same("messages lost", &metrics.messages_lost, &(lost as u64))?;
    requests::check(&trace, &metrics)?;
    replicas::check(&trace, &metrics)?;
    failovers::check(&trace, &metrics)
}

fn same<T: PartialEq + Debug>(metric: &str, reported: &T, expected: &T) -> Checked {
    if reported == expected {
        return Ok(());
    }
    failure(CHECK, format!("{metric}: the engine reports {reported:?}, but the events give {expected:?}"))
}

/// The count and the maximum must be exact, and the percentiles within 1 %.
fn same_times(metric: &str, reported: &Times, mut samples: Vec<Span>) -> Checked {
    samples.sort_unstable();
    same(metric, &reported.count, &(samples.len() as u64))?;
    let Some(longest) = samples.last() else { return Ok(()) };
    same(metric, &reported.most, longest)?;
    for (percent, found) in [(50, reported.median), (90, reported.p90), (99, reported.p99)] {
        let exact = samples[(samples.len() * percent).div_ceil(100) - 1];
        if found.as_micros().abs_diff(exact.as_micros()) * 100 > exact.as_micros() {
            return same(&format!("{metric}, p{percent}"), &found, &exact);
        }
    }
    Ok(())
}
