//! Holds the rows of `replicarium database` to the outcomes that real servers gave.

use database_cases::{Asked, Lost, RowOutcome, Rows, Settings, Setup, Status, Writes};
use replicarium_session::analysis::{DataLoss, DatabaseRow, DatabaseSearch, WriteOutage};
use replicarium_systems::{Configuration, System, read_files};

/// The setups whose remedies are run too.
const BASES: [&str; 3] = ["defaults", "arbiter", "flushed"];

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

/// Runs a search until it has the rows of these failures.
fn rows_up_to(mut search: DatabaseSearch, failures: &[String]) -> Vec<DatabaseRow> {
    let has_all = |rows: &[DatabaseRow]| failures.iter().all(|name| rows.iter().any(|row| row.failure.name() == name));
    while !has_all(&search.answer().rows) && !search.go_on(|| false).expect("the search runs") {}
    search.answer().rows.clone()
}

#[test]
#[ignore = "slow"]
fn every_row_and_its_remedy_end_as_on_real_servers() {
    let compared = crate::parallel::map(database_cases::System::ALL, |recorded| {
        let mut compared = 0;
        let system = System::from_name(recorded.name()).unwrap();
        let setups = Setup::load(recorded).unwrap();
        let rows = Rows::load(recorded).unwrap().rows;
        let is_run = |wanted: &Configuration, failure: &str| {
            setups.values().any(|one| {
                configuration(system, &one.settings) == *wanted && one.failures.iter().any(|name| name == failure)
            })
        };
        for (name, setup) in &setups {
            let own = configuration(system, &setup.settings);
            let is_base = BASES.contains(&name.as_str());
            let search = DatabaseSearch::new(&own).unwrap().with_remedies(is_base);
            for row in if is_base { search.finish().unwrap().rows } else { rows_up_to(search, &setup.failures) } {
                let failure = row.failure.name();
                let ours = outcome(&row);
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
        compared
    });
    let compared: usize = compared.into_iter().sum();
    let docs = include_str!("../../../docs/reference/validation.md");
    assert!(docs.contains(&format!("{compared} of the {compared} rows")), "{compared}");
}

#[test]
#[ignore = "slow"]
fn the_answer_to_a_servers_status_and_its_remedy_end_as_on_that_server() {
    crate::parallel::for_each(database_cases::System::ALL, |system| {
        for (name, asked) in Asked::load(system).unwrap() {
            let status = Status::load(system, &name).unwrap();
            let place = format!("{}/{name}", system.name());
            let row = |mut configuration: Configuration, finds_remedies| {
                // Each server's folder stands for a machine.
                configuration.set("machines", "separate").unwrap();
                let mut search = DatabaseSearch::new(&configuration).unwrap().with_remedies(finds_remedies);
                let is_it = |row: &DatabaseRow| asked.failure.starts_with(row.failure.name());
                loop {
                    search.go_on(|| false).unwrap();
                    let index = search.answer().rows.iter().position(is_it);
                    if let Some(index) = index.filter(|index| !finds_remedies || *index < search.finished_rows()) {
                        break search.answer().rows[index].clone();
                    }
                }
            };
            let mut asked_again = asked.check(system, &status.output).expect(&place).configuration;
            if let Some(wait) = asked.remedy.get("wait") {
                asked_again.set("wait", wait).unwrap();
            }
            let mut ours = outcome(&row(asked_again, false));
            if asked.is_degraded {
                // The runner's repairs include the server that was down, of which the model knows nothing.
                ours.writes = ours.writes.min(Writes::AfterRepair);
            }
            assert_eq!(ours, status.outcome, "{place}");
            if !asked.remedy.is_empty() {
                let before = read_files(&[("", &status.before)], None).unwrap().configuration;
                let remedy = row(before.clone(), true).remedy.expect(&place).configuration;
                let names = before.system().settings().iter().map(|setting| setting.name);
                let changed = names.filter(|name| *name != "machines" && remedy.text(name) != before.text(name));
                let changed: Settings = changed.map(|name| (name.to_owned(), remedy.text(name).to_owned())).collect();
                assert_eq!(changed, asked.remedy, "{place}");
            }
        }
    });
}
