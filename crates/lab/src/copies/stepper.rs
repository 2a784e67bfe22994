//! The − and + in a file's row of the ledger.

use std::collections::BTreeMap;

use replicarium_engine::sim::FileId;
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Command, CopyCount, View};
use replicarium_session::Session;
use yew::prelude::*;

use super::are_adjustable;
use crate::act::Act;

/// How many copies the adjustable files should have. The ledger shows only those that they do have.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct WantedCopies(BTreeMap<FileId, CopyCount>);

impl WantedCopies {
    pub(crate) fn new(session: &Session, view: &View) -> Self {
        if !are_adjustable(session) {
            return Self::default();
        }
        let wanted = |row: &LedgerRow| Some((row.file, session.describe(row.file)?.wanted?));
        Self(view.ledger.rows.iter().filter_map(wanted).collect())
    }

    pub(super) fn count(&self, row: &LedgerRow) -> u8 {
        match self.0.get(&row.file) {
            Some(CopyCount::Exactly(count)) => *count,
            Some(CopyCount::EveryServer) | None => u8::try_from(row.copies.len()).unwrap_or(u8::MAX),
        }
    }

    pub(crate) fn stepper(&self, row: &LedgerRow, act: &Callback<Act>) -> Html {
        let name = &row.name;
        let count = self.count(row);
        let is_everywhere = self.0.get(&row.file) == Some(&CopyCount::EveryServer);
        let label = if is_everywhere { "all".to_owned() } else { count.to_string() };
        let set = |count: u8| {
            let command = Command::SetCopies { file: name.clone(), copies: CopyCount::Exactly(count), server: None };
            act.reform(move |_: MouseEvent| Act::Apply(command.clone()))
        };
        html! {
            <span class="copies-stepper" role="group" aria-label={format!("Wanted copies of {name}")}>
                <button key="fewer" aria-label={format!("Fewer copies of {name}")} data-testid={format!("fewer-copies-{name}")}
                    onclick={set(count.saturating_sub(1))}>{ "−" }</button>
                <span key="count" title="How many copies it should have" data-testid={format!("wanted-copies-{name}")}>{ format!("keep {label}") }</span>
                <button key="more" aria-label={format!("More copies of {name}")} data-testid={format!("more-copies-{name}")}
                    onclick={set(count.saturating_add(1))}>{ "+" }</button>
            </span>
        }
    }
}
