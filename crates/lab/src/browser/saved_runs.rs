//! Which runs the lab keeps in the browser. Unreadable runs don't count towards the limit, and only the user deletes them.

pub(crate) use replicarium_player::view::run_store::{Entry, new_id};
use replicarium_player::view::run_store::{Error, RUNS_LIMIT, RunStore};
use replicarium_session::StoredBranches;

pub(crate) const STORE: RunStore = RunStore::LAB;

/// Saves a run, replacing its previous version, and evicts old runs.
pub(crate) async fn keep(entry: &Entry, bytes: &[u8]) -> Result<(), Error> {
    STORE.put(entry, Some(bytes)).await?;
    for old in STORE.list().await?.into_iter().filter(|entry| !entry.is_unreadable).skip(RUNS_LIMIT) {
        if STORE.load(&old.id).await?.is_some_and(|bytes| StoredBranches::read(&bytes).is_ok()) {
            STORE.forget(&old.id).await?;
        } else {
            STORE.put(&Entry { is_unreadable: true, ..old }, None).await?;
        }
    }
    Ok(())
}

/// Keeps bytes that could not be read, and marks them in the list.
pub(crate) async fn keep_unreadable(id: &str, bytes: &[u8]) -> Result<(), Error> {
    if STORE.load(id).await?.unwrap_or_default() == bytes
        && let Some(entry) = STORE.list().await?.into_iter().find(|entry| entry.id == id)
    {
        return STORE.put(&Entry { is_unreadable: true, ..entry }, None).await;
    }
    // The bytes came from the tab's own copy, and the database's version under this ID may still be readable.
    STORE.put(&Entry::unreadable(format!("{id}-unreadable"), js_sys::Date::now()), Some(bytes)).await
}
