//! Finds examples by the words of their texts, and keeps the search in the address.

use super::ROUTE;
use super::example::Example;
use crate::gallery::GALLERY;

/// Whether each word of the query starts a word about this example.
pub(super) fn matches(query: &str, topic: &str, example: Example) -> bool {
    let source = GALLERY.incident(example.slug).map_or("", |incident| &incident.source);
    let texts = [topic, source, example.slug, example.title, example.teaches, example.story];
    let starts =
        |word: &str, wanted: &str| word.get(..wanted.len()).is_some_and(|start| start.eq_ignore_ascii_case(wanted));
    words(query).all(|wanted| {
        let singular = wanted.strip_suffix('s').filter(|rest| rest.len() > 2).unwrap_or(wanted);
        texts.into_iter().chain(GALLERY.keywords(example.slug)).flat_map(words).any(|word| starts(word, singular))
    })
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty())
}

pub(super) fn read(fragment: &str) -> String {
    let pairs = form_urlencoded::parse(fragment.split_once('?').map_or("", |(_, query)| query).as_bytes());
    pairs.filter(|(name, _)| name == "q").map(|(_, value)| value).collect()
}

pub(super) fn write(query: &str) -> String {
    let separator = if query.is_empty() { "" } else { "?q=" };
    [ROUTE, separator].into_iter().chain(form_urlencoded::byte_serialize(query.as_bytes())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_must_start_a_word_in_any_case_and_order() {
        let finds = |query| matches(query, "Consensus", Example::from_slug("raft-election").unwrap());
        for query in ["", " ", "LEADER raft", "elect", "elections", "consensus", "raft-election"] {
            assert!(finds(query), "{query}");
        }
        for query in ["raft shard", "aft", "é"] {
            assert!(!finds(query), "{query}");
        }
    }

    #[test]
    fn the_words_that_people_use_find_a_story_on_their_subject() {
        for (query, slug) in [
            ("postgres", "ack-none"),
            ("cassandra", "quorum-overlap"),
            ("etcd", "raft-election"),
            ("backups", "gitlab-2017"),
            ("backup", "backup-and-restore"),
            ("load balancer", "website"),
            ("load balancer", "data-centre"),
            ("region", "data-centre"),
            ("data centre", "zone-outage-repair"),
            ("region", "two-data-centres"),
            ("sharding", "shards"),
            ("RAID", "erasure-any-two"),
            ("eventual consistency", "sites-counter"),
        ] {
            let finds = |slug| matches(query, "", Example::from_slug(slug).unwrap());
            assert!(finds(slug) && !finds("lossy-links"), "{query}");
        }
    }

    #[test]
    fn a_search_survives_the_address() {
        for query in ["", "R + W > N & 100%?"] {
            assert_eq!(read(&write(query)), query);
        }
    }
}
