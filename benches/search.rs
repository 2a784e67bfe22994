//! How long the search takes for each design that it must break, and how many events random chaos needs instead.

#[path = "../tests/native/search/cases.rs"]
mod cases;

use std::sync::Arc;

use replicarium_engine::world::ledger::Verdict;
use replicarium_session::Session;
use replicarium_session::analysis::{Search, SearchGoal};
use wasm_bindgen_test::wasm_bindgen_test;

use self::cases::Case;

const SEARCHES: u64 = 5;
/// The faults of each kind per minute. The rate that finds the failure soonest counts.
const RATES: [u32; 3] = [12, 60, 240];
/// A sweep gives up after this many events.
const SWEEP_EVENTS: u64 = 6_000_000;

fn milliseconds() -> u64 {
    #[cfg(target_arch = "wasm32")]
    return format!("{:.0}", js_sys::Date::now()).parse().unwrap_or(0);
    #[cfg(not(target_arch = "wasm32"))]
    std::time::UNIX_EPOCH.elapsed().map_or(0, |since| u64::try_from(since.as_millis()).unwrap_or(0))
}

fn print_line(line: &str) {
    #[cfg(target_arch = "wasm32")]
    wasm_bindgen_test::console_log!("{line}");
    #[cfg(not(target_arch = "wasm32"))]
    println!("{line}");
}

fn median(mut values: Vec<u64>) -> u64 {
    values.sort_unstable();
    values[values.len() / 2]
}

/// The events per failing seed under chaos and a workload; none if no seed fails.
fn sweep(case: &Case, rate: u32) -> Option<u64> {
    let mut kinds = vec!["crash", "partition", "pause", "bad_link"];
    if case.settings.kinds.is_some() {
        kinds = vec!["zone_outage"];
    }
    let mut chaos: Vec<String> =
        kinds.iter().map(|kind| format!("{kind} = {{ per_minute = {rate}, lasts = \"400 ms\" }}")).collect();
    // A run of ten seconds loses about as many disks as a schedule may.
    chaos.extend((case.settings.lost_disks > 0).then(|| "wipe = { per_minute = 6 }".to_owned()));
    let mut scenario = case.broken().scenario().set("until", "10 s").ok()?;
    scenario = scenario.set("chaos", &format!("{{ until = \"9 s\", {} }}", chaos.join(", "))).expect("it is valid");
    if !case.design.contains("clients") {
        scenario = scenario.set("clients", "[{}]").expect("it is valid");
    }
    let scenario = Arc::new(
        scenario.set("clients[1].workload", "{ rate = 10, read_percent = 40, files = 1 }").expect("it is valid"),
    );
    let mut events = 0;
    let mut finds = 0;
    for seed in 1.. {
        let mut run = Session::new(&scenario, seed);
        run.stop_saving_worlds();
        run.advance(run.start() + scenario.until);
        events += run.events().len() as u64;
        let is_wipe = |event: &&replicarium_engine::world::Event| {
            matches!(event.kind, replicarium_engine::world::EventKind::DiskWiped { .. })
        };
        let is_fair = run.events().incidents().iter().filter(is_wipe).count() <= case.settings.lost_disks;
        finds += u64::from(is_fair && has_failed(&run, case.settings.goals[0]));
        if events >= SWEEP_EVENTS || finds == SEARCHES {
            break;
        }
    }
    events.checked_div(finds)
}

fn has_failed(run: &Session, goal: SearchGoal) -> bool {
    match goal {
        SearchGoal::LostWrite => run.ledger().rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged),
        SearchGoal::Invariant => !run.violations().is_empty(),
        _ => run
            .consistency()
            .report
            .keys
            .iter()
            .any(|key| matches!(key.verdict, replicarium_consistency::Verdict::No(_))),
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn search_and_sweep() {
    print_line("| design | faults | search, ms | search, events | sweep, events |");
    for case in cases::all() {
        let mut faults = Vec::new();
        let mut times = Vec::new();
        let mut events = Vec::new();
        for seed in 1..=SEARCHES {
            let mut settings = case.settings.clone();
            (settings.seed, settings.schedules) = (seed, 5_000);
            let begun = milliseconds();
            let mut search = Search::new(&case.broken(), settings).expect("the settings fit");
            let found = search.finish().expect("it runs").counterexample;
            times.push(milliseconds() - begun);
            events.push(search.events());
            faults.extend(found.map(|found| found.faults));
        }
        let swept = RATES.into_iter().filter_map(|rate| sweep(&case, rate)).min();
        let swept = swept.map_or_else(|| format!("none in 3 × {SWEEP_EVENTS}"), |events| events.to_string());
        print_line(&format!("| {} | {faults:?} | {} | {} | {swept} |", case.name, median(times), median(events)));
    }
}
