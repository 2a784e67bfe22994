//! The contract decides which invariants are checked: all that it guarantees, and no others.

use super::made_up::{CLIENT, FILE, FakeWorld, S1, S2, S3, copy};
use crate::check::invariants::{Invariant, check_converged};
use crate::client::Refusal;
use crate::event::{EventKind, OperationKind};
use crate::replication::{
    AckTerms, Contract, ControlPolicy, DecidedBy, Epoch, Keeps, Policy, Promises, ProtocolKind, ReadsForward,
    WriteOrder,
};
use crate::sim::{OperationId, Span, Time};

/// Contracts of every kind, whether or not a protocol has one like that.
fn contracts() -> Vec<Contract> {
    let mut contracts = Vec::new();
    for keeps in [Keeps::Nothing, Keeps::Crashes, Keeps::LostDisks(1), Keeps::WhileOneInSync] {
        for reads in [ReadsForward::Never, ReadsForward::WhileOnePrimary, ReadsForward::UnderLease] {
            for corrupt_unserved in [false, true] {
                for members in [DecidedBy::Nobody, DecidedBy::Protocol, DecidedBy::Manager] {
                    for writes in [WriteOrder::OneLine, WriteOrder::Concurrent] {
                        let promises = Promises { keeps, reads, corrupt_unserved, ..Promises::NONE };
                        contracts.push(Contract { promises, writes, members });
                    }
                }
            }
        }
    }
    contracts
}

/// Violates an invariant. Returns `None` for those that are checked only once faults have stopped.
fn break_one(world: &mut FakeWorld, invariant: Invariant) -> Option<()> {
    let all = [S1, S2, S3];
    match invariant {
        Invariant::OnePrimaryPerEpoch => [S1, S2].into_iter().for_each(|server| world.becomes_primary(server, 1)),
        Invariant::NoUpdateWithoutPredecessor => [1, 3].into_iter().for_each(|index| world.on_disk(S1, index)),
        Invariant::AckMeansWhatItSays => {
            world.logged(1, &[]);
            world.answered(1, 0);
        }
        Invariant::AcknowledgedIsKept => {
            world.logged(1, &all);
            world.answered(1, 2);
            world.disks.clear();
            world.emit(EventKind::ServerRestarted { server: S1, with_empty_disk: false });
        }
        Invariant::CorruptIsNotServed => world.finds(OperationId(9), 1, true),
        Invariant::ReadsNeverGoBack => {
            world.reads(10, 2);
            world.reads(11, 1);
        }
        Invariant::LeasesHold => {
            world.on_disk(S1, 1);
            world.becomes_primary(S1, 1);
            world.readers.insert(S1, Epoch(1));
            world.becomes_primary(S2, 2);
        }
        Invariant::RefusedMeansNotDone => {
            world.logged(1, &[]);
            let operation = OperationId(1);
            let kind = OperationKind::Write;
            let refusal = Refusal::SteppedDown;
            world.emit(EventKind::OperationRefused { operation, client: CLIENT, kind, file: FILE, refusal });
        }
        Invariant::PromotedForACause => {
            (1..).zip([S1, S2]).for_each(|(epoch, server)| world.becomes_primary(server, epoch));
        }
        Invariant::ReplicasConverge | Invariant::SafeCanBeRead => return None,
        Invariant::HandlersSucceed => unreachable!("{invariant} needs an interpreter"),
        Invariant::LeaderAppendOnly
        | Invariant::LogMatching
        | Invariant::LeaderCompleteness
        | Invariant::StateMachineSafety => unreachable!("{invariant} needs a log, and is tested in log_safety.rs"),
    }
    Some(())
}

/// The others need a log or a protocol's own code.
fn common_invariants() -> impl Iterator<Item = Invariant> {
    let is_special = |one: &Invariant| Invariant::OF_CONSENSUS.contains(one) || *one == Invariant::HandlersSucceed;
    Invariant::ALL.iter().copied().filter(move |invariant| !is_special(invariant))
}

#[test]
fn what_a_contract_promises_is_checked_and_nothing_else() {
    for contract in contracts() {
        for invariant in common_invariants() {
            let mut world = FakeWorld::under(contract);
            assert_eq!(break_one(&mut world, invariant).is_some(), invariant.holds_at_each_step());
            let found = || world.checker.violations().iter().map(|violation| violation.invariant);
            let is_checked = !invariant.holds_at_each_step() || found().any(|found| found == invariant);
            assert_eq!(is_checked, invariant.is_promised(&contract), "{invariant} under {contract:?}");
            assert!(
                { found() }.all(|found| found.is_promised(&contract)),
                "{contract:?}: {:?}",
                found().collect::<Vec<_>>()
            );
        }
    }
}

#[test]
fn convergence_is_required_only_with_fencing() {
    for is_fenced in [true, false] {
        let acks = AckTerms { is_fenced, ..AckTerms::ALONE };
        let contract = Contract { promises: Promises { acks, ..Promises::NONE }, ..Contract::NONE };
        let mut world = FakeWorld::under(contract);
        world.disks.extend([(S1, copy(1)), (S2, copy(2)), (S3, copy(2))]);
        assert_eq!(check_converged(&world, Time::ZERO).len(), usize::from(is_fenced));
        assert_eq!(Invariant::ReplicasConverge.is_promised(&contract), is_fenced);
    }
}

#[test]
fn invariants_without_a_guarantee_are_listed() {
    let unpromised = |policy: Policy| {
        let contract = ProtocolKind::default().contract(&policy);
        common_invariants().filter(|one| !one.is_promised(&contract)).collect::<Vec<Invariant>>()
    };
    let with = |control| Policy { control, ..Policy::default() };
    let usual = ControlPolicy::default();
    let read_lease = Some(Span::from_millis(100));
    let checksums = false;
    assert_eq!(unpromised(with(ControlPolicy { read_lease, ..usual })), []);
    assert_eq!(unpromised(with(usual)), [Invariant::LeasesHold]);
    let neither = [Invariant::CorruptIsNotServed, Invariant::LeasesHold];
    assert_eq!(unpromised(with(ControlPolicy { checksums, ..usual })), neither);
}
