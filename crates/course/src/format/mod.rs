//! The file format of an exercise: its fields, and the copy of it that students get.

pub(crate) mod checksum;
pub(crate) mod fields;
pub(crate) mod form;
pub(crate) mod redaction;
pub(crate) mod student_copy;
