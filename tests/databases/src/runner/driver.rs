//! What differs between the systems.

use std::collections::BTreeSet;

use anyhow::Result;
use database_cases::{Action, Answer, Condition, Node};
use rustix::process::Signal;

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;

pub type Keys = BTreeSet<String>;

pub trait Driver: Sync {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>>;

    /// Starts every node, and waits until `n1` leads and all others follow.
    fn set_up(&self, cluster: &mut Cluster) -> Result<()>;

    /// Starts a node from the files that it has.
    fn start(&self, cluster: &mut Cluster, node: Node, option: Option<&str>) -> Result<()>;

    /// Starts a destroyed node with an empty folder, if the system takes one without an operator's commands.
    fn replace(&self, _: &mut Cluster, _: Node) -> Result<()> {
        Ok(())
    }

    /// The signal for a clean shutdown.
    fn stop_signal(&self) -> Signal {
        Signal::TERM
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, option: Option<&str>) -> Result<Client>;

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client>;

    /// Classifies the reply to a write or deletion. An unknown reply is an error.
    fn answer(&self, reply: &Reply) -> Result<Answer>;

    /// Whether the server reports that the write waits for a standby.
    fn is_waiting(&self, _: &Cluster, _: Node, _key: &str) -> Result<bool> {
        Ok(false)
    }

    fn cancel(&self, _: &Cluster, _: Node, _key: &str) -> Result<()> {
        anyhow::bail!("this system can't cancel a write")
    }

    /// All keys, or `None` if the server is unavailable.
    fn read(&self, cluster: &Cluster, node: Node, option: Option<&str>) -> Result<Option<Keys>>;

    /// The option for a read that asks no other node.
    fn local_read(&self) -> Option<&'static str> {
        None
    }

    /// Checks a condition that is not about keys.
    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool>;

    /// Carries out a step that only some systems have.
    fn administer(&self, _: &Cluster, action: &Action) -> Result<()> {
        anyhow::bail!("this system has no step {action:?}")
    }
}

pub fn keys(output: &str) -> Keys {
    output.split_whitespace().map(str::to_owned).collect()
}
