//! The harms of one case, and which of them are new.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::sim::ClientId;
use replicarium_engine::world::ledger::ServiceVerdict;

use super::probe::{Aftermath, Subjects};
use super::reason::Reason;
use super::report::{Harm, HarmDone};

/// One harm to one file or service.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Harmed {
    pub(super) harm: Harm,
    /// The only client affected; none if all are.
    pub(super) client: Option<ClientId>,
    pub(super) name: String,
    /// Whether it is an overload that exists without any fault too, but with more capacity.
    is_aggravated: bool,
}

/// The harms of one case, each with its reason.
pub(super) type Harms = BTreeMap<Harmed, Reason>;

impl Harmed {
    pub(super) fn new(harm: Harm, client: Option<ClientId>, name: &str) -> Self {
        Self { harm, client, name: name.to_owned(), is_aggravated: false }
    }

    /// Whether the harm is already known, for this client or for all. A worse harm to the same name implies it.
    pub(super) fn is_known(&self, known: &BTreeSet<Self>) -> bool {
        let to_all = |harm| known.contains(&Self::new(harm, None, &self.name));
        let is_implied = match self.harm {
            Harm::StopsReads => to_all(Harm::LosesData),
            Harm::OverloadsService => to_all(Harm::StopsService),
            _ => false,
        };
        known.contains(self) || known.contains(&Self { client: None, ..self.clone() }) || is_implied
    }
}

/// The operations that failed for one client, or for all if `client` is none.
pub(super) fn stopped(outcome: &Aftermath, subjects: &Subjects, client: Option<ClientId>) -> Harms {
    let mut harms = Harms::new();
    for (harm, names) in [(Harm::StopsReads, &outcome.unreadable), (Harm::StopsWrites, &outcome.unwritable)] {
        harms.extend(names.iter().map(|(name, reason)| (Harmed::new(harm, client, name), reason.clone())));
    }
    for (name, trouble) in &outcome.services {
        let harmed = if trouble.verdict == ServiceVerdict::Overloaded {
            let is_aggravated = subjects.overloads.get(name).is_some_and(|before| trouble.is_worse_than(before));
            Harmed { is_aggravated, ..Harmed::new(Harm::OverloadsService, client, name) }
        } else {
            Harmed::new(Harm::StopsService, client, name)
        };
        harms.insert(harmed, Reason::by_faults(trouble.cause.clone()));
    }
    harms
}

/// Groups the harms by kind, client and reason.
pub(super) fn by_reason(harms: &Harms) -> Vec<HarmDone> {
    let mut done: Vec<HarmDone> = Vec::new();
    for (Harmed { harm, client, name, .. }, reason) in harms {
        let is_like =
            |known: &&mut HarmDone| (known.harm, known.client, &known.reason) == (*harm, *client, &reason.clause);
        if let Some(known) = done.iter_mut().find(is_like) {
            known.files.push(name.clone());
        } else {
            done.push(HarmDone {
                harm: *harm,
                files: vec![name.clone()],
                client: *client,
                reason: reason.clause.clone(),
                mechanism: reason.mechanism,
            });
        }
    }
    done
}
