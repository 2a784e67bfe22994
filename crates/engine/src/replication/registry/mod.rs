//! The registry: the list of all protocols, and the only place outside of their folders that names them.
//!
//! Closed sums are made out of the list, so that everything can be cloned and compared, and nothing has to be looked up at run
//! time. A new protocol is one more name in the list.

/// Gives the list of all protocols to a macro: the name of each one's folder, by which the policy has its settings, and its
/// type. Links have a protocol's place in the list, so that a new one comes after the others.
macro_rules! with_protocols {
    ($make:ident) => {
        $make! {
            primary_replica: PrimaryReplica,
            one_copy: OneCopy,
            service: Service,
            chain: Chain,
            raft: Raft,
            quorum: Quorum,
            erasure: Erasure,
            #[cfg(test)]
            toy: Toy,
            #[cfg(feature = "student")]
            student: Student,
            #[cfg(feature = "solution")]
            solution: Solution,
        }
    };
}

mod form;
mod input;
mod instance;
mod kind;
mod member;
mod policy;
#[cfg(test)]
mod tests;
mod types;

pub use form::{PolicyForm, ProtocolForm, ProtocolWord};
pub use input::{Input, InstanceEffect};
pub use instance::Instance;
pub use policy::{Policy, PolicyChange, PolicyRemedy, ProtocolKind};
pub use types::{PeerMessage, ProtocolFact, ProtocolTimer};
