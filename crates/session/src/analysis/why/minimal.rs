//! Delta debugging (Zeller and Hildebrandt 2002): finds a minimal set of faults that produces a problem.
//!
//! The search is a pure function of the reruns made so far. It either ends, or names the next rerun.

use std::collections::{BTreeMap, BTreeSet};

/// A set of indices into a run's faults.
pub(super) type Faults = BTreeSet<usize>;

/// For each set of faults that was tried, whether it produced the trouble.
pub(super) type Results = BTreeMap<Faults, bool>;

/// What the reruns have established.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Findings {
    /// The smallest set that is known to produce the trouble.
    pub sufficient: Faults,
    /// The faults in `sufficient` that are known to be necessary in it.
    pub needed: Faults,
    /// The faults in `sufficient` that other faults of the run can replace.
    pub replaceable: Faults,
    /// The next set to try; none once the search has ended.
    pub next: Option<Faults>,
}

/// `count` faults produce the trouble. Of two faults with the same effect, it keeps a `suspected` one, or else the
/// earlier.
pub(super) fn search(count: usize, suspected: &Faults, results: &Results) -> Findings {
    let mut search =
        DeltaDebugging { results, findings: Findings { sufficient: (0..count).collect(), ..Findings::default() } };
    search.findings.next = search.run(count, suspected).err();
    search.findings
}

struct DeltaDebugging<'a> {
    results: &'a Results,
    findings: Findings,
}

impl DeltaDebugging<'_> {
    fn run(&mut self, count: usize, suspected: &Faults) -> Result<(), Faults> {
        let (suspects, others): (Vec<usize>, Vec<usize>) = (0..count).partition(|fault| suspected.contains(fault));
        let order: Vec<usize> = suspects.iter().chain(&others).copied().collect();
        if self.remove(&order)? {
            return Ok(());
        }
        self.reduce(&others)?;
        // Removing one fault can make another unnecessary, so repeat until a whole pass removes none.
        loop {
            let before = self.findings.sufficient.len();
            for fault in order.iter().rev() {
                self.remove(&[*fault])?;
            }
            if self.findings.sufficient.len() == before {
                break;
            }
        }
        for fault in self.findings.sufficient.clone() {
            if self.produces((0..count).filter(|other| *other != fault).collect())? {
                self.findings.replaceable.insert(fault);
            }
        }
        Ok(())
    }

    /// Removes as many of these faults as it can, by bisection.
    fn reduce(&mut self, faults: &[usize]) -> Result<(), Faults> {
        if !self.remove(faults)? && faults.len() > 1 {
            let (earlier, later) = faults.split_at(faults.len() / 2);
            self.reduce(later)?;
            self.reduce(earlier)?;
        }
        Ok(())
    }

    /// Removes these faults if the others produce the trouble without them.
    fn remove(&mut self, faults: &[usize]) -> Result<bool, Faults> {
        let mut rest = self.findings.sufficient.clone();
        rest.retain(|fault| !faults.contains(fault));
        if rest.len() == self.findings.sufficient.len() {
            return Ok(true);
        }
        let is_removed = self.produces(rest.clone())?;
        if is_removed {
            self.findings.sufficient = rest;
            self.findings.needed.clear();
        } else if let [fault] = faults {
            self.findings.needed.insert(*fault);
        }
        Ok(is_removed)
    }

    fn produces(&self, faults: Faults) -> Result<bool, Faults> {
        self.results.get(&faults).copied().ok_or(faults)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The findings, and how many reruns they took.
    fn searched(count: usize, suspected: &[usize], produces: impl Fn(&Faults) -> bool) -> (Findings, usize) {
        let mut results = Results::new();
        let suspected = suspected.iter().copied().collect();
        loop {
            let findings = search(count, &suspected, &results);
            let Some(next) = findings.next else { return (findings, results.len()) };
            let result = produces(&next);
            results.insert(next, result);
        }
    }

    #[test]
    fn a_problem_that_needs_no_fault_takes_one_rerun() {
        assert_eq!(searched(50, &[3], |_| true), (Findings::default(), 1));
    }

    #[test]
    fn two_faults_among_many_take_few_reruns() {
        let (findings, reruns) = searched(200, &[], |faults| faults.contains(&17) && faults.contains(&150));
        assert_eq!((findings.sufficient, findings.replaceable), (Faults::from([17, 150]), Faults::new()));
        assert!(reruns < 40, "{reruns}");
    }

    #[test]
    fn the_suspected_one_of_two_faults_with_the_same_effect_is_kept_and_called_replaceable() {
        let produces = |faults: &Faults| faults.contains(&0) && (faults.contains(&1) || faults.contains(&2));
        for (suspected, kept) in [(vec![], 1), (vec![2], 2)] {
            let (findings, _) = searched(3, &suspected, produces);
            assert_eq!((findings.sufficient, findings.replaceable), (Faults::from([0, kept]), Faults::from([kept])));
        }
    }

    /// A fault can also prevent the trouble, so no order among the sets is assumed.
    #[test]
    fn the_result_is_minimal_for_every_way_in_which_three_faults_can_act() {
        for table in 128..=255_u8 {
            let produces = |faults: &Faults| table >> faults.iter().map(|fault| 1 << fault).sum::<u8>() & 1 == 1;
            let (Findings { sufficient, needed, .. }, _) = searched(3, &[1], produces);
            assert!(produces(&sufficient) && needed == sufficient, "{table}");
            assert!(sufficient.iter().all(|fault| !produces(&(&sufficient - &Faults::from([*fault])))), "{table}");
        }
    }
}
