//! The JSON shapes that the command line and JavaScript share.

pub use replicarium_report::*;
// The names of earlier releases.
pub use replicarium_report::{
    FulfilmentLabel as FulfilmentWord, HarmLabel as HarmWord, ImportanceLabel as ImportanceWord,
    MessageLabel as MessageWord, OperationLabel as OperationWord, OutcomeLabel as OutcomeWord, RoleLabel as RoleWord,
    StatusLabel as StatusWord, TroubleLabel as TroubleWord, VerdictLabel as VerdictWord,
};
