//! The `[[at]]` entries: the planned commands and their times.

mod copies;
mod requests;
mod short;

use replicarium_engine::notation::{
    CoordinatorName, Count, Duration, Hundredths, Natural, NodeName, Offset, Percent, ServerName, Whole, ZoneName,
};
use replicarium_engine::replication::{PolicyChange, PolicyForm};
use replicarium_engine::sim::{DRIFT_LIMIT_PPM, DiskCondition, LinkQuality, MessageId, NodeId, ServerId, Time};
use replicarium_engine::world::{BackupAction, Command, Direction, SLOW_FACTOR_LIMIT};
use serde::Deserialize;

use self::copies::SetCopiesForm;
pub(crate) use self::copies::{files_with_new_copies, make_adjustable, mark_placed_writes};
use self::requests::{CallForm, DeleteForm, EditForm, MergeForm, ReadForm, WriteForm};
use self::short::Process;
use crate::TimedCommand;
use crate::error::Problem;
use crate::limits::RATE_LIMIT_PER_SECOND;
use crate::sections::backup::RestoreForm;
use crate::sections::service::{AddServiceForm, SetInstancesForm, SetServiceForm, TrafficForm};
use crate::syntax::keywords::DirectionWord;
use crate::syntax::shorthand::{OneOrMore, Short};

/// A slowdown factor.
type SlowFactor = Whole<u16, 1, { SLOW_FACTOR_LIMIT as i64 }>;
/// A command for one server.
type OnServer = fn(ServerId) -> Command;
/// The maximum length of an entry's name.
const NAME_LIMIT: usize = 60;

/// A scheduled command and its time.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "At"))]
pub struct AtForm {
    /// When the command runs, measured from the start of the scenario.
    pub time: Duration,
    /// A name that a variation can use to omit this entry. Several entries may share a name.
    name: Option<String>,
    /// Adds a server. By default it goes into the first zone with the fewest servers.
    add_server: Option<Short<AddServerForm>>,
    /// Removes a server cleanly.
    remove_server: Option<OneOrMore<ServerName>>,
    /// A client writes a file.
    write: Option<WriteForm>,
    /// A client reads a file.
    read: Option<Short<ReadForm>>,
    /// A client deletes the file with this name.
    delete: Option<Short<DeleteForm>>,
    /// A client writes the union of the lines that it last read or wrote, siblings included.
    merge: Option<Short<MergeForm>>,
    /// A client changes a counter, a set or a text.
    edit: Option<EditForm>,
    /// A client calls the service with this name.
    call: Option<Short<CallForm>>,
    /// Adds a service. The cluster places its instances.
    add_service: Option<AddServiceForm>,
    /// Removes the service with this name.
    remove_service: Option<String>,
    /// Sets how many instances a service has.
    set_instances: Option<SetInstancesForm>,
    /// Changes options of a service.
    set_service: Option<SetServiceForm>,
    /// Starts, changes or stops a steady stream of calls to a service.
    traffic: Option<TrafficForm>,
    /// Crashes a server or a coordinator node, leaving its disk intact. A list crashes several.
    crash: Option<OneOrMore<Process>>,
    /// Crashes only a server's process, so that its page cache survives.
    crash_process: Option<OneOrMore<ServerName>>,
    /// Kills a server and destroys its disk.
    kill: Option<OneOrMore<ServerName>>,
    /// Starts a crashed server from its disk, or a killed one with an empty disk.
    restart: Option<OneOrMore<Process>>,
    /// Pauses a server until it is resumed.
    pause: Option<OneOrMore<ServerName>>,
    /// Resumes a paused server.
    resume: Option<OneOrMore<ServerName>>,
    /// Wipes a server's disk.
    wipe: Option<OneOrMore<ServerName>>,
    /// Silently flips one bit in a copy on disk.
    rot: Option<RotForm>,
    /// Makes a disk slow, stalled, full or normal again.
    disk: Option<DiskConditionForm>,
    /// Sets a server's clock offset and drift.
    clock: Option<ClockForm>,
    /// Cuts the link between two nodes in both directions.
    cut: Option<[NodeName; 2]>,
    /// Cuts one direction of a link.
    cut_one_way: Option<Short<OneWayForm>>,
    /// Restores the link between two nodes in both directions.
    heal: Option<[NodeName; 2]>,
    /// Restores every cut or degraded link. The value must be true.
    heal_all: Option<bool>,
    /// Partitions a set of nodes from the rest of the network.
    partition: Option<Short<PartitionForm>>,
    /// Makes a link lose, duplicate, reorder or delay messages, or returns it to normal.
    link: Option<LinkForm>,
    /// Cuts the power to a zone, which crashes all its servers.
    zone_outage: Option<ZoneName>,
    /// Restores the power to a zone, which restarts its crashed servers.
    zone_return: Option<ZoneName>,
    /// Crashes a coordinator node, leaving its disk intact.
    crash_coordinator: Option<CoordinatorName>,
    /// Restarts a coordinator node.
    restart_coordinator: Option<CoordinatorName>,
    /// Moves the coordinator's first nodes to these servers, and any others outside all zones.
    place_coordinator: Option<Vec<ServerName>>,
    /// Promotes a server to primary, even if it is missing updates.
    promote: Option<ServerName>,
    /// Changes policy settings. Settings that can't change in a running cluster are refused.
    policy: Option<Box<PolicyForm>>,
    /// Changes the rate or the percentage of reads of a client's background workload.
    workload: Option<NewWorkloadForm>,
    /// A server whose election timer expires now, in a protocol that elects its own leader.
    force_timeout: Option<OneOrMore<ServerName>>,
    /// Loses one message: the oldest in flight from one node to another, or else the next one sent.
    drop_message: Option<Short<DropForm>>,
    /// Makes a server the only voter of a new cluster, in a protocol that elects its own leader. Committed writes that
    /// it lacks are lost.
    force_configuration: Option<ServerName>,
    /// Makes a server the leader of one file or service. The writes that it lacks are lost.
    take_over: Option<TakeOverForm>,
    /// Sets how many copies a file should have. The cluster copies it while writes continue.
    set_copies: Option<SetCopiesForm>,
    /// Returns every file to its state in a backup.
    restore: Option<Short<RestoreForm>>,
    /// The backup with this name takes a snapshot now.
    snapshot: Option<String>,
    /// The jobs of the backup with this name fail silently from now on.
    break_backup: Option<String>,
    /// The jobs of the backup with this name work again.
    repair_backup: Option<String>,
    /// Destroys everything in the backup with this name.
    destroy_backup: Option<String>,
}

/// A new rate or percentage of reads for a client's background workload.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "NewWorkload"))]
struct NewWorkloadForm {
    /// The client, such as "client 1".
    client: NodeName,
    /// The new number of operations per second, with at most two decimals.
    rate: Option<Hundredths>,
    /// The new percentage of operations that are reads.
    read_percent: Option<Percent>,
}

/// A new server.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "AddServer"))]
struct AddServerForm {
    /// Its zone.
    zone: Option<ZoneName>,
    /// The tier that it joins. By default it joins none.
    tier: Option<String>,
}

impl AddServerForm {
    fn command(&self) -> Command {
        let zone = self.zone.map(|zone| zone.0);
        match self.tier.clone() {
            Some(tier) => Command::AddServerToTier { tier, zone },
            None => Command::AddServer { zone },
        }
    }
}

/// A clock's drift, in parts per million.
type Drift = Whole<i32, { -DRIFT_LIMIT_PPM as i64 }, { DRIFT_LIMIT_PPM as i64 }>;

/// The new leader of a file or a service.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "TakeOver"))]
struct TakeOverForm {
    /// The name of the file or the service.
    file: String,
    /// The server.
    server: ServerName,
}

/// Bit rot.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Rot"))]
struct RotForm {
    /// The server.
    server: ServerName,
    /// The name of the file.
    file: String,
    /// The bit to flip, modulo the size of the file. Defaults to the first.
    bit: Option<Natural>,
}

/// A disk's new condition.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "DiskCondition"))]
struct DiskConditionForm {
    /// The server.
    server: ServerName,
    /// Whether the disk is full and accepts no writes. Defaults to false.
    #[serde(default)]
    full: bool,
    /// The factor by which syncs are slowed, at least 1 (the default).
    slow_factor: Option<SlowFactor>,
    /// Whether the disk syncs nothing until it is repaired. Defaults to false.
    #[serde(default)]
    stalled: bool,
}

impl DiskConditionForm {
    fn command(&self, field: &str) -> Result<Command, Problem> {
        let slow_factor = match (self.stalled, self.slow_factor) {
            (true, Some(_)) => {
                return Err(Problem::new(format!("{field}.disk"), "expected either stalled or slow_factor, not both"));
            }
            (true, None) => DiskCondition::STALLED.slow_factor,
            (false, factor) => factor.map_or(1, |factor| factor.0),
        };
        Ok(Command::SetDisk { server: self.server.0, condition: DiskCondition { full: self.full, slow_factor } })
    }
}

/// A clock's new offset and drift.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "ClockSkew"))]
struct ClockForm {
    /// The server.
    server: ServerName,
    /// How far the clock is ahead, or behind if negative. Defaults to zero.
    offset: Option<Offset>,
    /// The drift in parts per million. Positive is fast and negative is slow.
    drift_ppm: Option<Drift>,
}

/// One direction of a link.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "OneWay"))]
struct OneWayForm {
    /// The node whose messages no longer arrive.
    from: NodeName,
    /// The node that no longer receives them.
    to: NodeName,
}

/// A partition.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Partition"))]
struct PartitionForm {
    /// The nodes on one side.
    side: Vec<NodeName>,
    /// Which messages are lost: "both" (the default), those "into" the side, or those "out of" it.
    direction: Option<DirectionWord>,
}

/// A link's new quality. Omitted fields return to normal.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Link"))]
struct LinkForm {
    /// The sender.
    from: NodeName,
    /// The receiver.
    to: NodeName,
    /// Whether the other direction gets the same quality. Defaults to true.
    both_ways: Option<bool>,
    /// The percentage of messages that are lost, with at most one decimal.
    loss_percent: Option<Hundredths>,
    /// The percentage of messages that are duplicated, with at most one decimal.
    duplicate_percent: Option<Hundredths>,
    /// The percentage of messages that are reordered, with at most one decimal.
    reorder_percent: Option<Hundredths>,
    /// The factor by which latency is multiplied, at least 1 (the default).
    slow_factor: Option<SlowFactor>,
}

/// One message that is lost.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "DropMessage"))]
struct DropForm {
    /// The sender.
    from: NodeName,
    /// The receiver.
    to: NodeName,
    /// The number of a message in flight, as a saved run records it. Defaults to the next message on the link.
    id: Option<Count>,
}

/// Parses a command in the form of an `[[at]]` entry without a time, such as `kill = "S1"`.
///
/// `number` salts generated contents, so a write with a size gets a different text for each number.
///
/// # Errors
/// If the table has no command, several, or an invalid one. The message names the field and what was expected.
pub fn parse_command(table: toml::Table, number: u64) -> Result<Command, String> {
    only_command(parse_commands(table, number)?)
}

/// Like [`parse_command`], but a list of servers gives one command each.
///
/// # Errors
/// If the table has no command, commands of several kinds, or an invalid one.
pub fn parse_commands(mut table: toml::Table, number: u64) -> Result<Vec<Command>, String> {
    const AT: &str = "0 s";
    if table.insert("time".to_owned(), AT.into()).is_some() {
        return Err("time: an immediate command can't have a time".to_owned());
    }
    let form = AtForm::deserialize(table).map_err(|error| error.to_string().trim_end().replace('\n', ", "))?;
    immediate_commands(&form, number)
}

/// Like [`parse_command`], from a text.
///
/// # Errors
/// If the text is not such a command. The message names the field and what was expected.
pub fn command_from_text(text: &str, number: u64) -> Result<Command, String> {
    only_command(commands_from_text(text, number)?)
}

/// Like [`parse_commands`], from a text.
///
/// # Errors
/// If the text is not such a command.
pub fn commands_from_text(text: &str, number: u64) -> Result<Vec<Command>, String> {
    immediate_commands(&crate::syntax::document::read_entry(text)?, number)
}

fn only_command(commands: Vec<Command>) -> Result<Command, String> {
    let [command] = <[Command; 1]>::try_from(commands).map_err(|all| too_many_commands(all.len()))?;
    Ok(command)
}

fn too_many_commands(count: usize) -> String {
    format!("expected only one command, not {count}")
}

fn immediate_commands(form: &AtForm, number: u64) -> Result<Vec<Command>, String> {
    if form.name.is_some() {
        return Err("name: an immediate command can't have a name".to_owned());
    }
    let commands = form.commands("at", number).map_err(|problem| {
        let field = problem.field.split_once('.').map_or("", |(_, field)| field);
        if field.is_empty() { problem.message } else { format!("{field}: {}", problem.message) }
    })?;
    match commands.len() {
        0 => Err("expected a command, such as kill".to_owned()),
        count if count > form.longest_list().max(1) => Err(too_many_commands(count)),
        _ => Ok(commands),
    }
}

impl AtForm {
    /// The entry's command with its time, counted from when the learner enters. A list of servers gives one command
    /// each. `number` counts the entries from 1.
    ///
    /// # Errors
    /// If the entry has no command, several, or an invalid one.
    pub fn timed_commands(&self, field: &str, number: u64) -> Result<Vec<TimedCommand>, Problem> {
        if self.name.as_ref().is_some_and(|name| name.trim().is_empty() || name.chars().count() > NAME_LIMIT) {
            let message = format!("expected a name of 1 to {NAME_LIMIT} characters");
            return Err(Problem::new(format!("{field}.name"), message));
        }
        let commands = self.commands(field, number)?;
        if commands.is_empty() {
            return Err(Problem::new(field, "expected a command as well as the time, such as kill = \"S1\""));
        }
        if commands.len() > self.longest_list() {
            return Err(Problem::new(field, "expected only one command; a second one needs its own [[at]]"));
        }
        Ok(commands.into_iter().map(|command| TimedCommand { at: Time::ZERO + self.time.0, command }).collect())
    }

    /// The length of its longest list of targets, which is the number of commands that one field can expand to.
    fn longest_list(&self) -> usize {
        let servers = self.on_servers().into_iter().filter_map(|(list, _)| Some(list?.names.len()));
        let processes = [&self.crash, &self.restart].into_iter().flatten().map(|list| list.names.len());
        servers.chain(processes).max().unwrap_or(1)
    }

    /// The fields that take a list of servers, each with its command.
    fn on_servers(&self) -> [(Option<&OneOrMore<ServerName>>, OnServer); 7] {
        [
            (self.force_timeout.as_ref(), |server| Command::ForceTimeout { server }),
            (self.remove_server.as_ref(), |server| Command::RemoveServer { server }),
            (self.crash_process.as_ref(), |server| Command::CrashProcess { server }),
            (self.kill.as_ref(), |server| Command::Kill { server }),
            (self.pause.as_ref(), |server| Command::Pause { server }),
            (self.resume.as_ref(), |server| Command::Resume { server }),
            (self.wipe.as_ref(), |server| Command::Wipe { server }),
        ]
    }

    /// Whether it has this name.
    #[must_use]
    pub fn is_named(&self, name: &str) -> bool {
        self.name.as_deref() == Some(name)
    }

    fn service_commands(&self) -> impl Iterator<Item = Command> {
        let commands = [
            self.add_service.as_ref().map(AddServiceForm::command),
            self.remove_service.clone().map(|service| Command::RemoveService { service }),
            self.set_instances.as_ref().map(SetInstancesForm::command),
            self.set_service.as_ref().map(SetServiceForm::command),
            self.traffic.as_ref().map(TrafficForm::command),
        ];
        commands.into_iter().flatten()
    }

    /// The commands of all fields of the entry. A valid entry has only one such field.
    fn commands(&self, field: &str, number: u64) -> Result<Vec<Command>, Problem> {
        let mut commands = Vec::new();
        commands.extend(self.add_server.as_ref().map(|Short(form)| form.command()));
        for (list, command) in self.on_servers() {
            commands.extend(list.into_iter().flat_map(|list| &list.names).map(|name| command(name.0)));
        }
        commands.extend(self.crash.iter().flat_map(|list| &list.names).map(|process| match *process {
            Process::Server(server) => Command::Crash { server },
            Process::Coordinator(node) => Command::CrashCoordinator { node },
        }));
        commands.extend(self.restart.iter().flat_map(|list| &list.names).map(|process| match *process {
            Process::Server(server) => Command::Restart { server },
            Process::Coordinator(node) => Command::RestartCoordinator { node },
        }));
        commands.extend(self.promote.map(|ServerName(server)| Command::Promote { server }));
        commands.extend(self.force_configuration.map(|ServerName(server)| Command::ForceConfiguration { server }));
        commands
            .extend(self.take_over.clone().map(|form| Command::TakeOver { file: form.file, server: form.server.0 }));
        commands.extend(self.call.as_ref().map(|Short(form)| form.command(field)).transpose()?);
        commands.extend(self.set_copies.as_ref().map(SetCopiesForm::command));
        commands.extend(self.restore.as_ref().map(|Short(form)| form.command()));
        for (backup, action) in [
            (&self.snapshot, BackupAction::Snapshot),
            (&self.break_backup, BackupAction::Break),
            (&self.repair_backup, BackupAction::Repair),
            (&self.destroy_backup, BackupAction::Destroy),
        ] {
            commands.extend(backup.clone().map(|backup| Command::Backup { backup, action }));
        }
        commands.extend(self.write.as_ref().map(|form| form.command(field, number)).transpose()?);
        commands.extend(self.read.as_ref().map(|Short(form)| form.command(field)).transpose()?);
        commands.extend(self.delete.as_ref().map(|Short(form)| form.command(field)).transpose()?);
        commands.extend(self.merge.as_ref().map(|Short(form)| form.command(field)).transpose()?);
        commands.extend(self.edit.as_ref().map(|form| form.command(field)).transpose()?);
        commands.extend(self.service_commands());
        commands.extend(self.rot.as_ref().map(|form| Command::Rot {
            server: form.server.0,
            file: form.file.clone(),
            bit: form.bit.map_or(0, |bit| u64::from(bit.0)),
        }));
        commands.extend(self.disk.as_ref().map(|form| form.command(field)).transpose()?);
        commands.extend(self.clock.as_ref().map(|form| Command::SkewClock {
            server: form.server.0,
            offset_us: form.offset.map_or(0, |offset| offset.0),
            drift_ppm: form.drift_ppm.map_or(0, |drift| drift.0),
        }));
        commands.extend(self.cut.map(|[first, second]| Command::CutLink { first: first.0, second: second.0 }));
        commands.extend(
            self.cut_one_way.as_ref().map(|Short(form)| Command::CutOneWay { from: form.from.0, to: form.to.0 }),
        );
        commands.extend(self.drop_message.as_ref().map(|Short(form)| Command::DropMessage {
            from: form.from.0,
            to: form.to.0,
            message: form.id.map(|id| MessageId(id.0)),
        }));
        commands.extend(self.heal.map(|[first, second]| Command::HealLink { first: first.0, second: second.0 }));
        match self.heal_all {
            Some(true) => commands.push(Command::HealAll),
            Some(false) => return Err(Problem::new(format!("{field}.heal_all"), "expected true")),
            None => {}
        }
        commands.extend(self.partition.as_ref().map(|Short(form)| Command::Partition {
            side: form.side.iter().map(|node| node.0).collect::<Vec<NodeId>>(),
            direction: form.direction.map_or(Direction::Both, |word| word.0),
        }));
        commands.extend(self.link.as_ref().map(|form| form.command(&format!("{field}.link"))).transpose()?);
        commands.extend(self.zone_outage.map(|ZoneName(zone)| Command::ZoneOutage { zone }));
        commands.extend(self.zone_return.map(|ZoneName(zone)| Command::ZoneReturn { zone }));
        commands.extend(self.crash_coordinator.map(|CoordinatorName(node)| Command::CrashCoordinator { node }));
        commands.extend(self.restart_coordinator.map(|CoordinatorName(node)| Command::RestartCoordinator { node }));
        if let Some(servers) = &self.place_coordinator {
            commands.push(Command::PlaceCoordinator { servers: servers.iter().map(|server| server.0).collect() });
        }
        if let Some(form) = &self.policy {
            let changes = rules(&format!("{field}.policy"), form)?;
            commands.push(Command::SetPolicy { changes });
        }
        commands.extend(self.workload.as_ref().map(|form| form.command(&format!("{field}.workload"))).transpose()?);
        Ok(commands)
    }
}

impl NewWorkloadForm {
    fn command(&self, field: &str) -> Result<Command, Problem> {
        let NodeId::Client(client) = self.client.0 else {
            return Err(Problem::new(format!("{field}.client"), "expected a client such as \"client 1\""));
        };
        if self.rate.is_some_and(|rate| rate.0 > RATE_LIMIT_PER_SECOND * 100) {
            let message = format!("expected at most {RATE_LIMIT_PER_SECOND}");
            return Err(Problem::new(format!("{field}.rate"), message));
        }
        if self.rate.is_none() && self.read_percent.is_none() {
            return Err(Problem::new(field, "expected rate or read_percent as well as the client"));
        }
        Ok(Command::SetWorkload {
            client,
            rate_per_second_hundredths: self.rate.map(|rate| rate.0),
            read_percent: self.read_percent.map(|percent| percent.0),
        })
    }
}

impl LinkForm {
    fn command(&self, field: &str) -> Result<Command, Problem> {
        let quality = LinkQuality {
            loss_per_mille: per_mille(field, "loss_percent", self.loss_percent)?,
            duplicate_per_mille: per_mille(field, "duplicate_percent", self.duplicate_percent)?,
            reorder_per_mille: per_mille(field, "reorder_percent", self.reorder_percent)?,
            slow_factor: self.slow_factor.map_or(1, |factor| factor.0),
        };
        let both_ways = self.both_ways.unwrap_or(true);
        Ok(Command::SetLink { from: self.from.0, to: self.to.0, both_ways, quality })
    }
}

/// The policy changes for a running cluster. `field` is their path.
fn rules(field: &str, form: &PolicyForm) -> Result<Vec<PolicyChange>, Problem> {
    let changes = form.changes().map_err(|name| {
        let message = "this setting can't change while the cluster is running; set it before the run starts";
        Problem::new(format!("{field}.{name}"), message)
    })?;
    if changes.is_empty() {
        return Err(Problem::new(field, "expected a setting, such as failover = \"manual\""));
    }
    Ok(changes)
}

fn per_mille(field: &str, name: &str, percent: Option<Hundredths>) -> Result<u16, Problem> {
    let hundredths = percent.map_or(0, |percent| percent.0);
    let per_mille = u16::try_from(hundredths / 10).ok().filter(|rate| *rate <= 1_000 && hundredths.is_multiple_of(10));
    let message = "expected a number from 0 to 100 with at most one decimal";
    per_mille.ok_or_else(|| Problem::new(format!("{field}.{name}"), message))
}

#[cfg(test)]
mod tests;
