//! The disk of a server that runs the user's code: a map from keys to JSON.

use std::sync::Arc;

use super::json::{Json, newest};
use crate::replication::{Copy, FileMap, Held, Stored};
use crate::sim::{Durable, FileId, SharedMap};

/// A call of `node.store`.
#[derive(Clone, Debug)]
pub struct Record {
    /// A string literal.
    pub(super) key: Arc<str>,
    pub(super) value: Json,
}

/// What the user's code has stored.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    pub(super) entries: SharedMap<Arc<str>, Json>,
    /// The values of each file that occur in the entries, oldest first, and once for each time that they occur.
    copies: SharedMap<FileId, Vec<Copy>>,
    newest: FileMap,
}

impl Disk {
    /// All entries as one JSON object.
    pub(super) fn text(&self) -> String {
        let entries: Vec<String> = self.entries.iter().map(|(key, value)| format!("{key}:{}", value.text())).collect();
        format!("{{{}}}", entries.join(","))
    }
}

impl Durable for Disk {
    type Record = Record;

    fn apply(&mut self, Record { key, value }: Record) {
        let old = self.entries.get(&key).cloned();
        for (file, copy) in old.iter().flat_map(Json::copies) {
            let copies = self.copies.get_or_insert_default(&file);
            copies.iter().position(|known| known == copy).map(|place| copies.remove(place));
        }
        for (file, copy) in value.copies() {
            let copies = self.copies.get_or_insert_default(&file);
            copies.insert(copies.partition_point(|known| known.version <= copy.version), copy.clone());
        }
        for (file, _) in newest(old.iter().chain([&value]).flat_map(Json::copies)).iter() {
            match self.copies.get(file).and_then(|copies| copies.last()) {
                Some(copy) => self.newest.insert(*file, copy.clone()),
                None => self.newest.remove(file),
            }
        }
        self.entries.insert(key, value);
    }

    fn size_bytes(&self) -> u64 {
        self.entries.values().map(|value| value.text().len() as u64).sum()
    }
}

impl Stored for Disk {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.newest)
    }

    fn held(&self, file: FileId) -> Held<'_> {
        Held::Siblings(self.copies.get(&file).map_or(&[], Vec::as_slice))
    }
}
