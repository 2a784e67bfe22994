//! Drives Redis and Sentinel with `redis-cli`.

use std::fs;

use anyhow::{Result, bail, ensure};
use database_cases::{Action, Answer, Condition, Node};

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;
use super::driver::{Driver, Keys, keys};
use super::wait;

pub struct Redis;

/// Sends commands, one on each line, over one connection.
fn cli(cluster: &Cluster, node: Node, commands: &str) -> Result<Client> {
    let mut cli = cluster.programs.command("redis-cli");
    cli.args(["-h", "127.0.0.1", "-p", &cluster.port(node).direct.to_string()]);
    Client::start(&mut cli, &format!("{commands}\n"))
}

fn ask(cluster: &Cluster, node: Node, command: &str) -> Result<String> {
    cli(cluster, node, command)?.finish()?.success()
}

fn configuration(cluster: &Cluster, node: Node) -> String {
    let port = cluster.port(node);
    let primary = cluster.port(Node::FIRST).proxied;
    let mut lines = vec!["bind 127.0.0.1".to_owned(), format!("port {}", port.direct)];
    if let Node::Sentinel(_) = node {
        let mut settings = cluster.case.sentinel.clone();
        let quorum = settings.remove("quorum").unwrap_or_default();
        lines.push(format!("sentinel monitor case 127.0.0.1 {primary} {quorum}"));
        lines.push(format!("sentinel announce-port {}", port.proxied));
        lines.extend(settings.iter().map(|(name, value)| format!("sentinel {name} case {value}")));
    } else {
        lines.push(format!("replica-announce-port {}", port.proxied));
        // By default, each full sync first waits five seconds for more replicas.
        lines.push("repl-diskless-sync-delay 0".to_owned());
        lines.extend((node != Node::FIRST).then(|| format!("replicaof 127.0.0.1 {primary}")));
        lines.extend(cluster.case.settings_of(node).iter().map(|(name, value)| format!("{name} {value}")));
    }
    lines.join("\n") + "\n"
}

/// Whether a Sentinel knows all its peers and all replicas.
fn has_discovered_all(cluster: &Cluster, sentinel: Node) -> Result<bool> {
    let replicas = cluster.case.nodes - 1;
    let sentinels = cluster.case.sentinels;
    let summary = ask(cluster, sentinel, "INFO sentinel")?;
    let linked = ask(cluster, sentinel, "SENTINEL REPLICAS case")?.matches("master-link-status\nok").count();
    Ok(summary.contains(&format!("slaves={replicas},sentinels={sentinels}")) && linked == usize::from(replicas))
}

impl Driver for Redis {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>> {
        Ok(vec![programs.version("Redis", "redis-server")?])
    }

    fn set_up(&self, cluster: &mut Cluster) -> Result<()> {
        let create = |cluster: &mut Cluster, node| {
            fs::write(cluster.folder(node).join("redis.conf"), configuration(cluster, node))?;
            self.start(cluster, node, None)
        };
        cluster.case.data_nodes().try_for_each(|node| create(cluster, node))?;
        // A replica is listed as online before the stream of commands starts, so test the stream with a message.
        let replicas = cluster.case.nodes - 1;
        let probe = format!("PUBLISH ready 1\nWAIT {replicas} 1000");
        wait::until("the replicas", || {
            let is_online = self.holds(cluster, Node::FIRST, &Condition::Replicas(replicas.into()))?;
            Ok(is_online && ask(cluster, Node::FIRST, &probe)?.ends_with(&format!("\n{replicas}")))
        })?;
        for node in cluster.case.data_nodes() {
            // A replica rewrites its append-only file after a full sync, and would lose data in a crash until then.
            wait::until("the append-only file", || {
                let info = ask(cluster, node, "INFO persistence")?;
                Ok(info.contains("aof_rewrite_in_progress:0") && info.contains("aof_rewrite_scheduled:0"))
            })?;
        }
        let mut sentinels = (1..=cluster.case.sentinels).map(Node::Sentinel);
        sentinels.clone().try_for_each(|node| create(cluster, node))?;
        sentinels.try_for_each(|node| wait::until("Sentinel's discovery", || has_discovered_all(cluster, node)))
    }

    fn start(&self, cluster: &mut Cluster, node: Node, _: Option<&str>) -> Result<()> {
        let mode = matches!(node, Node::Sentinel(_)).then_some("--sentinel");
        cluster.spawn(node, cluster.programs.command("redis-server").arg("redis.conf").args(mode))?;
        wait::until(&format!("{node} to load its data"), || Ok(ask(cluster, node, "PING")? == "PONG"))
    }

    fn replace(&self, cluster: &mut Cluster, node: Node) -> Result<()> {
        fs::write(cluster.folder(node).join("redis.conf"), configuration(cluster, node))?;
        self.start(cluster, node, None)
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, option: Option<&str>) -> Result<Client> {
        cli(cluster, node, &format!("SET {key} 1\n{}", option.unwrap_or_default()))
    }

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client> {
        cli(cluster, node, &format!("DEL {key}"))
    }

    fn answer(&self, reply: &Reply) -> Result<Answer> {
        Ok(match reply.output.split_whitespace().collect::<Vec<_>>()[..] {
            ["READONLY", ..] => Answer::ReadOnly,
            ["NOREPLICAS", ..] => Answer::TooFewReplicas,
            _ if reply.errors.contains("closed the connection") => Answer::Failed,
            ["OK" | "1"] => Answer::Acknowledged,
            ["OK", ref counts @ ..] => match counts.iter().map(|count| count.parse()).collect() {
                Ok(counts) => Answer::Counted(counts),
                Err(_) => bail!("unexpected reply: {reply:?}"),
            },
            _ => bail!("unexpected reply: {reply:?}"),
        })
    }

    fn read(&self, cluster: &Cluster, node: Node, _: Option<&str>) -> Result<Option<Keys>> {
        let reply = cli(cluster, node, "KEYS *")?.finish()?;
        // Sentinel disconnects a server's clients when it changes the server's role.
        if !reply.errors.is_empty() || reply.output.starts_with("LOADING") || reply.output.starts_with("MASTERDOWN") {
            return Ok(None);
        }
        Ok(Some(keys(&reply.success()?)))
    }

    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool> {
        let info = cli(cluster, node, "INFO replication")?.finish()?.output;
        let field = |name: &str| info.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        Ok(match condition {
            Condition::Primary => field("role") == Some("master"),
            Condition::Replica => field("role") == Some("slave"),
            Condition::Replicas(count) => match field("min_slaves_good_slaves") {
                Some(good) => good.parse() == Ok(*count),
                None => field("role").is_some() && info.matches("state=online").count() == *count,
            },
            _ => bail!("Redis has no condition {condition:?}"),
        })
    }

    fn administer(&self, cluster: &Cluster, action: &Action) -> Result<()> {
        let (node, command) = match action {
            Action::Promote(node) => (node, "REPLICAOF NO ONE".to_owned()),
            Action::Point(node, primary) => (node, format!("REPLICAOF 127.0.0.1 {}", cluster.port(*primary).proxied)),
            Action::Save(node) => (node, "SAVE".to_owned()),
            Action::Set(name, node, value) => (node, format!("CONFIG SET {name} \"{value}\"")),
            _ => bail!("Redis has no step {action:?}"),
        };
        let output = ask(cluster, *node, &command)?;
        ensure!(output == "OK", "{command}: {output}");
        Ok(())
    }
}
