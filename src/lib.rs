//! Replicarium: a terrarium for replicas.
//!
//! A deterministic replication engine with three front ends: a browser playground, a command line and a JavaScript
//! interface. Data flows one way. A [`world::Command`] goes into a [`session::Session`], the world advances and emits
//! [`world::Event`]s, and a [`world::View`] shows it at one moment.
//!
//! ```
//! use replicarium::session::{Scenario, Session};
//! use replicarium::sim::{ServerId, Span};
//! use replicarium::world::Command;
//!
//! let mut session = Session::new(&Scenario::all()[0], 61);
//! session.apply(Command::Kill { server: ServerId(1) })?;
//! session.advance(session.now() + Span::from_millis(1_000));
//! for row in session.view().ledger.rows {
//!     println!("{}: {}", row.name, row.reason);
//! }
//! println!("{}", session.why("draft.txt")?.summary);
//! assert!(session.violations().is_empty());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! | to do this | start with |
//! |---|---|
//! | write a headless test, whose calls wait for their answers | [`Cluster`] |
//! | run a scenario, move in its time, and ask why a file was lost | [`session::Session`] |
//! | search for the faults that break a design, or audit it | [`session::Search`], [`session::Audit`] |
//! | check what a real database can lose | [`systems`], [`session::DatabaseSearch`] |
//! | check a history for linearizability | [`consistency`] |
//! | compute a design's nines | [`durability`] |
//!
//! Without its default features, the crate has neither the page nor the command line. The crates `replicarium-*` behind
//! it can change in any release.

pub mod session;
pub mod sim;
pub mod world;

// The npm package is this crate with the exports of `replicarium_api` linked in.
#[cfg(feature = "api")]
use replicarium_api as _;
#[doc(inline)]
pub use replicarium_cluster::{self as cluster, Cluster, Error, ErrorKind, ServiceOptions};
#[doc(inline)]
pub use replicarium_consistency as consistency;
#[doc(inline)]
pub use replicarium_durability as durability;
#[doc(inline)]
pub use replicarium_engine::world::ledger::{ServiceVerdict, Verdict};
#[cfg(feature = "app")]
pub use replicarium_lab::mount;
#[doc(inline)]
pub use replicarium_systems as systems;

#[cfg(test)]
mod tests {
    /// The visible lines of the example in the crate's documentation.
    fn example() -> Vec<&'static str> {
        let lines = include_str!("lib.rs").lines().map(|line| line.trim_start_matches("//!"));
        let code = lines.skip_while(|line| *line != " ```").skip(1).take_while(|line| *line != " ```");
        let shown = code.map(|line| line.strip_prefix(' ').unwrap_or(line));
        shown.filter(|line| !line.starts_with("# ")).collect()
    }

    #[test]
    fn the_manual_shows_the_example_that_is_run_as_a_test() {
        assert_eq!(example().len(), 12);
        let manual: Vec<&str> = include_str!("../docs/testing/library.md").lines().map(str::trim_start).collect();
        let trimmed: Vec<&str> = example().into_iter().map(str::trim_start).collect();
        assert!(manual.windows(trimmed.len()).any(|window| window == trimmed), "{trimmed:?}");
    }
}
