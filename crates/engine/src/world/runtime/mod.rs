//! Runs the cluster: applies commands, delivers messages, fires timers, and carries out the effects of the parts.

mod apply;
mod backups;
mod connections;
mod membership;
mod notes;
mod operations;
mod page_cache;
mod quiescence;
mod servers;
mod takeover;
mod traffic;
