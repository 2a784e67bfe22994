//! How a member of any protocol handles the coordinator's directives and policy changes.

use replicarium_engine::replication::chain::{self, Chain};
use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::one_copy::{self, OneCopy};
use replicarium_engine::replication::primary_replica::{PrimaryReplica, Timer};
use replicarium_engine::replication::{
    ControlPolicy, Directive, Effect, Epoch, Incarnation, Membership, Observed, Out,
};
use replicarium_engine::sim::Span;
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{EPOCH, Member, Summary, disk, membership, place};
use super::{S1, S2, S3};

#[track_caller]
fn assert_leads_when_appointed<P: Observed<Durable = LogDisk>>(asks: &[&str])
where
    P::Message: Summary,
{
    let named = || membership(7, &[S1, S2, S3], &[]);
    let since = |start| [(S1, Incarnation { disk: 1, start })].into_iter().collect();
    for (directive, expected, leads, follows) in [
        (named(), asks, true, 7),
        (Membership { incarnations: since(1), ..named() }, asks, true, 7),
        (Membership { incarnations: since(2), ..named() }, &[], false, 0),
        (Membership { epoch: Epoch(1), ..named() }, &["coordinator: epoch 2 has begun"], false, 0),
        (Membership { primary: Some(S2), incarnations: since(2), ..named() }, &[], false, 7),
    ] {
        let mut member = Member::<P>::started(S1, &LogDisk { epoch: EPOCH, ..LogDisk::default() }, |_| ());
        member.receive_membership(directive, expected);
        assert_eq!(member.state.rank().map(|rank| rank.is_primary), Some(leads));
        assert_eq!([member.state.membership_number(), member.state.heard_membership()], [follows; 2]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_appointed_server_leads_unless_its_epoch_or_incarnation_differs() {
    assert_leads_when_appointed::<PrimaryReplica>(&["S2: asked at 0", "S3: asked at 0"]);
    assert_leads_when_appointed::<Chain>(&["S2: asked at 0 on S1 S2 S3"]);
}

#[track_caller]
fn assert_promises_no_stale_epoch<P: Observed<Durable = LogDisk>>()
where
    P::Message: Summary,
{
    let prepare = |epoch| Directive::Prepare { epoch: Epoch(epoch) };
    let mut member = Member::<P>::started(S2, &disk(place(2, 1)), |_| ());
    member.receive_directive(prepare(1), &["coordinator: epoch 2 has begun"]);
    member.receive_directive(prepare(2), &["coordinator: epoch 2 is promised, at 1"]);
    member.receive_directive(prepare(3), &[]);
    member.syncs(&["coordinator: epoch 3 is promised, at 1"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn an_epoch_is_promised_unless_a_later_one_has_begun() {
    assert_promises_no_stale_epoch::<PrimaryReplica>();
    assert_promises_no_stale_epoch::<Chain>();
}

/// Whether a timer for the next scrub is set when an operator changes the rule.
fn starts_scrub_timer<P: Observed>(member: &mut Member<P>, scrub_every: Option<Span>) -> bool {
    let mut out = Out::new();
    member.state.set_policy(ControlPolicy { scrub_every, ..ControlPolicy::default() }, P::Settings::default());
    member.state.on_policy_changed(member.now, &mut out);
    out.effects.iter().any(|effect| matches!(effect, Effect::SetTimer { .. }))
}

#[track_caller]
fn assert_scrubs_while_enabled<P: Observed>(scrub: P::Timer)
where
    P::Message: Summary,
{
    let every = Some(Span::from_millis(100));
    let mut member = Member::<P>::started(S2, &P::Durable::default(), |_| ());
    assert!(starts_scrub_timer(&mut member, every));
    assert!(!starts_scrub_timer(&mut member, every), "it has begun already");
    assert!(!starts_scrub_timer(&mut member, None));
    assert!(!starts_scrub_timer(&mut member, every), "the timer still runs");
    starts_scrub_timer(&mut member, None);
    let mut out = Out::new();
    member.state.on_timer(member.now, scrub, &mut out);
    assert!(out.effects.is_empty(), "it is over");
    assert!(starts_scrub_timer(&mut member, every));
}

#[wasm_bindgen_test(unsupported = test)]
fn scrubbing_starts_once_and_stops_when_disabled() {
    assert_scrubs_while_enabled::<PrimaryReplica>(Timer::Scrub);
    assert_scrubs_while_enabled::<Chain>(chain::Scrub);
    assert_scrubs_while_enabled::<OneCopy>(one_copy::Scrub);
}
