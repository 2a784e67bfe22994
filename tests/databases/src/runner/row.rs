//! Puts real servers through one row of `replicarium database`, as `docs/tools/database.md` describes it.
//!
//! Where the simulator tries every moment, this takes the worst: just after a write that has reached no replica.

use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use database_cases::{Action, Answer, Case, Condition, Lost, Node, RowOutcome, Settings, Setup, System, Writes};

use super::client::Client;
use super::cluster::Cluster;
use super::driver::{Driver, Keys};
use super::wait;

const OLD: &str = "old";
const FIRST: Node = Node::FIRST;
/// The gap between two writes.
const GAP: Duration = Duration::from_secs(2);
/// Sentinel waits for its `failover-timeout` of 3 min before it corrects a replica that follows an old master.
const RECOVERY_LIMIT: Duration = Duration::from_secs(240);
const OPERATOR_DELAY: Duration = Duration::from_secs(5);

/// The cluster of a setup. The settings that describe the deployment become nodes.
pub fn case(system: System, setup: &Setup) -> Result<Case> {
    let mut settings = setup.settings.clone();
    let mut take = |name: &str| settings.remove(name).map(|value| value.parse::<u8>()).transpose();
    let replicas = take("standbys")?.or(take("replicas")?).or(take("members")?.map(|members| members - 1));
    let voters = match system {
        System::Redis => 3,
        System::Patroni => 1,
        _ => take("arbiters")?.unwrap_or(0),
    };
    settings.remove("wait");
    let sentinel = Settings::from([("quorum".to_owned(), "2".to_owned())]);
    let (about, on, steps) = Default::default();
    Ok(Case { about, nodes: 1 + replicas.unwrap_or(2), sentinels: voters, settings, on, sentinel, steps })
}

struct Run<'a, 'b> {
    driver: &'a dyn Driver,
    cluster: &'a mut Cluster<'b>,
    /// Longer than the system takes to react to a fault.
    hold: Duration,
    is_manual: bool,
    /// The number of replicas for Redis's `WAIT`.
    wait: Option<u32>,
    pending: Vec<(String, Node, Client)>,
    sent: usize,
    acknowledged: Vec<(String, Node)>,
    writes: Writes,
}

/// `prepare` acts just before the failure. If it stops a node, that is restarted after the failure.
pub fn run(
    system: System,
    driver: &dyn Driver,
    cluster: &mut Cluster,
    setup: &Setup,
    course: &str,
    prepare: &mut dyn FnMut(&mut Cluster) -> Result<Option<Node>>,
) -> Result<RowOutcome> {
    driver.set_up(cluster).context("the cluster did not start")?;
    let hold = Duration::from_secs(match system {
        System::Patroni => 75,
        System::Redis => 50,
        System::Mongodb => 40,
        _ => 20,
    });
    let is_manual = matches!(system, System::Postgresql | System::Mysql | System::Mariadb);
    let wait = setup.settings.get("wait").map(|count| count.parse()).transpose()?;
    let (pending, acknowledged) = Default::default();
    let mut run =
        Run { driver, cluster, hold, is_manual, wait, pending, sent: 0, acknowledged, writes: Writes::Resume };
    run.send(FIRST, OLD.to_owned())?;
    for node in run.cluster.case.data_nodes() {
        wait::until(&format!("{node} to have a key"), || Ok(run.keys(node)?.is_some_and(|keys| keys.contains(OLD))))?;
    }
    if system == System::Redis {
        // The old data of the model is older than any save point.
        run.cluster.case.data_nodes().try_for_each(|node| driver.administer(run.cluster, &Action::Save(node)))?;
    }
    let stopped = prepare(run.cluster)?;
    run.fail(course)?;
    run.restart(stopped.as_slice())?;
    run.conclude()
}

impl Run<'_, '_> {
    fn fail(&mut self, course: &str) -> Result<()> {
        let all: Vec<Node> = self.cluster.case.data_nodes().collect();
        let voters: Vec<Node> = self.cluster.case.all_nodes().skip(all.len()).collect();
        let replicas = &all[1..];
        let (others, last) = all.split_at(all.len() - 1);
        match course {
            "process-crash" | "process-crash/quick" => {
                self.lag(replicas)?;
                self.stop(&[FIRST]);
                if !course.ends_with("quick") {
                    self.serve(&all, Writes::AfterRepair)?;
                }
                self.restart(&[FIRST])
            }
            "primary-destroyed" | "zone-destroyed" => {
                self.lag(replicas)?;
                if course == "zone-destroyed" && voters.len() >= 3 {
                    self.cluster.kill(voters[0]);
                }
                self.destroy_primary(replicas)
            }
            "replica-destroyed" => {
                self.destroy(all[1])?;
                self.serve(&all, Writes::AfterRepair)?;
                self.driver.replace(self.cluster, all[1])
            }
            "partition" => {
                self.cut(&[FIRST]);
                self.write_for(&[FIRST], GAP)?;
                self.fail_over(replicas)?;
                self.write_for(&[FIRST], GAP)?;
                if self.is_manual {
                    self.destroy(FIRST)?;
                }
                self.cluster.network.heal();
                Ok(())
            }
            "last-copy-destroyed" => {
                self.cut(replicas);
                self.write_for(&[FIRST], self.hold)?;
                self.serve(&[FIRST], Writes::AfterRepair)?;
                self.destroy_primary(replicas)
            }
            "stale-replica" => {
                self.cut(last);
                self.write_for(others, self.hold)?;
                self.serve(others, Writes::AfterRepair)?;
                self.stop(others);
                self.serve(last, Writes::AfterRepair)?;
                self.restart(others)
            }
            "power-cut" | "power-cut/quick" => {
                self.lag(replicas)?;
                self.stop(&all);
                self.writes = Writes::AfterRepair;
                self.restart(replicas)?;
                if !course.ends_with("quick") {
                    self.serve(replicas, Writes::AfterRepair)?;
                }
                self.restart(&[FIRST])
            }
            "coordinator-down" => {
                self.stop(&voters);
                self.write_for(&all, self.hold)?;
                self.serve(&all, Writes::AfterRepair)?;
                self.restart(&voters)
            }
            "deletion" => self.driver.delete(self.cluster, FIRST, OLD)?.finish().map(drop),
            _ => bail!("this failure can't be run"),
        }
    }

    fn cut(&self, side: &[Node]) {
        for other in self.cluster.case.all_nodes().filter(|node| !side.contains(node)) {
            for node in side {
                self.cluster.network.cut(*node, other);
            }
        }
    }

    fn lag(&mut self, replicas: &[Node]) -> Result<()> {
        for replica in replicas {
            self.cluster.network.cut(FIRST, *replica);
        }
        self.write_for(&[FIRST], GAP)
    }

    /// What the nodes have sent into a cut link is gone with them.
    fn stop(&mut self, nodes: &[Node]) {
        for node in nodes {
            self.cluster.kill(*node);
        }
        self.cluster.network.heal();
    }

    fn restart(&mut self, nodes: &[Node]) -> Result<()> {
        nodes.iter().try_for_each(|node| self.driver.start(self.cluster, *node, None))
    }

    fn destroy(&mut self, node: Node) -> Result<()> {
        self.stop(&[node]);
        fs::remove_dir_all(self.cluster.folder(node))?;
        Ok(fs::create_dir(self.cluster.folder(node))?)
    }

    fn destroy_primary(&mut self, replicas: &[Node]) -> Result<()> {
        self.destroy(FIRST)?;
        self.fail_over(replicas)?;
        self.driver.replace(self.cluster, FIRST)
    }

    fn fail_over(&mut self, replicas: &[Node]) -> Result<()> {
        if self.is_manual {
            wait::sleep(OPERATOR_DELAY)?;
            let counts = replicas.iter().map(|node| Ok((self.keys(*node)?.map(|keys| keys.len()), *node)));
            let best = counts.collect::<Result<Vec<_>>>()?.into_iter().max().context("there is no replica")?.1;
            self.driver.administer(self.cluster, &Action::Promote(best))?;
            for other in replicas.iter().filter(|node| **node != best) {
                self.driver.administer(self.cluster, &Action::Point(*other, best))?;
            }
            self.writes = self.writes.max(Writes::AfterPromotion);
        }
        self.serve(replicas, Writes::AfterRepair)
    }

    fn primaries(&self, nodes: &[Node]) -> Result<Vec<Node>> {
        let mut primaries = Vec::new();
        for &node in nodes.iter().filter(|node| self.cluster.is_running(**node)) {
            primaries.extend(self.driver.holds(self.cluster, node, &Condition::Primary)?.then_some(node));
        }
        Ok(primaries)
    }

    fn send(&mut self, node: Node, key: String) -> Result<()> {
        let option = self.wait.map(|count| format!("WAIT {count} 1000"));
        let client = self.driver.write(self.cluster, node, &key, option.as_deref())?;
        self.pending.push((key, node, client));
        Ok(())
    }

    fn collect_answers(&mut self) -> Result<()> {
        for (key, node, mut client) in std::mem::take(&mut self.pending) {
            match client.poll()?.map(|reply| self.driver.answer(&reply).ok()) {
                None => self.pending.push((key, node, client)),
                Some(Some(Answer::Acknowledged)) if self.wait.is_none() => self.acknowledged.push((key, node)),
                Some(Some(Answer::Warned)) => self.acknowledged.push((key, node)),
                Some(Some(Answer::Counted(counts))) if counts.first() >= self.wait.as_ref() => {
                    self.acknowledged.push((key, node));
                }
                Some(_) => {}
            }
        }
        Ok(())
    }

    /// Writes again and again on those of the nodes that call themselves primary.
    fn write_for(&mut self, nodes: &[Node], time: Duration) -> Result<()> {
        let start = Instant::now();
        while start.elapsed() < time {
            for node in self.primaries(nodes)? {
                self.sent += 1;
                self.send(node, format!("k{}", self.sent))?;
            }
            wait::sleep(GAP)?;
            self.collect_answers()?;
        }
        Ok(())
    }

    /// Writes until one of the nodes acknowledges. If none does in time, the outage is at least `otherwise`.
    fn serve(&mut self, nodes: &[Node], otherwise: Writes) -> Result<()> {
        self.collect_answers()?;
        let start = Instant::now();
        let before = self.acknowledged.len();
        while !self.acknowledged[before..].iter().any(|(_, node)| nodes.contains(node)) {
            if start.elapsed() > self.hold {
                self.writes = self.writes.max(otherwise);
                break;
            }
            self.write_for(nodes, GAP)?;
        }
        Ok(())
    }

    fn keys(&self, node: Node) -> Result<Option<Keys>> {
        self.driver.read(self.cluster, node, self.driver.local_read())
    }

    fn conclude(mut self) -> Result<RowOutcome> {
        let all: Vec<Node> = self.cluster.case.data_nodes().filter(|node| self.cluster.is_running(*node)).collect();
        self.hold = RECOVERY_LIMIT;
        self.serve(&all, Writes::Never)?;
        wait::until("an old primary to step down", || Ok(self.primaries(&all)?.len() <= 1))?;
        self.collect_answers()?;
        let mut kept = Keys::new();
        if let Some(primary) = self.primaries(&all)?.first() {
            kept = wait::value("the primary's keys", || self.keys(*primary))?;
        } else {
            for node in all {
                kept.extend(self.keys(node)?.unwrap_or_default());
            }
        }
        let lost = match self.acknowledged.iter().find(|(key, _)| !kept.contains(key)) {
            _ if !kept.contains(OLD) => Lost::Everything,
            Some(_) => Lost::Latest,
            None => Lost::Nothing,
        };
        Ok(RowOutcome { lost, writes: self.writes })
    }
}
