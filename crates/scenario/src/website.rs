//! The website's numbers and its scenarios.

#![allow(clippy::must_use_candidate, reason = "only the pages use it")]

use replicarium_engine::sim::Span;

use crate::{Override, Scenario, ScenarioError};

/// The name of the service that the table adds.
pub const WEBSITE: &str = "website";
/// Calls per second. One instance can serve a few visitors, and two can serve many.
pub const CAPACITY: u32 = 100;
pub const FEW: u32 = 30;
pub const MANY: u32 = 150;
/// The guide needs so many servers, and its puzzle allows no more.
pub const SERVERS: usize = 3;
/// The guide pauses on the result of a kill before the cluster replaces the instance.
pub const REPAIR_AFTER: Span = Span::from_millis(2_000);

/// The guides that open with a website, each at an address of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WebsiteGuide {
    Instances,
    DataCentre,
}

impl WebsiteGuide {
    pub const ALL: [Self; 2] = [Self::Instances, Self::DataCentre];

    pub fn route(self) -> &'static str {
        match self {
            Self::Instances => "#/website",
            Self::DataCentre => "#/data-centre",
        }
    }

    pub fn slug(self) -> &'static str {
        self.route().trim_start_matches("#/")
    }

    pub fn from_route(fragment: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|guide| guide.route() == fragment)
    }

    pub fn from_slug(slug: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|guide| guide.slug() == slug)
    }

    /// The scenario that it begins with.
    ///
    /// # Errors
    /// If a split program has neither the reader nor this scenario as data.
    pub fn scenario(self) -> Result<Scenario, ScenarioError> {
        let front_page = Scenario::free_play();
        Scenario::parse_with(&front_page.file_name(), &front_page.source, &self.settings())
    }

    /// What turns the front page's scenario into this guide's.
    pub fn settings(self) -> Vec<Override> {
        match self {
            Self::Instances => settings(),
            Self::DataCentre => data_centre_settings(),
        }
    }

    /// Its settings in the links and saved runs of every release.
    pub fn released_settings(self) -> Vec<Vec<Override>> {
        match self {
            Self::Instances => released_settings().into(),
            Self::DataCentre => vec![data_centre_settings()],
        }
    }
}

/// Two zones, and one balancer before two instances. The coordinator's three nodes begin outside the zones.
fn data_centre_settings() -> Vec<Override> {
    let service = format!(
        "[{{ name = '{WEBSITE}', instances = 2, servers = ['S2', 'S3'], mode = 'active-active', balancer = ['S1'], \
         reads = 'notes.txt', capacity = {CAPACITY}, traffic = {FEW} }}]"
    );
    let file = r#"[{ name = 'notes.txt', text = "Meet at 7\n", servers = ['S2', 'S1', 'S3', 'S4'], copies = 'every server' }]"#;
    let changes = [
        ("files", file),
        ("services", &service),
        ("network.between_zones", "'10 ms'"),
        // A visitor outwaits an election of the coordinator and the failover after it.
        ("clients", "[{ name = 'Visitor', time_out = '800 ms', attempt_time_out = '200 ms' }]"),
        ("policy.heartbeat_every", "'25 ms'"),
        ("policy.detector.time_out", "'100 ms'"),
        ("cluster.zones", "['A', 'A', 'B', 'B']"),
        ("cluster.coordinators", "3"),
    ];
    let mut all = settings();
    all.retain(|setting| changes.iter().all(|(key, _)| setting.key != *key));
    all.extend(changes.map(|(key, value)| Override { key: key.to_owned(), value: value.to_owned() }));
    all
}

/// What turns the front page's scenario into the website's. Long links make the way of each call visible.
pub fn settings() -> Vec<Override> {
    let mut settings = settings_with(", read_from = 'nearest'", "name = 'Visitor', ");
    let repair_after = format!("'{} ms'", REPAIR_AFTER.as_micros() / 1_000);
    settings.push(Override { key: "policy.repair_after".to_owned(), value: repair_after });
    settings
}

/// The settings in the links and saved runs of every release. In the first, the instances read from the primary.
pub fn released_settings() -> [Vec<Override>; 2] {
    [settings_with("", ""), settings()]
}

fn settings_with(service_keys: &str, client_keys: &str) -> Vec<Override> {
    let service = format!(
        "[{{ name = '{WEBSITE}', instances = 1, servers = ['S2'], reads = 'notes.txt', capacity = {CAPACITY}, traffic = {FEW}{service_keys} }}]"
    );
    let clients = format!("[{{ {client_keys}time_out = '600 ms', attempt_time_out = '200 ms' }}]");
    let settings = [
        ("try", "[]"),
        ("expect", "[]"),
        ("at", "[]"),
        ("until", "'2 s'"),
        ("files", r#"[{ name = 'notes.txt', text = "Meet at 7\n", adjustable = true }]"#),
        ("services", &service),
        ("clients", &clients),
        ("network.outside_zones", "'10 ms'"),
        ("network.between_zones", "'50 ms'"),
    ];
    settings.map(|(key, value)| Override { key: key.to_owned(), value: value.to_owned() }).into()
}
