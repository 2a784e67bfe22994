//! Copies, or an erasure code.

use std::fmt;
use std::str::FromStr;

use serde::Serialize;

/// How a file is stored. Any `data` of its `data + parity` shards can rebuild it, so copies have one data shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify), tsify(type_prefix = "Durability", missing_as_null))]
#[serde(rename_all = "camelCase")]
pub struct Design {
    /// How many shards a read needs.
    pub data: u32,
    /// How many shards may be lost.
    pub parity: u32,
}

impl Design {
    pub(crate) const WIDTH_LIMIT: u32 = 100;
    pub(crate) const PARITY_LIMIT: u32 = 16;

    /// Whole copies.
    #[must_use]
    pub const fn copies(count: u32) -> Self {
        Self { data: (count > 0) as u32, parity: count.saturating_sub(1) }
    }

    /// An erasure code.
    #[must_use]
    pub const fn coded(data: u32, parity: u32) -> Self {
        Self { data, parity }
    }

    /// How many disks hold one file.
    #[must_use]
    pub const fn width(self) -> u32 {
        self.data.saturating_add(self.parity)
    }

    /// Bytes stored for each byte of a file.
    #[must_use]
    pub fn overhead(self) -> f64 {
        f64::from(self.width()) / f64::from(self.data)
    }

    /// Whether the model can represent it.
    #[must_use]
    pub fn is_supported(self) -> bool {
        self.checked().is_ok()
    }

    pub(crate) fn checked(self) -> Result<Self, String> {
        if self.data == 0 {
            Err("a file needs at least one copy or data shard".into())
        } else if self.parity > Self::PARITY_LIMIT {
            Err(format!("use at most {} copies or {} parity shards", Self::PARITY_LIMIT + 1, Self::PARITY_LIMIT))
        } else if self.width() > Self::WIDTH_LIMIT {
            Err(format!("use at most {} shards", Self::WIDTH_LIMIT))
        } else {
            Ok(self)
        }
    }
}

impl fmt::Display for Design {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.data, self.parity) {
            (1, 0) => f.write_str("1 copy"),
            (1, _) => write!(f, "{} copies", self.width()),
            (data, parity) => write!(f, "{data} + {parity}"),
        }
    }
}

impl FromStr for Design {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let count = |text: &str| text.trim().parse().map_err(|_| "write it like \"3 copies\" or \"6 + 3\"");
        let text = text.trim().to_ascii_lowercase();
        let design = if let Some((data, parity)) = text.split_once('+') {
            Self::coded(count(data)?, count(parity)?)
        } else {
            let number = ["copies", "copy", "x", "×"].iter().find_map(|unit| text.strip_suffix(unit));
            Self::copies(count(number.unwrap_or(&text))?)
        };
        design.checked()
    }
}
