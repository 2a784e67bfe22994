//! The rows of zones, and the servers in them: the same for vessels, boxes and cells.

use std::collections::BTreeMap;

use replicarium_engine::sim::{ServerId, ZoneId};

use super::{
    Density, Guest, Layout, MOST_FULL, Measures, NARROW, Rect, STRIP, Strip, capsule, count, names, place_strip,
};
use crate::stage::arrangement::Arrangement;

/// The width of a vessel where there is room, and where there is little.
const WIDEST: f64 = 204.0;
const SLIM: f64 = 152.0;
const NARROWEST: f64 = 150.0;
/// The widths of a vessel whose parts stand close to each other, so that four of them fit beside each other, or three
/// in one of two worlds.
const CLOSE: f64 = 132.0;
const CLOSEST: f64 = 118.0;
/// What such a vessel leaves free at the sides of a narrow zone.
const CLOSE_PAD: f64 = 4.0;
/// A stage that is lower than this has its zones side by side, however many servers there are: it looks the same when
/// a server is added, or when the branches take some of its height.
const LOW: f64 = 545.0;
/// The sizes of a box, and of a cell.
const BOXES: [(f64, f64); 5] = [(92.0, 56.0), (80.0, 52.0), (72.0, 46.0), (64.0, 42.0), (53.0, LOWEST_BOX)];
pub(super) const LOWEST_BOX: f64 = 32.0;
const CELLS: [f64; 6] = [26.0, 22.0, 18.0, 14.0, 11.0, 8.0];
/// The gap between two rows of zones with boxes, where there is little height.
const LOW_ROW_GAP: f64 = 26.0;
/// The line that says more of an instance than its duties do.
const NOTE: f64 = 35.0;

/// The strip where it holds a client and the coordinator of many servers.
const LOW_STRIP: f64 = 58.0;
/// With more servers than this their links need the middle of the stage.
const CROWDED: usize = 6;

/// The room for the name of a zone, and the strip between the zones, where the parts of vessels stand close too.
const ZONE_LABEL: f64 = 32.0;
const CLOSE_LABEL: f64 = 28.0;
const CLOSE_STRIP: f64 = 62.0;
const GAP: f64 = 12.0;

/// The room there is, in units, and how many pixels a unit is.
#[derive(Clone, Copy)]
pub(super) struct Room {
    strip: Strip,
    pub(super) width: f64,
    pub(super) height: f64,
    scale: f64,
}

impl Room {
    pub(super) fn scaled(self, scale: f64) -> Self {
        Self { width: self.width / scale, height: self.height / scale, scale, ..self }
    }
}

/// How the zones are arranged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// The first zone on top and the others in pairs below: what goes from a primary to its replicas goes down.
    Pyramid,
    /// All zones side by side, for many servers.
    Columns,
    /// So many zones side by side in each row.
    Rows(usize),
}

/// All that one attempt needs to know.
#[derive(Clone, Copy)]
pub(super) struct Plan {
    density: Density,
    shape: Shape,
    most_copies: usize,
    measures: Measures,
    /// The size of a server, and the gap between two.
    vessel: (f64, f64),
    gap: f64,
    /// The gap between two rows of zones, in which bundles of messages stand.
    row_gap: f64,
}

/// How the zones of one row share its width, and how high they are.
struct Row {
    zones: Vec<ZoneId>,
    height: f64,
    /// How many lines of servers stand above the instances of services, and how many lines of instances there are.
    lines: [usize; 2],
}

/// The servers of a zone, in their order.
pub(super) struct Zone {
    id: ZoneId,
    servers: Vec<Guest>,
}

impl Zone {
    fn has_instance(&self) -> bool {
        self.servers.iter().any(|guest| guest.duties > 0)
    }

    /// Those that run no service, and those that run one.
    fn split(&self) -> [Vec<ServerId>; 2] {
        [false, true].map(|runs| {
            let found = self.servers.iter().filter(|guest| (guest.duties > 0) == runs);
            found.map(|guest| guest.id).collect()
        })
    }
}

/// The zones in their order: those with instances of services stand beside each other, so that one capsule holds them.
pub(super) fn zones_of(guests: &[Guest], arranged: &Arrangement) -> Vec<Zone> {
    let mut zones: BTreeMap<ZoneId, Vec<Guest>> = BTreeMap::new();
    for guest in guests {
        zones.entry(guest.zone).or_default().push(*guest);
    }
    let mut zones: Vec<(ZoneId, Vec<Guest>)> = zones.into_iter().collect();
    arranged.order(&mut zones);
    let mut zones: Vec<Zone> = zones.into_iter().map(|(id, servers)| Zone { id, servers }).collect();
    if guests.len() <= MOST_FULL {
        zones.sort_by_key(Zone::has_instance);
    }
    zones
}

impl Plan {
    pub(super) fn room(strip: Strip, width: f64, height: f64) -> Room {
        Room { strip, width, height, scale: 1.0 }
    }

    /// How zones with vessels can be arranged, the clearest way first.
    pub(super) fn shapes(room: &Room, serves: bool) -> &'static [Shape] {
        let is_low = room.height > 1.0 && room.height < LOW;
        match (room.width < NARROW, serves) {
            (true, true) => &[Shape::Rows(2), Shape::Rows(1)],
            (false, true) => &[Shape::Columns, Shape::Rows(2)],
            (_, false) if is_low => &[Shape::Columns, Shape::Pyramid],
            (true, false) => &[Shape::Pyramid],
            (false, false) => &[Shape::Pyramid, Shape::Columns],
        }
    }

    /// Vessels: wide ones are the first choice; slim ones stand side by side where wide ones would pile up.
    pub(super) fn full(
        room: &Room,
        shape: Shape,
        zones: usize,
        (copies, duties): (usize, usize),
        measures: Measures,
        most_copies: usize,
    ) -> Vec<Self> {
        let beside = match shape {
            Shape::Columns => zones,
            Shape::Pyramid => 2,
            Shape::Rows(zones) => zones,
        };
        let is_close = measures == Measures::CLOSE;
        let (widths, narrowest): (&[f64], f64) =
            if is_close { (&[WIDEST, SLIM, CLOSE, CLOSEST], CLOSEST) } else { (&[WIDEST, SLIM], NARROWEST) };
        let gap = if is_close { 8.0 } else { GAP };
        let shown = copies.clamp(most_copies.min(2), most_copies) + usize::from(copies > most_copies);
        let told = if duties > 0 { count(duties) * Measures::ROOMY.pitch + NOTE } else { 0.0 };
        let contents = told.max(count(shown.max(1)) * measures.pitch);
        let plan = |widest: &f64| {
            let plan = Self {
                density: Density::Full,
                shape,
                most_copies,
                measures,
                vessel: (0.0, measures.lid + 8.0 + contents + 4.0),
                gap,
                row_gap: gap,
            };
            let width = share(inner(room.width), beside) - 2.0 * plan.pad(room.width);
            Self { vessel: (width.clamp(narrowest, *widest), plan.vessel.1), ..plan }
        };
        widths.iter().map(plan).collect()
    }

    /// Boxes: where it is narrow, zones side by side only if the page can't scroll.
    pub(super) fn compact(room: &Room) -> Vec<Self> {
        let shapes: &[Shape] = match (room.width < NARROW, room.height > 1.0) {
            (false, _) => &[Shape::Pyramid],
            (true, true) => &[Shape::Rows(1), Shape::Pyramid],
            (true, false) => &[Shape::Rows(1)],
        };
        let plan = |shape: Shape, vessel: (f64, f64)| Self {
            density: Density::Compact,
            shape,
            most_copies: 0,
            measures: Measures::ROOMY,
            vessel,
            gap: if vessel.1 > LOWEST_BOX { 6.0 } else { 4.0 },
            row_gap: 44.0,
        };
        BOXES.into_iter().flat_map(|vessel| shapes.iter().map(move |shape| plan(*shape, vessel))).collect()
    }

    /// Before a row of zones is out of sight, bundles of messages may come close to the boxes.
    pub(super) fn closer(self) -> Self {
        Self { row_gap: LOW_ROW_GAP, ..self }
    }

    pub(super) fn heat(room: &Room, zones: usize) -> Vec<Self> {
        let beside = if room.width < NARROW { 1 } else { zones.clamp(1, 4).min(zones.div_ceil(2).max(2)) };
        let plan = |side: f64| Self {
            density: Density::Heat,
            shape: Shape::Rows(beside),
            most_copies: 0,
            measures: Measures::ROOMY,
            vessel: (side, side),
            gap: 3.0,
            row_gap: 44.0,
        };
        CELLS.into_iter().map(plan).collect()
    }

    /// What is left free at the edges of the stage above and below, and at the sides of a zone.
    fn margin(&self, width: f64) -> f64 {
        if self.is_roomy() { margin(width) } else { margin(width).min(10.0) }
    }

    fn pad(&self, width: f64) -> f64 {
        match self.density {
            Density::Full if self.is_roomy() => full_pad(width),
            Density::Full if width < NARROW => CLOSE_PAD,
            Density::Full | Density::Compact | Density::Heat => full_pad(width).min(10.0),
        }
    }

    fn is_roomy(&self) -> bool {
        self.density == Density::Full && self.measures == Measures::ROOMY
    }

    /// The room for the name of a zone, above or below its servers, and what is left free on the other side.
    fn edges(&self) -> (f64, f64) {
        if self.is_roomy() || self.density != Density::Full {
            (ZONE_LABEL, self.gap + 4.0)
        } else {
            (CLOSE_LABEL, 10.0)
        }
    }

    fn per_line(&self, zone_width: f64, pad: f64) -> usize {
        let room = zone_width - 2.0 * pad + self.gap;
        // At least one server stands on a line however narrow it is; the count is small and not negative.
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let fit = (room / (self.vessel.0 + self.gap)).floor().max(1.0) as usize;
        fit.max(1)
    }

    pub(super) fn attempt(&self, zones: &[Zone], room: &Room) -> Layout {
        let (left, margin) = (margin(room.width), self.margin(room.width));
        let strip = match self.density {
            Density::Full if self.is_roomy() => STRIP,
            Density::Full => CLOSE_STRIP,
            Density::Compact | Density::Heat => LOW_STRIP,
        };
        let inner = inner(room.width);
        let mut rows = self.rows(zones, room);
        let natural: f64 =
            rows.iter().map(|row| row.height).sum::<f64>() + strip + self.row_gap * count(rows.len().saturating_sub(1));
        let spare = (room.height - 2.0 * margin - natural).max(0.0);
        // Room that is left over goes to the rows alike, up to what still looks like one cluster.
        let most = if self.density == Density::Full { 140.0 } else { 24.0 };
        let extra = (spare / count(rows.len().max(1))).min(most);
        for row in &mut rows {
            row.height += extra;
        }
        let mut layout = Layout {
            width: room.width,
            scale: room.scale,
            density: self.density,
            most_copies: self.most_copies,
            measures: self.measures,
            ..Layout::default()
        };
        let used = natural + extra * count(rows.len());
        let mut y = margin + ((room.height - 2.0 * margin - used) / 2.0).max(0.0);
        let rows_above = usize::from(self.density == Density::Full && self.shape == Shape::Pyramid);
        let mut strip_bottom = y + strip;
        for index in 0..=rows.len() {
            if index == rows_above {
                let servers: usize = zones.iter().map(|zone| zone.servers.len()).sum();
                let is_crowded = rows_above > 0 && servers > CROWDED;
                place_strip(&mut layout, room.strip, (left, y + strip / 2.0), is_crowded);
                strip_bottom = y + strip;
                y = strip_bottom;
            }
            let Some(row) = rows.get(index) else { break };
            if index > rows_above {
                y += self.row_gap;
            }
            // Lines come from the strip and from the rows above: the name stands on the other side.
            let is_named_below = self.density == Density::Full && index >= rows_above;
            self.place_row(&mut layout, zones, row, (left, y, inner), is_named_below);
            y += row.height;
        }
        let bottom = layout.zones.iter().map(|(_, rect)| rect.bottom()).fold(strip_bottom - 4.0, f64::max);
        layout.height = bottom + margin;
        if self.density == Density::Full {
            let instances: Vec<ServerId> = zones.iter().flat_map(|zone| zone.split()[1].clone()).collect();
            layout.capsule = capsule::round(&instances, &layout, full_pad(layout.width));
        }
        layout
    }

    /// The first zone has a row of its own when that makes the cluster's shape clear; the others share rows.
    fn rows(&self, zones: &[Zone], room: &Room) -> Vec<Row> {
        let ids: Vec<ZoneId> = zones.iter().map(|zone| zone.id).collect();
        let (first, per_row) = match (self.shape, ids.len()) {
            (Shape::Columns, zones) | (Shape::Rows(zones), _) => (zones, zones.max(1)),
            (Shape::Pyramid, 4) => (2, 2),
            (Shape::Pyramid, _) => (1, 2),
        };
        let mut lines: Vec<Vec<ZoneId>> = Vec::new();
        if ids.len() > first && zones.iter().any(|zone| self.is_split(zone)) {
            // The zones that one capsule holds share their rows with no others.
            let (with, without): (Vec<&Zone>, Vec<&Zone>) = zones.iter().partition(|zone| self.is_split(zone));
            let chunks = without.chunks(per_row).chain(with.chunks(per_row));
            lines.extend(chunks.map(|chunk| chunk.iter().map(|zone| zone.id).collect()));
        } else {
            lines.push(ids.iter().copied().take(first).collect());
            lines.extend(ids.get(first..).unwrap_or_default().chunks(per_row).map(<[ZoneId]>::to_vec));
        }
        let row = |line: Vec<ZoneId>| {
            let per_line = self.per_line(share(inner(room.width), line.len()), self.pad(room.width));
            let here = || zones.iter().filter(|zone| line.contains(&zone.id));
            let most = |kind: usize| {
                let found = here().filter(|zone| self.is_split(zone));
                found.map(|zone| zone.split()[kind].len().div_ceil(per_line)).max().unwrap_or(0)
            };
            let lines = [most(0), most(1)];
            let own = here().filter(|zone| !self.is_split(zone));
            let own = own.map(|zone| self.block(zone.servers.len().div_ceil(per_line))).fold(0.0, f64::max);
            let height = self.block_with_instances(lines).max(own).max(self.block(1));
            let (label, other) = self.edges();
            Row { zones: line, height: label + height + other, lines }
        };
        lines.into_iter().map(row).collect()
    }

    /// Whether the instances of a zone stand apart from its other servers, in a capsule.
    fn is_split(&self, zone: &Zone) -> bool {
        self.density == Density::Full && zone.has_instance()
    }

    /// How high so many lines of servers are.
    fn block(&self, lines: usize) -> f64 {
        (count(lines) * (self.vessel.1 + self.gap) - self.gap).max(0.0)
    }

    /// The same with a capsule round the lower ones.
    fn block_with_instances(&self, [upper, lower]: [usize; 2]) -> f64 {
        if lower == 0 { 0.0 } else { self.block(upper + lower) + capsule::HEAD + capsule::FIGURES + GAP }
    }

    fn place_row(
        &self,
        layout: &mut Layout,
        zones: &[Zone],
        row: &Row,
        (left, top, inner): (f64, f64, f64),
        is_named_below: bool,
    ) {
        let (label, other) = self.edges();
        let head = if is_named_below { other } else { label };
        let zone_width = share(inner, row.zones.len());
        let most = self.per_line(zone_width, self.pad(layout.width));
        for (index, id) in row.zones.iter().enumerate() {
            let rect =
                Rect { x: left + count(index) * (zone_width + GAP), y: top, width: zone_width, height: row.height };
            layout.zones.push((*id, rect));
            layout.names.insert(*id, names::place(&rect, is_named_below));
            let Some(zone) = zones.iter().find(|zone| zone.id == *id) else { continue };
            // Instances stand on the same lines in all zones of the row.
            let (blocks, used, below) = if self.is_split(zone) {
                let below = count(row.lines[0]) * (self.vessel.1 + self.gap) + capsule::HEAD;
                (zone.split(), self.block_with_instances(row.lines), below)
            } else {
                let all: Vec<ServerId> = zone.servers.iter().map(|guest| guest.id).collect();
                let used = self.block(all.len().div_ceil(most));
                ([all, Vec::new()], used, 0.0)
            };
            let spare = (row.height - label - other - used).max(0.0);
            let drop = if self.density == Density::Full { spare * 0.4 } else { 0.0 };
            for (servers, below) in blocks.iter().zip([0.0, below]) {
                let is_alone = row.zones.len() == 1 && row.lines[1] == 0;
                self.place_block(layout, servers, (&rect, rect.y + head + drop + below), (most, is_alone));
            }
            layout.zone_of.extend(zone.servers.iter().map(|guest| (guest.id, *id)));
        }
    }

    /// Servers in lines, from `top` on.
    fn place_block(
        &self,
        layout: &mut Layout,
        servers: &[ServerId],
        (zone, top): (&Rect, f64),
        (most, is_alone): (usize, bool),
    ) {
        let is_full = self.density == Density::Full;
        let inner = inner(layout.width);
        let per_line = most.min(servers.len().max(1));
        for (place, server) in servers.iter().enumerate() {
            let line = place / per_line;
            // Vessels stand in the middle of their line; boxes and cells are a table, read from the left.
            let on_line = if is_full { per_line.min(servers.len() - line * per_line) } else { most };
            let line_width = count(on_line) * (self.vessel.0 + self.gap) - self.gap;
            let is_to_the_left = is_alone && inner < NARROW && on_line == 1 && is_full;
            let room = if is_to_the_left { share(inner, 2) } else { zone.width };
            let x = zone.x + (room - line_width) / 2.0 + count(place % per_line) * (self.vessel.0 + self.gap);
            let y = top + count(line) * (self.vessel.1 + self.gap);
            layout.servers.insert(*server, Rect { x, y, width: self.vessel.0, height: self.vessel.1 });
        }
    }
}

fn margin(width: f64) -> f64 {
    if width < NARROW { 8.0 } else { 20.0 }
}

fn full_pad(width: f64) -> f64 {
    if width < NARROW { 8.0 } else { 20.0 }
}

fn inner(width: f64) -> f64 {
    (width - 2.0 * margin(width)).max(200.0)
}

fn share(inner: f64, zones: usize) -> f64 {
    let zones = count(zones.max(1));
    (inner - GAP * (zones - 1.0)) / zones
}
