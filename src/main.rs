//! Mounts the page.

fn main() {
    replicarium::mount();
}
