//! The replicas whose acks count, by name.

use serde::{Deserialize, Serialize};

use crate::notation::{ServerName, Value};
use crate::sim::ServerId;

/// The maximum number of named standbys.
const STANDBYS_LIMIT: usize = 8;

/// The replicas whose acks count where a write waits for a number of them. By default none is named, and all count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standbys {
    servers: [Option<ServerId>; STANDBYS_LIMIT],
    by_priority: bool,
}

impl Standbys {
    /// The named servers, in order.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.servers.iter().map_while(|server| *server)
    }

    /// The servers of which a write needs `count` acks, or `None` if any will do. With priorities they are the first
    /// `count` that are connected.
    pub(crate) fn chosen(&self, count: usize, is_connected: impl Fn(ServerId) -> bool) -> Option<Vec<ServerId>> {
        self.servers[0]?;
        Some(if self.by_priority {
            self.servers().filter(|server| is_connected(*server)).take(count).collect()
        } else {
            self.servers().collect()
        })
    }
}

impl From<Standbys> for Value {
    fn from(standbys: Standbys) -> Self {
        let names: Vec<String> = standbys.servers().map(|server| server.to_string()).collect();
        if names.is_empty() {
            return Self::Word("all");
        }
        let word = if standbys.by_priority { "first" } else { "any" };
        let text = format!("{{ {word} = [\"{}\"] }}", names.join("\", \""));
        Self::Table { text, label: format!("{word} of {}", names.join(", ")) }
    }
}

/// The replicas whose acks count.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Standbys"))]
enum Names {
    /// Every replica.
    All,
    /// Any of these.
    Any(Vec<ServerName>),
    /// The first of these that are connected.
    First(Vec<ServerName>),
}

/// The replicas whose acks count.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(try_from = "Names")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(with = "Names"))]
pub(super) struct StandbysForm(Standbys);

impl TryFrom<Names> for StandbysForm {
    type Error = String;

    fn try_from(names: Names) -> Result<Self, String> {
        let mut standbys = Standbys { by_priority: matches!(names, Names::First(_)), ..Standbys::default() };
        let (Names::Any(names) | Names::First(names)) = names else { return Ok(Self(standbys)) };
        let is_repeated = |place: usize| names[..place].iter().any(|name| name.0 == names[place].0);
        if !(1..=STANDBYS_LIMIT).contains(&names.len()) || (0..names.len()).any(is_repeated) {
            return Err(format!("expected 1 to {STANDBYS_LIMIT} servers, without duplicates"));
        }
        for (place, name) in standbys.servers.iter_mut().zip(names) {
            *place = Some(name.0);
        }
        Ok(Self(standbys))
    }
}

impl From<StandbysForm> for Standbys {
    fn from(form: StandbysForm) -> Self {
        form.0
    }
}
