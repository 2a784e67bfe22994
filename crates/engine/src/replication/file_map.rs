//! The copies on one server, in a map that the clones of a world share.

use core::fmt;
use core::ops::{Bound, Index};
use std::sync::OnceLock;

use super::Copy;
use crate::sim::{FileId, SharedMap};

/// The files on one server. A clone shares every copy that has not changed.
#[derive(Clone, Default)]
pub struct FileMap {
    copies: SharedMap<FileId, Copy>,
    /// Added up when first asked for, and then kept up to date. A disk with a capacity asks at every write.
    size_bytes: OnceLock<u64>,
}

impl FileMap {
    /// The copy of a file.
    #[must_use]
    pub fn get(&self, file: &FileId) -> Option<&Copy> {
        self.copies.get(file)
    }

    /// The copy of a file, to change it.
    pub fn get_mut(&mut self, file: &FileId) -> Option<&mut Copy> {
        self.size_bytes.take();
        self.copies.get_mut(file)
    }

    /// Adds or replaces the copy of a file.
    pub fn insert(&mut self, file: FileId, copy: Copy) {
        self.replace_size(file, Some(&copy));
        self.copies.insert(file, copy);
    }

    /// Removes the copy of a file.
    pub fn remove(&mut self, file: &FileId) {
        self.replace_size(*file, None);
        self.copies.remove(file);
    }

    /// All copies, in the order of their files.
    pub fn iter(&self) -> impl Iterator<Item = (&FileId, &Copy)> {
        self.copies.iter()
    }

    /// The number of copies.
    #[must_use]
    pub fn len(&self) -> usize {
        self.copies.len()
    }

    /// Whether it has no copy.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The bytes that the copies take.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        *self.size_bytes.get_or_init(|| self.copies.values().map(Copy::size_bytes).sum())
    }

    pub(super) fn first_after(&self, start: Bound<FileId>) -> Option<FileId> {
        self.copies.range((start, Bound::Unbounded)).next().map(|(file, _)| *file)
    }

    fn replace_size(&mut self, file: FileId, new: Option<&Copy>) {
        if let Some(total) = self.size_bytes.get_mut() {
            *total -= self.copies.get(&file).map_or(0, Copy::size_bytes);
            *total += new.map_or(0, Copy::size_bytes);
        }
    }
}

impl PartialEq for FileMap {
    fn eq(&self, other: &Self) -> bool {
        self.copies == other.copies
    }
}

impl Eq for FileMap {}

impl fmt::Debug for FileMap {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.copies.fmt(formatter)
    }
}

impl FromIterator<(FileId, Copy)> for FileMap {
    fn from_iter<I: IntoIterator<Item = (FileId, Copy)>>(copies: I) -> Self {
        Self { copies: copies.into_iter().collect(), size_bytes: OnceLock::new() }
    }
}

impl Index<&FileId> for FileMap {
    type Output = Copy;

    fn index(&self, file: &FileId) -> &Copy {
        self.get(file).expect("the file has a copy here")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replication::{Epoch, Version, WriteId};
    use crate::sim::{Content, OperationId};

    fn copy(version: u64) -> Copy {
        let write = WriteId { operation: OperationId(version), attempt: 0 };
        Copy { version: Version(version), epoch: Epoch(1), write, content: None }
    }

    #[test]
    fn the_size_follows_every_change() {
        let sized = |bytes| Copy { content: Some(Content::new(&vec![0; bytes])), ..copy(1) };
        let (first, second) = (FileId(1), FileId(2));
        let mut files = FileMap::default();
        files.insert(first, sized(3));
        assert_eq!(files.size_bytes(), 3);
        files.insert(second, sized(10));
        files.insert(first, sized(1));
        let earlier = files.clone();
        assert_eq!(files.size_bytes(), 11);
        files.remove(&first);
        assert_eq!(files.size_bytes(), 10);
        *files.get_mut(&second).unwrap() = sized(4);
        assert_eq!((files.size_bytes(), earlier.size_bytes()), (4, 11));
    }
}
