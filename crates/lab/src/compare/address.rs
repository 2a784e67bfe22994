//! A comparison in the page's address: `#/compare/LINK_A/LINK_B/MICROSECONDS/a=NAME&b=NAME`.
//!
//! A link holds only the commands that were applied, so `skipped-a` and `skipped-b` count the others.

use replicarium_engine::sim::Span;
use replicarium_engine::text::shortened;
use replicarium_session::analysis::{Comparison, Side};

use crate::route::COMPARISON;

const NAME_KEYS: [&str; 2] = ["a", "b"];
const SKIPPED_KEYS: [&str; 2] = ["skipped-a", "skipped-b"];

/// Two runs, and for how long they are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    pub(super) links: [String; 2],
    pub(super) length: Span,
    pub(super) names: Option<[String; 2]>,
    skipped: [usize; 2],
}

impl Address {
    pub(super) fn of(comparison: &Comparison, skipped: [usize; 2]) -> Self {
        // A link ends at its run's present, and the comparison may show an earlier moment.
        let link = |side| {
            let mut session = comparison.world(side).session().clone();
            session.seek(session.start() + comparison.length());
            session.to_link()
        };
        let names = Side::BOTH.map(|side| comparison.world(side).name().to_owned());
        Self { links: Side::BOTH.map(link), length: comparison.length(), names: Some(names), skipped }
    }

    /// None unless the fragment is whole. It need not have the names.
    pub(super) fn read(fragment: &str) -> Option<Self> {
        let mut parts = fragment.strip_prefix(COMPARISON)?.splitn(4, '/');
        let links = [parts.next()?.to_owned(), parts.next()?.to_owned()];
        let length = Span::from_micros(parts.next()?.parse().ok()?);
        let pairs = form_urlencoded::parse(parts.next().unwrap_or_default().as_bytes());
        let value = |wanted: &str| pairs.clone().find(|(key, _)| key == wanted).map(|(_, value)| value);
        let [a, b] = NAME_KEYS.map(|key| value(key).map(|name| shortened(&name).into_owned()));
        let skipped = SKIPPED_KEYS.map(|key| value(key).and_then(|count| count.parse::<u32>().ok()).unwrap_or(0));
        Some(Self { links, length, names: a.zip(b).map(Into::into), skipped: skipped.map(|count| count as usize) })
    }

    pub(super) fn name_of(&self, link: &str) -> Option<&str> {
        let side = self.links.iter().position(|known| known == link)?;
        Some(&self.names.as_ref()?[side])
    }

    pub(super) fn skipped_in(&self, link: &str) -> usize {
        self.links.iter().position(|known| known == link).map_or(0, |side| self.skipped[side])
    }

    pub(crate) fn fragment(&self) -> String {
        let [a, b] = &self.links;
        let mut query = form_urlencoded::Serializer::new(String::new());
        query.extend_pairs(NAME_KEYS.into_iter().zip(self.names.iter().flatten()));
        for (key, count) in SKIPPED_KEYS.into_iter().zip(self.skipped).filter(|(_, count)| *count > 0) {
            query.append_pair(key, &count.to_string());
        }
        format!("{COMPARISON}{a}/{b}/{}/{}", self.length.as_micros(), query.finish())
    }
}
