//! A box with a custom property. A content security policy may forbid the `style` attribute.

use replicarium_stage::view::placed;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub class: Classes,
    pub test_id: &'static str,
    pub property: &'static str,
    pub value: String,
    pub children: Html,
}

pub(super) struct Styled(NodeRef);

impl Component for Styled {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self(NodeRef::default())
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { class, test_id, children, .. } = ctx.props();
        html! { <div ref={&self.0} class={class.clone()} data-testid={*test_id}>{ children.clone() }</div> }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if let Some(element) = self.0.cast() {
            placed::set(&element, ctx.props().property, &ctx.props().value);
        }
    }
}
