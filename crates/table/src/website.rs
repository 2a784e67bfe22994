//! The website's numbers, and its scenario.

use replicarium_scenario::Override;

/// The name of the service that the table adds.
pub const WEBSITE: &str = "website";
/// Calls per second. One instance can serve a few visitors, and two can serve many.
pub const CAPACITY: u32 = 100;
pub const FEW: u32 = 30;
pub const MANY: u32 = 150;

/// What turns the front page's scenario into the website's. Long links make the way of each call visible.
pub fn settings() -> Vec<Override> {
    let service = format!(
        "[{{ name = '{WEBSITE}', instances = 1, servers = ['S2'], reads = 'notes.txt', capacity = {CAPACITY}, traffic = {FEW} }}]"
    );
    let settings = [
        ("try", "[]"),
        ("expect", "[]"),
        ("at", "[]"),
        ("until", "'2 s'"),
        ("files", r#"[{ name = 'notes.txt', text = "Meet at 7\n", adjustable = true }]"#),
        ("services", &service),
        ("clients", "[{ time_out = '600 ms', attempt_time_out = '200 ms' }]"),
        ("network.outside_zones", "'10 ms'"),
        ("network.between_zones", "'50 ms'"),
    ];
    settings.map(|(key, value)| Override { key: key.to_owned(), value: value.to_owned() }).into()
}
