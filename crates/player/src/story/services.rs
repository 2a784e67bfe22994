//! The sentences about services, which come from their verdicts.

use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_table::caption::{Caption, StoryClaim, Tone};
use replicarium_table::verdicts::{Outage, Verdict, Verdicts};
use replicarium_table::website::WEBSITE;

use super::words::{list, short_name};

/// Describes the first service, and any other that is down or overloaded.
pub(super) fn write(caption: &mut Caption, verdicts: &Verdicts) {
    for (index, verdict) in verdicts.all().iter().enumerate() {
        if index == 0 || !verdict.serves_all() {
            state(caption, verdict, verdicts);
        }
        if index == 0 && !verdict.standbys.is_empty() {
            let verb = if verdict.standbys.len() == 1 { "is" } else { "are" };
            caption.say(&format!("{} {verb} on standby.", list(&verdict.standbys, 3, "servers")));
        }
    }
}

/// A sentence for each service that is down or overloaded.
pub(super) fn write_troubles(caption: &mut Caption, verdicts: &Verdicts) {
    for verdict in verdicts.all().iter().filter(|verdict| !verdict.serves_all()) {
        state(caption, verdict, verdicts);
    }
}

fn state(caption: &mut Caption, verdict: &Verdict, verdicts: &Verdicts) {
    let name = &verdict.row.name;
    let subject = match verdicts.all() {
        _ if name == WEBSITE => "The website".to_owned(),
        [_] => "The service".to_owned(),
        _ => short_name(name),
    };
    let trouble = Some(verdict.row.verdict).filter(|verdict| *verdict >= ServiceVerdict::Overloaded);
    caption.claim(StoryClaim::OfService { name: name.clone(), trouble });
    let predicate = match &verdict.outage {
        Some(Outage::Starting) => {
            caption.say(&format!("{subject} is starting."));
            return;
        }
        _ if verdict.is_partly_down() => "is partly down, because some instances can't read its file".to_owned(),
        Some(Outage::LacksFile { .. }) => "is down, because it can't read its file".to_owned(),
        Some(Outage::CutOff(servers)) => {
            format!("is down for its visitors, who can't reach {}", list(servers, 3, "servers"))
        }
        Some(Outage::NoBalancer) => "is down, because no load balancer takes its calls".to_owned(),
        Some(Outage::FailingOver | Outage::Other) => "is down".to_owned(),
        None if verdict.is_overloaded() => "is overloaded".to_owned(),
        None => {
            caption.say(&format!("{subject} runs on {}.", list(&verdict.active, 3, "servers")));
            return;
        }
    };
    caption.sentence(Tone::Bad, &format!("{subject} {predicate}."));
}
