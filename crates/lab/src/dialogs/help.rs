//! The help dialog.

use replicarium_engine::world::View;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::modal::Modal;
use crate::act::Act;
use crate::browser::shortcuts;
use crate::keys;

/// An introduction and the list of shortcuts. Given a view, it mentions only what that cluster has.
pub(crate) fn draw(view: Option<&View>, act: &Callback<Act>) -> Html {
    let onclick = |event: MouseEvent| shortcuts::turn(event.target_unchecked_into::<HtmlInputElement>().checked());
    html! {
        <Modal key="help" title="Replicarium" wide=true act={act.clone()}>
            <p>{ "A terrarium for replicas. Write files to a small cluster, break it the way real clusters break, and see which copies survive and why. Click a server or a link to act on it. Everything also works with the keyboard." }</p>
            <p>
                <label>
                    <input type="checkbox" checked={shortcuts::are_on()} data-testid="character-shortcuts" {onclick} />
                    { " Use single letters and signs as shortcuts" }
                </label>
            </p>
            <dl class="keys">
                { for keys::help(view).map(|(key, meaning)| html! {
                    <div key={meaning}><dt><kbd>{ key }</kbd></dt><dd>{ meaning }</dd></div>
                }) }
            </dl>
        </Modal>
    }
}
