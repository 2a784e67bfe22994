//! Drives `mysqld` with `mysql`. Each key is a row of one table.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, bail};
use database_cases::{Action, Answer, Condition, Node};

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;
use super::driver::{Driver, Keys, keys};
use super::wait;

const TEMPLATE: &str = "mysql-template";

pub struct Mysql;

/// A small server that reads no file of this machine.
fn mysqld(programs: &Programs, data: &Path) -> Command {
    let mut mysqld = programs.command("mysqld");
    mysqld.args(["--no-defaults", "--innodb-redo-log-capacity=8M", "--innodb-buffer-pool-size=16M"]);
    mysqld
        .args(["--innodb-use-native-aio=OFF", "--secure-file-priv=NULL"])
        .arg(format!("--datadir={}", data.display()));
    mysqld
}

pub fn create_template(programs: &Programs, shared: &Path) -> Result<()> {
    let (data, script) = (shared.join(TEMPLATE), shared.join("create.sql"));
    fs::write(&script, "CREATE DATABASE d;\nCREATE TABLE d.t (k VARCHAR(20) PRIMARY KEY);\n")?;
    let mut initialize = mysqld(programs, &data);
    initialize.args(["--initialize-insecure", "--skip-log-bin"]).arg(format!("--init-file={}", script.display()));
    Client::start(&mut initialize, "")?.finish()?.success().context("mysqld --initialize failed")?;
    // It holds the server's UUID, which each copy must choose anew.
    Ok(fs::remove_file(data.join("auto.cnf"))?)
}

fn mysql(cluster: &Cluster, node: Node, statements: &str) -> Result<Client> {
    let mut mysql = cluster.programs.command("mysql");
    mysql.args([
        "--no-defaults",
        "--batch",
        "--skip-column-names",
        "--user=root",
        "--host=127.0.0.1",
        "--ssl-mode=DISABLED",
    ]);
    Client::start(mysql.arg(format!("--port={}", cluster.port(node).direct)).args(["--execute", statements]), "")
}

fn ask(cluster: &Cluster, node: Node, statements: &str) -> Result<Reply> {
    mysql(cluster, node, statements)?.finish()
}

fn follow(cluster: &Cluster, node: Node, source: Node) -> Result<()> {
    let port = cluster.port(source).proxied;
    let statements = format!(
        "STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', \
         SOURCE_PORT = {port}, SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1, \
         SOURCE_RETRY_COUNT = 1000; START REPLICA"
    );
    ask(cluster, node, &statements)?.success().map(drop)
}

/// Only the source gets the settings. A replica with `rpl_semi_sync_source_enabled` would wait for replicas of its own.
fn lead(cluster: &Cluster, node: Node) -> Result<()> {
    let settings = cluster.case.settings.iter().map(|(name, value)| format!("SET GLOBAL {name} = {value};"));
    let rest = "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL super_read_only = OFF; SET GLOBAL read_only = OFF";
    ask(cluster, node, &settings.chain([rest.to_owned()]).collect::<String>())?.success().map(drop)
}

impl Driver for Mysql {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>> {
        Ok(vec![programs.version("MySQL", "mysqld")?])
    }

    fn set_up(&self, cluster: &mut Cluster) -> Result<()> {
        for node in cluster.case.data_nodes() {
            cluster.copy_data(TEMPLATE, node)?;
            self.start(cluster, node, None)?;
            if node != Node::FIRST {
                follow(cluster, node, Node::FIRST)?;
            }
        }
        let (streams, all) = ("SHOW PROCESSLIST", usize::from(cluster.case.nodes) - 1);
        wait::until("the replicas", || {
            Ok(ask(cluster, Node::FIRST, streams)?.output.matches("Binlog Dump").count() == all)
        })
    }

    fn start(&self, cluster: &mut Cluster, node: Node, _: Option<&str>) -> Result<()> {
        let (folder, port) = (cluster.folder(node), cluster.port(node).direct);
        let mut server = mysqld(cluster.programs, &folder.join("data"));
        server.args(["--bind-address=127.0.0.1", "--mysqlx=OFF", "--socket=socket", "--performance-schema=OFF"]);
        server.args(["--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--relay-log=relay"]);
        server.args(["--plugin-load=semisync_source.so;semisync_replica.so", "--rpl-semi-sync-replica-enabled=ON"]);
        if node == Node::FIRST {
            server.args(cluster.case.settings.iter().map(|(name, value)| format!("--{name}={value}")));
        } else {
            server.arg("--super-read-only=ON");
        }
        cluster.spawn(node, server.args([format!("--port={port}"), format!("--server-id={port}")]))?;
        wait::until(&format!("{node} to accept connections"), || Ok(ask(cluster, node, "SELECT 1")?.is_success))
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, _: Option<&str>) -> Result<Client> {
        mysql(cluster, node, &format!("INSERT INTO d.t VALUES ('{key}')"))
    }

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client> {
        mysql(cluster, node, &format!("DELETE FROM d.t WHERE k = '{key}'"))
    }

    fn answer(&self, reply: &Reply) -> Result<Answer> {
        Ok(match reply.errors.split([' ', ':']).nth(1) {
            _ if reply.is_success => Answer::Acknowledged,
            Some("1290") => Answer::ReadOnly,
            Some("2003" | "2013") => Answer::Failed,
            _ => bail!("unexpected reply: {reply:?}"),
        })
    }

    fn read(&self, cluster: &Cluster, node: Node, _: Option<&str>) -> Result<Option<Keys>> {
        Ok(ask(cluster, node, "SELECT k FROM d.t")?.ok().map(|output| keys(&output)))
    }

    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool> {
        match condition {
            Condition::Primary => Ok(ask(cluster, node, "SELECT @@super_read_only")?.output == "0"),
            _ => bail!("MySQL has no condition {condition:?}"),
        }
    }

    fn administer(&self, cluster: &Cluster, action: &Action) -> Result<()> {
        match *action {
            Action::Promote(node) => lead(cluster, node),
            Action::Point(node, source) => follow(cluster, node, source),
            _ => bail!("MySQL has no step {action:?}"),
        }
    }
}
