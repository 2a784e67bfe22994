//! How the WebAssembly memory grows while a world runs.
#![cfg(target_arch = "wasm32")]

use std::collections::BTreeSet;
use std::hint::black_box;

use replicarium::Cluster;
use wasm_bindgen_test::wasm_bindgen_test;

const PAGE_BYTES: usize = 1 << 16;

#[wasm_bindgen_test]
fn the_memory_grows_in_large_steps() {
    let size_pages = core::arch::wasm32::memory_size::<0>;
    let mut world = Cluster::new(3).expect("it is sound").session().copy_of_world();
    let mut blocks = Vec::new();
    let mut sizes = BTreeSet::new();
    // Earlier tests may have left free memory, which is used up first.
    let goal_pages = size_pages() + 512;
    while size_pages() < goal_pages {
        blocks.push(black_box(Vec::<u8>::with_capacity(PAGE_BYTES)));
        world.step();
        world.drop_events();
        sizes.insert(size_pages());
    }
    assert!(sizes.len() <= 12, "32 MB took these steps, in pages: {sizes:?}");
}
