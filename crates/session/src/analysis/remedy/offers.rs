//! The values of a protocol's settings that are tried as remedies, beyond those that the protocol itself recommends.

use replicarium_engine::replication::offered::{Choice, Offered};
use replicarium_engine::replication::{DataType, Keeps, Policy, Price, ProtocolKind};
use replicarium_scenario::with_setting;

/// Another value for one of the settings that a protocol offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SettingValue {
    protocol: ProtocolKind,
    setting: &'static Offered,
    /// The value in scenario syntax, and its human-readable label.
    value: (&'static str, &'static str),
    weakens: bool,
    is_default: bool,
}

impl SettingValue {
    /// Other values for every setting of the files' protocol: all of a short list, or the neighbours and ends of a
    /// range. The data type changes only to `edited_as`, which comes first.
    pub(super) fn all(
        policy: &Policy,
        copies: Option<usize>,
        servers: usize,
        edited_as: Option<DataType>,
    ) -> Vec<Self> {
        let protocol = policy.files;
        let recommended: Vec<Policy> = policy
            .remedies(servers, false)
            .into_iter()
            .map(|remedy| changed(policy, |policy| remedy.apply(policy)))
            .collect();
        let mut found = Vec::new();
        for setting in protocol.offered() {
            for value in values_to_try(policy, setting) {
                let Some(tried) = with_setting(policy, protocol, setting.name, value.0) else { continue };
                let undoing = tried.remedies(servers, false).into_iter().find(|remedy| {
                    remedy.name() == setting.name && changed(&tried, |tried| remedy.apply(tried)) == *policy
                });
                let keeps_nothing = |policy: &Policy| policy.promises().keeps == Keeps::Nothing;
                let is_reckless = (keeps_nothing(&tried) && !keeps_nothing(policy))
                    || undoing.is_some_and(|remedy| remedy.price() == Price::NextToNothing);
                let data_type = |policy: &Policy| protocol.description(policy).data_type();
                let is_merged = data_type(policy).is_none() && edited_as.is_some() && data_type(&tried) == edited_as;
                let fits = (is_merged || data_type(&tried) == data_type(policy))
                    && protocol.conflict(&tried, copies, servers).is_none()
                    && protocol.replicas_needed(&tried) < copies.unwrap_or(servers);
                if tried != *policy && !recommended.contains(&tried) && fits && !is_reckless {
                    let weakens =
                        undoing.is_some() || tried.weaker(*policy) == tried && policy.weaker(tried) != *policy;
                    let is_default =
                        protocol.value(&tried, setting.name) == protocol.value(&Policy::default(), setting.name);
                    found.insert(
                        if is_merged { 0 } else { found.len() },
                        Self { protocol, setting, value, weakens, is_default },
                    );
                }
            }
        }
        found
    }

    /// The setting's name in a scenario.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.setting.name
    }

    /// Whether the protocol then promises less.
    #[must_use]
    pub const fn weakens(self) -> bool {
        self.weakens
    }

    pub(super) const fn is_default(self) -> bool {
        self.is_default
    }

    pub(super) fn describe(self) -> String {
        format!("set \"{}\" to {}", self.setting.label, self.value.1)
    }

    pub(super) fn apply(self, policy: &mut Policy) {
        *policy = with_setting(policy, self.protocol, self.setting.name, self.value.0).unwrap_or(*policy);
    }
}

fn changed(policy: &Policy, change: impl FnOnce(&mut Policy)) -> Policy {
    let mut policy = *policy;
    change(&mut policy);
    policy
}

/// The smaller changes come first.
fn values_to_try(policy: &Policy, setting: &Offered) -> Vec<(&'static str, &'static str)> {
    let Choice::Ordered(values) = setting.choice else { return setting.choice.values().to_vec() };
    let is_current = |value: &(&str, &str)| with_setting(policy, policy.files, setting.name, value.0) == Some(*policy);
    let middle = values.iter().position(is_current).unwrap_or(values.len() / 2);
    let last = values.len().saturating_sub(1);
    let default = Policy::default();
    let is_default =
        |value: &(&str, &str)| with_setting(&default, policy.files, setting.name, value.0) == Some(default);
    let usual = values.iter().position(is_default).unwrap_or(middle);
    let mut indices = Vec::new();
    for index in [middle, middle + 1, middle.saturating_sub(1), last, 0, usual] {
        if !indices.contains(&index) {
            indices.push(index);
        }
    }
    indices.into_iter().filter_map(|index| values.get(index).copied()).collect()
}
