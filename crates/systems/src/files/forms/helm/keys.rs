//! Reports the values that are neither read nor known to be harmless.

use crate::files::forms::extract::Extract;
use crate::files::names::Names;
use crate::files::syntax::yaml::Item;

/// These change neither a server's settings nor its storage, in any chart.
const HARMLESS: Names = Names(
    "name nameOverride fullnameOverride namespaceOverride kubeVersion apiVersions clusterDomain global auth tls \
     ldap password *Password usePasswordFile* existingSecret* passwordUpdateJob rbac psp podSecurityPolicy \
     securityContext *SecurityContext automountServiceAccountToken volumePermissions labels *Labels annotations \
     *Annotations resources* *Probe service* *Ports port networkPolicy externalAccess hostAliases hostNetwork \
     hostIPC dnsPolicy dnsConfig enableServiceLinks shareProcessNamespace affinity podAntiAffinityPreset \
     nodeAffinityPreset nodeSelector tolerations topology* priorityClassName runtimeClassName schedulerName \
     terminationGracePeriodSeconds updateStrategy minReadySeconds podManagementPolicy revisionHistoryLimit pdb \
     persistentVolumeClaimRetentionPolicy metrics extraVolumes",
);
/// These are harmless while they are disabled.
const OPTIONAL_FEATURES: Names = Names(
    "diagnosticMode standby externalMaster autoscaling hpa vpa sysctl* tde hidden ingress \
     replicaSetConfigurationSettings provisioning startFromSnapshot disasterRecovery",
);
pub(super) const NOT_READ: &str = "This value was not read, and may change how the server runs.";

/// The value of an unquoted boolean of YAML 1.1, which Helm uses.
pub(super) fn boolean(item: Item) -> Option<bool> {
    match item.text() {
        _ if item.is_quoted() => None,
        "true" | "True" | "TRUE" | "yes" | "Yes" | "YES" | "y" | "Y" | "on" | "On" | "ON" => Some(true),
        "false" | "False" | "FALSE" | "no" | "No" | "NO" | "n" | "N" | "off" | "Off" | "OFF" => Some(false),
        _ => None,
    }
}

/// `known` has patterns of keys, and `key=value` for a key that is harmless only with that value.
pub(super) fn report_unknown(section: Item, known: &[Names], extract: &mut Extract) {
    if !section.is_empty() && section.members().next().is_none() {
        extract.gap(section.line, NOT_READ, None);
    }
    for (key, value) in section.members() {
        let pair = format!("{key}={}", value.text());
        let is_known = HARMLESS.matches(key) || known.iter().any(|names| names.matches(key) || names.contains(&pair));
        if !is_known && !is_unused(key, value) {
            extract.gap(value.line, NOT_READ, None);
        }
    }
}

fn is_unused(key: &str, value: Item) -> bool {
    if value.has("enabled") {
        // In another chart, an unknown switch may be the one that keeps the data.
        let is_optional = OPTIONAL_FEATURES.matches(key);
        return is_optional && boolean(value.get("enabled")) == Some(false);
    }
    value.text().is_empty()
        && value.items().next().is_none()
        && value.members().all(|(key, inner)| is_unused(key, inner))
}
