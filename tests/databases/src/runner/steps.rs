//! Carries out the steps of a case.

use std::collections::BTreeMap;
use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use database_cases::{Action, Answer, Condition, Node, Outcome, Step};
use rustix::process::Signal;

use super::client::Client;
use super::cluster::Cluster;
use super::driver::Driver;
use super::{processes, wait};

/// Every synchronous commit waits briefly. One counts as waiting once the server has reported it for this long.
const PATIENCE: Duration = Duration::from_secs(4);

struct Run<'a, 'b> {
    driver: &'a dyn Driver,
    cluster: &'a mut Cluster<'b>,
    writes: BTreeMap<String, (Node, Client)>,
}

pub fn run(driver: &dyn Driver, cluster: &mut Cluster) -> Result<Outcome> {
    driver.set_up(cluster).context("the cluster did not start")?;
    let case = cluster.case;
    let mut run = Run { driver, cluster, writes: BTreeMap::new() };
    let mut answers = Vec::new();
    for (index, step) in case.steps.iter().enumerate() {
        let answer = run.step(step).with_context(|| format!("step {}, `{}`", index + 1, step.text))?;
        answers.extend(answer.map(|answer| (step.text.clone(), answer)));
    }
    let mut survivors = BTreeMap::new();
    for node in case.data_nodes().filter(|&node| run.cluster.is_running(node)) {
        let read = || driver.read(run.cluster, node, driver.local_read());
        survivors.insert(node, wait::value(&format!("the keys of {node}"), read)?);
    }
    Ok(Outcome { checksum: case.checksum(), answers, survivors })
}

impl Run<'_, '_> {
    fn step(&mut self, step: &Step) -> Result<Option<Answer>> {
        let driver = self.driver;
        let option = step.option.as_deref();
        if let Action::Write(key, node) | Action::Send(key, node) = &step.action {
            self.writes.insert(key.clone(), (*node, driver.write(self.cluster, *node, key, option)?));
        }
        Ok(Some(match &step.action {
            Action::Send(..) => return Ok(None),
            Action::Write(key, _) | Action::Check(key) => self.check(key)?,
            Action::Await(key) => driver.answer(&self.writes.get_mut(key).context("no such write")?.1.finish()?)?,
            Action::Delete(key, node) => driver.answer(&driver.delete(self.cluster, *node, key)?.finish()?)?,
            Action::Read(node) => driver.read(self.cluster, *node, option)?.map_or(Answer::Failed, Answer::Keys),
            action => return self.act(action, option).map(|()| None),
        }))
    }

    fn act(&mut self, action: &Action, option: Option<&str>) -> Result<()> {
        let driver = self.driver;
        let cluster = &mut *self.cluster;
        match action {
            Action::Cancel(key) => driver.cancel(cluster, self.writes.get(key).context("no such write")?.0, key)?,
            Action::Cut(one, other) => {
                for &node in one {
                    for &peer in other {
                        cluster.network.cut(node, peer);
                    }
                }
            }
            Action::Heal => cluster.network.heal(),
            Action::Pause(node) => processes::freeze(&cluster.folder(*node)),
            Action::Resume(node) => _ = processes::signal_all(&cluster.folder(*node), Signal::CONT),
            Action::Stop(node) => cluster.stop(*node, driver.stop_signal())?,
            Action::Kill(node) => cluster.kill(*node),
            Action::Destroy(node) => {
                cluster.kill(*node);
                fs::remove_dir_all(cluster.folder(*node))?;
            }
            Action::Restart(node) => driver.start(cluster, *node, option)?,
            Action::Wait(time) => wait::sleep(*time)?,
            Action::WaitUntil(node, condition) => wait::until("the condition", || self.holds(*node, condition))?,
            _ => driver.administer(cluster, action)?,
        }
        Ok(())
    }

    fn holds(&self, node: Node, condition: &Condition) -> Result<bool> {
        let keys = || self.driver.read(self.cluster, node, self.driver.local_read());
        match condition {
            Condition::Has(key) => Ok(keys()?.is_some_and(|keys| keys.contains(key))),
            Condition::Lacks(key) => Ok(keys()?.is_some_and(|keys| !keys.contains(key))),
            _ => self.driver.holds(self.cluster, node, condition),
        }
    }

    fn check(&mut self, key: &str) -> Result<Answer> {
        let (node, client) = self.writes.get_mut(key).context("no such write")?;
        let mut waiting_since = None;
        wait::value("an answer", || {
            if let Some(reply) = client.poll()? {
                return self.driver.answer(&reply).map(Some);
            }
            if !self.cluster.is_running(*node) || !self.driver.is_waiting(self.cluster, *node, key)? {
                return Ok(None);
            }
            Ok((waiting_since.get_or_insert_with(Instant::now).elapsed() >= PATIENCE).then_some(Answer::Waiting))
        })
    }
}
