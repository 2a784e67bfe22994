//! A comparison in the page's address: `#/compare/LINK_A/LINK_B/MICROSECONDS/a=NAME&b=NAME`.
//!
//! A link holds only the commands that were applied, so `skipped-a` and `skipped-b` count the others.

use replicarium_engine::sim::Span;
use replicarium_engine::text::shortened;
use replicarium_player::privacy::{PrivateFile, private_files, redacted_link};
use replicarium_player::view::share::SharedComparison;
use replicarium_session::Session;
use replicarium_session::analysis::{Comparison, Side};
use yew::Callback;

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
    private_files: Vec<PrivateFile>,
}

impl Address {
    pub(super) fn new(comparison: &Comparison, skipped: [usize; 2]) -> Self {
        // A link ends at its run's present, and the comparison may show an earlier moment.
        let runs = Side::BOTH.map(|side| {
            let mut session = comparison.world(side).session().clone();
            session.seek(session.start() + comparison.length());
            session
        });
        Self {
            links: runs.each_ref().map(Session::to_link),
            length: comparison.length(),
            names: Some(Side::BOTH.map(|side| comparison.world(side).name().to_owned())),
            skipped,
            private_files: private_files(&runs.each_ref()),
        }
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
        Some(Self {
            links,
            length,
            names: a.zip(b).map(Into::into),
            skipped: skipped.map(|count| count as usize),
            private_files: Vec::new(),
        })
    }

    pub(super) fn name_of(&self, link: &str) -> Option<&str> {
        let side = self.links.iter().position(|known| known == link)?;
        Some(&self.names.as_ref()?[side])
    }

    pub(super) fn skipped_in(&self, link: &str) -> usize {
        self.links.iter().position(|known| known == link).map_or(0, |side| self.skipped[side])
    }

    /// Users copy a page's address, so it has no private file.
    pub(crate) fn fragment(&self) -> String {
        self.fragment_without(&self.private_files)
    }

    pub(super) fn shared(self) -> SharedComparison {
        let files = self.private_files.clone();
        let fragment = Callback::from(move |withheld: Vec<PrivateFile>| self.fragment_without(&withheld));
        SharedComparison { files, fragment }
    }

    fn fragment_without(&self, withheld: &[PrivateFile]) -> String {
        let [a, b] = self.links.each_ref().map(|link| redacted_link(link, withheld).unwrap_or_default());
        let mut query = form_urlencoded::Serializer::new(String::new());
        query.extend_pairs(NAME_KEYS.into_iter().zip(self.names.iter().flatten()));
        for (key, count) in SKIPPED_KEYS.into_iter().zip(self.skipped).filter(|(_, count)| *count > 0) {
            query.append_pair(key, &count.to_string());
        }
        format!("{COMPARISON}{a}/{b}/{}/{}", self.length.as_micros(), query.finish())
    }
}
