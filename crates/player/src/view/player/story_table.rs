//! Shows the steps of a story in the table, as their author saw them.

use yew::prelude::*;

use super::{Message, Player};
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
        ctx.props().options.table && self.story().is_some() && table::suits_story(run.session(), run.view())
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

    pub(super) fn draw_table(&self, ctx: &Context<Self>, run: &Run) -> Option<Html> {
        let wait = || loading::wait_for(&TABLES, ctx.link().callback(|()| Message::Loaded));
        match self.table(run) {
            Some(table) => Some(board::draw(table, &self.board, &self.request)),
            None => self.wants_story_table(ctx, run).then(wait),
        }
    }
}
