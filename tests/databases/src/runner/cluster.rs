//! The folders, ports and processes of one case.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;

use anyhow::{Context as _, Result, bail};
use database_cases::{Case, Node};
use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;

use super::client::{Client, Programs};
use super::network::{Network, Port};
use super::{processes, wait};

/// Dropping a cluster kills its servers and deletes their files.
pub struct Cluster<'a> {
    pub case: &'a Case,
    pub programs: &'a Programs,
    /// The folder that all cases of this run share.
    pub shared: &'a Path,
    pub network: Arc<Network>,
    ports: BTreeMap<Node, [Port; 2]>,
    running: BTreeMap<Node, Child>,
    folder: TempDir,
}

impl<'a> Cluster<'a> {
    pub fn new(programs: &'a Programs, shared: &'a Path, case: &'a Case) -> Result<Self> {
        let folder = TempDir::new_in(shared)?;
        let folders = case.all_nodes().map(|node| (node, folder.path().join(node.to_string())));
        let network = Network::new(folders.collect());
        let ports = BTreeMap::new();
        let running = BTreeMap::new();
        let mut cluster = Self { case, programs, shared, network, ports, running, folder };
        for node in case.all_nodes() {
            fs::create_dir(cluster.folder(node))?;
            cluster.ports.insert(node, [cluster.network.add_port(node)?, cluster.network.add_port(node)?]);
        }
        Ok(cluster)
    }

    pub fn folder(&self, node: Node) -> PathBuf {
        self.folder.path().join(node.to_string())
    }

    /// The port for clients.
    pub fn port(&self, node: Node) -> Port {
        self.ports[&node][0]
    }

    /// The port for etcd's peers, or Patroni's REST API.
    pub fn peer_port(&self, node: Node) -> Port {
        self.ports[&node][1]
    }

    /// Copies a folder that all cases share to a node's folder `data`.
    pub fn copy_data(&self, template: &str, node: Node) -> Result<()> {
        let mut copy = Command::new("cp");
        copy.arg("-a").arg(self.shared.join(template)).arg(self.folder(node).join("data")).current_dir("/");
        Client::start(&mut copy, "")?.finish()?.success().map(drop)
    }

    pub fn is_running(&self, node: Node) -> bool {
        self.running.contains_key(&node)
    }

    /// Starts a node's server in its folder, and waits until that server owns the port for clients.
    pub fn spawn(&mut self, node: Node, server: &mut Command) -> Result<()> {
        self.spawn_on(node, self.port(node), server)
    }

    /// Like [`Self::spawn`], but waits for this port.
    pub fn spawn_on(&mut self, node: Node, port: Port, server: &mut Command) -> Result<()> {
        let log = File::options().create(true).append(true).open(self.log_path(node))?;
        server.current_dir(self.folder(node)).env("HOME", self.folder(node));
        let child = server.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).spawn();
        let child = child.with_context(|| format!("{} can't be started", server.get_program().display()))?;
        let child = self.running.entry(node).or_insert(child);
        wait::until(&format!("{node} to listen"), || match child.try_wait()? {
            Some(status) => bail!("the server of {node} ended with {status}"),
            None => Ok(self.network.is_listening(node, port)?),
        })
    }

    /// Asks a server to shut down, and waits until it has.
    pub fn stop(&mut self, node: Node, signal: Signal) -> Result<()> {
        let child = self.running.get_mut(&node).with_context(|| format!("{node} is not running"))?;
        kill_process(Pid::from_child(child), signal)?;
        wait::until(&format!("{node} to shut down"), || Ok(child.try_wait()?.is_some()))?;
        self.kill(node);
        Ok(())
    }

    pub fn kill(&mut self, node: Node) {
        let Some(mut child) = self.running.remove(&node) else { return };
        let folder = self.folder(node);
        processes::kill_all(&folder);
        // Both fail only if the server has already been reaped.
        let _ = child.kill();
        let _ = child.wait();
        self.network.note_exit(node);
        release_shared_memory(&folder);
    }

    pub fn log(&self, node: Node) -> String {
        String::from_utf8_lossy(&fs::read(self.log_path(node)).unwrap_or_default()).into_owned()
    }

    pub fn last_log_lines(&self) -> String {
        let mut lines = Vec::new();
        for &node in self.ports.keys() {
            let log = self.log(node);
            lines.extend(
                log.lines().skip(log.lines().count().saturating_sub(10)).map(|line| format!("  {node}: {line}")),
            );
        }
        lines.join("\n")
    }

    fn log_path(&self, node: Node) -> PathBuf {
        self.folder(node).with_extension("log")
    }
}

impl Drop for Cluster<'_> {
    fn drop(&mut self) {
        for node in self.running.keys().copied().collect::<Vec<_>>() {
            self.kill(node);
        }
        self.network.close();
    }
}

/// A killed `postgres` leaves a System V segment behind, and a machine allows only a few thousand of them.
fn release_shared_memory(folder: &Path) {
    let lock_file = fs::read_to_string(folder.join("data/postmaster.pid")).unwrap_or_default();
    if let Some(id) = lock_file.lines().nth(6).and_then(|line| line.split_whitespace().nth(1)) {
        // Without `ipcrm`, the segment's few bytes remain until the next reboot.
        let _ = Command::new("ipcrm").args(["-m", id]).current_dir("/").output();
    }
}
