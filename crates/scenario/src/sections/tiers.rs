//! `cluster.tiers`, and the servers that the files may use or start on.

use std::collections::BTreeMap;

use replicarium_engine::sim::ServerId;
use replicarium_engine::text::counted;
use replicarium_engine::world::{ADJUSTABLE_FILES_LIMIT, Placement, Tier, Tiers, WorldSettings};

use super::cluster::{ClusterForm, FileForm, server_list};
use crate::error::Problem;
use crate::limits::at_most;

const TIERS_LIMIT: usize = 100;
const NAME_LIMIT_CHARACTERS: usize = 24;

pub(crate) fn tiers(cluster: &ClusterForm, files: &[FileForm], server_count: usize) -> Result<Tiers, Problem> {
    at_most("cluster.tiers", cluster.tiers.len(), TIERS_LIMIT)?;
    let mut tiers = Tiers::default();
    for (name, servers) in &cluster.tiers {
        let field = format!("cluster.tiers.{name}");
        let is_allowed = |letter: char| letter.is_alphanumeric() || matches!(letter, '-' | '_');
        if !(1..=NAME_LIMIT_CHARACTERS).contains(&name.chars().count()) || !name.chars().all(is_allowed) {
            let message = format!("expected names of 1 to {NAME_LIMIT_CHARACTERS} letters, digits, - or _");
            return Err(Problem::new("cluster.tiers", message));
        }
        let servers = server_list(&field, servers, server_count)?;
        for server in &servers {
            if let Some(other) = tiers.server_tier(*server) {
                let message = format!("{server} is already in the tier {}; a server has one tier", tiers.name(other));
                return Err(Problem::new(field, message));
            }
        }
        tiers.all.push(Tier { name: name.clone(), servers });
    }
    if let Some(name) = &cluster.file_tier {
        let tier = tiers.find(name).map_err(|error| Problem::new("cluster.file_tier", error.to_string()))?;
        tiers.file_default = Some(tier);
    }
    for (number, file) in (1..).zip(files) {
        let Some(name) = &file.tier else { continue };
        let tier =
            tiers.find(name).map_err(|error| Problem::new(format!("files[{number}].tier"), error.to_string()))?;
        tiers.files.insert(file.name.clone(), tier);
    }
    Ok(tiers)
}

/// The servers on which the files that name any start.
pub(crate) fn first_servers(
    files: &[FileForm],
    settings: &WorldSettings,
) -> Result<BTreeMap<String, Vec<ServerId>>, Problem> {
    let mut first_servers = BTreeMap::new();
    for (number, file) in (1..).zip(files) {
        let Some(names) = &file.servers else { continue };
        let field = format!("files[{number}].servers");
        let servers = server_list(&field, names, settings.servers.len())?;
        if !settings.can_adjust_copies(&file.name) {
            return Err(Problem::new(field, "a protocol without a leader chooses its servers; give the file a tier"));
        }
        let tier = settings.tiers.file_tier(&file.name);
        for server in &servers {
            settings.tiers.check_admits(tier, *server).map_err(|error| Problem::new(&field, error.to_string()))?;
        }
        let has_room = match file.placement().fixed() {
            Placement::Ring { factor } => usize::from(factor) >= servers.len(),
            placement => placement == Placement::EveryServer,
        };
        if !has_room {
            let message = format!("expected a number of at least {}, since servers names that many", servers.len());
            return Err(Problem::new(format!("files[{number}].copies"), message));
        }
        first_servers.insert(file.name.clone(), servers);
    }
    Ok(first_servers)
}

/// Checks that each tier with files is large enough to acknowledge a write, and that the workloads fit into theirs.
pub(crate) fn check_sizes(settings: &WorldSettings) -> Result<(), Problem> {
    let tiers = &settings.tiers;
    let named = tiers.files.iter().map(|(file, tier)| (settings.protocols.get(file), *tier));
    for (protocol, tier) in named.chain(tiers.file_default.map(|tier| (None, tier))) {
        let replicas = protocol.unwrap_or(&settings.policy.files).replicas_needed(&settings.policy);
        if tiers.servers(tier).len() <= replicas {
            let acks = counted(replicas as u64, "replica");
            let message = format!("expected at least {} servers, because a write waits for {acks}", replicas + 1);
            return Err(Problem::new(format!("cluster.tiers.{}", tiers.name(tier)), message));
        }
    }
    let is_adjustable = tiers.file_default.is_some() && settings.can_adjust_copies("");
    let room = ADJUSTABLE_FILES_LIMIT.saturating_sub(tiers.files.len());
    for (number, client) in (1..).zip(&settings.clients) {
        if is_adjustable && client.workload.is_some_and(|workload| workload.files as usize > room) {
            let message =
                format!("expected at most {room}, because each file in a tier has a replica group of its own");
            return Err(Problem::new(format!("clients[{number}].workload.files"), message));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::TierId;
    use replicarium_engine::world::{Command, FirstCopies};

    use super::*;
    use crate::{Scenario, command_from_text, command_text};

    const CLUSTER: &str = r#"
        [cluster]
        servers = 4
        names = ["db-1", "db-2", "app-1", "app-2"]
        tiers = { db = ["db-1", "db-2"], app = ["app-1", "app-2"] }
    "#;

    fn parse(fields: &str, cluster_fields: &str) -> Result<Scenario, String> {
        let text = format!("version = 2\n{fields}\n{CLUSTER}\n{cluster_fields}");
        Scenario::parse("tiers.toml", &text).map_err(|error| format!("{}: {}", error.field, error.message))
    }

    #[test]
    fn a_file_with_named_servers_has_a_copy_on_each() {
        let scenario = parse("files = [{ name = 'a', text = '', servers = ['db-2', 'db-1'] }]", "file_tier = 'db'");
        let Scenario { settings, files, .. } = scenario.unwrap();
        assert_eq!(settings.first_servers["a"], [ServerId(2), ServerId(1)]);
        assert_eq!(files[0].2, Placement::Adjustable(FirstCopies::Count(2)));
        assert_eq!(settings.tiers.file_tier("any other file"), Some(TierId(1)));
    }

    #[test]
    fn each_mistake_is_reported_at_its_field() {
        for (fields, expected) in [
            (
                "files = [{ name = 'a', text = '', tier = 'data' }]",
                "files[1].tier: there is no tier named \"data\"; the cluster has app and db",
            ),
            (
                "files = [{ name = 'a', text = '', tier = 'db', servers = ['app-1'] }]",
                "files[1].servers: app-1 is not in the tier db",
            ),
            (
                "files = [{ name = 'a', text = '', tier = 'db', copies = 'one server S3' }]",
                "files[1]: app-1 is not in the tier db",
            ),
            ("files = [{ name = 'a', text = '', servers = ['S1', 'S1'] }]", "files[1].servers: db-1 is listed twice"),
            (
                "files = [{ name = 'a', text = '', servers = ['S1', 'S2'], copies = 1 }]",
                "files[1].copies: expected a number of at least 2",
            ),
            ("files = [{ name = 'a', text = '', copies = ['S1', 'S2'] }]", "files[1].copies: copies takes a number"),
            (
                "files = [{ name = 'a', text = '', servers = ['S1'], protocol = 'quorum' }]",
                "files[1].servers: a protocol without a leader",
            ),
            (
                "files = [{ name = 'a', text = '', tier = 'db' }]\nprotocol = { acks = 2 }",
                "cluster.tiers.db: expected at least 3 servers",
            ),
            (
                "services = [{ name = 'web', tier = 'app', instances = 3 }]",
                "services[1].instances: 3 instances need 3 servers, and the tier app has 2",
            ),
            (
                "services = [{ name = 'web', tier = 'app', servers = ['S1'] }]",
                "services[1].servers: db-1 is not in the tier app",
            ),
            ("services = [{ name = 'web', tier = 'web' }]", "services[1].tier: there is no tier"),
            ("at = [{ time = '1 s', add_server = { tier = 'web' } }]", "at[1].add_server.tier: there is no tier"),
            (
                "at = [{ time = '1 s', add_service = { service = 'web', tier = 'web' } }]",
                "at[1].add_service.tier: there is no tier",
            ),
        ] {
            let error = parse(fields, "").unwrap_err();
            assert!(error.starts_with(expected), "{fields}: {error}");
        }
        let overlap = parse("", "").unwrap().set("cluster.tiers.web", "['S1']").unwrap_err();
        assert!(overlap.message.starts_with("db-1 is already in the tier db"), "{overlap}");
    }

    #[test]
    fn commands_with_a_tier_are_written_as_they_are_read() {
        for text in [
            "add_server = { tier = \"db\" }",
            "add_server = { tier = \"db\", zone = \"B\" }",
            "set_service = { service = \"web\", tier = \"app\" }",
            "set_service = { service = \"web\", tier = \"\" }",
        ] {
            let command = command_from_text(text, 1).unwrap();
            assert!(!matches!(command, Command::AddServer { .. }));
            assert_eq!(command_text(&command).as_deref(), Some(text));
        }
    }
}
