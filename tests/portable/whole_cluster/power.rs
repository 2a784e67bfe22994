//! No server starts in a zone without power.

use replicarium_engine::sim::{ClientId, ZoneId};
use replicarium_engine::world::{Command, CommandError, ServerStatus};
use replicarium_scenario::command_from_line;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, opened};

const C: ZoneId = ZoneId(2);

fn command(line: &str) -> Command {
    command_from_line(line, 0, ClientId(1)).expect("it is a command")
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_server_is_refused_until_the_power_is_back() {
    let add = Command::AddServer { zone: Some(C) };
    for before in [None, Some("wipe S3"), Some("kill S3")] {
        for cure in ["power back C", "restart S3"] {
            let mut session = opened(FILE);
            for line in ["power cut C"].into_iter().chain(before) {
                session.apply(command(line)).expect("it can be carried out");
            }
            assert_eq!(session.apply(add.clone()), Err(CommandError::NoPower(C)), "{before:?}");
            session.apply(command(cure)).expect("the zone has no power");
            assert_eq!(session.apply(add.clone()), Ok(None), "{before:?}, {cure}");
            assert_eq!(session.view().servers[3].status, ServerStatus::Up);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_for_any_zone_goes_to_one_with_power() {
    let mut session = opened(FILE);
    session.apply(command("power cut A")).expect("it has power");
    session.apply(Command::AddServer { zone: None }).expect("other zones have power");
    assert_eq!(session.view().servers[3].zone, ZoneId(1));
}

#[wasm_bindgen_test(unsupported = test)]
fn chaos_brings_a_server_back_after_the_outage() {
    let session = opened(
        "chaos = { until = '60 s', crash = { per_minute = 30, lasts = '1 s' }, kill = { per_minute = 30, lasts = '1 s' }, zone_outage = { per_minute = 30, lasts = '1 s' } }",
    );
    let scenario = session.scenario();
    let mut has_power = [true; 3];
    let mut restarts = 0;
    for timed in scenario.chaos.as_ref().expect("it has chaos").schedule(&scenario.settings, &[], 1) {
        match timed.command {
            Command::ZoneOutage { zone } => has_power[usize::from(zone.0)] = false,
            Command::ZoneReturn { zone } => has_power[usize::from(zone.0)] = true,
            Command::Restart { server } => {
                assert!(has_power[usize::from(server.0) - 1], "{server} at {}", timed.at);
                restarts += 1;
            }
            _ => {}
        }
    }
    assert!(restarts > 30);
}
