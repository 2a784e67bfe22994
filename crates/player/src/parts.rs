//! The parts of the program that are downloaded when a visitor first needs them.
//!
//! A part is a table of functions. The splitter moves whatever only that table reaches into a file of its own, so the
//! rest of this crate must use these functions through their table.
//!
//! The lower crates are split in the same way. Code arrives with the part that calls its `load_protocols`, `load_reader`
//! or `load_judge`. The reader checks a scenario in a scratch world, so a part that reads a user's scenario needs the
//! protocols too. Using a protocol or the judge before its part has arrived panics, and the page reports the panic.

use std::pin::Pin;
use std::sync::{Once, OnceLock};

/// A download that has failed, and can be tried again.
pub struct NotLoaded;

/// A download in progress.
pub type Download<T> = Pin<Box<dyn Future<Output = Result<T, NotLoaded>>>>;

/// A table of functions that may not have arrived yet.
pub struct Part<T> {
    table: OnceLock<T>,
    origin: Origin<T>,
    prefetched: Once,
}

enum Origin<T> {
    Download(fn() -> Download<T>),
    Linked(T),
}

impl<T: Copy> Part<T> {
    /// A part that arrives with this download.
    pub const fn new(download: fn() -> Download<T>) -> Self {
        Self { table: OnceLock::new(), origin: Origin::Download(download), prefetched: Once::new() }
    }

    /// A part that is there from the start.
    pub const fn linked(table: T) -> Self {
        Self { table: OnceLock::new(), origin: Origin::Linked(table), prefetched: Once::new() }
    }

    /// The table, if the part has arrived.
    pub fn get(&self) -> Option<T> {
        match self.origin {
            Origin::Download(_) => self.table.get().copied(),
            Origin::Linked(table) => Some(table),
        }
    }

    /// Takes the table from another part that has brought the same code.
    pub fn provide(&self, table: T) {
        self.table.get_or_init(|| table);
    }

    /// Starts the download once, before the part is needed. Whoever needs it reports a failure.
    pub fn prefetch(&'static self) {
        self.prefetched.call_once(|| wasm_bindgen_futures::spawn_local(async { drop(self.load().await) }));
    }

    /// Downloads the part, unless it has arrived.
    ///
    /// # Errors
    /// If the download fails.
    pub async fn load(&self) -> Result<T, NotLoaded> {
        let table = match self.origin {
            Origin::Download(download) => download().await?,
            Origin::Linked(table) => table,
        };
        Ok(*self.table.get_or_init(|| table))
    }
}

/// Makes a part bring the reader of scenarios and the judge of expectations.
pub(crate) fn with_reader<T>(table: T) -> T {
    replicarium_scenario::load_reader();
    replicarium_session::load_judge();
    table
}

/// Adds the reader to a part, and the protocols that the first download lacks: all but primary–replica.
pub(crate) fn with_protocols<T>(table: T) -> T {
    replicarium_engine::replication::load_protocols();
    with_reader(table)
}

/// Declares a part. Its functions go into the file `split_FILE.wasm`, which several parts may share.
macro_rules! part {
    ($visibility:vis $name:ident: $table:ident in $file:ident = $functions:expr) => {
        $visibility static $name: $crate::parts::Part<$table> = $crate::parts::Part::new(|| Box::pin($file()));

        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($file, fallible)]
        fn $file() -> Result<$table, $crate::parts::NotLoaded> {
            Ok($functions)
        }

        #[cfg(not(feature = "split"))]
        fn $file() -> std::future::Ready<Result<$table, $crate::parts::NotLoaded>> {
            std::future::ready(Ok($functions))
        }
    };
}
pub(crate) use part;

#[cfg(feature = "split")]
impl From<wasm_split_helpers::SplitLoaderError> for NotLoaded {
    fn from(_: wasm_split_helpers::SplitLoaderError) -> Self {
        Self
    }
}
