//! On a phone the tools that a challenge locks take no room until someone asks for them.

use yew::prelude::*;

/// A button that shows which tools are locked, and why.
#[component]
pub(crate) fn Locked() -> Html {
    let is_open = use_state(|| false);
    let onclick = {
        let is_open = is_open.clone();
        Callback::from(move |_: MouseEvent| is_open.set(!*is_open))
    };
    html! {
        <button class="locked-open small-screen" aria-expanded={is_open.to_string()} aria-label="Show what is locked" title="Show what is locked"
            data-testid="locked-open" {onclick}>
            <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M5 7V5a3 3 0 0 1 6 0v2" /><rect x="3.5" y="7" width="9" height="6.5" rx="1.5" /></svg>
        </button>
    }
}
