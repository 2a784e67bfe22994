//! The clients, the coordinator, the zones and the links.

use replicarium_engine::sim::NodeId;
use yew::prelude::*;

use super::controls::{Controls, Part};
use super::placed::data_box;
use crate::geometry::{Rect, px};
use crate::layout::{Area, Callout, Layout, LinkMark};
use crate::scene::{Link, Scene, Topology};

/// With more links than this they leave the tab order; a server's menu lists its own.
const TAB_STOPS_LIMIT: usize = 12;

/// The element of a part, which is a button if the part has a menu.
fn element(part: Part, class: Classes, rect: Rect, controls: &Controls<'_>, content: Html) -> Html {
    let menu = controls.menu(part);
    html! {
        <div {class} role={menu.map(|_| "button")} tabindex={menu.map(|_| "0")} aria-haspopup={menu.map(|_| "dialog")}
            aria-expanded={menu.map(|is_open| is_open.to_string())} data-target={menu.map(|_| part.slug())}
            data-testid={part.slug()} data-box={data_box(rect)}>
            { content }
        </div>
    }
}

/// Below a row of shards, the rebuilt file takes the first client's place.
pub(super) fn clients(scene: &Scene, layout: &Layout, callouts: &[Callout], controls: &Controls<'_>) -> Html {
    let placed = scene
        .clients
        .iter()
        .filter_map(|one| Some((one, layout.nodes.iter().find(|node| node.id == NodeId::Client(one.id))?)));
    let all = placed.map(|(client, node)| {
        // A result without a place of its own goes into the box.
        let has_own_place = layout.file_text.is_some() || callouts.iter().any(|callout| callout.client == client.id);
        let outcome = if has_own_place { None } else { client.outcome.as_ref() };
        let note = if client.is_cut_off { Some("cut off") } else { outcome.map(|one| one.brief_status.as_str()) };
        let is_wrong = outcome.is_some_and(|outcome| outcome.tone == "bad" || outcome.earlier_loss.is_some());
        let title = scene.names.get(client.id).map(str::to_owned);
        let class = title.is_some().then_some("client-name");
        let name = html! {
            <>
                <span {class} dir="auto" {title}>{ client.name.clone() }</span>
                if let Some(note) = note { <small>{ note.to_owned() }</small> }
            </>
        };
        match scene.rebuilt.as_ref().zip(layout.file_text) {
            Some(_) => {
                let tag = Rect { x: node.rect.x - 8.0, y: node.rect.bottom() - 26.0, width: 46.0, height: 28.0 };
                let tag = controls
                    .has_menus
                    .then(|| element(Part::Node(node.id), classes!("client", "tag"), tag, controls, name));
                tag.unwrap_or_default()
            }
            None => element(
                Part::Node(node.id),
                classes!("client", scene.emphasis(node.id), is_wrong.then_some("wrong")),
                node.rect,
                controls,
                name,
            ),
        }
    });
    all.collect()
}

pub(super) fn coordinators(scene: &Scene, layout: &Layout, controls: &Controls<'_>) -> Html {
    let all = scene.coordinators.iter().filter_map(|one| {
        let node = layout.node(NodeId::Coordinator(one.id))?;
        let content = html! { <><b>{ one.name.clone() }</b><small>{ one.state.clone() }</small></> };
        Some(element(
            Part::Node(node.id),
            classes!("coordinator", one.tone, scene.emphasis(node.id)),
            node.rect,
            controls,
            content,
        ))
    });
    all.collect()
}

pub(super) fn zones(scene: &Scene, layout: &Layout, controls: &Controls<'_>) -> Html {
    let area = |Area { zone, rect, name }: &Area| {
        let summary = scene.zones.iter().find(|one| one.id == *zone && scene.topology == Topology::Crowd);
        html! {
            <>
                <div class="zone" data-box={data_box(*rect)}>
                    if let Some(summary) = summary {
                        <span class="zone-servers">{ summary.servers.clone() }</span>
                        <span class="zone-inbound">{ (!summary.inbound.is_empty()).then(|| format!("inbound: {}", summary.inbound)) }</span>
                    }
                </div>
                { element(Part::Zone(*zone), classes!("zone-name"), *name, controls, html! { <span dir="auto" title={scene.names.get(*zone).map(str::to_owned)}>{ scene.names.label(*zone) }</span> }) }
            </>
        }
    };
    layout.areas.iter().map(area).collect()
}

pub(super) fn links(scene: &Scene, layout: &Layout, marks: &[LinkMark<'_>], controls: &Controls<'_>) -> Html {
    let link = |link: &Link| {
        let route = layout.route(link.from, link.to)?;
        let part = Part::Link(link.from, link.to);
        let mark = marks.iter().find(|mark| mark.link == link).map(|LinkMark { at, word, .. }| {
            html! {
                if link.is_cut() {
                    <path class="cross" d={format!("M{} {}m-7 -7l14 14m0 -14l-14 14", px(at.x), px(at.y))} />
                    <text x={px(at.x)} y={px(at.y - 11.0)} aria-hidden="true">{ *word }</text>
                } else if !controls.has_menus {
                    <text class="fault" x={px(at.x)} y={px(at.y + 4.0)}>{ *word }</text>
                }
            }
        });
        let ends = format!("{}-{}", link.from, link.to);
        let has_client = [link.from, link.to].iter().any(|end| matches!(end, NodeId::Client(_)));
        let menu = if has_client { None } else { controls.menu(part) };
        let handle = menu.map(|is_open| {
            html! {
                <path class="handle" d={route.path()} role="button" tabindex={if scene.links.len() > TAB_STOPS_LIMIT { "-1" } else { "0" }}
                    aria-label={scene.names.apply(description(link))} aria-haspopup="dialog" aria-expanded={is_open.to_string()}
                    data-target={part.slug()} data-testid={part.slug()} data-cut={link.is_cut().to_string()} />
            }
        });
        // WebKit doesn't repaint a path whose dashes change, so each state gets an element of its own.
        Some(html! {
            <g key={part.slug()}>
                { for [html! { <path key={link.state} class={classes!("link", link.state)} d={route.path()} data-ends={ends} /> }] }
                { mark.unwrap_or_default() }
                { handle }
            </g>
        })
    };
    html! { <svg class="links" aria-hidden={(!controls.has_menus).then_some("true")}>{ for scene.links.iter().filter_map(link) }</svg> }
}

fn description(link: &Link) -> String {
    let state = match (link.state, link.cut_from) {
        ("cut" | "walled", Some(from)) => format!("cut for messages from {from}"),
        ("cut" | "walled", None) => "cut".to_owned(),
        ("bad", _) => "lossy or slow".to_owned(),
        _ => "healthy".to_owned(),
    };
    format!("Link between {} and {}, {state}", link.from, link.to)
}
