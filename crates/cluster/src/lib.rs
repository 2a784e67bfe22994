//! A simulated cluster for headless tests. Programs use it through the crate `replicarium`.

#![allow(clippy::missing_errors_doc, reason = "the errors that all calls share are described once, at `Cluster`")]

mod cluster;
mod error;
mod lag;
mod outcome;
mod replay;

pub use cluster::{Builder, Cluster, Request, Response, ServiceOptions};
pub use error::{Error, ErrorKind};
