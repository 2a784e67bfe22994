//! This package has no code. Cargo gives the features in its manifest to the packages that are tested with it.
