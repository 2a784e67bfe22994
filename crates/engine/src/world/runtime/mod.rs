//! Runs the cluster: applies commands, delivers messages, fires timers, and carries out the effects of the parts.

mod advice;
mod apply;
mod backup_jobs;
mod candidates;
mod commits;
mod connections;
mod copies;
mod elections;
mod forcing;
mod notes;
mod operations;
mod page_cache;
mod quiescence;
mod restore;
mod servers;
mod takeover;
mod traffic;
mod unmanaged;
mod voters;
