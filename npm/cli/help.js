import { DEFAULT_PORT } from "./serve.js";

/** The commands that only the Rust program has. */
export const RUST_COMMANDS = ["merge", "audit", "database", "why", "compare", "check", "durability", "scenarios", "schema"];

/** The commands that run the Rust program's code in the Wasm. They parse their own arguments. */
export const WASM_COMMANDS = ["grade", "lint", "package"];

/** The commands that also take protocols in JavaScript. Each has the options that its usage names. @type {Record<string, string>} */
export const SIMULATION_USAGE = {
  run: "replicarium run SCENARIO [--seed S] [--trace FILE] [--json]",
  sweep: "replicarium sweep SCENARIO --seeds N [--first-seed S] [--json]",
  search:
    "replicarium search SCENARIO [--goal GOALS] [--kinds KINDS] [--faults N] [--lost-disks N] [--schedules N] [--seed S] [--search-seed S] [--save FILE] [--json]",
};

export const RUST_INSTALLATION =
  "Install Rust from https://rustup.rs, then run `cargo install --path . --locked --no-default-features --features cli` in a clone of the repository.";

export const HELP = `Replicarium: a playground and a course about replication.

Usage:
  replicarium serve [--port PORT] [--no-open]
  replicarium site DIR
  replicarium grade EXERCISE SUBMISSION... [OPTIONS]
  replicarium lint [EXERCISE...] [OPTIONS]
  replicarium package [EXERCISE...] [OPTIONS]
  replicarium run|sweep|search SCENARIO [OPTIONS]

Commands:
  serve          Serve the playground and the course on this computer, and open them in the browser
  site DIR       Write the static site into DIR, or update the one there. Your other files are kept
  grade          Grade one submission or a whole class, such as the zip file from Moodle or Canvas
  lint           Check exercises for problems
  package        Make a SCORM package for a learning platform
  run            Run a scenario once, even one with a protocol in JavaScript
  sweep          Run it under many seeds
  search         Search for faults and requests that break it

Options:
  --port PORT    The port to serve on; 0 picks any free one [default: ${DEFAULT_PORT}, or the next free one]
  --no-open      Don't open the browser
  -h, --help     Print this help, or the options of a command
  -V, --version  Print the version

Only the Rust program has these commands: ${RUST_COMMANDS.join(", ")}.
${RUST_INSTALLATION}`;
