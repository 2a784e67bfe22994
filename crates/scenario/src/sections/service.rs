//! The section `[[services]]`, and the commands that add and change a service.

use core::fmt;

use replicarium_engine::notation::{Duration, ServerName, Whole};
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{CALLS_PER_SECOND_LIMIT, Command, QUEUE_LIMIT, ServiceOption, ServiceSettings};
use serde::Deserialize;
use serde::de::{Deserializer, Error, Unexpected, Visitor};

use crate::syntax::keywords::{ReadTargetWord, ServiceModeWord};

/// The word for a capacity without a limit.
pub(crate) const UNLIMITED: &str = "unlimited";

type InstanceCount = Whole<u8, 1, 255>;
type CallRate = Whole<u32, 0, { CALLS_PER_SECOND_LIMIT as i64 }>;
type QueueLength = Whole<u16, 0, { QUEUE_LIMIT as i64 }>;

/// Declares a table that has a service's options after its own fields. Serde can't flatten a strict table.
macro_rules! with_options {
    ($(#[$meta:meta])* $form:ident as $schema:literal { $($fields:tt)* }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, Deserialize)]
        #[serde(deny_unknown_fields, expecting = "a table")]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = $schema))]
        pub(crate) struct $form {
            $($fields)*
            /// Which instances serve: "active-standby" (the default) for the primary only, "active-active" for all.
            mode: Option<ServiceModeWord>,
            /// The file that each call reads and returns, or "" for none (the default).
            reads: Option<String>,
            /// Which copy of that file it reads: "primary" (the default), "nearest" or "any".
            read_from: Option<ReadTargetWord>,
            /// The calls per second that one instance can serve, or "unlimited" (the default).
            capacity: Option<CapacityForm>,
            /// How many calls can wait at an instance. Defaults to 20.
            queue: Option<QueueLength>,
            /// The tier to which its instances are kept, or "" for any server (the default).
            tier: Option<String>,
            /// The servers of its load balancer. The first holds the address, and the others stand by. By default there are
            /// none, and the visitors' router, which never fails, spreads the calls.
            balancer: Option<Vec<ServerName>>,
            /// How long the load balancer waits for a silent holder of the address, or a silent instance. Defaults to the
            /// time that the coordinator takes to suspect a server.
            balancer_time_out: Option<Duration>,
        }

        impl $form {
            fn options(&self) -> Vec<ServiceOption> {
                let options = [
                    self.mode.map(|mode| ServiceOption::Mode(mode.0)),
                    self.reads.clone().map(|file| ServiceOption::Reads(Some(file).filter(|file| !file.is_empty()))),
                    self.read_from.map(|target| ServiceOption::ReadFrom(target.0)),
                    self.capacity.map(|capacity| ServiceOption::Capacity(capacity.0)),
                    self.queue.map(|length| ServiceOption::Queue(length.0)),
                    self.tier.clone().map(|tier| ServiceOption::Tier(Some(tier).filter(|tier| !tier.is_empty()))),
                    self.balancer.as_deref().map(|servers| ServiceOption::Balancer(ids(servers))),
                    self.balancer_time_out.map(|time| ServiceOption::BalancerTimeout(time.0)),
                ];
                options.into_iter().flatten().collect()
            }
        }
    };
}

with_options! {
    /// A redundant service. Its instances keep no data, so any of them can replace another.
    ServiceForm as "Service" {
        /// The name that clients use to call the service.
        pub name: String,
        /// How many instances the cluster places, moves and replaces. Defaults to 1, unless `servers` is given.
        instances: Option<InstanceCount>,
        /// The servers of its first instances. Without `instances`, it stays on exactly these servers.
        servers: Option<Vec<ServerName>>,
        /// A steady stream of calls, per second. By default there is none.
        traffic: Option<CallRate>,
    }
}

with_options! {
    /// A new service.
    AddServiceForm as "AddService" {
        /// The name that clients use to call the service.
        service: String,
        /// How many instances it has. Defaults to one for each entry of `servers`, or else to 1.
        instances: Option<InstanceCount>,
        /// The servers of its first instances. The cluster chooses the others.
        #[serde(default)]
        servers: Vec<ServerName>,
    }
}

with_options! {
    /// New options for a service. The others stay as they are.
    SetServiceForm as "SetService" {
        /// The name of the service.
        service: String,
    }
}

/// A new number of instances.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SetInstances"))]
pub(crate) struct SetInstancesForm {
    /// The name of the service.
    service: String,
    /// The new number.
    instances: InstanceCount,
    /// The server that gains an instance, or that loses the one it has. By default the cluster chooses.
    server: Option<ServerName>,
}

/// A steady stream of calls.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Traffic"))]
pub(crate) struct TrafficForm {
    /// The name of the service.
    service: String,
    /// The calls per second. With 0 the stream stops.
    rate: CallRate,
}

/// An entry of `[[services]]`.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct DeclaredService {
    /// Its name.
    pub name: String,
    /// The number of its instances. Without one, it has an instance on each of its `servers` from the start.
    pub instances: Option<u8>,
    /// The servers that it names.
    pub servers: Option<Vec<ServerId>>,
    /// The options that it states.
    pub options: Vec<ServiceOption>,
    /// Its traffic.
    pub calls_per_second: Option<u32>,
}

impl DeclaredService {
    /// The commands that set it up.
    pub(crate) fn commands(&self) -> Vec<Command> {
        let service = || self.name.clone();
        let mut options = self.options.clone();
        let setup = if self.instances.is_none() && self.servers.is_some() {
            options.retain(|option| !matches!(option, ServiceOption::Mode(_)));
            (!options.is_empty()).then(|| Command::SetService { service: service(), options })
        } else {
            let instances = self.instances.unwrap_or(1);
            let servers = self.servers.clone().unwrap_or_default();
            Some(Command::AddService { service: service(), instances, servers, options })
        };
        let traffic =
            self.calls_per_second.map(|calls_per_second| Command::SetTraffic { service: service(), calls_per_second });
        setup.into_iter().chain(traffic).collect()
    }
}

fn ids(servers: &[ServerName]) -> Vec<ServerId> {
    servers.iter().map(|server| server.0).collect()
}

impl ServiceForm {
    /// The service, if it stays on the servers that are listed. Such a one exists from the beginning.
    pub fn settings(&self) -> Option<ServiceSettings> {
        let servers = ids(self.servers.as_ref().filter(|_| self.instances.is_none())?);
        Some(ServiceSettings { name: self.name.clone(), protocol: self.mode.unwrap_or_default().0, servers })
    }

    pub fn declared(&self) -> DeclaredService {
        DeclaredService {
            name: self.name.clone(),
            instances: self.instances.map(|count| count.0),
            servers: self.servers.as_deref().map(ids),
            options: self.options(),
            calls_per_second: self.traffic.map(|rate| rate.0),
        }
    }
}

impl AddServiceForm {
    pub fn command(&self) -> Command {
        let named = u8::try_from(self.servers.len().max(1)).unwrap_or(u8::MAX);
        Command::AddService {
            service: self.service.clone(),
            instances: self.instances.map_or(named, |count| count.0),
            servers: ids(&self.servers),
            options: self.options(),
        }
    }
}

impl SetServiceForm {
    pub fn command(&self) -> Command {
        Command::SetService { service: self.service.clone(), options: self.options() }
    }
}

impl SetInstancesForm {
    pub fn command(&self) -> Command {
        let server = self.server.map(|server| server.0);
        Command::SetInstances { service: self.service.clone(), instances: self.instances.0, server }
    }
}

impl TrafficForm {
    pub fn command(&self) -> Command {
        Command::SetTraffic { service: self.service.clone(), calls_per_second: self.rate.0 }
    }
}

/// Calls per second, or `None` for no limit.
#[derive(Clone, Copy, Debug)]
struct CapacityForm(Option<u32>);

impl<'de> Deserialize<'de> for CapacityForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Capacity;

        impl Visitor<'_> for Capacity {
            type Value = CapacityForm;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(formatter, "\"{UNLIMITED}\" or a whole number from 1 to {CALLS_PER_SECOND_LIMIT}")
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<CapacityForm, E> {
                let unlimited = (text == UNLIMITED).then_some(CapacityForm(None));
                unlimited.ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
            }

            fn visit_i64<E: Error>(self, number: i64) -> Result<CapacityForm, E> {
                let rate = u32::try_from(number).ok().filter(|rate| (1..=CALLS_PER_SECOND_LIMIT).contains(rate));
                let capacity = rate.map(|rate| CapacityForm(Some(rate)));
                capacity.ok_or_else(|| E::invalid_value(Unexpected::Signed(number), &self))
            }
        }

        deserializer.deserialize_any(Capacity)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for CapacityForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "ServiceCapacity".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "anyOf": [{ "type": "integer", "minimum": 1, "maximum": CALLS_PER_SECOND_LIMIT }, { "const": UNLIMITED }],
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::{Scenario, command_from_text, command_text};

    #[test]
    fn a_balancer_is_written_as_it_is_read() {
        for fields in ["balancer = [\"S2\", \"S1\"], balancer_time_out = \"3 s\"", "balancer = []"] {
            let text = format!("set_service = {{ service = \"web\", {fields} }}");
            assert_eq!(command_text(&command_from_text(&text, 1).unwrap()), Some(text));
        }
    }

    #[test]
    fn a_wrong_balancer_is_reported_at_its_field() {
        let change = |fields: &str| {
            format!(
                "services = [{{ name = 'web' }}]\nat = [{{ time = '1 s', set_service = {{ service = 'web', {fields} }} }}]"
            )
        };
        for (text, field) in [
            ("services = [{ name = 'web', balancer = ['S4'] }]".to_owned(), "services[1].balancer"),
            ("services = [{ name = 'web', balancer = ['S1', 'S1'] }]".to_owned(), "services[1].balancer"),
            ("services = [{ name = 'web', balancer_time_out = '1 ms' }]".to_owned(), "services[1].balancer_time_out"),
            (change("balancer = ['S4']"), "at[1].set_service.balancer"),
            (change("balancer = ['S1', 'S1']"), "at[1].set_service.balancer"),
            (change("balancer_time_out = '0 s'"), "at[1].set_service.balancer_time_out"),
        ] {
            let error = Scenario::parse("balancer.toml", &format!("version = 2\n{text}")).unwrap_err();
            assert_eq!(error.field, field, "{error}");
        }
    }
}
