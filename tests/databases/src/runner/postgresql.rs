//! Drives `postgres` with `psql`. Each key is a row of one table.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, bail, ensure};
use database_cases::{Action, Answer, Condition, Node, Settings};
use rustix::process::{Pid, Signal, kill_process};

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;
use super::driver::{Driver, Keys, keys};
use super::{processes, wait};

/// Settings that keep a server small and inside its folder. `pg_rewind` needs the old WAL.
pub const BASE_SETTINGS: [(&str, &str); 4] = [
    ("unix_socket_directories", ""),
    ("dynamic_shared_memory_type", "mmap"),
    ("shared_buffers", "8MB"),
    ("wal_keep_size", "128MB"),
];

pub struct Postgresql;

/// Runs `initdb` once. A copy of a cleanly stopped server is a valid base backup.
pub fn create_template(programs: &Programs, shared: &Path) -> Result<()> {
    let data = shared.join("template");
    let mut initdb = programs.command("initdb");
    initdb.args(["--username=postgres", "--auth=trust", "--wal-segsize=1", "--no-sync"]).arg(&data);
    Client::start(&mut initdb, "")?.finish()?.success().context("initdb failed")?;
    let mut postgres = programs.command("postgres");
    postgres.args(["--single", "-c", "exit_on_error=on", "-D"]).arg(&data).arg("postgres");
    Client::start(&mut postgres, "CREATE TABLE keys (key text)\n")?.finish()?.success().map(drop)
}

/// Gives a node its data folder. All nodes but the first are standbys.
pub fn copy_template(cluster: &Cluster, node: Node) -> Result<()> {
    let data = cluster.folder(node).join("data");
    cluster.copy_data("template", node)?;
    if node != Node::FIRST {
        fs::write(data.join("standby.signal"), "")?;
    }
    Ok(())
}

fn settings(cluster: &Cluster, node: Node) -> Settings {
    let base = BASE_SETTINGS.map(|(name, value)| (name.to_owned(), value.to_owned()));
    base.into_iter().chain(cluster.case.settings_of(node)).collect()
}

fn wait_for_connections(cluster: &Cluster, node: Node) -> Result<()> {
    wait::until(&format!("{node} to accept connections"), || Ok(query(cluster, node, "SELECT 1")?.is_success))
}

fn wait_for_standbys(cluster: &Cluster) -> Result<()> {
    let all = Condition::Replicas(usize::from(cluster.case.nodes) - 1);
    wait::until("the standbys to stream", || Postgresql.holds(cluster, Node::FIRST, &all))
}

fn connection(port: u16, name: &str) -> String {
    format!("host=127.0.0.1 port={port} user=postgres dbname=postgres application_name={name}")
}

fn psql(cluster: &Cluster, node: Node, name: &str, statements: &[&str]) -> Result<Client> {
    let mut psql = cluster.programs.command("psql");
    psql.args(["--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--set=ON_ERROR_STOP=1"]);
    psql.args(statements.iter().map(|statement| format!("--command={statement}")));
    Client::start(psql.arg(connection(cluster.port(node).direct, name)), "")
}

fn query(cluster: &Cluster, node: Node, sql: &str) -> Result<Reply> {
    psql(cluster, node, "runner", &[sql])?.finish()
}

pub fn returns(cluster: &Cluster, node: Node, sql: &str, expected: &str) -> Result<bool> {
    Ok(query(cluster, node, sql)?.ok().is_some_and(|output| output == expected))
}

fn is_disconnected(reply: &Reply) -> bool {
    ["connection to server", "terminating connection"].iter().any(|text| reply.errors.contains(text))
}

fn write_configuration(cluster: &Cluster, node: Node, primary: Option<Node>) -> Result<()> {
    let mut settings = settings(cluster, node);
    settings.insert("listen_addresses".to_owned(), "127.0.0.1".to_owned());
    settings.insert("port".to_owned(), cluster.port(node).direct.to_string());
    if let Some(primary) = primary {
        settings.insert("primary_conninfo".to_owned(), connection(cluster.port(primary).proxied, &node.to_string()));
    }
    let lines: Vec<String> = settings.iter().map(|(name, value)| format!("{name} = '{value}'\n")).collect();
    let data = cluster.folder(node).join("data");
    fs::write(data.join("postgresql.auto.conf"), "")?;
    Ok(fs::write(data.join("postgresql.conf"), lines.concat())?)
}

fn set(cluster: &Cluster, node: Node, name: &str, value: &str) -> Result<()> {
    let load_time = || query(cluster, node, "SELECT pg_conf_load_time()")?.success();
    let before = load_time()?;
    let alter = format!("ALTER SYSTEM SET {name} = '{value}'");
    psql(cluster, node, "runner", &[&alter, "SELECT pg_reload_conf()"])?.finish()?.success()?;
    wait::until("the reload", || Ok(load_time()? != before))
}

fn rewind(cluster: &Cluster, node: Node, primary: Node) -> Result<()> {
    let data = cluster.folder(node).join("data");
    let mut rewind = cluster.programs.command("pg_rewind");
    rewind.arg("--no-sync").arg("--target-pgdata").arg(&data);
    rewind.arg("--source-server").arg(connection(cluster.port(primary).direct, "runner"));
    Client::start(&mut rewind, "")?.finish()?.success()?;
    fs::write(data.join("standby.signal"), "")?;
    // The rewind has copied the primary's configuration.
    write_configuration(cluster, node, Some(primary))
}

fn pause_wal_writer(cluster: &Cluster, node: Node) -> Result<()> {
    let idle = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter' AND wait_event_type = 'Activity'";
    let pid = wait::value("an idle WAL writer", || Ok(query(cluster, node, idle)?.success()?.parse().ok()))?;
    let own = Pid::from_raw(pid).filter(|pid| processes::in_folder(&cluster.folder(node)).contains(pid));
    Ok(kill_process(own.context("the WAL writer is not a process of this node")?, Signal::STOP)?)
}

impl Driver for Postgresql {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>> {
        Ok(vec![programs.version("PostgreSQL", "postgres")?])
    }

    fn set_up(&self, cluster: &mut Cluster) -> Result<()> {
        for node in cluster.case.data_nodes() {
            copy_template(cluster, node)?;
            write_configuration(cluster, node, (node != Node::FIRST).then_some(Node::FIRST))?;
            self.start(cluster, node, None)?;
        }
        wait_for_standbys(cluster)
    }

    fn start(&self, cluster: &mut Cluster, node: Node, _: Option<&str>) -> Result<()> {
        cluster.spawn(node, cluster.programs.command("postgres").args(["-D", "data"]))?;
        wait_for_connections(cluster, node)
    }

    fn stop_signal(&self) -> Signal {
        // The fast shutdown, which is the default of `pg_ctl stop`.
        Signal::INT
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, option: Option<&str>) -> Result<Client> {
        let set = option.map(|option| format!("SET {option}"));
        let insert = format!("INSERT INTO keys VALUES ('{key}')");
        let statements: Vec<&str> = set.as_deref().into_iter().chain([insert.as_str()]).collect();
        psql(cluster, node, &format!("write-{key}"), &statements)
    }

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client> {
        psql(cluster, node, "delete", &[&format!("DELETE FROM keys WHERE key = '{key}'")])
    }

    fn answer(&self, reply: &Reply) -> Result<Answer> {
        Ok(match reply.is_success {
            true if reply.errors.is_empty() => Answer::Acknowledged,
            true if reply.errors.contains("canceling wait for synchronous replication") => Answer::Warned,
            false if reply.errors.contains("in a read-only transaction") => Answer::ReadOnly,
            false if is_disconnected(reply) => Answer::Failed,
            _ => bail!("unexpected reply: {reply:?}"),
        })
    }

    fn is_waiting(&self, cluster: &Cluster, node: Node, key: &str) -> Result<bool> {
        let sql = format!("SELECT wait_event FROM pg_stat_activity WHERE application_name = 'write-{key}'");
        returns(cluster, node, &sql, "SyncRep")
    }

    fn cancel(&self, cluster: &Cluster, node: Node, key: &str) -> Result<()> {
        let sql = format!("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'write-{key}'");
        ensure!(returns(cluster, node, &sql, "t")?, "the write of {key} is not running");
        Ok(())
    }

    fn read(&self, cluster: &Cluster, node: Node, _: Option<&str>) -> Result<Option<Keys>> {
        let reply = query(cluster, node, "SELECT key FROM keys")?;
        if is_disconnected(&reply) { Ok(None) } else { Ok(Some(keys(&reply.success()?))) }
    }

    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool> {
        match condition {
            Condition::Primary => returns(cluster, node, "SELECT pg_is_in_recovery()", "f"),
            Condition::Replica => returns(cluster, node, "SELECT pg_is_in_recovery()", "t"),
            Condition::Diverged => Ok(cluster.log(node).contains("forked off current database system timeline")),
            Condition::Replicas(count) => {
                let sql = "SELECT count(flush_lsn) FROM pg_stat_replication WHERE state = 'streaming'";
                returns(cluster, node, sql, &count.to_string())
            }
            _ => bail!("PostgreSQL has no condition {condition:?}"),
        }
    }

    fn administer(&self, cluster: &Cluster, action: &Action) -> Result<()> {
        match *action {
            Action::Promote(node) => {
                ensure!(query(cluster, node, "SELECT pg_promote()")?.success()? == "t", "the promotion timed out");
                Ok(())
            }
            Action::Point(node, primary) => {
                set(cluster, node, "primary_conninfo", &connection(cluster.port(primary).proxied, &node.to_string()))
            }
            Action::Set(ref name, node, ref value) => set(cluster, node, name, value),
            Action::Rewind(node, primary) => rewind(cluster, node, primary),
            Action::PauseWalWriter(node) => pause_wal_writer(cluster, node),
            _ => bail!("PostgreSQL has no step {action:?}"),
        }
    }
}
