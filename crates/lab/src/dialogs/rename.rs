//! The dialog that names a server.

use replicarium_engine::sim::ServerId;
use replicarium_session::Session;
use replicarium_table::redesign::Redesign;
use replicarium_table::view::name_form;
use yew::prelude::*;

use crate::act::{Act, RestartAct};
use crate::dialogs::modal::Modal;

pub(crate) fn draw(server: ServerId, session: &Session, act: &Callback<Act>) -> Html {
    let present = session.names().label(server);
    let rename = act.reform(move |name| Act::Restart(RestartAct::Redesigned(Redesign::NameServer(server, name))));
    html! {
        <Modal key="rename" title={format!("Rename {server}")} act={act.clone()}>
            { name_form::draw(&present, rename) }
        </Modal>
    }
}
