//! Grows the WebAssembly memory in a few large steps. The browser counts all of it as its own, and collects garbage
//! whenever it grows a little. A busy run stores several megabytes of events a second, so small steps would cost a few
//! milliseconds of a frame once or twice a second.

/// The memory that should be free before a frame.
const FREE_BYTES: usize = 4 << 20;
/// The smallest and the largest step.
const STEPS_BYTES: [usize; 2] = [32 << 20, 64 << 20];

/// Reserves enough memory for a while. Unused memory costs only address space.
pub(crate) fn grow_ahead() {
    let before_bytes = size_bytes();
    make_room(FREE_BYTES);
    if size_bytes() > before_bytes {
        let [min, max] = STEPS_BYTES;
        make_room((before_bytes / 2).clamp(min, max));
    }
}

/// Ensures a contiguous free block of this size. If the browser refuses, the memory keeps growing in small steps.
fn make_room(bytes: usize) {
    let mut room: Vec<u8> = Vec::new();
    room.try_reserve_exact(bytes).ok();
    // Keep the compiler from optimizing the unused allocation away.
    drop(core::hint::black_box(room));
}

fn size_bytes() -> usize {
    #[cfg(target_arch = "wasm32")]
    let pages = core::arch::wasm32::memory_size::<0>();
    // On other targets the operating system manages the memory.
    #[cfg(not(target_arch = "wasm32"))]
    let pages = 0;
    pages * 65_536
}
