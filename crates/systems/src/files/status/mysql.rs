//! The status of MySQL or MariaDB.

use super::{INCOMPLETE, Lines, observe_machines, observe_version, report_stalled};
use crate::files::file::File;
use crate::files::forms::{Unit, live};
use crate::system::System;

/// A timeout from this many milliseconds on outlasts any incident.
const DAY: u64 = 86_400_000;

/// `cut` drops the columns that may hold a replica's password.
pub(super) fn command(client: &str, replicas: &str) -> String {
    format!(
        "{client} -B -e \"SELECT 'Status of' AS Variable_name, VERSION() AS Value; SHOW GLOBAL VARIABLES WHERE Variable_name REGEXP \
         '^(rpl_semi_sync|sync_binlog|innodb_flush_(log|method))' OR Variable_name IN ('log_bin', 'read_only', 'innodb_doublewrite', 'wsrep_on', \
         'group_replication_group_name'); SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync%'; SHOW REPLICA STATUS; {replicas}; \
         SELECT 'Sends to' AS Variable_name, HOST FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'; \
         SELECT 'Tables without InnoDB' AS Variable_name, SUM(ENGINE <> 'InnoDB') AS Value FROM information_schema.TABLES \
         WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')\" | cut -f 1,2"
    )
}

pub(super) fn unit<'a>(file: &'a File<'a>, lines: &Lines<'a>) -> Option<Unit<'a>> {
    // A terminal turns tabs into spaces.
    let row = |&(number, line): &(usize, &'a str)| {
        let (name, value) = line.rsplit_once(['\t', ' ']).unwrap_or((line, ""));
        (number, name.trim_ascii_end(), value)
    };
    let rows: Vec<live::Row> = lines.iter().map(row).collect();
    let get = |name: &str| {
        rows.iter().find(|row| row.1.replace("_source_", "_master_").replace("_replica_c", "_slave_c") == name)
    };
    let version = get("Status of")?.2;
    let mut unit = Unit::live(file, if version.contains("MariaDB") { System::MariaDb } else { System::MySql });
    observe_version(version, &mut unit);
    match get("Tables without InnoDB") {
        None => unit.gap(
            1,
            &format!("{INCOMPLETE} It needs the privileges PROCESS and those for SHOW REPLICA STATUS."),
            None,
        ),
        Some((_, _, "0")) => {}
        Some((line, _, "NULL")) => unit.gap(
            *line,
            "This user sees no table, so their engines are not known. Connect as one that sees all.",
            None,
        ),
        Some((line, ..)) => unit.gap(*line, "Some tables don't use InnoDB. A crash can lose more of those.", None),
    }
    let follows = get("Replica_IO_State").or(get("Slave_IO_State"));
    if let Some((line, ..)) = get("read_only").filter(|row| row.2 != "OFF") {
        unit.refuse(*line, "this server is read-only; run the command on the one that takes the writes");
    } else if let Some((line, ..)) = follows {
        unit.gap(*line, "This server is a replica too. If another one takes the writes, run the command there.", None);
    }
    let senders: Vec<&live::Row> = rows.iter().filter(|row| row.1 == "Sends to").collect();
    let line = senders.first().map_or(1, |row| row.0);
    observe_machines(line, senders.iter().map(|row| row.2).chain([""]), &mut unit);
    // Programs that only read the binary log have a sender too, but most don't register.
    let mut replicas = rows.iter().filter(|row| row.1.parse::<u32>().is_ok()).count().min(senders.len());
    let number = |name| get(name).and_then(|row| row.2.parse::<u64>().ok());
    let acking = number("Rpl_semi_sync_master_clients").and_then(|count| usize::try_from(count).ok()).unwrap_or(0);
    let awaited =
        number("rpl_semi_sync_master_wait_for_slave_count").and_then(|count| usize::try_from(count).ok()).unwrap_or(1);
    let enabled = get("rpl_semi_sync_master_enabled");
    let mut waits = enabled.is_some_and(|row| row.2 == "ON");
    let is_active = get("Rpl_semi_sync_master_status").is_some_and(|row| row.2 == "ON");
    if waits && is_active && acking < awaited && number("rpl_semi_sync_master_timeout") >= Some(DAY) {
        report_stalled(
            line,
            &format!("Commits hang, because they wait for {awaited} of the replicas and {acking} can answer"),
            &mut unit,
        );
        replicas = replicas.max(awaited);
    } else if waits && (!is_active || acking < awaited) {
        unit.differ("Semi-synchronous replication is enabled, but has fallen back to asynchronous, or will at the next commit. The answer is for that state.");
        waits = false;
    } else if waits && acking < replicas {
        unit.differ(&format!(
            "Only {acking} of the {replicas} replicas are semi-synchronous, so the answer counts only those."
        ));
        replicas = acking;
    }
    unit.write(
        "live",
        enabled.map_or(1, |row| row.0),
        "rpl_semi_sync_master_enabled",
        if waits { "ON" } else { "OFF" },
    );
    for (line, key, value) in
        rows.iter().filter(|row| Some(*row) != enabled && row.1.starts_with(|first: char| first.is_ascii_lowercase()))
    {
        unit.write("live", *line, key, value);
    }
    unit.give(line, "Binlog Dump", "replicas", replicas.min(8));
    if replicas > 0 {
        unit.warn(line, "This assumes that no filter such as `binlog_do_db` leaves out a table, and that the replicas apply all that they receive.");
    }
    Some(live::partial(unit, &rows, "sync_binlog innodb_flush_log_at_trx_commit log_bin"))
}
