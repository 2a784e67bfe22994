//! The runs saved in the browser's `IndexedDB`, each with a title, a branch count, the time of its last use and its
//! bytes.
//!
//! The database may be unavailable, as in a private window or a sandboxed frame. Every call then returns an error, and
//! the rest of the page still works.

use idb::{Database, DatabaseEvent as _, Factory, ObjectStoreParams, Query, TransactionMode};
use js_sys::{Array, Uint8Array};
use replicarium_session::StoredBranches;
use wasm_bindgen::{JsCast, JsValue};

/// The names of the database and of its two stores: the list entries and the bytes.
const DATABASE: &str = "replicarium";
const ENTRIES: &str = "runs";
const BYTES: &str = "bytes";
const VERSION: u32 = 1;

/// The most runs to keep; the least recently used is evicted first. Unreadable runs don't count, and only the user
/// deletes them.
const RUNS_LIMIT: usize = 30;

/// One run as the list shows it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Entry {
    pub(crate) id: String,
    pub(crate) title: String,
    pub(crate) branches: u32,
    /// When it was last used, in milliseconds since 1970.
    pub(crate) at_ms: f64,
    /// Whether the page has failed to read it.
    pub(crate) is_unreadable: bool,
}

impl Entry {
    /// The entry of an unreadable run whose title is not known.
    fn unreadable(id: String, at_ms: f64) -> Self {
        Self { id, title: "Untitled run".to_owned(), branches: 0, at_ms, is_unreadable: true }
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

async fn open() -> Result<Database, idb::Error> {
    let mut request = Factory::new()?.open(DATABASE, Some(VERSION))?;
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

/// Saves a run, replacing its previous version, and evicts old runs.
pub(crate) async fn keep(entry: &Entry, bytes: &[u8]) -> Result<(), idb::Error> {
    put(entry, Some(bytes)).await?;
    for old in list().await?.into_iter().filter(|entry| !entry.is_unreadable).skip(RUNS_LIMIT) {
        if load(&old.id).await?.is_some_and(|bytes| StoredBranches::read(&bytes).is_ok()) {
            forget(&old.id).await?;
        } else {
            put(&Entry { is_unreadable: true, ..old }, None).await?;
        }
    }
    Ok(())
}

/// Keeps bytes that could not be read, and marks them in the list.
pub(crate) async fn keep_unreadable(id: &str, bytes: &[u8]) -> Result<(), idb::Error> {
    if load(id).await?.unwrap_or_default() == bytes
        && let Some(entry) = list().await?.into_iter().find(|entry| entry.id == id)
    {
        return put(&Entry { is_unreadable: true, ..entry }, None).await;
    }
    // The bytes came from the tab's own copy, and the database's version under this ID may still be readable.
    put(&Entry::unreadable(format!("{id}-unreadable"), js_sys::Date::now()), Some(bytes)).await
}

/// Writes an entry, and its bytes if they are given.
async fn put(entry: &Entry, bytes: Option<&[u8]>) -> Result<(), idb::Error> {
    let database = open().await?;
    let transaction = database.transaction(&[ENTRIES, BYTES], TransactionMode::ReadWrite)?;
    let key = JsValue::from_str(&entry.id);
    transaction.object_store(ENTRIES)?.put(&entry.to_js(), Some(&key))?;
    if let Some(bytes) = bytes {
        transaction.object_store(BYTES)?.put(&Uint8Array::from(bytes).into(), Some(&key))?;
    }
    transaction.commit()?.await?;
    database.close();
    Ok(())
}

/// All saved runs, most recently used first.
pub(crate) async fn list() -> Result<Vec<Entry>, idb::Error> {
    let database = open().await?;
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
pub(crate) async fn load(id: &str) -> Result<Option<Vec<u8>>, idb::Error> {
    let database = open().await?;
    let transaction = database.transaction(&[BYTES], TransactionMode::ReadOnly)?;
    let value = transaction.object_store(BYTES)?.get(Query::Key(JsValue::from_str(id)))?.await?;
    transaction.await?;
    database.close();
    Ok(value.and_then(|value| value.dyn_into::<Uint8Array>().ok()).map(|bytes| bytes.to_vec()))
}

/// Deletes a saved run.
pub(crate) async fn forget(id: &str) -> Result<(), idb::Error> {
    let database = open().await?;
    let transaction = database.transaction(&[ENTRIES, BYTES], TransactionMode::ReadWrite)?;
    for store in [ENTRIES, BYTES] {
        transaction.object_store(store)?.delete(Query::Key(JsValue::from_str(id)))?;
    }
    transaction.commit()?.await?;
    database.close();
    Ok(())
}
