//! A file of Docker Compose.

use super::container::Container;
use super::servers;
use super::unit::Unit;
use crate::files::file::File;
use crate::files::reading::FileError;
use crate::files::syntax::yaml::Item;

pub(super) fn units<'a>(file: &'a File<'a>, documents: &[Item], given: &[File]) -> Result<Vec<Unit<'a>>, FileError> {
    let services = documents.iter().flat_map(|document| document.get("services").members());
    let containers: Vec<Container> = services.map(|(name, service)| service_of(name, service, file, given)).collect();
    let mut units = Vec::new();
    servers::read(file, &containers, "the Compose file", &mut units);
    if units.is_empty() {
        return Err(
            file.error("this is a Compose file, but none of its services has the image of a system with a model; give the file that the server reads, or its live settings")
        );
    }
    Ok(units)
}

fn service_of<'n>(name: &'n str, service: Item<'n>, file: &File, given: &[File]) -> Container<'n> {
    let mut container = Container::new(name, service, ["entrypoint", "command"]);
    container.copies = service.any("deploy/replicas scale");
    let environment = service.get("environment");
    container
        .variables
        .extend(environment.members().map(|(name, value)| (value.line, name, value.exists().then(|| value.text()))));
    container.variables.extend(environment.items().map(|item| {
        item.text()
            .split_once('=')
            .map_or((item.line, item.text(), None), |(name, value)| (item.line, name, Some(value)))
    }));
    container.more_variables = service.any("env_file").map(|item| item.line);
    let others: Vec<&File> = given.iter().filter(|other| other.index != file.index).collect();
    if let Some(item) = service.any("build extends").filter(|_| others.is_empty()) {
        container.gaps.push((item.line, "This service is built or inherited, which may change any setting. Add the server's own file, or its live settings."));
    }
    for mount in service.get("volumes").items().chain(service.get("configs").items()) {
        let paths =
            [mount.text(), mount.get("source").text(), mount.get("target").text()].join(":").to_ascii_lowercase();
        let is_configuration =
            [".conf", ".cnf", ".properties", ".yml", ".yaml", "conf.d"].iter().any(|end| paths.contains(end));
        let is_given = others
            .iter()
            .any(|other| paths.contains(&other.base_name) || paths.contains("conf.d") || other.name == "pasted text");
        if is_configuration
            && !is_given
            && !["hba", "jaas", "log4j", "jmx", "krb5"].iter().any(|word| paths.contains(word))
        {
            container.gaps.push((mount.line, "This mounts a file that may change any setting. Give it too."));
        }
    }
    if let Some(item) = service.any("tmpfs").filter(|item| {
        item.items().chain([*item]).any(|path| path.text().contains("data") || path.text().contains("/var/lib"))
    }) {
        container
            .gaps
            .push((item.line, "Data in a tmpfs is lost whenever the container stops, which is not simulated."));
    }
    container
}
