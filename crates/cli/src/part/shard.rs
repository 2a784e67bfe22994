//! The value of `--shard`.

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

use replicarium_engine::text::quoted;
use serde::{Deserialize, Serialize};

pub const SHARDS_LIMIT: u64 = 100_000;

/// One of the pieces into which a job is split.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Shard {
    /// From 1 to `count`.
    pub number: u64,
    pub count: u64,
}

impl Shard {
    /// The whole job.
    pub const WHOLE: Self = Self { number: 1, count: 1 };

    /// This shard's share of `0..items`. The shares are consecutive, and their sizes differ by at most one.
    pub fn share(self, items: u64) -> Range<u64> {
        let boundary = |number: u64| items / self.count * number + number.min(items % self.count);
        boundary(self.number - 1)..boundary(self.number)
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let numbers = text.split_once('/').and_then(|(number, count)| number.parse().ok().zip(count.parse().ok()));
        match numbers {
            None => Err(format!("{} is not a shard; write I/N, such as 3/8 for the third of eight", quoted(text))),
            Some((_, count)) if !(1..=SHARDS_LIMIT).contains(&count) => {
                Err(format!("the number of shards must be from 1 to {SHARDS_LIMIT}"))
            }
            Some((number, count)) if !(1..=count).contains(&number) => {
                Err(format!("shards are counted from 1, so use 1/{count} to {count}/{count}"))
            }
            Some((number, count)) => Ok(Self { number, count }),
        }
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}/{}", self.number, self.count)
    }
}

impl TryFrom<String> for Shard {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> Self {
        shard.to_string()
    }
}
