//! Each part of the model in isolation: faults, acks, repair, leases, clients and services.

mod acks;
mod clients;
mod coordinator;
mod disks;
mod lab;
mod messages;
mod network;
mod ring;
mod rot;
