//! The calculator's program. It is an example for the same reason as `crates/player/examples/figure.rs`.

use replicarium_nines as _;
