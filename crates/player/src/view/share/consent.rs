//! The checkboxes with which the user lets private files into a link or a file.

use replicarium_stage::words::short_name;
use yew::prelude::*;

use crate::privacy::{PrivateFile, Reason};

/// What the user has chosen so far.
pub(super) struct Choice {
    pub(super) withheld: Vec<PrivateFile>,
    pub(super) checkboxes: Html,
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) files: Vec<PrivateFile>,
    /// Draws the links, with the checkboxes among them.
    pub(super) draw: Callback<Choice, Html>,
    /// Gets the included files, at first and after each change.
    #[prop_or_default]
    pub(super) on_include: Callback<Vec<PrivateFile>>,
}

/// Every file is withheld again when the dialog opens.
#[component]
pub(super) fn Consent(Props { files, draw, on_include }: &Props) -> Html {
    let included = use_state(Vec::<PrivateFile>::new);
    let on_include = on_include.clone();
    use_effect_with(included.to_vec(), move |included| on_include.emit(included.clone()));
    let checkbox = |file: &PrivateFile| {
        let checked = included.contains(file);
        let mut toggled = included.to_vec();
        if checked {
            toggled.retain(|other| other != file);
        } else {
            toggled.push(file.clone());
        }
        let setter = included.setter();
        let name = short_name(&file.name);
        let label = match file.reason {
            Reason::FromDisk => format!("Include {name} from your computer"),
            Reason::Deleted => format!("Include the deleted {name}"),
        };
        html! {
            <label class="demo-switch">
                <input type="checkbox" {checked} data-testid="share-include" onchange={move |_| setter.set(toggled.clone())} />
                <span>{ label }</span>
            </label>
        }
    };
    let checkboxes = html! {
        if !files.is_empty() {
            <div class="share-private" role="group" aria-label="Private files">
                <p class="share-note">{ "Your readers can read the files that you include, and get filler in place of the others." }</p>
                { files.iter().map(checkbox).collect::<Html>() }
            </div>
        }
    };
    let withheld = files.iter().filter(|file| !included.contains(file)).cloned().collect();
    draw.emit(Choice { withheld, checkboxes })
}
