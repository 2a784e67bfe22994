//! Ack levels, deferred syncs and crashes of the process under random faults: whatever is still promised holds.

use replicarium_engine::sim::{ServerId, Stream};
use replicarium_engine::world::Command;
use wasm_bindgen_test::wasm_bindgen_test;

use super::leaderless::TRANSIENT_FAULTS;
use super::model::Failure;
use super::options::pick;
use super::pace::Pace;
use super::scripted::{Draft, Run, Scripted, none_of};
use super::seeds::for_each_seed;

pub const MIXED: Scripted = Scripted { name: "ack_levels::promises_hold", draft, judge };
pub const FAILOVER_RULES: Scripted =
    Scripted { name: "ack_levels::promises_hold_under_failover_rules", draft: with_failover_rules, judge };

fn with_failover_rules(seed: u64, pace: Pace, stream: &mut Stream) -> Draft {
    let mut draft = draft(seed, pace, stream);
    let is_manual = stream.below(4) == 0;
    let mut rules = vec![
        format!("successor = '{}'", pick(stream, &["best in sync", "best in sync", "best reachable", "first in sync"])),
        format!("after_restart = '{}'", pick(stream, &["elect", "resume", "resume", "always resume"])),
        format!("failover = '{}'", if is_manual { "manual" } else { "automatic" }),
        format!("sync_replicas = {}", if draft.sections.contains("acks = 2") { 2 } else { 1 + stream.below(2) }),
    ];
    let switches = ["keep_old_primary", "keep_min_in_sync", "notice_disconnects", "unclean_election"];
    rules.extend(switches.map(|name| format!("{name} = {}", stream.below(2) == 0)));
    draft.sections = draft
        .sections
        .replace("[policy]\n", &format!("[policy]\n{}\n", rules.join("\n")))
        .replace("[protocol]\n", &format!("[protocol]\nmin_in_sync = {}\n", 1 + stream.below(2)));
    assert!(draft.sections.contains("successor"));
    let server = ServerId(pick(stream, &[1, 2, 3]));
    draft
        .commands
        .push((stream.below(5_000), if is_manual { Command::Promote { server } } else { Command::Wipe { server } }));
    draft
}

fn draft(_: u64, pace: Pace, stream: &mut Stream) -> Draft {
    let acks = ["'none'", "1", "2", "'all'"];
    let stages = ["received", "in memory", "on disk", "applied"];
    let client = format!(
        "[[clients]]\ntime_out = {}\nattempt_time_out = {}\nattempts = 3\nworkload = {{ rate = {}, files = 3, until = {} }}",
        pace.time(800),
        pace.time(150),
        pace.rate(10),
        pace.time(6_000),
    );
    let mut policy = pace.sections();
    let switches = ["send_after_sync", "visible_before_ack", "serve_unconfirmed", "keep_diverged"]
        .map(|name| format!("{name} = true\n"));
    let times = [format!("write_delay = {}\n", pace.time(50)), format!("step_down_after = {}\n", pace.time(300))];
    for setting in switches.into_iter().chain(times) {
        if stream.below(3) == 0 {
            policy.push_str(&setting);
        }
    }
    let sections = format!(
        "[protocol]\nacks = {}\nwindow = 8\nresend_after = {}\ndrop_after = {}\n{policy}sync = {}\n{client}\n{client}\nacks = {}\nack_when = '{}'",
        pick(stream, &acks),
        pace.time(150),
        pace.time(400),
        if stream.below(3) == 0 { pace.time(200) } else { "'always'".to_owned() },
        pick(stream, &acks),
        pick(stream, &stages),
    );
    let mut commands = Vec::new();
    for at in (500..5_000).step_by(900) {
        let server = ServerId(pick(stream, &[1, 2, 3]));
        commands.push((at, Command::CrashProcess { server }));
        commands.push((at + stream.below(400), Command::Restart { server }));
    }
    Draft { sections, chaos: format!("until = '5 s'{TRANSIENT_FAULTS}"), commands }
}

fn judge(run: &mut Run) -> Result<(), Failure> {
    none_of(run.session.violations())?;
    none_of(&run.session.check_settled())
}

#[wasm_bindgen_test(unsupported = test)]
fn promises_hold_under_failover_rules() {
    for_each_seed(FAILOVER_RULES, 60);
}

#[wasm_bindgen_test(unsupported = test)]
fn promises_hold() {
    for_each_seed(MIXED, 60);
}
