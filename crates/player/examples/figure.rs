//! The program of the front page and of figures. Its exports are in `src/program.rs`.
//!
//! It is an example because cargo can build one with the features of the tests, so that both share their dependencies.

use replicarium_player as _;
