//! Decides which commands to leave out next, from the reruns made so far.
//!
//! 1. Each fault is left out of the whole run. It is *necessary* if the outcome changes.
//! 2. Delta debugging (Zeller and Hildebrandt 2002) drops as many of the other faults as it can. Those that remain
//!    cause the outcome together with the necessary ones, but can be replaced.
//! 3. Each other command is left out of the whole run, as in the first step.
//!
//! Only faults are dropped together in the second step. Without its repairs, a run would fail for new reasons.

use std::collections::{BTreeMap, BTreeSet};

/// More faults or actions than this are left out in so many groups. Only a group that matters is split.
const GROUPS_LIMIT: usize = 12;

/// A set of indices into a run's commands.
pub(super) type Commands = BTreeSet<usize>;

/// What becomes of an outcome in a rerun.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Recurs,
    Prevented,
    /// Its file or service doesn't exist there, which explains nothing.
    Moot,
}

/// The result of each rerun, by the commands that it left out.
pub(super) type Results = BTreeMap<Commands, Fate>;

/// The commands of a run that took effect.
#[derive(Clone, Debug, Default)]
pub(super) struct Candidates {
    pub faults: Vec<usize>,
    pub actions: Vec<usize>,
    /// Of two faults with the same effect, the search keeps a suspected one, or else the earlier.
    pub suspected: Commands,
}

/// What the reruns have established.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Findings {
    /// The faults and actions of which each prevents the outcome, if it alone is left out.
    pub necessary: Commands,
    /// The fewest faults that are known to produce the outcome. They include the necessary ones.
    pub sufficient: Commands,
    /// The faults in `sufficient` that are known to be needed in it.
    pub needed: Commands,
    /// The commands that the next rerun leaves out; none once the search has ended.
    pub next: Option<Commands>,
}

pub(super) fn search(candidates: &Candidates, results: &Results) -> Findings {
    let findings = Findings { sufficient: candidates.faults.iter().copied().collect(), ..Findings::default() };
    let mut search = Search { candidates, results, findings };
    search.findings.next = search.run().err();
    search.findings
}

/// Its methods stop with the omission whose result they lack.
struct Search<'a> {
    candidates: &'a Candidates,
    results: &'a Results,
    findings: Findings,
}

impl Search<'_> {
    fn run(&mut self) -> Result<(), Commands> {
        self.leave_out_in_turn(&self.candidates.faults)?;
        self.minimize()?;
        // The result of a group may have hidden one of these.
        for fault in self.findings.sufficient.clone() {
            self.find_necessary(&[fault])?;
        }
        self.leave_out_in_turn(&self.candidates.actions)
    }

    fn leave_out_in_turn(&mut self, commands: &[usize]) -> Result<(), Commands> {
        commands.chunks(commands.len().div_ceil(GROUPS_LIMIT).max(1)).try_for_each(|group| self.find_necessary(group))
    }

    fn find_necessary(&mut self, group: &[usize]) -> Result<(), Commands> {
        match (self.fate_without(group.iter().copied().collect())?, group) {
            (Fate::Recurs, _) | (Fate::Moot, [_]) => {}
            (Fate::Prevented, [command]) => {
                self.findings.necessary.insert(*command);
                self.findings.needed.extend(self.findings.sufficient.get(command));
            }
            _ => {
                let (earlier, later) = group.split_at(group.len() / 2);
                self.find_necessary(earlier)?;
                self.find_necessary(later)?;
            }
        }
        Ok(())
    }

    fn minimize(&mut self) -> Result<(), Commands> {
        let open = self.candidates.faults.iter().filter(|fault| !self.findings.necessary.contains(fault));
        let (suspects, others): (Vec<usize>, Vec<usize>) =
            open.partition(|fault| self.candidates.suspected.contains(fault));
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
                return Ok(());
            }
        }
    }

    /// Removes as many of these faults as it can, by bisection.
    fn reduce(&mut self, faults: &[usize]) -> Result<(), Commands> {
        if !self.remove(faults)? && faults.len() > 1 {
            let (earlier, later) = faults.split_at(faults.len() / 2);
            self.reduce(later)?;
            self.reduce(earlier)?;
        }
        Ok(())
    }

    /// Removes these faults if the others produce the outcome without them.
    fn remove(&mut self, faults: &[usize]) -> Result<bool, Commands> {
        let mut rest = self.findings.sufficient.clone();
        rest.retain(|fault| !faults.contains(fault));
        if rest.len() == self.findings.sufficient.len() {
            return Ok(true);
        }
        let omitted = self.candidates.faults.iter().copied().filter(|fault| !rest.contains(fault)).collect();
        let is_removed = self.fate_without(omitted)? == Fate::Recurs;
        if is_removed {
            self.findings.sufficient = rest;
            self.findings.needed = self.findings.necessary.clone();
        } else if let [fault] = faults {
            self.findings.needed.insert(*fault);
        }
        Ok(is_removed)
    }

    fn fate_without(&self, omitted: Commands) -> Result<Fate, Commands> {
        self.results.get(&omitted).copied().ok_or(omitted)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn faults(count: usize) -> Candidates {
        Candidates { faults: (0..count).collect(), ..Candidates::default() }
    }

    /// The findings, and how many reruns they took. `produces` gets the commands that a rerun keeps.
    fn searched(candidates: &Candidates, produces: impl Fn(&Commands) -> bool) -> (Findings, usize) {
        let all: Commands = candidates.faults.iter().chain(&candidates.actions).copied().collect();
        let mut results = Results::new();
        loop {
            let findings = search(candidates, &results);
            let Some(next) = findings.next else { return (findings, results.len()) };
            let fate = if produces(&(&all - &next)) { Fate::Recurs } else { Fate::Prevented };
            results.insert(next, fate);
        }
    }

    #[test]
    fn two_faults_among_many_take_few_reruns() {
        let (findings, reruns) = searched(&faults(200), |kept| kept.contains(&17) && kept.contains(&150));
        assert_eq!([findings.necessary, findings.sufficient], [Commands::from([17, 150]), Commands::from([17, 150])]);
        assert!(reruns < 40, "{reruns}");
    }

    #[test]
    fn the_suspected_one_of_two_faults_with_the_same_effect_is_kept_but_not_necessary() {
        let produces = |kept: &Commands| kept.contains(&0) && (kept.contains(&1) || kept.contains(&2));
        for (suspected, kept) in [(Commands::new(), 1), (Commands::from([2]), 2)] {
            let (findings, _) = searched(&Candidates { suspected, ..faults(3) }, produces);
            assert_eq!([findings.necessary, findings.sufficient], [Commands::from([0]), Commands::from([0, kept])]);
        }
    }

    /// A command can also prevent the outcome, so no order among the sets is assumed.
    #[test]
    fn every_necessary_command_is_found_however_three_faults_and_an_action_act() {
        let candidates = Candidates { actions: vec![3], ..faults(3) };
        let all = Commands::from([0, 1, 2, 3]);
        for table in (1 << 15..=u16::MAX).step_by(7) {
            let produces = |kept: &Commands| table >> kept.iter().map(|command| 1 << command).sum::<u16>() & 1 == 1;
            let is_needed = |kept: &Commands, command: usize| !produces(&(kept - &Commands::from([command])));
            let (Findings { necessary, sufficient, .. }, _) = searched(&candidates, produces);
            assert_eq!(necessary, all.iter().copied().filter(|command| is_needed(&all, *command)).collect(), "{table}");
            let kept = &sufficient | &Commands::from([3]);
            assert!(produces(&kept) && necessary.is_subset(&kept), "{table}");
            assert!(sufficient.difference(&necessary).all(|fault| is_needed(&kept, *fault)), "{table}");
        }
    }
}
