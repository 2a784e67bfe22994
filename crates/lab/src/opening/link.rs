//! Opens the run of a link in the address.

use replicarium_player::view::update::{self, Retry};
use replicarium_session::{Opening, Session};

use crate::act::{Act, BranchAct};
use crate::effect::{Effect, Effects, Trigger};
use crate::route;

/// Follows a fragment that is no address in the course; returns whether to render.
pub(crate) fn follow(fragment: &str, current: &Session, out: &mut Effects) -> bool {
    if route::is_lab(fragment) {
        return true;
    }
    if let Some(error_message) = route::unknown(fragment) {
        update::request(Retry::Link);
        out.error(error_message);
        return true;
    }
    if fragment == current.to_link() {
        return false;
    }
    match Opening::of_link(fragment) {
        Ok(opening) => {
            out.open("the linked run", opening, |opened, out| {
                out.send(Act::Branch(BranchAct::StartLinked(Box::new(opened.session))));
            });
            out.push(Effect::SetTrigger(Trigger::Link));
        }
        Err(error) => {
            update::request(Retry::Link);
            out.error(format!("This link can't be opened: {error}."));
        }
    }
    true
}
