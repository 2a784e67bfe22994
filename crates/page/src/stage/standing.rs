//! Who stands between the zones: the clients as small terminals, and the nodes of the coordinator.

use std::sync::LazyLock;

use replicarium_course::glossary;
use replicarium_engine::sim::{ClientId, NodeId};
use replicarium_engine::world::{CoordinatorNodeView, CoordinatorView, OutcomeView, View};
use yew::prelude::*;

use crate::geometry::px;
use crate::labels;
use crate::stage::layout::{Density, Layout, Rect};
use crate::stage::opener::{Go, Opener};
use crate::stage::target::Target;
use crate::stage::text::{self, Font};

/// Faint threads to those whom the first client talks to, and to whom it can't.
pub(crate) fn threads(view: &View, layout: &Layout, asked: &[NodeId]) -> Html {
    let own = NodeId::Client(ClientId(1));
    let is_full = layout.density == Density::Full;
    let cut = cut_from(view, ClientId(1));
    // Who is cut off from everybody needs no line to each of them.
    let more = cut.iter().filter(|other| cut.len() <= MOST_CUTS && !asked.contains(other));
    let ways = asked.iter().chain(more).filter(|_| is_full);
    let threads = ways.filter_map(|other| Some((*other, layout.way(own, *other)?))).map(|(other, way)| {
        let key = labels::node_slug(other);
        if !cut.contains(&other) {
            return html! { <path {key} class="client-thread" d={way.path()} /> };
        }
        let middle = way.at(0.5);
        let gap = (11.0 / way.length().max(1.0)).min(0.5);
        html! {
            <g {key} class="wire cut" data-testid={format!("cut-{}", labels::node_slug(other))}>
                <path class="thread" d={way.part(0.0, 0.5 - gap).path()} />
                <path class="thread" d={way.part(0.5 + gap, 1.0).path()} />
                <g class="snip" transform={format!("translate({:.1},{:.1})", middle.x, middle.y)}><path d="M-5 -5 L5 5 M-5 5 L5 -5" /></g>
            </g>
        }
    });
    html! { <>{ for threads }</> }
}

/// What the words mean that stand on the coordinator.
static TERMS: LazyLock<String> = LazyLock::new(|| {
    let told = |term: &&str| {
        Some(format!("\n\n{}: {}", labels::sentence(term).trim_end_matches('.'), glossary::meaning(term)?))
    };
    ["coordinator", "epoch", "in sync"].iter().filter_map(told).collect()
});

/// With more cuts than this the box of a client tells them, and lines only those to whom it would talk.
const MOST_CUTS: usize = 2;

/// Whom a client can't talk to, since their link is cut.
fn cut_from(view: &View, client: ClientId) -> Vec<NodeId> {
    let own = NodeId::Client(client);
    let cuts = view.client_cuts.iter().filter(|link| link.cut && (link.first == own || link.second == own));
    cuts.map(|link| if link.first == own { link.second } else { link.first }).collect()
}

/// The same in a few words.
fn cut_off(view: &View, client: ClientId) -> Option<String> {
    let cut = cut_from(view, client);
    let servers = cut.iter().filter(|node| matches!(node, NodeId::Server(_))).count();
    match cut[..] {
        [] => None,
        [one] => Some(format!("cut: {}", labels::node_slug(one))),
        _ if servers == view.servers.len() => Some("cut off".to_owned()),
        _ => Some(format!("cut: {}", cut.len())),
    }
}

/// The clients.
pub(crate) fn clients(view: &View, layout: &Layout, open: Option<&Target>, go: &Go) -> Html {
    let is_full = layout.density == Density::Full;
    let last = layout.clients.keys().next_back().copied();
    let hidden = view.clients.len().saturating_sub(layout.clients.len());
    let pending = view.operations.iter().filter(|operation| operation.outcome == OutcomeView::Pending).count();
    let pending = (!is_full && pending > 0).then_some(pending);
    let boxes = layout.clients.iter().map(|(id, rect)| {
        let more = if Some(*id) == last { hidden } else { 0 };
        client(*id, *rect, more, (pending, cut_off(view, *id)), open, go)
    });
    html! { <>{ for boxes }</> }
}

fn client(
    id: ClientId,
    rect: Rect,
    more: usize,
    (pending, cut): (Option<usize>, Option<String>),
    open: Option<&Target>,
    go: &Go,
) -> Html {
    let Rect { x, y, width, height } = rect;
    let small = height < 40.0;
    let (prompt_x, prompt_y) = if small { (x + 7.0, y + 9.0) } else { (x + 11.0, y + 14.0) };
    let label = if more > 0 { format!("Client {id}, and {more} more") } else { format!("Client {id}") };
    let label = cut.as_ref().map_or_else(|| label.clone(), |cut| format!("{label}, {cut}"));
    let name = if more > 0 { format!("{id}…") } else { id.to_string() };
    let is_cut = cut.is_some();
    let about =
        cut.or_else(|| pending.map(|pending| format!("{pending} pending"))).unwrap_or_else(|| "client".to_owned());
    let has_room = text::width(&about, Font::LABEL) <= width - 36.0;
    let about = if is_cut && !has_room { "cut".to_owned() } else { text::fit(&about, Font::LABEL, width - 36.0) };
    let target = Target::Client(id);
    let is_open = open == Some(&target);
    let Opener { onclick, oncontextmenu, onkeydown } = Opener::new(&target, is_open, go);
    html! {
        <g key={id.to_string()} class={classes!("client", is_open.then_some("open"), is_cut.then_some("cut"))} role="button" tabindex="0"
            aria-haspopup="dialog" aria-expanded={is_open.to_string()} aria-description={format!("{label}. Opens a menu.")}
            data-testid={format!("client-{id}")} data-target={target.slug()} {onclick} {oncontextmenu} {onkeydown}>
            <rect class="halo" x={px(x - 4.0)} y={px(y - 4.0)} width={px(width + 8.0)} height={px(height + 8.0)} rx="9" />
            <rect class="body" x={px(x)} y={px(y)} width={px(width)} height={px(height)} rx="6" aria-hidden="true">
                <title>{ label }</title>
            </rect>
            if small {
                <path d={format!("M{prompt_x:.1} {prompt_y:.1} l5 5 l-5 5")} />
                <text x={px(x + 18.0)} y={px(y + 18.5)} class="cname">{ name }</text>
            } else {
                <path d={format!("M{prompt_x:.1} {prompt_y:.1} l5 5 l-5 5 M{:.1} {:.1} h7", x + 19.0, y + 25.0)} />
                <text x={px(x + 34.0)} y={px(y + 18.0)} class="cname">{ name }</text>
                <text x={px(x + 34.0)} y={px(y + 32.0)} class="csub">{ about }</text>
            }
        </g>
    }
}

/// The coordinator: one capsule for each of its nodes.
pub(crate) fn coordinator(view: &View, layout: &Layout, open: Option<&Target>, go: &Go) -> Html {
    let state = &view.coordinator;
    let alone = state.nodes.len() <= 1;
    let has_diverged = alone && view.has_diverged_copies();
    let nodes = state.nodes.iter().filter_map(|node| {
        let rect = layout.coordinators.get(&node.id)?;
        let name = if alone { "Coordinator".to_owned() } else { format!("Coord. {}", node.id.0) };
        let (tone, doing) = if node.is_up && view.policy.description().roles().is_none() && view.services.is_empty() {
            ("", "not needed".to_owned())
        } else {
            doing(state, *node, view.servers.len(), alone, has_diverged)
        };
        Some(capsule(*node, *rect, &name, (tone, doing), open, go))
    });
    html! { <g data-testid="coordinator" data-electing={state.electing.to_string()}>{ for nodes }</g> }
}

/// The tone of a node, and what it does in a few words.
fn doing(
    state: &CoordinatorView,
    node: CoordinatorNodeView,
    servers: usize,
    alone: bool,
    has_diverged: bool,
) -> (&'static str, String) {
    let epoch = state.epoch;
    if !node.is_up {
        return ("down", "crashed".to_owned());
    }
    if !node.leads {
        let has_leader = state.nodes.iter().any(|node| node.is_up && node.leads);
        return if has_leader { ("", "follower".to_owned()) } else { ("suspects", "no leader".to_owned()) };
    }
    if state.electing {
        return ("electing", if alone { "electing a primary" } else { "electing" }.to_owned());
    }
    if state.waits_for_operator {
        return ("suspects", if alone { "waiting for operator" } else { "waiting" }.to_owned());
    }
    if let Some(suspect) = state.suspects.first() {
        let more = state.suspects.len() - 1;
        let who = if more > 0 { format!("{suspect} +{more}") } else { suspect.to_string() };
        return ("suspects", format!("suspects {who}"));
    }
    if has_diverged {
        return ("suspects", "copies differ".to_owned());
    }
    let words = match (alone, state.in_sync.len()) {
        (false, _) => format!("leader · epoch {epoch}"),
        (true, in_sync) if in_sync < servers => format!("epoch {epoch} · {in_sync} in sync"),
        (true, _) => format!("epoch {epoch} · all in sync"),
    };
    ("", words)
}

fn capsule(
    node: CoordinatorNodeView,
    rect: Rect,
    name: &str,
    (tone, doing): (&'static str, String),
    open: Option<&Target>,
    go: &Go,
) -> Html {
    let Rect { x, y, width, height } = rect;
    let target = Target::Coordinator(node.id);
    let is_open = open == Some(&target);
    let Opener { onclick, oncontextmenu, onkeydown } = Opener::new(&target, is_open, go);
    let label = format!("{name}: {doing}. Opens a menu.");
    let slug = labels::node_slug(NodeId::Coordinator(node.id));
    let middle = px(x + width / 2.0);
    let shown = text::fit(&doing, Font::LABEL, width - 14.0);
    let name = text::fit(name, Font::TITLE, width - 12.0);
    html! {
        <g key={slug.clone()} class={classes!("coordinator", tone, is_open.then_some("open"))} role="button" tabindex="0"
            aria-haspopup="dialog" aria-expanded={is_open.to_string()} aria-description={label.clone()}
            data-testid={format!("node-{slug}")} data-target={target.slug()} data-up={node.is_up.to_string()}
            {onclick} {oncontextmenu} {onkeydown}>
            <rect class="halo" x={px(x - 4.0)} y={px(y - 4.0)} width={px(width + 8.0)} height={px(height + 8.0)} rx="26" />
            <rect class="body" x={px(x)} y={px(y)} width={px(width)} height={px(height)} rx="22" aria-hidden="true">
                <title>{ format!("{label}{}", *TERMS) }</title>
            </rect>
            <text class="cname" x={middle.clone()} y={px(y + 19.0)} text-anchor="middle">{ name }</text>
            <text class="csub" x={middle} y={px(y + 34.0)} text-anchor="middle">{ shown }</text>
        </g>
    }
}
