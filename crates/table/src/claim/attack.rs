//! What the caption says about *Try to break it*, which changes only a copy of the cluster.

use replicarium_engine::check::{Omission, Scope};
use replicarium_engine::sim::ServerId;
use replicarium_engine::text::counted;
use replicarium_engine::world::ledger::ServiceVerdict;

use super::{file_names, full_or, server_names};
use crate::grid::service::{noun, title};
use crate::trial::{Loss, StepLabel, Stoppage};
use crate::website::WEBSITE;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AttackFact {
    Searching,
    Step {
        label: StepLabel,
        is_first: bool,
    },
    /// There is at least one loss.
    WouldLose(Vec<Loss>),
    /// It loses no write.
    WouldStop(Stoppage),
    /// The attack was repeated after its fix, and this service stays up. Some calls may fail until the faults are noticed.
    StaysUp {
        service: String,
        failed_calls: u64,
    },
    /// The attack was repeated after its fix.
    Survived {
        /// If a write of the attack got no ack, the servers that have it.
        unacknowledged_on: Option<Vec<ServerId>>,
    },
    AllClear(AllClear),
    /// This service is down or overloaded without any attack.
    InTrouble {
        service: String,
        verdict: ServiceVerdict,
    },
    /// Why there is neither an attack nor an all-clear: a headline, a line break, and a remark.
    NothingFound(String),
}

/// An attack has found no harm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AllClear {
    /// How many servers it could kill.
    pub kills: usize,
    pub runs: u64,
    /// The services that have survived those kills.
    pub services: Vec<String>,
    /// The parts of those services that no kill has reached.
    pub service_scope: Scope,
    /// What the runs have left out.
    pub scope: Scope,
}

impl AllClear {
    fn words(&self) -> String {
        let kills = if self.kills == 1 { "any one kill".to_owned() } else { format!("any {} kills", self.kills) };
        let tried = format!("{kills}, or in {}", counted(self.runs, "run"));
        let omitted: Vec<String> = self.scope.omitted_files().map(str::to_owned).collect();
        if !omitted.is_empty() {
            return format!("The search left out {}.\nThe other files lost no write to {tried}.", file_names(&omitted));
        }
        let of_services = self.service_scope.clone().without(Omission::Faults("other faults"));
        let limits = match &self.services[..] {
            [] => "Other failures could still lose data.".to_owned(),
            [only] if only == WEBSITE => of_services.all_clear("The website survives those kills"),
            _ => of_services.all_clear("All services survive those kills"),
        };
        format!("No write was lost to {tried}.\n{limits}")
    }
}

impl AttackFact {
    pub(super) fn words(&self) -> String {
        match self {
            Self::Searching => "Searching for a way to lose a write…".to_owned(),
            Self::Step { label, is_first } => {
                let (order, scope) =
                    if *is_first { ("First", "The attack runs on a copy of your cluster.") } else { ("Then", "") };
                let effect = label.effect.map_or_default(|effect| format!("It {effect}. "));
                format!("{order}: {}.\n{effect}{scope}", label.action).trim_end().to_owned()
            }
            Self::WouldLose(losses) => loss_words(losses),
            Self::WouldStop(Stoppage { service, is_overload: true }) => {
                format!("That would overload {}.", noun(service))
            }
            Self::WouldStop(Stoppage { service, .. }) => format!("{} would be down.", title(service)),
            Self::StaysUp { service, failed_calls: 0 } => format!("{} now survives the same attack.", title(service)),
            Self::StaysUp { service, failed_calls } => format!(
                "{} now recovers from the same attack.\nUntil then, {} got no page.",
                title(service),
                counted(*failed_calls, "visitor")
            ),
            Self::Survived { unacknowledged_on } => {
                let remark = match unacknowledged_on.as_deref() {
                    None => String::new(),
                    Some([]) => "\nIts write is never acknowledged.".to_owned(),
                    Some([holder]) => format!("\nIts write gets no ack, but {holder} keeps it."),
                    Some(holders) => format!("\nIts write gets no ack, but {} keep it.", server_names(holders)),
                };
                format!("The same attack now loses nothing.{remark}")
            }
            Self::AllClear(all_clear) => all_clear.words(),
            Self::InTrouble { service, verdict } => {
                format!("{} is {verdict} already.\nFix that first.", title(service))
            }
            Self::NothingFound(words) => words.clone(),
        }
    }
}

fn loss_words(losses: &[Loss]) -> String {
    let names = |losses: &[&Loss]| file_names(&losses.iter().map(|loss| loss.file.clone()).collect::<Vec<_>>());
    let (restorable, for_good): (Vec<&Loss>, Vec<&Loss>) = losses.iter().partition(|loss| loss.is_in_backup);
    let name = names(&for_good);
    let short = match for_good[..] {
        [] => return format!("{} would need a restore.", names(&restorable)),
        _ if for_good.iter().all(|loss| loss.is_whole_file) => format!("You would lose {name}."),
        [_] => format!("You would lose the latest write to {name}."),
        _ => format!("You would lose writes to {name}."),
    };
    match for_good[..] {
        [Loss { text: Some(text), is_whole_file: true, .. }] => {
            full_or(format!("You would lose {name}, which says “{text}”."), short)
        }
        [Loss { text: Some(text), .. }] => {
            full_or(format!("You would lose “{text}”, the latest write to {name}."), short)
        }
        _ => short,
    }
}
