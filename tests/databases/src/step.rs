//! The steps of a case, each written as one line.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use anyhow::{Context as _, Error, Result, bail, ensure};
use serde::Deserialize;

/// A machine with one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub enum Node {
    /// `n1`, `n2` and so on hold the data.
    Data(u8),
    /// `s1`, `s2` and so on vote: a Sentinel, Patroni's etcd member, or an arbiter of MongoDB.
    Sentinel(u8),
}

impl Node {
    /// The primary or leader at the start of every case.
    pub const FIRST: Self = Self::Data(1);
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Data(number) => write!(f, "n{number}"),
            Self::Sentinel(number) => write!(f, "s{number}"),
        }
    }
}

impl FromStr for Node {
    type Err = Error;

    fn from_str(name: &str) -> Result<Self> {
        let number = |prefix| name.strip_prefix(prefix)?.parse().ok();
        let node = number('n').map(Self::Data).or_else(|| number('s').map(Self::Sentinel));
        node.with_context(|| format!("`{name}` is not a node; write a name such as n1 or s1"))
    }
}

impl TryFrom<String> for Node {
    type Error = Error;

    fn try_from(name: String) -> Result<Self> {
        name.parse()
    }
}

/// One line of a case.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct Step {
    /// The line as it is written.
    pub text: String,
    /// What it does.
    pub action: Action,
    /// The text after `with`: an option in the system's own syntax, such as `WAIT 1 100`.
    pub option: Option<String>,
}

/// What a step does. Each client has its own connection to one node, which no cut affects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// `write KEY on NODE` is a `send` followed by a `check`.
    Write(String, Node),
    /// `send KEY to NODE` starts a write of a new key.
    Send(String, Node),
    /// `check KEY` records the write's answer, or that the server is holding it back.
    Check(String),
    /// `await KEY` waits for the write's answer and records it.
    Await(String),
    /// `cancel KEY` cancels the write's query.
    Cancel(String),
    /// `delete KEY on NODE` records the answer to a deletion.
    Delete(String, Node),
    /// `read NODE` records all keys.
    Read(Node),
    /// `cut NODES from NODES` silently stops all traffic between two groups.
    Cut(Vec<Node>, Vec<Node>),
    /// `heal` restores every link.
    Heal,
    /// `pause NODE` freezes its processes.
    Pause(Node),
    /// `pause walwriter on NODE` postpones the background flush, as if the next steps fell within one `wal_writer_delay`.
    PauseWalWriter(Node),
    /// `resume NODE` ends a pause.
    Resume(Node),
    /// `stop NODE` shuts the server down cleanly.
    Stop(Node),
    /// `kill NODE` kills its processes. The operating system keeps what they wrote.
    Kill(Node),
    /// `destroy NODE` kills its processes and deletes its files.
    Destroy(Node),
    /// `restart NODE` starts a stopped or killed server.
    Restart(Node),
    /// `promote NODE` makes a replica a primary, and tells no other node.
    Promote(Node),
    /// `point NODE at NODE` makes the first node replicate from the second.
    Point(Node, Node),
    /// `rewind NODE from NODE` runs `pg_rewind` on a server that is down, and configures it as a standby.
    Rewind(Node, Node),
    /// `save NODE` takes a Redis snapshot.
    Save(Node),
    /// `set NAME on NODE to VALUE` changes a setting of a running server. `''` is the empty value.
    Set(String, Node, String),
    /// `wait 5s` lets time pass, to show that something does not happen.
    Wait(Duration),
    /// `wait until NODE CONDITION`. The case fails if the condition never holds.
    WaitUntil(Node, Condition),
}

/// A state of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    /// `has KEY`: a local read returns the key.
    Has(String),
    /// `lacks KEY`: a local read succeeds without the key.
    Lacks(String),
    /// `is primary`, in its own opinion.
    Primary,
    /// `is replica`, in its own opinion.
    Replica,
    /// `is diverged`: it has refused to follow a primary whose history lacks some of its log.
    Diverged,
    /// `counts N replicas` as streaming, or as good enough for `min-replicas-to-write` if that is set.
    Replicas(usize),
    /// `is available`: it answers a linearizable read.
    Available,
    /// `is leaderless`: it knows no leader.
    Leaderless,
}

impl Action {
    /// Whether the step adds an answer to the outcome.
    #[must_use]
    pub fn is_recorded(&self) -> bool {
        matches!(self, Self::Write(..) | Self::Check(_) | Self::Await(_) | Self::Delete(..) | Self::Read(_))
    }
}

impl TryFrom<String> for Step {
    type Error = Error;

    fn try_from(text: String) -> Result<Self> {
        let (line, option) = text.split_once(" with ").map_or((&*text, None), |(line, rest)| (line, Some(rest)));
        let words: Vec<&str> = line.split_whitespace().collect();
        match action(&words) {
            Ok(action) => Ok(Self { action, option: option.map(str::to_owned), text }),
            Err(error) => bail!("`{text}`: {error}"),
        }
    }
}

fn action(words: &[&str]) -> Result<Action> {
    Ok(match *words {
        ["write", name, "on", node] => Action::Write(key(name)?, node.parse()?),
        ["send", name, "to", node] => Action::Send(key(name)?, node.parse()?),
        ["check", name] => Action::Check(key(name)?),
        ["await", name] => Action::Await(key(name)?),
        ["cancel", name] => Action::Cancel(key(name)?),
        ["delete", name, "on", node] => Action::Delete(key(name)?, node.parse()?),
        ["read", node] => Action::Read(node.parse()?),
        ["cut", ref groups @ ..] => match groups.split(|word| *word == "from").collect::<Vec<_>>()[..] {
            [one @ [_, ..], other @ [_, ..]] => Action::Cut(nodes(one)?, nodes(other)?),
            _ => bail!("a cut needs two groups, as in `cut n1 from n2 n3`"),
        },
        ["heal"] => Action::Heal,
        ["pause", node] => Action::Pause(node.parse()?),
        ["pause", "walwriter", "on", node] => Action::PauseWalWriter(node.parse()?),
        ["resume", node] => Action::Resume(node.parse()?),
        ["stop", node] => Action::Stop(node.parse()?),
        ["kill", node] => Action::Kill(node.parse()?),
        ["destroy", node] => Action::Destroy(node.parse()?),
        ["restart", node] => Action::Restart(node.parse()?),
        ["promote", node] => Action::Promote(node.parse()?),
        ["point", node, "at", primary] => Action::Point(node.parse()?, primary.parse()?),
        ["rewind", node, "from", primary] => Action::Rewind(node.parse()?, primary.parse()?),
        ["save", node] => Action::Save(node.parse()?),
        ["set", name, "on", node, "to", ref value @ ..] if !value.is_empty() => {
            Action::Set(name.to_owned(), node.parse()?, value.join(" ").trim_matches('\'').to_owned())
        }
        ["wait", "until", node, ref rest @ ..] => Action::WaitUntil(node.parse()?, condition(rest)?),
        ["wait", time] => {
            let seconds = time.strip_suffix('s').and_then(|seconds| seconds.parse().ok());
            Action::Wait(Duration::from_secs(seconds.context("write the time in whole seconds, as in `wait 5s`")?))
        }
        _ => bail!("unknown step; tests/databases/README.md lists the steps"),
    })
}

fn condition(words: &[&str]) -> Result<Condition> {
    Ok(match *words {
        ["has", name] => Condition::Has(key(name)?),
        ["lacks", name] => Condition::Lacks(key(name)?),
        ["is", "primary"] => Condition::Primary,
        ["is", "replica"] => Condition::Replica,
        ["is", "diverged"] => Condition::Diverged,
        ["is", "available"] => Condition::Available,
        ["is", "leaderless"] => Condition::Leaderless,
        ["counts", count, "replica" | "replicas"] => {
            Condition::Replicas(count.parse().with_context(|| format!("`{count}` is not a number"))?)
        }
        _ => bail!("unknown condition; tests/databases/README.md lists the conditions"),
    })
}

fn nodes(names: &[&str]) -> Result<Vec<Node>> {
    names.iter().map(|name| name.parse()).collect()
}

fn key(name: &str) -> Result<String> {
    ensure!(name.bytes().all(|byte| byte.is_ascii_lowercase()), "the key `{name}` may have only the letters a to z");
    Ok(name.to_owned())
}
