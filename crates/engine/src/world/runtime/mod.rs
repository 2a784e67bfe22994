//! Runs the cluster: applies commands, delivers messages, fires timers, and carries out the effects of the parts.

mod backups;
mod balancers;
mod calls;
mod commands;
mod disks;
mod faults;
mod files;
mod hosted_coordinator;
mod membership;
mod notes;
mod operations;
mod quiescence;
mod servers;
mod services;
mod takeover;
mod traffic;
