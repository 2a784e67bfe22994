//! Which layout a room gets: plans are tried from the most telling to the least.

use replicarium_engine::sim::{ServerId, ZoneId};

use super::grid::{Plan, Room, Shape, zones_of};
use super::{Density, Guest, Layout, MOST_BOXES, MOST_COMPACT, MOST_FULL, Measures, Rect};
use crate::stage::arrangement::{Arrangement, Many};

/// How many copies a vessel shows at most: the more there are servers, the fewer. Where even one is too many, they
/// are counted.
const MOST_COPIES: [usize; 3] = [5, 3, 2];
const FEW_COPIES: [usize; 2] = [1, 0];
/// The stage grows up to this, in steps.
const SCALES: [f64; 8] = [1.9, 1.75, 1.6, 1.45, 1.3, 1.15, 1.05, 1.0];
/// At this width of the room it begins to grow.
const GROWS_FROM: f64 = 800.0;

/// The best layout for the room: the first of the plans, from the most telling to the least, that fits it.
pub(super) fn best(guests: &[Guest], room: &Room, arranged: &Arrangement) -> Layout {
    let zones = zones_of(guests, arranged);
    let copies = guests.iter().map(|guest| guest.copies).max().unwrap_or(0);
    let fits = |layout: &Layout, room: &Room| {
        let is_free = layout.density != Density::Full || layout.is_clear();
        // The sum of all parts may differ by a rounding from the height that they share.
        layout.height <= room.height + 0.01 && stays_inside(layout) && is_free
    };
    let try_all = |plans: &[Plan], grow: bool| {
        let scales = SCALES.into_iter().filter(|scale| *scale <= 1.0 || grow && *scale <= room.width / GROWS_FROM);
        scales.map(|scale| room.scaled(scale)).find_map(|room| {
            let mut layouts = plans.iter().map(|plan| plan.attempt(&zones, &room));
            layouts.find(|layout| fits(layout, &room))
        })
    };
    let duties = guests.iter().map(|guest| guest.duties).max().unwrap_or(0);
    let full = |shape: Shape, measures: Measures, most: &[usize]| {
        most.iter().flat_map(|most| Plan::full(room, shape, zones.len(), (copies, duties), measures, *most)).collect()
    };
    let shapes = Plan::shapes(room, duties > 0);
    // A shape that is less clear comes before copies that are only counted.
    let least: Vec<Plan> = FEW_COPIES
        .iter()
        .flat_map(|most| shapes.iter().flat_map(|shape| full(*shape, Measures::CLOSE, std::slice::from_ref(most))))
        .collect();
    let usual = if guests.len() > MOST_COMPACT { Many::HeatMap } else { Many::Counts };
    // Beyond what boxes can tell, there are only cells.
    let many = if guests.len() > MOST_BOXES { Many::HeatMap } else { arranged.many.unwrap_or(usual) };
    let compact = Plan::compact(room);
    let heat = Plan::heat(room, zones.len());
    let found = match guests.len() {
        // The first shape is the clearest: it comes before a bigger drawing in another one.
        0..=MOST_FULL => shapes
            .iter()
            .find_map(|shape| {
                let roomy: Vec<Plan> = full(*shape, Measures::ROOMY, &MOST_COPIES[..2]);
                try_all(&roomy, true).or_else(|| try_all(&full(*shape, Measures::CLOSE, &MOST_COPIES), false))
            })
            .or_else(|| try_all(&least, false))
            .or_else(|| if guests.len() > 6 && room.height > 1.0 { try_all(&compact, false) } else { None }),
        _ => match many {
            Many::Counts => try_all(&compact, true)
                .or_else(|| try_all(&compact.iter().map(|plan| plan.closer()).collect::<Vec<_>>(), false)),
            Many::HeatMap => try_all(&heat, true),
        },
    };
    // Where nothing fits, the stage scrolls: on a phone, where the page does anyway, with all that it can tell.
    let last = |plans: &[Plan]| plans.last().map(|plan| plan.attempt(&zones, room)).unwrap_or_default();
    found.unwrap_or_else(|| match (guests.len(), room.height > 1.0) {
        (0..=MOST_FULL, true) => {
            let lowest = least.iter().map(|plan| plan.attempt(&zones, room));
            let lowest = lowest.filter(|layout| stays_inside(layout) && stands_apart(layout));
            lowest.min_by(|one, other| one.height.total_cmp(&other.height)).unwrap_or_else(|| last(&least))
        }
        (0..=MOST_FULL, false) => {
            let scrolling: Vec<Plan> = full(shapes[0], Measures::ROOMY, &[3]);
            scrolling.first().map(|plan| plan.attempt(&zones, room)).unwrap_or_default()
        }
        _ => match (many, room.height > 1.0) {
            (Many::Counts, true) => last(&compact),
            (Many::Counts, false) => compact.get(1).map(|plan| plan.attempt(&zones, room)).unwrap_or_default(),
            (Many::HeatMap, _) => last(&heat),
        },
    })
}

fn stays_inside(layout: &Layout) -> bool {
    layout.servers.values().all(|vessel| vessel.x >= 0.0 && vessel.right() <= layout.width)
}

impl Layout {
    /// Whether nothing covers anything else, and each vessel stands in its zone.
    pub(crate) fn is_clear(&self) -> bool {
        let stands_in = |zone: &ZoneId, vessel: &Rect| {
            self.zones.iter().any(|(id, rect)| id == zone && rect.x <= vessel.x && vessel.right() <= rect.right())
        };
        let is_outside =
            |(id, vessel): (&ServerId, &Rect)| !self.zone_of.get(id).is_some_and(|zone| stands_in(zone, vessel));
        !self.servers.iter().any(is_outside) && stands_apart(self)
    }
}

/// Whether no vessel, client or node of the coordinator covers another.
fn stands_apart(layout: &Layout) -> bool {
    let nodes = layout.servers.values().chain(layout.coordinators.values()).chain(layout.clients.values());
    let places: Vec<&Rect> = nodes.collect();
    let is_covered = |index: usize, one: &Rect| places[index + 1..].iter().any(|other| one.overlaps(other));
    !places.iter().enumerate().any(|(index, one)| is_covered(index, one))
}
