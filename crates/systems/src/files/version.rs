//! The version numbers in tags and statuses.

use std::fmt;

use crate::value::Version;

impl Version {
    /// Reads a text such as `3.6-IV2`. A major version alone stands for its newest minor version.
    pub fn from_tag(text: &str) -> Option<Self> {
        let mut numbers = text.split('-').next()?.split('.').map_while(|number| number.parse().ok());
        Some(Self { major: numbers.next()?, minor: numbers.next().unwrap_or(u8::MAX) })
    }
}

impl fmt::Display for Version {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}.{}", self.major, self.minor)
    }
}
