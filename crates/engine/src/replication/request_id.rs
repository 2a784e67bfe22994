//! How a server that coordinates operations tells them apart.

use super::Incarnation;

/// The id of one exchange with other servers. A reply from before a restart matches no request after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestId {
    start: u32,
    number: u32,
}

impl RequestId {
    /// The one before a server's first.
    #[must_use]
    pub const fn before_first(incarnation: Incarnation) -> Self {
        Self { start: incarnation.start, number: 0 }
    }

    /// Moves on to the next one, and returns it.
    #[must_use]
    pub const fn advance(&mut self) -> Self {
        self.number = self.number.wrapping_add(1);
        *self
    }
}
