//! The status of MySQL or MariaDB.

use super::{INCOMPLETE, OWN_HOST, ReplicaCount, observe_machines, observe_replicas, observe_version, report_stalled};
use crate::files::fault_kind::FaultKind;
use crate::files::file::File;
use crate::files::forms::Extract;
use crate::files::syntax::listing::{Line, Row};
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

const ENABLED: &str = "rpl_semi_sync_master_enabled";

struct Status<'t> {
    rows: Vec<Row<'t>>,
}

impl<'t> Status<'t> {
    fn new(lines: &[Line<'t>]) -> Self {
        let row = |line: &Line<'t>| {
            // A terminal turns tabs into spaces.
            let (key, value) = line.text.rsplit_once(['\t', ' ']).unwrap_or((line.text, ""));
            Row { line: line.number, key: key.trim_ascii_end(), value }
        };
        Self { rows: lines.iter().map(row).collect() }
    }

    /// Finds a row by MariaDB's name for it, which is MySQL's older one.
    fn get(&self, key: &str) -> Option<Row<'t>> {
        let old_name = |row: &Row| row.key.replace("_source_", "_master_").replace("_replica_c", "_slave_c");
        self.rows.iter().copied().find(|row| old_name(row) == key)
    }

    fn is_on(&self, key: &str) -> bool {
        self.get(key).is_some_and(|row| row.value == "ON")
    }
}

/// The replication that is happening, whatever the settings say.
struct Replication {
    replicas: ReplicaCount,
    is_semi_synchronous: bool,
}

pub(super) fn extract<'a>(file: &'a File<'a>, lines: &[Line<'a>]) -> Option<Extract<'a>> {
    let status = Status::new(lines);
    let version = status.get("Status of")?.value;
    let mut extract = Extract::live(file, if version.contains("MariaDB") { System::MariaDb } else { System::MySql });
    observe_version(version, &mut extract);
    check_engines(&status, &mut extract);
    check_role(&status, &mut extract);

    let senders: Vec<&Row> = status.rows.iter().filter(|row| row.key == "Sends to").collect();
    let line = senders.first().map_or(1, |row| row.line);
    observe_machines(line, senders.iter().map(|row| row.value).chain([OWN_HOST]), &mut extract);
    // Programs that only read the binary log have a sender too, but most don't register with a server ID.
    let registered = status.rows.iter().filter(|row| row.key.parse::<u32>().is_ok()).count();
    let Replication { replicas, is_semi_synchronous } =
        replication(&status, line, registered.min(senders.len()), &mut extract);

    let enabled = status.get(ENABLED);
    extract.set(enabled.map_or(1, |row| row.line), ENABLED, if is_semi_synchronous { "ON" } else { "OFF" });
    for row in &status.rows {
        let is_variable = row.key.starts_with(|first: char| first.is_ascii_lowercase());
        if is_variable && Some(*row) != enabled {
            extract.set(row.line, row.key, row.value);
        }
    }
    observe_replicas(line, "Binlog Dump", "replicas", replicas, &mut extract);
    if replicas.connected.max(replicas.needed) > 0 {
        extract.unknown_lag = Some(
            "This server doesn't know how far its replicas are behind. `SHOW REPLICA STATUS` shows that on each replica.",
        );
        extract.warn(line, "This assumes that no filter such as `binlog_do_db` leaves out a table, and that the replicas apply all that they receive.");
    }
    extract.require(&status.rows, &["sync_binlog", "innodb_flush_log_at_trx_commit", "log_bin"]);
    Some(extract)
}

fn check_engines(status: &Status, extract: &mut Extract) {
    let Some(row) = status.get("Tables without InnoDB") else {
        let sentence = format!("{INCOMPLETE} It needs the privileges PROCESS and those for SHOW REPLICA STATUS.");
        return extract.gap(1, &sentence, None);
    };
    let sentence = match row.value {
        "0" => return,
        "NULL" => "This user sees no table, so their engines are not known. Connect as one that sees all.",
        _ => "Some tables don't use InnoDB. A crash can lose more of those.",
    };
    extract.gap(row.line, sentence, None);
}

fn check_role(status: &Status, extract: &mut Extract) {
    if let Some(row) = status.get("read_only").filter(|row| row.value != "OFF") {
        extract.refuse(row.line, "this server is read-only; run the command on the one that takes the writes");
    } else if let Some(row) = status.get("Replica_IO_State").or(status.get("Slave_IO_State")) {
        extract.gap(
            row.line,
            "This server is a replica too. If another one takes the writes, run the command there.",
            None,
        );
    }
}

fn replication(status: &Status, line: usize, connected: usize, extract: &mut Extract) -> Replication {
    let mut replicas = ReplicaCount { connected, needed: 0 };
    let asynchronous = Replication { replicas, is_semi_synchronous: false };
    if !status.is_on(ENABLED) {
        return asynchronous;
    }
    let acking: usize = extract.parse(status.get("Rpl_semi_sync_master_clients")).unwrap_or(0);
    let awaited: usize = extract.parse(status.get("rpl_semi_sync_master_wait_for_slave_count")).unwrap_or(1);
    let never_times_out = extract.parse(status.get("rpl_semi_sync_master_timeout")) >= Some(DAY);
    if !status.is_on("Rpl_semi_sync_master_status") || (acking < awaited && !never_times_out) {
        extract.difference("Semi-synchronous replication is enabled, but has fallen back to asynchronous, or will at the next commit. The answer is for that state.");
        return asynchronous;
    }
    if acking < awaited {
        let problem =
            format!("Commits hang now, because they wait for {awaited} of the replicas and {acking} can answer");
        report_stalled(FaultKind::HangingCommits, line, &problem, extract);
        replicas.needed = awaited;
    } else if acking < connected {
        extract.difference(&format!(
            "Only {acking} of the {connected} replicas are semi-synchronous, so the answer counts only those."
        ));
        replicas.connected = acking;
    }
    Replication { replicas, is_semi_synchronous: true }
}
