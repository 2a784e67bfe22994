//! A violated invariant. The engine's checker detects it, and its violation explains it.

use super::Sought;
use crate::analysis::Trouble;

pub(in crate::analysis) const SOUGHT: Sought = Sought {
    name: "invariant",
    noun: "violation of an invariant",
    trouble: Trouble::Inconsistent,
    outcome: "an invariant is violated",
    expectation: Some("count = \"broken invariants\"\nat_least = 1"),
};
