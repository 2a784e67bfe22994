//! What writes the servers' own files. A change must be made there.

use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Manager {
    Compose,
    Helm,
    Manifest,
    /// Bitnami's images skip their set-up if they are given a command.
    Variables,
    CommandLine,
    CloudNativePg,
    Zalando,
    Strimzi,
}

impl Manager {
    const ALL: [Self; 8] = [
        Self::Compose,
        Self::Helm,
        Self::Manifest,
        Self::Variables,
        Self::CommandLine,
        Self::CloudNativePg,
        Self::Zalando,
        Self::Strimzi,
    ];

    /// Its name in sentences, and in the public interface (`Reading::manager`).
    pub const fn name(self) -> &'static str {
        match self {
            Self::Compose => "the Compose file",
            Self::Helm => "the Helm values",
            Self::Manifest => "the manifest",
            Self::Variables => "the containers' variables",
            Self::CommandLine => "the server's command line",
            Self::CloudNativePg => "CloudNativePG's Cluster resource",
            Self::Zalando => "the postgresql resource",
            Self::Strimzi => "Strimzi's KafkaTopic or Kafka resource",
        }
    }

    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|manager| manager.name() == name)
    }

    /// Whether it is the resource of a Kubernetes operator. The others pass options to a server when it starts.
    pub fn is_operator(self) -> bool {
        matches!(self, Self::CloudNativePg | Self::Zalando | Self::Strimzi)
    }
}

impl fmt::Display for Manager {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}
