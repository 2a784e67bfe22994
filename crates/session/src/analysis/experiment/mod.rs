//! The parts of trying a failure that the analyses share: when it strikes, how far replicas lag then, how long the
//! cluster gets to react, and how it is repaired.

pub(crate) mod lag;
pub(crate) mod moment;
pub(crate) mod recovery;
pub(crate) mod settling;
