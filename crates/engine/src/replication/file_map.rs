//! The copies on one server, in a map that the clones of a world share.

use core::fmt;
use core::ops::Bound;
use std::sync::OnceLock;

use super::{Copy, Files};
use crate::sim::{FileId, SharedMap};

/// The files on one server. Unlike [`Files`], a clone shares every copy that has not changed.
#[derive(Default)]
pub struct FileMap {
    copies: SharedMap<FileId, Copy>,
    /// Released functions lend `Files`. The engine never calls them, so this is built only for other programs.
    plain: OnceLock<Files>,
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
        self.copies_mut().get_mut(file)
    }

    /// Adds or replaces the copy of a file.
    pub fn insert(&mut self, file: FileId, copy: Copy) {
        self.replace_size(file, Some(&copy));
        self.copies_mut().insert(file, copy);
    }

    /// Removes the copy of a file.
    pub fn remove(&mut self, file: &FileId) {
        self.replace_size(*file, None);
        self.copies_mut().remove(file);
    }

    /// All copies, in the order of their files.
    pub fn iter(&self) -> impl Iterator<Item = (&FileId, &Copy)> {
        self.copies.iter()
    }

    /// The bytes that the copies take.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        *self.size_bytes.get_or_init(|| self.copies.values().map(Copy::size_bytes).sum())
    }

    pub(super) fn to_files(&self) -> Files {
        self.iter().map(|(file, copy)| (*file, copy.clone())).collect()
    }

    /// The first call after a change copies the whole map.
    pub(super) fn as_files(&self) -> &Files {
        self.plain.get_or_init(|| self.to_files())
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

    fn copies_mut(&mut self) -> &mut SharedMap<FileId, Copy> {
        self.plain.take();
        &mut self.copies
    }
}

impl Clone for FileMap {
    fn clone(&self) -> Self {
        Self { copies: self.copies.clone(), plain: OnceLock::new(), size_bytes: self.size_bytes.clone() }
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

impl From<&Files> for FileMap {
    fn from(files: &Files) -> Self {
        Self { copies: files.iter().map(|(file, copy)| (*file, copy.clone())).collect(), ..Self::default() }
    }
}

/// The files of a protocol, in whichever map it keeps them.
#[derive(Clone, Copy)]
pub(crate) enum FilesRef<'a> {
    Shared(&'a FileMap),
    Plain(&'a Files),
}

impl<'a> FilesRef<'a> {
    pub fn new(shared: Option<&'a FileMap>, plain: impl FnOnce() -> Option<&'a Files>) -> Option<Self> {
        shared.map(Self::Shared).or_else(|| plain().map(Self::Plain))
    }

    pub fn get(self, file: FileId) -> Option<&'a Copy> {
        match self {
            Self::Shared(files) => files.get(&file),
            Self::Plain(files) => files.get(&file),
        }
    }

    pub fn is_empty(self) -> bool {
        match self {
            Self::Shared(files) => files.copies.len() == 0,
            Self::Plain(files) => files.is_empty(),
        }
    }

    pub fn size_bytes(self) -> u64 {
        match self {
            Self::Shared(files) => files.size_bytes(),
            Self::Plain(files) => files.values().map(Copy::size_bytes).sum(),
        }
    }

    pub fn iter(self) -> impl Iterator<Item = (&'a FileId, &'a Copy)> {
        let (shared, plain) = match self {
            Self::Shared(files) => (Some(files.iter()), None),
            Self::Plain(files) => (None, Some(files)),
        };
        shared.into_iter().flatten().chain(plain.into_iter().flatten())
    }

    pub fn as_files(self) -> &'a Files {
        match self {
            Self::Shared(files) => files.as_files(),
            Self::Plain(files) => files,
        }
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

    #[test]
    fn the_plain_map_follows_every_change_and_a_clone_follows_none() {
        let file = FileId(3);
        let mut files = FileMap::default();
        assert_eq!(files.as_files(), &Files::new());
        files.insert(file, copy(1));
        assert_eq!(files.as_files(), &Files::from([(file, copy(1))]));
        let earlier = files.clone();
        *files.get_mut(&file).unwrap() = copy(2);
        assert_eq!(files.as_files(), &Files::from([(file, copy(2))]));
        files.remove(&file);
        assert_eq!(files.as_files(), &Files::new());
        assert_eq!(earlier.as_files(), &Files::from([(file, copy(1))]));
    }
}
