//! Holds the rows of `replicarium database` to the outcomes that real servers gave.

use database_cases::{Lost, RowOutcome, Rows, Settings, Setup, Writes};
use replicarium::session::{DataLoss, DatabaseRow, DatabaseSearch, WriteOutage};
use replicarium::systems::{Configuration, System};

/// The setups whose remedies are run too.
const BASES: [&str; 2] = ["defaults", "arbiter"];

fn configuration(system: System, settings: &Settings) -> Configuration {
    let mut configuration = Configuration::new(system);
    for (name, value) in settings {
        configuration.set(name, value).expect("the setting is valid");
    }
    configuration
}

fn outcome(row: &DatabaseRow) -> RowOutcome {
    let lost = match row.loss {
        DataLoss::NotFound => Lost::Nothing,
        DataLoss::Everything => Lost::Everything,
        _ => Lost::Latest,
    };
    let writes = match row.outage {
        WriteOutage::NotFound | WriteOutage::For(_) => Writes::Resume,
        WriteOutage::UntilPromotion => Writes::AfterPromotion,
        WriteOutage::Indefinite => Writes::Never,
        _ => Writes::AfterRepair,
    };
    RowOutcome { lost, writes }
}

#[test]
fn every_row_and_its_remedy_end_as_on_real_servers() {
    let mut compared = 0;
    for recorded in database_cases::System::ALL {
        let system = System::from_name(recorded.name()).unwrap();
        let (setups, rows) = (Setup::load(recorded).unwrap(), Rows::load(recorded).unwrap().rows);
        let is_run = |wanted: &Configuration, failure: &str| {
            setups.values().any(|one| {
                configuration(system, &one.settings) == *wanted && one.failures.iter().any(|name| name == failure)
            })
        };
        for (name, setup) in &setups {
            let (own, is_base) = (configuration(system, &setup.settings), BASES.contains(&name.as_str()));
            for row in DatabaseSearch::new(&own).unwrap().with_remedies(is_base).finish().unwrap().rows {
                let (failure, ours) = (row.failure.name(), outcome(&row));
                let place = format!("{}/{name}/{failure}", system.name());
                if !row.failure.needs_backup() {
                    assert!(!is_base || is_run(&own, failure), "{place} is not in setups.toml");
                    let remedy = row.remedy.as_ref().map(|remedy| &remedy.configuration);
                    assert!(
                        remedy.is_none_or(|remedy| is_run(remedy, failure)),
                        "{place}: {:?} is not in setups.toml",
                        remedy.map(Configuration::changed)
                    );
                }
                if !is_run(&own, failure) {
                    continue;
                }
                let courses: Vec<RowOutcome> =
                    Setup::courses(failure).iter().map(|course| rows[&Rows::key(setup, course)]).collect();
                let worst = |one: RowOutcome, other: RowOutcome| RowOutcome {
                    lost: one.lost.max(other.lost),
                    writes: one.writes.max(other.writes),
                };
                assert_eq!(Some(ours), courses.into_iter().reduce(worst), "{place}");
                compared += 1;
            }
        }
    }
    let docs = include_str!("../../../docs/validation.md");
    assert!(docs.contains(&format!("{compared} of the {compared} rows")), "{compared}");
}
