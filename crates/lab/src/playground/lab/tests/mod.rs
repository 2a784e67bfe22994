//! Drives the whole lab by its messages, without a browser.

mod compare;
mod course;
mod driver;
mod new_cluster;
mod random;
mod runs;
mod saved_runs;
mod table;
