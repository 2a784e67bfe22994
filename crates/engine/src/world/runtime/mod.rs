//! Runs the cluster: applies commands, delivers messages, fires timers, and carries out the effects of the parts.

mod apply;
mod backup_jobs;
mod commits;
mod connections;
mod membership;
mod notes;
mod operations;
mod page_cache;
mod quiescence;
mod restore;
mod servers;
mod takeover;
mod traffic;
