//! The captions of every challenge that a student acts in, with random designs and random actions.

use replicarium_course::{BUILT_IN, Exercise, Kind, name_of};
use replicarium_engine::sim::{Content, NodeId};
use replicarium_engine::world::{Command, Direction, Placement, ReadFrom};
use replicarium_scenario::Override;
use replicarium_session::Session;

use super::judge::Judge;
use super::play_in;
use super::runs::{Design, Random};

const RUNS: u64 = 3;
const COMMANDS: usize = 10;

/// Any mixture of the settings of the exercise's solutions and wrong attempts.
fn design(exercise: &Exercise, random: &mut Random) -> Vec<Override> {
    let all = exercise.solutions.iter().chain(&exercise.wrong).flat_map(|trial| &trial.overrides);
    let mut chosen: Vec<Override> = Vec::new();
    for setting in all {
        if random.pick(&[true, false, false]) {
            chosen.retain(|other| other.key != setting.key);
            chosen.push(setting.clone());
        }
    }
    if exercise.varied(&chosen).is_ok() { chosen } else { Vec::new() }
}

/// An action that the challenge allows. A design may be tested with any.
fn action(exercise: &Exercise, session: &Session, random: &mut Random) -> Command {
    let view = session.view();
    let servers: Vec<_> = view.servers.iter().map(|server| server.id).collect();
    let server = random.pick(&servers);
    let other = random.pick(&servers);
    let file = session.scenario().files.first().map_or("notes.txt", |(name, ..)| name).to_owned();
    let content = Content::new(format!("Written at {}.", view.now).as_bytes());
    let client = NodeId::Client(view.clients[0].id);
    let all = [
        Command::Write { file: file.clone(), content, placement: Placement::EveryServer },
        Command::Read { file, from: random.pick(&[ReadFrom::Primary, ReadFrom::Server(server)]) },
        Command::Crash { server },
        Command::Kill { server },
        Command::Restart { server },
        Command::ForceTimeout { server },
        Command::CutLink { first: server.into(), second: other.into() },
        Command::Partition {
            side: vec![server.into(), random.pick(&[other.into(), client])],
            direction: Direction::Both,
        },
        Command::HealAll,
    ];
    let is_allowed =
        |command: &&Command| exercise.kind == Kind::Build || exercise.allowed.allows_command(&name_of(command));
    let allowed: Vec<&Command> = all.iter().filter(is_allowed).collect();
    if allowed.is_empty() { all[0].clone() } else { random.pick(&allowed).clone() }
}

#[test]
fn every_claim_in_every_challenge_is_true() {
    let runs = if std::env::var_os("REPLICARIUM_DEEP").is_some() { 20 * RUNS } else { RUNS };
    let exercises = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).unwrap());
    let mut failures = Vec::new();
    for (number, exercise) in (0..).zip(exercises.filter(|exercise| !exercise.kind.is_of_questions())) {
        let mut checked = 0;
        for seed in (0..runs).map(|run| 1_000 * number + run) {
            let mut random = Random::new(seed);
            let session = Session::new(&exercise.varied(&design(&exercise, &mut random)).unwrap(), seed);
            let protocol = session.description();
            let servers = session.settings().servers.len();
            let least = session.scenario().named_settings().into_iter().rfind(|(key, _)| key.ends_with("min_in_sync"));
            let design = Design {
                servers: servers.try_into().unwrap(),
                members: protocol.servers().unwrap_or(servers),
                read: protocol.quorums().map_or(0, |quorums| quorums.read),
                write: protocol.quorums().map_or(0, |quorums| quorums.write),
                is_fenced: session.settings().policy.promises().acks.is_fenced,
                min_in_sync: least.map_or(1, |(_, value)| value.parse().unwrap()),
            };
            let mut next =
                |session: &Session| (action(&exercise, session, &mut random), random.pick(&[2, 15, 100, 300]));
            let mut inspect = |judge: &Judge<'_>| {
                checked += judge.claims.len();
                judge
                    .claims
                    .iter()
                    .find(|claim| !judge.holds(claim))
                    .map_or(Ok(()), |claim| Err(format!("{claim:?} in {}", exercise.id)))
            };
            failures.extend(play_in(session, design, COMMANDS, &mut next, &mut inspect).err());
        }
        assert!(checked > 0, "{}", exercise.id);
    }
    let last_lines: Vec<&str> = failures.iter().filter_map(|failure| failure.lines().last()).collect();
    assert!(failures.is_empty(), "{}\n\n{}", failures[0], last_lines.join("\n"));
}
