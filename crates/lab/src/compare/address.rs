//! A comparison in the page's address: `#/compare/LINK_A/LINK_B/MICROSECONDS`.

use replicarium_engine::sim::Span;
use replicarium_session::analysis::{Comparison, Side};

use crate::route::COMPARISON;

/// Two runs, and for how long they are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    pub(super) links: [String; 2],
    pub(super) length: Span,
}

impl Address {
    pub(super) fn of(comparison: &Comparison) -> Self {
        Self { links: Side::BOTH.map(|side| comparison.world(side).session().to_link()), length: comparison.length() }
    }

    /// None unless the fragment is whole.
    pub(super) fn read(fragment: &str) -> Option<Self> {
        let parts: Vec<&str> = fragment.strip_prefix(COMPARISON)?.split('/').collect();
        let [a, b, length] = parts[..] else { return None };
        Some(Self { links: [a.to_owned(), b.to_owned()], length: Span::from_micros(length.parse().ok()?) })
    }

    pub(crate) fn fragment(&self) -> String {
        let [a, b] = &self.links;
        format!("{COMPARISON}{a}/{b}/{}", self.length.as_micros())
    }
}
