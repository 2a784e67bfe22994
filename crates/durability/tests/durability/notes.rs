//! The assumptions that stand beside a result.

use replicarium_durability::{Goal, Inputs};

use crate::model;

fn notes(settings: &str) -> String {
    model(settings).summary().notes.join("\n")
}

fn goal(settings: &str, nines: f64) -> String {
    let model = model(settings);
    let goal = Goal::new(nines);
    goal.sentence(&model, model.cheapest(&goal).as_ref())
}

#[test]
fn a_note_appears_only_where_it_applies() {
    assert_eq!(notes(""), "");
    for (with, without, note) in [
        ("redundancy=17+3", "redundancy=17+3|zones=7", "With 17 + 3 in 3 zones, losing one zone destroys files"),
        ("placement=random", "placement=random|zone_losses=0.001", "losing one zone destroys files"),
        // A third of 16 PB, read six times and written once by 667 disks within a day.
        ("redundancy=6+3|zone_losses=0.01", "redundancy=6+3", "5.33 PB within 1 day. That takes at least 185 MB/s"),
        ("disks=4|zones=4", "disks=4|zones=4|repair=1 week", "After a disk fails"),
        ("redundancy=6+3|burst=none", "redundancy=6+3", "Bugs and operator errors"),
        ("repair_bandwidth=400 mb/s", "repair_bandwidth=50 MB/s", "bits, so the bandwidth is 50 MB/s"),
        ("disk_size=1.500 TB", "disk_size=0.500 TB|failure_rate=1.500 %", "1.500 is read as 1.5 with"),
        ("zone_losses=every 1.000 years", "zone_losses=every 1,000 years", "If you mean 1000"),
        ("failure_rate=2.5M hours", "failure_rate=0.35 %", "a failure rate of 0.35 % a year"),
        ("latent_errors=1 in 10^15", "latent_errors=5 %", "meets 0.128 errors"),
    ] {
        assert!(notes(with).contains(note), "{with}: {}", notes(with));
        assert!(!notes(without).contains(note), "{without}: {}", notes(without));
    }
}

#[test]
fn a_recommendation_has_its_own_warnings() {
    assert!(goal("", 6.0).contains("losing one zone destroys files"));
    assert!(!goal("zones=20", 6.0).contains("zone"));
    assert!(goal("zones=20", 11.0).contains("Bugs and operator errors"));
}

#[test]
fn only_changes_that_can_help_are_advised() {
    for (settings, nines, advice) in [
        ("zones=1|zone_losses=0.001|max_width=40", 11.0, "Try more zones."),
        ("zones=1|zone_losses=0.001|max_width=6", 11.0, "Try more zones."),
        ("max_width=3", 11.0, "Try a higher max_width."),
        ("disks=4", 11.0, "Try more disks."),
        ("", 50.0, "Try rarer or shorter failures."),
    ] {
        assert!(goal(settings, nines).ends_with(advice), "{settings}: {}", goal(settings, nines));
    }
}

#[test]
fn an_ambiguous_count_is_refused_when_it_is_given() {
    let error = Inputs::default().set_all(&[("disks".into(), "10.000".into())]).unwrap_err();
    assert_eq!(error.to_string(), "disks: \"10.000\" is ambiguous; write 10000 or 10");
    let error = Inputs::default().set_all(&[("failure_rate".into(), "1,500%".into())]).unwrap_err();
    assert_eq!(error.to_string(), "failure_rate: \"1,500 %\" is ambiguous; write 1.500 % or 1500 %");
    assert!(notes("disks=10.000").contains("10.000 is read as 10 with"));
}
