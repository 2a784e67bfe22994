//! All the drafts in a browser: which of them belongs to a run, and where a draft is stored.
//!
//! A key is the prefix, the checksum of the scenario's text when the draft was begun, and a number from the second draft
//! on. A draft stays under its key, so that a tab of an earlier release still finds it.

use std::collections::BTreeMap;

use replicarium_session::Session;

use super::draft::Draft;
use super::fingerprint::Fingerprints;
use super::identity::Identity;

pub(crate) const KEY_PREFIX: &str = "replicarium-demo-";

/// The stored texts, by their keys.
#[derive(Default)]
pub(crate) struct Library(pub(crate) BTreeMap<String, String>);

/// A draft and its key.
#[derive(Clone)]
pub(crate) struct Stored {
    pub(crate) key: String,
    /// What the key held when this tab last read or wrote it. None for a new draft.
    pub(crate) text: Option<String>,
    pub(crate) draft: Draft,
}

/// The drafts that don't belong to the open run.
#[derive(Default)]
pub(crate) struct Others {
    /// Those of the scenario's other runs.
    pub(crate) runs: Vec<Stored>,
    /// Those of other scenarios, which may no longer exist.
    pub(crate) scenarios: Vec<Stored>,
    /// The keys and texts that are damaged or from a later release.
    pub(crate) unreadable: Vec<(String, String)>,
}

/// What a key says about the scenario of its draft.
pub(crate) fn identity_of_key(key: &str) -> Identity {
    Identity::from_checksum(key.trim_start_matches(KEY_PREFIX).split('-').next().unwrap_or_default())
}

impl Library {
    /// Like [`Self::find`], but begins a draft if the run has none.
    pub(crate) fn open(&self, session: &Session, identity: &Identity) -> (Stored, Others) {
        let (own, others) = self.find(session, identity);
        let begin =
            || Stored { key: self.free_key(identity), text: None, draft: Draft::from_scenario(session.scenario()) };
        (own.unwrap_or_else(begin), others)
    }

    /// The draft of a run whose scenario has this identity, and all others that have steps.
    pub(crate) fn find(&self, session: &Session, identity: &Identity) -> (Option<Stored>, Others) {
        let mut others = Others::default();
        for (key, text) in &self.0 {
            let Some(draft) = Draft::from_json(text) else {
                others.unreadable.push((key.clone(), text.clone()));
                continue;
            };
            let is_match = identity.has_any(identity_of_key(key).ids().chain(&draft.scenario_ids));
            let list = if is_match { &mut others.runs } else { &mut others.scenarios };
            list.push(Stored { key: key.clone(), text: Some(text.clone()), draft });
        }
        let run = Fingerprints::from_session(session);
        let rank = |(index, Stored { draft, .. }): (usize, &Stored)| {
            let is_carried = draft.is_carried_to(&run);
            let shared = draft.shared_steps(&run).or(is_carried.then_some(0))?;
            Some((shared, is_carried, draft.steps.len(), index))
        };
        let best = others.runs.iter().enumerate().filter_map(rank).max();
        let own = best.map(|(.., index)| others.runs.remove(index));
        for list in [&mut others.runs, &mut others.scenarios] {
            list.retain(|other| !other.draft.steps.is_empty());
        }
        (own, others)
    }

    /// Returns the text to store under the draft's key. If another tab has changed that key since this one read it, the
    /// draft gets a new key, and both versions are kept.
    pub(crate) fn prepare_save(&self, stored: &mut Stored, identity: &Identity) -> String {
        if self.0.get(&stored.key) != stored.text.as_ref() {
            stored.key = self.free_key(identity);
        }
        for id in identity.ids() {
            if !stored.draft.scenario_ids.contains(id) {
                stored.draft.scenario_ids.push(id.clone());
            }
        }
        stored.draft.drop_unused_runs();
        stored.text.insert(stored.draft.to_json()).clone()
    }

    fn free_key(&self, identity: &Identity) -> String {
        let first = format!("{KEY_PREFIX}{}", identity.checksum);
        let mut key = first.clone();
        let mut number = 0;
        while self.0.contains_key(&key) {
            number += 1;
            key = format!("{first}-{number}");
        }
        key
    }
}
