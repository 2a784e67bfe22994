//! A run that several components can reach.

use std::cell::{Ref, RefCell};
use std::rc::Rc;

use replicarium_stage::export::Drawing;

use crate::parts::{Download, NotLoaded};
use crate::run::Run;

/// Draws a run as its player shows it.
type Exporter = Box<dyn Fn(SharedRun) -> Download<Option<Drawing>>>;

#[derive(Default)]
struct Shared {
    run: RefCell<Option<Run>>,
    exporter: RefCell<Option<Exporter>>,
}

/// The run of a player, which its owner can read too.
#[derive(Clone, Default)]
pub(crate) struct SharedRun(Rc<Shared>);

impl PartialEq for SharedRun {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl SharedRun {
    pub(crate) fn read<T>(&self, read: impl FnOnce(&Run) -> T) -> Option<T> {
        self.0.run.borrow().as_ref().map(read)
    }

    pub(super) fn change<T>(&self, change: impl FnOnce(&mut Run) -> T) -> Option<T> {
        self.0.run.borrow_mut().as_mut().map(change)
    }

    /// Puts another run in its place; returns the one before.
    pub(super) fn replace(&self, run: Option<Run>) -> Option<Run> {
        self.0.run.replace(run)
    }

    pub(super) fn set_exporter(&self, exporter: Exporter) {
        self.0.exporter.replace(Some(exporter));
    }

    /// The run as it is on screen; none before it has been drawn.
    pub(crate) async fn picture(&self) -> Result<Option<Drawing>, NotLoaded> {
        let picture = self.0.exporter.borrow().as_ref().map(|exporter| exporter(self.clone()));
        let Some(picture) = picture else { return Ok(None) };
        picture.await
    }

    pub(super) fn borrow(&self) -> Ref<'_, Option<Run>> {
        self.0.run.borrow()
    }
}
