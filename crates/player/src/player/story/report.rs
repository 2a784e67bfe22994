//! Finds out what has changed in a story, to draw it again and to tell the player's owner.

use replicarium_table::caption::Caption;

use super::{MakeTable, Story};
use crate::advice::stage::{Suggestion, suggest};
use crate::player::context::Context;
use crate::player::effect::{Effect, Report};
use crate::run::Shown;
use crate::walkthrough::Walkthrough;

/// What was drawn last, apart from messages and the playhead.
pub(super) struct Drawn {
    shown: Shown,
    caption: Option<Caption>,
    /// The index of the current step, while the reader follows the steps.
    step: Option<usize>,
    suggestion: Option<Suggestion>,
    is_over: bool,
}

impl Story {
    /// None while the run moves to the next step.
    pub(crate) fn caption(&self) -> Option<&Caption> {
        self.drawn.as_ref()?.caption.as_ref()
    }

    pub(crate) fn suggestion(&self) -> Option<&Suggestion> {
        self.drawn.as_ref()?.suggestion.as_ref()
    }

    pub(super) fn report_changes(&mut self, make_table: Option<MakeTable>, context: &mut Context) {
        self.run.defer_verdicts(make_table.is_some());
        if self.run.awaits_verdicts() {
            return context.effects.push(Effect::NextSlice);
        }
        let table = make_table.map(|make| make(&self.run));
        self.run.limit_rate(table.as_ref().map_or(f64::INFINITY, |table| table.rate_for_events(self.run.session())));
        if std::mem::replace(&mut self.table, table) != self.table {
            context.effects.push(Effect::Draw);
        }
        let run = &self.run;
        let steps = self.walkthrough();
        let is_over = self.is_over();
        let suggestion = if steps.is_none() { suggest(run, &context.options.buttons_for(run)) } else { None };
        let caption = steps.map_or_else(|| Some(run.caption().clone()), Walkthrough::caption);
        let step = steps.map(Walkthrough::index);
        let before = self.drawn.as_ref();
        let is_same_caption = before.is_some_and(|before| before.caption == caption);
        let is_same_step = before.and_then(|before| before.step) == step;
        let is_same = |before: &Drawn| {
            before.shown == *run.shown() && before.suggestion == suggestion && before.is_over == is_over
        };
        if is_same_caption && is_same_step && before.is_some_and(is_same) {
            return;
        }
        context.effects.push(Effect::Draw);
        if !is_same_step && let Some(steps) = steps {
            let index = steps.index();
            let text = steps.steps()[index].caption.as_ref().map_or_default(Caption::text);
            context.report(Report::Step { index, count: steps.steps().len(), text });
        }
        if !is_same_caption && let Some(caption) = caption.clone() {
            context.report(Report::Caption(caption));
        }
        if is_over && before.is_some_and(|before| !before.is_over) {
            context.report(Report::Ended);
        }
        self.drawn = Some(Drawn { shown: run.shown().clone(), caption, step, suggestion, is_over });
    }
}
