//! What a member makes of the coordinator's directives and of an operator's rules, whatever its protocol is.

use replicarium_engine::replication::chain::{self, Chain};
use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::one_copy::{self, OneCopy};
use replicarium_engine::replication::primary_replica::{PrimaryReplica, Timer};
use replicarium_engine::replication::{
    ControlPolicy, Directive, Effect, Epoch, Incarnation, Membership, Observed, Out,
};
use replicarium_engine::sim::Span;

use super::lab::{EPOCH, Member, Words, disk, membership, place};
use super::{S1, S2, S3};

#[track_caller]
fn leads_when_it_is_named<P: Observed<Durable = LogDisk>>(asks: &[&str])
where
    P::Message: Words,
{
    let named = || membership(7, &[S1, S2, S3], &[]);
    let since = |start| [(S1, Incarnation { disk: 1, start })].into();
    for (told, expected, leads, follows) in [
        (named(), asks, true, 7),
        (Membership { incarnations: since(1), ..named() }, asks, true, 7),
        (Membership { incarnations: since(2), ..named() }, &[], false, 0),
        (Membership { epoch: Epoch(1), ..named() }, &["coordinator: epoch 2 has begun"], false, 0),
        (Membership { primary: Some(S2), incarnations: since(2), ..named() }, &[], false, 7),
    ] {
        let mut member = Member::<P>::started(S1, &LogDisk { epoch: EPOCH, ..LogDisk::default() }, |_| ());
        member.is_told(told, expected);
        assert_eq!(member.state.rank().map(|rank| rank.is_primary), Some(leads));
        assert_eq!([member.state.membership_number(), member.state.heard_membership()], [follows; 2]);
    }
}

#[test]
fn who_is_named_leads_unless_a_later_epoch_or_a_new_start_says_otherwise() {
    leads_when_it_is_named::<PrimaryReplica>(&["S2: asked at 0", "S3: asked at 0"]);
    leads_when_it_is_named::<Chain>(&["S2: asked at 0 on S1 S2 S3"]);
}

#[track_caller]
fn promises_no_epoch_that_is_over<P: Observed<Durable = LogDisk>>()
where
    P::Message: Words,
{
    let prepare = |epoch| Directive::Prepare { epoch: Epoch(epoch) };
    let mut member = Member::<P>::started(S2, &disk(place(2, 1)), |_| ());
    member.is_directed(prepare(1), &["coordinator: epoch 2 has begun"]);
    member.is_directed(prepare(2), &["coordinator: epoch 2 is promised, at 1"]);
    member.is_directed(prepare(3), &[]);
    member.syncs(&["coordinator: epoch 3 is promised, at 1"]);
}

#[test]
fn an_epoch_is_promised_unless_a_later_one_has_begun() {
    promises_no_epoch_that_is_over::<PrimaryReplica>();
    promises_no_epoch_that_is_over::<Chain>();
}

/// Whether a timer for the next scrub is set when an operator changes the rule.
fn begins<P: Observed>(member: &mut Member<P>, scrub_every: Option<Span>) -> bool {
    let mut out = Out::new();
    member.state.set_policy(ControlPolicy { scrub_every, ..ControlPolicy::default() }, P::Settings::default());
    member.state.on_policy_changed(member.now, &mut out);
    out.effects.iter().any(|effect| matches!(effect, Effect::SetTimer { .. }))
}

#[track_caller]
fn scrubs_as_long_as_it_is_told_to<P: Observed>(scrub: P::Timer)
where
    P::Message: Words,
{
    let every = Some(Span::from_millis(100));
    let mut member = Member::<P>::started(S2, &P::Durable::default(), |_| ());
    assert!(begins(&mut member, every));
    assert!(!begins(&mut member, every), "it has begun already");
    assert!(!begins(&mut member, None));
    assert!(!begins(&mut member, every), "the timer still runs");
    begins(&mut member, None);
    let mut out = Out::new();
    member.state.on_timer(member.now, scrub, &mut out);
    assert!(out.effects.is_empty(), "it is over");
    assert!(begins(&mut member, every));
}

#[test]
fn who_is_told_to_scrub_begins_once_and_ends_when_it_is_told_to() {
    scrubs_as_long_as_it_is_told_to::<PrimaryReplica>(Timer::Scrub);
    scrubs_as_long_as_it_is_told_to::<Chain>(chain::Scrub);
    scrubs_as_long_as_it_is_told_to::<OneCopy>(one_copy::Scrub);
}
