//! Runs the same two writes and the same kill with and without acks, in copies of the visitor's cluster.

use replicarium_engine::replication::Policy;
use replicarium_engine::sim::{ServerId, Span, Time};
use replicarium_engine::world::{Command, CopyCount, OutcomeView};
use replicarium_session::Session;
use replicarium_table::advice::Situation;
use replicarium_table::grid::row::FileRow;
use replicarium_table::grid::write_rules;

use super::sample;
use super::website::inspect;
use crate::free_play::ack_trial::AckTrial;

/// The kill follows the second ack within this time.
const STEP: Span = Span::from_micros(250);
/// A new copy or a failover is complete after this time.
const SETTLING: Span = Span::from_millis(1_000);
const NO_REPLICA: &str = "The comparison needs a primary and a replica that are running. Repair the cluster first.";

/// Two writes at once, and the kill of their primary as soon as both are acknowledged.
struct Side {
    /// It is at the end of the failover.
    session: Session,
    written: Time,
    /// The wait for the first write.
    wait: Span,
    has_loss: bool,
}

/// The error is a sentence for the visitor.
pub(crate) fn compare(real: &Session) -> Result<AckTrial, String> {
    let prepared = prepared(real);
    let (row, primary) = inspect(&prepared, |situation| {
        let row = sample::row(situation).filter(|row| row.has_replica())?;
        Some((row.clone(), row.primary?))
    })
    .ok_or(NO_REPLICA)?;
    let side = |waits_for_acks| Side::play(&prepared, &row, primary, waits_for_acks).ok_or(NO_REPLICA);
    let with_acks = side(true)?;
    let without_acks = side(false)?;
    if with_acks.has_loss || !without_acks.has_loss {
        return Err("In this cluster, the acks don't decide whether the write survives. Press Start over.".to_owned());
    }
    Ok(AckTrial::new(without_acks.session, without_acks.written, row.name, [with_acks.wait, without_acks.wait]))
}

/// A copy with a replicated sample, in which the kill can lose nothing else.
fn prepared(real: &Session) -> Session {
    let mut copy = real.clone();
    copy.advance(copy.now() + Span::from_micros(1));
    copy.apply(Command::EndPlan).ok();
    for commands in [new_sample, spare_copies] {
        for command in inspect(&copy, commands) {
            // Without the sample's replica there is no comparison, and the other copies are optional.
            copy.apply(command).ok();
        }
        copy.advance(copy.now() + SETTLING);
    }
    copy
}

fn new_sample(situation: &Situation<'_>) -> Vec<Command> {
    if sample::row(situation).is_some() { Vec::new() } else { Vec::from_iter(sample::create(situation).meant) }
}

fn spare_copies(situation: &Situation<'_>) -> Vec<Command> {
    let lone = situation.grid.files().filter(|row| row.exists() && !row.has_replica());
    lone.map(|row| Command::SetCopies { file: row.name.clone(), copies: CopyCount::Exactly(2), server: None }).collect()
}

impl Side {
    /// None unless both writes are acknowledged.
    fn play(prepared: &Session, row: &FileRow, primary: ServerId, waits_for_acks: bool) -> Option<Self> {
        let mut session = prepared.clone();
        if write_rules::waits_for_acks(&session.settings().policy) != waits_for_acks {
            session.apply(Command::SetPolicy { changes: vec![Policy::ack_change(waits_for_acks)] }).ok()?;
        }
        session.advance(session.now() + SETTLING);
        let written = session.now();
        let mut writes = Vec::new();
        for write in sample::two_writes(&row.name) {
            writes.push(session.apply(write).ok()??);
        }
        while writes.iter().any(|write| session.world().outcome_of(*write).is_none()) {
            session.check_room().ok()?;
            session.advance(session.now() + STEP);
        }
        let operations = session.view().operations;
        let acknowledged =
            operations.iter().filter(|one| writes.contains(&one.id) && matches!(one.outcome, OutcomeView::Ok { .. }));
        let ends: Vec<Time> = acknowledged.filter_map(|one| one.ended).collect();
        let wait = ends.iter().min().filter(|_| ends.len() == writes.len())?.since(written);
        session.apply(Command::Kill { server: primary }).ok()?;
        session.advance(session.now() + SETTLING);
        let has_loss = session.lost_writes(row.file).len() > prepared.lost_writes(row.file).len();
        Some(Self { session, written, wait, has_loss })
    }
}
