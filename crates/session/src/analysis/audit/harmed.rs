//! The harms of one case, and which of them are new.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::sim::ClientId;

use super::probe::Aftermath;
use super::report::{Harm, HarmDone};

/// One harm to one file or service.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Harmed {
    pub(super) harm: Harm,
    /// The only client affected; none if all are.
    pub(super) client: Option<ClientId>,
    pub(super) name: String,
}

/// The harms of one case, each with its reason.
pub(super) type Harms = BTreeMap<Harmed, String>;

impl Harmed {
    pub(super) fn new(harm: Harm, client: Option<ClientId>, name: &str) -> Self {
        Self { harm, client, name: name.to_owned() }
    }

    /// Whether the harm is already known, for this client or for all. A worse harm to the same name implies it.
    pub(super) fn is_known(&self, known: &BTreeSet<Self>) -> bool {
        let to_all = |harm| known.contains(&Self::new(harm, None, &self.name));
        let is_implied = match self.harm {
            Harm::StopsReads => to_all(Harm::LosesData),
            Harm::OverloadsService => to_all(Harm::StopsService),
            _ => false,
        };
        known.contains(self) || to_all(self.harm) || is_implied
    }
}

/// The operations that failed for one client, or for all if `client` is none.
pub(super) fn stopped(outcome: &Aftermath, client: Option<ClientId>) -> impl Iterator<Item = (Harmed, String)> + '_ {
    let kinds = [
        (Harm::StopsReads, &outcome.unreadable),
        (Harm::StopsWrites, &outcome.unwritable),
        (Harm::StopsService, &outcome.unserved),
        (Harm::OverloadsService, &outcome.overloaded),
    ];
    kinds.into_iter().flat_map(move |(harm, names)| {
        names.iter().map(move |(name, reason)| (Harmed::new(harm, client, name), reason.clone()))
    })
}

/// Groups the harms by kind, client and reason.
pub(super) fn by_reason(harms: &Harms) -> Vec<HarmDone> {
    let mut done: Vec<HarmDone> = Vec::new();
    for (Harmed { harm, client, name }, reason) in harms {
        let is_like = |known: &&mut HarmDone| (known.harm, known.client, &known.reason) == (*harm, *client, reason);
        if let Some(known) = done.iter_mut().find(is_like) {
            known.files.push(name.clone());
        } else {
            done.push(HarmDone { harm: *harm, files: vec![name.clone()], client: *client, reason: reason.clone() });
        }
    }
    done
}
