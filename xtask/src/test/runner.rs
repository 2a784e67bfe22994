//! What each suite runs.

use std::process::Command;
use std::thread;

use anyhow::{Context as _, Result, anyhow, ensure};

use crate::build::programs::SIMPLE_VIEW;
use crate::build::{self, Build, Mode, npm, sizes};
use crate::project::Project;
use crate::setup::browser::Browser;
use crate::setup::{self, Ready};
use crate::system::process::{Beside, command, compile};
use crate::tally::Tally;
use crate::test::install::Packages;
use crate::test::selection::{Selection, Test};
use crate::test::suite::{Level, Suite};
use crate::test::wasm_tests::{in_browser, wasm};
use crate::test::{cross_browser, databases, install, native, package_tests, selection};
use crate::test::{site_tests, slurm, transcript, wasm_tests};

/// Node runs the portable tests on the same JavaScript engine, so Chrome runs only those that compare bits.
const IN_CHROME: &str = "golden";

/// Makes the tests run their whole matrices, and all their seeds.
const DEEP: &str = "REPLICARIUM_DEEP";

const NOT_SET_UP: &str = "the set-up failed; above it says what is missing and how to get it";

/// What the suites of one command share.
pub struct Runner<'a> {
    pub project: &'a Project,
    pub suites: &'a [Suite],
    pub filter: Option<&'a str>,
    pub level: Level,
    pub ready: Option<&'a Ready>,
    pub is_optimized: bool,
}

impl Runner<'_> {
    pub fn run(&self, suite: Suite) -> Result<Tally> {
        let Self { project, filter, .. } = *self;
        match suite {
            Suite::Native => Tally::run_command(&mut native_tests(project, filter, self.level)),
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
            Suite::Webkit => cross_browser::guide_in_webkit(&self.most_optimized_site()),
            Suite::Browsers => cross_browser::test(project, &project.dist()),
            Suite::Slurm => slurm::test(project),
            Suite::Databases => databases::test(project, filter),
        }
    }

    fn is_deep(&self) -> bool {
        matches!(self.level, Level::Deep(_))
    }

    pub fn ready(&self) -> Result<&Ready> {
        self.ready.context(NOT_SET_UP)
    }

    fn browser(&self) -> Result<&Browser> {
        self.ready()?.browser.as_ref().context("there is no browser with its driver")
    }

    fn count(&self, runner: &mut Command) -> Result<Tally> {
        Tally::run_command(runner.envs(self.is_deep().then_some((DEEP, "1"))))
    }

    /// One command compiles the programs of all suites, so that they are compiled side by side.
    pub fn compile_wasm_tests(&self) -> Result<()> {
        compile(wasm_tests::test_command(self.project, self.ready()?, self.suites).arg("--no-run"))
    }

    pub fn wasm_tests(&self, suite: Suite) -> Result<Command> {
        let mut cargo = wasm_tests::test_command(self.project, self.ready()?, &[suite]);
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
        self.count(&mut site_tests::site(&self.most_optimized_site(), &self.browser()?.fastest(), &selection)?)
    }

    /// Whether the front page is optimized and the lab is split, although the site is a quick one.
    pub fn has_smoke_site(&self) -> bool {
        self.suites.contains(&Suite::Smoke) && !self.is_optimized
    }

    /// An optimized page is what visitors get, and it takes a browser less time to compile.
    fn most_optimized_site(&self) -> Project {
        if self.has_smoke_site() { self.project.with_smoke_site() } else { self.project.clone() }
    }

    pub fn start_optimized_front_page(&self) -> Result<Beside> {
        setup::optimizers()?;
        Build::new(self.project, self.ready()?.toolchain, Mode::Small).start(&SIMPLE_VIEW)
    }

    pub fn finish_smoke_site(&self, compiler: Beside) -> Result<()> {
        let project = self.project.with_smoke_site();
        let toolchain = self.ready()?.toolchain;
        compiler.finish(None)?;
        // Splitting and wasm-opt use one core for much of their time.
        thread::scope(|scope| {
            let lab = scope.spawn(|| build::quick_split_lab(&project, toolchain));
            Build::new(&project, toolchain, Mode::Small).program(&SIMPLE_VIEW)?;
            lab.join().map_err(|_| anyhow!("the build of the split lab panicked"))?
        })?;
        build::assemble(&project)
    }

    fn npm(&self) -> Result<Tally> {
        let purpose = if self.is_deep() { npm::Purpose::Release } else { npm::Purpose::Tests };
        let package = npm::build(self.project, self.ready()?.toolchain, purpose)?;
        let is_short = self.level == Level::Ci && self.filter.is_none();
        let selection = match self.filter {
            Some(filter) => Selection::Matching(filter),
            None if is_short => Selection::Except(selection::SLOW_NPM.to_vec()),
            None => Selection::ALL,
        };
        let is_whole = !is_short && self.filter.is_none();
        let cli = is_whole.then(|| Selection::Except(selection::NATIVE_CLI.to_vec()));
        let mut tally = package_tests::test(self.project, &package, &selection, cli.as_ref())?;
        if !is_short {
            let mut course = site_tests::course(self.project, &self.browser()?.fastest(), &package, &selection)?;
            tally.add(Tally::run_part(&mut course, &selection)?);
        }
        Ok(transcript::require_tests(tally))
    }

    fn frameworks(&self) -> Result<Tally> {
        let package = npm::build(self.project, self.ready()?.toolchain, npm::Purpose::Tests)?;
        let selection = self.filter.map_or(Selection::ALL, Selection::Matching);
        self.count(&mut site_tests::frameworks(self.project, self.browser()?, &package, &selection)?)
    }

    fn smoke(&self) -> Result<Tally> {
        let project = self.most_optimized_site();
        // With the whole optimized site, the sizes are the suite `downloads`.
        let mut tally = if self.is_optimized { Tally::default() } else { sizes::check_front_page(&project.dist())? };
        let mut tests = selection::SMOKE.to_vec();
        if self.filter.is_none() && [Suite::Journeys, Suite::Site].iter().all(|suite| self.suites.contains(suite)) {
            // The suite `site` has run the others on this page.
            tests.retain(|test| selection::JOURNEYS.contains(test));
        }
        tally.add(self.count(&mut site_tests::pages(&project, self.browser()?, &tests)?)?);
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

pub fn native_tests(project: &Project, filter: Option<&str>, level: Level) -> Command {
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
