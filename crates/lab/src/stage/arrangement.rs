//! How a user arranges the stage by hand, and how the browser stores that.

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_stage::layout::Adjustments;

pub(crate) use crate::act::arrange::Move;
use crate::geometry::Point;

/// Applies one step to a stage whose zones are in this order.
pub(crate) fn apply(adjustments: &mut Adjustments, step: Move, mut zones: Vec<ZoneId>) {
    match step {
        Move::Server(server, by) => match adjustments.offsets.iter_mut().find(|(known, _)| *known == server) {
            Some((_, offset)) => *offset = Point { x: offset.x + by.x, y: offset.y + by.y },
            None => adjustments.offsets.push((server, by)),
        },
        Move::Zones(one, other) => {
            let place = |zone: ZoneId| zones.iter().position(|found| *found == zone);
            if let Some((first, second)) = place(one).zip(place(other)) {
                zones.swap(first, second);
                adjustments.zones = zones;
            }
        }
        Move::HeatMap(is_on) => adjustments.heat_map = Some(is_on),
        Move::Reset => *adjustments = Adjustments { heat_map: adjustments.heat_map, ..Adjustments::default() },
    }
}

/// The stored form, as in `zone:1 zone:0 server:3:-40:12 heat-map`.
pub(crate) fn to_words(adjustments: &Adjustments) -> String {
    let zones = adjustments.zones.iter().map(|zone| format!("zone:{}", zone.0));
    let servers = adjustments.offsets.iter().map(|(server, by)| format!("server:{}:{:.0}:{:.0}", server.0, by.x, by.y));
    let heat_map = adjustments.heat_map.map(|is_on| if is_on { "heat-map" } else { "counts" }.to_owned());
    zones.chain(servers).chain(heat_map).collect::<Vec<_>>().join(" ")
}

/// Reads the stored form. A word that can't be read is skipped, since it affects only the look.
pub(crate) fn from_words(words: &str) -> Adjustments {
    let mut adjustments = Adjustments::default();
    for word in words.split(' ') {
        let parts: Vec<&str> = word.split(':').collect();
        match parts[..] {
            ["zone", zone] => adjustments.zones.extend(zone.parse().map(ZoneId)),
            ["server", server, x, y] => {
                if let (Ok(server), Ok(x), Ok(y)) = (server.parse(), x.parse(), y.parse()) {
                    adjustments.offsets.push((ServerId(server), Point { x, y }));
                }
            }
            ["counts"] => adjustments.heat_map = Some(false),
            ["heat-map"] => adjustments.heat_map = Some(true),
            _ => {}
        }
    }
    adjustments
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_form_reads_back() {
        let mut adjustments = Adjustments::default();
        apply(&mut adjustments, Move::Zones(ZoneId(0), ZoneId(2)), (0..3).map(ZoneId).collect());
        apply(&mut adjustments, Move::Server(ServerId(3), Point { x: -40.0, y: 12.0 }), Vec::new());
        apply(&mut adjustments, Move::HeatMap(true), Vec::new());
        assert_eq!(to_words(&adjustments), "zone:2 zone:1 zone:0 server:3:-40:12 heat-map");
        assert_eq!(from_words(&to_words(&adjustments)), adjustments);
        assert_eq!(from_words("zone:900 server:1:far:0 up"), Adjustments::default());
    }
}
