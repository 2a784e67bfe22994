//! The memory of the program grows in few big steps. The browser counts all of it as its own, and collects its garbage whenever
//! there is somewhat more than before: a busy run, which keeps some megabytes of events a second, would have it do so once or
//! twice a second, for some milliseconds of a frame each time.

/// So much is to be free before a frame, in bytes.
const FREE_BYTES: usize = 4 << 20;
/// The smallest and the biggest step, in bytes.
const STEPS_BYTES: [usize; 2] = [32 << 20, 64 << 20];

/// Sees to it that there is room for a while. What isn't used costs addresses only.
pub(crate) fn grow_ahead() {
    let before_bytes = size_bytes();
    make_room(FREE_BYTES);
    if size_bytes() > before_bytes {
        let [least, most] = STEPS_BYTES;
        make_room((before_bytes / 2).clamp(least, most));
    }
}

/// The memory has so much room in one piece afterwards, unless the browser refuses: then it goes on in small steps.
fn make_room(bytes: usize) {
    let mut room: Vec<u8> = Vec::new();
    room.try_reserve_exact(bytes).ok();
    // Nobody uses it, so the compiler would leave it out.
    drop(core::hint::black_box(room));
}

/// How large the memory is.
fn size_bytes() -> usize {
    #[cfg(target_arch = "wasm32")]
    let pages = core::arch::wasm32::memory_size::<0>();
    // Elsewhere the system sees to it.
    #[cfg(not(target_arch = "wasm32"))]
    let pages = 0;
    pages * 65_536
}
