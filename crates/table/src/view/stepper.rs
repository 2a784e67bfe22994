//! A number with buttons for less and more.

use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::Request;

pub(super) struct Stepper<'a> {
    /// What is counted, as in "copies of notes.txt".
    pub(super) subject: String,
    /// The end of the buttons' test ids.
    pub(super) id: &'a str,
    pub(super) value: String,
    /// At a limit, a button only explains it.
    pub(super) fewer: Request,
    pub(super) more: Request,
}

impl Stepper<'_> {
    /// In the grid, the arrow keys reach it instead of Tab.
    pub(super) fn draw_in_grid(&self, request: Option<&Callback<Request>>) -> Html {
        html! {
            <div class="table-count" role="gridcell" tabindex={request.is_none().then_some("-1")}>
                { self.parts(request, format!("wanted-{}", self.id), Some("-1")) }
            </div>
        }
    }

    pub(super) fn draw(&self, request: &Callback<Request>, value_id: &str) -> Html {
        html! { <div class="table-count">{ self.parts(Some(request), value_id.to_owned(), None) }</div> }
    }

    fn parts(&self, request: Option<&Callback<Request>>, value_id: String, tabindex: Option<&'static str>) -> Html {
        let button = |icon: Icon, verb: &str, asked: &Request| {
            let class = matches!(asked, Request::Explain(_)).then_some("at-limit");
            let asked = asked.clone();
            let onclick = request?.reform(move |_| asked.clone());
            Some(html! {
                <button type="button" {tabindex} {class} aria-label={format!("{verb} {}", self.subject)} aria-description={format!("now {}", self.value)}
                    data-testid={format!("{verb}-{}", self.id)} {onclick}>{ icon.draw() }</button>
            })
        };
        html! {
            <>
                { button(Icon::Minus, "fewer", &self.fewer) }
                <b data-testid={value_id}>{ self.value.clone() }</b>
                { button(Icon::Plus, "more", &self.more) }
            </>
        }
    }
}
