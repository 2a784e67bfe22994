//! A comparison in the page's address: `#/compare/LINK_A/LINK_B/MICROSECONDS/a=NAME&b=NAME`.

use replicarium_engine::sim::Span;
use replicarium_engine::text::shortened;
use replicarium_session::analysis::{Comparison, Side};

use crate::route::COMPARISON;

/// Two runs, and for how long they are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    pub(super) links: [String; 2],
    pub(super) length: Span,
    pub(super) names: Option<[String; 2]>,
}

impl Address {
    pub(super) fn of(comparison: &Comparison) -> Self {
        // A link ends at its run's present, and the comparison may show an earlier moment.
        let link = |side| {
            let mut session = comparison.world(side).session().clone();
            session.seek(session.start() + comparison.length());
            session.to_link()
        };
        let names = Side::BOTH.map(|side| comparison.world(side).name().to_owned());
        Self { links: Side::BOTH.map(link), length: comparison.length(), names: Some(names) }
    }

    /// None unless the fragment is whole. It need not have the names.
    pub(super) fn read(fragment: &str) -> Option<Self> {
        let mut parts = fragment.strip_prefix(COMPARISON)?.splitn(4, '/');
        let links = [parts.next()?.to_owned(), parts.next()?.to_owned()];
        let length = Span::from_micros(parts.next()?.parse().ok()?);
        let pairs = form_urlencoded::parse(parts.next().unwrap_or_default().as_bytes());
        let names: Vec<String> = pairs.map(|(_, name)| shortened(&name).into_owned()).collect();
        Some(Self { links, length, names: names.try_into().ok() })
    }

    pub(super) fn name_of(&self, link: &str) -> Option<&str> {
        let side = self.links.iter().position(|known| known == link)?;
        Some(&self.names.as_ref()?[side])
    }

    pub(crate) fn fragment(&self) -> String {
        let [a, b] = &self.links;
        let pairs = ["a", "b"].into_iter().zip(self.names.iter().flatten());
        let names = form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish();
        format!("{COMPARISON}{a}/{b}/{}/{names}", self.length.as_micros())
    }
}
