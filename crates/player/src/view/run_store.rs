//! The runs saved in the browser's `IndexedDB`, each with a title, a branch count, the time of its last use and its
//! bytes.
//!
//! The database may be unavailable, as in a private window or a sandboxed frame. Every call then returns an error, and
//! the rest of the page still works.

use std::fmt;

use idb::{Database, DatabaseEvent as _, Factory, ObjectStoreParams, Query, Transaction, TransactionMode};
use js_sys::{Array, Date, JSON, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};

/// The names of a database's two stores: the list entries and the bytes.
const ENTRIES: &str = "runs";
const BYTES: &str = "bytes";
const VERSION: u32 = 1;

/// One database of runs.
#[derive(Clone, Copy, Debug)]
pub struct RunStore {
    name: &'static str,
}

/// Why the browser has refused a call.
#[derive(Debug)]
pub struct Error(String);

impl From<idb::Error> for Error {
    fn from(error: idb::Error) -> Self {
        Self(error.to_string())
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// One run as the list shows it.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    /// Its key, from [`new_id`].
    pub id: String,
    /// The title of its scenario, or a summary of its servers and files.
    pub title: String,
    /// The number of its branches.
    pub branches: u32,
    /// When it was last used, in milliseconds since 1970.
    pub at_ms: f64,
    /// Whether the page has failed to read it.
    pub is_unreadable: bool,
}

impl Entry {
    /// The entry of an unreadable run whose title is not known.
    #[must_use]
    pub fn unreadable(id: String, at_ms: f64) -> Self {
        Self { id, title: "Untitled run".to_owned(), branches: 0, at_ms, is_unreadable: true }
    }

    /// The local time of its last use, such as "3 Jan 2027, 14:05:09".
    #[must_use]
    pub fn date(&self) -> String {
        let options = JSON::parse(r#"{"dateStyle": "medium", "timeStyle": "medium"}"#).unwrap_or_default();
        Date::new(&self.at_ms.into()).to_locale_string("en-GB", &options).into()
    }

    fn to_js(&self) -> JsValue {
        let values = [
            JsValue::from_str(&self.title),
            JsValue::from_f64(f64::from(self.branches)),
            JsValue::from_f64(self.at_ms),
            JsValue::from_str(&self.id),
            JsValue::from_bool(self.is_unreadable),
        ];
        values.into_iter().collect::<Array>().into()
    }

    fn from_js(value: &JsValue) -> Option<Self> {
        let values: &Array = value.dyn_ref()?;
        // A number of branches is small and not negative.
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let branches = values.get(1).as_f64()?.clamp(0.0, 1e6) as u32;
        Some(Self {
            title: values.get(0).as_string()?,
            branches,
            at_ms: values.get(2).as_f64()?,
            id: values.get(3).as_string()?,
            is_unreadable: values.get(4).is_truthy(),
        })
    }
}

impl RunStore {
    /// What the lab lists under *Your runs*.
    pub const LAB: Self = Self { name: "replicarium" };
    /// The front page's records, which have another format.
    pub(super) const FREE_PLAY: Self = Self { name: "replicarium-free-play" };

    async fn open(self) -> Result<Database, idb::Error> {
        let mut request = Factory::new()?.open(self.name, Some(VERSION))?;
        request.on_upgrade_needed(|event| {
            if let Ok(database) = event.database() {
                for store in [ENTRIES, BYTES] {
                    // If a store can't be created, saving will fail and report the error.
                    database.create_object_store(store, ObjectStoreParams::new()).ok();
                }
            }
        });
        request.await
    }

    /// Writes an entry, and its bytes if they are given.
    ///
    /// # Errors
    /// If the browser refuses it.
    pub async fn put(self, entry: &Entry, bytes: Option<&[u8]>) -> Result<(), Error> {
        let database = self.open().await?;
        let transaction = database.transaction(&[ENTRIES, BYTES], TransactionMode::ReadWrite)?;
        let key = JsValue::from_str(&entry.id);
        transaction.object_store(ENTRIES)?.put(&entry.to_js(), Some(&key))?;
        if let Some(bytes) = bytes {
            transaction.object_store(BYTES)?.put(&Uint8Array::from(bytes).into(), Some(&key))?;
            request_persistence();
        }
        commit(transaction, &database).await
    }

    /// All saved runs, most recently used first.
    ///
    /// # Errors
    /// If the browser refuses it.
    pub async fn list(self) -> Result<Vec<Entry>, Error> {
        let database = self.open().await?;
        let transaction = database.transaction(&[ENTRIES], TransactionMode::ReadOnly)?;
        let store = transaction.object_store(ENTRIES)?;
        let keys = store.get_all_keys(None, None)?.await?;
        let values = store.get_all(None, None)?.await?;
        transaction.await?;
        database.close();
        let entry = |(key, value): (&JsValue, &JsValue)| {
            Entry::from_js(value).or_else(|| Some(Entry::unreadable(key.as_string()?, 0.0)))
        };
        let mut entries: Vec<Entry> = keys.iter().zip(&values).filter_map(entry).collect();
        entries.sort_by(|one, other| other.at_ms.total_cmp(&one.at_ms));
        Ok(entries)
    }

    /// The bytes of a saved run.
    ///
    /// # Errors
    /// If the browser refuses it.
    pub async fn load(self, id: &str) -> Result<Option<Vec<u8>>, Error> {
        let database = self.open().await?;
        let transaction = database.transaction(&[BYTES], TransactionMode::ReadOnly)?;
        let value = transaction.object_store(BYTES)?.get(Query::Key(JsValue::from_str(id)))?.await?;
        transaction.await?;
        database.close();
        Ok(value.and_then(|value| value.dyn_into::<Uint8Array>().ok()).map(|bytes| bytes.to_vec()))
    }

    /// Deletes a saved run.
    ///
    /// # Errors
    /// If the browser refuses it.
    pub async fn forget(self, id: &str) -> Result<(), Error> {
        let database = self.open().await?;
        let transaction = database.transaction(&[ENTRIES, BYTES], TransactionMode::ReadWrite)?;
        for store in [ENTRIES, BYTES] {
            transaction.object_store(store)?.delete(Query::Key(JsValue::from_str(id)))?;
        }
        commit(transaction, &database).await
    }
}

async fn commit(transaction: Transaction, database: &Database) -> Result<(), Error> {
    let result = transaction.commit()?.await?;
    database.close();
    // A browser that has no room aborts the transaction, and reports no error.
    if result.is_committed() {
        Ok(())
    } else {
        Err(Error("it has refused the write, probably because its storage is full".to_owned()))
    }
}

/// Asks the browser not to erase the site's storage, through `static/workshop/persistence.js`. Firefox asks the user,
/// so call this only when there is work to keep.
pub fn request_persistence() {
    if cfg!(target_arch = "wasm32")
        && let Some((window, event)) = web_sys::window().zip(web_sys::Event::new("replicarium-work-stored").ok())
    {
        window.dispatch_event(&event).ok();
    }
}

/// A unique ID for a new run: the time and a random number.
#[must_use]
pub fn new_id() -> String {
    // Both are non-negative, and the fraction doesn't matter.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    let whole = |number: f64| number as u64;
    let time = whole(Date::now());
    let random = whole(js_sys::Math::random() * 1e9);
    format!("{time:x}-{random:x}")
}
