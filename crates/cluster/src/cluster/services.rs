//! Services, their instances and their calls.

use std::collections::BTreeMap;
use std::time::Duration;

use replicarium_engine::check::{Oracle as _, ServiceMetrics};
use replicarium_engine::sim::ZoneId;
use replicarium_engine::world::ledger::{ServiceRow, ServiceVerdict};
use replicarium_engine::world::{Command, CommandError, ServiceDescription};
use replicarium_scenario::toml_string;

use super::requests::Request;
use super::{Cluster, toml_list};
use crate::error::{Error, ErrorKind};
use crate::lag;
use crate::outcome::Reply;

/// The options of [`Cluster::add_service`] and [`Cluster::change_service`].
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct ServiceOptions {
    /// Each in the syntax of a scenario, whose reader checks it.
    fields: BTreeMap<&'static str, String>,
}

impl ServiceOptions {
    /// No option is set.
    pub fn new() -> Self {
        Self::default()
    }

    /// How many instances a new service has. The default is one, or one for each of [`Self::servers`].
    pub fn instances(self, count: u8) -> Self {
        self.with("instances", count.to_string())
    }

    /// The servers of a new service's first instances. The cluster chooses the others.
    pub fn servers(self, servers: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.with("servers", toml_list(servers))
    }

    /// Which instances serve: `active-standby` (the default) or `active-active`.
    pub fn mode(self, mode: &str) -> Self {
        self.with("mode", toml_string(mode))
    }

    /// The file that each call reads and returns. With an empty name it reads none, which is the default.
    pub fn reads(self, file: &str) -> Self {
        self.with("reads", toml_string(file))
    }

    /// Which copy it reads: `primary` (the default), `nearest` or `any`.
    pub fn read_from(self, copy: &str) -> Self {
        self.with("read_from", toml_string(copy))
    }

    /// The calls per second that one instance can serve.
    pub fn capacity(self, calls_per_second: u32) -> Self {
        self.with("capacity", calls_per_second.to_string())
    }

    /// An instance can serve any number of calls, which is the default.
    pub fn unlimited_capacity(self) -> Self {
        self.with("capacity", toml_string("unlimited"))
    }

    /// How many calls can wait at an instance. The default is 20.
    pub fn queue(self, length: u16) -> Self {
        self.with("queue", length.to_string())
    }

    /// The tier to which its instances are kept. With an empty name they may run on any server, which is the default.
    pub fn tier(self, tier: &str) -> Self {
        self.with("tier", toml_string(tier))
    }

    /// The servers of its load balancer. The first holds the address, and the others stand by. Without any, the
    /// visitors' router spreads the calls, which is the default.
    pub fn balancer(self, servers: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.with("balancer", toml_list(servers))
    }

    /// How long its load balancer waits for a silent holder of the address, or a silent instance.
    pub fn balancer_timeout(self, timeout: Duration) -> Self {
        let milliseconds = format!("{}.{:03} ms", timeout.as_millis(), timeout.as_micros() % 1_000);
        self.with("balancer_time_out", toml_string(&milliseconds))
    }

    fn with(mut self, key: &'static str, value: String) -> Self {
        self.fields.insert(key, value);
        self
    }

    fn table(&self, service: &str) -> String {
        let name = format!("service = {}", toml_string(service));
        let fields = self.fields.iter().map(|(key, value)| format!("{key} = {value}"));
        format!("{{ {} }}", [name].into_iter().chain(fields).collect::<Vec<_>>().join(", "))
    }
}

/// A service's answer to a call.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Response {
    /// The server whose instance answered.
    pub server: String,
    /// The text of the file that it read. It is empty if the service reads none, and has U+FFFD in place of any bytes
    /// that are not UTF-8.
    pub text: String,
    /// Whether that text lacks a write that was acknowledged before the read.
    pub is_stale: bool,
    /// The exact contents of that file.
    pub bytes: Vec<u8>,
    /// The file's concurrent values, oldest first, if it has several. The service has returned the newest.
    pub siblings: Vec<Vec<u8>>,
}

impl Response {
    fn new(Reply { bytes, server, is_stale, siblings }: Reply) -> Self {
        Self { server, text: String::from_utf8_lossy(&bytes).into_owned(), is_stale, bytes, siblings }
    }
}

impl Cluster {
    /// Adds a service, and waits until it takes calls.
    pub fn add_service(&mut self, service: &str, options: &ServiceOptions) -> Result<(), Error> {
        self.execute_entry(&format!("add_service = {}", options.table(service)))?;
        self.wait_for_service(service)
    }

    /// Changes options of a service. The others stay as they are.
    pub fn change_service(&mut self, service: &str, options: &ServiceOptions) -> Result<(), Error> {
        if options.fields.contains_key("instances") || options.fields.contains_key("servers") {
            let reason = "only a new service takes instances and servers as options; set its instances instead";
            return Err(self.error(ErrorKind::Invalid, reason));
        }
        self.execute_entry(&format!("set_service = {}", options.table(service)))?;
        if options.fields.contains_key("mode") { self.wait_for_service(service) } else { Ok(()) }
    }

    /// Removes a service, and stops its traffic.
    pub fn remove_service(&mut self, service: &str) -> Result<(), Error> {
        self.execute(vec![Command::RemoveService { service: service.to_owned() }]).map(drop)
    }

    /// Sets a service's number of instances, and waits until the new ones run. If too few servers are running, the
    /// others start once there are enough, and the service's verdict says so.
    pub fn set_instances(&mut self, service: &str, instances: u8) -> Result<(), Error> {
        self.execute(vec![Command::SetInstances { service: service.to_owned(), instances, server: None }])?;
        self.wait_for_service(service)
    }

    /// Like [`Self::set_instances`]. The server gains an instance, or loses the one it has.
    pub fn set_instances_on(&mut self, service: &str, instances: u8, server: &str) -> Result<(), Error> {
        let server = Some(self.find_server(server)?);
        self.execute(vec![Command::SetInstances { service: service.to_owned(), instances, server }])?;
        self.wait_for_service(service)
    }

    /// Starts or changes a steady stream of calls, or stops it with 0. No time passes.
    pub fn set_traffic(&mut self, service: &str, calls_per_second: u32) -> Result<(), Error> {
        self.execute(vec![Command::SetTraffic { service: service.to_owned(), calls_per_second }]).map(drop)
    }

    /// Calls a service, and waits for its answer.
    ///
    /// # Errors
    /// [`ErrorKind::Lost`] if its file is lost, [`ErrorKind::Corrupt`] if it returns corrupt data, and
    /// [`ErrorKind::Unavailable`] if it fails for another reason.
    pub fn call(&mut self, service: &str) -> Result<Response, Error> {
        let request = self.start_call(service)?;
        self.wait(&request)
    }

    /// Starts a call. No time passes.
    pub fn start_call(&mut self, service: &str) -> Result<Request<Response>, Error> {
        self.start_request(vec![Command::Call { service: service.to_owned() }], |reply| Ok(Response::new(reply)))
    }

    /// Like [`Self::call`], from a client such as `client 2`. The setting `clients` declares them.
    pub fn call_as(&mut self, client: &str, service: &str) -> Result<Response, Error> {
        let request = self.start_call_as(client, service)?;
        self.wait(&request)
    }

    /// Like [`Self::start_call`], from a client such as `client 2`.
    pub fn start_call_as(&mut self, client: &str, service: &str) -> Result<Request<Response>, Error> {
        let entry = format!("call = {{ service = {}, client = {} }}", toml_string(service), toml_string(client));
        self.start_request(self.parse_entry(&entry)?, |reply| Ok(Response::new(reply)))
    }

    /// The metrics of a service's calls so far, including those of its traffic.
    pub fn service_metrics(&self, service: &str) -> Result<ServiceMetrics, Error> {
        let found = self.session.service_metrics().into_iter().find(|metrics| metrics.name == service);
        found.ok_or_else(|| self.unknown_service(service))
    }

    /// The running servers that have an instance of a service.
    pub fn instances(&self, service: &str) -> Result<Vec<String>, Error> {
        let servers = self.find_service(service)?.servers.into_iter();
        Ok(self.labels(servers.filter(|server| self.session.world().is_up(*server))))
    }

    /// The running servers whose load balancer holds a service's address. There are two while their heartbeats are cut.
    pub fn active_balancers(&self, service: &str) -> Result<Vec<String>, Error> {
        let balancers = self.find_service(service)?.balancers.into_iter();
        Ok(self.labels(balancers.filter(|balancer| balancer.holds_address).map(|balancer| balancer.server)))
    }

    /// The ledger's verdict on a service now. It comes from trial calls and kills in copies of the cluster.
    pub fn service_verdict(&self, service: &str) -> Result<ServiceVerdict, Error> {
        self.session.world().service_verdict(service).ok_or_else(|| self.unknown_service(service))
    }

    /// Fails with the ledger's reason unless a service has this verdict.
    pub fn expect_service_verdict(&self, service: &str, expected: ServiceVerdict) -> Result<(), Error> {
        if self.service_verdict(service)? == expected {
            return Ok(());
        }
        let row = self.service_row(service)?;
        self.ensure(row.verdict == expected, &format!("{service} should be {expected}, but {}", row.reason))
    }

    /// The zones whose loss would stop or overload a service. It tries each in a copy of the cluster.
    ///
    /// # Errors
    /// [`ErrorKind::Unavailable`] if the service is down or overloaded already.
    pub fn critical_zones(&self, service: &str) -> Result<Vec<String>, Error> {
        let row = self.service_row(service)?;
        let Some(zones) = row.critical_zones else { return Err(self.error(ErrorKind::Unavailable, row.reason)) };
        Ok(zones.iter().map(|critical| self.zone_label(critical.zone)).collect())
    }

    /// A zone's name, or else its letter.
    fn zone_label(&self, zone: ZoneId) -> String {
        self.session.names().get(zone).map_or_else(|| char::from(b'A' + zone.0).to_string(), str::to_owned)
    }

    fn service_row(&self, service: &str) -> Result<ServiceRow, Error> {
        self.session.service_row(service).ok_or_else(|| self.unknown_service(service))
    }

    fn wait_for_service(&mut self, service: &str) -> Result<(), Error> {
        self.run_until(&format!("Starting {service}"), |world| lag::service_lag(world, service))
    }

    fn find_service(&self, name: &str) -> Result<ServiceDescription, Error> {
        self.session.world().describe_service(name).ok_or_else(|| self.unknown_service(name))
    }

    fn unknown_service(&self, name: &str) -> Error {
        self.refusal(&CommandError::NoSuchService(name.to_owned()))
    }
}
