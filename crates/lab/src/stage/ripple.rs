//! The four steps of an update, above the stage. The current step is marked.

use replicarium_engine::replication::{Acks, Roles};
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{
    Event, EventKind, MessageKind, OperationKind, OperationView, OutcomeView, Ripple, RippleStep, View,
};
use replicarium_session::Session;
use yew::prelude::*;

use crate::act::{Act, PlaybackAct};
use crate::names;
use crate::time::speed::{DEFAULT_SPEED, label};

/// With more pending updates than this, no single step is the current one.
const IN_FLIGHT_LIMIT: usize = 2;
/// More replicas than this are counted instead of named.
const NAMES_LIMIT: usize = 3;
/// The number of recent events that are searched for a replica's last ack.
const EVENTS_LIMIT: usize = 1_000;
/// An update that began more events ago than this is no longer marked.
const HISTORY_EVENTS_LIMIT: usize = 10_000;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) ripple: Ripple,
    pub(crate) roles: Roles,
    /// Whether the run is paused, or slow enough for a step to be seen.
    pub(crate) can_follow: bool,
    pub(crate) act: Callback<Act>,
}

/// The steps of an update as shown. If updates are too fast to follow, the parts that change with each frame are left
/// out.
pub(crate) fn followed(mut ripple: Ripple, view: &View, session: &Session, can_follow: bool) -> Ripple {
    let update = if can_follow && ripple.under_way <= IN_FLIGHT_LIMIT {
        shown_update(view, ripple.file.as_deref())
    } else {
        None
    };
    let Some((update, history)) = update.and_then(|update| Some((update, history(update, session)?))) else {
        return unmarked(ripple);
    };
    let is_pending = update.outcome == OutcomeView::Pending;
    let is_acknowledged = history == History::Answered || !is_pending;
    // The response in flight is a refusal, or belongs to another request.
    if ripple.step == Some(RippleStep::Done) && !is_acknowledged {
        return unmarked(ripple);
    }
    for (replica, has_acked) in ripple.replicas.iter_mut().take(NAMES_LIMIT) {
        *has_acked = *has_acked && !is_last_ack_lost(*replica, session);
    }
    // The tail responds to the client itself, before its ack has travelled back to the head.
    if let Some(tail) = ripple.last {
        for (server, has_acked) in &mut ripple.replicas {
            *has_acked = *server == tail && is_acknowledged;
        }
        if is_pending && is_acknowledged {
            ripple.step = Some(RippleStep::Acks);
        }
    }
    ripple
}

fn unmarked(ripple: Ripple) -> Ripple {
    let replicas = ripple.replicas.into_iter().map(|(server, _)| (server, false)).collect();
    Ripple { step: None, file: None, under_way: 0, replicas, ..ripple }
}

/// A file's oldest pending update, or else the last one if it succeeded.
fn shown_update<'a>(view: &'a View, file: Option<&str>) -> Option<&'a OperationView> {
    let mut updates = view
        .operations
        .iter()
        .filter(|one| Some(&*one.name) == file && matches!(one.kind, OperationKind::Write | OperationKind::Delete));
    let pending = updates.clone().find(|one| one.outcome == OutcomeView::Pending);
    pending.or_else(|| updates.next_back().filter(|last| matches!(last.outcome, OutcomeView::Ok { .. })))
}

/// Whether a server has sent the client its acknowledgement of an update.
#[derive(Clone, Copy, PartialEq)]
enum History {
    Unanswered,
    Answered,
}

/// `None` if the leader has changed since the update began, the members have changed since it ended, or it is too old
/// to check.
fn history(update: &OperationView, session: &Session) -> Option<History> {
    let mut history = History::Unanswered;
    let own = session.describe(update.file)?.group;
    let events = session.events();
    for (age, event) in events.iter().rev().take_while(|event| event.at >= update.started).enumerate() {
        let has_ended = update.ended.is_some_and(|ended| event.at >= ended);
        match event.kind {
            _ if age >= HISTORY_EVENTS_LIMIT => return None,
            EventKind::BecamePrimary { group, .. } if group == own => return None,
            EventKind::InSyncChanged { group, .. } if group == own && has_ended => return None,
            EventKind::ServerAdded { .. }
            | EventKind::ServerRemoved { .. }
            | EventKind::ServerCrashed { .. }
            | EventKind::ServerKilled { .. }
            | EventKind::ServerRestarted { .. }
            | EventKind::DiskWiped { .. }
                if has_ended =>
            {
                return None;
            }
            EventKind::UpdateAnswered { operation, .. } if operation == update.id => history = History::Answered,
            _ => {}
        }
    }
    Some(history)
}

/// A view shows what a replica has, but not that its ack was dropped on a link that works now.
fn is_last_ack_lost(replica: ServerId, session: &Session) -> bool {
    let is_lost = |event: Event| match event.kind {
        EventKind::MessageLost { from, cargo, .. } | EventKind::MessageReceived { from, cargo, .. }
            if from == replica.into() && cargo.kind == MessageKind::Ack =>
        {
            Some(matches!(event.kind, EventKind::MessageLost { .. }))
        }
        _ => None,
    };
    session.events().iter().rev().take(EVENTS_LIMIT).find_map(is_lost).unwrap_or(false)
}

#[component]
pub(crate) fn Steps(Props { ripple, roles, can_follow, act }: &Props) -> Html {
    let now = ripple.step;
    let steps = [RippleStep::Asked, RippleStep::Spreads, RippleStep::Acks, RippleStep::Done].map(|step| {
        let is_now = now == Some(step);
        html! {
            <li key={format!("{step:?}")} aria-current={is_now.then_some("step")}>{ step_text(ripple, *roles, step, now.is_some()) }</li>
        }
    });
    let on_slow = {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Playback(PlaybackAct::SetSpeed(DEFAULT_SPEED))))
    };
    names::shown(html! {
        <div class="ripple" data-testid="ripple" data-step={now.map_or_else(String::new, |step| format!("{step:?}").to_lowercase())}>
            <ol key="steps" aria-label="What happens to an update">{ for steps }</ol>
            if !*can_follow {
                <button key="slow" class="is-quiet" data-testid="ripple-slow" title={format!("Run at {} to watch an update", label(DEFAULT_SPEED))}
                    onclick={on_slow}>{ "Slow down to watch an update" }</button>
            }
        </div>
    })
}

fn step_text(ripple: &Ripple, roles: Roles, step: RippleStep, is_followed: bool) -> Html {
    let Roles { leader, follower, .. } = roles;
    let replicas: Vec<String> = ripple.replicas.iter().map(|(server, _)| server.to_string()).collect();
    if let Some(last) = ripple.last {
        return passed_on(ripple, step, last, is_followed);
    }
    match step {
        RippleStep::Asked => html! { <>{ format!("{}, the {leader}, gets the update", ripple.primary) }</> },
        RippleStep::Spreads => {
            html! { <>{ format!("it sends the update to {}", names(&replicas, &roles.followers())) }</> }
        }
        RippleStep::Acks => {
            let who = match (ripple.acks, replicas.len()) {
                (Acks::Count(needed), there) if needed < there && needed == 1 => format!("one {follower} acks"),
                (Acks::Count(needed), there) if needed < there => format!("{needed} {} ack", roles.followers()),
                (Acks::None | Acks::All | Acks::Count(_), 1) => format!("the {follower} acks"),
                (Acks::None | Acks::All | Acks::Count(_), _) => format!("each {follower} acks"),
            };
            let each = ripple.replicas.iter().map(|(server, acked)| ack(*server, *acked && is_followed));
            html! {
                <>
                    { who }
                    if ripple.replicas.len() <= NAMES_LIMIT {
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

/// The text of a step in a chain, where only the tail acks.
fn passed_on(ripple: &Ripple, step: RippleStep, last: ServerId, is_followed: bool) -> Html {
    match step {
        RippleStep::Asked => html! { <>{ format!("{} gets the update", ripple.primary) }</> },
        RippleStep::Spreads => html! { <>{ "each server forwards it to the next" }</> },
        RippleStep::Done => html! { <>{ "the update is acknowledged" }</> },
        RippleStep::Acks => {
            let has_acked = ripple.replicas.iter().any(|(server, acked)| *server == last && *acked);
            html! {
                <>
                    { "the tail acks" }
                    <span key="each" class="said-by">{ ack(last, has_acked && is_followed) }</span>
                </>
            }
        }
    }
}

/// A replica with a tick once it has acked. Both states take the same room.
fn ack(server: ServerId, has_acked: bool) -> Html {
    let text = if has_acked { format!("{server}: acknowledged") } else { format!("{server}: not yet") };
    html! {
        <span key={server.to_string()} class={classes!("said", has_acked.then_some("yes"))}>
            <svg key="sign" viewBox="-9 -9 18 18" width="12" height="12" aria-hidden="true">
                <circle r="7.5" />
                if has_acked { <path d="M-3.5 0L-1 3L4 -2.5" /> }
            </svg>
            <span key="name" aria-hidden="true">{ server.to_string() }</span>
            <span key="told" class="unseen">{ text }</span>
        </span>
    }
}

fn names(replicas: &[String], followers: &str) -> String {
    match replicas {
        [one] => one.clone(),
        [first @ .., last] if replicas.len() <= NAMES_LIMIT => format!("{} and {last}", first.join(", ")),
        many => format!("its {} {followers}", many.len()),
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::Span;
    use replicarium_engine::world::{Command, Placement};
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn an_ack_that_was_dropped_is_not_ticked() {
        let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
        let mut session = Session::new(&scenario.set("protocol.acks", "1").expect("a setting").into(), 1);
        let write = Command::Write { file: "a".to_owned(), content: vec![1].into(), placement: Placement::EveryServer };
        session.apply(write).expect("a write");
        let from = ServerId(3).into();
        let to = ServerId(1).into();
        while !session.messages().iter().any(|message| message.kind == MessageKind::Ack && message.from == from) {
            assert!(session.step());
        }
        session.apply(Command::DropMessage { from, to, message: None }).expect("the ack is in flight");
        session.advance(session.now() + Span::from_millis(25));
        assert_eq!(shown(&session).replicas, [(ServerId(2), true), (ServerId(3), false)]);
    }

    fn shown(session: &Session) -> Ripple {
        let view = session.view();
        followed(view.ripple().expect("an update"), &view, session, true)
    }

    /// The marked step and the ticked servers of a built-in scenario.
    fn marks_at(slug: &str, milliseconds: u64) -> (Option<RippleStep>, Vec<ServerId>) {
        let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
        let mut session = Session::new(scenario, scenario.seed);
        session.advance(session.start() + Span::from_millis(milliseconds));
        let Ripple { step, replicas, .. } = shown(&session);
        (step, replicas.into_iter().filter_map(|(server, has_acked)| has_acked.then_some(server)).collect())
    }

    #[test]
    fn nothing_is_marked_once_the_members_have_changed() {
        assert_eq!(marks_at("chain-gap", 1_400), (Some(RippleStep::Done), vec![ServerId(3)]));
        assert_eq!(marks_at("chain-gap", 1_800), (None, Vec::new()));
    }

    #[test]
    fn nothing_is_marked_after_a_failed_update() {
        assert_eq!(marks_at("raft-minority", 2_400), (None, Vec::new()));
    }

    #[test]
    fn the_tail_is_ticked_whenever_the_write_is_acknowledged() {
        let marks: Vec<_> = (1_200..1_320).step_by(7).map(|at| marks_at("chain-reads", at)).collect();
        let done: Vec<_> = marks.iter().filter(|(step, _)| *step == Some(RippleStep::Done)).collect();
        assert!(!done.is_empty() && done.iter().all(|(_, ticked)| *ticked == [ServerId(5)]), "{marks:?}");
    }

    #[test]
    fn a_few_replicas_are_named_and_many_are_counted() {
        let named = |count: usize| names(&(2..2 + count).map(|at| format!("S{at}")).collect::<Vec<_>>(), "replicas");
        assert_eq!(named(1), "S2");
        assert_eq!(named(3), "S2, S3 and S4");
        assert_eq!(named(4), "its 4 replicas");
    }
}
