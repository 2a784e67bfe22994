//! The status of PostgreSQL, alone or under Patroni.

use super::lag::{self, Lag};
use super::patroni::Patroni;
use super::{INCOMPLETE, OWN_HOST, ReplicaCount, observe_machines, observe_replicas, observe_version, report_stalled};
use crate::files::fault_kind::FaultKind;
use crate::files::file::File;
use crate::files::forms::Extract;
use crate::files::syntax::listing::{self, Line};
use crate::manager::Manager;
use crate::system::System;
use crate::value::StandbyNames;

/// `archive_command` may hold a password, so only the name of a known program is taken from it.
/// `reply_time` is read through JSON, because versions before 12 lack that column.
pub(super) const COMMAND: &str = "psql -XA \
    -c \"SELECT 'wal position' AS name, pg_current_wal_flush_lsn() - '0/0' AS bytes, pg_sleep(1) WHERE NOT pg_is_in_recovery()\" \
    -c \"SELECT name, current_setting(name) AS setting, source FROM pg_settings \
    WHERE name ~ '^(server_version|fsync|full_page_writes|synchronous_(commit|standby_names)|wal_(level|writer_delay|sender_timeout)|max_wal_senders|archive_(mode|timeout))' \
    UNION ALL SELECT 'in recovery', pg_is_in_recovery()::text, host(inet_server_addr()) \
    UNION ALL SELECT 'override', c, '' FROM pg_db_role_setting, unnest(setconfig) c WHERE c LIKE 'synchronous_commit=%' \
    UNION ALL SELECT 'unlogged tables', count(*)::text, '' FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' \
    UNION ALL SELECT 'hanging commits', count(*)::text, '' FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query_start < now() - interval '3 s' \
    UNION ALL SELECT 'archiver', (last_archived_time > coalesce(last_failed_time, 'epoch'))::text, \
    substring(current_setting('archive_command') FROM '^[^#]*(pgbackrest|wal-[ge]|barman|pg_probackup|wal-archive)') FROM pg_stat_archiver \
    UNION ALL SELECT CASE WHEN replay_lsn IS NULL OR pid IN (SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'logical') THEN 'receiver' ELSE 'standby' END, \
    concat(state, ' ', sync_state, ' ', floor(extract(epoch FROM flush_lag)), ' ', host(client_addr), ' ', flush_lsn - '0/0', ' ', \
    floor(extract(epoch FROM now() - (to_jsonb(r) ->> 'reply_time')::timestamptz))), application_name FROM pg_stat_replication r\"";

/// An idle standby replies every 10 s by default. The time of a reply is from its own clock, which may be a little off.
const IDLE_SILENCE_SECONDS_LIMIT: i64 = 30;
/// A standby that is receiving WAL replies after each flush.
const BUSY_SILENCE_SECONDS_LIMIT: i64 = 2;

/// The values of `synchronous_commit`, from the weakest to the strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum CommitLevel {
    Off,
    Local,
    RemoteWrite,
    On,
    RemoteApply,
}

impl CommitLevel {
    fn from_row(row: &Row) -> Self {
        match &*row.value.trim_start_matches("synchronous_commit=").to_ascii_lowercase() {
            "local" => Self::Local,
            "remote_write" => Self::RemoteWrite,
            "on" | "true" | "yes" | "1" => Self::On,
            "remote_apply" => Self::RemoteApply,
            _ => Self::Off,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Off => "off",
            Self::Local => "local",
            Self::RemoteWrite => "remote_write",
            Self::On => "on",
            Self::RemoteApply => "remote_apply",
        }
    }

    fn waits_for_standbys(self) -> bool {
        self > Self::Local
    }
}

struct Row<'t> {
    line: usize,
    name: &'t str,
    value: &'t str,
    /// A setting's source, a standby's name, the primary's address or the archiver's program.
    detail: &'t str,
}

impl<'t> Row<'t> {
    fn parse(line: &Line<'t>) -> Option<Self> {
        let (name, rest) = line.text.split_once('|')?;
        let (value, detail) = rest.split_once('|')?;
        Some(Self { line: line.number, name, value, detail })
    }

    fn setting(&self) -> listing::Row<'t> {
        listing::Row { line: self.line, key: self.name, value: self.value }
    }
}

struct Status<'t> {
    rows: Vec<Row<'t>>,
    /// The end of the primary's WAL in bytes, a second before the rows were read.
    earlier_position: Option<u64>,
    is_complete: bool,
}

impl<'t> Status<'t> {
    fn all(&self, name: &'static str) -> impl Iterator<Item = &Row<'t>> {
        self.rows.iter().filter(move |row| row.name == name)
    }

    fn get(&self, name: &'static str) -> Option<&Row<'t>> {
        self.all(name).next()
    }

    fn shows_all_standbys(&self) -> bool {
        self.is_complete && self.all("receiver").all(|row| !row.value.trim_ascii().is_empty())
    }
}

/// A row of `pg_stat_replication`.
struct Standby<'t> {
    line: usize,
    name: &'t str,
    address: &'t str,
    is_streaming: bool,
    is_synchronous: bool,
    is_silent: bool,
    lag: Lag,
}

impl<'t> Standby<'t> {
    fn parse(row: &Row<'t>, earlier_position: Option<u64>) -> Self {
        // A null is an empty word, and older commands print only the first four.
        let mut words = row.value.split(' ');
        let [state, sync_state, flush_lag, address, position, silence] =
            std::array::from_fn(|_| words.next().unwrap_or_default());
        let mut lag = match (position.parse::<u64>(), earlier_position) {
            (Ok(position), Some(earlier)) if position < earlier => Lag::Behind,
            (Ok(_), Some(_)) => Lag::UpToDate,
            _ => Lag::Unknown,
        };
        let limit = if lag == Lag::Behind { BUSY_SILENCE_SECONDS_LIMIT } else { IDLE_SILENCE_SECONDS_LIMIT };
        let is_silent = silence.parse::<i64>().is_ok_and(|seconds| seconds > limit);
        if is_silent || !matches!(flush_lag, "" | "0") {
            lag = Lag::Behind;
        }
        Self {
            line: row.line,
            name: row.detail,
            address,
            is_streaming: state == "streaming",
            is_synchronous: matches!(sync_state, "sync" | "quorum" | "potential"),
            is_silent,
            lag,
        }
    }
}

pub(super) fn extract<'a>(file: &'a File<'a>, lines: &[Line<'a>], wanted: Option<System>) -> Option<Extract<'a>> {
    let header = lines.iter().position(|line| line.text == "name|setting|source")?;
    let preamble = &lines[..header];
    let table = &lines[header + 1..];
    let patroni = Patroni::parse(preamble);
    let is_patroni = patroni.is_some() || wanted == Some(System::Patroni);
    let mut extract = Extract::live(file, if is_patroni { System::Patroni } else { System::PostgreSql });
    let rows: Vec<Row> = table.iter().filter_map(Row::parse).collect();
    // psql ends with the number of rows, in the user's language.
    let footer = format!("({} ", rows.len());
    let is_complete = table.iter().any(|line| line.text.starts_with(&footer));
    let position = preamble.iter().filter_map(Row::parse).find(|row| row.name == "wal position");
    let status = Status { rows, earlier_position: extract.parse(position.map(|row| row.setting())), is_complete };
    if status.get("in recovery").is_none() && status.get("server_version_num").is_none() {
        return None;
    }

    observe_version(status.get("server_version").map_or("", |row| row.value), &mut extract);
    if !is_complete || (is_patroni && patroni.is_none()) {
        extract.gap(1, INCOMPLETE, None);
    }
    read_server(&status, &mut extract);
    archive(status.get("archive_mode"), status.get("archiver"), &mut extract);
    read_replication(&status, patroni.as_ref(), &mut extract);
    let settings: Vec<listing::Row> = status.rows.iter().map(Row::setting).collect();
    extract.require(&settings, &["fsync", "full_page_writes", "synchronous_commit", "synchronous_standby_names"]);
    Some(extract)
}

fn read_server(status: &Status, extract: &mut Extract) {
    if let Some(row) = status.get("in recovery").filter(|row| row.value != "false") {
        extract.refuse(row.line, "this server is a standby; run the command on the primary");
    }
    for row in &status.rows {
        let depends_on_state = matches!(row.name, "synchronous_commit" | "synchronous_standby_names" | "archive_mode");
        if !depends_on_state {
            extract.set(row.line, row.name, row.value);
        }
    }
    if extract.system == System::PostgreSql && status.rows.iter().any(|row| row.detail == "command line") {
        extract.manager = Some(Manager::CommandLine);
    }
    if let Some(row) = status.get("unlogged tables").filter(|row| row.value != "0") {
        extract.gap(row.line, "This database has unlogged tables, which a crash empties. To judge only the others, connect to another database.", None);
    }
    if let Some(row) = status.get("hanging commits").filter(|row| row.value != "0") {
        report_stalled(
            FaultKind::HangingCommits,
            row.line,
            "A statement that began over 3 s ago is waiting for a standby",
            extract,
        );
    }
}

fn archive(mode: Option<&Row>, archiver: Option<&Row>, extract: &mut Extract) {
    let (Some(mode), Some(archiver)) = (mode, archiver) else { return };
    let works = archiver.value == "true" && !archiver.detail.is_empty();
    extract.set(mode.line, mode.name, if works { mode.value } else { "off" });
    match (mode.value, archiver.value) {
        ("off", _) => {}
        _ if works => extract.set(archiver.line, "archive_command", "known"),
        (_, "true") => extract.warn(mode.line, "WAL goes to an unknown program, so the archive doesn't count. If it is off-site, give archive_mode as on with --set, or in the form."),
        _ => extract.difference("`archive_mode` is on, but archiving fails or has never succeeded, so the archive doesn't count."),
    }
}

fn read_replication(status: &Status, patroni: Option<&Patroni>, extract: &mut Extract) {
    let level = commit_level(status, extract);
    report_receivers(status, extract);
    let standbys = standbys(status, level, extract);
    if let Some(patroni) = patroni {
        let synchronous = standbys.iter().filter(|standby| standby.is_synchronous).count();
        patroni.read(standbys.len(), synchronous, extract);
        if patroni.chooses_standbys() {
            // Strict mode writes `*` while it has no standby. The repaired cluster has one.
            let awaits_any = status.get("synchronous_standby_names").is_some_and(|row| row.value.contains('*'));
            let count = ReplicaCount { connected: standbys.len().min(patroni.members - 1), needed: awaits_any.into() };
            return observe_replicas(1, "pg_stat_replication", "standbys", count, extract);
        }
    }
    named_standbys(status, &standbys, level, extract);
}

/// Takes the weakest `synchronous_commit` of any role or database.
fn commit_level(status: &Status, extract: &mut Extract) -> CommitLevel {
    let Some(own) = status.get("synchronous_commit") else { return CommitLevel::On };
    let weaker = status.all("override").filter(|row| CommitLevel::from_row(row) < CommitLevel::from_row(own));
    let weakest = weaker.min_by_key(|row| CommitLevel::from_row(row)).unwrap_or(own);
    let level = CommitLevel::from_row(weakest);
    extract.set(weakest.line, own.name, level.name());
    if weakest.line != own.line {
        extract.difference(&format!("A role or database sets `synchronous_commit` to {}, and the answer is for its commits. Undo that with ALTER ROLE or ALTER DATABASE.", level.name()));
    }
    if matches!(own.detail, "user" | "database" | "database user" | "client" | "session") {
        let sentence =
            "This session hides the server's `synchronous_commit`. Connect as another role, or to another database.";
        extract.gap(own.line, sentence, Some("synchronous_commit"));
    }
    level
}

/// Reports the programs that receive WAL but can't be promoted.
fn report_receivers(status: &Status, extract: &mut Extract) {
    for row in status.all("receiver") {
        if row.value.trim_ascii().is_empty() {
            extract.gap(row.line, "This role can't see the standbys. Connect as one that has pg_monitor.", None);
        } else if Standby::parse(row, None).is_synchronous {
            extract.gap(
                row.line,
                "Commits may wait for this receiver, which is no standby that could be promoted.",
                None,
            );
        } else {
            extract.warn(
                row.line,
                "This receiver is no standby, but a `*` in `synchronous_standby_names` would match it.",
            );
        }
    }
}

/// The standbys that the answer counts.
fn standbys<'t>(status: &Status<'t>, level: CommitLevel, extract: &mut Extract) -> Vec<Standby<'t>> {
    let mut standbys: Vec<Standby> =
        status.all("standby").map(|row| Standby::parse(row, status.earlier_position)).collect();
    if standbys.iter().any(|standby| !standby.is_streaming) {
        extract.difference("A standby is connected but still catching up, so it doesn't count.");
        standbys.retain(|standby| standby.is_streaming);
    }
    let line = standbys.first().map_or(1, |first| first.line);
    let lags: Vec<Lag> = standbys.iter().map(|standby| standby.lag).collect();
    if lag::report(line, &lags, "standby", extract) {
        // A slow synchronous standby delays commits, but loses none.
        let is_awaited = |standby: &Standby| level.waits_for_standbys() && standby.is_synchronous && !standby.is_silent;
        standbys.retain(|standby| standby.lag != Lag::Behind || is_awaited(standby));
        if standbys.len() < lags.len() {
            lag::report_left_out("standby", extract);
        }
    }
    let own_address = status.get("in recovery").map_or("", |row| row.detail);
    let hosts = standbys.iter().map(|standby| if standby.address == own_address { OWN_HOST } else { standby.address });
    observe_machines(line, hosts.chain([OWN_HOST]), extract);
    standbys
}

/// Reduces `synchronous_standby_names` to the standbys that can answer.
fn named_standbys(status: &Status, standbys: &[Standby], level: CommitLevel, extract: &mut Extract) {
    let Some(row) = status.get("synchronous_standby_names") else { return };
    let awaited: Vec<&str> = standbys.iter().filter(|one| one.is_synchronous).map(|one| one.name).collect();
    let mut value = row.value.to_owned();
    let mut count = ReplicaCount { connected: standbys.len(), needed: 0 };
    match StandbyNames::parse(row.value) {
        Some(mut list) if awaited.len() >= list.count => {
            let listed = list.names.len();
            list.names.retain(|name| name == "*" || awaited.iter().any(|own| own.eq_ignore_ascii_case(name)));
            if list.names.len() < listed {
                extract.difference("Not all standbys in `synchronous_standby_names` are connected, so the answer counts only those that are.");
            }
            // Several standbys can share one name.
            if awaited.len() > list.names.len() && awaited.len() == count.connected {
                list.names = vec!["*".to_owned()];
            }
            value = list.to_string();
        }
        Some(list) if level.waits_for_standbys() => {
            if status.shows_all_standbys() {
                let problem = format!(
                    "Commits hang now, because they wait for {} of the named standbys and {} can answer",
                    list.count,
                    awaited.len()
                );
                report_stalled(FaultKind::HangingCommits, row.line, &problem, extract);
            }
            count.needed = list.count;
        }
        _ => {}
    }
    extract.set(row.line, row.name, &value);
    observe_replicas(row.line, "pg_stat_replication", "standbys", count, extract);
}
