//! The search for a schedule that breaks the design.

use replicarium_player::view::search::{SearchPanel, Searched, TITLE};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::{Act, RestartAct};

pub(crate) fn draw(searched: &Searched, act: &Callback<Act>) -> Html {
    html! {
        <Modal key="search" title={TITLE} act={act.clone()} wide=true>
            <SearchPanel searched={searched.clone()} watch={act.reform(|scenario| Act::Restart(RestartAct::Failure(scenario)))} fix={act.reform(|settings| Act::Restart(RestartAct::WithRemedy(settings)))} />
        </Modal>
    }
}
