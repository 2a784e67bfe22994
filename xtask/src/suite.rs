//! The suites of tests, and which of them a command runs.

use clap::ValueEnum;

use crate::setup::Scope;

/// How much is tested. Each level includes the one before.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// The native and Wasm tests, and a journey through each view of the site that `serve` builds.
    Usual,
    /// With the other browser tests except layout matrices, a short npm suite, and the optimized front page.
    Ci,
    /// With the rest, on the whole optimized site.
    Full,
    /// With whole matrices, new random seeds for this many seconds, other browsers and real servers.
    Deep(u32),
}

/// A part of the tests that can be run by itself. `cargo xtask test` reports them in this order.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Suite {
    /// The engine as Wasm in Node.
    Node,
    /// The engine's golden traces as Wasm in headless Chrome.
    Chrome,
    /// The page's components in headless Chrome.
    Components,
    /// Unit tests, the engine's suites, random runs and the command line.
    Native,
    /// About 40 tests of `lab` and `site`, through every view, in an ordinary browser.
    Journeys,
    /// Our Raft against that of TiKV (--ci).
    Tikv,
    /// The lab and the course, end to end (--ci).
    #[value(alias = "page")]
    Lab,
    /// The front page, figures in other pages, and the course inside learning platforms (--ci).
    #[value(alias = "platforms")]
    Site,
    /// `cargo xtask serve` as a newcomer uses it (--ci).
    Serve,
    /// `trunk build` and `trunk serve` (--ci).
    Trunk,
    /// The npm package, installed (--ci).
    Npm,
    /// The optimized front page and its parts, and their sizes (--ci).
    Smoke,
    /// The sizes of the optimized site's downloads (--full).
    Downloads,
    /// The figure in React, Vite and reveal.js (--full).
    Frameworks,
    /// `wasm-pack test`, in Node and in Chrome (--full).
    WasmPack,
    /// `cargo package`, and `cargo install` of the last commit (--full).
    Install,
    /// The solution of the students' protocol as Wasm in Node (--deep).
    Solution,
    /// The front page in Firefox and `WebKit` (--deep).
    Browsers,
    /// The array script against a real Slurm (--deep).
    Slurm,
    /// Failure cases on real database servers (--deep).
    Databases,
}

impl Suite {
    /// The suites that are named, or else all of a level that are not skipped.
    pub fn chosen(only: &[Self], skipped: &[Self], level: Level) -> Vec<Self> {
        let is_usual = |suite: &Self| only.is_empty() && suite.level() <= level && !skipped.contains(suite);
        Self::value_variants().iter().copied().filter(|suite| only.contains(suite) || is_usual(suite)).collect()
    }

    /// The lowest level that runs it.
    fn level(self) -> Level {
        match self {
            Self::Native | Self::Node | Self::Chrome | Self::Components | Self::Journeys => Level::Usual,
            Self::Tikv | Self::Lab | Self::Site | Self::Serve | Self::Trunk | Self::Npm | Self::Smoke => Level::Ci,
            Self::Downloads | Self::Frameworks | Self::WasmPack | Self::Install => Level::Full,
            Self::Solution | Self::Browsers | Self::Slurm | Self::Databases => Level::Deep(0),
        }
    }

    /// Its heading in the output.
    pub fn title(self) -> &'static str {
        match self {
            Self::Native => "native tests",
            Self::Node => "engine in Node",
            Self::Chrome => "engine in headless Chrome",
            Self::Components => "components in headless Chrome",
            Self::Journeys => "journeys through every view",
            Self::Tikv => "Raft against TiKV",
            Self::Smoke => "the optimized front page",
            Self::WasmPack => "wasm-pack test",
            Self::Lab => "the lab and the course",
            Self::Site => "front page, figures, platforms",
            Self::Downloads => "the sizes of downloads",
            Self::Frameworks => "React, Vite and reveal.js",
            Self::Serve => "cargo xtask serve",
            Self::Trunk => "Trunk",
            Self::Npm => "the npm package, installed",
            Self::Install => "the crates, packaged and installed",
            Self::Solution => "the students' solution in Node",
            Self::Browsers => "Firefox and WebKit",
            Self::Slurm => "the array script on Slurm",
            Self::Databases => "cases on real databases",
        }
    }

    /// The tools that it needs in addition to Rust.
    pub fn scope(self) -> Option<Scope> {
        (!matches!(self, Self::Native | Self::Tikv | Self::Install | Self::Slurm | Self::Databases))
            .then_some(Scope::Everything)
    }

    /// Whether it tests the built site.
    pub fn needs_site(self) -> bool {
        matches!(
            self,
            Self::Journeys
                | Self::Lab
                | Self::Site
                | Self::Downloads
                | Self::Trunk
                | Self::Npm
                | Self::Frameworks
                | Self::Browsers
        )
    }
}
