//! Mounts the lab, as `src/main.rs` does.

fn main() {
    replicarium_lab::mount();
}
