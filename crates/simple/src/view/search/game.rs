//! The rounds of a search: find a failure, apply its remedy, and search again.

use std::sync::Arc;

use replicarium_engine::replication::counted;
use replicarium_scenario::Override;
use replicarium_session::analysis::{Progress, RemedySearch, Search, SearchRemedy, SearchResult};
use replicarium_session::{Opening, Session};

use super::cost::Cost;
use super::form::Form;
use super::given;
use crate::settings;

pub(super) enum Work {
    /// Opens the run with the fixes.
    Opening(Box<Opening>),
    Search(Box<Search>),
    Remedy(Box<RemedySearch>),
}

/// One design, and what the search made of it.
pub(super) struct Round {
    /// What was changed for it.
    pub(super) change: String,
    pub(super) cost: Cost,
    /// Empty while it is being searched.
    pub(super) result: String,
}

pub(super) struct Game {
    /// The run with the fixes so far.
    pub(super) session: Session,
    pub(super) fixes: Vec<Override>,
    pub(super) form: Form,
    pub(super) work: Option<Work>,
    pub(super) progress: Progress,
    pub(super) result: Option<Result<SearchResult, String>>,
    /// The result of the search for a remedy, once that has ended.
    pub(super) remedy: Option<(String, Option<SearchRemedy>)>,
    pub(super) rounds: Vec<Round>,
    /// The change that the next round has.
    change: Option<String>,
    /// Whether the remedy is applied as soon as it is found.
    pub(super) wants_fix: bool,
}

impl Game {
    /// It starts to search at once.
    pub(super) fn new(session: Session, form: Form) -> Self {
        let mut game = Self {
            session,
            fixes: Vec::new(),
            form,
            work: None,
            progress: Progress { done: 0, total: 1 },
            result: None,
            remedy: None,
            rounds: Vec::new(),
            change: Some("The design as it was".to_owned()),
            wants_fix: false,
        };
        game.start();
        game
    }

    fn start(&mut self) {
        (self.result, self.remedy, self.wants_fix) = (None, None, false);
        let change = self.change.take().or_else(|| self.rounds.pop().map(|round| round.change)).unwrap_or_default();
        let fresh = (!self.form.is_from_now).then(|| Session::new(self.session.scenario(), self.session.seed()));
        self.rounds.push(Round {
            change,
            cost: Cost::of(fresh.as_ref().unwrap_or(&self.session)),
            result: String::new(),
        });
        match self.form.begin(&self.session) {
            Ok((search, total)) => {
                (self.progress, self.work) = (Progress { done: 0, total }, Some(Work::Search(Box::new(search))));
            }
            Err(error) => self.fail(&error),
        }
    }

    /// Stops the work in progress, or else searches again.
    pub(super) fn toggle(&mut self) {
        match self.work.take() {
            Some(Work::Search(mut search)) => {
                search.stop();
                self.work = Some(Work::Search(search));
            }
            Some(Work::Remedy(remedies)) => self.conclude(&remedies),
            opening @ Some(Work::Opening(_)) => self.work = opening,
            None => self.start(),
        }
    }

    /// The remedy, if settings alone make it.
    pub(super) fn fix(&self) -> Option<&SearchRemedy> {
        self.remedy.as_ref()?.1.as_ref().filter(|remedy| !remedy.settings.is_empty())
    }

    /// Begins the next round, or does so once the remedy is known.
    pub(super) fn apply_fix(&mut self) {
        self.wants_fix = self.remedy.is_none();
        let Some(SearchRemedy { settings, advice, .. }) = self.fix().cloned() else { return };
        let old = &self.session;
        let scenario = match settings::with(old.scenario(), &settings) {
            Ok(scenario) => Arc::new(scenario),
            Err(error) => return self.fail(&error),
        };
        let commands = given(old).collect();
        let opening = Opening::like_until(&scenario, old.seed(), commands, old.now().since(old.start()));
        self.fixes.retain(|old| settings.iter().all(|new| new.key != old.key));
        self.fixes.extend(settings);
        self.change = Some(advice.split_inclusive(". ").next().unwrap_or_default().trim_end().to_owned());
        (self.work, self.result, self.remedy) = (Some(Work::Opening(Box::new(opening))), None, None);
    }

    fn conclude(&mut self, remedies: &RemedySearch) {
        self.remedy = Some((remedies.sentence(), remedies.remedy().cloned()));
        if self.wants_fix {
            self.apply_fix();
        }
    }

    fn fail(&mut self, error: &dyn std::fmt::Display) {
        self.result = Some(Err(format!("That isn't possible: {error}.")));
    }

    /// Works while `has_time` returns true.
    pub(super) fn go_on(&mut self, has_time: impl FnMut() -> bool) {
        match self.work.take() {
            None => {}
            Some(Work::Opening(mut opening)) => match opening.go_on(has_time) {
                Ok(None) => self.work = Some(Work::Opening(opening)),
                Ok(Some(opened)) => {
                    self.session = opened.session;
                    self.start();
                }
                Err(error) => self.fail(&error),
            },
            Some(Work::Search(mut search)) => match search.go_on(has_time) {
                Some(progress) => (self.progress, self.work) = (progress, Some(Work::Search(search))),
                None => self.end_search(&search),
            },
            Some(Work::Remedy(mut remedies)) => match remedies.go_on(has_time) {
                Some(progress) => (self.progress, self.work) = (progress, Some(Work::Remedy(remedies))),
                None => self.conclude(&remedies),
            },
        }
    }

    fn end_search(&mut self, search: &Search) {
        match search.result() {
            Ok(result) => self.result = result.map(Ok),
            Err(error) => self.fail(&error),
        }
        if let Some((round, Ok(result))) = self.rounds.last_mut().zip(self.result.as_ref()) {
            let none = || format!("No failure was found in {}.", counted(result.coverage.schedules, "schedule"));
            round.result = result.counterexample.as_ref().map_or_else(none, |found| found.sentence.clone());
        }
        self.work = search.remedies().map(|remedies| Work::Remedy(Box::new(remedies)));
    }
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::super::form::Change;
    use super::*;

    #[test]
    fn a_few_fixes_lead_from_one_copy_to_a_design_that_withstands_the_search() {
        let session = Session::new(Scenario::by_slug("first-look").unwrap(), 61);
        let mut form = Form::new(&session, true);
        form.apply(Change::Schedules(300));
        let mut game = Game::new(session, form);
        // The first fix is asked for before its remedy is known.
        while game.result.is_none() {
            game.go_on(|| false);
        }
        game.apply_fix();
        while game.work.is_some() && game.rounds.len() < 6 {
            game.go_on(|| true);
            if game.work.is_none() {
                game.apply_fix();
            }
        }
        let told: Vec<_> = game.rounds.iter().map(|round| (&round.change, &round.cost, &round.result)).collect();
        assert!(matches!(&game.result, Some(Ok(result)) if result.counterexample.is_none()), "{told:#?}");
        let (first, last) = (told[0], told[told.len() - 1]);
        assert!(first.2.contains("draft.txt is lost") && first.1.copies == "1–3", "{told:#?}");
        assert!(!last.1.copies.starts_with('1') && last.1.latency != first.1.latency, "{told:#?}");
    }
}
