//! Builds and runs `benches/rates.rs`, and reads what it prints.

use std::process::Command;

use anyhow::{Result, bail};

use crate::system::process::{compile, tee};

/// The arguments of `cargo test` that choose the program.
pub const PROGRAM: [&str; 7] =
    ["--profile", "release-fast", "--package", "replicarium", "--no-default-features", "--bench", "rates"];

/// The prefix of a line with a rate.
const MARK: &str = "rate: ";

/// One measured rate.
#[derive(Debug, PartialEq)]
pub struct Rate {
    pub name: String,
    pub per_second: f64,
    pub unit: String,
}

pub fn build(cargo_test: &mut Command) -> Result<()> {
    compile(cargo_test.args(PROGRAM).arg("--no-run"))
}

pub fn measure(cargo_test: &mut Command) -> Result<Vec<Rate>> {
    let mut rates = Vec::new();
    let status = tee(cargo_test.args(PROGRAM).args(["--", "--nocapture"]), |line| rates.extend(rate(line)))?;
    if !status.success() || rates.is_empty() {
        bail!("the benchmark did not end well ({status})");
    }
    Ok(rates)
}

/// The rate in a line such as `rate: steady load = 12 events/s`.
fn rate(line: &str) -> Option<Rate> {
    let (name, value) = line.split_once(MARK)?.1.trim_end().split_once(" = ")?;
    let (number, unit) = value.split_once(' ')?;
    Some(Rate { name: name.to_owned(), per_second: number.parse().ok()?, unit: unit.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_is_read_from_its_line() {
        let read = rate("    rate: steady load, 5 servers = 5472295 events/s\n");
        let expected =
            Rate { name: "steady load, 5 servers".to_owned(), per_second: 5_472_295.0, unit: "events/s".to_owned() };
        assert_eq!(read, Some(expected));
        assert_eq!(rate("test rates ... ok"), None);
    }
}
