//! What the commands of the command line compute, without their input and output.

use std::hint::black_box;
use std::sync::Arc;

use replicarium::Cluster;
use replicarium::consistency::check;
use replicarium::session::{
    Audit, AuditSettings, Comparison, Contender, Fulfilment, Scenario, SearchSettings, Session, Side,
};

use crate::job::{Cost, Job};

const WORKLOAD: &str = "clients = [{ workload = { rate = 50 } }]";

pub fn jobs() -> Vec<Job> {
    vec![
        Job::new("run, seconds", 20, |seconds| run(&busy(seconds, ""))),
        Job::new("run, servers", 5, |servers| run(&busy(5, &format!("cluster.servers = {servers}")))),
        Job::new("run, files", 20, |files| run(&with_files(3, files))),
        checks("run, checks of consistency", "consistency = 'linearizable'"),
        checks("run, checks of availability", "availability_percent = 50"),
        checks("run, checks of latency", "latency = 'writes', most = '1 s'"),
        checks("run, checks of a count", "count = 'promotions', at_most = 0"),
        checks("run, checks of a state", "primaries = 1"),
        Job::new("run, a link's commands", 100, replay),
        Job::new("sweep, seeds", 10, sweep),
        Job::new("audit, servers (work: cases × servers)", 3, |servers| audit(&with_files(servers, 2))),
        Job::new("audit, files (work: cases × servers)", 10, |files| audit(&with_files(3, files))),
        Job::new("search, schedules (work: schedules)", 50, search),
        Job::new("why, writes and reads", 50, why),
        Job::new("compare, seconds", 5, compare),
        Job::new("check, seconds (work: operations)", 20, check_history),
    ]
}

fn scenario(fields: &str) -> Arc<Scenario> {
    Arc::new(Scenario::parse("growth.toml", &format!("version = 2\n{fields}")).expect("the scenario is valid"))
}

fn busy(seconds: usize, fields: &str) -> Arc<Scenario> {
    scenario(&format!("until = '{seconds} s'\n{WORKLOAD}\n{fields}"))
}

fn with_files(servers: usize, files: usize) -> Arc<Scenario> {
    let files: Vec<String> = (0..files).map(|index| format!("{{ name = 'f{index}', text = 'x' }}")).collect();
    scenario(&format!("until = '1 s'\ncluster.servers = {servers}\nfiles = [{}]", files.join(", ")))
}

fn finished(scenario: &Arc<Scenario>, seed: u64) -> Session {
    let mut session = Session::new(scenario, seed);
    session.stop_saving_worlds();
    session.advance(session.start() + scenario.until);
    session
}

fn run(scenario: &Arc<Scenario>) -> Cost {
    Cost::measure(|| {
        let session = finished(scenario, 1);
        assert!(session.check_expectations().iter().all(|result| result.fulfilment == Fulfilment::Met));
        black_box((session.ledger(), session.metrics()));
        session.events().len()
    })
}

/// A run that checks a condition every second.
fn checks(name: &'static str, condition: &'static str) -> Job {
    Job::new(name, 20, move |seconds| {
        let entries: Vec<String> = (1..=seconds).map(|time| format!("{{ time = '{time} s', {condition} }}")).collect();
        run(&busy(seconds, &format!("expect = [{}]", entries.join(", "))))
    })
}

fn sweep(seeds: usize) -> Cost {
    let scenario = busy(2, "");
    Cost::measure(|| (1..).take(seeds).map(|seed| finished(&scenario, seed).events().len()).sum())
}

fn audit(scenario: &Arc<Scenario>) -> Cost {
    let session = Session::new(scenario, 1);
    Cost::measure(|| {
        let mut audit = Audit::new(&session, AuditSettings { pairs: false, ..AuditSettings::default() });
        while audit.step().is_some() {}
        // Each case simulates every server for the same time.
        audit.finish().singles_tried * scenario.settings.servers.len()
    })
}

fn search(schedules: usize) -> Cost {
    let session = Session::new(&scenario("protocol.name = 'raft'\nfiles = [{ name = 'f0', text = 'x' }]"), 1);
    let mut settings = SearchSettings::default();
    settings.schedules = schedules as u64;
    Cost::measure(|| {
        let result = session.search(settings).expect("the settings are valid");
        assert!(result.counterexample.is_none(), "a search that finds nothing tries every schedule");
        schedules
    })
}

/// A run that writes and reads a file so many times, and then loses it.
fn run_with_a_loss(rounds: usize) -> Result<Session, replicarium::Error> {
    let mut cluster = Cluster::new(3)?;
    for round in 0..rounds {
        cluster.write("f0", round.to_string())?;
        cluster.read("f0")?;
    }
    cluster.servers().iter().try_for_each(|server| cluster.kill(server))?;
    Ok(cluster.session().clone())
}

fn replay(rounds: usize) -> Cost {
    let link = run_with_a_loss(rounds).expect("the calls succeed").to_link();
    Cost::measure(|| Session::from_link(&link).expect("the link is valid").events().len())
}

fn why(rounds: usize) -> Cost {
    let session = run_with_a_loss(rounds).expect("the calls succeed");
    Cost::measure(|| {
        black_box(session.why("f0").expect("the file is lost"));
        session.events().len()
    })
}

fn compare(seconds: usize) -> Cost {
    let scenarios = [busy(seconds, ""), busy(seconds, "protocol.acks = 1")];
    Cost::measure(|| {
        let [a, b] = scenarios.each_ref().map(|scenario| Contender::new("", Session::new(scenario, 1)));
        let mut comparison = Comparison::new(a, b, scenarios[0].until);
        while comparison.step().is_some() {}
        comparison.world(Side::A).session().events().len()
    })
}

fn check_history(seconds: usize) -> Cost {
    let history = finished(&busy(seconds, ""), 1).history();
    Cost::measure(|| {
        black_box(check(&history));
        history.operations().len()
    })
}
