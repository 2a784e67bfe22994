//! The advice beside the table.

use replicarium_engine::world::{Command, Intervention, OutcomeView, Placement, TakeoverRisk, View};
use replicarium_session::Session;
use replicarium_stage::words::{list, short_name};

use super::remedy::Recommendation;
use super::{Advice, Rescue, Step, remedy};
use crate::backup::RestorePreview;
use crate::claim::writer::receivers;
use crate::claim::{FileFact, TableClaim};
use crate::grid::Grid;
use crate::grid::column::{Column, ServerState};
use crate::grid::request::ADD_SERVER;
use crate::grid::row::{FileRow, Status};
use crate::monitor::Monitor;
use crate::origin::{given, has_workload};

/// What advice depends on.
pub struct Situation<'a> {
    pub session: &'a Session,
    pub view: &'a View,
    pub grid: &'a Grid,
    /// Whether the cluster has done all that it does by itself.
    pub is_at_rest: bool,
    /// A loss that one undo would take back.
    pub loss: Option<&'a Rescue>,
    /// The rescue that the visitor has begun.
    pub rescue: Option<&'a Rescue>,
    pub can_undo: bool,
    pub monitor: Option<&'a Monitor>,
}

impl<'a> Situation<'a> {
    /// A cluster without a loss that the visitor could take back.
    pub fn new(session: &'a Session, view: &'a View, grid: &'a Grid, is_at_rest: bool) -> Self {
        Self { session, view, grid, is_at_rest, loss: None, rescue: None, can_undo: false, monitor: None }
    }

    /// `prompt` asks the guide.
    pub fn advice<S: From<Step>>(&self, prompt: impl FnOnce() -> Option<Advice<S>>) -> Advice<S> {
        if self.is_replay() {
            return Advice::from_table(self.leave_replay());
        }
        if self.is_at_rest
            && let Some(remedy) = self.remedy()
        {
            return Advice::from_table(Advice { is_remedy: true, ..remedy });
        }
        let advice = self.recover_loss().map(Advice::from_table).or_else(prompt).unwrap_or_else(|| {
            let rescue = self.after_rescue().or_else(|| self.continue_rescue());
            Advice::from_table(rescue.unwrap_or_else(|| self.next_idea()))
        });
        // An offer stays while the cluster repairs itself.
        if advice.offer.is_some() { advice } else { self.while_copying().map_or(advice, Advice::from_table) }
    }

    /// The advice about lost and deleted files, which holds under every protocol.
    pub fn recovery(&self) -> Option<Advice> {
        self.recover_loss()
            .or_else(|| self.after_rescue())
            .or_else(|| self.continue_rescue())
            .or_else(|| self.restore_missing_file())
    }

    pub fn is_replay(&self) -> bool {
        self.session.given() < self.session.commands().len()
    }

    fn leave_replay(&self) -> Advice {
        // A link's reader has done nothing that could be discarded.
        if !self.can_undo {
            return Advice::with_step(
                "This is a replay of how the cluster was built.",
                "Skip to its end",
                Step::BackToNow,
            );
        }
        let mut files: Vec<String> = Vec::new();
        for timed in &self.session.commands()[self.session.given()..] {
            if let Command::Write { file, .. } = &timed.command
                && !files.contains(&short_name(file))
            {
                files.push(short_name(file));
            }
        }
        let warning = "This is a replay. An action now discards what you did later";
        let mut wordings = vec![format!("{warning}."), "An action now discards your later work.".to_owned()];
        if !files.is_empty() {
            let writes = [list(&files, 3, "files"), list(&files, 1, "files")];
            wordings.splice(..0, writes.map(|files| format!("{warning}, including your writes of {files}.")));
        }
        Advice::with_step("", "Back to now", Step::BackToNow).worded(wordings)
    }

    fn remedy(&self) -> Option<Advice> {
        let mut blocked = self.grid.files().filter(|row| row.exists() && !self.takes_writes(row));
        self.restore_majority()
            .or_else(|| self.after_failed_request())
            .or_else(|| blocked.find_map(|row| self.restore_service(row)))
            .or_else(|| self.finish_removal())
            .or_else(|| self.end_any_outage())
            .map(|advice| self.for_whole_zone(advice))
    }

    /// A file can be unavailable although its servers wait for nothing, as when they are cut off with the coordinator.
    fn end_any_outage(&self) -> Option<Advice> {
        self.grid.files().find(|row| row.status == Status::Unavailable)?;
        remedy::end_outage(self.view).map(|remedy| because("", remedy))
    }

    fn after_failed_request(&self) -> Option<Advice> {
        let (row, request) = self.failed_request()?;
        if !self.takes_writes(row) {
            let is_read = matches!(request, Command::Read { .. });
            let advice = self.restore_service(row);
            // A write brings a file without copies to running servers by itself.
            if advice.is_some() || row.exists() || is_read {
                return advice;
            }
        }
        let text = format!("The servers of {} are ready now.", short_name(&row.name));
        Some(Advice::offer(text, "Retry the request", request.clone()))
    }

    /// The last request with its file, if it failed and the visitor has only repaired things since.
    fn failed_request(&self) -> Option<(&FileRow, &Command)> {
        let operation = self.view.operations.last()?;
        if !matches!(operation.outcome, OutcomeView::Refused(_) | OutcomeView::Unknown) {
            return None;
        }
        let is_request = |command: &Command| {
            matches!(command, Command::Write { .. } | Command::Read { .. } | Command::Delete { .. })
        };
        let last = given(self.session).rfind(|command| {
            is_request(command)
                || command.is_fault()
                || matches!(command, Command::Restore { .. } | Command::RestoreFile { .. })
        })?;
        if is_request(last) { Some((self.grid.row(&operation.name)?, last)) } else { None }
    }

    fn takes_writes(&self, row: &FileRow) -> bool {
        let running = self.grid.columns.iter().filter(|column| column.is_running() && row.in_sync.contains(&column.id));
        let has_enough_servers = row.wanted.is_none() || (row.primary.is_some() && running.count() >= row.fewest);
        has_enough_servers && row.status != Status::Unavailable
    }

    /// The least risky step towards a file that can be read and written.
    fn restore_service(&self, row: &FileRow) -> Option<Advice> {
        if row.protocol.has_leader() {
            return self.advice_of_engine(row);
        }
        let away = self.grid.columns.iter().find(|column| row.has_copy_on(column.id) && !column.is_running())?;
        Some(bring_back(away, &format!("{} is unavailable.", short_name(&row.name))))
    }

    fn advice_of_engine(&self, row: &FileRow) -> Option<Advice> {
        let advice = self.session.advice(row.file)?;
        let intervention = advice.intervention;
        let Recommendation { reason, label, command } = Recommendation::from_advice(advice);
        Some(match intervention {
            Intervention::Promote(server, risk) | Intervention::ForceConfiguration(server, risk) => {
                let in_brief = match risk {
                    TakeoverRisk::InSync => format!("{server} is in sync, and can take over."),
                    TakeoverRisk::Outdated => format!("{server} lacks the latest version."),
                    TakeoverRisk::Unconfirmed => format!("{server} may lack the latest version."),
                };
                let risk = intervention.takeover_risk().map_or_default(|risk| format!("{risk}."));
                Advice::offer("", label, command).worded(vec![reason, risk, in_brief])
            }
            _ if command == ADD_SERVER => self.another_server(&reason),
            _ => Advice::offer(reason, label, command),
        })
    }

    fn finish_removal(&self) -> Option<Advice> {
        let leaving = self.grid.columns.iter().find(|column| column.is_leaving)?.id;
        let mut held = self.grid.rows.iter().filter(|row| row.has_copy_on(leaving) || row.in_sync.contains(&leaving));
        held.find_map(|row| self.advice_of_engine(row))
    }

    /// Offers to add a server, or to bring one back if there is no room for more.
    pub fn another_server(&self, reason: &str) -> Advice {
        let Some(limit) = self.grid.limit(&ADD_SERVER) else {
            return Advice::offer(reason, "Add a server", ADD_SERVER);
        };
        match remedy::end_fault(self.view) {
            Some(remedy) => because(reason, remedy),
            None => Advice::hint(limit).after(reason),
        }
    }

    /// Offers the backup for a lost file, or else to take back the action that has lost it.
    fn recover_loss(&self) -> Option<Advice> {
        // Only the undo can save a file that the backup lacks, so it comes first.
        self.undo_loss()
            .or_else(|| self.restore(self.grid.files().find(|row| row.status == Status::Lost && row.backup.is_some())?))
    }

    fn undo_loss(&self) -> Option<Advice> {
        let loss = self.loss?;
        let row = self.grid.row(&loss.file).filter(|row| row.backup.is_none())?;
        let undo = Advice::with_step("", "Undo, and save it", Step::Rescue(loss.clone()));
        Some(undo.after_claim(claim(row, FileFact::HadLastCopy(loss.server))))
    }

    fn while_copying(&self) -> Option<Advice> {
        let is_exposed = |row: &FileRow| {
            let copies = row.cells.iter().filter(|cell| row.has_copy_on(cell.server)).count();
            row.status == Status::AtRisk && copies == 1 && !receivers(row, self.grid).is_empty()
        };
        let row = self.grid.files().find(|row| is_exposed(row))?;
        Some(Advice::default().after_claim(claim(row, FileFact::Exposed)))
    }

    /// Whether the visitor's last action was the kill that the rescued file has now survived.
    pub fn saved_file(&self) -> Option<TableClaim> {
        let Rescue { file, server } = self.rescue?;
        let row = self.grid.row(file).filter(|row| row.exists())?;
        let is_killed = given(self.session).next_back() == Some(&Command::Kill { server: *server });
        let has_copy = row.holders.iter().any(|holder| row.in_sync.contains(holder));
        if is_killed && has_copy { Some(claim(row, FileFact::SavedByCopy)) } else { None }
    }

    fn after_rescue(&self) -> Option<Advice> {
        Some(Advice::hint("Now write a file of your own.").after_claim(self.saved_file()?))
    }

    pub fn continue_rescue(&self) -> Option<Advice> {
        let Rescue { file, server } = self.rescue?;
        let row = self.grid.row(file).filter(|row| row.exists())?;
        let has_standby = row.holders.iter().any(|holder| holder != server && row.in_sync.contains(holder));
        let kill = Command::Kill { server: *server };
        if !row.has_copy_on(*server) || !row.placed.contains(server) || row.is_outdated() {
            return None;
        }
        if has_standby {
            return Some(Advice::offer(
                format!("Does {} survive now?", short_name(file)),
                format!("Kill {server} again"),
                kill,
            ));
        }
        if !receivers(row, self.grid).is_empty() {
            return Some(Advice::default());
        }
        Some(self.second_copy(row))
    }

    pub fn second_copy(&self, row: &FileRow) -> Advice {
        let name = short_name(&row.name);
        // A server whose surplus copy is about to be dropped is as good as a free one.
        let staying = self.grid.columns.iter().filter(|column| column.is_running() && !column.is_leaving);
        let surplus =
            staying.map(|column| column.id).filter(|server| row.has_copy_on(*server) && !row.placed.contains(server));
        let Some(server) = row.free_servers().chain(surplus).next() else {
            let tiers = &self.session.settings().tiers;
            let tier = tiers.file_tier(&row.name).map(|tier| tiers.name(tier));
            return self.another_server_in(tier, &format!("Another copy of {name} needs another running server."));
        };
        Advice::offer(
            format!("Give {name} {} copy.", if row.contents().count() < 2 { "a second" } else { "another" }),
            format!("Copy it to {server}"),
            row.copy_to(server),
        )
    }

    pub fn restore_missing_file(&self) -> Option<Advice> {
        let row = self.grid.rows.iter().find(|row| row.backup.is_some() && !row.exists())?;
        self.restore(row)
    }

    pub(super) fn restore(&self, row: &FileRow) -> Option<Advice> {
        // What a restore would change is not known until the requests have ended. Those of a workload never end.
        let is_busy =
            if has_workload(self.session) { self.session.world().is_restoring() } else { self.has_requests() };
        if is_busy {
            return None;
        }
        let nodes = &self.view.coordinator.nodes;
        let has_majority = 2 * nodes.iter().filter(|node| node.is_up).count() > nodes.len();
        let mut hosts = nodes.iter().filter(|_| !has_majority).filter_map(|node| self.grid.column(node.server?));
        let advice = if let Some(host) = hosts.find(|host| !host.is_running()) {
            bring_back(host, "A restore needs the coordinator.")
        } else if let Some(advice) = self.complete_write_quorum(row) {
            advice
        } else if self.has_staying_server() {
            let preview = RestorePreview::new(self.view, self.grid, Some(row.file));
            Advice::with_step("", preview.label(), Step::Restore(row.file)).pointing_at(preview.command())
        } else {
            let reason = "A restore needs a running server.";
            remedy::end_outage(self.view).map_or_else(|| self.another_server(reason), |remedy| because(reason, remedy))
        };
        let lesson = if row.status == Status::Deleted { "Replicas copy mistakes too." } else { "" };
        Some(advice.after_claim(claim(row, FileFact::InBackup)).after(lesson))
    }

    /// Without a leader, nothing moves a file to the running servers. A restore waits for a quorum of its own.
    pub fn complete_write_quorum(&self, row: &FileRow) -> Option<Advice> {
        let needed = row.protocol.quorums()?.write;
        let own = || self.grid.columns.iter().filter(|column| row.placed.contains(&column.id));
        if own().filter(|column| column.is_running()).count() >= needed {
            return None;
        }
        let away = own().find(|column| !column.is_running())?;
        Some(bring_back(away, "Too few of its servers are running for a quorum."))
    }

    pub fn has_requests(&self) -> bool {
        self.session.world().is_restoring() || self.view.operations.iter().any(|operation| operation.ended.is_none())
    }

    pub fn has_staying_server(&self) -> bool {
        self.grid.columns.iter().any(|column| column.is_running() && !column.is_leaving)
    }

    /// What to do about a file whose latest version is on no disk. Nothing that a disk or the backup has is given up.
    pub fn settle_loss(&self) -> Option<Advice> {
        let is_gone = |row: &FileRow| !row.exists() || row.is_outdated();
        let row = self.grid.files().find(|row| is_gone(row))?;
        let name = short_name(&row.name);
        let file = row.name.clone();
        if row.exists() {
            let missing = claim(row, row.whereabouts());
            let is_offline = !row.offline_holders().is_empty();
            let (Some(content), false) = (row.primary.and_then(|primary| row.content_on(primary)), is_offline) else {
                return Some(self.reach(row).after_claim(missing));
            };
            let write = Command::Write { file, content: content.clone(), placement: Placement::EveryServer };
            return Some(Advice::offer("", "Keep the older version", write).after_claim(missing));
        }
        if row.backup.is_some() {
            return Some(self.restore(row).unwrap_or_default());
        }
        let reason = format!("No server or backup has {name}.");
        if !self.has_staying_server() {
            return Some(self.another_server(&reason));
        }
        Some(Advice::offer(reason, format!("Delete {name}"), Command::Delete { file }))
    }

    /// What must happen before a backup can read every file. The advice has no offer if the cluster sees to it.
    pub fn before_backup(&self) -> Option<Advice> {
        let is_cut_off = |row: &FileRow| {
            let states = || row.placed.iter().filter_map(|server| self.grid.column(*server)).map(|column| column.state);
            states().any(|state| state == ServerState::CutOff) && row.primary.is_none()
        };
        let is_unreadable = |row: &FileRow| match row.status {
            Status::Unavailable => row.holders.is_empty(),
            Status::Deleted => is_cut_off(row),
            _ => false,
        };
        let unreadable = self.grid.rows.iter().find(|row| is_unreadable(row));
        let advice = unreadable.map(|row| self.reach(row)).or_else(|| self.settle_loss())?;
        Some(advice.after("A full backup has to read every file."))
    }

    /// The step towards a file that no running server serves.
    fn reach(&self, row: &FileRow) -> Advice {
        let outage = || remedy::end_outage(self.view).map(|remedy| because("", remedy));
        self.restore_service(row).or_else(outage).unwrap_or_default()
    }

    fn next_idea(&self) -> Advice {
        if !self.grid.columns.iter().any(Column::is_running)
            && let Some(remedy) = remedy::end_fault(self.view)
        {
            return because("No server can be reached.", remedy);
        }
        if self.is_at_rest
            && let Some(advice) =
                self.grid.files().filter(|row| row.exists()).find_map(|row| self.advice_of_engine(row))
        {
            return advice;
        }
        if let Some(advice) = self.restore_missing_file() {
            return advice;
        }
        let primary = self.grid.files().find_map(|row| row.primary);
        if let Some(server) = primary
            && !given(self.session).any(Command::is_fault)
        {
            return Advice::hint(format!("Kill {server}. Which files survive?"));
        }
        if !self.is_at_rest || self.while_copying().is_some() {
            return Advice::default();
        }
        match self.grid.files().find(|row| row.status == Status::AtRisk && row.holders.len() == 1) {
            Some(row) => match self.grid.columns.iter().find(|column| row.is_offline_on(column.id)) {
                Some(away) => bring_back(away, &format!("A copy of {} is offline.", short_name(&row.name))),
                None => self.second_copy(row),
            },
            None => Advice::hint("Write a file, change its copies with − and +, or break another server."),
        }
    }
}

fn claim(row: &FileRow, fact: FileFact) -> TableClaim {
    TableClaim::File(row.name.clone(), fact)
}

pub(super) fn bring_back(column: &Column, reason: &str) -> Advice {
    because(reason, remedy::bring_back(column.id, column.state))
}

fn because(problem: &str, Recommendation { reason, label, command }: Recommendation) -> Advice {
    Advice::offer(reason, label, command).after(problem)
}
