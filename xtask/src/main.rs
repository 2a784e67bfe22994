//! The project's own tool: `cargo xtask setup | serve | build | manual | npm | scorm | test | student | bench | check | shots`.
//!
//! It installs only the tools that are missing, and runs every build and test in the same way on a laptop, on a build
//! server and on a machine that reaches only package registries.

// `wasm-pack test` builds every program of the workspace, and this one is empty there.
#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

mod bench;
mod build;
mod check;
mod fuzz;
mod pictures;
mod project;
mod serve;
mod setup;
mod system;
mod tally;
mod test;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Result;
use clap::{Parser, Subcommand, ValueEnum};

use crate::bench::bench_page;
use crate::build::{Mode, manual, notices, npm, scorm, sizes, trunk};
use crate::pictures::{animation, placeholder, screenshots, shots};
use crate::project::{Project, SiteUse};
use crate::setup::Need;
use crate::test::selection::Selection;
use crate::test::suite::{Level, Suite};
use crate::test::{cross_browser, package_tests, rustc_wrapper, selection, transcript, wasm_tests};

/// The playground's set-up, builds and tests.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    task: Task,
}

#[derive(Subcommand)]
enum Task {
    /// Install the tools now. Other commands install those that they need by themselves.
    Setup {
        /// Install this tool instead. Only its own suite needs it.
        tool: Option<SuiteTool>,
    },
    /// Build the site quickly, the front page first, and serve it on this machine.
    Serve {
        /// The port to serve on; the next free one is taken when it is in use.
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Open the page in the default browser.
        #[arg(long)]
        open: bool,
        /// With the protocol in `examples/student/`, for links to its runs.
        #[arg(long)]
        student: bool,
        /// Use the tests' folder, so that the test of this command leaves a running one alone.
        #[arg(long, hide = true)]
        in_test_folder: bool,
    },
    /// Build the optimized site into `dist/` and print the sizes of what a visitor downloads.
    Build {
        /// Compile the standard library for size too, where the toolchain can.
        #[arg(long)]
        smallest: bool,
        /// Build as `serve` does: incrementally, and only lightly optimized.
        #[arg(long, conflicts_with = "smallest")]
        quick: bool,
    },
    /// Build the site for Trunk, which runs this by itself.
    #[command(hide = true)]
    TrunkHook,
    /// Run a Wasm test program for cargo, which calls this by itself.
    #[command(hide = true, disable_help_flag = true)]
    WasmTestRunner {
        #[arg(allow_hyphen_values = true)]
        arguments: Vec<OsString>,
    },
    /// Build only the manual, into the site that `serve` has built. A running `serve` shows it after a reload.
    Manual,
    /// Build the site, and the npm package with it into `dist-npm/` and print its sizes.
    Npm {
        /// Test it too, packed and installed.
        #[arg(long)]
        test: bool,
        /// Use the build of `serve`. That is enough to write tests, preview a course and grade, but not for hosting.
        #[arg(long)]
        quick: bool,
    },
    /// Build the page and make SCORM packages of it in `dist-scorm/`, for learning platforms.
    Scorm {
        /// What is assigned: built-in exercises, or files in TOML; without any, the whole course.
        exercises: Vec<String>,
    },
    /// Test the Wasm build that `serve` makes: in Node and Chrome, and with journeys through the site.
    Test {
        /// Only this suite. A flag in parentheses names the lowest level that includes it.
        suite: Option<Suite>,
        /// Only the tests with this in their names.
        filter: Option<String>,
        /// Only these suites, separated by commas.
        #[arg(
            long,
            value_name = "SUITES",
            value_delimiter = ',',
            hide_possible_values = true,
            conflicts_with = "suite"
        )]
        only: Vec<Suite>,
        /// Leave these suites out, separated by commas.
        #[arg(long, value_name = "SUITES", value_delimiter = ',', hide_possible_values = true, conflicts_with_all = ["suite", "only"])]
        skip: Vec<Suite>,
        /// Print each test's result, and not only the failures.
        #[arg(long)]
        verbose: bool,
        /// Also the native tests with the slow ones, most other browser tests, a short npm
        /// suite, and the optimized front page.
        #[arg(long)]
        ci: bool,
        /// Like --ci, on the whole optimized site, with all browser and npm tests, wasm-pack and the installation.
        #[arg(long)]
        full: bool,
        /// Like --full, with whole matrices, new random seeds for this many seconds, other browsers, a real Slurm,
        /// and real databases.
        #[arg(long, value_name = "SECONDS", num_args = 0..=1, default_missing_value = "3600")]
        deep: Option<u32>,
    },
    /// Test the front page of an already built site in Firefox and WebKit, as `test --deep` does.
    Browsers {
        /// The folder with the built site, instead of `dist/`.
        site: Option<PathBuf>,
    },
    /// Test the protocol in `examples/student/` as Wasm, in Node. To test it natively, run `cargo test -p student`.
    Student {
        /// In headless Chrome instead.
        #[arg(long)]
        chrome: bool,
    },
    /// Run coverage-guided fuzzing on the readers of external input.
    Fuzz {
        /// Only the targets with this in their name.
        #[arg(default_value = "")]
        filter: String,
        /// How long for each target; 0 only minimizes its corpus.
        #[arg(long, default_value_t = 60)]
        seconds: u32,
    },
    /// Measure the engine natively and in Node, and compare.
    Bench {
        /// Measure the built page instead: its frames, seeks, memory, first paint and size.
        #[arg(long)]
        page: bool,
        /// Measure the search instead, as Wasm in Node, beside random chaos.
        #[arg(long, conflicts_with = "page")]
        search: bool,
        /// Measure the durability sampler instead, natively and as Wasm in Node, beside plain sampling.
        #[arg(long, conflicts_with_all = ["page", "search"])]
        durability: bool,
        /// Measure instead how much longer each method of `Cluster` and each command takes at ten times the size.
        #[arg(long, conflicts_with_all = ["page", "search", "durability"])]
        growth: bool,
        /// Time one headless test instead, natively, beside the same test in turmoil.
        #[arg(long, conflicts_with_all = ["page", "search", "durability", "growth"])]
        turmoil: bool,
        /// Compare the working tree's rates with those of this commit, which may be a branch or a tag.
        #[arg(long, value_name = "COMMIT", conflicts_with_all = ["page", "search", "durability", "growth", "turmoil"])]
        against: Option<String>,
    },
    /// Check format, lints, types, docs and licences. The lints need one particular version of Rust.
    Check {
        /// Only the lints and types of JavaScript.
        #[arg(long)]
        javascript: bool,
    },
    /// Update `THIRD-PARTY-NOTICES.txt` after a change of dependencies.
    Notices,
    /// Record the README's animation of the front page.
    Animation,
    /// Record the pictures that the page shows while it loads, into `static/placeholder/pictures/`.
    Placeholder,
    /// Take the manual's screenshots again, into `docs/pictures/`.
    Screenshots,
    /// Save pictures of each view into a folder, to review a change.
    Shots {
        /// The folder to save them in.
        #[arg(long, default_value = "shots")]
        out: PathBuf,
    },
}

#[derive(Clone, Copy, ValueEnum)]
enum SuiteTool {
    Trunk,
    WasmPack,
}

fn main() -> ExitCode {
    if let Some(code) = rustc_wrapper::run_if_called() {
        return code;
    }
    match run(Cli::parse().task) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(task: Task) -> Result<ExitCode> {
    let project = Project::find()?;
    let clean = match task {
        Task::Setup { tool: None } => setup::setup(&project, Need::ALL).and_then(|_| setup::mdbook())?,
        Task::Setup { tool: Some(SuiteTool::Trunk) } => setup::trunk().map(|()| true)?,
        Task::Setup { tool: Some(SuiteTool::WasmPack) } => setup::wasm_pack().map(|()| true)?,
        Task::Serve { port, open, student, in_test_folder } => {
            let mode = if student { Mode::Student } else { Mode::Quick };
            let site_use = if in_test_folder { SiteUse::Tested } else { SiteUse::Served };
            serve::build_and_serve(&project.with_quick_site(site_use), mode, port, open).map(|()| true)?
        }
        Task::Build { smallest, quick } => {
            let mode = match (smallest, quick) {
                (true, _) => Mode::Smallest,
                (false, true) => Mode::Quick,
                (false, false) => Mode::Small,
            };
            build::build(&project, mode.set_up(&project, &[])?.toolchain, mode)?;
            if !quick {
                sizes::check_site(&project.dist())?;
            }
            true
        }
        Task::TrunkHook => trunk::hook(&project).map(|()| true)?,
        Task::WasmTestRunner { arguments } => wasm_tests::run_program(&project, &arguments)?,
        Task::Manual => manual::add(&project.with_quick_site(SiteUse::Served)).map(|()| true)?,
        Task::Npm { test, quick: true } => {
            make_package(&project.with_quick_site(SiteUse::Packaged), Mode::Quick, test)?
        }
        Task::Npm { test, quick: false } => make_package(&project, Mode::Small, test)?,
        Task::Scorm { exercises } => {
            let ready = Mode::Small.set_up(&project, &[])?;
            build::build(&project, ready.toolchain, Mode::Small)?;
            scorm::package(&project, &exercises)?;
            true
        }
        Task::Test { suite, filter, mut only, skip, verbose, ci, full, deep } => {
            transcript::set_verbose(verbose);
            let level = match deep {
                Some(seconds) => Level::Deep(seconds),
                None if full => Level::Full,
                None if ci => Level::Ci,
                None => Level::Usual,
            };
            if suite == Some(Suite::Journeys) {
                selection::journeys(filter.as_deref())?;
            }
            only.extend(suite);
            test::test(&project, &Suite::chosen(&only, &skip, level), filter.as_deref(), level)
        }
        Task::Browsers { site } => cross_browser::test(&project, &site.unwrap_or_else(|| project.dist()))?.failed == 0,
        Task::Student { chrome } => {
            let ready = setup::setup(&project, if chrome { Suite::Chrome.needs() } else { Suite::Node.needs() })?;
            wasm_tests::student(&project, &ready, chrome)?
        }
        Task::Fuzz { filter, seconds } => fuzz::fuzz(&project, &filter, seconds)?,
        Task::Bench { against: Some(commit), .. } => bench::against::compare(&project, &commit).map(|()| true)?,
        Task::Bench { search: true, .. } => bench::search(&project)?,
        Task::Bench { durability: true, .. } => bench::durability(&project)?,
        Task::Bench { growth: true, .. } => bench::growth(&project)?,
        Task::Bench { turmoil: true, .. } => bench::turmoil(&project)?,
        Task::Bench { page: false, .. } => bench::bench(&project)?,
        Task::Bench { page: true, .. } => bench_page::bench(&project)?,
        Task::Check { javascript } => check::check(&project, javascript),
        Task::Notices => notices::update(&project).map(|()| true)?,
        Task::Animation => animation::record(&project).map(|()| true)?,
        Task::Placeholder => placeholder::record(&project).map(|()| true)?,
        Task::Screenshots => screenshots::take(&project).map(|()| true)?,
        Task::Shots { out } => shots::shots(&project, &out)?,
    };
    Ok(if clean { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Returns whether its tests, if any, have passed.
fn make_package(project: &Project, mode: Mode, test: bool) -> Result<bool> {
    let ready = mode.set_up(project, if test { &[Need::PackageTests] } else { &[] })?;
    build::build(project, ready.toolchain, mode)?;
    let purpose = if mode.is_optimized() { npm::Purpose::Release } else { npm::Purpose::Quick };
    let package = npm::build(project, ready.toolchain, purpose)?;
    sizes::print(&package)?;
    if purpose == npm::Purpose::Quick {
        println!("\nThe package in dist-npm/ is a quick build. For a site that you host, run `cargo xtask npm`.");
    }
    let cli = Selection::Except(selection::NATIVE_CLI.to_vec());
    Ok(!test || package_tests::test(project, &package, &Selection::ALL, Some(&cli))?.failed == 0)
}
