//! A container's mount, and what kind of storage is behind it.

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Volume {
    Lasting,
    Memory,
    /// It ends with the container or the pod, or only holds files.
    Temporary,
    Unknown,
}

pub(super) struct Mount<'n> {
    pub line: usize,
    /// A path on the host, or a name.
    pub source: &'n str,
    pub target: &'n str,
    pub volume: Volume,
}

impl Volume {
    /// The kind of storage at a path on the host.
    pub fn at(path: &str) -> Self {
        if path.contains('$') && !path.contains("PWD") && !path.contains("HOME") {
            Self::Unknown
        } else if ["/dev/shm", "/run", "/var/run"].iter().any(|folder| is_inside(path, folder)) {
            Self::Memory
        } else if is_inside(path, "/tmp") {
            Self::Temporary
        } else {
            Self::Lasting
        }
    }
}

pub(super) fn is_inside(path: &str, folder: &str) -> bool {
    path.strip_prefix(folder.trim_end_matches('/')).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
