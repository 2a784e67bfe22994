//! The browsers of the tests. Each is started once, and serves one test at a time.
//!
//! The browsers exit with ChromeDriver, which `cargo xtask test` stops after the last test.

use std::sync::Mutex;

use fantoccini::{Client, ClientBuilder};
use hyper_util::client::legacy::connect::HttpConnector;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use crate::wait::timeout;

/// The browsers that no test is using. There are never more browsers than test threads.
static IDLE: Mutex<Vec<Browser>> = Mutex::new(Vec::new());

/// All tabs of a browser run in one process, where they share the compiled code of equal Wasm modules.
const ONE_PROCESS: [&str; 2] = ["--renderer-process-limit=1", "--disable-site-isolation-trials"];

/// Keeps the lab's module alive in the first tab, so that each of its functions is compiled once and not in every test.
const KEEP_MODULE: &str = "return (async () => {
        const page = new DOMParser().parseFromString(await (await fetch('index.html')).text(), 'text/html');
        window.kept = await WebAssembly.compileStreaming(fetch(page.querySelector('meta[name=replicarium-program]').content));
    })();";

/// A WebDriver session, and the runtime that drives its connection.
pub struct Browser {
    pub runtime: Runtime,
    pub client: Client,
    is_traced: bool,
}

pub fn environment(name: &str) -> String {
    std::env::var(name).unwrap_or_else(|_| panic!("{name} is not set: `cargo xtask test lab` runs these tests"))
}

impl Browser {
    /// An idle browser, or a new one. A traced browser is always new, so that its trace holds only one test.
    pub fn acquire(is_traced: bool) -> Self {
        let idle = if is_traced { None } else { IDLE.lock().expect("the pool is intact").pop() };
        idle.unwrap_or_else(|| Self::start(is_traced))
    }

    /// Returns the browser to the pool. A traced browser is closed instead.
    pub fn release(self) {
        if self.is_traced {
            self.close();
        } else {
            IDLE.lock().expect("the pool is intact").push(self);
        }
    }

    pub fn close(self) {
        if let Err(error) = self.runtime.block_on(self.client.close()) {
            eprintln!("the browser does not close: {error}");
        }
    }

    fn start(is_traced: bool) -> Self {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        let mut builder = ClientBuilder::new(HttpConnector::new());
        builder.capabilities(capabilities(is_traced));
        let client = runtime.block_on(builder.connect(&environment("WEBDRIVER_URL")));
        let client = client.expect("the driver starts a browser");
        if !is_traced {
            runtime.block_on(async {
                client.goto(&format!("{}favicon.svg", environment("PLAYGROUND_URL"))).await.expect("the site answers");
                client.execute(KEEP_MODULE, Vec::new()).await.expect("the lab's Wasm compiles");
            });
        }
        Self { runtime, client, is_traced }
    }
}

fn capabilities(is_traced: bool) -> serde_json::Map<String, Value> {
    let settings = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../webdriver.json"));
    let mut capabilities: serde_json::Map<String, Value> =
        serde_json::from_str(&settings.expect("webdriver.json")).expect("webdriver.json is JSON");
    let options = &mut capabilities["goog:chromeOptions"];
    options["binary"] = json!(environment("CHROME_BINARY"));
    // The browser ends when this pipe closes, even if the driver is killed.
    let arguments = options["args"].as_array_mut().expect("a list of arguments");
    arguments.push(json!("--remote-debugging-pipe"));
    if !is_traced {
        arguments.extend(ONE_PROCESS.map(Value::from));
    }
    let mut logs = json!({ "browser": "ALL" });
    if is_traced {
        options["perfLoggingPrefs"] =
            json!({ "enableNetwork": false, "enablePage": false, "traceCategories": "devtools.timeline" });
        logs["performance"] = json!("ALL");
    }
    capabilities.insert("goog:loggingPrefs".to_owned(), logs);
    // A browser that hangs while it opens the page would hold everything up for five minutes.
    let timeout_ms = timeout().as_secs() * 1_000;
    capabilities.insert("timeouts".to_owned(), json!({ "pageLoad": timeout_ms, "script": timeout_ms }));
    capabilities
}
