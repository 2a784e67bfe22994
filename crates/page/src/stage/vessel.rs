//! A server as a vessel, and its copies as labelled specimens.

use std::collections::BTreeMap;

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::Version;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{CopyView, Role, ServerStatus, ServerView, View};
use yew::prelude::*;

use crate::geometry::{Point, px};
use crate::labels::{self, Shared};
use crate::pieces::is_shard;
use crate::stage::layout::{Measures, Rect};
use crate::stage::opener::{Go, Opener, second_button};
use crate::stage::target::Target;
use crate::stage::text::{self, Font};
use crate::stage::tile::{CROWN, TileForm, tile};

#[derive(Clone, Properties)]
pub(crate) struct Props {
    pub(crate) view: Shared<View>,
    /// Which of the view's servers it is.
    pub(crate) index: usize,
    pub(crate) rect: Rect,
    pub(crate) most_copies: usize,
    pub(crate) measures: Measures,
    pub(crate) sharded: bool,
    pub(crate) open: bool,
    /// Whether the cluster runs services and nothing else.
    pub(crate) serves: bool,
    pub(crate) go: Go,
}

impl Props {
    fn server(&self) -> Option<&ServerView> {
        self.view.servers.get(self.index)
    }

    /// The server that took the place of this one, while this one still holds itself for the primary.
    fn successor(&self) -> Option<ServerId> {
        labels::successor(self.server()?, &self.view)
    }

    /// Whether several servers hold themselves for the primary: then their epochs say which of them were replaced.
    fn is_contested(&self) -> bool {
        let leads = |server: &&ServerView| server.status == ServerStatus::Up && server.role == Role::Primary;
        !self.sharded && self.view.servers.iter().filter(leads).count() > 1
    }
}

/// Two vessels are the same if they look the same, whatever else the views say.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        let alike = match (self.server(), other.server()) {
            (Some(one), Some(other)) => look_alike(one, other),
            (one, other) => one.is_none() && other.is_none(),
        };
        let same_services = self.view.services == other.view.services;
        alike
            && same_services
            && self.view.policy.files == other.view.policy.files
            && self.rect == other.rect
            && self.most_copies == other.most_copies
            && self.measures == other.measures
            && self.sharded == other.sharded
            && self.open == other.open
            && self.serves == other.serves
            && self.is_contested() == other.is_contested()
            && self.successor() == other.successor()
    }
}

fn look_alike(one: &ServerView, other: &ServerView) -> bool {
    let same_copy = |(one, other): (&CopyView, &CopyView)| {
        one.version == other.version
            && one.health == other.health
            && one.on_disk == other.on_disk
            && one.is_dirty == other.is_dirty
            && one.is_primary == other.is_primary
            && one.file == other.file
            && one.name == other.name
    };
    one.id == other.id
        && one.status == other.status
        && one.role == other.role
        && one.station == other.station
        && one.epoch == other.epoch
        && one.suspected == other.suspected
        && one.disk == other.disk
        && one.clock_drift_ppm == other.clock_drift_ppm
        && one.groups == other.groups
        && one.waiting == other.waiting
        && one.copies.len() == other.copies.len()
        && one.copies.iter().zip(&other.copies).all(same_copy)
}

/// One server; it is drawn again only when something of it changed.
pub(crate) struct Vessel {
    /// What opens its menu, for when it is open or not.
    openers: [Opener; 2],
    /// What opens the menus of its copies, by their names. The handlers stay, so that drawing them again costs nothing.
    menus: Menus,
}

type Menus = BTreeMap<String, Callback<MouseEvent>>;

impl Vessel {
    /// Sees to it that each copy has a menu.
    fn keep_menus(&mut self, props: &Props) {
        let Some(server) = props.server() else { return };
        for copy in &server.copies {
            if !self.menus.contains_key(&copy.name) {
                let menu = second_button(&Target::Copy(server.id, copy.name.clone()), &props.go);
                self.menus.insert(copy.name.clone(), menu);
            }
        }
        if self.menus.len() > server.copies.len() {
            self.menus.retain(|name, _| server.copies.iter().any(|copy| copy.name == *name));
        }
    }
}

impl Component for Vessel {
    type Message = ();
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let props = ctx.props();
        let target = Target::Server(props.server().map_or(ServerId(0), |server| server.id));
        let openers = [false, true].map(|is_open| Opener::new(&target, is_open, &props.go));
        let mut vessel = Self { openers, menus: Menus::new() };
        vessel.keep_menus(props);
        vessel
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &Props) -> bool {
        self.keep_menus(ctx.props());
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        match ctx.props().server() {
            Some(server) => self.draw(server, ctx.props()),
            None => html! { <g></g> },
        }
    }
}

impl Vessel {
    fn draw(&self, server: &ServerView, props: &Props) -> Html {
        let Props { rect, measures, sharded, open, serves, .. } = props;
        let (id, open) = (server.id, *open);
        let shown = labels::shown_role(server, *sharded);
        let primary = shown == Role::Primary && server.status == ServerStatus::Up && !serves;
        let class = classes!(
            "server",
            labels::status(server.status),
            primary.then_some("primary"),
            (shown == Role::Joining).then_some("joining"),
            open.then_some("open")
        );
        let Opener { onclick, oncontextmenu, onkeydown } = self.openers[usize::from(open)].clone();
        let Rect { x, y, width, height } = *rect;
        html! {
            <g {class} data-testid={format!("server-{id}")} data-server={id.0.to_string()}
                data-target={format!("server-{id}")} data-status={labels::status(server.status)} data-role={labels::role(shown)}
                tabindex="0" role="button" aria-haspopup="dialog" aria-expanded={open.to_string()}
                aria-description={format!("{}. Opens a menu.", labels::describe(server, &props.view))} {onclick} {oncontextmenu} {onkeydown}>
                <rect class="halo" x={px(x - 5.0)} y={px(y - 5.0)} width={px(width + 10.0)} height={px(height + 10.0)} rx="18" />
                <rect class="vessel" x={px(x)} y={px(y)} width={px(width)} height={px(height)} rx="14" />
                <path class="lid" d={format!("M{:.1} {:.1} h{:.1}", x + 1.0, y + measures.lid, width - 2.0)} />
                { lid(server, (*rect, measures.lid), shown, primary, props) }
                { lamp(server, x + width - 19.0, y + measures.lid / 2.0 + 1.0) }
                { contents(server, props, &self.menus) }
                { ailments(server, &props.view, *rect) }
            </g>
        }
    }
}

/// The name of the server, and as much of what it is as there is room for.
fn lid(server: &ServerView, (rect, height): (Rect, f64), shown: Role, primary: bool, props: &Props) -> Html {
    let serves = props.serves;
    let Rect { x, y, width, .. } = rect;
    let line = px(y + height / 2.0 + 6.0);
    let name = server.id.to_string();
    let name_x = x + if primary { 31.0 } else { 14.0 };
    let role_x = name_x + text::width(&name, Font::SERVER) + 4.5;
    let end = x + width - 29.0;
    let is_up = server.status == ServerStatus::Up;
    let role = match (is_up, serves) {
        (true, true) => "",
        (true, false) => labels::title(server, shown),
        (false, _) => labels::status(server.status),
    };
    let role_font = if is_up { Font::ROLE } else { Font::ALARM };
    let end_of = |role: &str| role_x + text::width(role, role_font);
    let epoch_after = |role: &str| {
        let word = props.view.policy.description().roles()?.epoch;
        let epochs = [format!("{word} {}", server.epoch), format!("{word:.1}{}", server.epoch)];
        // A space lies between the two.
        let fits = |epoch: &String| end_of(role) + 4.0 + text::width(epoch, Font::NOTE) <= end;
        epochs.into_iter().find(|epoch| is_up && !serves && fits(epoch))
    };
    // The crown alone says that it is a primary, where there is no room to say of which epoch too.
    let gives_way = primary && props.is_contested() && epoch_after(role).is_none();
    let role = if gives_way { "" } else { role };
    let (role_end, epoch) = (end_of(role), epoch_after(role));
    html! {
        <>
            if primary {
                <path class="crown" transform={format!("translate({:.1},{:.1})", x + 8.0, y + height / 2.0 - 6.0)} d={CROWN} />
            }
            <text class="sname" x={px(name_x)} y={line.clone()}>{ name }</text>
            if role_end <= end {
                <text class="srole" x={px(role_x)} y={line.clone()}>{ role }</text>
            }
            if let Some(epoch) = epoch {
                <text class="sepoch" x={px(end)} y={line} text-anchor="end">{ epoch }</text>
            }
        </>
    }
}

/// What is wrong with the server, on labels that hang over the lower edge of the vessel, as far as there is room.
fn ailments(server: &ServerView, view: &View, rect: Rect) -> Html {
    let end = rect.right() - 6.0;
    let mut x = rect.x + 8.0;
    let mut labels = Vec::new();
    let all = labels::ailments(server, view);
    for (place, ailment) in all.iter().enumerate() {
        let left = all.len() - place;
        let more = format!("+{left}");
        let wide = |words: &str| text::width(words, Font::LABEL) + 14.0;
        let is_last = left == 1;
        let fits = x + wide(ailment) + if is_last { 0.0 } else { wide("+9") + 4.0 } <= end;
        let words = if fits { ailment.clone() } else { more };
        let width = wide(&words);
        labels.push((words, x, width));
        x += width + 4.0;
        if !fits {
            break;
        }
    }
    let every = all.join(", ");
    let labels = labels.into_iter().map(|(words, left, width)| {
        html! {
            <g key={words.clone()} class="ailment">
                <title>{ every.clone() }</title>
                <rect x={px(left)} y={px(rect.bottom() - 6.0)} width={px(width)} height="15" rx="7.5" />
                <text x={px(left + width / 2.0)} y={px(rect.bottom() + 5.5)} text-anchor="middle">{ words }</text>
            </g>
        }
    });
    html! { <>{ for labels }</> }
}

/// The lamp: a full disc is up, a ring with a bar is crashed, a cross is killed, a ring with a dot is suspected.
pub(crate) fn lamp(server: &ServerView, x: f64, y: f64) -> Html {
    let at = format!("translate({x:.1},{y:.1})");
    match server.status {
        ServerStatus::Up if server.suspected => html! {
            <g class="lamp suspected" transform={at}><title>{ "suspected by the coordinator" }</title>
                <circle r="5.5" /><text y="4" text-anchor="middle">{ "?" }</text></g>
        },
        ServerStatus::Up => html! { <g class="lamp up" transform={at}><circle r="5" /></g> },
        ServerStatus::Paused => {
            html! { <g class="lamp paused" transform={at}><path d="M-3 -4 v8 M3 -4 v8" /></g> }
        }
        ServerStatus::Crashed => {
            html! { <g class="lamp crashed" transform={at}><circle r="5.5" /><path d="M-3 0 h6" /></g> }
        }
        ServerStatus::Killed => {
            html! { <g class="lamp killed" transform={at}><path d="M-5 -5 L5 5 M-5 5 L5 -5" /></g> }
        }
    }
}

fn contents(server: &ServerView, props: &Props, menus: &Menus) -> Html {
    let (rect, measures) = (props.rect, props.measures);
    let line = |place: u8, words: String| {
        let y = rect.y + measures.slot(0) + measures.tile / 2.0 + f64::from(place) * 19.0;
        let words = text::fit(&words, Font::FILE, rect.width - 28.0);
        html! { <text key={place.to_string()} class="empty" x={px(rect.x + 14.0)} y={px(y)}>{ words }</text> }
    };
    if props.serves || super::service::runs_on(server.id, &props.view) {
        return super::service::instance(server, &props.view, rect, measures.lid);
    }
    if server.copies.is_empty() {
        let (first, second) = match server.status {
            ServerStatus::Killed => ("Its disk is lost.", "Restarts empty."),
            ServerStatus::Crashed => ("No copies on its disk.", ""),
            ServerStatus::Up | ServerStatus::Paused => ("No copies yet.", ""),
        };
        let has_room = rect.height > measures.slot(0) + 40.0 && text::width(second, Font::FILE) <= rect.width - 28.0;
        return html! { <>{ line(0, first.to_owned()) }if has_room { { line(1, second.to_owned()) } }</> };
    }
    if props.most_copies == 0 {
        return line(0, tally(server));
    }
    // The line that says "+1 more" would take as much room as the one copy that it hides.
    let most = props.most_copies;
    let most = if server.copies.len() == most + 1 { most + 1 } else { most };
    let more = server.copies.len().saturating_sub(most);
    let runs = server.status == ServerStatus::Up;
    let form = TileForm::new(rect.width - 20.0, measures.tile);
    let tiles = in_sight(&server.copies, most).into_iter().enumerate().map(|(place, copy)| {
        let crowned = props.sharded && runs && copy.is_primary;
        let at = Point { x: rect.x + 10.0, y: rect.y + measures.slot(place) };
        tile(server.id, copy, (crowned, is_shard(copy, &props.view)), (&form, at), menus.get(&copy.name).cloned())
    });
    html! {
        <>
            { for tiles }
            if more > 0 {
                <text class="more" x={px(rect.x + 16.0)} y={px(rect.y + measures.slot(most) + measures.tile / 2.0 + 4.0)}>{ format!("+{more} more") }</text>
            }
        </>
    }
}

/// The copies that are shown where not all have room: those to which something has happened go before those that lie there
/// as they were first written.
fn in_sight(copies: &[CopyView], most: usize) -> Vec<&CopyView> {
    let is_untouched = |copy: &CopyView| copy.version == Version(1) && copy.health == CopyHealth::Fresh;
    let mut places: Vec<usize> = (0..copies.len()).collect();
    places.sort_by_key(|place| is_untouched(&copies[*place]));
    places.truncate(most);
    places.sort_unstable();
    places.into_iter().map(|place| &copies[place]).collect()
}

/// All copies of a server in a few words.
fn tally(server: &ServerView) -> String {
    let copies = server.copies.len();
    let count = |health: CopyHealth| server.copies.iter().filter(|copy| copy.health == health).count();
    let files = if copies == 1 { "1 copy".to_owned() } else { format!("{copies} copies") };
    let bad = [CopyHealth::Corrupt, CopyHealth::Stale].into_iter().find(|health| count(*health) > 0);
    match bad {
        Some(health) => format!("{files}, {} {}", count(health), labels::health(health)),
        None => format!("{files}, fresh"),
    }
}
