//! Runs with the rules of real databases: unsynced writes, crashes of processes, step-downs, forced configurations
//! and backups. Their timers are as short as the simulator's own.

use replicarium_engine::sim::{CoordinatorId, ServerId, Stream};
use replicarium_engine::world::Command;

use super::{FAULTS_MS, draft_of};
use crate::options::pick;
use crate::scripted::Draft;

const FAILOVER: &str = "heartbeat_every = '50 ms'\ndetector = { time_out = '200 ms' }";
const STREAMING: &str = "[protocol]\nresend_after = '100 ms'\ndrop_after = '300 ms'";

pub fn draft(seed: u64, stream: &mut Stream) -> Draft {
    let (system, policy) = match stream.below(6) {
        0 => {
            let commit = pick(stream, &["on", "off"]);
            let names = pick(stream, &["", "ANY 1 (*)", "ANY 2 (*)"]);
            let own = format!("synchronous_commit = '{commit}'\nsynchronous_standby_names = '{names}'");
            (format!("'postgresql'\n{own}\nwal_writer_delay = '10ms'\n{STREAMING}"), FAILOVER.to_owned())
        }
        1 => {
            let mode = pick(stream, &["on", "off"]);
            let system = format!("'patroni'\nsynchronous_mode = '{mode}'\nuse_pg_rewind = {}", stream.below(2) == 0);
            (format!("{system}\n{STREAMING}"), format!("{FAILOVER}\nstep_down_after = '150 ms'"))
        }
        2 => {
            let acks = pick(stream, &["1", "all"]);
            let in_sync = pick(stream, &[1, 2]);
            let system = format!("'kafka'\nreplication.factor = 3\nacks = '{acks}'\nmin.insync.replicas = {in_sync}");
            (format!("{system}\n{STREAMING}"), FAILOVER.to_owned())
        }
        3 => {
            let fsync = pick(stream, &["always", "everysec"]);
            (format!("'redis'\nappendonly = true\nappendfsync = '{fsync}'\n{STREAMING}"), FAILOVER.to_owned())
        }
        4 => ("'etcd'\nelection-timeout = 250\nheartbeat-interval = 50".to_owned(), String::new()),
        _ => {
            let level = pick(stream, &["ONE", "QUORUM"]);
            let levels = format!("write_consistency = '{level}'\nread_consistency = '{level}'");
            let timers = "write_request_timeout = '150ms'\ncommitlog_sync_period = '1s'";
            (format!("'cassandra'\n{levels}\n{timers}"), "heartbeat_every = '50 ms'".to_owned())
        }
    };
    let backup = pick(stream, &["", "", "log_archive = '200 ms'", "every = '700 ms'\nserver = 'S3'"]);
    let backup = if backup.is_empty() { String::new() } else { format!("[[backups]]\nname = 'vault'\n{backup}\n") };
    let client = "[[clients]]\ntime_out = '800 ms'\nattempt_time_out = '200 ms'\n";
    let design = format!("[system]\nname = {system}\n[policy]\n{policy}\n{client}{client}{backup}");
    let mut draft = draft_of(seed, &design, stream);
    for _ in 0..3 {
        let at = stream.below(FAULTS_MS);
        let server = ServerId(pick(stream, &[1, 2, 3]));
        let node = CoordinatorId(1);
        let commands = match stream.below(6) {
            0 => vec![Command::CrashCoordinator { node }, Command::RestartCoordinator { node }],
            1 => vec![Command::ForceConfiguration { server }],
            2 => vec![Command::Restore { backup: None, to: None }],
            _ => vec![Command::CrashProcess { server }, Command::Restart { server }],
        };
        draft.commands.extend([at, at + 50 + stream.below(600)].into_iter().zip(commands));
    }
    draft
}
