//! Adapts the general settings to a protocol.

use replicarium_engine::replication::{Description, Layout};
use replicarium_engine::world::WorldSettings;

use super::{Section, Setting};
use crate::labels;
use crate::policy::relevance::applies;

/// Removes the settings that don't apply, and puts the rest into the protocol's words.
pub(super) fn adapt(sections: &mut Vec<Section>, settings: &WorldSettings) {
    let protocol = settings.policy.description();
    for section in sections.iter_mut() {
        section.title = match (section.title.as_str(), protocol.roles()) {
            ("Failover", Some(_)) if !settings.needs_coordinator() => "Elections".to_owned(),
            ("Reads and leases", None) => "Reads".to_owned(),
            ("Too few replicas", None) => "Unreachable servers".to_owned(),
            (title, _) => labels::reword(title, protocol),
        };
        section.settings.retain(|setting| applies(&setting.key, settings));
        // This safety rule belongs with the protocol's own, which come last.
        if let Some(place) = section.settings.iter().position(|setting| setting.key == "policy.commit_before_change") {
            section.settings[place..].rotate_left(1);
        }
        // A protocol's own settings are in its words already, and a file's label is its name.
        let is_general =
            |setting: &&mut Setting| !["protocol.", "files["].iter().any(|own| setting.key.starts_with(own));
        for setting in section.settings.iter_mut().filter(is_general) {
            setting.label = labels::reword(&setting.label, protocol);
            setting.help = labels::reword(&setting.help, protocol);
            if setting.key.ends_with(".read_from") {
                adapt_read_from(setting, protocol);
            }
        }
    }
    sections.retain(|section| !section.settings.is_empty());
}

/// Scenarios write the default target of reads as `primary`, whatever the protocol.
fn adapt_read_from(setting: &mut Setting, protocol: Description) {
    let default = match protocol.roles() {
        Some(_) if protocol.layout() == Layout::Line => {
            "The tail has every acknowledged write. Another server may be closer.".clone_into(&mut setting.help);
            "tail"
        }
        Some(roles) => roles.leader,
        None => {
            "The server that the client asks first. It collects the replies of the others."
                .clone_into(&mut setting.help);
            "default"
        }
    };
    if let Some(choice) = setting.choices.first_mut() {
        default.clone_into(&mut choice.label);
    }
}
