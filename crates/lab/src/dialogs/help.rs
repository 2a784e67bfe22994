//! The help dialog.

use replicarium_engine::world::View;
use yew::prelude::*;

use super::modal::Modal;
use crate::act::Act;
use crate::keys;

/// An introduction and the list of shortcuts. Given a view, it mentions only what that cluster has.
pub(crate) fn draw(view: Option<&View>, act: &Callback<Act>) -> Html {
    html! {
        <Modal key="help" title="Replicarium" wide=true act={act.clone()}>
            <p>{ "A terrarium for replicas. Write files to a small cluster, break it the way real clusters break, and see which copies survive and why. Click a server or a link to act on it. Everything also works with the keyboard." }</p>
            <dl class="keys">
                { for keys::help(view).map(|(key, meaning)| html! {
                    <div key={meaning}><dt><kbd>{ key }</kbd></dt><dd>{ meaning }</dd></div>
                }) }
            </dl>
        </Modal>
    }
}
