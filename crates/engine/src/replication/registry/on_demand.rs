//! Lets a split Wasm program leave the handlers of most protocols out of its first download.
//!
//! With the feature `on-demand`, only [`load_protocols`] and [`load_protocol`] refer to them, so the splitter moves them
//! to the parts that call those. In any other build they are called directly.

use std::sync::OnceLock;

use super::{Instance, ProtocolKind, Step};

/// Whether this program is split, and gets some of its code later.
pub const IS_SPLIT: bool = cfg!(all(feature = "on-demand", target_arch = "wasm32"));

type Handler = fn(&mut Instance, Step<'_>);

macro_rules! handlers {
    ($($(#[$on:meta])* $field:ident: $name:ident,)+) => {
        enum Position {
            $($(#[$on])* $name),+
        }

        const HANDLERS: &[Handler] = &[$(
            $(#[$on])*
            |instance, step| {
                if let Instance::$name(member) = instance {
                    member.step(step);
                }
            }
        ),+];

        impl ProtocolKind {
            /// Its position in the list of all protocols, from 0.
            #[must_use]
            pub fn position(self) -> usize {
                match self {
                    $($(#[$on])* Self::$name(_) => Position::$name as usize),+
                }
            }
        }

        impl Instance {
            fn position(&self) -> usize {
                match self {
                    $($(#[$on])* Self::$name(_) => Position::$name as usize),+
                }
            }
        }
    };
}

with_protocols!(handlers);

static LOADED: [OnceLock<Handler>; HANDLERS.len()] = [const { OnceLock::new() }; HANDLERS.len()];

/// Makes every protocol available.
pub fn load_protocols() {
    for (loaded, handler) in LOADED.iter().zip(HANDLERS) {
        loaded.get_or_init(|| *handler);
    }
}

/// Makes the protocol at this [position](ProtocolKind::position) available.
pub fn load_protocol<const POSITION: usize>() {
    LOADED[POSITION].get_or_init(|| const { HANDLERS[POSITION] });
}

impl ProtocolKind {
    /// Whether a world can run it now.
    pub(crate) fn is_loaded(self) -> bool {
        !IS_SPLIT
            || matches!(self, Self::PrimaryReplica(()) | Self::OneCopy(()) | Self::Service(_))
            || LOADED[self.position()].get().is_some()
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
                let handler = LOADED[self.position()].get().expect("the part with the protocol must be loaded first");
                handler(self, step);
            }
        }
    }
}
