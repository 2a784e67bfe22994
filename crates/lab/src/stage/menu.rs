//! The contents of the stage's context menus, as data.

use replicarium_engine::sim::{ClientId, NodeId, ServerId, ZoneId};
use replicarium_engine::world::{Command, CopyView, Direction, LinkView, ReadFrom, ServerView, View};
use replicarium_stage::scene::{Scene, Topology};
use replicarium_table::grid::server_menu::{MenuItem, ServerMenu};
use yew::prelude::*;

use crate::act::{Act, Dialog, Draft, Tab};
use crate::course::locks::Locks;
use crate::faults::{self, Choices, Offer};
use crate::geometry::Point;
use crate::keys;
use crate::labels;
use crate::pieces;
use crate::stage::arrangement::Move;
use crate::stage::service;
use crate::stage::target::{OpenMenu, Target};

/// One menu item.
pub(crate) struct Item {
    pub(crate) slug: String,
    pub(crate) title: String,
    pub(crate) hint: String,
    pub(crate) key: &'static str,
    /// For a radio item, whether it is selected.
    pub(crate) present: Option<bool>,
    /// Whether the menu stays open after the item is chosen.
    pub(crate) keeps_open: bool,
    /// Whether the current exercise locks it.
    pub(crate) is_locked: bool,
    pub(crate) run: Callback<()>,
}

/// A group of items. The title may be empty.
pub(crate) struct Section {
    pub(crate) title: String,
    pub(crate) items: Vec<Item>,
}

pub(crate) struct Menu {
    pub(crate) title: String,
    pub(crate) about: String,
    pub(crate) sections: Vec<Section>,
}

/// How far an arrow moves a server, in stage units.
const STEP: f64 = 16.0;

/// The state and callbacks from which a menu is built.
#[derive(Clone, Copy)]
pub(crate) struct MenuContext<'a> {
    pub(crate) view: &'a View,
    pub(crate) scene: &'a Scene,
    /// The zones in their order on the stage.
    pub(crate) zones: &'a [ZoneId],
    /// Whether the view lets a server change its place.
    pub(crate) can_move: bool,
    pub(crate) act: &'a Callback<Act>,
    pub(crate) go: &'a OpenMenu,
    pub(crate) locks: &'a Locks,
}

/// A node's name without its article, for menu titles.
fn short_name(node: NodeId, view: &View) -> String {
    labels::node_name(node, view).trim_start_matches("the ").to_owned()
}

/// The menu of a target, or `None` if the target no longer exists.
pub(crate) fn menu(target: &Target, context: MenuContext) -> Option<Menu> {
    let view = context.view;
    let server = |id: &ServerId| view.servers.iter().find(|server| server.id == *id);
    match target {
        Target::Server(id) => server(id).map(|server| context.server(server)),
        Target::Faults(id) => server(id).map(|server| context.fault_menu(server)),
        Target::MoveServer(id) => server(id).map(|server| context.move_menu(server.id)),
        Target::Copy(id, name) => {
            let server = server(id)?;
            let copy = server.copies.iter().find(|copy| copy.name == *name)?;
            Some(context.copy(server, copy))
        }
        Target::Link(first, second) => {
            let is_target = |link: &&LinkView| link.first == *first && link.second == *second;
            view.links.iter().find(is_target).map(|link| context.link(link))
        }
        Target::Zone(zone) => Some(context.zone(*zone)),
        Target::Client(client) => Some(context.client(*client)),
        Target::Coordinator(node) => {
            let found = view.coordinator.nodes.iter().find(|found| found.id == *node)?;
            Some(context.coordinator(*found))
        }
    }
}

impl MenuContext<'_> {
    fn item(&self, slug: impl Into<String>, title: impl Into<String>, hint: impl Into<String>, acts: Vec<Act>) -> Item {
        let is_locked = acts.iter().any(|act| self.locks.on(act).is_some());
        let act = self.act.clone();
        let acts = std::cell::RefCell::new(acts);
        Item {
            slug: slug.into(),
            title: title.into(),
            hint: hint.into(),
            key: "",
            present: None,
            keeps_open: false,
            is_locked,
            // The actions can be consumed, because the menu is rebuilt before an item can be chosen again.
            run: Callback::from(move |()| acts.take().into_iter().for_each(|message| act.emit(message))),
        }
    }

    fn apply(&self, slug: impl Into<String>, title: impl Into<String>, hint: &str, command: Command) -> Item {
        self.item(slug, title, hint, vec![Act::Apply(command)])
    }

    fn offer(&self, offer: Offer, hint: &str) -> Item {
        self.apply(offer.slug, offer.label, hint, offer.command)
    }

    fn submenu(&self, slug: impl Into<String>, title: impl Into<String>, hint: impl Into<String>, to: Target) -> Item {
        let go = self.go.clone();
        let run = Callback::from(move |()| go.emit(Some(to.clone())));
        Item { keeps_open: true, run, ..self.item(slug, title, hint, Vec::new()) }
    }

    fn choices(&self, title: &str, slug: &str, choices: Choices) -> Section {
        let present = choices.present;
        let item = |choice: faults::Choice| {
            let acts = choice.commands.into_iter().map(Act::Apply).collect();
            let is_present = choice.slug == present;
            let acts = if is_present { Vec::new() } else { acts };
            Item { present: Some(is_present), ..self.item(format!("{slug}-{}", choice.slug), choice.name, "", acts) }
        };
        Section { title: title.to_owned(), items: choices.all.into_iter().map(item).collect() }
    }

    fn server(&self, server: &ServerView) -> Menu {
        let id = server.id;
        let has_files = !service::serves_only(self.view);
        let reword = |text: &str| labels::reword(text, self.view.policy.description());
        let possible = ServerMenu::new(server, self.view).items().filter(|item| item.is_possible);
        let mut items: Vec<Item> = possible.map(|item| self.on_server(id, item)).collect();
        items.extend(self.election_items(id));
        items.push(self.submenu("troubles", "Disk, clock, links…", "There are more faults.", Target::Faults(id)));
        items.push(self.item(
            "rename",
            "Rename…",
            "Give it a name, such as db-1.",
            vec![Act::Open(Dialog::Rename(id))],
        ));
        if self.can_move && self.scene.topology != Topology::Crowd {
            items.push(self.submenu("move", "Move…", "Drag it, or use the arrows.", Target::MoveServer(id)));
        }
        let copies = server.copies.iter().map(|copy| {
            let badge = labels::copy_badge(copy);
            let state = if badge.is_empty() { "fresh" } else { badge };
            let hint =
                format!("{} · {state} · {}", pieces::version(copy, self.view), labels::size(copy.content.size_bytes()));
            self.submenu(format!("copy-of-{}", copy.name), &copy.name, hint, Target::Copy(id, copy.name.clone()))
        });
        let replaced = if has_files {
            labels::successor(server, self.view).map_or_else(String::new, |by| format!(", unaware of {by}"))
        } else {
            String::new()
        };
        Menu {
            title: id.to_string(),
            about: format!("{} · {}{replaced}", server.zone, labels::state(server, self.view)),
            sections: vec![
                Section { title: String::new(), items },
                Section { title: reword("Copies"), items: copies.collect() },
            ],
        }
    }

    fn on_server(&self, server: ServerId, MenuItem { action, label, effect, .. }: MenuItem) -> Item {
        let item = self.item(action.slug(), label, effect, vec![Act::OnServer(server, action)]);
        Item { key: keys::server_action_key(action), ..item }
    }

    /// The items for a server whose group elects its own leader.
    fn election_items(&self, server: ServerId) -> Vec<Item> {
        let rows = self.scene.logs.as_ref().map_or(&[][..], |logs| &logs.rows);
        let time_out = rows.iter().find(|row| row.server == server && row.can_time_out).map(|_| {
            self.apply("timeout", "Time out", "Its election timer expires.", Command::ForceTimeout { server })
        });
        let leader = rows.iter().filter(|row| row.is_leader && row.server != server).max_by_key(|row| row.term);
        let drop = leader.map(|leader| {
            let command = Command::DropMessage { from: leader.server.into(), to: server.into(), message: None };
            self.apply("drop", "Drop", &format!("The next message from {} is lost.", leader.server), command)
        });
        time_out.into_iter().chain(drop).collect()
    }

    fn fault_menu(&self, server: &ServerView) -> Menu {
        let node = NodeId::Server(server.id);
        let power = faults::power(server.zone, self.view).map(|power| self.offer(power, ""));
        Menu {
            title: server.id.to_string(),
            about: "more faults".to_owned(),
            sections: vec![
                self.choices("Disk", "disk", faults::disk(server)),
                self.choices("Clock", "clock", faults::clock(server)),
                Section {
                    title: "Connections".to_owned(),
                    items: power.into_iter().chain(self.links_of(node)).collect(),
                },
            ],
        }
    }

    fn links_of(&self, node: NodeId) -> Vec<Item> {
        let item = |link: &LinkView| {
            let other = if link.first == node { link.second } else { link.first };
            let title = format!("Link to {}", labels::node_name(other, self.view));
            let state = faults::link(node, link).present_name();
            let target = Target::Link(link.first, link.second);
            self.submenu(format!("link-to-{}", labels::node_slug(other)), title, state, target)
        };
        self.view.links.iter().filter(|link| link.first == node || link.second == node).map(item).collect()
    }

    fn move_menu(&self, id: ServerId) -> Menu {
        let directions = [
            ("up", "↑ Up", 0.0, -STEP),
            ("down", "↓ Down", 0.0, STEP),
            ("left", "← Left", -STEP, 0.0),
            ("right", "→ Right", STEP, 0.0),
        ];
        let items = directions.into_iter().map(|(slug, title, x, y)| {
            let act = self.act.clone();
            let run = Callback::from(move |()| act.emit(Act::Arrange(Move::Server(id, Point { x, y }))));
            Item { keeps_open: true, run, ..self.item(slug, title, "", Vec::new()) }
        });
        Menu {
            title: format!("Move {id}"),
            about: "or use the arrow keys".to_owned(),
            sections: vec![
                Section { title: String::new(), items: items.collect() },
                Section {
                    title: String::new(),
                    items: vec![
                        self.item("reset-arrangement", "Reset layout", "", vec![Act::Arrange(Move::Reset)]),
                        self.item("done", "Done", "", Vec::new()),
                    ],
                },
            ],
        }
    }

    fn copy(&self, server: &ServerView, copy: &CopyView) -> Menu {
        let badge = labels::copy_badge(copy);
        let state = if badge.is_empty() { "fresh" } else { badge };
        let file_preview = crate::file_preview::file_preview(server.id, copy, self.view);
        let (view_hint, download_hint) = if pieces::is_shard(copy, self.view) {
            ("view this shard", "this shard, not the file")
        } else {
            ("view this copy", "an exact copy")
        };
        let (read_hint, write_hint) = match self.view.policy.description().roles() {
            Some(roles) => ("even if it is stale", format!("through the {}", roles.leader)),
            None => ("it asks the others", "through any server".to_owned()),
        };
        let read = Command::Read { file: copy.name.clone(), from: ReadFrom::Server(server.id) };
        let rot = Command::Rot { server: server.id, file: copy.name.clone(), bit: 77 };
        let mut items = vec![
            self.item("open-copy", "Open", view_hint, vec![Act::Open(Dialog::Preview(file_preview.clone()))]),
            self.item("download-copy", "Download", download_hint, vec![Act::Download(file_preview)]),
            self.apply("read-copy", format!("Read it from {}", server.id), read_hint, read),
            self.item("overwrite-copy", "Write a new version", write_hint, vec![Act::Overwrite(copy.file)]),
        ];
        if copy.on_disk {
            items.push(self.apply("rot-copy", "Flip a bit", "the copy rots silently", rot));
        }
        items.push(self.submenu("back", format!("Back to {}", server.id), "", Target::Server(server.id)));
        Menu {
            title: copy.name.clone(),
            about: format!("{} on {} · {state}", pieces::version(copy, self.view), server.id),
            sections: vec![Section { title: String::new(), items }],
        }
    }

    fn link(&self, link: &LinkView) -> Menu {
        let first = link.first;
        let second = link.second;
        let mut choices = faults::link(first, link);
        for choice in &mut choices.all {
            // "Mute" and "deaf" describe a node, not a link. The hints below say which end stops receiving.
            choice.name = match choice.slug {
                "mute" => "cut one way",
                "deaf" => "cut the other way",
                _ => choice.name,
            };
        }
        let mut section = self.choices("", "link", choices);
        let [one, other] = [first, second].map(|node| labels::node_name(node, self.view));
        for item in &mut section.items {
            match item.slug.as_str() {
                "link-mute" => item.hint = format!("{other} stops receiving from {one}"),
                "link-deaf" => item.hint = format!("{one} stops receiving from {other}"),
                _ => {}
            }
        }
        let ailments = labels::link_faults(link.quality).join(", ");
        let about = match (link.cut, ailments.is_empty()) {
            (true, _) => "cut".to_owned(),
            (false, true) => "healthy".to_owned(),
            (false, false) => ailments,
        };
        Menu {
            title: format!("{} – {}", short_name(first, self.view), short_name(second, self.view)),
            about,
            sections: vec![section],
        }
    }

    fn zone(&self, zone: ZoneId) -> Menu {
        let here: Vec<&ServerView> = self.view.servers.iter().filter(|server| server.zone == zone).collect();
        let mut items: Vec<Item> =
            faults::power(zone, self.view).map(|power| self.offer(power, "all its servers")).into_iter().collect();
        let side: Vec<NodeId> = here.iter().map(|server| NodeId::Server(server.id)).collect();
        if !side.is_empty() && side.len() < self.view.servers.len() {
            let cut = Command::Partition { side, direction: Direction::Both };
            items.push(self.apply("cut-zone", format!("Cut {zone} off"), "from the other zones", cut));
        }
        items.push(self.apply("add-here", "Add a server here", "", Command::AddServer { zone: Some(zone) }));
        let places = if self.scene.topology.groups_zones() { self.zones } else { &[] };
        let at = places.iter().position(|found| *found == zone);
        let before = at.and_then(|at| at.checked_sub(1)).and_then(|at| places.get(at));
        let after = at.and_then(|at| places.get(at + 1));
        for (slug, other) in [("swap-before", before), ("swap-after", after)] {
            if let Some(other) = other {
                let title = format!("Swap places with {other}");
                items.push(self.item(slug, title, "or drag its name", vec![Act::Arrange(Move::Zones(zone, *other))]));
            }
        }
        let servers = here.iter().map(|server| {
            let state = labels::state(server, self.view);
            self.submenu(format!("open-{}", server.id), server.id.to_string(), state, Target::Server(server.id))
        });
        let number = here.len();
        Menu {
            title: zone.to_string(),
            about: if number == 1 { "1 server".to_owned() } else { format!("{number} servers") },
            sections: vec![
                Section { title: String::new(), items },
                Section { title: "Servers".to_owned(), items: servers.collect() },
            ],
        }
    }

    fn client(&self, client: ClientId) -> Menu {
        let node = NodeId::Client(client);
        let is_cut = self.view.client_cuts.iter().any(|link| link.first == node || link.second == node);
        let cut = Command::Partition { side: vec![node], direction: Direction::Both };
        let mut items = Vec::new();
        if is_cut {
            items.push(self.apply("heal-all", "Restore the links", "", Command::HealAll));
        } else {
            items.push(self.apply("cut-client", format!("Cut {client} off"), "from all servers", cut));
        }
        // Plain commands and their shortcuts act as the first client, and only that client can be told to call.
        let first = self.view.clients.first().map(|first| first.id).filter(|first| *first != client);
        let request = if let Some(service) = service::only(self.view) {
            let title = format!("Call {}", labels::fit(&service, 16));
            let hint = first.map_or_default(|first| format!("{first} sends the call"));
            self.apply("client-call", title, &hint, Command::Call { service })
        } else {
            let draft = Draft { client: first.map(|_| client), ..Draft::default() };
            self.item("client-write", "Write a file", "", vec![Act::Open(Dialog::Write(draft))])
        };
        items.push(Item { key: if first.is_none() { "W" } else { "" }, ..request });
        let hint = if self.view.clients.len() > 1 { "to all clients" } else { "in the Client tab" };
        items.push(self.item("client-pane", "Show responses", hint, vec![Act::ShowTab(Tab::Client)]));
        let zone = self.view.clients.iter().find(|found| found.id == client).and_then(|found| found.zone);
        let about = zone.map_or_else(|| "in no zone".to_owned(), |zone| format!("in {zone}"));
        Menu { title: format!("Client {client}"), about, sections: vec![Section { title: String::new(), items }] }
    }

    fn coordinator(&self, node: replicarium_engine::world::CoordinatorNodeView) -> Menu {
        let id = node.id;
        let power = if node.is_up {
            self.apply("crash-coordinator", "Crash", "its disk is kept", Command::CrashCoordinator { node: id })
        } else {
            self.apply(
                "restart-coordinator",
                "Restart",
                "with its disk intact",
                Command::RestartCoordinator { node: id },
            )
        };
        let own = NodeId::Coordinator(id);
        let items = vec![power, self.offer(faults::cut_off(own, self.view), "")];
        let state = match (node.is_up, node.leads) {
            (false, _) => "crashed, disk kept",
            (true, true) => "up, leader",
            (true, false) => "up, follower",
        };
        Menu {
            title: labels::sentence(&short_name(own, self.view)).trim_end_matches('.').to_owned(),
            about: state.to_owned(),
            sections: vec![
                Section { title: String::new(), items },
                Section { title: "Links".to_owned(), items: self.links_of(own) },
            ],
        }
    }
}
