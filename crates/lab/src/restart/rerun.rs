//! Restarts with other settings, but the same seed, plan and user commands.

use std::sync::Arc;

use replicarium_engine::replication::counted;
use replicarium_engine::text::listed;
use replicarium_engine::world::CopyCount;
use replicarium_scenario::{Override, Scenario};
use replicarium_session::analysis::Fix;
use replicarium_session::{Opened, Opening, Session};
use replicarium_table::redesign::{Redesign, resume};

use crate::act::{Act, BranchAct, RestartAct};
use crate::course::locks::Locks;
use crate::effect::{Effect, Effects};
use crate::policy::fit::{Fitted, fit};
use crate::policy::replay::commands_to_replay;
use crate::policy::rows;
use crate::{copies, labels};

pub(super) fn with_policy(
    changes: &[(String, String)],
    then: Option<Box<Act>>,
    session: &Session,
    locks: &Locks,
    out: &mut Effects,
) {
    let may_set = |key: &str| locks.allowed().is_none_or(|allowed| allowed.allows_setting(key));
    let Fitted { scenario, added_servers, .. } = match fit(session.scenario(), changes, &may_set) {
        Ok(fitted) => fitted,
        Err(conflict) => return out.error(conflict),
    };
    let mut description: Vec<String> = changes.iter().map(|(key, value)| in_words(&scenario, key, value)).collect();
    if added_servers > 0 {
        description.push(counted(added_servers as u64, "more server"));
    }
    let scenario = Arc::new(scenario);
    // Switching the protocol can move other settings, which an exercise may have locked.
    if let Some(reason) = locks.on(&Act::Restart(RestartAct::WithSetting(Arc::clone(&scenario), String::new()))) {
        return out.error(reason);
    }
    let opening = Opening::like(&scenario, session.seed(), commands_to_replay(session, session.commands(), changes));
    let description = description.join(" and ");
    out.open(&format!("the scenario with {description}"), opening, move |opened, out| {
        out.push(Effect::HidePolicyEditor);
        let yours = replayed_actions(&opened);
        let message = format!("Restarted the run with {description} and the same seed.{yours}");
        out.push(Effect::StartRerun { session: Box::new(resume(opened.session)), message });
        if let Some(then) = then {
            out.send(*then);
        }
    });
}

/// What has become of the user's actions, as sentences that follow another.
fn replayed_actions(opened: &Opened) -> String {
    let has_fault = opened.session.commands().iter().any(|timed| timed.command.is_fault());
    let last = if has_fault { "fault" } else { "action" };
    let place = if opened.given > 0 { format!(" It resumes just before your last {last}.") } else { String::new() };
    match opened.refused {
        0 => place,
        refused => format!("{place} {refused} of your {} actions can't be replayed.", opened.given + refused),
    }
}

pub(super) fn redesigned(redesign: Redesign, session: &Session, out: &mut Effects) {
    let opening = match redesign.opening(session) {
        Ok(opening) => opening,
        Err(sentence) => return out.error(sentence),
    };
    let clock = session.now().since(session.start());
    out.open("the new design", opening, move |opened, out| match redesign.resumed(opened, clock) {
        Ok(session) => {
            out.push(Effect::HideDialog);
            out.start(session);
        }
        Err(sentence) => out.error(sentence),
    });
}

/// A change in the words of the editor, as in "“Replication protocol” set to Raft".
fn in_words(changed: &Scenario, key: &str, value: &str) -> String {
    let mut all = rows::sections(&changed.settings, changed).into_iter().flat_map(|section| section.settings);
    match all.find(|setting| setting.key == key && !key.contains('[')) {
        Some(setting) => format!("“{}” set to {}", setting.label, setting.shown()),
        None => labels::setting(changed, &Override { key: key.to_owned(), value: value.to_owned() }),
    }
}

pub(super) fn with_fix(fix: &Fix, session: &Session, out: &mut Effects) {
    let Some(scenario) = fix.applied_to(session.scenario()) else { return };
    let opening = Opening::like(&scenario, session.seed(), fix.translate(&session.commands_since_entry()));
    let title = fix.title();
    let clauses = listed(&fix.clauses());
    out.open("the scenario with the fix", opening, move |opened, out| {
        out.push(Effect::HideDialog);
        out.push(Effect::ForgetWhy);
        let missing = match opened.needless + opened.refused {
            0 => String::new(),
            1 => " One of your actions no longer applies.".to_owned(),
            skipped => format!(" {skipped} of your actions no longer apply."),
        };
        out.send(Act::Branch(BranchAct::StartNamed(Box::new(resume(opened.session)), title)));
        // The button that had the focus is about to disappear, because the file is no longer lost.
        out.focus("[data-testid=play]");
        out.info(format!("Restarted the scenario with this fix: {clauses}.{missing}"));
    });
}

pub(super) fn with_copies(file: &str, copies: CopyCount, session: &Session, out: &mut Effects) {
    let Some(opening) = copies::rerun::with_copies(session, file, copies) else { return };
    let change = format!("{copies} for {file}");
    out.open(&format!("the scenario with {change}"), opening, move |opened, out| {
        let actions = replayed_actions(&opened);
        out.start(resume(opened.session));
        out.info(format!("Restarted the run with {change}.{actions}"));
    });
}
