//! A service that the cluster places, and that reads a story's first file.

use replicarium_engine::client::Outcome;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Blocker, Command, ServiceDescription, ServiceOption};

use crate::action::OnWebsite;
use crate::model::FileModel;
use crate::rules::{Checked, Violation, check_read, follow_step, require};
use crate::state::{Process, ServerState};
use crate::story::{Probe, Story, request};

const NAME: &str = "web";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Instance {
    None,
    Standby,
    Active,
}

/// The active instance starts away from the file's primary, so that its reads cross a link.
pub fn add(file: &str) -> Command {
    let options = vec![ServiceOption::Reads(Some(file.to_owned()))];
    Command::AddService { service: NAME.to_owned(), instances: 2, servers: vec![ServerId(3)], options }
}

pub fn describe(story: &Story) -> Option<ServiceDescription> {
    story.world.describe_service(NAME)
}

pub fn instance_on(website: Option<&ServiceDescription>, server: ServerId) -> Instance {
    match website {
        Some(website) if website.active.contains(&server) => Instance::Active,
        Some(website) if website.servers.contains(&server) => Instance::Standby,
        _ => Instance::None,
    }
}

pub fn command(story: &Story, action: OnWebsite) -> Option<Command> {
    let website = describe(story)?;
    let service = NAME.to_owned();
    Some(match action {
        OnWebsite::MoreInstances => Command::SetInstances { service, instances: website.wanted? + 1, server: None },
        OnWebsite::FewerInstances => Command::SetInstances { service, instances: website.wanted? - 1, server: None },
        OnWebsite::SwitchMode => {
            let mode =
                if website.shares_load { ServiceOption::active_standby() } else { ServiceOption::active_active() };
            Command::SetService { service, options: vec![mode] }
        }
    })
}

/// Whether the cluster may still be waiting to replace a killed instance.
pub fn has_killed_instance(story: &Story) -> bool {
    describe(story).is_some_and(|website| website.servers.iter().any(|server| story.killed.contains(server)))
}

/// Follows the product's advice for as long as the website has no instance that takes calls.
pub fn follow_advice(story: &mut Story) -> Checked {
    let Some(website) = describe(story) else { return Ok(()) };
    let mut followed = Vec::new();
    while let Some(advice) = story.world.advice(website.id).filter(|advice| advice.blocker == Blocker::NoInstance) {
        require(!followed.contains(&advice.command()), Violation::AdviceInVain)?;
        followed.push(advice.command());
        follow_step(story, &advice)?;
    }
    Ok(())
}

pub fn check(story: &Story, file: &FileModel, probe: &Probe) -> Checked {
    let Some(website) = describe(story) else { return Ok(()) };
    let servers = ServerState::all(story, file);
    let has_instance = |server: &&ServerState| website.servers.contains(&server.id);
    let is_waiting = servers.iter().filter(has_instance).any(|server| server.condition.process == Process::Killed)
        || Some(website.servers.len()) < website.wanted.map(usize::from);
    let has_room = servers.iter().any(|server| !has_instance(&server) && server.condition.can_take_copy());
    require(!(is_waiting && has_room), Violation::TooFewInstances)?;

    // Beyond stopped servers, a fault may separate an instance from the file although a client reaches both.
    let is_plain =
        servers.iter().all(|server| server.condition.is_usable() || server.condition.process >= Process::Crashed);
    let has_contents = matches!(&probe.read, Ok(Some(copy)) if copy.content.is_some());
    let must_answer =
        is_plain && has_contents && servers.iter().filter(has_instance).any(|server| server.condition.is_usable());
    let mut world = story.world.clone();
    for _ in 0..website.active.len().max(1) {
        let (call, outcome) = request(&mut world, Command::Call { service: NAME.to_owned() });
        require(outcome == Outcome::Served || !must_answer, Violation::ServiceIsDown)?;
        let copy = world.call_view(call).and_then(|call| call.copy);
        require(copy.is_some() == (outcome == Outcome::Served), Violation::CallIsNoRead)?;
        let Some(copy) = copy else { continue };
        require(check_read(story, file, Some(&copy)).is_ok(), Violation::CallIsNoRead)?;
    }
    Ok(())
}
