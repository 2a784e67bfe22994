//! The limit of a run that is put into another page as a figure.

/// The most servers that a figure shows.
pub const FIGURE_SERVERS_LIMIT: usize = 12;
