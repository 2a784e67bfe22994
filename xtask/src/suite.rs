//! The suites of tests.

use clap::ValueEnum;

use crate::setup::Scope;

/// A part of the tests that can be run by itself. `cargo xtask test` runs them in this order.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Suite {
    /// Unit tests, the engine's suites, random runs and the command line.
    Native,
    /// The engine as Wasm in Node.
    Node,
    /// The engine as Wasm in headless Chrome.
    Chrome,
    /// The page's components in headless Chrome.
    Components,
    /// The built page, end to end.
    Page,
    /// The front page, figures in other pages, and the course inside learning platforms.
    Platforms,
    /// The npm package, installed.
    Npm,
    /// `cargo package`, and `cargo install` of the last commit.
    Install,
    /// The array script against a real Slurm. It runs only by name or with `--deep`.
    Slurm,
    /// Failure cases on real database servers. It runs only by name or with `--deep`.
    Databases,
}

impl Suite {
    /// One suite, or else all of CI that are not skipped.
    pub fn chosen(only: Option<Self>, skipped: &[Self]) -> Vec<Self> {
        let is_chosen = |suite: &Self| !matches!(suite, Self::Slurm | Self::Databases) && !skipped.contains(suite);
        let others = || Self::value_variants().iter().copied().filter(is_chosen).collect();
        only.map_or_else(others, |suite| vec![suite])
    }

    /// Its heading in the output.
    pub fn title(self) -> &'static str {
        match self {
            Self::Native => "native tests",
            Self::Node => "engine in Node",
            Self::Chrome => "engine in headless Chrome",
            Self::Components => "components in headless Chrome",
            Self::Page => "the built page, end to end",
            Self::Platforms => "front page, figures, platforms",
            Self::Npm => "the npm package, installed",
            Self::Install => "the crates, packaged and installed",
            Self::Slurm => "the array script on Slurm",
            Self::Databases => "cases on real databases",
        }
    }

    /// The tools that it needs in addition to Rust.
    pub fn scope(self) -> Option<Scope> {
        (!matches!(self, Self::Native | Self::Install | Self::Slurm | Self::Databases)).then_some(Scope::Everything)
    }

    /// Whether it tests the built site.
    pub fn needs_site(self) -> bool {
        matches!(self, Self::Page | Self::Platforms | Self::Npm)
    }
}
