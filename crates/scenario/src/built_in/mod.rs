//! The built-in scenarios, from the files in `scenarios/`.

pub(crate) mod free_play;

use std::hash::{DefaultHasher, Hasher as _};
use std::sync::{Arc, LazyLock, OnceLock};

use crate::Scenario;

macro_rules! text {
    ($($part:literal),+) => { include_str!(concat!(env!("SCENARIOS"), $("/", $part),+, ".toml")) };
}

/// Takes the slugs in the order in which they are offered, each with the numbers of its earlier revisions.
macro_rules! files {
    ($($slug:literal $(+ $revision:literal)*),+ $(,)?) => {
        /// A text and its revisions are side by side, where gzip finds what they have in common.
        const TEXTS: &str = concat!($(text!($slug), $(text!("revisions", $revision, $slug),)*)+);
        /// The slug and the length of each text, and whether it is current.
        const INDEX: &[(&str, usize, bool)] =
            &[$(($slug, text!($slug).len(), true), $(($slug, text!("revisions", $revision, $slug).len(), false),)*)+];
        const CURRENT_COUNT: usize = [$($slug),+].len();
    };
}

files![
    "three-copies" + 1,
    "at-work" + 1 + 2 + 3,
    "ack-none" + 1,
    "ack-one" + 1,
    "ack-all-window" + 1,
    "one-copy" + 1,
    "slow-disk" + 1,
    "semi-sync" + 1,
    "min-in-sync" + 1,
    "unclean-election" + 1,
    "ack-in-memory" + 1,
    "paused-primary" + 1,
    "split-brain" + 1,
    "by-hand" + 1,
    "skewed-lease" + 1,
    "rot-unseen" + 1,
    "rot-caught" + 1,
    "scrub" + 1,
    "disk-full" + 1,
    "twice" + 1 + 2,
    "lossy-links" + 1,
    "stale-reads" + 1,
    "read-spread" + 1,
    "ring-repair",
    "add-server",
    "zone-outage-repair",
    "lone-coordinator" + 1,
    "three-coordinators" + 1,
    "active-standby",
    "active-active",
    "chain" + 1,
    "chain-tail" + 1,
    "chain-gap" + 1,
    "chain-reads" + 1,
    "raft-election" + 1,
    "raft-split-vote",
    "raft-minority" + 1,
    "raft-figure-8" + 1,
    "raft-disruptive",
    "raft-stale-read" + 1,
    "raft-membership" + 1,
    "raft-membership-bug" + 1,
    "quorum-overlap",
    "quorum-stale-read",
    "quorum-sloppy",
    "quorum-skewed-clock",
    "quorum-cart",
    "quorum-tombstone",
    "erasure-any-two",
    "erasure-one-too-many",
    "erasure-repair",
    "erasure-rot",
    "erasure-zones",
    "stormy-weather" + 1,
    "github-2018" + 1,
    "gitlab-2017" + 1,
    "redis-jepsen",
    "kafka-last-replica",
    "first-look" + 1,
    "updates-and-acks",
    "mysql-silent-fallback",
    "mongodb-arbiter",
    "sites-lost-update",
    "sites-deleted-item",
    "sites-counter",
    "sites-broken-ring",
    "sites-last-ticket",
    "hash-ring",
    "free-play",
    "backup-and-restore",
    "shards",
    "two-data-centres",
];

/// The slugs and texts that are current, or those that are not.
const fn select<const COUNT: usize>(is_current: bool) -> [(&'static str, &'static str); COUNT] {
    let mut selected = [("", ""); COUNT];
    let mut count = 0;
    let mut index = 0;
    let mut rest = TEXTS;
    while count < COUNT {
        let (text, after) = rest.split_at(INDEX[index].1);
        if INDEX[index].2 == is_current {
            selected[count] = (INDEX[index].0, text);
            count += 1;
        }
        (index, rest) = (index + 1, after);
    }
    selected
}

static FILES: [(&str, &str); CURRENT_COUNT] = select(true);
/// The earlier texts of the scenarios whose runs have changed, oldest first. Stored runs and exercises still name them.
static EARLIER: [(&str, &str); INDEX.len() - CURRENT_COUNT] = select(false);

/// Apart from the texts, for the same reason as `has_text`.
static EARLIER_SLUGS: [&str; EARLIER.len()] = {
    let mut slugs = [""; EARLIER.len()];
    let mut index = 0;
    while index < slugs.len() {
        slugs[index] = EARLIER[index].0;
        index += 1;
    }
    slugs
};

static EARLIER_SCENARIOS: [OnceLock<Option<Arc<Scenario>>>; EARLIER.len()] = [const { OnceLock::new() }; EARLIER.len()];

/// Each is parsed on first use.
static SCENARIOS: [OnceLock<Option<Arc<Scenario>>>; FILES.len()] = [const { OnceLock::new() }; FILES.len()];

static ALL: LazyLock<Vec<Arc<Scenario>>> = LazyLock::new(|| {
    // A test parses each of them, so none is silently dropped here.
    FILES.iter().filter_map(|(slug, _)| by_slug(slug)).cloned().collect()
});

/// The title is taken from its line, so that a list of all scenarios does not have to parse them.
static LISTED: LazyLock<Vec<(&str, &str)>> = LazyLock::new(|| {
    let title = |text: &'static str| text.lines().find_map(|line| line.strip_prefix("title = \"")?.strip_suffix('"'));
    FILES.iter().map(|&(slug, text)| (slug, title(text).unwrap_or(slug))).collect()
});

/// Whether this is the text of the built-in scenario with this slug.
///
/// It compares digests, so that a program which only writes links contains none of the texts.
pub(crate) fn has_text(slug: &str, text: &str) -> bool {
    include!(concat!(env!("OUT_DIR"), "/digests.rs")).contains(&digest(slug, text))
}

/// The revision of the built-in scenario that has this slug and this text, counted from 1.
pub(crate) fn revision(slug: &str, text: &str) -> Option<usize> {
    const EARLIER_DIGESTS: &[([u8; 8], u8)] = &include!(concat!(env!("OUT_DIR"), "/earlier_digests.rs"));
    if has_text(slug, text) {
        return Some(earlier(slug).count() + 1);
    }
    let digest = digest(slug, text);
    EARLIER_DIGESTS.iter().find(|(known, _)| *known == digest).map(|(_, revision)| usize::from(*revision))
}

fn digest(slug: &str, text: &str) -> [u8; 8] {
    let mut hasher = DefaultHasher::new();
    hasher.write(slug.as_bytes());
    hasher.write(text.as_bytes());
    hasher.finish().to_le_bytes()
}

/// All built-in scenarios.
pub(crate) fn all() -> &'static [Arc<Scenario>] {
    &ALL
}

/// The slugs and titles of the built-in scenarios.
pub(crate) fn listed() -> &'static [(&'static str, &'static str)] {
    &LISTED
}

fn earlier(slug: &str) -> impl Iterator<Item = usize> {
    (0..EARLIER.len()).filter(move |index| EARLIER_SLUGS[*index] == slug)
}

pub(crate) fn versioned_slug(slug: &str) -> String {
    match earlier(slug).count() {
        0 => slug.to_owned(),
        count => format!("{slug}@{}", count + 1),
    }
}

/// A slug without a revision was stored when there was only the first.
pub(crate) fn by_versioned_slug(versioned: &str) -> Option<&'static Arc<Scenario>> {
    let (slug, revision) = versioned.split_once('@').unwrap_or((versioned, "1"));
    let place = revision.parse::<usize>().ok()?.checked_sub(1)?;
    match earlier(slug).nth(place) {
        Some(index) => {
            EARLIER_SCENARIOS[index].get_or_init(|| Scenario::parse(slug, EARLIER[index].1).ok().map(Arc::new)).as_ref()
        }
        None if place == earlier(slug).count() => by_slug(slug),
        None => None,
    }
}

/// The built-in scenario with this slug.
pub(crate) fn by_slug(slug: &str) -> Option<&'static Arc<Scenario>> {
    if slug.contains('@') {
        return by_versioned_slug(slug);
    }
    let index = FILES.iter().position(|(known, _)| *known == slug)?;
    SCENARIOS[index].get_or_init(|| Scenario::parse(slug, FILES[index].1).ok().map(Arc::new)).as_ref()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_built_in_file_is_a_scenario() {
        for ((slug, title), (_, text)) in LISTED.iter().zip(FILES) {
            let parsed = Scenario::parse(&format!("scenarios/{slug}.toml"), text).map_err(|error| error.to_string());
            let parsed = parsed.unwrap();
            assert_eq!((parsed.slug(), parsed.title()), (*slug, *title));
            assert_eq!(by_slug(slug).map(|scenario| &**scenario), Some(&parsed));
        }
        assert_eq!(all().len(), LISTED.len());
    }

    #[test]
    fn only_the_current_text_under_its_own_slug_is_built_in() {
        assert!(all().iter().all(|scenario| scenario.is_built_in()));
        let (slug, text) = FILES[0];
        let mut retitled = (*all()[0]).clone();
        retitled.title.push('!');
        for other in [
            Scenario::parse("mine", text).unwrap(),
            Scenario::parse(slug, &format!("{text}\n# changed\n")).unwrap(),
            all()[0].set("protocol.acks", "none").unwrap(),
            (**by_slug("gitlab-2017@1").unwrap()).clone(),
            retitled,
        ] {
            assert!(!other.is_built_in(), "{}", other.slug);
        }
    }

    #[test]
    fn every_scenario_round_trips() {
        for scenario in all() {
            let read = Scenario::parse(&scenario.file_name(), &scenario.to_toml()).unwrap();
            assert_eq!(read, **scenario, "{}", scenario.slug);
        }
    }
}
