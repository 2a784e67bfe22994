//! The dialogs in which a visitor captions, previews and shares a run. The front page and the lab both use them.

mod consent;
mod editor;
mod links;
mod others;
mod output;
mod props;
mod storage;

use yew::prelude::*;

use self::consent::{Choice, Consent};
pub(super) use self::links::site;
pub use self::props::{Host, Page, Props, RunSnapshot, SharedComparison};
pub(super) use self::storage::has_draft;
pub use self::storage::{carry_captions, edited_captions, keep_undone};
use super::copy_field::Field;
pub use crate::demo::captions::TimedCaption;

/// The content of a dialog.
pub fn draw(props: Props) -> Html {
    let key = props.page.title();
    let content = match props.page {
        _ if props.host == Host::Exercise => links::for_run(&props, Html::default(), Callback::noop()),
        Page::Caption | Page::Steps => html! { <editor::Editor {key} ..props /> },
        Page::Preview | Page::Share | Page::Handout => html! { <output::Output {key} ..props /> },
    };
    html! { <div class="sharing">{ content }</div> }
}

/// The content of the Share dialog for two runs side by side.
pub fn comparison(SharedComparison { files, fragment }: SharedComparison) -> Html {
    let draw = move |Choice { withheld, checkboxes }| {
        html! {
            <div class="sharing">
                <Field id="link" label="A link to this comparison" text={site().lab_link(&fragment.emit(withheld))} />
                <>{ checkboxes }</>
                if links::is_local() {
                    <p class="share-note">{ "This site runs on your computer, so this address works only here." }</p>
                }
            </div>
        }
    };
    html! { <Consent {files} draw={Callback::from(draw)} /> }
}
