//! The suites of tests, and which of them a command runs.

use clap::ValueEnum;

use crate::setup::Need;

/// How much is tested. Each level includes the one before.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// The Wasm tests, and journeys through the site that `serve` builds. The product is not built natively.
    Usual,
    /// With the native tests, most other browser tests, a short npm suite, and the optimized front page.
    Ci,
    /// With the rest, on the whole optimized site.
    Full,
    /// With whole matrices, new random seeds for this many seconds, other browsers and real servers.
    Deep(u32),
}

impl Level {
    fn command(self) -> &'static str {
        match self {
            Self::Usual => "cargo xtask test",
            Self::Ci => "cargo xtask test --ci",
            Self::Full => "cargo xtask test --full",
            Self::Deep(_) => "cargo xtask test --deep",
        }
    }
}

/// A part of the tests that can be run by itself. `cargo xtask test` reports them in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Suite {
    /// The protocols' state machines, whole clusters, scenarios and exercises, as Wasm in Node.
    Node,
    /// The engine's golden traces as Wasm in headless Chrome.
    Chrome,
    /// The page's components in headless Chrome.
    Components,
    /// A few seeds of each family of random runs, as Wasm in Node.
    Random,
    /// What `cargo test` runs, and the slow tests that it leaves out (--ci).
    Native,
    /// Free play, a demo, the lab, a lesson and a challenge, in an ordinary browser.
    Journeys,
    /// Our Raft against that of TiKV (--ci).
    Tikv,
    /// The lab and the course, end to end (--ci).
    Lab,
    /// The front page, figures in other pages, and the course inside learning platforms (--ci).
    Site,
    /// The guide's six steps in Safari's engine, on Linux (--ci).
    Webkit,
    /// `cargo xtask serve` as a newcomer uses it (--ci).
    Serve,
    /// The npm package, installed (--ci).
    Npm,
    /// The optimized front page with its parts and their sizes, and the split lab (--ci).
    Smoke,
    /// The sizes of the optimized site's downloads (--full).
    Downloads,
    /// The figure in React, Vite and reveal.js (--full).
    Frameworks,
    /// `trunk build` and `trunk serve` (--full).
    Trunk,
    /// `wasm-pack test`, in Node and in Chrome (--full).
    WasmPack,
    /// `cargo package`, and `cargo install` of a copy of the sources (--full).
    Install,
    /// The solution of the students' protocol as Wasm in Node (--deep).
    Solution,
    /// The front page in Firefox and in Safari's engine (--deep).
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

    /// For each level, a line with its command and with those of its suites that are not `chosen`.
    pub fn left_out(chosen: &[Self]) -> Vec<String> {
        let line = |command: &str, suites: &str| format!("  {command:<25}{suites}");
        let mut lines = Vec::new();
        if !chosen.contains(&Self::Native) {
            lines.push(line("cargo test", "native, without its slow tests"));
        }
        for level in [Level::Usual, Level::Ci, Level::Full, Level::Deep(0)] {
            let suites =
                Self::value_variants().iter().filter(|suite| suite.level() == level && !chosen.contains(suite));
            let names: Vec<String> = suites.map(|suite| suite.name()).collect();
            if !names.is_empty() {
                lines.push(line(level.command(), &names.join(", ")));
            }
        }
        lines
    }

    /// The lowest level that runs it.
    fn level(self) -> Level {
        match self {
            Self::Random | Self::Node | Self::Chrome | Self::Components | Self::Journeys => Level::Usual,
            Self::Native
            | Self::Tikv
            | Self::Lab
            | Self::Site
            | Self::Webkit
            | Self::Serve
            | Self::Npm
            | Self::Smoke => Level::Ci,
            Self::Downloads | Self::Frameworks | Self::Trunk | Self::WasmPack | Self::Install => Level::Full,
            Self::Solution | Self::Browsers | Self::Slurm | Self::Databases => Level::Deep(0),
        }
    }

    /// Its name on the command line.
    pub fn name(self) -> String {
        self.to_possible_value().map_or_default(|value| value.get_name().to_owned())
    }

    /// Its heading in the output.
    pub fn title(self) -> &'static str {
        match self {
            Self::Native => "native tests",
            Self::Node => "engine in Node",
            Self::Chrome => "engine in headless Chrome",
            Self::Components => "components in headless Chrome",
            Self::Journeys => "journeys in a browser",
            Self::Random => "random runs in Node",
            Self::Tikv => "Raft against TiKV",
            Self::Smoke => "optimized front page, split lab",
            Self::WasmPack => "wasm-pack test",
            Self::Lab => "the lab and the course",
            Self::Site => "front page, figures, platforms",
            Self::Webkit => "the guide in WebKit",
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

    /// Whether it needs the tools that build for Wasm.
    pub fn needs_wasm(self) -> bool {
        self.needs_site() || !self.needs().is_empty()
    }

    /// The tools that it needs in addition to those.
    pub fn needs(self) -> &'static [Need] {
        match self {
            Self::Node | Self::Random | Self::Solution => &[Need::TestRunner],
            Self::Chrome | Self::Components | Self::WasmPack => &[Need::TestRunner, Need::Browser],
            Self::Journeys | Self::Lab | Self::Serve | Self::Trunk | Self::Smoke | Self::Frameworks => Need::SITE,
            Self::Site => &[Need::Playwright, Need::Platforms, Need::Browser],
            Self::Npm => &[Need::Playwright, Need::Platforms, Need::PackageTests, Need::Browser],
            Self::Native
            | Self::Tikv
            | Self::Downloads
            | Self::Install
            | Self::Webkit
            | Self::Browsers
            | Self::Slurm
            | Self::Databases => &[],
        }
    }

    /// Its test programs that share the libraries of the quick site.
    pub fn wasm_programs(self) -> &'static [&'static str] {
        match self {
            Self::Node => &["protocol", "portable", "survival"],
            Self::Chrome => &["portable"],
            Self::Components => &["components"],
            Self::Random => &["random"],
            _ => &[],
        }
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
                | Self::Smoke
                | Self::Frameworks
                | Self::Webkit
                | Self::Browsers
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_suites_that_are_left_out_are_named_with_their_commands() {
        let lines = Suite::left_out(&Suite::chosen(&[], &[Suite::Journeys], Level::Usual));
        assert_eq!(lines[0], "  cargo test               native, without its slow tests");
        assert_eq!(lines[1], "  cargo xtask test         journeys");
        assert!(lines[2].starts_with("  cargo xtask test --ci    native, tikv, lab"), "{lines:?}");
        assert_eq!(Suite::left_out(&Suite::chosen(&[], &[], Level::Deep(1))), Vec::<String>::new());
    }
}
