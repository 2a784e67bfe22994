//! Grows the WebAssembly memory in a few large steps.
//!
//! The allocator grows it by as little as 64 kB. A JavaScript engine counts all of the memory as newly allocated each
//! time, and collects the garbage of the whole program around it.

use core::sync::atomic::{AtomicUsize, Ordering};

const PAGE_BYTES: usize = 1 << 16;
/// A step is half of the present size, and at least 4 MB.
const MIN_STEP_PAGES: usize = 64;
/// The memory never shrinks, so a step is at most 64 MB.
const MAX_STEP_PAGES: usize = 1_024;

/// If the memory is larger than this, the allocator has used up the last step.
static RESERVED_PAGES: AtomicUsize = AtomicUsize::new(0);

/// Takes the next step if it is due. A page that is not used yet costs only address space.
#[inline]
pub(crate) fn grow_ahead() {
    if size_pages() > RESERVED_PAGES.load(Ordering::Relaxed) {
        reserve_step();
    }
}

/// The allocator keeps a block that is freed, and serves later requests from it.
#[cold]
fn reserve_step() {
    let step_pages = (size_pages() / 2).clamp(MIN_STEP_PAGES, MAX_STEP_PAGES);
    let mut block: Vec<u8> = Vec::new();
    let is_refused = block.try_reserve_exact(step_pages * PAGE_BYTES).is_err();
    // Keep the compiler from optimizing the unused allocation away.
    drop(core::hint::black_box(block));
    // A refusal is slow, so it is not repeated while the allocator takes the remaining pages in small steps.
    let refused_pages = if is_refused { step_pages } else { 0 };
    RESERVED_PAGES.store(size_pages() + refused_pages, Ordering::Relaxed);
}

fn size_pages() -> usize {
    core::arch::wasm32::memory_size::<0>()
}
