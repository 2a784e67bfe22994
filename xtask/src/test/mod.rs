//! Runs the test suites in order, each after the builds that it needs.

pub mod cross_browser;
pub mod databases;
pub mod install;
pub mod native;
pub mod package_tests;
mod runner;
pub mod rustc_wrapper;
pub mod selection;
pub mod site_tests;
pub mod slurm;
pub mod suite;
pub mod summary;
pub mod test_files;
pub mod transcript;
pub mod wasm_tests;

use std::time::Instant;

use anyhow::{Result, bail};

use crate::build::{self, Mode};
use crate::project::{Project, SiteUse};
use crate::setup::{self, Need};
use crate::system::headings::under;
use crate::system::process::Beside;
use crate::test::runner::{Runner, native_tests};
use crate::test::suite::{Level, Suite};
use crate::test::summary::{Outcome, Row, summary};

/// Sets up and runs the suites, and continues when one fails. Returns whether all passed.
///
/// If the setup fails, the suites whose tools are installed still run.
pub fn test(project: &Project, suites: &[Suite], filter: Option<&str>, level: Level) -> bool {
    let start = Instant::now();
    let is_optimized = level >= Level::Full || suites.contains(&Suite::Downloads);
    let (mode, project) =
        if is_optimized { (Mode::Small, project) } else { (Mode::Quick, &project.with_quick_site(SiteUse::Tested)) };
    let mut rows = Vec::new();
    let row = |name: &str, outcome, took| Row { name: name.to_owned(), outcome, took };
    // The steps before the native tests mostly use one core or wait for a server, so those run beside them.
    let needs_site = suites.iter().any(|suite| suite.needs_site());
    let needs_wasm = suites.iter().any(|suite| suite.needs_wasm());
    let mut native = (needs_wasm && suites.contains(&Suite::Native)).then(|| {
        println!("The native tests run in the background. Their results follow those of the Wasm tests.");
        Beside::start(&mut native_tests(project, filter, level))
    });
    let mut ready = None;
    if needs_wasm {
        let needs: Vec<Need> = suites.iter().flat_map(|suite| suite.needs()).copied().collect();
        let mode = if needs_site { mode } else { Mode::Quick };
        let (tools, took) = under("set up", || {
            mode.set_up(project, &needs)
                .inspect_err(|error| eprintln!("error: {error:#}"))
                .or_else(|_| setup::present(&needs))
        });
        rows.push(row("set up", Outcome::Prepared, took));
        ready = tools.ok();
    }
    let runner = Runner { project, suites, filter, level, ready: ready.as_ref(), is_optimized };
    // Its link-time optimization takes minutes on one core, so it goes beside the other builds too.
    let mut front_page = runner.has_smoke_site().then(|| runner.start_optimized_front_page());
    let mut smoke_site = Ok(());
    let mut compiled = Ok(());
    if suites.iter().any(|suite| !suite.wasm_programs().is_empty()) {
        let (result, took) = under("compile the Wasm tests", || runner.compile_wasm_tests());
        rows.push(row("compile the Wasm tests", Outcome::Prepared, took));
        compiled = result;
    }
    // A Wasm test program uses one core, so the random runs go beside the others.
    let mut random = (compiled.is_ok() && suites.contains(&Suite::Random))
        .then(|| Beside::start(&mut runner.wasm_tests(Suite::Random)?));
    if random.is_some() && suites.len() > 1 {
        println!("The random runs start in the background. Their time in the summary is only the wait for their end.");
    }
    let mut site: Option<Result<()>> = None;
    for &suite in suites {
        if needs_site && suite >= Suite::Native && site.is_none() {
            let begun = Instant::now();
            site = Some(runner.ready().and_then(|ready| build::build(project, ready.toolchain, mode)));
            rows.push(row("build the site", Outcome::Prepared, begun.elapsed()));
        }
        if let Some(started) = front_page.take_if(|_| suite > Suite::Native) {
            let (result, took) = under("optimize the front page, split the lab", || runner.finish_smoke_site(started?));
            rows.push(row("optimize the front page, split the lab", Outcome::Prepared, took));
            smoke_site = result;
        }
        let started = match suite {
            Suite::Native => native.take(),
            Suite::Random => random.take(),
            _ => None,
        };
        let (tally, took) = under(suite.title(), || match (started, &site, &compiled, &smoke_site) {
            (Some(started), ..) => transcript::follow(started?),
            (_, Some(Err(error)), ..) if suite.needs_site() => bail!("{error:#}"),
            (.., Err(error), _) if !suite.wasm_programs().is_empty() => bail!("{error:#}"),
            (.., Err(error)) if matches!(suite, Suite::Site | Suite::Webkit | Suite::Smoke) => bail!("{error:#}"),
            _ => runner.run(suite),
        });
        let outcome = tally.inspect_err(|error| eprintln!("error: {error:#}")).map_or(Outcome::NotRun, Outcome::Tested);
        rows.push(row(&format!("{}: {}", suite.name(), suite.title()), outcome, took));
    }
    rows.push(row("everything", Outcome::Prepared, start.elapsed()));
    let (lines, clean) = summary(&rows, &Suite::left_out(suites));
    println!("\n{lines}");
    clean
}
