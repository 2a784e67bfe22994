//! What happens to an update, in four steps above the stage: the words stay, and the step that is true now is marked.

use replicarium_engine::replication::{Acks, Roles};
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Ripple, RippleStep};
use yew::prelude::*;

use crate::act::Act;
use crate::time::speed::{DEFAULT_SPEED, label};

/// With more changes under way than this, one step is as true as the other.
const MOST_UNDER_WAY: usize = 2;
/// More replicas than this are told by their number.
const MOST_NAMES: usize = 3;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) ripple: Ripple,
    pub(crate) roles: Roles,
    /// Whether time passes slowly enough, or not at all, so that one can see a step.
    pub(crate) can_follow: bool,
    pub(crate) act: Callback<Act>,
}

/// What is told of an update: where nobody can follow one, nothing that changes from moment to moment.
pub(crate) fn followed(ripple: Ripple, can_follow: bool) -> Ripple {
    if can_follow && ripple.under_way <= MOST_UNDER_WAY {
        return ripple;
    }
    let replicas = ripple.replicas.into_iter().map(|(server, _)| (server, false)).collect();
    Ripple { step: None, file: None, under_way: 0, replicas, ..ripple }
}

/// The four steps.
#[component]
pub(crate) fn Steps(Props { ripple, roles, can_follow, act }: &Props) -> Html {
    let now = ripple.step;
    let steps = [RippleStep::Asked, RippleStep::Spreads, RippleStep::Acks, RippleStep::Done].map(|step| {
        let is_now = now == Some(step);
        html! {
            <li key={format!("{step:?}")} aria-current={is_now.then_some("step")}>{ told(ripple, *roles, step, now.is_some()) }</li>
        }
    });
    let on_slow = {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::SetSpeed(DEFAULT_SPEED)))
    };
    html! {
        <div class="ripple" data-testid="ripple" data-step={now.map_or_else(String::new, |step| format!("{step:?}").to_lowercase())}>
            <ol key="steps" aria-label="What happens to an update">{ for steps }</ol>
            if !*can_follow {
                <button key="slow" class="quiet" data-testid="ripple-slow" title={format!("Run at {} to watch an update", label(DEFAULT_SPEED))}
                    onclick={on_slow}>{ "Slow down to watch an update" }</button>
            }
        </div>
    }
}

fn told(ripple: &Ripple, roles: Roles, step: RippleStep, is_followed: bool) -> Html {
    let Roles { leader, follower, .. } = roles;
    let replicas: Vec<String> = ripple.replicas.iter().map(|(server, _)| server.to_string()).collect();
    if let Some(last) = ripple.last.filter(|_| step != RippleStep::Done) {
        return passed_on(ripple, step, last, is_followed);
    }
    match step {
        RippleStep::Asked => html! { <>{ format!("{}, the {leader}, gets the update", ripple.primary) }</> },
        RippleStep::Spreads => html! { <>{ format!("it sends the update to {}", names(&replicas, follower)) }</> },
        RippleStep::Acks => {
            let who = match (ripple.acks, replicas.len()) {
                (Acks::Count(needed), there) if needed < there && needed == 1 => format!("one {follower} acks"),
                (Acks::Count(needed), there) if needed < there => format!("{needed} {follower}s ack"),
                (Acks::None | Acks::All | Acks::Count(_), 1) => format!("the {follower} acks"),
                (Acks::None | Acks::All | Acks::Count(_), _) => format!("each {follower} acks"),
            };
            let each = ripple.replicas.iter().map(|(server, said)| ack(*server, *said && is_followed));
            html! {
                <>
                    { who }
                    if ripple.replicas.len() <= MOST_NAMES {
                        <span key="each" class="said-by">{ for each }</span>
                    }
                </>
            }
        }
        RippleStep::Done => match ripple.acks {
            Acks::None => html! { <>{ "the next update doesn't wait" }</> },
            // An elected leader sends the next entry without waiting for this one.
            Acks::Count(_) if !roles.is_appointed => html! { <>{ "the update is committed" }</> },
            Acks::Count(_) | Acks::All => html! { <>{ "the next update can start" }</> },
        },
    }
}

/// The same where each server passes an update on to the next one, and the last one's word is enough.
fn passed_on(ripple: &Ripple, step: RippleStep, last: ServerId, is_followed: bool) -> Html {
    match step {
        RippleStep::Asked => html! { <>{ format!("{} gets the update", ripple.primary) }</> },
        RippleStep::Spreads => html! { <>{ "each server forwards it to the next" }</> },
        RippleStep::Acks | RippleStep::Done => {
            let has_said = ripple.replicas.iter().any(|(server, said)| *server == last && *said);
            html! {
                <>
                    { "the tail acks" }
                    <span key="each" class="said-by">{ ack(last, has_said && is_followed) }</span>
                </>
            }
        }
    }
}

/// A replica, and whether it has said that it has the update: the sign changes, its room does not.
fn ack(server: ServerId, said: bool) -> Html {
    let told = if said { format!("{server}: acknowledged") } else { format!("{server}: not yet") };
    html! {
        <span key={server.to_string()} class={classes!("said", said.then_some("yes"))}>
            <svg key="sign" viewBox="-9 -9 18 18" width="12" height="12" aria-hidden="true">
                <circle r="7.5" />
                if said { <path d="M-3.5 0L-1 3L4 -2.5" /> }
            </svg>
            <span key="name" aria-hidden="true">{ server.to_string() }</span>
            <span key="told" class="visually-hidden">{ told }</span>
        </span>
    }
}

fn names(replicas: &[String], follower: &str) -> String {
    match replicas {
        [one] => one.clone(),
        [first @ .., last] if replicas.len() <= MOST_NAMES => format!("{} and {last}", first.join(", ")),
        many => format!("its {} {follower}s", many.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_few_replicas_are_named_and_many_are_counted() {
        let named = |count: usize| names(&(2..2 + count).map(|at| format!("S{at}")).collect::<Vec<_>>(), "replica");
        assert_eq!(named(1), "S2");
        assert_eq!(named(3), "S2, S3 and S4");
        assert_eq!(named(4), "its 4 replicas");
    }
}
