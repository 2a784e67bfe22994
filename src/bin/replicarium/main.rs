//! The command line as a native program.

// `wasm-pack test` builds every program of the workspace, and this one is empty there.
#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

mod host;
mod progress;
mod signals;

use std::env;
use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments: Vec<_> = env::args_os().skip(1).collect();
    replicarium_cli::run(&host::NativeHost::default(), &arguments).into()
}
