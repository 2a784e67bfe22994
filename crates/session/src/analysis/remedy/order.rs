//! The order in which sets of changes are tested.

use super::change::RemedyChange;

/// The maximum number of pairs of changes to try.
const PAIRS_LIMIT: usize = 150;

/// The single changes and the pairs of recommended ones, cheapest first. `singles` must be sorted by price.
pub(super) fn by_cost(singles: &[RemedyChange]) -> Vec<Vec<RemedyChange>> {
    let pairs = (0..singles.len()).flat_map(|second| (0..second).map(move |first| [&singles[first], &singles[second]]));
    let pairs = pairs
        .filter(|[first, second]| {
            !first.changes_same_setting(second) && !first.is_speculative() && !second.is_speculative()
        })
        .take(PAIRS_LIMIT)
        .map(|pair| pair.map(RemedyChange::clone).into());
    let mut sets: Vec<Vec<RemedyChange>> = singles.iter().map(|change| vec![change.clone()]).chain(pairs).collect();
    sort_by_cost(&mut sets);
    sets
}

/// A pair costs slightly more than its more expensive change, so two settings are cheaper than a machine.
pub(super) fn sort_by_cost(sets: &mut [Vec<RemedyChange>]) {
    sets.sort_by_cached_key(|set| {
        let mut prices: Vec<_> = set.iter().map(RemedyChange::price).collect();
        prices.sort_by(|one, other| other.cmp(one));
        prices
    });
}
