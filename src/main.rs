//! Mounts the page.

fn main() {
    replicarium_lab::mount();
}
