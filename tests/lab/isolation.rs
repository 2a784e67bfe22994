//! No state leaks between tests that share a browser.

use serde_json::json;

use crate::browser::{DESKTOP, Screen, with_offline_page};

const LEFTOVERS: &str = "const done = arguments[0];
    Promise.all([caches.has('left'), indexedDB.databases()]).then(([cache, databases]) => done([
        cache, databases.some(({ name }) => name === 'left'), 'left' in localStorage, 'left' in sessionStorage,
        window.name === 'left', 'injected' in window, matchMedia('(prefers-color-scheme: dark)').matches,
        performance.getEntriesByType('navigation')[0].workerStart > 0,
    ]));";

#[test]
fn storage_workers_scripts_and_emulation_are_fresh_for_each_test() {
    with_offline_page(Screen { dark: true, ..DESKTOP }, async |page| {
        let leave = "localStorage.left = sessionStorage.left = window.name = 'left';
            indexedDB.open('left').onsuccess = () => caches.open('left').then(arguments[0]);";
        page.client.execute_async(leave, Vec::new()).await.expect("the page stores");
        page.until("navigator.serviceWorker.controller !== null", "no worker is installed").await;
        page.reload_with("window.injected = true;").await.expect("the page loads again");
        assert_eq!(page.client.execute_async(LEFTOVERS, Vec::new()).await.expect("a list"), json!(vec![true; 8]));
    });
    with_offline_page(DESKTOP, async |page| {
        assert_eq!(page.client.execute_async(LEFTOVERS, Vec::new()).await.expect("a list"), json!(vec![false; 8]));
    });
}
