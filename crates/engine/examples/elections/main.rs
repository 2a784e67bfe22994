//! Measures Raft's elections, and prints the tables of `docs/reference/validation.md`.
//!
//! `cargo run --release -p replicarium-engine --example elections`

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
