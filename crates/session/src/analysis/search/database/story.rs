//! Shrinks the worst run of a row to a few writes, and tells it in steps.

use std::sync::Arc;

use replicarium_engine::sim::{NodeId, ServerId, Span, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Command, EventKind};
use replicarium_scenario::{STEPS_LIMIT, Scenario, TimedCommand, toml_string};

use super::super::{script, story};
use super::courses::measures_outage;
use super::deployment::{DatabaseError, Deployment};
use super::failure::DatabaseFailure;
use super::impact::{DataLoss, WriteOutage, duration};
use super::outcome;
use crate::analysis::experiment::{Action, Trial};
use crate::session::{Opening, Session};

/// The most writes that a story follows, or names as lost.
const NAMED_WRITES: usize = 5;

struct Caption {
    at: Time,
    text: String,
    server: Option<ServerId>,
}

/// A copy of the trial with only the writes that show its result.
pub(super) fn shrunk(deployment: &Deployment, failure: DatabaseFailure, trial: &Trial) -> Trial {
    let (loss, mut kept) = outcome::loss(deployment, trial);
    if loss == DataLoss::NotFound {
        kept = outcome::outage(trial, measures_outage(failure, &trial.variant)).1;
        let repair = trial.applied.iter().rfind(|applied| !matches!(trial.actions[applied.action], Action::Write(_)));
        let during_fault = trial.writes.iter().rfind(|write| repair.is_some_and(|repair| write.started < repair.at));
        if kept.is_empty() {
            kept.extend(during_fault.map(|write| write.action));
        }
    }
    let is_kept = |(index, action): &(usize, &Action)| {
        !matches!(action, Action::Write(_)) || kept.contains(index) || trial.variant.onset.contains(index)
    };
    let actions = trial.actions.iter().enumerate().filter(is_kept).map(|(_, action)| action.clone());
    Trial::new(&deployment.session.world, actions.collect())
}

/// Replays the trial as a session, which keeps its events.
pub(super) fn replay(deployment: &Deployment, trial: &Trial) -> Opening {
    let since_start = |timed: TimedCommand| TimedCommand { at: Time::ZERO + timed.at.since(trial.start), ..timed };
    let session = &deployment.session;
    let commands = trial.commands(0..usize::MAX).map(since_start).collect();
    Opening::like_until(session.scenario(), session.seed(), commands, trial.world.now().since(trial.start))
        .for_experiment()
}

/// `session` is the trial's [`replay`].
pub(super) fn scenario(
    deployment: &Deployment,
    trial: &Trial,
    session: &Session,
    title: &str,
) -> Result<Arc<Scenario>, DatabaseError> {
    let mut captions: Vec<Caption> = Vec::new();
    let is_replaced = trial.time_of(|command| matches!(command, Command::Kill { .. })).is_some();
    let is_power_cut = trial.time_of(|command| matches!(command, Command::Crash { .. })).is_some();
    for applied in &trial.applied {
        let text = sentence(&trial.actions[applied.action], &applied.commands, is_replaced);
        captions.extend(text.map(|text| Caption { at: applied.at, text: session.named(text), server: None }));
    }
    let lost = outcome::lost_files(deployment, trial);
    // A restore writes too.
    let is_followed = |operation, file| {
        trial.writes.iter().any(|write| write.sent == Some((operation, file)))
            && (trial.writes.len() <= NAMED_WRITES || lost.iter().take(NAMED_WRITES).any(|lost| *lost == file))
    };
    let is_delayed = |operation| {
        let write = trial.writes.iter().find(|write| write.sent.is_some_and(|(sent, _)| sent == operation));
        write.is_some_and(|write| WriteOutage::new(write.started, write.acknowledged, &[]) != WriteOutage::NotFound)
    };
    let mut answered = Vec::new();
    for event in session.events().skip(deployment.session.events().len()) {
        let (text, server) = match event.kind {
            EventKind::OperationDone { operation, file, .. } if is_followed(operation, file) => {
                let (verb, preposition) = if deployment.preset.is_fire_and_forget {
                    ("has arrived", "at")
                } else {
                    ("is acknowledged", "by")
                };
                let server = answered.iter().rfind(|(known, _)| *known == operation).map(|(_, server)| *server);
                let by = server.map_or_default(|server| format!(" {preposition} {server}"));
                (session.named(format!("The write of {} **{verb}**{by}.", session.file_name(file))), server)
            }
            EventKind::UpdateAnswered { operation, server, .. } => {
                answered.push((operation, server));
                continue;
            }
            EventKind::OperationRefused { operation, file, .. }
            | EventKind::OperationUnknown { operation, file, .. }
                if is_followed(operation, file) =>
            {
                let is_refused = matches!(event.kind, EventKind::OperationRefused { .. });
                let result = if is_refused { "is refused" } else { "gets no acknowledgement" };
                (format!("The write of {} {result}.", session.file_name(file)), None)
            }
            EventKind::BecamePrimary { server, .. } => {
                (session.named(format!("{server} becomes the {}.", deployment.preset.words.leader)), Some(server))
            }
            EventKind::OperationStarted { operation, file, .. }
                if is_followed(operation, file) && is_delayed(operation) =>
            {
                (format!("The client writes {}, and waits.", session.file_name(file)), None)
            }
            EventKind::Truncated { server, .. } if !lost.is_empty() => {
                let leader = deployment.preset.words.leader;
                (session.named(format!("{server} discards the writes that the {leader} lacks.")), Some(server))
            }
            EventKind::UnsyncedLost { server } if !lost.is_empty() && !is_power_cut => {
                (session.named(format!("{server} loses its unsynced writes.")), Some(server))
            }
            EventKind::RestoreFinished { .. } => ("The restore is complete.".to_owned(), None),
            EventKind::RestoreFailed { .. } => (session.sentence(&event), None),
            _ => continue,
        };
        captions.push(Caption { at: event.at, text, server });
    }
    captions.sort_by_key(|caption| caption.at);
    let mut steps = Vec::new();
    let mut before = None;
    for Caption { at, text, server } in captions.into_iter().take(STEPS_LIMIT - 1) {
        let gap = at.since(before.replace(at).unwrap_or(at));
        let text = if gap < Span::from_millis(1_000) { text } else { format!("{} later: {text}", duration(gap)) };
        story::add(&mut steps, at.since(session.start()), &text, server.map(NodeId::Server));
    }
    let names: Vec<&str> = lost.iter().map(|file| session.file_name(*file)).collect();
    let tables =
        story::marked_tables(session, &steps, (session.now(), &conclusion(deployment, trial, &names)), str::to_owned);
    let head = format!("title = {}\n", toml_string(title));
    script::run_scenario(session, session.now().since(session.start()), &head, &tables)
        .map_err(|error| DatabaseError(error.to_string()))
}

fn conclusion(deployment: &Deployment, trial: &Trial, lost: &[&str]) -> String {
    match lost.len() {
        0 if outcome::outage(trial, false).0 == WriteOutage::Indefinite => {
            let reason = outcome::last_failure(deployment, trial).map_or_default(|reason| format!(": {reason}"));
            format!("**No acknowledged write is lost in this run,** but the last write did not succeed{reason}.")
        }
        0 => "**No acknowledged write is lost in this run.**".to_owned(),
        1..=NAMED_WRITES => format!("**The database has lost {}.**", listed(lost)),
        count => format!("**The database has lost {count} writes.**"),
    }
}

fn sentence(action: &Action, commands: &[Command], is_replaced: bool) -> Option<String> {
    Some(match (action, commands) {
        (Action::Apply(_, text), _) => text.clone(),
        (Action::Lag(server, others), _) => {
            format!("Replication lags: for a moment, nothing from {server} reaches {}.", listed(others))
        }
        (Action::DeleteAll, _) => "**Someone deletes the data** by mistake.".to_owned(),
        (_, [Command::Promote { server }]) => format!("An operator promotes {server}."),
        (Action::Restart(servers), _) if is_replaced => {
            format!("An operator replaces {} with new, empty hardware.", listed(servers))
        }
        (Action::Restart(servers), _) => {
            format!("{} {} back.", listed(servers), if servers.len() == 1 { "comes" } else { "come" })
        }
        (Action::Restore, _) => "An operator starts to restore the backup.".to_owned(),
        _ => return None,
    })
}
