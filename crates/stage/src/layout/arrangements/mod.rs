//! The candidate arrangements of each topology. The layout checks which of them fit.

mod sites;

use super::node::{Input, Node, Style};
use crate::geometry::{Point, Rect, number};
use crate::scene::Topology;

/// The free border of the stage, which a highlighted card needs.
const MARGIN: f64 = 7.0;
/// The cluster is no wider than this.
const WIDEST: f64 = 1_120.0;
/// Neighbours in a row or column are no further apart than this.
const GAP_LIMIT: f64 = 190.0;

/// The least width for each server in a row of zones.
const NARROWEST_IN_ROW: f64 = 88.0;

/// The sizes that go with a style. The style sheet has the same heights.
#[derive(Clone, Copy)]
pub(super) struct Metrics {
    style: Style,
    widths: (f64, f64),
    pub(super) client: (f64, f64),
}

impl Metrics {
    pub(super) fn from_style(style: Style) -> Self {
        match style {
            Style::Roomy(_) => Self { style, widths: (176.0, 250.0), client: (92.0, 44.0) },
            Style::Tight(_) => Self { style, widths: (112.0, 200.0), client: (64.0, 32.0) },
            _ => Self { style, widths: (100.0, 500.0), client: (60.0, 28.0) },
        }
    }

    /// The sizes with room for the names that the author gave.
    fn for_names(mut self, input: &Input) -> Self {
        self.client.0 = input.client_width(self.client.0);
        if matches!(self.style, Style::Tight(_)) {
            self.widths.0 = self.widths.0.max(input.named_card_width());
        }
        self
    }

    pub(super) fn width(&self, wanted: f64) -> f64 {
        wanted.clamp(self.widths.0, self.widths.1)
    }

    /// The height of a card with so many copies, in a column with so much room for each.
    pub(super) fn height(&self, copies: usize, room: f64) -> f64 {
        match self.style {
            Style::Roomy(rows) => 56.0 + 40.0 * number(copies.min(rows)),
            Style::Tight(rows) => 38.0 + 28.0 * number(copies.min(rows)),
            _ => (room - 6.0).clamp(26.0, 46.0),
        }
    }
}

/// The nodes in their places, servers first, and the links that should be long.
pub(super) struct Arrangement {
    pub(super) nodes: Vec<Node>,
    pub(super) links: Vec<(usize, usize)>,
    /// The link between two replicas that a failover would need.
    pub(super) spare_link: Option<(usize, usize)>,
    /// Above 1 for an arrangement that is preferred, and below 1 for a substitute.
    pub(super) weight: f64,
}

/// The centre of the slot with this index, of `count` slots of this size between two coordinates.
fn slot(index: usize, count: usize, size: f64, (from, to): (f64, f64)) -> f64 {
    let pitch = ((to - from - size) / number(count.max(2) - 1)).min(size + GAP_LIMIT);
    f64::midpoint(from, to) + (number(index) - number(count.max(1) - 1) / 2.0) * pitch
}

pub(super) struct Builder<'a> {
    pub(super) input: &'a Input,
    pub(super) metrics: Metrics,
    pub(super) area: Rect,
    pub(super) arrangement: Arrangement,
}

impl<'a> Builder<'a> {
    fn new(input: &'a Input, bounds: Rect, metrics: Metrics) -> Self {
        let metrics = metrics.for_names(input);
        let width = (bounds.width - 2.0 * MARGIN).min(WIDEST);
        let margin = MARGIN.max((bounds.height - 330.0) * 0.12 - input.headroom());
        let area = Rect { x: (bounds.width - width) / 2.0, y: margin, width, height: bounds.height - 2.0 * margin };
        let ids = input.servers.iter().map(|server| server.id.into()).chain(input.clients.iter().copied());
        let nodes = ids.map(|id| Node { id, rect: Rect::default(), style: metrics.style }).collect();
        Self {
            input,
            metrics,
            area,
            arrangement: Arrangement { nodes, links: Vec::new(), spare_link: None, weight: 1.0 },
        }
    }

    fn across(&self) -> (f64, f64) {
        (self.area.x, self.area.right())
    }

    fn down(&self) -> (f64, f64) {
        (self.area.y, self.area.bottom())
    }

    /// The height of the tallest of these cards, in a column of `count`.
    fn tallest(&self, servers: &[usize], count: usize) -> f64 {
        let copies = servers.iter().map(|index| self.input.servers[*index].copies).max().unwrap_or(0);
        self.metrics.height(copies, self.area.height / number(count.max(1)) - self.input.headroom())
    }

    fn put(&mut self, index: usize, centre: Point, (width, height): (f64, f64)) {
        self.arrangement.nodes[index].rect =
            Rect { x: centre.x - width / 2.0, y: centre.y - height / 2.0, width, height };
    }

    fn put_server(&mut self, index: usize, centre: Point, width: f64, count: usize) {
        self.put(index, centre, (width, self.tallest(&[index], count)));
    }

    /// Puts the clients around a point, one above the other or side by side.
    fn put_clients(&mut self, Point { x, y }: Point, is_column: bool) {
        let count = self.input.clients.len();
        let (width, height) = self.metrics.client;
        for index in 0..count {
            let offset = number(index) - number(count - 1) / 2.0;
            let centre = if is_column {
                Point { x, y: y + offset * height * 1.9 }
            } else {
                Point { x: x + offset * (width + 10.0), y }
            };
            self.put(self.input.servers.len() + index, centre, (width, height));
        }
    }

    fn link_clients(&mut self, server: usize) {
        let first = self.input.servers.len();
        self.arrangement.links.extend((first..first + self.input.clients.len()).map(|client| (client, server)));
    }

    fn weighted(mut self, weight: f64) -> Arrangement {
        self.arrangement.weight = weight;
        self.arrangement
    }
}

pub(super) fn all(input: &Input, bounds: Rect, metrics: Metrics) -> Vec<Arrangement> {
    let count = input.servers.len();
    let builder = || Builder::new(input, bounds, metrics);
    let mut all = Vec::new();
    match input.topology {
        _ if count == 0 => {}
        _ if count == 1 => all.extend([beside_client(builder()), below_client(builder())]),
        Topology::Fan if has_zones_in_row(input, bounds) => all.push(zones_in_row(builder())),
        Topology::Fan => {
            let first = (0..count).min_by_key(|index| input.servers[*index].id).unwrap_or(0);
            for fan in [fan_right, fan_down, fan_narrow] {
                // It is best if each server has long links when it leads.
                if count <= 3 {
                    let mut stable = fan(builder(), 0);
                    (1..count).for_each(|server| stable.link_clients(server));
                    stable.arrangement.spare_link = (count == 3).then_some((1, 2));
                    all.push(stable.weighted(1.5));
                }
                all.push(fan(builder(), first).weighted(1.0));
            }
        }
        Topology::Line => {
            for columns in 1..=count {
                all.extend([true, false].map(|has_clients_above| snake(builder(), columns, has_clients_above)));
            }
        }
        Topology::Sites => {
            let insets = [((1.0, 0.0), false), ((0.0, 1.0), false), ((0.6, 0.0), input.servers.len() == 2)];
            all.extend(insets.map(|(inset, is_upright)| sites::arrange(builder(), inset, is_upright)));
        }
        Topology::Pair => all.extend([beside_client(builder()), below_client(builder())]),
        Topology::Mesh | Topology::Ring | Topology::Column | Topology::Row | Topology::Crowd => {
            all.push(two_columns(input, bounds, metrics));
        }
    }
    all
}

/// A fan of more than three servers would split the zone of its hub.
fn has_zones_in_row(input: &Input, bounds: Rect) -> bool {
    let count = input.servers.len();
    !input.is_lab && !input.zones.is_empty() && count > 3 && bounds.width / number(count) >= NARROWEST_IN_ROW
}

/// The servers side by side as in the table, with the clients above them and room for their links below.
fn zones_in_row(mut builder: Builder<'_>) -> Arrangement {
    let area = builder.area;
    let count = builder.input.servers.len();
    let all: Vec<usize> = (0..count).collect();
    let room = area.width / number(count) * 0.92;
    let width = builder.metrics.width(room);
    let width = if builder.metrics.style.is_roomy() { width } else { width.min(room) };
    let height = builder.tallest(&all, 2);
    let client = builder.metrics.client.1;
    let headroom = builder.input.headroom();
    let free = (area.height - client - headroom - height).clamp(40.0, 220.0);
    let top = area.centre().y - (client + headroom + height + free) / 2.0;
    let y = top + client + headroom + free * 0.55 + height / 2.0;
    for server in all {
        builder.put(server, Point { x: slot(server, count, width, builder.across()), y }, (width, height));
    }
    builder.put_clients(Point { x: area.centre().x, y: top + client / 2.0 }, false);
    builder.weighted(1.0)
}

fn others(builder: &Builder<'_>, hub: usize) -> Vec<usize> {
    (0..builder.input.servers.len()).filter(|index| *index != hub).collect()
}

/// Puts the hub, which keeps a card among lines, and links it.
fn put_hub(builder: &mut Builder<'_>, hub: usize, centre: Point, width: f64) {
    let style = builder.metrics.style;
    let copies = builder.input.servers[hub].copies;
    let style =
        if style == Style::Line { Style::Tight(if builder.area.height > 300.0 { 3 } else { 1 }) } else { style };
    let metrics = Metrics::from_style(style);
    builder.put(hub, centre, (metrics.width(width), metrics.height(copies, 0.0)));
    builder.arrangement.nodes[hub].style = style;
    builder.link_clients(hub);
    let links: Vec<(usize, usize)> = others(builder, hub).into_iter().map(|other| (hub, other)).collect();
    builder.arrangement.links.extend(links);
}

/// Puts servers in a column at the right edge, and returns the y of its last slot. A lone one takes the upper of two.
fn column(builder: &mut Builder<'_>, servers: &[usize], width: f64) -> f64 {
    let count = servers.len().max(2);
    let height = builder.tallest(servers, count);
    let x = builder.area.right() - width / 2.0;
    for (index, server) in servers.iter().enumerate() {
        builder.put_server(*server, Point { x, y: slot(index, count, height, builder.down()) }, width, count);
    }
    slot(count - 1, count, height, builder.down())
}

/// Client, primary and replicas from left to right.
fn fan_right(mut builder: Builder<'_>, hub: usize) -> Builder<'_> {
    let area = builder.area;
    let replicas = others(&builder, hub);
    let client = builder.metrics.client.0;
    // A line grows with its copies, so that they keep their names.
    let copies = builder.input.servers.iter().map(|server| server.copies).max().unwrap_or(0);
    let line = if area.width > 900.0 { (170.0 + 85.0 * number(copies)).max(320.0) } else { area.width * 0.3 };
    let width = builder.metrics.width(if builder.metrics.style == Style::Line { line } else { area.width * 0.25 });
    column(&mut builder, &replicas, width);
    let hub_width = if builder.metrics.style == Style::Line {
        Metrics::from_style(Style::Tight(1)).width(area.width * 0.2)
    } else {
        width
    };
    let free = area.width - client - hub_width - width;
    let centre = Point { x: area.x + client + free * 0.42 + hub_width / 2.0, y: area.centre().y };
    let centre = if replicas.len() == 1 { Point { y: centre.y + area.height * 0.12, ..centre } } else { centre };
    put_hub(&mut builder, hub, centre, hub_width);
    builder.put_clients(Point { x: area.x + client / 2.0, y: centre.y }, true);
    builder
}

/// A fan that runs from top to bottom.
fn fan_down(mut builder: Builder<'_>, hub: usize) -> Builder<'_> {
    let area = builder.area;
    let replicas = others(&builder, hub);
    let client = builder.metrics.client.1;
    let count = replicas.len().max(2);
    let gap = if count == 2 { area.width * 0.22 } else { 6.0 * number(count - 1) };
    let (width, height) = (builder.metrics.width((area.width - gap) / number(count)), builder.tallest(&replicas, 4));
    for (index, replica) in replicas.iter().enumerate() {
        let centre = Point { x: slot(index, count, width, builder.across()), y: area.bottom() - height / 2.0 };
        builder.put_server(*replica, centre, width, 4);
    }
    let hub_width = builder.metrics.width(area.width * 0.44);
    put_hub(&mut builder, hub, area.centre(), hub_width);
    let hub_rect = &mut builder.arrangement.nodes[hub].rect;
    hub_rect.y = area.y + client + (area.height - client - hub_rect.height - height) * 0.43;
    builder.put_clients(Point { x: area.centre().x, y: area.y + client / 2.0 }, false);
    builder
}

/// The client above the primary, and the replicas to the right.
fn fan_narrow(mut builder: Builder<'_>, hub: usize) -> Builder<'_> {
    let area = builder.area;
    let replicas = others(&builder, hub);
    let (client_width, client_height) = builder.metrics.client;
    let width = builder.metrics.width(area.width * 0.38);
    column(&mut builder, &replicas, width);
    let hub_width = builder.metrics.width(area.width * 0.3).max(Metrics::from_style(Style::Tight(1)).widths.0);
    put_hub(&mut builder, hub, Point { x: area.x + hub_width / 2.0, y: area.y + area.height * 0.62 }, hub_width);
    let clients_width = number(builder.input.clients.len()) * (client_width + 10.0) - 10.0;
    builder
        .put_clients(Point { x: area.x + hub_width.max(clients_width) / 2.0, y: area.y + client_height / 2.0 }, false);
    builder
}

/// A chain in rows of so many columns, which run left and right in turn.
fn snake(mut builder: Builder<'_>, columns: usize, has_clients_above: bool) -> Arrangement {
    let count = builder.input.servers.len();
    let area = builder.area;
    let (client_width, client_height) = builder.metrics.client;
    let rows = count.div_ceil(columns);
    let all = (0..count).collect::<Vec<usize>>();
    let mut across = builder.across();
    let mut down = builder.down();
    let height = builder.tallest(&all, 2 * rows + 1);
    if has_clients_above {
        let gap = ((area.height - client_height - height * number(rows)) / number(rows)).min(130.0);
        let whole = client_height + (gap + height) * number(rows);
        let top = area.centre().y - whole / 2.0;
        builder.put_clients(Point { x: area.centre().x, y: top + client_height / 2.0 }, false);
        down = (top + client_height + gap, top + whole);
    } else {
        builder.put_clients(Point { x: area.x + client_width / 2.0, y: area.centre().y }, true);
        across.0 += client_width + area.width * 0.12;
    }
    let width = builder.metrics.width((across.1 - across.0) * 0.58 / number(columns));
    for server in 0..count {
        let row = server / columns;
        let place = server % columns;
        let place = if row.is_multiple_of(2) { place } else { columns - 1 - place };
        let centre = Point { x: slot(place, columns, width, across), y: slot(row, rows, height, down) };
        builder.put_server(server, centre, width, 2 * rows + 1);
    }
    builder.arrangement.links.extend((1..count).map(|server| (server - 1, server)));
    builder.link_clients(0);
    builder.link_clients(count - 1);
    builder.weighted(if rows == 1 || columns == 1 { 1.4 } else { 0.5 })
}

/// The servers in a column, with the clients to their left.
fn beside_client(mut builder: Builder<'_>) -> Arrangement {
    let count = builder.input.servers.len();
    let client = builder.metrics.client.0;
    let span = builder.area.width.min(640.0);
    builder.area = Rect { x: builder.area.centre().x - span / 2.0, width: span, ..builder.area };
    let area = builder.area;
    let all = (0..count).collect::<Vec<usize>>();
    let (width, height) = (builder.metrics.width(span * 0.45), builder.tallest(&all, count));
    for server in all {
        let centre = Point { x: area.right() - width / 2.0, y: slot(server, count, height, builder.down()) };
        builder.put_server(server, centre, width, count);
        builder.link_clients(server);
    }
    builder.put_clients(Point { x: area.x + client / 2.0, y: area.centre().y }, true);
    builder.weighted(1.0)
}

/// The servers in a row, with the clients above them.
fn below_client(mut builder: Builder<'_>) -> Arrangement {
    let count = builder.input.servers.len();
    let area = builder.area;
    let all: Vec<usize> = (0..count).collect();
    let (width, height) = (builder.metrics.width(area.width / number(count) - 12.0), builder.tallest(&all, 3));
    let span = area.height.min(height + 280.0);
    for server in all {
        let centre =
            Point { x: slot(server, count, width, builder.across()), y: area.centre().y + (span - height) / 2.0 };
        builder.put_server(server, centre, width, 3);
        builder.link_clients(server);
    }
    let y = area.centre().y - (span - builder.metrics.client.1) / 2.0;
    builder.put_clients(Point { x: area.centre().x, y }, false);
    builder.weighted(0.9)
}

/// Half of the servers on each side, and the clients between them.
pub(super) fn two_columns(input: &Input, bounds: Rect, metrics: Metrics) -> Arrangement {
    let mut builder = Builder::new(input, bounds, metrics);
    let count = input.servers.len();
    let area = builder.area;
    // Two servers keep their places when a third joins.
    let rows = count.div_ceil(2).max(count.min(2));
    let all = (0..count).collect::<Vec<usize>>();
    let (width, height) = (metrics.width(area.width * 0.3), builder.tallest(&all, rows));
    for server in all {
        let x = if server < rows { area.x + width / 2.0 } else { area.right() - width / 2.0 };
        builder.put_server(server, Point { x, y: slot(server % rows, rows, height, builder.down()) }, width, rows);
        builder.link_clients(server);
    }
    builder.put_clients(area.centre(), true);
    builder.weighted(1.0)
}
