//! Compiles the site's programs.

pub mod manual;
pub mod notices;
pub mod npm;
pub mod offline;
mod parts;
pub mod programs;
pub mod scorm;
pub mod site;
pub mod sizes;
pub mod student_copies;
pub mod trunk;
pub mod workshop;

use std::path::PathBuf;
use std::process::Command;
use std::thread;

use anyhow::{Context as _, Result, anyhow};

use crate::build::programs::{LAB, NINES, Program, SIMPLE_VIEW};
use crate::project::Project;
use crate::setup::{self, Need, Ready, TARGET, Toolchain};
use crate::system::headings::under;
use crate::system::process::{Beside, command, compile};

/// The packages and features of the quick site and of the Wasm tests. Cargo resolves features for all the packages that
/// are named, and for their tests if any target is an example or a test. So these builds share every library.
pub const QUICK_BUILD: [&str; 13] = [
    "--profile",
    "quick",
    "--package",
    "replicarium",
    "--package",
    "replicarium-player",
    "--package",
    "replicarium-nines",
    "--package",
    "replicarium-api",
    "--no-default-features",
    "--features",
    "replicarium/playground,replicarium/course,replicarium-player/program",
];

/// The build folder of `Mode::Smallest`.
const SMALLEST_TARGET: &str = "wasm-smallest";

/// How the site is built.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    /// For size, and split into parts that are downloaded on demand.
    Small,
    /// Like `Small`, with the standard library compiled for size too where the toolchain has its source.
    Smallest,
    /// Incrementally, and only lightly optimized.
    Quick,
    /// Like `Quick`, with the protocol that students write.
    Student,
}

impl Mode {
    pub fn is_optimized(self) -> bool {
        matches!(self, Self::Small | Self::Smallest)
    }

    /// Sets up what this kind of build needs. The front page is compiled beside any installation.
    pub fn set_up(self, project: &Project, needs: &[Need]) -> Result<Ready> {
        let front_page = |toolchain| Build { project, toolchain, mode: Self::Quick }.start(&SIMPLE_VIEW);
        let ready = setup::setup_beside(project, needs, if self == Self::Quick { Some(&front_page) } else { None })?;
        if self.is_optimized() {
            setup::optimizers()?;
        }
        Ok(ready)
    }
}

/// Builds the whole site.
pub fn build(project: &Project, toolchain: Toolchain, mode: Mode) -> Result<()> {
    let build = Build::new(project, toolchain, mode);
    let all = || {
        if !programs::folder(project, &LAB).is_dir() {
            println!("The first time, this takes several minutes.");
        }
        // Each program is bound and optimized while the next one compiles.
        thread::scope(|scope| {
            let mut bindings = Vec::new();
            for program in [&SIMPLE_VIEW, &LAB, &NINES] {
                println!("Compiling {}", program.title);
                compile(&mut build.cargo(program))?;
                bindings.push(scope.spawn(|| build.bind(program)));
            }
            bindings.into_iter().try_for_each(|binding| binding.join().map_err(|_| anyhow!("a binding panicked"))?)
        })?;
        assemble(project)
    };
    under("build the site", all).0.context("the site can't be built")
}

/// Builds a split lab from the libraries of the quick site, which takes a fraction of the time of optimizing it.
///
/// It leaves out the engine's feature `on-demand`, because the lab loads every protocol at its start.
pub fn quick_split_lab(project: &Project, toolchain: Toolchain) -> Result<()> {
    let build = Build::new(project, toolchain, Mode::Quick);
    let mut cargo = build.cargo(&SIMPLE_VIEW);
    cargo.args(["--package", "split-lab", "--features", "split-lab/split", "--bin", "split-lab"]);
    compile(&mut cargo).context("the split lab can't be compiled")?;
    programs::bind(project, &LAB, &build.output().join("split-lab.wasm"), true, None)
}

/// Writes the whole site, from programs that are already built.
pub fn assemble(project: &Project) -> Result<()> {
    site::begin(project)?;
    site::add(project, &NINES)?;
    site::finish(project)?;
    workshop::add(project)?;
    manual::add(project)
}

/// One way to build, on this machine.
pub struct Build<'a> {
    project: &'a Project,
    toolchain: Toolchain,
    mode: Mode,
}

impl<'a> Build<'a> {
    pub fn new(project: &'a Project, toolchain: Toolchain, mut mode: Mode) -> Self {
        if mode == Mode::Smallest && !toolchain.has_std_source() {
            println!(
                "--smallest needs the source of the standard library (`rustup component add rust-src`); \
                 building the usual way"
            );
            mode = Mode::Small;
        }
        Self { project, toolchain, mode }
    }

    /// Compiles a program and makes its bindings.
    pub fn program(&self, program: &Program) -> Result<()> {
        compile(&mut self.cargo(program)).with_context(|| format!("{} can't be compiled", program.title))?;
        self.bind(program)
    }

    /// Starts to compile a program in the background.
    pub fn start(&self, program: &Program) -> Result<Beside> {
        Beside::start(&mut self.cargo(program))
    }

    fn is_split(&self, program: &Program) -> bool {
        program.split_feature.is_some() && self.mode.is_optimized() && setup::has_splitter()
    }

    fn cargo(&self, program: &Program) -> Command {
        let mut cargo = command("cargo");
        let task = if self.is_split(program) { "rustc" } else { "build" };
        cargo.current_dir(self.project.root()).args([task, "--target", TARGET]).args(program.target);
        self.toolchain.choose_for(&mut cargo, self.project);
        match self.mode {
            Mode::Quick | Mode::Student => cargo.args(QUICK_BUILD).args(SIMPLE_VIEW.target),
            // Each has a build of its own, so that it gets no feature of another.
            Mode::Small | Mode::Smallest => cargo.args(["--profile", "release-small"]).args(program.alone),
        };
        if self.mode == Mode::Student {
            cargo.args(["--features", "replicarium/student"]);
        }
        if self.mode == Mode::Smallest {
            cargo
                .env("RUSTC_BOOTSTRAP", "1")
                .env("CARGO_UNSTABLE_BUILD_STD", "std,panic_abort")
                .env("CARGO_UNSTABLE_BUILD_STD_FEATURES", "optimize_for_size")
                // None of its parts fit the usual build.
                .env("CARGO_TARGET_DIR", self.project.target().join(SMALLEST_TARGET));
        }
        if self.is_split(program)
            && let Some(feature) = program.split_feature
        {
            cargo.args(["--features", feature, "--", "-Clink-arg=--emit-relocs"]);
        }
        cargo
    }

    fn output(&self) -> PathBuf {
        let (target, profile) = match self.mode {
            Mode::Quick | Mode::Student => (self.toolchain.target(self.project), "quick"),
            Mode::Small => (self.toolchain.target(self.project), "release-small"),
            Mode::Smallest => (self.project.target().join(SMALLEST_TARGET), "release-small"),
        };
        target.join(TARGET).join(profile)
    }

    fn bind(&self, program: &Program) -> Result<()> {
        let optimizer = if self.mode.is_optimized() { setup::wasm_opt() } else { None };
        programs::bind(
            self.project,
            program,
            &self.output().join(program.built),
            self.is_split(program),
            optimizer.as_deref(),
        )
    }
}
