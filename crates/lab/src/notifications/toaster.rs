//! Shows one toast at a time.

use std::rc::Rc;

use replicarium_stage::style::Icon;
use yew::prelude::*;

use crate::act::Act;
use crate::effect::{Effects, Timer, Toast};

#[derive(Default)]
pub(super) struct Toaster {
    toast: Option<Toast>,
}

impl Toaster {
    pub(super) fn show(&mut self, toast: Toast, out: &mut Effects) {
        let duration_ms = match toast.button {
            // Leave time to decide.
            Some(_) => 12_000,
            None if toast.is_error => 9_000,
            None => 5_000,
        };
        out.start_timer(Timer::Toast, duration_ms, Act::DismissToast);
        self.toast = Some(toast);
    }

    pub(super) fn dismiss(&mut self, out: &mut Effects) {
        self.toast = None;
        out.cancel_timer(Timer::Toast);
    }

    pub(super) fn current(&self) -> Option<&Toast> {
        self.toast.as_ref()
    }

    pub(super) fn shows_error(&self) -> bool {
        self.current().is_some_and(|toast| toast.is_error)
    }

    pub(super) fn view(&self, act: &Callback<Act>) -> Html {
        let Some(toast) = &self.toast else { return Html::default() };
        let button = toast.button.as_ref().map(|button| {
            let message = Rc::clone(&button.message);
            html! { <button class="way" data-testid="toast-way" onclick={act.reform(move |_| message())}>{ &button.label }</button> }
        });
        html! {
            <div class={classes!("notice", "toast", toast.is_error.then_some("error"))} role={if toast.is_error { "alert" } else { "status" }} data-testid="toast">
                <span>{ &toast.text }</span>
                if let Some(button) = button { { button } }
                <button class="is-icon is-quiet" aria-label="Dismiss" onclick={act.reform(|_| Act::DismissToast)}>{ Icon::X.draw() }</button>
            </div>
        }
    }
}
