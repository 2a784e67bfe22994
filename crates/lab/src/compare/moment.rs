//! The moment at which a comparison opens.

use replicarium_engine::sim::Span;
use replicarium_session::analysis::{Comparison, Happening, Landmark, Side};

/// The first moment of the most serious kind at which the runs differ. Their very first difference is usually a
/// message that nobody would notice.
pub(super) fn telling(comparison: &Comparison) -> Span {
    let first = |landmarks: &[Landmark], is_wanted: &dyn Fn(Side, &Happening) -> bool| {
        let of_side = |side: Side| {
            let is_of_kind = |one: &&Happening| one.landmark.is_some_and(|landmark| landmarks.contains(&landmark));
            comparison.told(side).iter().filter(is_of_kind).find(|one| is_wanted(side, one)).map(|one| one.at)
        };
        Side::BOTH.into_iter().filter_map(of_side).min()
    };
    let is_own = |side, one: &Happening| comparison.like(side, one).is_none();
    let differs = |side, one: &Happening| comparison.is_difference(side, one);
    first(&[Landmark::Loss], &is_own)
        .or_else(|| first(&[Landmark::Refused, Landmark::Unknown], &is_own))
        .or_else(|| first(&[Landmark::Loss], &differs))
        .or_else(|| first(&[Landmark::ToldOk, Landmark::NewPrimary, Landmark::Fault], &differs))
        .or_else(|| comparison.first_difference().map(|first| first.at))
        .unwrap_or_else(|| comparison.length())
}
