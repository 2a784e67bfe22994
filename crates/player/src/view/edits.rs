//! The buttons that change a counter or a set at one site.

use replicarium_engine::replication::{DataType, Edit};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The most items of a set that get a button.
const ITEMS_LIMIT: usize = 12;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub data_type: DataType,
    /// The file's contents at the site.
    pub value: String,
    pub edit: Callback<Edit>,
}

#[function_component]
pub(super) fn Edits(Props { data_type, value, edit }: &Props) -> Html {
    let item = use_node_ref();
    let button = |label: String, change: Edit| {
        let onclick = edit.reform(move |_| change.clone());
        html! { <button data-testid="edit" dir="auto" {onclick}>{ label }</button> }
    };
    if *data_type == DataType::Counter {
        return html! {
            <form method="dialog" class="actions">
                <output data-testid="edit-count"><b>{ format!("Count: {value}") }</b></output>
                { button("Add 1".to_owned(), Edit::Increment(1)) }
                { button("Subtract 1".to_owned(), Edit::Increment(-1)) }
            </form>
        };
    }
    let field = item.clone();
    let onsubmit = edit.reform(move |_: SubmitEvent| {
        Edit::Add(field.cast::<HtmlInputElement>().map_or_default(|field| field.value().trim().to_owned()))
    });
    let removal = |line: &str| button(format!("Remove {line}"), Edit::Remove(line.to_owned()));
    html! {
        <>
            <form method="dialog" class="file-form" {onsubmit}>
                <label>{ "New item" }<input ref={item} required=true maxlength="60" pattern=".*\\S.*" autofocus=true dir="auto" data-testid="edit-item" /></label>
                <button class="next" data-testid="edit-add">{ "Add" }</button>
            </form>
            <form method="dialog" class="actions">{ for value.lines().take(ITEMS_LIMIT).map(removal) }</form>
        </>
    }
}
