//! What becomes of the lab's messages while the course is open.

use replicarium_session::Session;

use super::time_limits::TimeLimits;
use super::{CourseMode, files};
use crate::act::{Act, Dialog, ImportAct, PlaybackAct, RestartAct, Routing, SavedRunsAct};
use crate::course::locks::{exercise_lock, is_command};
use crate::course::opened::Opened;
use crate::effect::Effects;

impl CourseMode {
    pub(crate) fn intercept(&mut self, act: &Act, session: &Session, is_playing: bool, out: &mut Effects) -> Routing {
        let Some(course) = &mut self.state else { return Routing::Pass };
        // The simple view plays its own run, so like the map it ignores the lab's actions.
        let in_lab = if course.simple_run.is_none() { course.opened.as_ref() } else { None };
        match (act, in_lab) {
            (Act::Course(_), _) => return Routing::Pass,
            (Act::Restart(RestartAct::WithSeed(seed)), _) if course.opened.is_some() => course.draw_variant(*seed, out),
            _ if leaves(act) => {
                self.leave(false, session, out);
                return Routing::Pass;
            }
            (_, Some(opened)) => return in_exercise(act, opened, session, is_playing, out),
            (Act::Measure, None) => course.measurements = course.measurements.wrapping_add(1),
            (Act::Import(ImportAct::Drop(list)), None)
                if !course.shows_editor && (course.opened.is_none() || is_one_text(list)) =>
            {
                files::read(None, list.clone(), out);
            }
            (_, None) if is_for_map(act) => return Routing::Pass,
            (_, None) => return Routing::IGNORED,
        }
        Routing::HANDLED
    }
}

fn in_exercise(act: &Act, opened: &Opened, session: &Session, is_playing: bool, out: &mut Effects) -> Routing {
    let limits = TimeLimits::new(opened, session);
    match act {
        Act::Playback(PlaybackAct::TogglePlay | PlaybackAct::Step) if !is_playing && limits.is_at_end() => {
            out.info(opened.pause_reason());
        }
        // A dropped submission is opened even if the exercise forbids writing files.
        Act::Import(ImportAct::Drop(list)) if !opened.exercise.allowed.allows_command("write") && is_one_text(list) => {
            files::read(None, list.clone(), out);
        }
        // Browser navigation also changes the address, which is handled separately.
        Act::SavedRuns(SavedRunsAct::Visit(_)) => return Routing::IGNORED,
        _ => match exercise_lock(opened, act) {
            Some(reason) => out.error(reason),
            None if is_command(act) => return limits.check_command(opened.step, out),
            None => return Routing::Pass,
        },
    }
    Routing::HANDLED
}

/// Whether an action leaves the course.
fn leaves(act: &Act) -> bool {
    matches!(
        act,
        Act::Restart(
            RestartAct::BuiltIn(_) | RestartAct::FromFile(_) | RestartAct::NewCluster(_) | RestartAct::WithSeed(_)
        ) | Act::SavedRuns(SavedRunsAct::Open(_) | SavedRunsAct::Fresh)
    )
}

/// Whether an action applies while the map is shown.
fn is_for_map(act: &Act) -> bool {
    matches!(
        act,
        Act::NextTheme
            | Act::HashChanged
            | Act::Opening(_)
            | Act::Select(None)
            | Act::Open(Dialog::Help)
            | Act::CloseDialog
            | Act::DismissToast
            | Act::Download(_)
            | Act::Announce
            | Act::Import(
                ImportAct::DragOver(_)
                    | ImportAct::ChooseScenario
                    | ImportAct::ScenarioChosen(_)
                    | ImportAct::ScenarioLoaded(..)
            )
            | Act::BadSeed
            | Act::SavedRuns(SavedRunsAct::Failed(_) | SavedRunsAct::Unreadable(..))
    )
}

/// Whether the list is a single TOML file, which may be a submission or a course.
fn is_one_text(list: &[web_sys::File]) -> bool {
    matches!(list, [file] if file.name().to_ascii_lowercase().ends_with(".toml"))
}
