//! Lets a split Wasm program leave the handlers of most protocols out of its first download.
//!
//! With the feature `on-demand`, only [`load_protocols`] refers to them, so the splitter moves them to the part that
//! calls it. In any other build they are called directly.

use std::sync::OnceLock;

use super::{Instance, ProtocolKind, Step};

/// Whether this program is split, and gets some of its code later.
pub const IS_SPLIT: bool = cfg!(all(feature = "on-demand", target_arch = "wasm32"));

static ANY_PROTOCOL: OnceLock<fn(&mut Instance, Step<'_>)> = OnceLock::new();

/// Makes every protocol available.
pub fn load_protocols() {
    ANY_PROTOCOL.get_or_init(|| Instance::step_any);
}

impl ProtocolKind {
    /// Whether a world can run it now.
    pub(crate) fn is_loaded(self) -> bool {
        !IS_SPLIT
            || matches!(self, Self::PrimaryReplica(()) | Self::OneCopy(()) | Self::Service(_))
            || ANY_PROTOCOL.get().is_some()
    }
}

impl Instance {
    #[inline]
    pub(super) fn step(&mut self, step: Step<'_>) {
        if !IS_SPLIT {
            return self.step_any(step);
        }
        match self {
            Self::PrimaryReplica(member) => member.step(step),
            Self::OneCopy(member) => member.step(step),
            Self::Service(member) => member.step(step),
            _ => {
                let any_protocol = ANY_PROTOCOL.get().expect("the part with the protocols must be loaded first");
                any_protocol(self, step);
            }
        }
    }
}
