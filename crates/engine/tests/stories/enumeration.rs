//! Every short sequence of ordinary actions on one file. Each comes either at once or after the cluster has settled.
//!
//! The search is breadth-first, so the first story that breaks a rule is a shortest one. A story is skipped if an earlier
//! one has reached the same [`State`].

use std::collections::BTreeMap;

use crate::action::Action;
use crate::rules;
use crate::start::{Family, Start};
use crate::state::State;
use crate::story::Story;
use crate::{Failures, setting, trials};

/// The ledger's promises are tried on clones after up to so many actions.
const TRIED_ACTIONS: u64 = 3;

/// A website's actions multiply the states, so only some of its stories get more than so many.
const WEBSITE_ACTIONS: u64 = 3;

/// A story that more actions follow.
struct Prefix {
    story: Story,
    /// Whether the file is available if none does.
    ends_available: bool,
}

#[derive(Default)]
struct Search {
    /// For each state, whether the file ends up available.
    seen: BTreeMap<State, bool>,
    actions: u64,
    failures: Failures,
}

impl Search {
    fn extend(&mut self, prefix: &Prefix, longer: &mut Vec<Prefix>) {
        for action in Action::ordinary(&prefix.story) {
            let Some(story) = prefix.story.with(action) else { continue };
            let ends_available = self.visit(&story, longer);
            if action.is_maintenance()
                && prefix.ends_available
                && !ends_available
                && let Err(violation) = crate::copies::check_maintenance(&prefix.story, &story)
            {
                self.failures.report(violation, &story);
            }
        }
    }

    /// Checks a story whose state is new, and keeps it both as it is and settled. Returns whether it ends available.
    fn visit(&mut self, story: &Story, longer: &mut Vec<Prefix>) -> bool {
        let state = State::from_story(story);
        if let Some(ends_available) = self.seen.get(&state) {
            return *ends_available;
        }
        let ends_available = if story.is_settled() { self.check(story) } else { self.visit(&story.settled(), longer) };
        self.seen.insert(state, ends_available);
        longer.push(Prefix { story: story.clone(), ends_available });
        ends_available
    }

    fn check(&mut self, story: &Story) -> bool {
        let file = &story.files[0];
        let probe = story.probe(file);
        let mut checked = rules::check(story, file, &probe);
        if self.actions <= TRIED_ACTIONS {
            checked = checked.and_then(|()| trials::check(story, file));
        }
        if let Err(violation) = checked {
            self.failures.report(violation, story);
        }
        probe.is_available
    }
}

/// The families without a website cover the larger cluster, backups and moved copies at every length.
fn may_be_long(story: &Story, family: Family) -> bool {
    let is_about_files = |action: &Action| matches!(action, Action::BackUp | Action::RestoreAll | Action::MoveCopy(..));
    let is_small = story.start.zones == family.clusters()[0];
    !story.start.has_website() || (is_small && !story.actions.iter().any(is_about_files))
}

fn enumerate(family: Family) -> Failures {
    let length = if family.is_adjustable() {
        setting("REPLICARIUM_ACTIONS", 3, 4)
    } else {
        setting("REPLICARIUM_ACTIONS", 2, 3)
    };
    let is_quiet = std::env::var_os("REPLICARIUM_AWAKE").is_none();
    let mut search = Search::default();
    let mut prefixes = Vec::new();
    for zones in family.clusters() {
        for copies in family.single_files() {
            let start = Start { protocol: family.protocol, zones, copies, is_quiet, seed: 1, is_traced: false };
            assert!(search.visit(&Story::new(start), &mut prefixes));
        }
    }
    for actions in 1..=length {
        search.actions = actions;
        for prefix in std::mem::take(&mut prefixes) {
            let mut longer = Vec::new();
            search.extend(&prefix, &mut longer);
            let has_room = |prefix: &Prefix| actions < WEBSITE_ACTIONS || may_be_long(&prefix.story, family);
            longer.retain(|prefix| actions < length && has_room(prefix));
            prefixes.append(&mut longer);
        }
    }
    println!("{family}: {} states", search.seen.len());
    search.failures
}

#[test]
#[ignore = "slow"]
fn every_short_story_keeps_the_rules() {
    crate::check_each_family(enumerate);
}
