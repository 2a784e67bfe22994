//! `run-cases PROGRAMS [FILTER]` runs the cases on real servers, and compares the outcomes with the recorded ones.
//!
//! `PROGRAMS` is the folder with the servers and their clients. `cargo xtask test databases` installs them.

#[cfg(target_os = "linux")]
mod runner;

#[cfg(target_os = "linux")]
fn main() -> anyhow::Result<std::process::ExitCode> {
    runner::main()
}

#[cfg(not(target_os = "linux"))]
fn main() -> anyhow::Result<()> {
    anyhow::bail!("the cases run only on Linux")
}
