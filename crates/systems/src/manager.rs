//! What writes the servers' own files, in the words of `Reading::manager`. A change must be made there.

pub(crate) const COMPOSE: &str = "the Compose file";
pub(crate) const HELM: &str = "the Helm values";
pub(crate) const MANIFEST: &str = "the manifest";
/// Bitnami's images skip their set-up if they are given a command.
pub(crate) const VARIABLES: &str = "the containers' variables";
pub(crate) const COMMAND_LINE: &str = "the server's command line";
pub(crate) const CLOUD_NATIVE: &str = "CloudNativePG's Cluster resource";
pub(crate) const ZALANDO: &str = "the postgresql resource";
pub(crate) const STRIMZI: &str = "Strimzi's KafkaTopic or Kafka resource";
