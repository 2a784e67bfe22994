//! One service in the table: its instances, and the commands that change them.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::{Command, Duty, ServiceDescription, ServiceOption, ServiceView, View};
use replicarium_stage::words::short_name;

use super::Grid;
use super::column::{Column, ServerState};
use super::request::Request;
use crate::callers::{entry, is_cut_from_callers};
use crate::website::{CAPACITY, FEW, MANY, WEBSITE};

const TRAFFIC: [(&str, u32); 3] = [("none", 0), ("few", FEW), ("many", MANY)];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InstanceState {
    /// The server has no instance, and can't take one now.
    Empty,
    /// The server has no instance, and could take one.
    Free,
    Starting,
    Standby,
    Active,
    /// It is active, but the visitors are cut off from it.
    Unreachable,
    /// Its server is stopped or cut off.
    Offline,
    /// Its server is killed.
    Gone,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Instance {
    pub server: ServerId,
    pub state: InstanceState,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    pub id: FileId,
    pub name: String,
    pub wanted: u8,
    pub shares_load: bool,
    pub reads: Option<String>,
    pub read_from: ReadTarget,
    pub calls_per_second: u32,
    /// The server of the load balancer to which the visitors send their calls.
    pub entry: Option<ServerId>,
    /// One for each column.
    pub instances: Vec<Instance>,
}

/// An option of a service, with its values.
pub struct Setting {
    pub title: &'static str,
    pub choices: Vec<Choice>,
}

pub struct Choice {
    pub label: String,
    pub command: Command,
    pub is_chosen: bool,
}

fn instance_state(column: &Column, service: &ServiceDescription, duties: &ServiceView, view: &View) -> InstanceState {
    let is_active = service.active.contains(&column.id);
    let is_in_tier =
        service.tier.is_none() || view.servers.iter().any(|one| one.id == column.id && one.tier == service.tier);
    // A lone instance that replaces a killed one is no standby, although it begins as one.
    let stands_by = service.wanted != Some(1)
        && duties.instances.iter().any(|one| one.server == column.id && one.duty == Duty::StandsBy);
    match column.state {
        ServerState::Running | ServerState::CutOff if is_active && !is_cut_from_callers(column.id, service, view) => {
            InstanceState::Active
        }
        ServerState::Running if is_active => InstanceState::Unreachable,
        ServerState::Running if !service.servers.contains(&column.id) && !column.is_leaving && is_in_tier => {
            InstanceState::Free
        }
        _ if !service.servers.contains(&column.id) => InstanceState::Empty,
        ServerState::Running if stands_by => InstanceState::Standby,
        ServerState::Running => InstanceState::Starting,
        ServerState::Killed => InstanceState::Gone,
        ServerState::Crashed | ServerState::Paused | ServerState::CutOff => InstanceState::Offline,
    }
}

impl Service {
    pub(super) fn new(service: ServiceDescription, duties: &ServiceView, view: &View, grid: &Grid) -> Self {
        let instance =
            |column: &Column| Instance { server: column.id, state: instance_state(column, &service, duties, view) };
        let instances: Vec<Instance> = grid.columns.iter().map(instance).collect();
        let file = grid.rows.iter().find(|row| Some(row.file) == service.reads);
        Self {
            id: service.id,
            entry: entry(&service),
            wanted: service.wanted.unwrap_or(u8::try_from(service.servers.len()).unwrap_or(u8::MAX)),
            name: service.name,
            shares_load: service.shares_load,
            reads: file.map(|row| row.name.clone()),
            read_from: service.read_from,
            calls_per_second: service.calls_per_second,
            instances,
        }
    }

    pub fn servers(&self, state: InstanceState) -> Vec<ServerId> {
        self.instances.iter().filter(|one| one.state == state).map(|one| one.server).collect()
    }

    /// The number of instances that serve or could take over.
    pub fn ready(&self) -> usize {
        self.servers(InstanceState::Active).len() + self.servers(InstanceState::Standby).len()
    }

    pub fn with_instances(&self, instances: u8, server: Option<ServerId>) -> Command {
        Command::SetInstances { service: self.name.clone(), instances, server }
    }

    pub fn with_option(&self, option: ServiceOption) -> Command {
        Command::SetService { service: self.name.clone(), options: vec![option] }
    }

    pub fn with_traffic(&self, calls_per_second: u32) -> Command {
        Command::SetTraffic { service: self.name.clone(), calls_per_second }
    }

    pub fn removal(&self) -> Command {
        Command::RemoveService { service: self.name.clone() }
    }

    /// The command for one more instance, or why there is no place for it.
    pub fn more(&self) -> Result<Command, String> {
        if self.servers(InstanceState::Free).is_empty() {
            return Err("Each instance needs a running server of its own. Add a server first.".to_owned());
        }
        Ok(self.with_instances(self.wanted.saturating_add(1), None))
    }

    pub fn fewer(&self) -> Result<Command, String> {
        if self.wanted <= 1 {
            return Err(format!("{} needs at least one instance. To remove it, press its name.", title(&self.name)));
        }
        Ok(self.with_instances(self.wanted - 1, None))
    }

    /// The command that starts an instance on a server. It takes the place of a killed one, if there is one.
    pub fn start_on(&self, server: ServerId) -> Command {
        let alive = [InstanceState::Starting, InstanceState::Unreachable, InstanceState::Offline]
            .map(|state| self.servers(state).len());
        let count = u8::try_from(self.ready() + alive.iter().sum::<usize>() + 1).unwrap_or(u8::MAX);
        self.with_instances(count.max(self.wanted), Some(server))
    }

    pub fn traffic_label(&self) -> String {
        let level = TRAFFIC.iter().find(|(_, rate)| *rate == self.calls_per_second);
        level.map_or_else(|| format!("{}/s", self.calls_per_second), |(label, _)| (*label).to_owned())
    }

    pub fn more_traffic(&self) -> Result<Command, String> {
        let level = TRAFFIC.iter().find(|(_, rate)| *rate > self.calls_per_second);
        level
            .map(|(_, rate)| self.with_traffic(*rate))
            .ok_or_else(|| "This is the most traffic that the page offers.".to_owned())
    }

    pub fn less_traffic(&self) -> Result<Command, String> {
        let level = TRAFFIC.iter().rfind(|(_, rate)| *rate < self.calls_per_second);
        level.map(|(_, rate)| self.with_traffic(*rate)).ok_or_else(|| "No visitors are coming.".to_owned())
    }

    pub fn settings(&self, grid: &Grid) -> [Setting; 4] {
        let choice = |label: &str, option, is_chosen| Choice {
            label: label.to_owned(),
            command: self.with_option(option),
            is_chosen,
        };
        let mode = vec![
            choice("Stand by", ServiceOption::active_standby(), !self.shares_load),
            choice("Share the load", ServiceOption::active_active(), self.shares_load),
        ];
        let copy = |(label, target)| choice(label, ServiceOption::ReadFrom(target), self.read_from == target);
        let copies = [("The primary's", ReadTarget::Primary), ("The nearest", ReadTarget::Nearest)].map(copy);
        let file = |name: &String| {
            choice(&short_name(name), ServiceOption::Reads(Some(name.clone())), self.reads.as_ref() == Some(name))
        };
        let files = grid.files().filter(|row| row.exists()).map(|row| file(&row.name)).collect();
        let traffic = TRAFFIC.map(|(label, rate)| Choice {
            label: label.to_owned(),
            command: self.with_traffic(rate),
            is_chosen: rate == self.calls_per_second,
        });
        [
            Setting { title: "What further instances do", choices: mode },
            Setting { title: "The file that it reads", choices: files },
            Setting { title: "The copy that it reads", choices: copies.into() },
            Setting { title: "Visitors", choices: traffic.into() },
        ]
    }

    /// What its buttons ask for.
    pub(super) fn requests(&self, grid: &Grid) -> Vec<Request> {
        let steps = [self.fewer(), self.more(), self.less_traffic(), self.more_traffic()].map(Request::from);
        let starts = self.servers(InstanceState::Free).into_iter().map(|server| self.start_on(server));
        let choices = self.settings(grid).into_iter().flat_map(|setting| setting.choices).map(|one| one.command);
        starts.chain(choices).chain([self.removal()]).map(Request::Give).chain(steps).collect()
    }
}

/// A service as the subject of a sentence.
pub fn title(name: &str) -> String {
    if name == WEBSITE { "The website".to_owned() } else { short_name(name) }
}

/// A service within a sentence.
pub fn noun(name: &str) -> String {
    if name == WEBSITE { "the website".to_owned() } else { short_name(name) }
}

impl Grid {
    /// The command that adds a website, which reads the first file. None if there is a service already.
    pub fn new_website(&self) -> Option<Command> {
        if !self.services.is_empty() {
            return None;
        }
        let file = self.files().find(|row| row.exists()).map(|row| row.name.clone());
        let options = vec![ServiceOption::Reads(file), ServiceOption::Capacity(Some(CAPACITY))];
        Some(Command::AddService { service: WEBSITE.to_owned(), instances: 1, servers: Vec::new(), options })
    }
}
