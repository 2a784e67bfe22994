//! The look that all pages and figures share: tokens, components, icons and the typeface.

mod icon;
pub(crate) mod typeface;

pub use self::icon::Icon;

/// The tokens and the components. Every other style sheet builds on them.
pub const STYLES: &str = concat!(include_str!("tokens.css"), include_str!("components.css"));
