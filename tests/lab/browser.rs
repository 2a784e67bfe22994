//! Opens the built page in a real browser, and provides helpers for user actions.
//!
//! The lab’s tests share three browsers. Each test gets a new tab, its own `*.localhost` origin and its own download
//! folder, so storage, service workers and emulation start fresh. A browser's tabs share one process, and with it the
//! lab's compiled code. Only `with_offline_page` installs the offline worker.
//!
//! `probe.js` limits the page to 15 frames a second, because drawing takes most of the tests' processor time.

use std::path::PathBuf;
use std::rc::Rc;
use std::sync::atomic::{AtomicU32, Ordering};

use fantoccini::elements::Element;
use fantoccini::error::CmdError;
use fantoccini::wd::{WebDriverCompatibleCommand, WindowHandle};
use fantoccini::{Client, Locator};
use replicarium::session::{Scenario, Session};
use serde_json::{Value, json};
use url::Url;

use crate::pool::{Browser, environment};
use crate::wait::{POLL, eventually, throttle, timeout};

/// How many pages the tests have opened.
static OPENED: AtomicU32 = AtomicU32::new(0);

/// A screen size and colour scheme.
#[derive(Clone, Copy, Debug)]
pub struct Screen {
    pub width: u32,
    pub height: u32,
    pub dark: bool,
}

pub const DESKTOP: Screen = Screen { width: 1440, height: 900, dark: false };
pub const PHONE: Screen = Screen { width: 390, height: 664, dark: false };

/// The page in a tab and on an origin of its own, so that it shares no storage, worker or emulation with another test.
pub struct Page {
    pub client: Client,
    /// A temporary folder for what this test uploads and downloads.
    pub folder: PathBuf,
    address: Url,
}

/// A vendor-specific WebDriver command.
#[derive(Debug)]
struct VendorCommand {
    path: &'static str,
    body: Value,
}

impl WebDriverCompatibleCommand for VendorCommand {
    fn endpoint(&self, base_url: &Url, session_id: Option<&str>) -> Result<Url, url::ParseError> {
        base_url.join(&format!("session/{}/{}", session_id.unwrap_or_default(), self.path))
    }

    fn method_and_body(&self, _: &Url) -> (http::Method, Option<String>) {
        (http::Method::POST, Some(self.body.to_string()))
    }
}

/// Runs a test in a browser tab and cleans up, even if the test fails. The console must have no errors or warnings. An
/// empty fragment opens the idle `three-copies` scenario.
pub fn with_page<F: Future<Output = ()>>(screen: Screen, fragment: &str, test: impl FnOnce(Rc<Page>) -> F) {
    in_browser(screen, &or_idle_scenario(fragment), Kind::Plain, test);
}

/// Like [`with_page`], but lets the page install its service worker.
pub fn with_offline_page<F: Future<Output = ()>>(screen: Screen, test: impl FnOnce(Rc<Page>) -> F) {
    in_browser(screen, &or_idle_scenario(""), Kind::Offline, test);
}

fn or_idle_scenario(fragment: &str) -> String {
    let idle = || {
        let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
        format!("#{}", Session::new(scenario, 61).to_link())
    };
    if fragment.is_empty() { idle() } else { fragment.to_owned() }
}

/// Runs a test on the lab's default scenario, as a visitor without a link sees it.
pub fn with_default_lab<F: Future<Output = ()>>(screen: Screen, test: impl FnOnce(Rc<Page>) -> F) {
    in_browser(screen, "", Kind::Plain, test);
}

/// Like [`with_page`], in a browser that records a performance trace.
pub fn with_traced_page<F: Future<Output = ()>>(screen: Screen, fragment: &str, test: impl FnOnce(Rc<Page>) -> F) {
    in_browser(screen, fragment, Kind::Traced, test);
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// Without the offline worker, which would fetch and store the whole site for each test. `tests/site/` tests it.
    Plain,
    Offline,
    Traced,
}

fn in_browser<F: Future<Output = ()>>(screen: Screen, fragment: &str, kind: Kind, test: impl FnOnce(Rc<Page>) -> F) {
    let browser = Browser::acquire(kind == Kind::Traced);
    let page = Rc::new(Page::new(browser.client.clone()));
    let result = browser.runtime.block_on(catch_panic(async {
        let first_tab = page.open_tab().await.expect("a tab opens");
        if kind == Kind::Plain {
            page.add_script("delete Navigator.prototype.serviceWorker;").await;
        }
        // Benchmarks measure the page without the test probe.
        if kind != Kind::Traced {
            page.add_script(include_str!("probe.js")).await;
        }
        page.show(screen, fragment).await.expect("the page is shown");
        if kind != Kind::Traced {
            page.wait_while_opening().await;
        }
        test(Rc::clone(&page)).await;
        let errors = page.console_errors().await;
        assert!(errors.is_empty(), "the console has errors: {errors:?}");
        page.close_tab(first_tab).await;
    }));
    std::fs::remove_dir_all(&page.folder).ok();
    let Err(panic) = result else { return browser.release() };
    let report = async { eprintln!("the console says: {:?}", page.console_errors().await) };
    browser.runtime.block_on(catch_panic(report)).ok();
    // A failed test may have left the browser in any state.
    browser.close();
    std::panic::resume_unwind(panic);
}

/// Awaits a future and catches its panic, so that the browser can be closed first.
async fn catch_panic<F: Future<Output = ()>>(future: F) -> Result<(), Box<dyn std::any::Any + Send>> {
    let mut future = std::pin::pin!(future);
    std::future::poll_fn(|context| {
        let polled = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| future.as_mut().poll(context)));
        match polled {
            Ok(std::task::Poll::Pending) => std::task::Poll::Pending,
            Ok(std::task::Poll::Ready(())) => std::task::Poll::Ready(Ok(())),
            Err(panic) => std::task::Poll::Ready(Err(panic)),
        }
    })
    .await
}

impl Page {
    fn new(client: Client) -> Self {
        let name = format!("replicarium-{}-{}", std::process::id(), OPENED.fetch_add(1, Ordering::Relaxed));
        let folder = std::env::temp_dir().join(&name);
        std::fs::create_dir_all(&folder).expect("a folder for the test");
        let mut address = Url::parse(&environment("PLAYGROUND_URL")).expect("the address of the page");
        // Chrome resolves every name below `localhost` to this machine by itself.
        address.set_host(Some(&format!("{name}.localhost"))).expect("a host name");
        Self { client, folder, address }
    }

    /// Switches to a new tab; returns the one that keeps the browser open between tests.
    async fn open_tab(&self) -> Result<WindowHandle, CmdError> {
        let first_tab = self.client.window().await?;
        let tab = self.client.new_window(true).await?;
        self.client.switch_to_window(tab.handle).await?;
        Ok(first_tab)
    }

    /// Closes the tab and clears its origin's storage.
    async fn close_tab(&self, first_tab: WindowHandle) {
        self.client.close_window().await.expect("the tab closes");
        self.client.switch_to_window(first_tab).await.expect("the first tab is still open");
        let everything = json!({ "origin": self.address.origin().ascii_serialization(), "storageTypes": "all" });
        self.devtools("Storage.clearDataForOrigin", everything).await.expect("the storage is cleared");
        let errors = self.console_errors().await;
        assert!(errors.is_empty(), "the console has errors as the page closes: {errors:?}");
    }

    /// Emulates the screen's size and colour scheme, and opens the page.
    async fn show(&self, Screen { width, height, dark }: Screen, fragment: &str) -> Result<(), String> {
        let metrics = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 500 });
        self.devtools("Emulation.setDeviceMetricsOverride", metrics).await?;
        let scheme = if dark { "dark" } else { "light" };
        let media = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        self.devtools("Emulation.setEmulatedMedia", media).await?;
        self.devtools("Emulation.setCPUThrottlingRate", json!({ "rate": throttle() })).await?;
        // A new tab has its focus in the address bar, and its page would get no focus events.
        self.devtools("Emulation.setFocusEmulationEnabled", json!({ "enabled": true })).await?;
        let downloads = json!({ "behavior": "allow", "downloadPath": self.folder.join("downloads") });
        self.devtools("Browser.setDownloadBehavior", downloads).await?;
        // Otherwise each browser would get a random variant of each exercise.
        let query = if fragment.starts_with("#/course") { "?variant=first" } else { "" };
        let address = format!("{}{query}{}", self.address, if fragment.is_empty() { "?lab" } else { fragment });
        let opened = async {
            self.client.goto(&address).await?;
            // A page opened from a link renders shortly after it has loaded.
            let rendered = Locator::Css("#app > :not(.shell), [data-testid='opening']");
            self.client.wait().at_most(timeout()).every(POLL).for_element(rendered).await
        };
        opened.await.map(|_| ()).map_err(|error: CmdError| format!("the page does not open: {error}"))
    }

    /// Clicks a button in the top bar. On a phone, opens the overflow menu first.
    pub async fn click_in_bar(&self, test_id: &str) {
        let open = "const more = document.querySelector('[data-testid=more]');
                    if (more.offsetParent && more.getAttribute('aria-expanded') === 'false') { more.click(); }";
        self.script(open, Vec::new()).await;
        self.click(test_id).await;
    }

    /// Types over the contents of a field.
    pub async fn fill(&self, test_id: &str, text: &str) {
        let select_all = "\u{e009}a\u{e000}";
        self.find(test_id).await.send_keys(&format!("{select_all}{text}")).await.expect("the field takes text");
    }

    /// Fills in the open form for a new file.
    pub async fn fill_file(&self, name: &str, text: &str) {
        self.fill("file-name", name).await;
        self.fill("file-text", text).await;
    }

    /// Sends a Chrome `DevTools` Protocol command and returns the response.
    pub async fn devtools(&self, command: &str, parameters: Value) -> Result<Value, String> {
        let body = json!({ "cmd": command, "params": parameters });
        let done = self.client.issue_cmd(VendorCommand { path: "goog/cdp/execute", body }).await;
        done.map_err(|error| format!("it does not obey {command}: {error}"))
    }

    /// Takes the trace events that the browser has recorded. Each event is returned only once.
    pub async fn trace(&self) -> Vec<Value> {
        let log = self.client.issue_cmd(VendorCommand { path: "se/log", body: json!({ "type": "performance" }) }).await;
        let log = log.expect("the trace can be read");
        let messages = log.as_array().into_iter().flatten().filter_map(|entry| entry["message"].as_str());
        let parsed = messages.filter_map(|message| serde_json::from_str::<Value>(message).ok());
        let is_trace_event = |message: &Value| message["message"]["method"] == "Tracing.dataCollected";
        parsed.filter(is_trace_event).map(|mut message| message["message"]["params"].take()).collect()
    }

    /// Adds a script that runs before every page that the tab loads from now on.
    pub async fn add_script(&self, script: &str) {
        let added = self.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script })).await;
        added.expect("the tab takes a script");
    }

    /// Reloads the page, running a script before it.
    pub async fn reload_with(&self, script: &str) -> Result<(), String> {
        self.add_script(script).await;
        self.client.refresh().await.map_err(|error| format!("the page does not open again: {error}"))
    }

    /// The console's errors and warnings since the last call.
    pub async fn console_errors(&self) -> Vec<String> {
        let log = self.client.issue_cmd(VendorCommand { path: "se/log", body: json!({ "type": "browser" }) }).await;
        let log = log.expect("the console can be read");
        let entries = log.as_array().cloned().unwrap_or_default();
        let is_problem = |entry: &&Value| matches!(entry["level"].as_str(), Some("SEVERE" | "WARNING"));
        entries.iter().filter(is_problem).map(|entry| entry["message"].to_string()).collect()
    }

    /// Waits for the element with this `data-testid`.
    pub async fn find(&self, id: &str) -> Element {
        self.find_css(&format!("[data-testid='{id}']")).await
    }

    pub async fn find_css(&self, css: &str) -> Element {
        eventually(async || self.find_now(css).await.ok_or(format!("nothing matches {css}"))).await
    }

    async fn find_now(&self, css: &str) -> Option<Element> {
        let found = self.script("return document.querySelector(arguments[0]);", vec![css.into()]).await;
        // WebDriver represents an element as an object with one field.
        let id = found.as_object()?.values().next()?.as_str()?;
        Some(Element::from_element_id(self.client.clone(), id.to_owned().into()))
    }

    pub async fn click(&self, id: &str) {
        let element = self.find(id).await;
        // The driver scrolls only to the edge of the screen, where a sticky bar may cover the element.
        let center = "arguments[0].scrollIntoView({ block: 'center' });";
        self.script(center, vec![serde_json::to_value(&element).expect("an element is JSON")]).await;
        element.click().await.unwrap_or_else(|error| panic!("{id} can't be clicked: {error}"));
    }

    /// Sends keys to the focused element.
    pub async fn keys(&self, keys: &str) {
        self.idle().await;
        let active = self.client.active_element().await.expect("something has the focus");
        active.send_keys(keys).await.expect("keys can be pressed");
    }

    /// An element's attribute, or `None` if the element or the attribute is missing.
    pub async fn attribute(&self, id: &str, name: &str) -> Option<String> {
        let script = "return document.querySelector(`[data-testid='${arguments[0]}']`)?.getAttribute(arguments[1]);";
        self.script(script, vec![id.into(), name.into()]).await.as_str().map(str::to_owned)
    }

    /// Waits until an attribute has a value.
    pub async fn expect(&self, id: &str, name: &str, value: &str) {
        eventually(async || match self.attribute(id, name).await {
            Some(found) if found == value => Ok(()),
            other => Err(format!("{id} should have {name}={value}, but has {other:?}")),
        })
        .await;
    }

    pub async fn text(&self, id: &str) -> String {
        self.find(id).await.text().await.expect("an element has text")
    }

    /// Runs JavaScript with the arguments once the page is idle, and returns what it returns.
    pub async fn script(&self, script: &str, arguments: Vec<Value>) -> Value {
        let script = format!("return Promise.resolve(window.probe?.idle()).then(() => {{ {script}\n}});");
        self.client.execute(&script, arguments).await.expect("the script runs")
    }

    /// Sets the speed of the simulation, so that a test need not wait.
    pub async fn speed(&self, label: &str) {
        let select = self.find("speed").await;
        select.select_by_label(label).await.unwrap_or_else(|error| panic!("there is no speed {label}: {error}"));
    }

    /// Fails when axe-core finds a violation of WCAG 2 A or AA.
    pub async fn check_accessibility(&self) {
        if self.script("return 'axe' in window;", Vec::new()).await == false {
            let axe = std::fs::read_to_string(environment("AXE_CORE")).expect("axe-core is readable");
            self.script(&axe, Vec::new()).await;
            self.script(include_str!("violations.js"), Vec::new()).await;
        }
        let found = self.measure("return findViolations();", Vec::new()).await;
        assert_eq!(found, json!([]), "axe-core found violations");
    }

    /// Resizes the window and waits for the new layout.
    pub async fn resize(&self, width: u32, height: u32) {
        self.set_size(width, height).await;
        self.settle().await;
    }

    /// Resizes the window without waiting for the new layout.
    pub async fn set_size(&self, width: u32, height: u32) {
        let metrics = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.devtools("Emulation.setDeviceMetricsOverride", metrics).await.expect("the window takes a size");
        self.until(&format!("matchMedia('(width: {width}px) and (height: {height}px)').matches"), "the size stays")
            .await;
    }

    /// Fails when the page is wider than the screen.
    pub async fn check_nothing_is_cut_off(&self) {
        let over = "return document.documentElement.scrollWidth - document.documentElement.clientWidth;";
        assert_eq!(self.measure(over, Vec::new()).await, json!(0), "the page is wider than the screen");
    }
}
