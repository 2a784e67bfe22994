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
    /// That of a path on the host.
    pub fn at(path: &str) -> Self {
        match ["/dev/shm", "/run", "/var/run", "/tmp"].iter().position(|folder| is_inside(path, folder)) {
            _ if path.contains('$') && !path.contains("PWD") && !path.contains("HOME") => Self::Unknown,
            Some(..3) => Self::Memory,
            Some(_) => Self::Temporary,
            None => Self::Lasting,
        }
    }
}

pub(super) fn is_inside(path: &str, folder: &str) -> bool {
    path.strip_prefix(folder.trim_end_matches('/')).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
