//! The registry: the list of all protocols, and the only place outside of their folders that names them.
//!
//! Enums are generated from the list, so that everything can be cloned and compared, and nothing is looked up at run
//! time. Adding a protocol means adding its name to the list.

/// Passes the list of all protocols to a macro: each one's folder, which also names its field in the policy, and its
/// type. Shared links encode a protocol by its position in the list, so a new one goes last.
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
            multi_primary: MultiPrimary,
            script: Script,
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
mod on_demand;
mod policy;
#[cfg(test)]
mod tests;
mod types;

pub use form::{PolicyForm, ProtocolForm, ProtocolWord};
pub use input::{Input, InstanceEffect};
pub use instance::Instance;
use member::Step;
pub use on_demand::{IS_SPLIT, load_protocol, load_protocols};
pub use policy::{Policy, PolicyChange, PolicyRemedy, ProtocolKind};
pub use types::{PeerMessage, ProtocolFact, ProtocolTimer};
