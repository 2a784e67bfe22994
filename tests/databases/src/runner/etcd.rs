//! Drives etcd with `etcdctl`.

use anyhow::{Result, bail};
use database_cases::{Answer, Condition, Node};

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;
use super::driver::{Driver, Keys, keys};
use super::wait;

pub struct Etcd;

fn url(port: u16) -> String {
    format!("http://127.0.0.1:{port}")
}

pub fn spawn(cluster: &mut Cluster, node: Node, members: &[Node], flags: &[String]) -> Result<()> {
    let port = cluster.port(node);
    let peer = cluster.peer_port(node);
    let members: Vec<String> =
        members.iter().map(|&member| format!("{member}={}", url(cluster.peer_port(member).proxied))).collect();
    let mut etcd = cluster.programs.command("etcd");
    etcd.args(["--name", &node.to_string(), "--data-dir", "data", "--initial-cluster", &members.join(",")]);
    etcd.args(["--listen-client-urls", &url(port.direct), "--advertise-client-urls", &url(port.proxied)]);
    etcd.args(["--listen-peer-urls", &url(peer.direct), "--initial-advertise-peer-urls", &url(peer.proxied)]);
    cluster.spawn(node, etcd.args(flags))
}

/// Talks to one member only. The client waits longer than the server, which gives up after 7 s by default.
fn etcdctl(cluster: &Cluster, node: Node, arguments: &[&str]) -> Result<Client> {
    let mut etcdctl = cluster.programs.command("etcdctl");
    etcdctl.args(["--endpoints", &url(cluster.port(node).direct), "--dial-timeout=10s", "--command-timeout=10s"]);
    Client::start(etcdctl.args(arguments), "")
}

/// A numeric field of a member's status, or `None` if the member does not answer.
fn status(cluster: &Cluster, node: Node, field: &str) -> Result<Option<u64>> {
    let output = etcdctl(cluster, node, &["endpoint", "status", "--write-out=fields"])?.finish()?.output;
    Ok(output.lines().find_map(|line| line.strip_prefix(&format!("\"{field}\" : "))?.parse().ok()))
}

/// Which of these errors a client gets depends on timing.
fn is_unavailable(reply: &Reply) -> bool {
    let errors = ["deadline exceeded", "request timed out", "no leader", "leader changed", "transport is closing"];
    !reply.is_success && errors.iter().any(|error| reply.errors.contains(error))
}

impl Driver for Etcd {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>> {
        Ok(vec![programs.version("etcd", "etcd")?])
    }

    fn set_up(&self, cluster: &mut Cluster) -> Result<()> {
        cluster.case.data_nodes().try_for_each(|node| self.start(cluster, node, None))?;
        for node in cluster.case.data_nodes() {
            wait::until(&format!("{node} to join"), || self.holds(cluster, node, &Condition::Available))?;
        }
        let first = wait::value("the ID of n1", || status(cluster, Node::FIRST, "MemberID"))?;
        wait::until("n1 to lead", || {
            let mut is_agreed = true;
            for node in cluster.case.data_nodes() {
                if status(cluster, node, "Leader")? != Some(first) {
                    is_agreed = false;
                    // Only the leader accepts this.
                    etcdctl(cluster, node, &["move-leader", &format!("{first:x}")])?.finish()?;
                }
            }
            Ok(is_agreed)
        })
    }

    fn start(&self, cluster: &mut Cluster, node: Node, option: Option<&str>) -> Result<()> {
        let settings = cluster.case.settings_of(node).into_iter().map(|(name, value)| format!("--{name}={value}"));
        let flags: Vec<String> = settings.chain(option.map(str::to_owned)).collect();
        spawn(cluster, node, &cluster.case.data_nodes().collect::<Vec<_>>(), &flags)
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, _: Option<&str>) -> Result<Client> {
        etcdctl(cluster, node, &["put", key, "1"])
    }

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client> {
        etcdctl(cluster, node, &["del", key])
    }

    fn answer(&self, reply: &Reply) -> Result<Answer> {
        if is_unavailable(reply) { Ok(Answer::Failed) } else { reply.clone().success().map(|_| Answer::Acknowledged) }
    }

    fn read(&self, cluster: &Cluster, node: Node, option: Option<&str>) -> Result<Option<Keys>> {
        let arguments: Vec<&str> = ["get", "", "--prefix", "--keys-only"].into_iter().chain(option).collect();
        let reply = etcdctl(cluster, node, &arguments)?.finish()?;
        if is_unavailable(&reply) { Ok(None) } else { Ok(Some(keys(&reply.success()?))) }
    }

    fn local_read(&self) -> Option<&'static str> {
        Some("--consistency=s")
    }

    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool> {
        match condition {
            Condition::Available => Ok(self.read(cluster, node, None)?.is_some()),
            Condition::Primary => {
                let own = status(cluster, node, "MemberID")?;
                Ok(own.is_some() && own == status(cluster, node, "Leader")?)
            }
            Condition::Leaderless => Ok(status(cluster, node, "Leader")? == Some(0)),
            _ => bail!("etcd has no condition {condition:?}"),
        }
    }
}
