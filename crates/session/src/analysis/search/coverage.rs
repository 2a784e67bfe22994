//! What a search has tried.

use replicarium_engine::check::{Omission, Scope};
use replicarium_engine::replication::counted;
use replicarium_engine::text::{listed, shortened};

use super::bound::DiskBound;
use super::explorer::Explorer;
use super::settings::{SearchFault, SearchGoal};
use super::targets::OTHER_FILE;

/// What a search has tried.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Coverage {
    /// The failures that it looked for.
    pub goals: Vec<SearchGoal>,
    /// The kinds of fault that it used.
    pub kinds: Vec<SearchFault>,
    /// The files and services that the clients used.
    pub files: Vec<String>,
    /// The most faults in one schedule.
    pub faults: usize,
    /// How many of those could destroy a disk or corrupt a copy.
    pub lost_disks: usize,
    /// How many schedules it tried in all.
    pub schedules: u64,
    /// How many of them have no fault.
    pub faultless: u64,
    /// How many of the schedules with one fault it tried.
    pub singles: u64,
    /// How many of those exist: each single fault at each moment of two writes.
    pub singles_total: u64,
    /// How many of the schedules with two faults it tried.
    pub pairs: u64,
    /// How many of those exist.
    pub pairs_total: u64,
    /// How many of the small cases it tried.
    pub cases: u64,
    /// How many of those exist: two requests at once, and one write with a fault at each of its steps and messages.
    pub cases_total: u64,
    /// How many random schedules it tried.
    pub walks: u64,
    /// What it changed or assumed, in sentences.
    pub notes: Vec<String>,
    /// The files, services and kinds of fault that it left out.
    pub scope: Scope,
    pub(super) bound: Option<DiskBound>,
}

impl Coverage {
    /// The first `schedules` schedules of a search.
    pub(super) fn new(explorer: &Explorer, schedules: u64) -> Self {
        let Explorer { origin, space, .. } = explorer;
        let tried = space.before(schedules);
        let lag = if origin.may_lag() { " Each link that lags counts as a fault." } else { " No replica lagged." };
        let experiments = format!(
            "Within these limits, it also tried single faults as the audit does: at an ack, and in every order of recovery.{lag}"
        );
        let has_experimented = explorer.experiments.are_due && explorer.number == explorer.schedules;
        let mut files: Vec<String> = origin.targets.iter().map(|target| target.name.clone()).collect();
        let has_other_file = tried.cases + tried.loads > 0 && origin.targets.iter().any(|target| target.has_other_file);
        files.extend(has_other_file.then(|| OTHER_FILE.to_owned()));
        let mut scope = origin.scope.clone();
        if tried.singles < space.singles {
            scope = scope.without(Omission::Cases("some single faults".to_owned()));
        }
        Self {
            goals: origin.goals.clone(),
            kinds: origin.kinds.clone(),
            files,
            scope,
            faults: origin.faults,
            lost_disks: origin.lost_disks,
            schedules,
            faultless: tried.faultless,
            singles: tried.singles,
            singles_total: space.singles,
            pairs: tried.pairs,
            pairs_total: space.pairs,
            cases: tried.cases,
            cases_total: space.cases.len() as u64,
            bound: explorer.bound_trials.bound.clone(),
            walks: tried.walks + tried.loads,
            notes: has_experimented.then_some(experiments).into_iter().chain(origin.notes.clone()).collect(),
        }
    }

    /// On how few disks the protocol's contract lets an acknowledged write be, for the file that is easiest to lose. None
    /// if there is no contract, lost writes were no goal, or the experiments were off.
    #[must_use]
    pub fn fewest_disks(&self) -> Option<usize> {
        self.bound.as_ref().map(DiskBound::fewest_disks)
    }

    /// How many of the [fewest disks](Self::fewest_disks) must be destroyed to lose the write. That is all of them,
    /// unless they hold shards.
    #[must_use]
    pub fn fatal_disks(&self) -> Option<usize> {
        self.bound.as_ref().map(DiskBound::fatal_disks)
    }

    /// How many disks a schedule could destroy.
    #[must_use]
    pub fn destroyable_disks(&self) -> usize {
        if self.kinds.contains(&SearchFault::DiskLoss) { self.lost_disks.min(self.faults) } else { 0 }
    }

    /// Whether the contract lets the allowed faults lose a write. A search that finds none has then cleared nothing.
    #[must_use]
    pub fn allows_loss(&self) -> bool {
        let clears_memory =
            |kind| matches!(kind, &(SearchFault::DiskLoss | SearchFault::Crash | SearchFault::PowerCut));
        self.faults > 0
            && self.kinds.iter().any(clears_memory)
            && self.fatal_disks().is_some_and(|fatal| fatal <= self.destroyable_disks())
    }

    /// The fewest and the fatal disks as a sentence.
    #[must_use]
    pub fn bound_sentence(&self) -> Option<String> {
        self.bound.as_ref().map(DiskBound::sentence)
    }

    pub(super) fn note_opening_find(&mut self) {
        let note = self.bound_sentence().map(|bound| format!("{bound} The search tried that first."));
        self.notes.splice(..0, note);
    }

    /// How far the schedules go, as the end of a sentence. Only those with one fault are ever all tried.
    pub(super) fn depth(&self) -> String {
        match (self.faults, self.singles == self.singles_total) {
            (0, _) => " without faults".to_owned(),
            (1, true) => ", which cover every single fault".to_owned(),
            (most, true) => format!(": every single fault, and a sample {}", with_faults(most)),
            (most, false) => format!(", a sample of those {}", with_faults(most)),
        }
    }

    /// One sentence that says which failures these schedules didn't show, and what they left out.
    #[must_use]
    pub fn all_clear(&self) -> String {
        self.nothing_found(&[])
    }

    pub(super) fn nothing_found(&self, except: &[SearchGoal]) -> String {
        let nouns: Vec<&str> =
            self.goals.iter().filter(|goal| !except.contains(goal)).map(|goal| goal.noun()).collect();
        let nouns = match nouns.split_last() {
            None => "failure".to_owned(),
            Some((only, [])) => (*only).to_owned(),
            Some((last, others)) => format!("{} or {last}", others.join(", ")),
        };
        self.scope.all_clear(&format!("No {nouns} was found in {}", counted(self.schedules, "schedule")))
    }

    /// What the small cases cover, if there were any.
    pub(super) fn small_cases(&self) -> Option<String> {
        let cases = part(self.cases, self.cases_total);
        let faults = if self.faults > 0 { ", and one write with a fault at each step" } else { "" };
        (self.cases > 0).then(|| format!("They include {cases} small cases: two requests at once{faults}."))
    }

    /// The schedules, the faults and the files, in a few sentences.
    #[must_use]
    pub fn sentences(&self) -> Vec<String> {
        let faultless =
            (self.faultless > 0).then(|| format!("{} without a fault", counted(self.faultless, "schedule")));
        let mut parts = Vec::from_iter(faultless);
        if self.singles_total > 0 {
            let singles = part(self.singles, self.singles_total);
            parts.push(format!("{singles} with one fault during two requests"));
        }
        if self.pairs > 0 || (self.pairs_total > 0 && self.singles == self.singles_total) {
            parts.push(format!("{} with two faults", part(self.pairs, self.pairs_total)));
        }
        if self.cases > 0 {
            parts.push(format!("{} small cases", part(self.cases, self.cases_total)));
        }
        if self.walks > 0 {
            parts.push(format!("{} {}", counted(self.walks, "random one"), with_faults(self.faults)));
        }
        let mut sentences = Vec::new();
        if self.schedules > 0 {
            sentences.push(format!("The search tried {}.", listed(&parts)));
        }
        let kinds: Vec<&str> = self.kinds.iter().map(|kind| kind.plural()).collect();
        if self.faults > 0 && !kinds.is_empty() {
            let subject = if self.schedules == 0 { "The search" } else { "It" };
            sentences.push(format!("{subject} chose from {}.", listed(&kinds)));
        }
        if self.faults > 0 && self.kinds.iter().any(|kind| matches!(kind, SearchFault::DiskLoss | SearchFault::Rot)) {
            sentences
                .push(format!("A schedule destroyed data on at most {}.", counted(self.lost_disks as u64, "disk")));
        }
        let files: Vec<_> = self.files.iter().map(|file| shortened(file)).collect();
        sentences.push(format!("The clients used {}, and made no edits.", listed(&files)));
        sentences.extend(self.notes.iter().cloned());
        sentences
    }
}

fn with_faults(most: usize) -> String {
    if most == 0 { "without faults".to_owned() } else { format!("with up to {}", counted(most as u64, "fault")) }
}

fn part(tried: u64, total: u64) -> String {
    if tried == total { format!("all {total}") } else { format!("{tried} of the {total}") }
}
