//! The lab's frame around the share dialogs of the player.

use replicarium_player::view::share::{self, Host, Page, RunSnapshot, SharedComparison};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::{Act, PlaybackAct};

pub(crate) fn draw(page: Page, host: Host, run: &RunSnapshot, exports: Html, act: &Callback<Act>) -> Html {
    let props = share::Props {
        page,
        host,
        run: run.clone(),
        open: act.reform(Act::Share),
        close: act.reform(|()| Act::CloseDialog),
        advance: act.reform(|to| Act::Playback(PlaybackAct::ShowStep(to))),
        exports,
        page_handout: None,
    };
    html! { <Modal key={page.title()} title={page.title()} wide=true act={act.clone()}>{ share::draw(props) }</Modal> }
}

pub(crate) fn comparison(shared: &SharedComparison, act: &Callback<Act>) -> Html {
    html! { <Modal key="comparison" title={Page::Share.title()} wide=true act={act.clone()}>{ share::comparison(shared.clone()) }</Modal> }
}
