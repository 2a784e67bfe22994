//! The invariants: a single line while all hold, and the time and details of each violation.

use replicarium_engine::check::Invariant;
use replicarium_engine::replication::{Contract, Description, Property};
use yew::prelude::*;

use crate::act::{Act, PlaybackAct};
use crate::labels::{self, Shared};
use crate::names;
use crate::violations::ViolationView;

/// The invariants that are checked after every step, without those about roles or logs that the protocol lacks.
fn checked(contracts: &[Contract], protocol: Description) -> impl Iterator<Item = Invariant> {
    let applies = move |invariant: &Invariant| {
        let is_promised = contracts.iter().any(|contract| invariant.is_promised(contract));
        match invariant {
            _ if protocol.has(Property::Opaque) => is_promised,
            Invariant::HandlersSucceed => is_promised,
            Invariant::OnePrimaryPerEpoch => is_promised || protocol.has_leader(),
            Invariant::NoUpdateWithoutPredecessor => {
                protocol.has_leader()
                    || contracts.iter().any(|contract| Invariant::OnePrimaryPerEpoch.is_promised(contract))
            }
            Invariant::LeasesHold | Invariant::PromotedForACause => is_promised || protocol.has_appointed_leader(),
            _ => is_promised || !Invariant::OF_CONSENSUS.contains(invariant),
        }
    };
    Invariant::ALL.iter().copied().filter(|invariant| invariant.holds_at_each_step()).filter(applies)
}

/// An invariant's display name.
fn name(invariant: Invariant, protocol: Description) -> String {
    labels::reword(&invariant.name().replace('-', " "), protocol)
}

/// What an invariant says, in the protocol's words.
fn meaning(invariant: Invariant, protocol: Description) -> String {
    match invariant {
        Invariant::AcknowledgedIsKept if !protocol.has_leader() => {
            "Within the policy's guarantee, an acknowledged write can always be recovered from the disks.".to_owned()
        }
        _ => labels::reword(invariant.sentence(), protocol),
    }
}

/// Whether any contract promises an invariant. With no contracts, all count as promised.
fn is_promised(invariant: Invariant, contracts: &[Contract]) -> bool {
    contracts.is_empty() || contracts.iter().any(|contract| invariant.is_promised(contract))
}

fn summary(
    broken: &[ViolationView],
    contracts: &[Contract],
    protocol: Description,
    unpromised_loss: Option<&str>,
) -> String {
    let all = checked(contracts, protocol).count();
    let failed =
        checked(contracts, protocol).filter(|invariant| broken.iter().any(|one| one.invariant == *invariant)).count();
    let promised = checked(contracts, protocol).filter(|invariant| is_promised(*invariant, contracts)).count();
    if failed == 0
        && let Some(clause) = unpromised_loss
    {
        return format!("{promised} invariants hold, but {clause}");
    }
    match (failed, all - promised) {
        (0, 0) if all == 1 => "Its one invariant holds after every step".to_owned(),
        (0, 0) => format!("All {all} invariants hold after every step"),
        (0, 1) => format!("{promised} invariants hold, and 1 is not guaranteed by this policy"),
        (0, more) => format!("{promised} invariants hold, and {more} are not guaranteed by this policy"),
        (1, _) => format!("1 of {all} invariants was violated"),
        (more, _) => format!("{more} of {all} invariants were violated"),
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) broken: Shared<Vec<ViolationView>>,
    /// The guarantees for the cluster's files.
    pub(crate) contracts: Vec<Contract>,
    pub(crate) protocol: Description,
    /// Why the invariants can hold although acknowledged data was lost.
    #[prop_or_default]
    pub(crate) unpromised_loss: Option<String>,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct Invariants;

impl Component for Invariants {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { broken, contracts, protocol, unpromised_loss, act } = ctx.props();
        let protocol = *protocol;
        let (tone, sign) = match (broken.is_empty(), unpromised_loss) {
            (false, _) => (Some("lost"), "✕"),
            (true, Some(_)) => (Some("warned"), "!"),
            (true, None) => (None, "✓"),
        };
        let names = checked(contracts, protocol).map(|invariant| {
            let failed = broken.iter().any(|one| one.invariant == invariant);
            let (mark, state, label) = match (failed, is_promised(invariant, contracts)) {
                (true, _) => ("✕", "broken", "broken"),
                (false, true) => ("✓", "holds", "holds"),
                (false, false) => ("–", "unpromised", "not guaranteed by this policy"),
            };
            html! {
                <li key={invariant.name()} class={state} data-testid={format!("invariant-{invariant}")} data-state={state}>
                    <span class="mark-sign" role="img" aria-label={label}>{ mark }</span>
                    <div><b>{ name(invariant, protocol) }</b><p>{ meaning(invariant, protocol) }if state == "unpromised" { <em>{ " Not guaranteed by this policy." }</em> }</p></div>
                </li>
            }
        });
        names::shown(html! {
            <section class={classes!("invariants", tone)} aria-label="Invariants" data-testid="invariants"
                data-broken={broken.len().to_string()}>
                <ul key="broken" class="broken-list">{ for broken.iter().enumerate().map(|(index, one)| violation_item(index, one, protocol, act)) }</ul>
                <details key="names">
                    <summary data-testid="invariants-summary">
                        <span class="mark-sign" aria-hidden="true">{ sign }</span>{ summary(broken, contracts, protocol, unpromised_loss.as_deref()) }
                    </summary>
                    <ul>{ for names }</ul>
                    <p class="pane-note">{ "Each invariant is checked against the actual contents of every disk, as far as the policy guarantees it. A fault should never violate one. Only a protocol bug can." }</p>
                </details>
            </section>
        })
    }
}

/// A violation, with a button that seeks to it.
fn violation_item(index: usize, one: &ViolationView, protocol: Description, act: &Callback<Act>) -> Html {
    let act = act.clone();
    let at = one.at;
    let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Playback(PlaybackAct::Seek(at))));
    html! {
        <li key={index.to_string()} data-testid="violation" data-invariant={one.invariant.name()}>
            <b>{ format!("Violated: {}", name(one.invariant, protocol)) }</b>
            <p>{ &one.sentence }</p>
            if let Some(detected_at_event) = &one.detected_at_event {
                <p class="noticed">{ format!("Detected at this event: {detected_at_event}") }</p>
            }
            if one.is_seekable {
                <button class="is-quiet" data-testid="violation-jump" {onclick}>{ format!("Go to {}", one.clock) }</button>
            } else {
                <p class="noticed">{ format!("This happened at {}, during setup.", one.clock) }</p>
            }
        </li>
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::replication::{DecidedBy, Keeps, Promises, ReadsForward, WriteOrder};
    use replicarium_engine::sim::Time;

    use super::*;

    #[test]
    fn the_summary_counts_invariants_rather_than_violations() {
        let protocol = replicarium_engine::replication::Policy::default().description();
        let summary =
            |broken: &[ViolationView], contracts: &[Contract], loss| summary(broken, contracts, protocol, loss);
        assert_eq!(summary(&[], &[], None), "All 9 invariants hold after every step");
        let nothing = Promises { keeps: Keeps::Nothing, reads: ReadsForward::WhileOnePrimary, ..Promises::NONE };
        let contract = |promises| Contract { promises, writes: WriteOrder::OneLine, members: DecidedBy::Manager };
        assert_eq!(
            summary(&[], &[contract(nothing)], None),
            "7 invariants hold, and 2 are not guaranteed by this policy"
        );
        let one_copy = Promises { keeps: Keeps::Crashes, ..nothing };
        assert_eq!(
            summary(&[], &[nothing, one_copy].map(contract), None),
            "8 invariants hold, and 1 is not guaranteed by this policy"
        );
        let with_lease = Promises { reads: ReadsForward::UnderLease, ..one_copy };
        assert_eq!(summary(&[], &[contract(with_lease)], None), "All 9 invariants hold after every step");
        let clause = "this policy does not guarantee that a survives";
        assert_eq!(summary(&[], &[contract(one_copy)], Some(clause)), format!("8 invariants hold, but {clause}"));
        let once = ViolationView {
            invariant: Invariant::OnePrimaryPerEpoch,
            at: Time::ZERO,
            clock: "0.000 s".to_owned(),
            is_seekable: false,
            sentence: "Two are.".to_owned(),
            detected_at_event: None,
        };
        assert_eq!(summary(&[once.clone(), once], &[], Some(clause)), "1 of 9 invariants was violated");
    }
}
