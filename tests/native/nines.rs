//! From a scenario to the durability model, and from a sampled loss back to a scenario.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_durability::{Inputs, Model};
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

fn run(text: &str) -> Session {
    let scenario = Arc::new(Scenario::parse("a.toml", text).unwrap_or_else(|error| panic!("{error}\n{text}")));
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

fn is_lost(session: &Session) -> bool {
    session.view().ledger.rows[0].verdict == Verdict::LostAcknowledged
}

#[test]
fn a_sampled_loss_loses_the_file_on_the_engine_with_its_last_event() {
    let climates: [&[(&str, &str)]; 5] = [
        &[],
        &[("burst", "none"), ("latent_errors", "none")],
        &[("burst", "none"), ("zone_losses", "every 100 years")],
        &[("burst", "none"), ("latent_errors", "100 %"), ("scrub", "never"), ("file_size", "100 GB")],
        &[("failure_rate", "50 %"), ("repair", "1 week"), ("zone_losses", "every 10 years"), ("zones", "100")],
    ];
    let mut causes = BTreeSet::new();
    for design in ["1 copy", "2 copies", "3 copies", "7 copies", "2 + 1", "2 + 4", "6 + 3", "17 + 3"] {
        for climate in climates {
            let mut inputs = Inputs::default();
            for (name, value) in climate.iter().chain(&[("redundancy", design)]) {
                inputs.set(name, value).unwrap();
            }
            let model = Model::new(&inputs).unwrap();
            for loss in (0..4).map(|seed| model.sample_loss(seed)) {
                let text = loss.to_scenario().unwrap();
                let mut session = run(&text);
                assert!(is_lost(&session) && session.refused() == 0, "{text}");
                assert_eq!(session.scenario().durability().map(|inputs| inputs.design()), Ok(loss.design));
                let steps = session.check_steps();
                assert_eq!(steps.len(), loss.events.len() + 2);
                assert!(steps.iter().all(|step| step.fulfilment == Fulfilment::Met), "{steps:#?}\n{text}");
                session.seek(session.start() + steps[steps.len() - 3].at.unwrap());
                assert!(!is_lost(&session), "{text}");
                causes.insert((loss.design.data > 1, loss.cause.to_string()));
            }
        }
    }
    assert_eq!(causes.len(), 8, "{causes:?}");
}

fn inputs(text: &str) -> Result<Inputs, String> {
    let scenario = Scenario::parse("a.toml", &format!("version = 2\n{text}"));
    scenario.and_then(|scenario| scenario.durability()).map_err(|error| error.to_string())
}

#[test]
fn a_scenario_gives_its_design_its_servers_and_its_zones() {
    let files =
        "files = [{ name = 'a', text = 'a', copies = 'one server S1' }, { name = 'b', text = 'b', copies = 2 }]";
    for (text, expected) in [
        ("cluster.zones = ['A', 'A', 'B']", ["3 copies", "3", "2"]),
        ("cluster.servers = 5\nprotocol.name = 'raft'", ["5 copies", "5", "5"]),
        ("cluster.servers = 5\nprotocol.name = 'quorum'", ["3 copies", "5", "5"]),
        (
            "cluster.servers = 7\nprotocol.name = 'erasure'\ndurability = { disks = 90, zones = 9 }",
            ["4 + 2", "90", "9"],
        ),
        (&format!("cluster.servers = 4\n{files}"), ["2 copies", "4", "4"]),
        (&format!("cluster.servers = 4\n{files}\ndurability.file = 'a'"), ["1 copy", "4", "4"]),
    ] {
        let inputs = inputs(text).unwrap();
        assert_eq!(["redundancy", "disks", "zones"].map(|name| inputs.text(name).unwrap()), expected, "{text}");
    }
}

#[test]
fn a_mistake_in_the_table_is_reported_with_its_line() {
    for (line, expected) in [
        ("repare = '1 day'", "line 3, durability.repare: unknown field"),
        ("redundancy = '6 + 3'", "line 3, durability.redundancy: unknown field"),
        ("repair = 'soon'", "line 3, durability.repair: \"soon\" is not valid"),
        ("disks = [9]", "line 3, durability.disks: \"[9]\" is not valid"),
        ("disks = 2", "line 3, durability.disks: use at least 3 disks"),
        ("file = 'x'", "line 3, durability.file: expected a name from [[files]]"),
        ("[cluster]\nzones = ['A', 'A', 'A', 'B']", "line 4, cluster.zones: the durability model spreads"),
    ] {
        let message = inputs(&format!("[durability]\n{line}")).unwrap_err();
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn expectations_on_nines_and_price_follow_the_model_and_fail_without_it() {
    let expect = "version = 2\nuntil = '1 ms'\nexpect = [{ count = 'nines', at_most = 6 }, \
                  { count = 'nines with independent failures', at_least = 10 }, { count = 'dollars per TB', at_most = 61 }]";
    for (line, expected) in [
        ("", [true, true, true]),
        ("burst = 'none'", [false, true, true]),
        ("repair = '1 week'", [true, false, true]),
        ("storage_price = 20.2", [true, true, false]),
        ("repair = 'soon'", [false; 3]),
    ] {
        let results = run(&format!("{expect}\n[durability]\n{line}")).check_expectations();
        assert!(results.iter().map(|result| result.fulfilment == Fulfilment::Met).eq(expected), "{results:#?}");
    }
}
