//! The messages of free play.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_table::origin::website_guide;

use super::context::Context;
use super::dialog::{Dialog, Sheet};
use super::effect::Effect;
use super::message::{Control, FreePlayMessage, RunMessage};
use super::response::{Outcome, Response};
use super::task::Task;
use crate::action::Action;
use crate::free_play::FreePlay;
use crate::free_play::guide::Topic;
use crate::free_play::step::{Step, TableStep};
use crate::source::{self, Source};

/// The answer to a control that only an earlier picture had.
pub(super) const OUTDATED: &str = "The cluster has just changed, so nothing was done. Look again, and choose anew.";

const SHORTENED: &str =
    "The run had grown long, so the page forgot the earlier visitors. Your design and files are the same.";

/// The buttons beside the caption of an attack.
pub(crate) fn attack_controls(free_play: &FreePlay) -> Vec<Control> {
    let mut controls = Vec::new();
    if free_play.attack_report().is_some() {
        controls.push(Control::new("attack-details", "Details", FreePlayMessage::ShowReport));
    }
    if free_play.shows_attack() && !is_offered(free_play, &Step::EndAttack) {
        controls.push(Control::new("attack-end", "Close", FreePlayMessage::EndAttack));
    }
    controls
}

pub(super) fn update(free_play: &mut FreePlay, message: FreePlayMessage) -> Outcome {
    match message {
        FreePlayMessage::Follow(step) => return follow(free_play, step),
        FreePlayMessage::Advance => {
            return match free_play.advance() {
                Some(Step::Table(TableStep::Give(command))) => act(free_play, Action::Give(command)),
                Some(step) => follow(free_play, step),
                None => Ok(Response::Nothing),
            };
        }
        FreePlayMessage::ShowSteps => {
            return Ok(Response::Show(Dialog::Sheet(Sheet::Steps(free_play.picture().shown_topic))));
        }
        FreePlayMessage::OpenStep(topic) => return free_play.open_step(topic).map(|()| Response::Acted),
        FreePlayMessage::CompareAcks => {
            free_play.end_attack();
            free_play.seek_share(1.0);
            return Ok(Response::Start(Task::CompareAcks));
        }
        FreePlayMessage::SkipGuide => free_play.skip_guide(),
        FreePlayMessage::Hint => free_play.give_hint(),
        FreePlayMessage::EndAttack => free_play.end_attack(),
        FreePlayMessage::ShowReport => {
            if let Some(report) = free_play.attack_report() {
                return Ok(Response::Show(Dialog::Report(Box::new(report.clone()))));
            }
        }
    }
    Ok(Response::Nothing)
}

pub(super) fn update_run(free_play: &mut FreePlay, message: RunMessage, context: &mut Context) -> Outcome {
    match message {
        RunMessage::Frame(frame_ms) => {
            let was_waiting = free_play.awaits_verdicts();
            let frame_at_speed_ms = frame_ms * context.playback.speed_factor();
            let has_changed = pausing_if_fleeting(free_play, context, |free_play| free_play.tick(frame_at_speed_ms));
            if free_play.awaits_verdicts() && !was_waiting {
                context.effects.push(Effect::NextSlice);
            }
            if free_play.shorten_if_long() {
                context.show_notice(SHORTENED.to_owned());
                context.effects.push(Effect::Draw);
            }
            let has_ended = free_play.is_over() && !free_play.is_streaming();
            if has_changed || has_ended {
                context.effects.push(Effect::Draw);
            }
            if free_play.is_streaming() {
                context.pause_if_idle(frame_ms);
            }
        }
        RunMessage::Play(is_playing) => {
            if is_playing && free_play.is_over() && !free_play.is_streaming() {
                free_play.rewind();
            }
            context.playback.set_playing(is_playing);
        }
        RunMessage::Seek(share) => {
            context.playback.is_playing = false;
            free_play.seek_share(share);
        }
        RunMessage::CatchUp => free_play.catch_up(),
        RunMessage::Captioned(to) => free_play.pass_caption(to),
        RunMessage::Act(action) => return act(free_play, action),
        RunMessage::Uploaded(upload) => return act(free_play, Action::Store(upload.name, upload.content)),
        // The visitor can't see the action that it would take back.
        RunMessage::Undo if free_play.session().is_followed_by_commands() => {
            free_play.seek_share(1.0);
            context.show_notice("The replay has ended. Press Undo again to take back your last action.".to_owned());
        }
        RunMessage::Undo => free_play.undo(None)?,
        RunMessage::Redo => free_play.redo()?,
        RunMessage::Replay if let Some(guide) = website_guide(free_play.session()) => {
            return Ok(Response::Rerun(source::website(guide)?));
        }
        RunMessage::Replay => return Ok(Response::Rerun(Source::from_scenario(Arc::new(Scenario::free_play())))),
    }
    Ok(Response::Nothing)
}

/// Pauses if a change brings advice that holds only for a moment.
pub(super) fn pausing_if_fleeting<T>(
    free_play: &mut FreePlay,
    context: &mut Context,
    change: impl FnOnce(&mut FreePlay) -> T,
) -> T {
    let was_fleeting = free_play.picture().advice.is_fleeting;
    let result = change(free_play);
    if free_play.picture().advice.is_fleeting && !was_fleeting {
        context.playback.is_playing = false;
    }
    result
}

fn act(free_play: &mut FreePlay, action: Action) -> Outcome {
    // If the action is refused, the picture shows why.
    free_play.catch_up();
    free_play.act(action)?;
    Ok(Response::Acted)
}

fn is_offered(free_play: &FreePlay, step: &Step) -> bool {
    free_play.picture().advice.offer.as_ref().is_some_and(|offer| offer.step == *step)
}

fn follow(free_play: &mut FreePlay, step: Step) -> Outcome {
    free_play.catch_up();
    if !is_offered(free_play, &step) {
        return Err(OUTDATED.to_owned());
    }
    match step {
        Step::Table(TableStep::Give(command)) => act(free_play, Action::Give(command)),
        Step::Table(TableStep::GiveAll(commands)) => free_play.give_all(commands).map(|()| Response::Acted),
        Step::WriteTwice(file) => free_play.write_twice(&file).map(|()| Response::Acted),
        Step::Table(TableStep::Rescue(rescue)) => free_play.undo(Some(rescue)).map(|()| Response::Nothing),
        Step::Scene(scene) => free_play.play_scene(scene).map(|()| Response::Acted),
        Step::KillEach => {
            // Copies and instances may still be starting.
            free_play.seek_share(1.0);
            if is_offered(free_play, &step) {
                free_play.begin_kill_test();
            }
            Ok(Response::Acted)
        }
        Step::Table(TableStep::BackToNow) => {
            free_play.seek_share(1.0);
            Ok(Response::Nothing)
        }
        Step::Table(TableStep::Redesign(redesign)) => Ok(Response::Start(Task::Redesign(redesign))),
        Step::Table(TableStep::BackUp) => Ok(Response::Start(Task::BackUp)),
        Step::Table(TableStep::Restore(file)) => Ok(Response::Start(Task::Restore(Some(file)))),
        Step::TryPairs => {
            // Copies may still be made or dropped, and then the advice may be another.
            free_play.seek_share(1.0);
            Ok(if is_offered(free_play, &step) { Response::Start(Task::TryPairs) } else { Response::Nothing })
        }
        Step::Attack(kills) => {
            free_play.begin_attack(kills);
            Ok(Response::Acted)
        }
        Step::Fix => free_play.fix_attack().map(|()| Response::Acted),
        Step::EndAttack => {
            free_play.end_attack();
            Ok(Response::Nothing)
        }
        Step::Recap => {
            let sheet = match free_play.picture().topic {
                Topic::Website(step) => Sheet::WebsiteRecap(step.guide()),
                _ => Sheet::Recap,
            };
            free_play.skip_guide();
            Ok(Response::Show(Dialog::Sheet(sheet)))
        }
    }
}
