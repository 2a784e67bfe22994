//! The components of the simple view. They live in a shadow tree, and set no `style` attributes, so that a page's own
//! styles and its content security policy leave them alone.

mod brackets;
pub mod caption;
mod card;
mod dialog;
pub mod embedded;
mod examples;
pub(crate) mod front;
mod history;
mod lab_link;
mod pictures;
mod placed;
pub(crate) mod player;
mod rebuilt;
mod ring;
mod share;
pub(crate) mod shared_run;
pub mod stage;
pub mod style;
mod time_slice;
mod why;
