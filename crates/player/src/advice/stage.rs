//! The one next step that the caption suggests. It is always something that can be done now, with a button in sight.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{ServerId, Time};
use replicarium_engine::world::{Command, CopyView, ServerStatus, ServerView};
use replicarium_table::advice::remedy;
use replicarium_table::advice::remedy::Recommendation;
use replicarium_table::caption::Topic;
use replicarium_table::origin::{ADDED_SERVERS_LIMIT, has_workload};

use crate::action::{Action, Button, is_service};
use crate::run::Run;
use crate::story::{better_backup, has_siblings, live_copies};
use replicarium_stage::scene::Topology;
use replicarium_stage::scene::rebuilt::Reading;

/// The scenario with which the front page opens.
pub(crate) const OPENING: &str = "first-look";

/// What to press.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum NextPress {
    Act(Action),
    Press(Button),
    /// Two writes at once, by the button *Write*.
    WriteTwice,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Suggestion {
    pub(crate) text: String,
    pub(crate) step: NextPress,
}

/// The next step; none while the visitor should just watch.
pub(crate) fn suggest(run: &Run, buttons: &[Button]) -> Option<Suggestion> {
    let adviser = Adviser { run, buttons };
    let session = run.session();
    let scenario = run.session().scenario();
    let is_untouched = session.given() == 0;
    let clock = Time::ZERO + session.now().since(session.start());
    let has_script = scenario.chaos.is_some() || scenario.plan.iter().any(|timed| timed.command.is_fault());
    // A scenario that only shows writes as it opens needn't be watched to its end.
    let is_ahead = scenario.plan.iter().any(|timed| timed.at > clock.max(Time::from_millis(5)));
    if session.is_followed_by_commands() || (is_untouched && (has_script || is_ahead) && !run.is_over()) {
        return None;
    }
    if session.is_restoring() {
        return None;
    }
    if let Some(recovery) = adviser.restore().or_else(|| adviser.promotion()) {
        return Some(recovery);
    }
    if run.scene().protocol.waits_for_quorums() && !is_service(run.view()) {
        return adviser.for_featured_file();
    }
    if buttons.contains(&Button::Offline) {
        return adviser.for_sites();
    }
    if run.scene().protocol.has(Property::Opaque) {
        return None;
    }
    if is_untouched && (has_script || scenario.variation.is_some()) {
        return adviser.variation().or_else(|| adviser.press(Button::Replay, "Replay it, and step in yourself."));
    }
    if adviser.running().next().is_none() {
        return adviser.revive();
    }
    if is_untouched {
        return adviser.first_failure();
    }
    let is_busy = run.narrator().is_following() || matches!(run.caption().topic, Topic::Failure | Topic::Request);
    let is_repairing = run.narrator().is_catching_up() && run.caption().topic != Topic::Summary;
    if !run.is_over() && (is_busy || is_repairing || !adviser.has_leader()) {
        return None;
    }
    adviser.next()
}

struct Adviser<'a> {
    run: &'a Run,
    buttons: &'a [Button],
}

impl Adviser<'_> {
    fn offer(&self, button: Button, step: NextPress, text: &str) -> Option<Suggestion> {
        self.buttons.contains(&button).then(|| Suggestion { text: self.run.session().named(text.to_owned()), step })
    }

    fn press(&self, button: Button, text: &str) -> Option<Suggestion> {
        self.offer(button, NextPress::Press(button), text)
    }

    fn running(&self) -> impl Iterator<Item = &ServerView> {
        self.run.view().servers.iter().filter(|server| server.status == ServerStatus::Up)
    }

    fn has_leader(&self) -> bool {
        let scene = self.run.scene();
        let has_roles = scene.cards.iter().any(|card| card.status == ServerStatus::Up && !card.role.is_empty());
        !has_roles || scene.cards.iter().any(|card| card.is_leader)
    }

    /// The server whose failure shows the most: the leader, or else one with files.
    fn victim(&self) -> Option<ServerId> {
        let leader = self.run.scene().cards.iter().find(|card| card.is_leader).map(|card| card.id);
        let with_files = || self.running().find(|server| !server.copies.is_empty()).map(|server| server.id);
        leader.or_else(with_files).or_else(|| self.running().next().map(|server| server.id))
    }

    fn fail(&self, question: &str) -> Option<Suggestion> {
        let server = self.victim()?;
        self.offer(Button::Kill, NextPress::Act(Action::Kill(server)), &format!("Kill {server}: {question}")).or_else(
            || self.offer(Button::Crash, NextPress::Act(Action::Crash(server)), &format!("Crash {server}: {question}")),
        )
    }

    fn first_failure(&self) -> Option<Suggestion> {
        let view = self.run.view();
        let question = match view.ledger.rows.len() {
            _ if is_service(view) => "does the service survive?",
            _ if self.run.scene().topology == Topology::Ring => "who takes over?",
            0 => return self.write("Write a file, and watch where its copies go."),
            _ if self.run.scene().requests.is_some() && has_workload(self.run.session()) => {
                "can the others handle the load?"
            }
            1 => "does the file survive?",
            _ => "which files survive?",
        };
        self.fail(question)
            .or_else(|| self.write_twice())
            .or_else(|| self.write("Write a file, and follow the update."))
            .or_else(|| self.variation())
    }

    fn write(&self, text: &str) -> Option<Suggestion> {
        let text = if is_service(self.run.view()) { "Call the service: who answers?" } else { text };
        self.offer(Button::Write, NextPress::Act(Action::Write), text)
    }

    /// Repeats what the opening shows.
    fn write_twice(&self) -> Option<Suggestion> {
        if self.run.session().scenario().slug != OPENING {
            return None;
        }
        self.offer(Button::Write, NextPress::WriteTwice, "Write twice: the second update waits for an ack.")
    }

    fn variation(&self) -> Option<Suggestion> {
        let scenario = self.run.session().scenario();
        let is_left = scenario.variation.unwrap_or(0) < scenario.tries.len();
        if is_left { self.press(Button::Variations, "Choose one of the variations.") } else { None }
    }

    /// Suggests restoring a lost file from a backup, unless a restore has followed the visitor's last fault.
    fn restore(&self) -> Option<Suggestion> {
        let session = self.run.session();
        let view = self.run.view();
        let fault = session.commands()[..session.given()].iter().rfind(|timed| timed.command.is_fault())?;
        let is_tried = session.recoveries().last().is_some_and(|last| session.start() + last.started >= fault.at);
        let mut gone =
            view.ledger.rows.iter().filter(|row| !row.verdict.is_intact() && live_copies(row, view).is_empty());
        if is_tried
            || !self.buttons.contains(&Button::Restore)
            || !gone.any(|row| better_backup(row, session).is_some())
        {
            return None;
        }
        match view.servers.iter().find(|server| server.status == ServerStatus::Killed) {
            Some(ServerView { id, .. }) => self.offer(
                Button::Kill,
                NextPress::Act(Action::Restart(*id)),
                &format!("Restart {id}, so that you can restore the backup."),
            ),
            None => {
                self.offer(Button::Restore, NextPress::Act(Action::Restore), "Restore the backup: what comes back?")
            }
        }
    }

    /// Where failover is manual, a visitor who has stopped the primary is the operator.
    fn promotion(&self) -> Option<Suggestion> {
        let session = self.run.session();
        session.commands()[..session.given()].iter().find(|timed| timed.command.is_fault())?;
        let Recommendation { reason, label, command } = remedy::promotion(self.run.view())?;
        let text = session.named(format!("{reason} {label}."));
        Some(Suggestion { text, step: NextPress::Act(Action::Give(command)) })
    }

    /// Suggests how to revive a cluster that can't recover by itself.
    fn revive(&self) -> Option<Suggestion> {
        let on_card = remedy::start_server(self.run.view()).and_then(|remedy| {
            let action = match remedy.command {
                Command::Restart { server } => Action::Restart(server),
                Command::Resume { server } => Action::Resume(server),
                command => Action::Give(command),
            };
            let text = format!("{}.", remedy.label);
            let offer = |button| self.offer(button, NextPress::Act(action.clone()), &text);
            offer(Button::Kill).or_else(|| offer(Button::Crash))
        });
        on_card.or_else(|| self.press(Button::Replay, "Start over to try again."))
    }

    fn for_featured_file(&self) -> Option<Suggestion> {
        let run = self.run;
        let session = self.run.session();
        let reading = run.scene().rebuilt.as_ref().map(|rebuilt| &rebuilt.reading);
        if run.narrator().is_following() || (reading.is_none() && !run.is_over()) {
            return None;
        }
        let own_file =
            if session.given() == 0 { self.press(Button::Picture, "Try it with a file of your own.") } else { None };
        let is_whole = self.running().count() == run.view().servers.len();
        match reading {
            Some(Reading::Decoded { .. }) if is_whole => own_file.or_else(|| self.fail("does the file survive?")),
            Some(Reading::Decoded { .. }) => self.fail("is one more failure too many?").or(own_file),
            Some(_) => own_file.or_else(|| self.revive()),
            None if self.running().next().is_none() => self.revive(),
            None => Action::merge(session, run.view())
                .and_then(|merge| self.offer(Button::Read, NextPress::Act(merge), "Merge the siblings."))
                .or_else(|| self.after_quorum()),
        }
    }

    fn for_sites(&self) -> Option<Suggestion> {
        let session = self.run.session();
        let view = self.run.view();
        if self.run.narrator().is_following() {
            return None;
        }
        let site = self.running().next().map(|server| server.id)?;
        let differ = view.ledger.rows.iter().any(|row| live_copies(row, view).len() < self.running().count());
        let is_cut = view.links.iter().any(|link| link.cut);
        let offer = |action, text: &str| self.offer(Button::Offline, NextPress::Act(action), text);
        match Action::merge(session, view) {
            Some(merge) => self.offer(Button::Read, NextPress::Act(merge), "Merge the siblings."),
            None if self.run.is_over() && !is_cut && has_siblings(session, view) => {
                self.offer(Button::Read, NextPress::Act(Action::Read), "Read the file to merge its siblings.")
            }
            None if !is_cut => {
                if self.run.is_over() && view.servers.len() > 1 {
                    offer(Action::Disconnect(site), &format!("Take {site} offline, and edit on both sides."))
                } else {
                    None
                }
            }
            None if differ => offer(Action::Heal, "Click another copy to edit it, or reconnect."),
            None => offer(Action::Heal, "Click a copy to edit it at that site."),
        }
    }

    fn after_quorum(&self) -> Option<Suggestion> {
        let session = self.run.session();
        let last = session.commands()[..session.given()].last();
        let is_unread = last.is_some_and(|timed| !matches!(timed.command, Command::Read { .. }));
        let first_choice = if is_unread {
            self.offer(Button::Read, NextPress::Act(Action::Read), "Read the file: what does the client get?")
        } else if last.is_none() {
            self.variation()
        } else {
            None
        };
        first_choice.or_else(|| self.press(Button::Settings, "Change N, W or R."))
    }

    /// Suggests replaying the opening, if an early failure hid the update that waits for an ack.
    fn missed_ack(&self) -> Option<Suggestion> {
        if self.run.session().scenario().slug != OPENING || self.run.narrator().has_shown_awaited_ack() {
            None
        } else if self.running().count() > 1 {
            self.write_twice()
        } else if self.run.view().servers.len() < ADDED_SERVERS_LIMIT {
            self.offer(
                Button::Add,
                NextPress::Act(Action::AddServer),
                "Add a server, so that the primary has a replica.",
            )
        } else {
            None
        }
    }

    fn next(&self) -> Option<Suggestion> {
        let session = self.run.session();
        let view = self.run.view();
        let given = &session.commands()[..session.given()];
        let Some(last_fault) = given.iter().rposition(|timed| timed.command.is_fault()) else {
            return self.first_failure();
        };
        // After a lost write, the cluster continues with the stale copies.
        let is_stale = |copy: &CopyView| copy.health == CopyHealth::Stale;
        let has_data = view.ledger.rows.iter().any(|row| !live_copies(row, view).is_empty())
            || self.running().flat_map(|server| &server.copies).any(is_stale);
        if !self.has_leader() || (!has_data && !is_service(view)) {
            return self.revive();
        }
        let is_request = |command: &Command| matches!(command, Command::Write { .. } | Command::Call { .. });
        let has_picture = given.iter().any(
            |timed| matches!(&timed.command, Command::Write { file, .. } if file.rsplit('.').next() != Some("txt")),
        );
        let is_first_fault = !given[..last_fault].iter().any(|timed| timed.command.is_fault());
        let can_add = view.servers.len() < ADDED_SERVERS_LIMIT && self.run.scene().topology != Topology::Pair;
        let is_short = self.running().count() < session.scenario().settings.servers.len();
        let has_written = given[last_fault..].iter().any(|timed| is_request(&timed.command));
        let write = if is_first_fault && !has_written {
            self.write("Write a file: does the cluster still work?")
        } else {
            None
        };
        let add = if is_first_fault && is_short && can_add {
            self.offer(Button::Add, NextPress::Act(Action::AddServer), "Add a server to replace the one that failed.")
        } else {
            None
        };
        let picture = if is_first_fault && !has_picture && !is_service(view) {
            self.press(Button::Picture, "Drop a picture of your own on the page.")
        } else {
            None
        };
        let has_forced = given.iter().any(|timed| matches!(timed.command, Command::ForceTimeout { .. }));
        let timeout =
            if has_forced { None } else { self.press(Button::Timeout, "Click a follower to make its timer expire.") };
        self.missed_ack()
            .or(write)
            .or(timeout)
            .or(add)
            .or(picture)
            .or_else(|| {
                self.fail(if self.running().count() == 1 {
                    "what is left then?"
                } else {
                    "is one more failure too many?"
                })
            })
            .or_else(|| self.revive())
    }
}
