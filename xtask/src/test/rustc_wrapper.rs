//! Compiles the unit tests of the optimized crates without optimization.
//!
//! Cargo gives a library and its unit tests the same profile. The other tests need the optimized library, but its unit
//! tests take minutes to optimize and seconds to run. So this program stands between cargo and rustc.

use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, ExitCode};

const VARIABLE: &str = "RUSTC_WRAPPER";

const CRATES: [&str; 3] = ["replicarium_engine", "replicarium_scenario", "replicarium_session"];

/// Makes cargo call this program for rustc, unless the user has a wrapper.
pub fn install(cargo: &mut Command) {
    let is_free = [VARIABLE, "CARGO_BUILD_RUSTC_WRAPPER"].iter().all(|name| env::var_os(name).is_none());
    if let Some(program) = env::current_exe().ok().filter(|program| is_free && program.is_file()) {
        cargo.env(VARIABLE, program);
    }
}

/// Runs the compiler if cargo has called this program as its wrapper.
pub fn run_if_called() -> Option<ExitCode> {
    let arguments: Vec<OsString> = env::args_os().skip(1).collect();
    let (compiler, arguments) = arguments.split_first()?;
    // Cargo passes the compiler, or the workspace's own wrapper such as clippy.
    let name = Path::new(compiler).file_stem()?;
    if name != "rustc" && name != "clippy-driver" {
        return None;
    }
    let status = Command::new(compiler).args(arguments).args(more_arguments(arguments)).status();
    let status = status.inspect_err(|error| eprintln!("error: {} does not start: {error}", compiler.display()));
    Some(if status.is_ok_and(|status| status.success()) { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn more_arguments(arguments: &[OsString]) -> &'static [&'static str] {
    let is_optimized = |pair: &[OsString]| pair[0] == "--crate-name" && CRATES.iter().any(|name| pair[1] == *name);
    if arguments.iter().any(|argument| argument == "--test") && arguments.windows(2).any(is_optimized) {
        &["-Copt-level=0"]
    } else {
        &[]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_unit_tests_of_the_named_crates_lose_their_optimization() {
        let more = |line: &str| more_arguments(&line.split(' ').map(OsString::from).collect::<Vec<_>>());
        assert_eq!(more("--crate-name replicarium_engine src/lib.rs --test"), ["-Copt-level=0"]);
        assert_eq!(more("--crate-name replicarium_engine src/lib.rs --crate-type lib"), Vec::<&str>::new());
        assert_eq!(more("--crate-name random tests/random/main.rs --test"), Vec::<&str>::new());
    }
}
