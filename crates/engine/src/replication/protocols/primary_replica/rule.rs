//! Changing the settings of a running cluster.

use serde::{Deserialize, Serialize};

use super::remedy::SettingRemedy;
use super::settings::{Settings, WhenShort};
use crate::replication::offered::Offered;
use crate::replication::settings::{Rule, is_number, is_time, time};
use crate::replication::{AckWhen, Acks};

/// A new value for one setting. The resend interval and the apply time are fixed when a server starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SettingChange {
    /// How many replicas must acknowledge.
    Acks(Acks),
    /// What their acknowledgement means.
    AckWhen(AckWhen),
    /// How many updates may be in flight at once.
    Window(usize),
    /// With fewer in-sync servers than this writes are refused.
    MinInSync(usize),
    /// What happens when acks don't come.
    WhenShort(WhenShort),
    /// Whether messages from earlier primaries are rejected.
    Fencing(bool),
}

impl Rule<Settings> for SettingChange {
    /// The log stays long enough to truncate what the largest window so far has let through.
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::Acks(acks) => settings.acks = acks,
            Self::AckWhen(when) => settings.ack_when = when,
            Self::Window(window) => {
                settings.log_limit = settings.log_limit.max(settings.window.saturating_mul(2));
                settings.window = window;
            }
            Self::MinInSync(servers) => settings.min_in_sync = servers,
            Self::WhenShort(when) => settings.when_short = when,
            Self::Fencing(fencing) => settings.fencing = fencing,
        }
    }

    fn holds(self, settings: &Settings) -> bool {
        match self {
            Self::Acks(acks) => settings.acks == acks,
            Self::AckWhen(when) => settings.ack_when == when,
            Self::Window(window) => settings.window == window,
            Self::MinInSync(servers) => settings.min_in_sync == servers,
            Self::WhenShort(when) => settings.when_short == when,
            Self::Fencing(fencing) => settings.fencing == fencing,
        }
    }

    fn is_possible(self) -> bool {
        match self {
            Self::Window(number) | Self::MinInSync(number) | Self::Acks(Acks::Count(number)) => is_number(number),
            Self::WhenShort(WhenShort::TimeOut { after } | WhenShort::GoAsync { after }) => is_time(after),
            Self::Acks(Acks::None | Acks::All)
            | Self::AckWhen(_)
            | Self::WhenShort(WhenShort::Wait)
            | Self::Fencing(_) => true,
        }
    }

    fn changes_promises(self) -> bool {
        match self {
            Self::Acks(_) | Self::AckWhen(_) | Self::WhenShort(_) | Self::Fencing(_) => true,
            Self::Window(_) | Self::MinInSync(_) => false,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Acks(_) => "acks",
            Self::AckWhen(_) => "ack_when",
            Self::Window(_) => "window",
            Self::MinInSync(_) => "min_in_sync",
            Self::WhenShort(_) => "when_short",
            Self::Fencing(_) => "fencing",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::Acks(Acks::None) => "acks to none".to_owned(),
            Self::Acks(Acks::Count(count)) => format!("acks to {count}"),
            Self::Acks(Acks::All) => "acks to all".to_owned(),
            Self::AckWhen(when) => {
                let when = match when {
                    AckWhen::Received => "received",
                    AckWhen::InMemory => "in memory",
                    AckWhen::OnDisk => "on disk",
                    AckWhen::Applied => "applied",
                };
                format!("an ack to mean \"{when}\"")
            }
            Self::Window(1) => "the window to 1 update".to_owned(),
            Self::Window(window) => format!("the window to {window} updates"),
            Self::MinInSync(1) => "the minimum number of in-sync servers to 1".to_owned(),
            Self::MinInSync(servers) => format!("the minimum number of in-sync servers to {servers}"),
            Self::WhenShort(WhenShort::Wait) => "the rule for missing acks to \"wait\"".to_owned(),
            Self::WhenShort(WhenShort::TimeOut { after }) => {
                format!("the rule for missing acks to \"give up after {}\"", time(after))
            }
            Self::WhenShort(WhenShort::GoAsync { after }) => {
                format!("the rule for missing acks to \"go async after {}\"", time(after))
            }
            Self::Fencing(is_on) => format!("fencing to {}", if is_on { "on" } else { "off" }),
        }
    }
}

impl crate::replication::Settings for Settings {
    type Change = SettingChange;
    type Remedy = SettingRemedy;

    const OFFERED: &'static [Offered] = super::offered::OFFERED;

    fn change(&self, name: &str) -> Option<SettingChange> {
        match name {
            "acks" => Some(SettingChange::Acks(self.acks)),
            "ack_when" => Some(SettingChange::AckWhen(self.ack_when)),
            "window" => Some(SettingChange::Window(self.window)),
            "min_in_sync" => Some(SettingChange::MinInSync(self.min_in_sync)),
            "when_short" => Some(SettingChange::WhenShort(self.when_short)),
            "fencing" => Some(SettingChange::Fencing(self.fencing)),
            _ => None,
        }
    }

    fn weaker(self, other: Self) -> Self {
        let strength = |acks: Acks| match acks {
            Acks::None => 0,
            Acks::Count(count) => count,
            Acks::All => usize::MAX,
        };
        Self {
            fencing: self.fencing && other.fencing,
            when_short: if other.when_short == WhenShort::Wait { self.when_short } else { other.when_short },
            acks: if strength(other.acks) < strength(self.acks) { other.acks } else { self.acks },
            ack_when: self.ack_when.min(other.ack_when),
            min_in_sync: self.min_in_sync.min(other.min_in_sync),
            ..self
        }
    }

    fn remedies(self, server_count: usize) -> Vec<SettingRemedy> {
        SettingRemedy::candidates(&self, server_count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shrinking_the_window_keeps_the_log_long_enough_for_the_old_window() {
        let mut settings = Settings { window: 100, ..Settings::default() };
        SettingChange::Window(1).apply(&mut settings);
        assert_eq!((settings.window, settings.log_limit), (1, 200));
    }
}
