//! Measures Raft's elections, and prints the tables of `docs/reference/validation.md`.
//!
//! `cargo run --release -p replicarium-engine --example elections`
//!
//! The example runs the engine's Raft state machine without `World`, so that each trial can start from prepared logs.
//! There are five servers. Pre-vote is off, disks sync at once, and no message is lost. At time zero the old leader
//! sends a last heartbeat to every server that is up. A trial ends when a server becomes leader, or after 10 s.

mod downtime;
mod server;
mod split_votes;
mod trial;

fn main() {
    println!("## Split votes\n");
    split_votes::print();
    println!("\n## Downtime by round trip\n");
    downtime::print_by_round_trip();
    println!("\n## Downtime by election timeout, with a round trip of 15 ms\n");
    downtime::print_by_timeout();
}
