//! The status of PostgreSQL, alone or under Patroni.

use super::{INCOMPLETE, Lines, observe_machines, observe_version, report_stalled};
use crate::files::file::{File, Priority};
use crate::files::forms::{Unit, live};
use crate::manager::COMMAND_LINE;
use crate::setting::{Source, Support};
use crate::system::System;
use crate::value::StandbyNames;

/// `archive_command` may hold a password, so only the name of a known program is taken from it.
pub(super) const COMMAND: &str = "psql -XA -c \"SELECT name, current_setting(name) AS setting, source FROM pg_settings \
    WHERE name ~ '^(server_version|fsync|full_page_writes|synchronous_(commit|standby_names)|wal_(level|writer_delay|sender_timeout)|max_wal_senders|archive_(mode|timeout))' \
    UNION ALL SELECT 'in recovery', pg_is_in_recovery()::text, host(inet_server_addr()) \
    UNION ALL SELECT 'override', c, '' FROM pg_db_role_setting, unnest(setconfig) c WHERE c LIKE 'synchronous_commit=%' \
    UNION ALL SELECT 'unlogged tables', count(*)::text, '' FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' \
    UNION ALL SELECT 'hanging commits', count(*)::text, '' FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query_start < now() - interval '3 s' \
    UNION ALL SELECT 'archiver', (last_archived_time > coalesce(last_failed_time, 'epoch'))::text, \
    substring(current_setting('archive_command') FROM '^[^#]*(pgbackrest|wal-[ge]|barman|pg_probackup|wal-archive)') FROM pg_stat_archiver \
    UNION ALL SELECT CASE WHEN replay_lsn IS NULL OR pid IN (SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'logical') THEN 'receiver' ELSE 'standby' END, \
    concat(state, ' ', sync_state, ' ', floor(extract(epoch FROM flush_lag)), ' ', host(client_addr)), application_name FROM pg_stat_replication\"";

pub(super) const PATRONI_COMMAND: &str = "{ patronictl show-config && patronictl list -f yaml; } | grep -E \
    '^(ttl|loop_wait|retry_timeout|pause|failsafe_mode|synchronous_.*|.*_start_timeout):|use_pg_rewind:|Role:|no(failover|sync): true|_priority: 0'";

/// From the weakest on.
const COMMIT_LEVELS: [&str; 5] = ["off", "local", "remote_write", "on", "remote_apply"];

struct Row<'t> {
    line: usize,
    name: &'t str,
    value: &'t str,
    /// A setting's source, or a standby's name.
    detail: &'t str,
}

impl Row<'_> {
    /// Of a standby: its state, whether it is synchronous, its lag in seconds, and its address.
    fn word(&self, index: usize) -> &str {
        self.value.split(' ').nth(index).unwrap_or_default()
    }

    fn is_awaited(&self) -> bool {
        matches!(self.word(1), "sync" | "quorum" | "potential")
    }
}

pub(super) fn unit<'a>(file: &'a File<'a>, lines: &Lines<'a>, wanted: Option<System>) -> Option<Unit<'a>> {
    let start = lines.iter().position(|(_, line)| *line == "name|setting|source")?;
    let row = |&(line, text): &(usize, &'a str)| {
        let (name, rest) = text.split_once('|')?;
        rest.split_once('|').map(|(value, detail)| Row { line, name, value, detail })
    };
    let rows: Vec<Row> = lines[start + 1..].iter().filter_map(row).collect();
    let get = |name: &str| rows.iter().find(|row| row.name == name);
    let recovery = get("in recovery");
    if recovery.is_none() && get("server_version_num").is_none() {
        return None;
    }
    let members = lines[..start].iter().filter(|(_, line)| line.starts_with("Role:")).count();
    let mut unit = Unit::live(
        file,
        if members > 0 || wanted == Some(System::Patroni) { System::Patroni } else { System::PostgreSql },
    );
    observe_version(get("server_version").map_or("", |row| row.value), &mut unit);
    // psql ends with the number of rows, in the user's language.
    let footer = format!("({} ", rows.len());
    let is_whole = lines.iter().any(|(_, line)| line.starts_with(&footer));
    if !is_whole || (unit.system == System::Patroni && members == 0) {
        unit.gap(1, INCOMPLETE, None);
    }
    if let Some(row) = recovery.filter(|row| row.value != "false") {
        unit.refuse(row.line, "this server is a standby; run the command on the primary");
    }
    let is_special = |name| matches!(name, "synchronous_commit" | "synchronous_standby_names" | "archive_mode");
    for row in rows.iter().filter(|row| !is_special(row.name)) {
        unit.write("live", row.line, row.name, row.value);
    }
    if unit.system == System::PostgreSql && rows.iter().any(|row| row.detail == "command line") {
        unit.manager = Some(COMMAND_LINE);
    }
    if let Some(row) = get("unlogged tables").filter(|row| row.value != "0") {
        unit.gap(row.line, "This database has unlogged tables, which a crash empties. To judge only the others, connect to another database.", None);
    }
    if let Some(row) = get("hanging commits").filter(|row| row.value != "0") {
        report_stalled(row.line, "A statement that began over 3 s ago is waiting for a standby", &mut unit);
    }
    archive(get("archive_mode"), get("archiver"), &mut unit);
    // Standbys that are cut off from the output, or hidden in it, may answer.
    let sees_all = is_whole && !rows.iter().any(|row| row.name == "receiver" && row.value.trim_ascii().is_empty());
    let waits = commit_level(&rows, &mut unit);
    let mut standbys = standbys(&rows, recovery.map_or("", |row| row.detail), &mut unit);
    let names = get("synchronous_standby_names");
    if members > 0 && patroni(&lines[..start], &standbys, &mut unit) {
        standbys.truncate(members - 1);
        unit.give(
            1,
            "pg_stat_replication",
            "standbys",
            standbys.len().max(usize::from(names.is_some_and(|row| row.value.contains('*')))),
        );
    } else if let Some(names) = names {
        named_standbys(names, &standbys, waits, sees_all, &mut unit);
    }
    let listed: Vec<live::Row> = rows.iter().map(|row| (row.line, row.name, row.value)).collect();
    Some(live::partial(unit, &listed, "fsync full_page_writes synchronous_commit synchronous_standby_names"))
}

fn archive(mode: Option<&Row>, archiver: Option<&Row>, unit: &mut Unit) {
    let (Some(mode), Some(archiver)) = (mode, archiver) else { return };
    let works = archiver.value == "true" && !archiver.detail.is_empty();
    unit.write("live", mode.line, mode.name, if works { mode.value } else { "off" });
    match (mode.value, archiver.value) {
        ("off", _) => {}
        _ if works => unit.write("live", archiver.line, "archive_command", "known"),
        (_, "true") => unit.warn(mode.line, "WAL goes to an unknown program, so the archive doesn't count. If it is off-site, give archive_mode as on with --set, or in the form."),
        _ => unit.differ("`archive_mode` is on, but archiving fails or has never succeeded, so the archive doesn't count."),
    }
}

/// Takes the weakest `synchronous_commit` of any role or database, and returns whether commits wait for standbys.
fn commit_level(rows: &[Row], unit: &mut Unit) -> bool {
    let rank = |value: &str| {
        let value = value.trim_start_matches("synchronous_commit=").to_ascii_lowercase();
        COMMIT_LEVELS.iter().position(|level| *level == value).unwrap_or(if matches!(&*value, "true" | "yes" | "1") {
            3
        } else {
            0
        })
    };
    let Some(own) = rows.iter().find(|row| row.name == "synchronous_commit") else { return true };
    let weakest = rows
        .iter()
        .filter(|row| row.name == "override" && rank(row.value) < rank(own.value))
        .min_by_key(|row| rank(row.value));
    let (line, level) = weakest.map_or((own.line, rank(own.value)), |row| (row.line, rank(row.value)));
    unit.write("live", line, own.name, COMMIT_LEVELS[level]);
    if weakest.is_some() {
        unit.differ(&format!("A role or database sets `synchronous_commit` to {}, and the answer is for its commits. Undo that with ALTER ROLE or ALTER DATABASE.", COMMIT_LEVELS[level]));
    }
    if matches!(own.detail, "user" | "database" | "database user" | "client" | "session") {
        unit.gap(
            own.line,
            "This session hides the server's `synchronous_commit`. Connect as another role, or to another database.",
            Some("synchronous_commit"),
        );
    }
    level > 1
}

/// The standbys that are streaming. `own_address` is the primary's.
fn standbys<'r>(rows: &'r [Row], own_address: &str, unit: &mut Unit) -> Vec<&'r Row<'r>> {
    for row in rows.iter().filter(|row| row.name == "receiver") {
        if row.value.trim_ascii().is_empty() {
            unit.gap(row.line, "This role can't see the standbys. Connect as one that has pg_monitor.", None);
        } else if row.is_awaited() {
            unit.gap(row.line, "Commits may wait for this receiver, which is no standby that could be promoted.", None);
        } else {
            unit.warn(
                row.line,
                "This receiver is no standby, but a `*` in `synchronous_standby_names` would match it.",
            );
        }
    }
    let (streaming, others): (Vec<&Row>, Vec<&Row>) =
        rows.iter().filter(|row| row.name == "standby").partition(|row| row.word(0) == "streaming");
    if !others.is_empty() {
        unit.differ("A standby is connected but still catching up, so it doesn't count.");
    }
    if let Some(first) = streaming.first() {
        let addresses =
            streaming.iter().map(|row| row.word(3)).map(|address| if address == own_address { "" } else { address });
        observe_machines(first.line, addresses.chain([""]), unit);
        if streaming.iter().all(|row| !matches!(row.word(2), "" | "0")) {
            report_stalled(
                first.line,
                "Every standby lags by a second or more, and a failover can lose that much",
                unit,
            );
        }
    }
    streaming
}

fn named_standbys(names: &Row, standbys: &[&Row], waits: bool, sees_all: bool, unit: &mut Unit) {
    let awaited: Vec<&str> = standbys.iter().filter(|row| row.is_awaited()).map(|row| row.detail).collect();
    let mut value = names.value.to_owned();
    let mut count = standbys.len();
    if let Some(mut list) = StandbyNames::parse(names.value) {
        let wanted = list.count;
        let listed = list.names.len();
        if awaited.len() >= wanted {
            list.names.retain(|name| name == "*" || awaited.iter().any(|own| own.eq_ignore_ascii_case(name)));
            if list.names.len() < listed {
                unit.differ("Not all standbys in `synchronous_standby_names` are connected, so the answer counts only those that are.");
            }
            if awaited.len() > list.names.len() && awaited.len() == count {
                list.names = vec!["*".to_owned()];
            }
            value = list.to_string();
        } else if waits {
            let problem = format!(
                "Commits hang, because they wait for {wanted} of the named standbys and {} can answer",
                awaited.len()
            );
            if sees_all {
                report_stalled(names.line, &problem, unit);
            }
            count = count.max(wanted);
        }
    }
    unit.write("live", names.line, names.name, &value);
    unit.give(names.line, "pg_stat_replication", "standbys", count.min(8));
}

/// Reads the lines from `patronictl`, and returns whether Patroni chooses the synchronous standbys.
fn patroni(lines: &Lines, standbys: &[&Row], unit: &mut Unit) -> bool {
    let get = |key: &str| {
        lines.iter().find_map(|(number, line)| Some((*number, line.strip_prefix(key)?.strip_prefix(": ")?)))
    };
    let is_on = |key| {
        get(key).is_some_and(|(_, value)| {
            !matches!(&*value.trim_matches('\'').to_ascii_lowercase(), "false" | "off" | "no" | "0" | "null")
        })
    };
    let is_short = is_on("synchronous_mode") && !standbys.iter().any(|row| row.is_awaited());
    let has_fallen_back = is_short && !is_on("synchronous_mode_strict") && !standbys.is_empty();
    if is_short && is_on("synchronous_mode_strict") {
        report_stalled(1, "Commits hang, because strict mode has no synchronous standby", unit);
    } else if is_short {
        unit.differ("`synchronous_mode` is on, but no standby is synchronous now, so commits wait for none.");
    }
    let own = System::Patroni
        .settings()
        .iter()
        .filter(|one| one.source == Source::Patroni && one.support != Support::Ignored);
    for setting in own.filter(|setting| setting.name != "use_pg_rewind") {
        let (line, value) = setting.names().find_map(get).unwrap_or((1, setting.default));
        let value = if has_fallen_back && setting.name == "synchronous_mode" { "off" } else { value };
        unit.push("dynamic.yml", Priority::Live, line, &format!("{}: {value}", setting.name));
    }
    for (key, start) in [("pause", ""), ("failsafe_mode", ""), ("use_pg_rewind", "postgresql: ")] {
        if let Some((line, value)) = get(key) {
            let text = if start.is_empty() { format!("{key}: {value}") } else { format!("{start}{{{key}: {value}}}") };
            unit.push("dynamic.yml", Priority::Live, line, &text);
        }
    }
    if let Some((line, _)) = ["nofailover", "nosync", "failover_priority", "sync_priority"].into_iter().find_map(get) {
        unit.gap(line, "A member with this tag can't take over or be synchronous, which is not simulated.", None);
    }
    is_on("synchronous_mode")
}
