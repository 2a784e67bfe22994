//! The website's numbers and its scenario.

use replicarium_engine::sim::Span;
use replicarium_scenario::Override;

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
