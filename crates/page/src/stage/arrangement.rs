//! How a person moved zones and servers: kept for a scenario, and taken into each layout as far as there is room.

use std::collections::BTreeMap;

use replicarium_engine::sim::{ServerId, ZoneId};

pub(crate) use crate::act::arrange::{Many, Move};
use crate::geometry::{Point, Rect};

/// What was moved by hand.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Arrangement {
    /// The order of the zones, where it is another than that of their names.
    zones: Vec<ZoneId>,
    /// How far each server was moved from where it would stand.
    pub(super) servers: BTreeMap<ServerId, Point>,
    /// How many servers are to be told, if somebody has said it.
    pub(crate) many: Option<Many>,
}

impl Arrangement {
    pub(crate) fn is_empty(&self) -> bool {
        self.zones.is_empty() && self.servers.is_empty()
    }

    /// Takes a step, seen from zones that stand in this order.
    pub(crate) fn take(&mut self, step: Move, zones: &[(ZoneId, Rect)]) {
        match step {
            Move::Server(server, by) => {
                let old = self.servers.get(&server).copied().unwrap_or_default();
                self.servers.insert(server, Point { x: old.x + by.x, y: old.y + by.y });
            }
            Move::Zones(one, other) => {
                let mut zones: Vec<ZoneId> = zones.iter().map(|(zone, _)| *zone).collect();
                let at = |zone: ZoneId| zones.iter().position(|found| *found == zone);
                if let (Some(first), Some(second)) = (at(one), at(other)) {
                    zones.swap(first, second);
                    self.zones = zones;
                }
            }
            Move::Tell(many) => self.many = Some(many),
            Move::Reset => *self = Self { many: self.many, ..Self::default() },
        }
    }

    /// The arrangement as words, for the browser to keep: the zones in their order, each server that was moved with how
    /// far, and how many servers are told.
    pub(crate) fn to_words(&self) -> String {
        let zones = self.zones.iter().map(|zone| format!("zone:{}", zone.0));
        let servers = self.servers.iter().map(|(server, by)| format!("server:{}:{:.0}:{:.0}", server.0, by.x, by.y));
        let many = self.many.map(|many| match many {
            Many::Counts => "counts".to_owned(),
            Many::HeatMap => "heat-map".to_owned(),
        });
        zones.chain(servers).chain(many).collect::<Vec<_>>().join(" ")
    }

    /// The arrangement that was kept as these words. What can't be read is left out: it is only how things stand.
    pub(crate) fn from_words(words: &str) -> Self {
        let mut arrangement = Self::default();
        for word in words.split(' ') {
            let parts: Vec<&str> = word.split(':').collect();
            match parts[..] {
                ["zone", zone] => arrangement.zones.extend(zone.parse().map(ZoneId)),
                ["server", server, x, y] => {
                    if let (Ok(server), Ok(x), Ok(y)) = (server.parse(), x.parse(), y.parse()) {
                        arrangement.servers.insert(ServerId(server), Point { x, y });
                    }
                }
                ["counts"] => arrangement.many = Some(Many::Counts),
                ["heat-map"] => arrangement.many = Some(Many::HeatMap),
                _ => {}
            }
        }
        arrangement
    }

    /// Puts the zones into their order; those that are new come last.
    pub(crate) fn order<T>(&self, zones: &mut [(ZoneId, T)]) {
        let place = |zone: ZoneId| self.zones.iter().position(|found| *found == zone).unwrap_or(usize::MAX);
        zones.sort_by_key(|(zone, _)| (place(*zone), *zone));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_arranged_comes_back_from_its_words() {
        let rect = Rect::default();
        let mut arranged = Arrangement::default();
        arranged.take(Move::Zones(ZoneId(0), ZoneId(2)), &[(ZoneId(0), rect), (ZoneId(1), rect), (ZoneId(2), rect)]);
        arranged.take(Move::Server(ServerId(3), Point { x: -40.0, y: 12.0 }), &[]);
        arranged.take(Move::Tell(Many::HeatMap), &[]);
        assert_eq!(Arrangement::from_words(&arranged.to_words()), arranged);
        assert_eq!(Arrangement::from_words(&Arrangement::default().to_words()), Arrangement::default());
        assert_eq!(Arrangement::from_words("zone:900 server:1:far:0 up"), Arrangement::default());
    }
}
