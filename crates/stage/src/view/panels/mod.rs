//! The panels beside the cluster. Each is an SVG of a fixed size, which the layout scales.

mod durability;
mod faults;
mod hash_ring;
mod vectors;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::BackupStatus;
use yew::prelude::*;

use super::placed::data_box;
use crate::flight::ratio;
use crate::geometry::{Point, Rect, px};
use crate::hue::hue_index;
use crate::layout::number;
use crate::scene::panels::{Backup, InSync, Lease, Panel, ROW_HEIGHT, Settings, Update, Window};
use crate::words::{list, seconds};

const LEFT: f64 = 10.0;
/// The width between a panel's margins.
const WIDTH: f64 = 270.0;
/// The width of a letter, about.
const LETTER: f64 = 6.2;

/// The elements of a panel, and the same in words.
#[derive(Default)]
struct Drawing {
    elements: Vec<Html>,
    description: Vec<String>,
}

impl Drawing {
    fn text(&mut self, class: &'static str, x: f64, y: f64, text: String) {
        self.elements.push(html! { <text {class} x={px(x)} y={px(y)}>{ text }</text> });
    }

    fn rect(&mut self, class: &str, Rect { x, y, width, height }: Rect) {
        let class = class.to_owned();
        self.elements.push(html! { <rect {class} x={px(x)} y={px(y)} width={px(width)} height={px(height)} rx="3" /> });
    }

    fn cross(&mut self, Point { x, y }: Point) {
        self.elements
            .push(html! { <path class="loss-mark" d={format!("M{} {}m-3 -3l6 6m0 -6l-6 6", px(x), px(y))} /> });
    }

    fn title(&mut self, title: String, aside: String) {
        self.description.push(title.clone());
        self.text("title", LEFT, 17.0, title);
        self.text("muted end", LEFT + WIDTH, 17.0, aside);
    }

    /// The sentence of a panel that has nothing to draw.
    fn placeholder(&mut self, text: &str) {
        self.description.push(text.to_owned());
        self.text("muted", LEFT, 46.0, text.to_owned());
    }

    /// A box with as much of a label as fits.
    fn token(&mut self, class: &str, rect: Rect, label: &str) {
        self.rect(class, rect);
        self.text("middle", rect.centre().x, rect.centre().y + 4.0, fitted(label, rect.width - 2.0));
    }
}

pub(super) fn line(from: Point, to: Point) -> String {
    format!("M{} {}L{} {}", px(from.x), px(from.y), px(to.x), px(to.y))
}

fn fitted(text: &str, width: f64) -> String {
    if number(text.chars().count()) * LETTER <= width {
        return text.to_owned();
    }
    let kept = text.chars().enumerate().take_while(|(index, _)| number(index + 2) * LETTER <= width);
    kept.map(|(_, letter)| letter).chain((width >= 2.0 * LETTER).then_some('…')).collect()
}

pub(super) fn draw(panel: &Panel, area: Rect, names: &Names) -> Html {
    let mut drawing = Drawing::default();
    let (width, height) = panel.size();
    drawing.rect("frame", Rect { x: 0.5, y: 0.5, width: width - 1.0, height: height - 1.0 });
    let (slug, ()) = match panel {
        Panel::HashRing(ring) => ("hash-ring", hash_ring::draw(&mut drawing, ring, names)),
        Panel::Leases(all) => ("leases", leases(&mut drawing, all, names)),
        Panel::Window(one) => ("updates-in-flight", window(&mut drawing, one.as_ref(), names)),
        Panel::Backup(one) => ("backup", backup(&mut drawing, one)),
        Panel::Vectors(all) => ("version-vectors", vectors::draw(&mut drawing, all, names)),
        Panel::Faults(all) => ("faults", faults::draw(&mut drawing, all, width, names)),
        Panel::Durability(own) => ("durability", durability::draw(&mut drawing, own)),
        Panel::Chart(svg) => return durability::chart(svg, area),
        Panel::Settings(all) => ("settings", settings(&mut drawing, all, width)),
        Panel::InSync(set) => ("in-sync-set", in_sync(&mut drawing, set, names)),
    };
    html! {
        <svg class="stage-panel" role="img" aria-label={drawing.description.join(". ")} data-testid={format!("panel-{slug}")}
            viewBox={format!("0 0 {} {}", px(width), px(height))} data-box={data_box(area)}>
            { for drawing.elements }
        </svg>
    }
}

fn settings(drawing: &mut Drawing, Settings { title, lines, .. }: &Settings, width: f64) {
    drawing.title(title.clone(), String::new());
    for (index, line) in lines.iter().enumerate() {
        drawing.text("code", LEFT, 34.0 + ROW_HEIGHT * number(index), fitted(line, (width - 2.0 * LEFT) * 0.93));
        drawing.description.push(line.clone());
    }
}

fn backup(drawing: &mut Drawing, Backup { title, status, summary, files, more }: &Backup) {
    let class = match status {
        BackupStatus::Ready => "end muted",
        BackupStatus::Restoring => "end new",
        BackupStatus::Failing | BackupStatus::Unavailable | BackupStatus::Empty => "end lost",
    };
    drawing.description.extend([title.clone(), status.as_str().to_owned(), summary.clone()]);
    drawing.text("title", LEFT, 17.0, fitted(title, WIDTH - 76.0));
    drawing.text(class, LEFT + WIDTH, 17.0, status.as_str().to_owned());
    drawing.text("muted", LEFT, 64.0, fitted(summary, WIDTH + LEFT));
    let mut tokens: Vec<(String, String)> =
        files.iter().map(|(file, label)| (format!("update hue-{}", hue_index(*file)), label.clone())).collect();
    if *more > 0 || files.is_empty() {
        tokens.push(("slot".to_owned(), if files.is_empty() { "no files".to_owned() } else { format!("{more} more") }));
    }
    let pitch = (WIDTH + 3.0) / number(tokens.len());
    for (index, (class, label)) in tokens.into_iter().enumerate() {
        drawing.token(
            &class,
            Rect { x: LEFT + pitch * number(index), y: 25.0, width: pitch - 3.0, height: 24.0 },
            &label,
        );
        drawing.description.push(label);
    }
}

fn leases(drawing: &mut Drawing, all: &[Lease], names: &Names) {
    drawing.title("Read lease".to_owned(), "by the holder's own clock".to_owned());
    if all.is_empty() {
        drawing.placeholder("No server holds a lease");
    }
    let names: Vec<String> = all.iter().map(|lease| fitted(&names.label(lease.server), 90.0)).collect();
    let indent = number(names.iter().map(|name| name.chars().count()).max().unwrap_or(0)) * LETTER + 12.0;
    // More than two leases share the same height, in two columns.
    let columns = if all.len() > 2 { 2 } else { 1 };
    let width = (WIDTH + 8.0) / number(columns) - 8.0;
    for (index, (lease, name)) in all.iter().zip(names).enumerate() {
        let left = lease.left.as_micros();
        let text = if left == 0 { "expired".to_owned() } else { format!("{} left", seconds(lease.left)) };
        drawing.description.push(format!("{name}: {text}"));
        if index >= 2 * columns {
            continue;
        }
        let (x, y) = (LEFT + (width + 8.0) * number(index / 2), 28.0 + 21.0 * number(index % 2));
        let track = Rect { x: x + indent, y, width: (width - indent - 68.0).max(0.0), height: 14.0 };
        drawing.text("title", x, y + 11.0, name);
        drawing.rect("track", track);
        drawing
            .rect("bar", Rect { width: track.width * ratio(left, lease.length.as_micros().max(1)).min(1.0), ..track });
        drawing.text(if left == 0 { "end lost" } else { "end" }, x + width, y + 11.0, text);
    }
}

fn window(drawing: &mut Drawing, window: Option<&Window>, names: &Names) {
    let Some(Window { server, size, in_flight, queued }) = window else {
        drawing.title("Window".to_owned(), String::new());
        return drawing.placeholder("No server takes writes");
    };
    let count = format!("{} of {size} in flight", in_flight.len());
    drawing.title(format!("Window of {}", fitted(&names.label(*server), 90.0)), count.clone());
    drawing.description.extend([count, format!("{} queued", queued.len())]);
    slots(drawing, in_flight, (*size).max(in_flight.len()), Rect { x: LEFT, y: 26.0, width: WIDTH, height: 26.0 });
    drawing.text("muted", LEFT, 76.0, format!("{} queued", queued.len()));
    slots(drawing, queued, queued.len(), Rect { x: LEFT + 66.0, y: 61.0, width: WIDTH - 66.0, height: 22.0 });
}

/// A row of slots, filled from the left with the updates. Slots that would be too narrow merge into one bar.
fn slots(drawing: &mut Drawing, updates: &[Update], count: usize, row: Rect) {
    if count > 32 {
        drawing.rect("slot", row);
        return drawing.rect("bar", Rect { width: row.width * number(updates.len()) / number(count), ..row });
    }
    let pitch = ((row.width + 3.0) / number(count.max(1))).min(92.0);
    for index in 0..count {
        let rect = Rect { x: row.x + pitch * number(index), width: pitch - 3.0, ..row };
        let Some(Update { file, name, version }) = updates.get(index) else {
            drawing.rect("slot", rect);
            continue;
        };
        let label = match version {
            Some(version) if updates.iter().all(|other| other.file == *file) && updates.len() > 1 => {
                version.to_string()
            }
            Some(version) if number(name.chars().count() + 4) * LETTER < rect.width => format!("{name} {version}"),
            _ => name.clone(),
        };
        let state = if version.is_some() { "" } else { " queued" };
        drawing.token(&format!("update hue-{}{state}", hue_index(*file)), rect, &label);
    }
}

fn in_sync(drawing: &mut Drawing, InSync { file, inside, outside }: &InSync, names: &Names) {
    let title = file.as_ref().map_or_else(|| "In-sync set".to_owned(), |file| format!("In sync: {file}"));
    drawing.title(title, String::new());
    let names = |servers: &[(ServerId, bool)]| servers.iter().map(|(id, _)| names.label(*id)).collect::<Vec<_>>();
    let inner = names(inside);
    let outer = names(outside);
    drawing.description.push(if inner.is_empty() { "Empty".to_owned() } else { list(&inner, usize::MAX, "") });
    let places = inside.len().max(1);
    let pitch = ((WIDTH - 22.0) / number(places + outside.len())).min(84.0);
    let is_short = inside.is_empty();
    let set = Rect { x: LEFT, y: 26.0, width: pitch * number(places) + 6.0, height: 37.0 };
    drawing.rect(if is_short { "set short" } else { "set" }, set);
    if inside.is_empty() {
        drawing.text("middle lost", set.centre().x, 48.0, "empty".to_owned());
    }
    for (servers, names, left) in [(inside, inner, set.x + 5.0), (outside, outer, set.right() + 14.0)] {
        for (index, ((_, is_up), name)) in servers.iter().zip(names).enumerate() {
            let rect = Rect { x: left + pitch * number(index), y: 32.0, width: pitch - 4.0, height: 25.0 };
            let is_marked = !is_up && number(name.chars().count() + 5) * LETTER < rect.width;
            let label = if is_marked { format!("{name} down") } else { name };
            drawing.token(if *is_up { "member" } else { "member stopped" }, rect, &label);
        }
    }
}
