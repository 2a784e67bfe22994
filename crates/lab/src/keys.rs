//! Keyboard shortcuts: maps a key and the current focus to an action.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::View;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_player::view::share::Page;

use crate::act::compare::Move;
use crate::act::spacetime::SpaceTimeAct;
use crate::act::{Act, Dialog, Draft, ImportAct, PlaybackAct, PolicyAct, ServerAction};

/// Where the focus is when a key is pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Focus {
    /// In a text field.
    Text,
    /// On a drop-down list.
    List,
    /// On the slider of the track.
    Slider,
    /// On a tab.
    Tab,
    /// On a button, a link or a checkbox.
    Button,
    /// On a server of the stage.
    Server(ServerId),
    /// Anywhere else.
    Page,
}

impl Focus {
    /// Whether the focused element handles a key itself, so that it is not a shortcut.
    fn handles(self, key: &str) -> bool {
        let moves = matches!(
            key,
            "ArrowLeft" | "ArrowRight" | "ArrowUp" | "ArrowDown" | "Home" | "End" | "PageUp" | "PageDown"
        );
        let presses = matches!(key, " " | "Enter");
        match self {
            Self::Text => true,
            Self::List | Self::Tab => moves || presses,
            Self::Slider => moves,
            Self::Button | Self::Server(_) => presses,
            Self::Page => false,
        }
    }
}

/// The list for the help dialog.
pub(crate) fn help(view: Option<&View>) -> impl Iterator<Item = (&'static str, &'static str)> {
    let is_appointed =
        view.map_or(Some(true), |view| view.policy.description().roles().map(|roles| roles.is_appointed));
    let has_coordinator = view.is_none_or(|view| !view.coordinator.nodes.is_empty());
    HELP.into_iter().map(move |(key, meaning)| match (key, is_appointed) {
        ("P", None) => (key, "Partition the network"),
        ("P", Some(false)) => (key, "Partition the network (on a server: transfer the leadership to it)"),
        ("Enter", _) if !has_coordinator => (key, "On a server, link, zone or client: open its menu"),
        _ => (key, meaning),
    })
}

const HELP: [(&str, &str); 25] = [
    ("Space", "Play or pause"),
    ("→ or .", "Step to the next event of the kind selected beside the step button"),
    ("←", "Step back to the previous event"),
    ("Home", "Back to the start"),
    ("+ and −", "Speed up or slow down"),
    ("Ctrl+Z", "Undo your last action (add Shift to redo)"),
    ("V", "Switch to the space-time diagram and back"),
    ("W", "Write a file, or call the service if there are no files"),
    ("A", "Add a server"),
    ("P", "Partition the network (on a server: promote it)"),
    ("H", "Restore the links"),
    ("E", "Change the protocol and its settings"),
    ("C", "Chaos and workload (on a server: crash it)"),
    ("O", "Open a scenario file"),
    ("S", "Share the run, or save a picture or its data"),
    ("M", "Compare two runs, or close the comparison"),
    ("N", "In a comparison: go to the next difference (add Shift for the previous one)"),
    (":", "Type a command or change a setting"),
    ("Enter", "On a server, link, zone, client or coordinator: open its menu"),
    ("K", "On a server: kill it (its disk is lost)"),
    ("C", "On a server: crash it (its disk is kept)"),
    ("R", "On a server: restart it"),
    ("Z", "On a server: pause or resume it"),
    ("X", "On a server: wipe its disk while it keeps running"),
    ("Del", "On a server: remove it gracefully"),
];

/// The key that a menu shows beside an action.
pub(crate) fn server_action_key(action: ServerAction) -> &'static str {
    match action {
        ServerAction::Kill => "K",
        ServerAction::Crash => "C",
        ServerAction::Restart => "R",
        ServerAction::Pause | ServerAction::Resume => "Z",
        ServerAction::Wipe => "X",
        ServerAction::Promote => "P",
        ServerAction::Remove => "Del",
        ServerAction::RestoreLinks => "H",
        ServerAction::CutOff => "",
    }
}

/// The action for a key pressed with Ctrl, or Cmd on a Mac. All other combinations are left to the browser.
pub(crate) fn interpret_with_control(key: &str, shift: bool, focus: Focus) -> Option<Act> {
    if focus == Focus::Text {
        return None;
    }
    UndoStep::from_key(key, shift).map(|step| Act::Branch(step.into()))
}

/// The action for a key, if any. Keys with Ctrl, Alt or Meta never get here.
pub(crate) fn interpret(key: &str, focus: Focus) -> Option<Act> {
    if focus.handles(key) {
        return None;
    }
    if let Focus::Server(server) = focus {
        let act = match key {
            "k" | "K" => Some(ServerAction::Kill),
            "c" | "C" => Some(ServerAction::Crash),
            "r" | "R" => Some(ServerAction::Restart),
            "z" | "Z" => Some(ServerAction::Pause),
            "x" | "X" => Some(ServerAction::Wipe),
            "p" | "P" => Some(ServerAction::Promote),
            "Delete" => Some(ServerAction::Remove),
            _ => None,
        };
        if let Some(act) = act {
            return Some(Act::OnServer(server, act));
        }
    }
    match key {
        " " => Some(Act::Playback(PlaybackAct::TogglePlay)),
        "ArrowRight" | "." => Some(Act::Playback(PlaybackAct::Step)),
        "ArrowLeft" => Some(Act::Playback(PlaybackAct::StepBack)),
        "Home" => Some(Act::Playback(PlaybackAct::ToStart)),
        "+" | "=" => Some(Act::Playback(PlaybackAct::Faster)),
        "-" | "−" => Some(Act::Playback(PlaybackAct::Slower)),
        "v" | "V" => Some(Act::SpaceTime(SpaceTimeAct::ToggleView)),
        "w" | "W" => Some(Act::Open(Dialog::Write(Draft::default()))),
        "a" | "A" => Some(Act::Apply(replicarium_engine::world::Command::AddServer { zone: None })),
        "p" | "P" => Some(Act::Open(Dialog::Partition)),
        "h" | "H" => Some(Act::Apply(replicarium_engine::world::Command::HealAll)),
        "e" | "E" => Some(Act::Policy(PolicyAct::Open)),
        "c" | "C" => Some(Act::Policy(PolicyAct::ToggleChaos)),
        "o" | "O" => Some(Act::Import(ImportAct::ChooseScenario)),
        "s" | "S" => Some(Act::Share(Page::Share)),
        "m" | "M" => Some(Act::Compare(Move::Open)),
        "n" => Some(Act::Compare(Move::NextDifference)),
        "N" => Some(Act::Compare(Move::PreviousDifference)),
        ":" => Some(Act::Open(Dialog::Command)),
        "?" => Some(Act::Open(Dialog::Help)),
        "Escape" => Some(Act::Select(None)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::act::BranchAct;

    #[test]
    fn a_focused_control_handles_its_own_keys() {
        assert!(interpret("w", Focus::Text).is_none());
        assert!(interpret_with_control("z", false, Focus::Text).is_none());
        assert!(interpret(" ", Focus::Button).is_none());
        assert!(interpret("ArrowRight", Focus::Slider).is_none());
        assert!(interpret("Home", Focus::Tab).is_none());
        assert!(interpret("ArrowDown", Focus::List).is_none());
        assert!(matches!(interpret(" ", Focus::Page), Some(Act::Playback(PlaybackAct::TogglePlay))));
    }

    #[test]
    fn shortcuts_work_outside_text_fields() {
        for focus in [Focus::List, Focus::Slider, Focus::Tab, Focus::Button, Focus::Server(ServerId(1)), Focus::Page] {
            assert!(matches!(interpret("w", focus), Some(Act::Open(_))), "{focus:?}");
            assert!(matches!(interpret(".", focus), Some(Act::Playback(PlaybackAct::Step))), "{focus:?}");
            assert!(
                matches!(interpret_with_control("z", false, focus), Some(Act::Branch(BranchAct::Undo))),
                "{focus:?}"
            );
            assert!(
                matches!(interpret_with_control("Z", true, focus), Some(Act::Branch(BranchAct::Redo))),
                "{focus:?}"
            );
        }
        assert!(interpret_with_control("w", false, Focus::Page).is_none());
    }

    #[test]
    fn k_kills_the_focused_server_only() {
        assert!(matches!(
            interpret("k", Focus::Server(ServerId(2))),
            Some(Act::OnServer(ServerId(2), ServerAction::Kill))
        ));
        assert!(interpret("k", Focus::Page).is_none());
    }
}
