//! Numbers the distinct byte strings that it is given.

use std::sync::Arc;

#[derive(Default)]
pub(super) struct Table {
    #[expect(clippy::disallowed_types, reason = "nothing iterates over it, so its order can't matter")]
    numbers: std::collections::HashMap<Arc<[u8]>, usize>,
    entries: Vec<Arc<[u8]>>,
    /// About how much memory the entries take.
    pub bytes: usize,
}

impl Table {
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn get(&self, number: usize) -> &[u8] {
        &self.entries[number]
    }

    /// The number of a string, which is added if it is new. The cost is added to `steps`.
    pub fn number(&mut self, text: &[u8], steps: &mut u64) -> usize {
        *steps += 8 + text.len() as u64 / 8;
        if let Some(&number) = self.numbers.get(text) {
            return number;
        }
        let number = self.entries.len();
        let entry: Arc<[u8]> = text.into();
        self.numbers.insert(Arc::clone(&entry), number);
        self.entries.push(entry);
        self.bytes += text.len() + 64;
        number
    }
}
