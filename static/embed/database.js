// Storage inside a learning platform. It is IndexedDB, because Moodle clears the local storage of its origin.

/** A database that doesn't answer must not keep the assignment from starting. */
const TIMEOUT_MS = 10_000;

/**
 * Returns a function that runs one transaction, and gives the result of the request that its `act` returns.
 *
 * @param {string} databaseName
 * @param {string} name
 * @param {(database: IDBDatabase, name: string) => void} create
 * @returns {<T>(act: (store: IDBObjectStore) => IDBRequest<T>) => Promise<T>}
 */
export function objectStore(databaseName, name, create) {
  return (act) => new Promise((resolve, reject) => {
    setTimeout(reject, TIMEOUT_MS);
    const opening = indexedDB.open(databaseName, 1);
    opening.onupgradeneeded = () => create(opening.result, name);
    opening.onerror = reject;
    opening.onsuccess = () => {
      const transaction = opening.result.transaction(name, "readwrite");
      const request = act(transaction.objectStore(name));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = reject;
      opening.result.close();
    };
  });
}
