//! The earlier and later versions of the draft, for *Undo* and *Redo*.

use std::rc::Rc;

use replicarium_player::view::run_controls::UndoStep;

use super::draft::Draft;
use super::edit::Input;

#[derive(Clone)]
pub(super) struct History {
    /// A stack: the last element is the version that *Undo* restores.
    pub(super) past: Vec<Rc<Draft>>,
    pub(super) current: Rc<Draft>,
    /// A stack: the last element is the version that *Redo* restores.
    pub(super) future: Vec<Rc<Draft>>,
    series: Option<Series>,
}

/// Consecutive changes of one series are undone together.
#[derive(Clone, PartialEq)]
pub(super) enum Series {
    Inserting(Input),
    Deleting(Input),
    OtherTab,
}

impl Series {
    /// Deleting or replacing text ends a series of insertions, so that *Undo* brings that text back.
    pub(super) fn typing(input: &Input, before: &str, after: &str) -> Option<Self> {
        if is_insertion(before, after) {
            Some(Self::Inserting(input.clone()))
        } else {
            is_insertion(after, before).then(|| Self::Deleting(input.clone()))
        }
    }
}

fn is_insertion(before: &str, after: &str) -> bool {
    let common = before.bytes().zip(after.bytes()).take_while(|(one, other)| one == other).count();
    after.as_bytes()[common..].ends_with(&before.as_bytes()[common..])
}

impl History {
    pub(super) fn new(draft: Draft) -> Self {
        Self { past: Vec::new(), current: Rc::new(draft), future: Vec::new(), series: None }
    }

    pub(super) fn push(&mut self, draft: Draft, series: Option<Series>) {
        let before = core::mem::replace(&mut self.current, Rc::new(draft));
        if series.is_none() || series != self.series {
            self.past.push(before);
        }
        self.future.clear();
        self.series = series;
    }

    pub(super) fn can(&self, step: UndoStep) -> bool {
        match step {
            UndoStep::Undo => !self.past.is_empty(),
            UndoStep::Redo => !self.future.is_empty(),
        }
    }

    pub(super) fn step(&mut self, step: UndoStep) {
        let (from, to) = match step {
            UndoStep::Undo => (&mut self.past, &mut self.future),
            UndoStep::Redo => (&mut self.future, &mut self.past),
        };
        if let Some(draft) = from.pop() {
            to.push(core::mem::replace(&mut self.current, draft));
        }
        self.series = None;
    }
}
