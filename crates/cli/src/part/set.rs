//! Checks that some files are exactly the parts of one job.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::path::PathBuf;

use anyhow::{Error, anyhow};

use super::{Job, Part, Shard};
use crate::host::Host;

/// The usable parts among some files, and what is wrong with the other files.
pub struct PartSet {
    /// By shard number.
    parts: BTreeMap<u64, Part>,
    /// The number of shards, unless no part could be read and none was given.
    count: Option<u64>,
    /// One for each file that is damaged, repeated or from another job.
    pub problems: Vec<Error>,
}

impl PartSet {
    /// The job is the one to which most parts belong, among those with `count` shards if that is given.
    pub fn read(host: &dyn Host, files: &[PathBuf], count: Option<u64>) -> Self {
        let mut readable = Vec::new();
        let mut problems = Vec::new();
        for file in files {
            match Part::read(host, file) {
                Ok(part) => readable.push(part),
                Err(problem) => problems.push(problem),
            }
        }
        let model = most_common(&readable, count);
        let count = count.or(model.map(|part| part.shard.count));
        let model = model.map(|part| (part.name.clone(), part.job.clone()));
        let mut set = Self { parts: BTreeMap::new(), count, problems };
        for part in readable {
            set.add(part, model.as_ref());
        }
        set
    }

    fn add(&mut self, part: Part, model: Option<&(String, Job)>) {
        let other_count = self.count.filter(|count| *count != part.shard.count);
        if other_count.is_some() || model.is_some_and(|(_, job)| *job != part.job) {
            let mut differences = model.map_or_default(|(_, job)| part.job.differences(job));
            differences.extend(
                other_count.map(|count| format!("another number of shards ({} instead of {count})", part.shard.count)),
            );
            self.problems.push(anyhow!(
                "{} doesn't belong with {}: it has {}; leave it out, or run its shard again with the same program and command",
                part.name,
                model.map_or("this job", |(name, _)| name),
                differences.join(" and ")
            ));
            return;
        }
        match self.parts.entry(part.shard.number) {
            Entry::Vacant(entry) => drop(entry.insert(part)),
            Entry::Occupied(first) => self.problems.push(anyhow!(
                "shard {} is repeated, in {} and {}; leave one of them out",
                part.shard,
                first.get().name,
                part.name
            )),
        }
    }

    /// The numbers of the shards without a usable part, or `None` if the number of shards is unknown.
    pub fn missing(&self) -> Option<Vec<u64>> {
        Some((1..=self.count?).filter(|number| !self.parts.contains_key(number)).collect())
    }

    /// The job and its parts in the order of their shards, or else every problem.
    pub fn complete(mut self) -> Result<(Job, Vec<Part>), Vec<Error>> {
        let missing = self.missing().unwrap_or_default();
        if let (Some(count), Some(&number)) = (self.count, missing.first()) {
            let first = Shard { number, count };
            self.problems.push(if missing.len() == 1 {
                anyhow!("shard {number} of {count} is missing; run the same command with --shard {first}")
            } else {
                anyhow!(
                    "shards {} of {count} are missing; run the same command with --shard {first}, and so on",
                    ranges(&missing)
                )
            });
        }
        let parts: Vec<Part> = self.parts.into_values().collect();
        match parts.first() {
            Some(first) if self.problems.is_empty() => Ok((first.job.clone(), parts)),
            None if self.problems.is_empty() => {
                Err(vec![anyhow!("there are no parts; in a folder, their names must end with .part")])
            }
            _ => Err(self.problems),
        }
    }
}

/// The first part of the job with the most parts. In a tie, the job that comes first wins.
fn most_common(parts: &[Part], count: Option<u64>) -> Option<&Part> {
    let mut votes = BTreeMap::new();
    for (index, part) in parts.iter().enumerate() {
        if count.is_none_or(|count| count == part.shard.count) {
            votes.entry((&part.job, part.shard.count)).or_insert((0_usize, Reverse(index))).0 += 1;
        }
    }
    votes.into_values().max().map(|(_, Reverse(index))| &parts[index])
}

/// Ascending numbers, as in `2, 5-7`.
fn ranges(numbers: &[u64]) -> String {
    let ranges = numbers.chunk_by(|one, next| one + 1 == *next).map(|range| match range {
        [first, .., last] => format!("{first}-{last}"),
        _ => range[0].to_string(),
    });
    ranges.collect::<Vec<_>>().join(", ")
}
