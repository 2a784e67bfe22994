//! Runs the product's status command and the steps of its remedies on real servers, both as printed.

use std::fs;

use anyhow::{Context as _, Result, bail, ensure};
use database_cases::{Asked, Node, Setup, Status, System};
use replicarium_systems::read_files;

use super::client::{Client, Reply};
use super::cluster::Cluster;
use super::driver::Driver;
use super::{mysql, patroni, row, wait};

/// The steps that matter only to clients, or after a restart or a failover.
const LATER: [&str; 6] = [
    " under [mysqld] in my.cnf.",
    "After a failover",
    "Don't restart",
    "If pg_receivewal",
    "connection string",
    "in the application",
];

/// Runs a script in which the system's client connects to this node. `$1` is the argument.
fn shell(system: System, cluster: &Cluster, node: Node, script: &str, argument: &str) -> Result<Reply> {
    let port = cluster.port(node).direct;
    let folder = cluster.folder(node);
    let connection = match system {
        System::Postgresql | System::Patroni => {
            format!("export PGHOST=127.0.0.1 PGPORT={port} PGUSER=postgres PATRONICTL_CONFIG_FILE=patroni.yml")
        }
        System::Mysql | System::Mariadb => {
            let (client, options) = mysql::Mysql::for_system(system).client(port);
            format!("{}() {{ command {client} {} \"$@\"; }}", system.name(), options.join(" "))
        }
        System::Redis => format!("redis-cli() {{ command redis-cli -h 127.0.0.1 -p {port} \"$@\"; }}"),
        System::Etcd => format!("export ETCDCTL_ENDPOINTS=127.0.0.1:{port}"),
        System::Mongodb => {
            fs::create_dir_all(folder.join(".mongodb/mongosh"))?;
            fs::write(folder.join(".mongodb/mongosh/config"), r#"{"enableTelemetry": false, "updateURL": ""}"#)?;
            format!("mongosh() {{ command mongosh --host 127.0.0.1 --port {port} \"$@\"; }}")
        }
    };
    let mut bash = cluster.programs.command("/bin/bash");
    bash.args(["-c", &format!("{connection}\n{script}"), "bash", argument]).current_dir(&folder).env("HOME", &folder);
    Client::start(&mut bash, "")?.finish()
}

fn execute(system: System, cluster: &Cluster, node: Node, statement: &str) -> Result<()> {
    let script = match system {
        System::Postgresql => "psql -Xc \"$1\"",
        System::Patroni | System::Etcd => "eval \"$1\"",
        System::Mysql => "mysql -e \"$1\"",
        System::Mariadb => "mariadb -e \"$1\"",
        System::Redis => "[ \"$(redis-cli <<<\"$1\")\" = OK ]",
        System::Mongodb => "mongosh --quiet --eval \"$1\"",
    };
    shell(system, cluster, node, script, statement)?
        .success()
        .with_context(|| format!("`{statement}` on {node}"))
        .map(drop)
}

fn ask(system: System, cluster: &Cluster) -> Result<String> {
    let reply = shell(system, cluster, Node::FIRST, &system.model().status_command(), "")?;
    ensure!(!reply.output.is_empty(), "the command printed only {}", reply.errors);
    // The recordings hold no path of this machine.
    let lines = reply.output.lines().map(|line| match line.split_once(":/") {
        Some((key @ ("executable" | "config_file"), _)) => format!("{key}:/path\n"),
        _ if line.starts_with("os:") => "os:Linux\n".to_owned(),
        _ => format!("{line}\n"),
    });
    Ok(lines.collect())
}

fn apply_remedy(system: System, cluster: &Cluster, asked: &Asked, status: &str) -> Result<()> {
    let mut reading = read_files(&[("", status)], None)?;
    asked.remedy.iter().try_for_each(|(name, value)| reading.set(name, value))?;
    let names = system.model().settings().iter().map(|setting| setting.name);
    let names: Vec<&str> = names.filter(|name| asked.remedy.contains_key(*name)).collect();
    let all: Vec<Node> = cluster.case.data_nodes().collect();
    for step in reading.configuration.steps(&names, reading.manager) {
        let Some((servers, rest)) = step.strip_prefix("On ").and_then(|step| step.split_once(", run `")) else {
            ensure!(LATER.iter().any(|words| step.contains(words)), "this step can't be run: {step}");
            continue;
        };
        let nodes = match servers {
            "every server" => &all[..],
            "every replica" => &all[1..],
            "the primary" | "the source" | "one server" => &all[..1],
            _ => bail!("this step names no known server: {step}"),
        };
        let (statement, remark) = rest.split_once('`').context("the command has no end")?;
        for node in nodes {
            match execute(system, cluster, *node, statement) {
                Err(error)
                    if remark.contains("unless it is installed") && format!("{error:#}").contains("already exists") => {
                }
                result => result?,
            }
        }
    }
    Ok(())
}

pub fn setup(asked: &Asked) -> Setup {
    let wait = asked.remedy.iter().filter(|(name, _)| *name == "wait");
    let settings = asked.settings.iter().chain(wait).map(|(name, value)| (name.clone(), value.clone())).collect();
    Setup { settings, failures: Vec::new() }
}

pub fn run(system: System, driver: &dyn Driver, cluster: &mut Cluster, asked: &Asked) -> Result<Status> {
    let mut before = String::new();
    let mut output = String::new();
    let replicas: Vec<Node> = cluster.case.data_nodes().skip(1).collect();
    let mut prepare = |cluster: &mut Cluster| {
        let stopped = if asked.is_degraded { replicas.last().copied() } else { None };
        if let Some(node) = stopped {
            cluster.kill(node);
        }
        if let Some(statement) = &asked.on_replicas {
            replicas.iter().try_for_each(|node| execute(system, cluster, *node, statement))?;
            driver.write(cluster, Node::FIRST, "first", None)?.finish()?.success()?;
        }
        if !asked.remedy.is_empty() {
            before = ask(system, cluster)?;
            apply_remedy(system, cluster, asked, &before)?;
        }
        let shown = wait::until("the status", || {
            output = ask(system, cluster)?;
            Ok(asked.check(system, &output).is_ok())
        });
        shown.or_else(|error| asked.check(system, &output).and(Err(error))).with_context(|| output.clone())?;
        if system == System::Patroni {
            wait::sleep(patroni::TWO_LOOPS)?;
        }
        Ok(stopped)
    };
    let outcome = row::run(system, driver, cluster, &setup(asked), &asked.failure, &mut prepare)?;
    Ok(Status { outcome, before, output })
}
