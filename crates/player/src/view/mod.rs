//! The components of the simple view. They live in a shadow tree, and set no `style` attributes, so that a page's own
//! styles and its content security policy leave them alone.

pub mod backup_question;
mod copy_field;
mod database;
pub mod dialog;
mod edits;
pub mod embedded;
mod examples;
mod exercise_table;
pub mod file;
mod file_draft;
pub(crate) mod front;
pub(crate) mod handout;
mod history;
pub mod keyboard;
mod lab_link;
pub mod loading;
mod modal;
pub mod overwrite_question;
mod pictures;
pub(crate) mod player;
mod presenting;
mod route;
pub mod run_controls;
pub mod run_store;
pub mod save;
mod saved_run;
pub mod search;
pub mod share;
pub(crate) mod shared_run;
pub mod style;
mod terms;
pub mod thumbnail;
mod time_slice;
pub mod update;
mod why;

pub use self::player::picture::table_drawing;
