//! The notation for quantities, keywords and settings in scenarios and commands.

mod id_labels;
mod mention;
mod names;
mod quantity;
mod table;
mod value;
mod wait;
mod whole;
mod word;

pub use id_labels::{Unnamed, with_labels};
pub use mention::Named;
pub use names::{NAME_LIMIT_CHARACTERS, Names};
pub use quantity::{
    Bytes, CoordinatorName, Duration, DurationOrNever, Hundredths, NodeName, Offset, ServerName, ZoneName, exact,
    server, shown, span,
};
#[cfg(feature = "schema")]
pub(crate) use table::joined;
pub(crate) use table::table;
pub use table::{OneOf, Table, alone, one_of, unknown_field};
pub use value::Value;
pub(crate) use wait::Lifetime;
pub use wait::{Delay, PERIOD_MIN, Period, PeriodOrNever, WAIT_LIMIT};
pub use whole::{AtLeastOne, Count, Few, Natural, Percent, Whole};
pub use word::word;

pub use crate::{labels, read_labels, schema_of_words, words};
