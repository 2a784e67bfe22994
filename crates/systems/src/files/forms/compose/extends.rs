//! Services that inherit from others.
//!
//! A database service that extends one in another file is not read. If such a service has no image of its own, it
//! counts as a database when its name or its base suggests one, as `db` and `standby` do, but not `db-migrate`.

use super::NOT_MERGED;
use crate::files::forms::container::{Container, REPLICA_WORDS, name_stem};
use crate::files::forms::extract::Extract;
use crate::files::forms::merge::Merger;
use crate::files::syntax::yaml::{Item, Member, Node};

const DEPTH_LIMIT: usize = 10;
/// Each copies its base, which the limits on YAML don't count.
const EXTENDING_SERVICES_LIMIT: usize = 100;
const SERVER_WORDS: &[&str] =
    &["db", "database", "pg", "sql", "primary", "master", "arb", "sentinel", "broker", "node"];
/// A service such as `db-migrate` is a client of the database.
const CLIENT_WORDS: &[&str] = &["migrat", "seeder", "exporter", "admin"];

/// Applies `extends` within one document. A service keeps that key if its base is elsewhere.
pub(super) fn resolve(document: &Node, merger: &mut Merger) -> Node {
    let Node::Mapping(sections) = document else { return document.clone() };
    let mut sections = sections.to_vec();
    if let Some(section) = sections.iter_mut().find(|section| &*section.key == "services")
        && let Node::Mapping(services) = &section.value
    {
        let mut resolved = services.to_vec();
        let extending = resolved.iter_mut().filter(|service| Item::root(&service.value).has("extends"));
        for service in extending.take(EXTENDING_SERVICES_LIMIT) {
            service.value = inherit(service, services, 0, merger);
        }
        section.value = Node::Mapping(resolved.into());
    }
    Node::Mapping(sections.into())
}

fn base_name(extends: Item<'_>) -> &str {
    extends.find("service").unwrap_or(extends).text()
}

fn inherit(service: &Member, services: &[Member], depth: usize, merger: &mut Merger) -> Node {
    let extends = Item::root(&service.value).get("extends");
    if extends.exists()
        && !extends.has("file")
        && depth < DEPTH_LIMIT
        && let Node::Mapping(members) = &service.value
        && let Some(base) = services.iter().find(|base| &*base.key == base_name(extends))
    {
        let base = without_tags(&inherit(base, services, depth + 1, merger));
        let own = members.iter().filter(|member| &*member.key != "extends").cloned().collect();
        return merger.merge(&base, &Node::Mapping(own), &["services", &service.key]);
    }
    service.value.clone()
}

/// `!reset` and `!override` hold only for the service that has them.
fn without_tags(node: &Node) -> Node {
    match node {
        Node::Override(value) => without_tags(value),
        Node::Mapping(members) => {
            let kept = members.iter().filter(|member| !matches!(member.value, Node::Reset));
            Node::Mapping(kept.map(|member| Member { value: without_tags(&member.value), ..member.clone() }).collect())
        }
        _ => node.clone(),
    }
}

/// Reports the services that still have `extends`, and that may be servers of the extract's system.
pub(super) fn report_unresolved(services: Item, containers: &[Container], extract: &mut Extract) {
    let system = extract.system;
    let words = [SERVER_WORDS, REPLICA_WORDS, &[name_stem(system)]].concat();
    for ((_, service), container) in services.members().zip(containers) {
        let Some(extends) = service.find("extends") else { continue };
        let base = base_name(extends);
        let is_client = CLIENT_WORDS.iter().any(|word| container.name.contains(word));
        let own_name = if is_client { "" } else { container.name };
        let names = [own_name, base, extends.get("file").text()].join(" ").to_ascii_lowercase();
        let may_be_server = !extends.has("file")
            || words.iter().any(|word| names.contains(word))
            || containers.iter().any(|other| other.name == base && other.system() == Some(system));
        if container.system() == Some(system) || (container.image.is_missing() && may_be_server) {
            extract.gap(extends.line, NOT_MERGED, None);
        } else if container.image.is_missing() {
            extract.warn(
                extends.line,
                "This service inherits from another file, and is assumed not to be a database server.",
            );
        }
    }
}
