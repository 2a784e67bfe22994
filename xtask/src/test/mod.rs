//! Runs the test suites.

pub mod cross_browser;
pub mod databases;
pub mod install;
pub mod native;
pub mod package_tests;
pub mod rustc_wrapper;
pub mod selection;
pub mod site_tests;
pub mod slurm;
pub mod suite;
pub mod summary;
pub mod test_files;
pub mod transcript;
pub mod wasm_tests;

use std::process::Command;
use std::time::Instant;

use anyhow::{Context as _, Result, bail, ensure};

use crate::build;
use crate::build::programs::SIMPLE_VIEW;
use crate::build::{Build, Mode};
use crate::build::{npm, site, sizes};
use crate::project::Project;
use crate::setup::browser::Browser;
use crate::setup::{self, Need, Ready};
use crate::system::headings::under;
use crate::system::process::{Beside, command, compile};
use crate::tally::Tally;
use crate::test::install::Packages;
use crate::test::selection::{Selection, Test};
use crate::test::suite::{Level, Suite};
use crate::test::summary::{Outcome, Row, summary};
use crate::test::wasm_tests::{in_browser, wasm};

/// Node runs the portable tests on the same JavaScript engine, so Chrome runs only those that compare bits.
const IN_CHROME: &str = "golden";

/// Makes the tests run their whole matrices, and all their seeds.
const DEEP: &str = "REPLICARIUM_DEEP";

const NOT_SET_UP: &str = "the set-up failed; above it says what is missing and how to get it";

/// Sets up and runs the suites, and continues when one fails. Returns whether all passed.
///
/// If the setup fails, the suites whose tools are installed still run.
pub fn test(project: &Project, suites: &[Suite], filter: Option<&str>, level: Level) -> bool {
    let start = Instant::now();
    let is_optimized = level >= Level::Full || suites.contains(&Suite::Downloads);
    let (mode, project) = if is_optimized { (Mode::Small, project) } else { (Mode::Quick, &project.with_quick_site()) };
    let mut rows = Vec::new();
    let row = |name: &str, outcome, took| Row { name: name.to_owned(), outcome, took };
    // The steps before the native tests mostly use one core or wait for a server, so those run beside them.
    let needs_wasm = suites.iter().any(|suite| suite.needs_wasm());
    let mut native = (needs_wasm && suites.contains(&Suite::Native)).then(|| {
        println!("The native tests run in the background. Their results follow those of the Wasm tests.");
        Beside::start(&mut native_tests(project, filter, level))
    });
    let mut ready = None;
    if needs_wasm {
        let needs: Vec<Need> = suites.iter().flat_map(|suite| suite.needs()).copied().collect();
        let mode = if suites.iter().any(|suite| suite.needs_site()) { mode } else { Mode::Quick };
        let (tools, took) = under("set up", || {
            mode.set_up(project, &needs)
                .inspect_err(|error| eprintln!("error: {error:#}"))
                .or_else(|_| setup::present(&needs))
        });
        rows.push(row("set up", Outcome::Prepared, took));
        ready = tools.ok();
    }
    let runner = Runner { project, suites, filter, level, ready: ready.as_ref(), is_optimized };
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
        let is_site_next = suite == Suite::Native && suites.iter().any(|suite| suite.needs_site());
        if (suite.needs_site() || is_site_next) && site.is_none() {
            let begun = Instant::now();
            site =
                Some(ready.as_ref().context(NOT_SET_UP).and_then(|ready| build::build(project, ready.toolchain, mode)));
            rows.push(row("build the site", Outcome::Prepared, begun.elapsed()));
        }
        let started = match suite {
            Suite::Native => native.take(),
            Suite::Random => random.take(),
            _ => None,
        };
        let (tally, took) = under(suite.title(), || match (started, &site, &compiled) {
            (Some(started), ..) => transcript::follow(started?),
            (_, Some(Err(error)), _) if suite.needs_site() => bail!("{error:#}"),
            (.., Err(error)) if !suite.wasm_programs().is_empty() => bail!("{error:#}"),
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

/// What the suites of one command share.
struct Runner<'a> {
    project: &'a Project,
    suites: &'a [Suite],
    filter: Option<&'a str>,
    level: Level,
    ready: Option<&'a Ready>,
    is_optimized: bool,
}

impl Runner<'_> {
    fn run(&self, suite: Suite) -> Result<Tally> {
        let Self { project, filter, .. } = *self;
        match suite {
            Suite::Native => Tally::of_command(&mut native_tests(project, filter, self.level)),
            Suite::Node | Suite::Random => self.count(&mut self.wasm_tests(suite)?),
            Suite::Chrome | Suite::Components => self.in_chrome(&mut self.wasm_tests(suite)?),
            // The compiler of TiKV's messages and WebKitGTK are not available for every system.
            Suite::Tikv | Suite::Webkit if !cfg!(target_os = "linux") => Ok(Tally { skipped: 1, ..Tally::default() }),
            Suite::Tikv => self.count(native::tests(project).args(["--test", "tikv"])),
            Suite::Journeys => self.journeys(),
            Suite::Lab => self.lab(),
            Suite::Site => self.site(),
            Suite::Serve => self.count(&mut site_tests::serve(project, self.browser()?)?),
            Suite::Trunk => self.count(&mut site_tests::trunk(project, self.browser()?, self.is_optimized)?),
            Suite::Npm => self.npm(),
            Suite::Frameworks => self.frameworks(),
            Suite::Smoke => self.smoke(),
            Suite::Downloads => sizes::check_site(&project.dist()),
            Suite::WasmPack => self.wasm_pack(),
            Suite::Install => {
                install::test(project, if self.is_deep() { Packages::Compiled } else { Packages::Listed })
            }
            Suite::Solution => {
                let mut cargo = wasm(project, self.ready()?);
                self.count(cargo.args(["--package", "solution", "--test", "solution"]).args(filter))
            }
            Suite::Webkit => cross_browser::guide_in_webkit(project),
            Suite::Browsers => cross_browser::test(project, &project.dist()),
            Suite::Slurm => slurm::test(project),
            Suite::Databases => databases::test(project, filter),
        }
    }

    fn is_deep(&self) -> bool {
        matches!(self.level, Level::Deep(_))
    }

    fn ready(&self) -> Result<&Ready> {
        self.ready.context(NOT_SET_UP)
    }

    fn browser(&self) -> Result<&Browser> {
        self.ready()?.browser.as_ref().context("there is no browser with its driver")
    }

    fn count(&self, runner: &mut Command) -> Result<Tally> {
        Tally::of_command(runner.envs(self.is_deep().then_some((DEEP, "1"))))
    }

    /// One command compiles the programs of all suites, so that they are compiled side by side.
    fn compile_wasm_tests(&self) -> Result<()> {
        compile(wasm_tests::of_suites(self.project, self.ready()?, self.suites).arg("--no-run"))
    }

    fn wasm_tests(&self, suite: Suite) -> Result<Command> {
        let mut cargo = wasm_tests::of_suites(self.project, self.ready()?, &[suite]);
        if self.is_deep() || self.filter.is_some() {
            cargo.args(self.filter).args(["--", "--include-ignored"]);
        } else if suite == Suite::Chrome {
            cargo.arg(IN_CHROME);
        }
        Ok(cargo)
    }

    fn in_chrome(&self, cargo: &mut Command) -> Result<Tally> {
        in_browser(cargo, self.project, self.browser()?)?;
        self.count(cargo.env("WASM_BINDGEN_USE_BROWSER", "1"))
    }

    fn journeys(&self) -> Result<Tally> {
        let browser = self.browser()?;
        ensure!(
            self.level != Level::Ci || !browser.is_headless_shell(),
            "--ci needs an ordinary Chrome or Chromium, but {} is a headless shell",
            browser.chrome.display()
        );
        let journeys = selection::journeys(self.filter)?;
        for journey in &journeys {
            println!("   {}", journey.name);
        }
        self.count(&mut site_tests::pages(self.project, browser, &journeys)?)
    }

    /// The tests of a browser suite that belong to this level and have not run as journeys.
    fn rest_of(&self, journeys: &[Test], slow: &[Test]) -> Selection<'_> {
        if let Some(filter) = self.filter {
            return Selection::Matching(filter);
        }
        let mut left_out = Vec::new();
        if self.suites.contains(&Suite::Journeys) {
            left_out.extend(journeys);
        }
        if self.level == Level::Ci {
            left_out.extend(slow);
        }
        Selection::Except(left_out)
    }

    fn lab(&self) -> Result<Tally> {
        let selection = self.rest_of(&[], selection::SLOW_LAB);
        self.count(&mut site_tests::lab(self.project, &self.browser()?.fastest(), &selection)?)
    }

    fn site(&self) -> Result<Tally> {
        let selection = self.rest_of(selection::JOURNEYS, selection::SLOW_SITE);
        self.count(&mut site_tests::site(self.project, &self.browser()?.fastest(), &selection)?)
    }

    fn npm(&self) -> Result<Tally> {
        let purpose = if self.is_deep() { npm::Purpose::Release } else { npm::Purpose::Tests };
        let package = npm::build(self.project, self.ready()?.toolchain, purpose)?;
        let selection = match self.filter {
            Some(filter) => Selection::Matching(filter),
            None if self.level == Level::Ci => Selection::Except(selection::SLOW_NPM.to_vec()),
            None => Selection::ALL,
        };
        let cli = match self.filter {
            Some(_) => None,
            None if self.level == Level::Ci => Some(Selection::Only(selection::CLI_SAMPLE)),
            None => Some(Selection::Except(selection::NATIVE_CLI.to_vec())),
        };
        let mut tally = package_tests::test(self.project, &package, &selection, cli.as_ref())?;
        let mut course = site_tests::course(self.project, &self.browser()?.fastest(), &package, &selection)?;
        tally.add(Tally::of_part(&mut course, &selection)?);
        Ok(transcript::require_tests(tally))
    }

    fn frameworks(&self) -> Result<Tally> {
        let package = npm::build(self.project, self.ready()?.toolchain, npm::Purpose::Tests)?;
        let selection = self.filter.map_or(Selection::ALL, Selection::Matching);
        self.count(&mut site_tests::frameworks(self.project, self.browser()?, &package, &selection)?)
    }

    fn smoke(&self) -> Result<Tally> {
        let project = self.project.with_smoke_site();
        setup::optimizers()?;
        let build = Build::new(&project, self.ready()?.toolchain, Mode::Small);
        under("build the optimized front page", || build.program(&SIMPLE_VIEW)).0?;
        site::begin(&project)?;
        // With the whole optimized site, the sizes are the suite `downloads`.
        let mut tally = if self.is_optimized { Tally::default() } else { sizes::check_front_page(&project.dist())? };
        tally.add(self.count(&mut site_tests::pages(&project, self.browser()?, selection::SMOKE)?)?);
        Ok(tally)
    }

    fn wasm_pack(&self) -> Result<Tally> {
        setup::wasm_pack()?;
        let mut tally = Tally::default();
        for place in [&["--node"][..], &["--headless", "--chrome"]] {
            let mut wasm_pack = command("wasm-pack");
            wasm_pack.current_dir(self.project.root()).arg("test").args(place);
            self.ready()?.toolchain.choose_for(&mut wasm_pack, self.project);
            in_browser(&mut wasm_pack, self.project, self.browser()?)?;
            tally.add(self.count(&mut wasm_pack)?);
        }
        Ok(tally)
    }
}

fn native_tests(project: &Project, filter: Option<&str>, level: Level) -> Command {
    let mut cargo = native::tests(project);
    // The student's tests fail until the blanks are filled, and the other package has none.
    cargo.args(["--workspace", "--exclude=student", "--exclude=replicarium-bindgen"]).args(filter);
    if let Level::Deep(seconds) = level {
        // With all seeds, the tests' own models are worth optimizing.
        cargo.args(["--config", "profile.test.package.replicarium.opt-level=1", "--", "--include-ignored"]);
        cargo.env(DEEP, "1").env("REPLICARIUM_DEEP_SECONDS", seconds.to_string());
    } else {
        cargo.args(native::with_slow_tests());
    }
    cargo
}
