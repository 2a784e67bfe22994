//! The way of a newer view to the stage alone: while time runs, most of what changes is there, and the rest of the page need
//! not be gone through for it.

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_engine::world::View;
use yew::Callback;

use crate::labels::Shared;

/// Leads to the stage that is shown, if there is one.
#[derive(Clone, Default)]
pub(crate) struct Feed(Rc<RefCell<Option<Callback<Shared<View>>>>>);

impl PartialEq for Feed {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Feed {
    /// Leads to this stage from now on, or to none.
    pub(super) fn lead_to(&self, stage: Option<Callback<Shared<View>>>) {
        self.0.replace(stage);
    }

    /// Hands the stage a view; tells whether there is a stage.
    pub(crate) fn give(&self, view: &Shared<View>) -> bool {
        let stage = self.0.borrow().clone();
        stage.inspect(|stage| stage.emit(view.clone())).is_some()
    }
}
