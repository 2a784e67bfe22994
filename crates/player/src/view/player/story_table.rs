//! Shows a story in the table if its cluster began there, also after a reader has taken over.

use yew::prelude::*;

use super::{Message, Player};
use crate::board::origin::has_visitors_backup;
use crate::parts::part;
use crate::run::{Run, Table};
use crate::table::{self, Overview};
use crate::view::{board, loading};

type MakeTable = fn(&Run) -> Table;

part!(TABLES: MakeTable in tables = make);

fn make(run: &Run) -> Table {
    Overview::of(run.session()).table
}

impl Player {
    fn wants_story_table(&self, ctx: &Context<Self>, run: &Run) -> bool {
        (ctx.props().options.table || self.suspended.is_some()) && run.table().is_none() && table::has_room(run.view())
    }

    /// Returns whether the table has changed.
    pub(super) fn update_story_table(&mut self, ctx: &Context<Self>, run: &Run) -> bool {
        let table = if self.wants_story_table(ctx, run) { TABLES.get().map(|make| make(run)) } else { None };
        let has_changed = table != self.story_table;
        self.story_table = table;
        has_changed
    }

    /// The table that takes the place of the stage, in free play or in a story.
    pub(super) fn table<'a>(&'a self, run: &'a Run) -> Option<&'a Table> {
        run.table().map(|table| &**table).or(self.story_table.as_ref())
    }

    pub(super) fn has_backup_controls(&self, run: &Run) -> bool {
        run.table().is_some() || (self.story_table.is_some() && has_visitors_backup(run.session()))
    }

    pub(super) fn draw_table(&self, ctx: &Context<Self>, run: &Run) -> Option<Html> {
        let wait = || loading::wait_for(&TABLES, ctx.link().callback(|()| Message::Loaded));
        match self.table(run) {
            Some(table) => Some(board::draw(
                table,
                &self.board,
                &self.request,
                self.has_backup_controls(run).then_some(&self.backup_request),
            )),
            None => self.wants_story_table(ctx, run).then(wait),
        }
    }
}
