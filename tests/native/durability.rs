//! The model of durability against the message-level engine, with accelerated failures.
//!
//! A failed server comes back with an empty disk after a fixed delay, and its protocol rebuilds the data. The model
//! gets only the failure rate and the mean time of a lone repair.

use std::sync::Arc;

use replicarium_durability::{Design, Inputs, Model, Sampler};
use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::Command;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

/// Times are in milliseconds.
const TICK: u32 = 10;
const REPLACEMENT: u32 = 1_000;
const YEAR: u32 = 30_000;

/// Each design with the failures of a disk per year at which about half of the years lose the file.
const CASES: [(Design, f64); 3] = [(Design::copies(2), 3.5), (Design::copies(3), 6.0), (Design::coded(4, 2), 2.2)];

fn start(design: Design) -> Session {
    let protocol = match design {
        Design { data: 1, .. } => "name = 'primary-replica'".to_owned(),
        Design { data, parity } => format!("name = 'erasure'\ndata_shards = {data}\nparity_shards = {parity}"),
    };
    let servers = design.width();
    let text = format!(
        "version = 2\n[cluster]\nservers = {servers}\n[protocol]\n{protocol}\n[[files]]\nname = 'a'\nsize = 400"
    );
    let mut session = Session::new(&Arc::new(Scenario::parse_with("year.toml", &text, &[]).expect("it is valid")), 1);
    session.stop_saving_worlds();
    session
}

fn wait(session: &mut Session, milliseconds: u32) {
    session.advance(session.now() + Span::from_millis(milliseconds.into()));
}

fn servers(design: Design) -> impl Iterator<Item = ServerId> + Clone {
    (1..).map(ServerId).take(design.width() as usize)
}

fn is_whole(session: &Session, design: Design) -> bool {
    let copies = &session.ledger().rows[0].copies;
    copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count() == design.width() as usize
}

fn mean_repair_time(design: Design) -> f64 {
    let mut session = start(design);
    let mut total = 0;
    for (server, round) in servers(design).cycle().zip(0..24) {
        wait(&mut session, 500 + 37 * round);
        session.apply(Command::Kill { server }).expect("it is up");
        wait(&mut session, REPLACEMENT);
        session.apply(Command::Restart { server }).expect("it is down");
        while !is_whole(&session, design) {
            wait(&mut session, TICK);
            total += TICK;
            assert!(total < YEAR, "{design} is not repaired");
        }
    }
    f64::from(REPLACEMENT) + f64::from(total) / 24.0
}

fn loses_the_file(design: Design, failure_rate: f64, seed: u32) -> bool {
    let mut session = start(design);
    // The model's year starts with repairs in progress. A loss takes m / (m + 1) of a repair time to build up.
    let ticks = (YEAR + REPLACEMENT * design.parity / (design.parity + 1)) / TICK;
    let mut random = vec![0; (4 * ticks * design.width()) as usize];
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut random);
    let threshold = failure_rate * f64::from(TICK) / f64::from(YEAR) * f64::from(u32::MAX);
    let mut failures = random.as_chunks().0.iter().map(|bytes| f64::from(u32::from_le_bytes(*bytes)) < threshold);
    let mut replacements: Vec<(ServerId, Option<u32>)> = servers(design).map(|server| (server, None)).collect();
    for tick in 0..ticks {
        wait(&mut session, TICK);
        for (server, due) in &mut replacements {
            if failures.next() == Some(true) && due.replace(tick + REPLACEMENT / TICK).is_none() {
                session.apply(Command::Kill { server: *server }).expect("it is up");
            } else if due.take_if(|due| *due == tick).is_some() {
                session.apply(Command::Restart { server: *server }).expect("it is down");
            }
        }
    }
    session.ledger().rows[0].verdict == Verdict::LostAcknowledged
}

fn predicted(design: Design, failure_rate: f64, repair: f64) -> f64 {
    let mut inputs = Inputs::default().independent().with_design(design);
    for (name, text) in [
        ("disks", design.width().to_string()),
        ("zones", "1".to_owned()),
        ("latent_errors", "none".to_owned()),
        ("failure_rate", format!("{} %", 100.0 * failure_rate)),
        ("repair", format!("{} years", repair / f64::from(YEAR))),
    ] {
        inputs.set(name, &text).expect("it is valid");
    }
    let model = Model::new(&inputs).expect("it is valid");
    let mut sampler = Sampler::guided(&model, 1);
    sampler.sample(0..20_000);
    let estimate = sampler.estimate();
    println!("{design}: repair {repair:.0} ms, chain {:.3}, sampler {estimate}", model.point().file_loss);
    estimate.probability.expect("losses are common")
}

fn assert_agreement(years: u32) {
    let results = CASES.map(|(design, failure_rate)| {
        let expected = predicted(design, failure_rate, mean_repair_time(design));
        let losses: f64 = (0..years).map(|seed| f64::from(loses_the_file(design, failure_rate, seed))).sum();
        let found = losses / f64::from(years);
        let deviation = (expected * (1.0 - expected) / f64::from(years)).sqrt();
        println!("{design}: engine {found:.3} ± {:.3}", 1.96 * deviation);
        (found - expected) / deviation
    });
    assert!(results.iter().all(|deviations| deviations.abs() < 3.0), "{results:?}");
}

#[test]
#[ignore = "slow"]
fn the_engine_loses_files_as_often_as_the_model_says() {
    assert_agreement(150);
}

#[test]
#[ignore = "part of --deep"]
fn the_engine_agrees_with_the_model_over_a_thousand_years() {
    assert_agreement(1_000);
}
