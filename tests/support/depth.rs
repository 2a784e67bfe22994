//! How much of a matrix or of a range of seeds a test covers: all with `cargo xtask test --deep`, and otherwise a sample.
#![allow(dead_code, reason = "each test program uses a part")]

pub fn is_deep() -> bool {
    std::env::var_os("REPLICARIUM_DEEP").is_some()
}

/// A number of seeds or schedules.
pub fn count<T>(usual: T, deep: T) -> T {
    if is_deep() { deep } else { usual }
}

/// All items, or this many at equal distances, the first and the last among them.
pub fn sample<T>(items: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let items: Vec<T> = items.into_iter().collect();
    let last = items.len().saturating_sub(1);
    let is_chosen = |index| is_deep() || (0..count).any(|step| step * last / (count - 1).max(1) == index);
    items.into_iter().enumerate().filter(|(index, _)| is_chosen(*index)).map(|(_, item)| item).collect()
}
