//! A student's stored progress: its merge, its upgrade, and the marks that the map, a platform and `grade` give it.

mod cases;
mod importing;
mod random;
mod released;
mod room;
mod tab;
