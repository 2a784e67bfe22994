//! The roles of a service's instances.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::View;
use replicarium_session::Session;
use replicarium_stage::scene::duty_word;
pub(crate) use replicarium_stage::scene::is_service as serves_only;

use crate::design;

/// The first service of a cluster that runs services and stores no file.
pub(crate) fn only(view: &View) -> Option<String> {
    if serves_only(view) { view.services.first().map(|service| service.name.clone()) } else { None }
}

/// The service whose call takes the place of a write. The user's own cluster may still get files.
pub(crate) fn in_place_of_files(session: &Session, view: &View) -> Option<String> {
    only(view).filter(|_| !design::is_own(session))
}

/// Each service that a server runs, and what it does for it.
pub(crate) fn duties(server: ServerId, view: &View) -> impl Iterator<Item = (&str, String)> {
    view.services.iter().filter_map(move |service| {
        let instance = service.instances.iter().find(|instance| instance.server == server)?;
        Some((service.name.as_str(), duty_word(instance.duty).to_owned()))
    })
}
