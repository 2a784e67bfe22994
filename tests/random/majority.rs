//! Partial recovery: some servers, and one of three coordinator nodes, stay down. Everything else is healed, and the
//! cluster must accept writes without them.

use std::collections::BTreeSet;

use replicarium_engine::replication::{Acks, Failover};
use replicarium_engine::sim::{Content, Purpose, ServerId, Span, Streams};
use replicarium_engine::world::{Command, OutcomeView, Placement, ServerStatus, View};

use super::model::Failure;
use super::options::Family;
use super::run::{Runner, not_recovered};
use super::settle;

/// How long the remaining servers may take to accept writes, counted from their last progress on the backlog.
const PATIENCE: Span = Span::from_millis(30_000);
/// How long a client waits before it writes again.
const PAUSE: Span = Span::from_millis(2_000);

/// Heals only some servers, if the policy promises that they suffice, and checks that they accept a write.
pub fn check_progress(runner: &mut Runner) -> Result<(), Failure> {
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
    // A decision in progress may have left a broken server as the only up-to-date one.
    let patient_until = runner.session.now() + runner.scaled(PATIENCE);
    let mut view = runner.wait(Span::from_millis(1_000))?;
    while !view.coordinator.nodes.iter().any(|node| node.is_up && node.leads) && view.now < patient_until {
        view = runner.wait(Span::from_millis(1_000))?;
    }
    // The new leader may have accepted a decision that is only committed now.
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
        let done_now = settle::progress_of(&view);
        if done_now > done && view.now < runner.session.start() + runner.scaled(settle::BACKLOG_LIMIT) {
            done = done_now;
            deadline = view.now + runner.scaled(PATIENCE);
        }
        if view.now >= deadline {
            return not_recovered(format!("with only {broken:?} broken, a write ends in {outcome:?}"));
        }
        // Constant retries could keep a slow cluster busy with requests that have already timed out.
        runner.wait(PAUSE)?;
    }
}

/// A random set of servers that the policy can do without. Half of the runs prefer servers that are already down.
///
/// Empty if disks may have been lost or can fill up. The last in-sync server is never chosen, since the cluster is
/// right to wait for it.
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
        // A failover must hear from all but `acks` servers, and the new primary then needs `acks` replicas.
        Acks::Count(acks) => acks.min(count.saturating_sub(1 + acks)).min(count.saturating_sub(terms.in_sync_min)),
    };
    if most == 0 {
        return BTreeSet::new();
    }
    let mut stream = Streams::new(runner.options.seed).stream(Purpose::Chaos, (u64::MAX - 7, 0));
    let wanted = 1 + stream.below(most as u64);
    let broken_first = stream.below(2) == 0;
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

/// Whether the cluster needs these servers, because they may be the only ones with all acknowledged updates.
fn is_needed(runner: &Runner, view: &View, servers: &BTreeSet<ServerId>) -> bool {
    match runner.options.ack_terms().by {
        Acks::None | Acks::All => view.coordinator.in_sync.iter().all(|one| servers.contains(one)),
        Acks::Count(_) => view.coordinator.in_sync.len() < view.servers.len(),
    }
}
