//! The controls of a run that every page has: *Undo* and *Redo* with their keys, *Play*, and the speed.

use replicarium_stage::style::Icon;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// The names of the speeds, from the slowest.
const SPEED_NAMES: [&str; 3] = ["Slow", "Normal", "Fast"];

/// A move through the visitor's actions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UndoStep {
    /// Takes the last action back.
    Undo,
    /// Repeats the action that was last taken back.
    Redo,
}

impl UndoStep {
    /// The step of a key that is pressed with Ctrl, or with Cmd on a Mac.
    #[must_use]
    pub fn from_key(key: &str, has_shift: bool) -> Option<Self> {
        match (key, has_shift) {
            ("z" | "Z", false) => Some(Self::Undo),
            ("z" | "Z", true) | ("y" | "Y", false) => Some(Self::Redo),
            _ => None,
        }
    }

    /// Its button's `aria-keyshortcuts`.
    pub(super) fn shortcut(self) -> &'static str {
        match self {
            Self::Undo => "Control+Z",
            Self::Redo => "Control+Shift+Z",
        }
    }

    /// Its button, which is disabled without `onclick`. It names the `action` that it applies to, if that is known.
    pub fn button(self, action: Option<&str>, onclick: Option<Callback<MouseEvent>>) -> Html {
        let (id, label, icon) = match self {
            Self::Undo => ("undo", "Undo", Icon::Undo),
            Self::Redo => ("redo", "Redo", Icon::Redo),
        };
        let name = action.map(|action| format!("{label}: {action}"));
        let title = format!("{} ({})", name.as_deref().unwrap_or(label), self.shortcut().replace("Control", "Ctrl"));
        html! {
            <button key={id} type="button" class={classes!(id, "is-quiet")} aria-label={name} {title} aria-keyshortcuts={self.shortcut()}
                data-testid={id} disabled={onclick.is_none()} {onclick}>{ icon.draw() }<span>{ label }</span></button>
        }
    }
}

/// What a press on the play button does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlayAction {
    /// Lets time pass.
    Play,
    /// Stops it.
    Pause,
    /// Plays a finished run from its start.
    Replay,
}

impl PlayAction {
    /// The action for a run that has not finished.
    #[must_use]
    pub fn toggle(is_playing: bool) -> Self {
        if is_playing { Self::Pause } else { Self::Play }
    }

    fn label(self) -> &'static str {
        match self {
            Self::Play => "Play",
            Self::Pause => "Pause",
            Self::Replay => "Replay",
        }
    }

    /// The button, with this test ID.
    pub fn button(self, id: &'static str, is_quiet: bool, onclick: Callback<MouseEvent>) -> Html {
        let is_playing = self == Self::Pause;
        let icon = if is_playing { Icon::Pause } else { Icon::Play };
        html! {
            <button key={id} type="button" class={classes!("play", is_quiet.then_some("is-quiet"))} data-testid={id}
                data-playing={is_playing.to_string()} {onclick}>{ icon.draw() }<span>{ self.label() }</span></button>
        }
    }
}

/// The list of speeds. Each is a number that only the caller knows.
pub struct Speeds {
    /// The speeds *Slow*, *Normal* and *Fast*.
    pub named: [usize; 3],
    /// The labels of all speeds as multiples of real time, if the clock runs at a steady rate.
    pub exact: Vec<String>,
    /// The present speed.
    pub chosen: usize,
}

impl Speeds {
    /// A speed that has a name is shown by that name.
    pub fn draw(&self, choose: &Callback<usize>) -> Html {
        let chosen = self.chosen;
        let onchange = choose.reform(move |event: Event| {
            event.target_unchecked_into::<HtmlSelectElement>().value().parse().unwrap_or(chosen)
        });
        let option = |speed: usize, label: &str, selected: bool| {
            html! { <option value={speed.to_string()} {selected}>{ label.to_owned() }</option> }
        };
        let named =
            self.named.into_iter().zip(SPEED_NAMES).map(|(speed, name)| option(speed, name, speed == self.chosen));
        let is_named = self.named.contains(&self.chosen);
        let exact =
            self.exact.iter().enumerate().map(|(speed, label)| option(speed, label, speed == self.chosen && !is_named));
        html! {
            <select key="speed" class="speed is-quiet" aria-label="Speed" title="Speed" data-testid="speed" {onchange}>
                { for named }
                if !self.exact.is_empty() { <optgroup label="Of real time">{ for exact }</optgroup> }
            </select>
        }
    }
}
