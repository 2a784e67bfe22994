//! The ledger's links to the durability calculator, one for each way in which a file is stored.

use std::collections::BTreeSet;

use replicarium_durability::Design;
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{CopyCount, View};
use replicarium_session::Session;
use yew::prelude::*;

#[derive(Clone, PartialEq)]
pub(crate) struct Designs(BTreeSet<Design>);

impl Designs {
    pub(crate) fn new(session: &Session, view: &View) -> Self {
        let existing = view.ledger.rows.iter().filter(|row| !row.is_deletion);
        Self(existing.filter_map(|row| design(row, session, view)).collect())
    }

    pub(super) fn draw(&self) -> Option<Html> {
        let link = |design: &Design| {
            let name = design.to_string();
            let inputs = form_urlencoded::Serializer::new(String::new()).append_pair("redundancy", &name).finish();
            html! { <a href={format!("nines/index.html#{inputs}")} target="_blank" rel="noopener">{ name }</a> }
        };
        (!self.0.is_empty()).then(|| {
            html! {
                <p key="nines" class="nines-links" data-testid="nines-links">
                    <span>{ "How many nines?" }</span><>{ for self.0.iter().map(link) }</>
                </p>
            }
        })
    }
}

/// The copies or shards that a file should have, unless the calculator can't take that many.
fn design(row: &LedgerRow, session: &Session, view: &View) -> Option<Design> {
    let file = session.describe(row.file)?;
    let width = match file.wanted {
        Some(CopyCount::Exactly(count)) => view.servers.len().min(count.into()),
        Some(CopyCount::EveryServer) | None => row.copies.len(),
    };
    let data = file.protocol.holders_needed();
    let design = Design::coded(data.try_into().ok()?, width.checked_sub(data)?.try_into().ok()?);
    design.is_supported().then_some(design)
}

#[cfg(test)]
mod tests {
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    fn names(session: &Session) -> Vec<String> {
        Designs::new(session, &session.view()).0.iter().map(Design::to_string).collect()
    }

    #[test]
    fn the_links_follow_the_copies_and_shards_of_the_run() {
        let run = |slug| Session::new(Scenario::by_slug(slug).unwrap(), 1);
        assert_eq!(names(&run("erasure-any-two")), ["4 + 2"]);
        let mut session = run("at-work");
        assert_eq!(names(&session), ["1 copy", "3 copies"]);
        let file = "draft.txt".to_owned();
        session.apply(Command::SetCopies { file, copies: CopyCount::Exactly(2), server: None }).unwrap();
        assert_eq!(names(&session), ["2 copies", "3 copies"]);
    }
}
