//! Liveness of a core: some servers and, of three nodes of the coordinator, one stay broken. All else is healed, and the
//! cluster has to go on without them.

use std::collections::BTreeSet;

use replicarium::replication::{Acks, Failover};
use replicarium::sim::{Content, Purpose, ServerId, Span, Streams};
use replicarium::world::{Command, OutcomeView, Placement, ServerStatus, View};

use super::model::Failure;
use super::options::Family;
use super::run::{Runner, not_yet};
use super::settle;

/// How long the others may take to take writes again, once they do no more of the work that waits.
const PATIENCE: Span = Span::from_millis(30_000);
/// How long a client waits before it writes anew.
const PAUSE: Span = Span::from_millis(2_000);

/// Heals a core, where the policy promises that it goes on by itself, and checks that it does.
pub fn goes_on(runner: &mut Runner) -> Result<(), Failure> {
    let view = runner.session.view();
    let broken = servers_that_are_not_needed(runner, &view);
    if broken.is_empty() {
        return Ok(());
    }
    settle::heal(runner, &broken)?;
    for server in runner.session.view().servers {
        if broken.contains(&server.id) && server.status == ServerStatus::Up {
            runner.give(Command::Crash { server: server.id })?;
        }
    }
    // A decision that was under way may have left a broken server as the only one that has everything.
    let patient_until = runner.session.now() + runner.scaled(PATIENCE);
    let mut view = runner.wait(Span::from_millis(1_000))?;
    while !view.coordinator.nodes.iter().any(|node| node.is_up && node.leads) && view.now < patient_until {
        view = runner.wait(Span::from_millis(1_000))?;
    }
    // What the leader has accepted may be news, and is decided now.
    view = runner.wait(Span::from_millis(500))?;
    if is_needed(runner, &view, &broken) {
        return Ok(());
    }
    let mut deadline = runner.session.now() + runner.scaled(PATIENCE);
    let mut done = 0;
    loop {
        let content = Content::new(b"without the minority");
        let write = Command::Write { file: "majority.txt".to_owned(), content, placement: Placement::EveryServer };
        let outcome = settle::try_until_ok(runner, &write)?;
        if matches!(outcome, Some(OutcomeView::Ok { .. })) {
            return Ok(());
        }
        let view = runner.session.view();
        let done_now = settle::done_by(&view);
        if done_now > done && view.now < runner.session.start() + runner.scaled(settle::PATIENCE_AT_MOST) {
            done = done_now;
            deadline = view.now + runner.scaled(PATIENCE);
        }
        if view.now >= deadline {
            return not_yet(format!("with only {broken:?} broken, a write ends in {outcome:?}"));
        }
        // Who asks again and again can keep a slow cluster busy with what nobody waits for any more.
        runner.wait(PAUSE)?;
    }
}

/// Servers without which the policy promises that writes go on: some, drawn from the seed, in half of the runs rather
/// those that are broken by now.
///
/// Where disks were lost, or the only in-sync server is a broken one, waiting for it is right. Disks that can be full are
/// left out.
fn servers_that_are_not_needed(runner: &Runner, view: &View) -> BTreeSet<ServerId> {
    let settings = &runner.options.settings;
    let terms = runner.options.ack_terms();
    let is_suited = runner.options.family.base() == Family::Crashes
        && runner.options.placement == Placement::EveryServer
        && terms.is_fenced
        && settings.policy.control.failover == Failover::Automatic
        && settings.disk.capacity_bytes.is_none()
        && view.servers.len() == settings.servers.len()
        && view.servers.len() >= 3;
    if !is_suited {
        return BTreeSet::new();
    }
    let count = view.servers.len();
    let most = match terms.by {
        Acks::None | Acks::All => count - terms.in_sync_min.max(1),
        // A failover hears all but as many servers as acknowledge, and then as many have to acknowledge.
        Acks::Count(acks) => acks.min(count.saturating_sub(1 + acks)).min(count.saturating_sub(terms.in_sync_min)),
    };
    if most == 0 {
        return BTreeSet::new();
    }
    let mut stream = Streams::new(runner.options.seed).stream(Purpose::Chaos, (u64::MAX - 7, 0));
    let (wanted, broken_first) = (1 + stream.below(most as u64), stream.below(2) == 0);
    let mut candidates: Vec<_> = view.servers.iter().map(|server| (server, stream.next_u64())).collect();
    candidates.sort_by_key(|(server, drawn)| (broken_first && server.status == ServerStatus::Up, *drawn));
    let mut chosen = BTreeSet::new();
    for (server, _) in candidates {
        chosen.insert(server.id);
        if is_needed(runner, view, &chosen) {
            chosen.remove(&server.id);
        }
        if chosen.len() as u64 == wanted {
            break;
        }
    }
    chosen
}

/// Whether others can't go on without these servers: they may be the only ones that have all acknowledged updates.
fn is_needed(runner: &Runner, view: &View, servers: &BTreeSet<ServerId>) -> bool {
    match runner.options.ack_terms().by {
        Acks::None | Acks::All => view.coordinator.in_sync.iter().all(|one| servers.contains(one)),
        Acks::Count(_) => view.coordinator.in_sync.len() < view.servers.len(),
    }
}
