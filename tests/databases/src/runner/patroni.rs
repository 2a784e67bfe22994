//! Drives PostgreSQL under Patroni. `s1` is the only member of etcd.

use std::fs;
use std::time::Duration;

use anyhow::Result;
use database_cases::{Answer, Condition, Node};

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;
use super::driver::{Driver, Keys};
use super::postgresql::{self, BASE_SETTINGS, Postgresql};
use super::{etcd, wait};

const DCS: Node = Node::Sentinel(1);
/// Patroni updates its `/sync` key in the loop after the one that chooses a standby.
pub const TWO_LOOPS: Duration = Duration::from_secs(21);

pub struct Patroni;

fn configuration(cluster: &Cluster, node: Node) -> String {
    let sql = cluster.port(node);
    let rest = cluster.peer_port(node);
    let dcs = cluster.port(DCS).proxied;
    let mut settings = cluster.case.settings_of(node);
    let rewinds = settings.remove("use_pg_rewind").unwrap_or_else(|| "false".to_owned());
    let dynamic: Vec<String> = settings.iter().map(|(name, value)| format!("{name}: {value}, ")).collect();
    let parameters = BASE_SETTINGS.map(|(name, value)| format!("{name}: '{value}'")).join(", ");
    format!(
        "scope: case
name: {node}
restapi: {{listen: '127.0.0.1:{}', connect_address: '127.0.0.1:{}'}}
etcd3: {{hosts: ['127.0.0.1:{dcs}'], use_proxies: true}}
watchdog: {{mode: 'off'}}
bootstrap:
  dcs: {{{}postgresql: {{use_pg_rewind: {rewinds}, parameters: {{{parameters}}}}}}}
postgresql:
  listen: '127.0.0.1:{}'
  connect_address: '127.0.0.1:{}'
  data_dir: {}/data
  basebackup: [no-sync, checkpoint: fast]
  authentication: {{superuser: {{username: postgres}}, replication: {{username: postgres}}}}
",
        rest.direct,
        rest.proxied,
        dynamic.concat(),
        sql.direct,
        sql.proxied,
        cluster.folder(node).display()
    )
}

impl Driver for Patroni {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>> {
        let all = [("Patroni", "patroni"), ("PostgreSQL", "postgres"), ("etcd", "etcd")];
        all.into_iter().map(|(name, program)| programs.version(name, program)).collect()
    }

    fn set_up(&self, cluster: &mut Cluster) -> Result<()> {
        self.start(cluster, DCS, None)?;
        postgresql::copy_template(cluster, Node::FIRST)?;
        self.replace(cluster, Node::FIRST)?;
        wait::until("n1 to lead", || self.holds(cluster, Node::FIRST, &Condition::Primary))?;
        cluster.case.data_nodes().skip(1).try_for_each(|node| self.replace(cluster, node))?;
        let all = Condition::Replicas(usize::from(cluster.case.nodes) - 1);
        wait::until("the standbys to stream", || self.holds(cluster, Node::FIRST, &all))?;
        if cluster.case.settings.contains_key("synchronous_mode") {
            let chosen = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'";
            wait::until("a synchronous standby", || postgresql::returns(cluster, Node::FIRST, chosen, "1"))?;
        }
        wait::sleep(TWO_LOOPS)
    }

    fn start(&self, cluster: &mut Cluster, node: Node, _: Option<&str>) -> Result<()> {
        if node == DCS {
            return etcd::spawn(cluster, DCS, &[DCS], &[]);
        }
        cluster.spawn_on(node, cluster.peer_port(node), cluster.programs.command("patroni").arg("patroni.yml"))
    }

    fn replace(&self, cluster: &mut Cluster, node: Node) -> Result<()> {
        fs::write(cluster.folder(node).join("patroni.yml"), configuration(cluster, node))?;
        self.start(cluster, node, None)
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, option: Option<&str>) -> Result<Client> {
        Postgresql.write(cluster, node, key, option)
    }

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client> {
        Postgresql.delete(cluster, node, key)
    }

    fn answer(&self, reply: &Reply) -> Result<Answer> {
        Postgresql.answer(reply)
    }

    fn read(&self, cluster: &Cluster, node: Node, option: Option<&str>) -> Result<Option<Keys>> {
        Postgresql.read(cluster, node, option)
    }

    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool> {
        Postgresql.holds(cluster, node, condition)
    }
}
