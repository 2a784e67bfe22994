//! Closed formulas and published figures.

use replicarium_durability::{Cause, Design, Goal, Model, Sampler, textbook};

use crate::{assert_close, model, simple};

#[test]
fn a_given_file_agrees_with_the_closed_formulas() {
    let expected = [
        ("3 copies", 5.66e-11, 1.00e-6),
        ("4+2", 1.13e-9, 1.96e-5),
        ("6+3", 3.55e-13, 1.21e-6),
        ("17+3", 1.36e-11, 4.26e-5),
    ];
    for (design, independent, burst) in expected {
        let summary = model(&format!("redundancy={design}")).summary();
        assert_close(summary.independent_file_loss, independent, 0.004);
        assert_close(textbook::closed_formula(summary.design, 0.0136, 1.0 / 365.0), independent, 0.004);
        // The formula for bursts leaves out those that overlap another failure.
        assert_close(model(&format!("redundancy={design}|repair=1 s")).summary().file_loss, burst, 0.004);
        assert!((burst..burst * 1.08).contains(&summary.file_loss), "{summary:?}");
        assert_eq!(summary.causes[0].cause, Cause::Burst);
    }
}

#[test]
fn repairing_one_disk_at_a_time_is_worse_by_m_factorial() {
    for (parity, factorial) in [(1, 1.0), (2, 2.0), (3, 6.0), (4, 24.0)] {
        let design = Design::coded(6, parity);
        assert_close(
            textbook::serial_chain(design, 0.01, 1e-3),
            factorial * textbook::parallel_chain(design, 0.01, 1e-3),
            1e-4,
        );
    }
}

#[test]
fn the_chain_gives_the_mean_time_to_loss_of_a_mirror() {
    let failure = 2.0;
    let repair = 10.0;
    let mean_time = (3.0 * failure + repair) / (2.0 * failure * failure);
    assert_close(textbook::parallel_chain(Design::copies(2), failure, 1.0 / repair), 1.0 / mean_time, 1e-12);
}

#[test]
fn backblazes_method_gives_its_figure_and_the_chain_four_times_that() {
    let vault = simple("redundancy=17+3|failure_rate=0.405 %|repair=6.5 days|disks=20");
    let report = vault.report(Sampler::new(&vault, 1).finish(), None);
    assert_close(report.textbook.fixed_windows, 7.354e-12, 2e-4);
    assert_close(report.summary.file_loss, 2.939e-11, 2e-4);
    assert!(report.any_loss.is_exact);
    assert_close(report.any_loss.probability.unwrap(), 2.939e-11, 2e-4);
}

#[test]
fn a_raid_5_rebuild_meets_latent_errors() {
    let array = simple("redundancy=7+1|disks=8|repair=1 min|latent_errors=10 %|scrub=73 days");
    let estimate = Sampler::new(&array, 1).finish();
    // Any of 8 disks fails, and one of the other 7 got an error in the 0.1 years since its scrub.
    assert_close(estimate.probability.unwrap(), 8.0 * 0.0136 * (1.0 - (-7.0 * 0.1 * 0.1_f64).exp()), 0.005);
    assert_eq!(estimate.causes[0].cause, Cause::LatentError);
}

#[test]
fn a_data_sheets_figures_give_the_usual_raid_5_result() {
    let sheet = "failure_rate=MTBF 1,000,000 hours|latent_errors=<1 sector per 10^14 bits read|disk_size=2 TB";
    let array = simple(&format!("redundancy=7+1|disks=8|repair=1 min|{sheet}"));
    let rebuild_fails = 1.0 - (-7.0 * 2e12 * 8.0 * 1e-14_f64).exp();
    assert_close(
        Sampler::new(&array, 1).finish().probability.unwrap(),
        1.0 - (-8.0 * 0.00876 * rebuild_fails).exp(),
        0.005,
    );
}

#[test]
fn a_zone_loss_takes_the_files_that_have_too_many_shards_in_it() {
    let rate = |more| simple(&format!("zone_losses=every 1000 years|repair=1 s|disks=30|{more}")).file_loss_rate();
    assert_close(rate("redundancy=17+3"), 3e-3, 1e-5);
    assert_close(rate("redundancy=5+2"), 1e-3, 1e-5);
    assert_close(rate("placement=random"), 3e-3 * 120.0 / 4060.0, 1e-5);
    assert!(rate("placement=zone-aware") < 1e-18);
}

#[test]
fn one_copy_is_lost_with_its_disk() {
    let single = model("copies=1|disks=10|latent_errors=none");
    assert_close(single.file_loss_rate(), 0.0136 + 0.01, 1e-9);
    let rate = 0.136 + 1.0 - 0.99_f64.powi(10);
    assert_close(Sampler::new(&single, 1).finish().probability.unwrap(), 1.0 - (-rate).exp(), 1e-9);
}

#[test]
fn bandwidth_and_scatter_width_decide_the_repair_time() {
    let seconds = |more| model(&format!("repair_bandwidth=100 MB/s|placement=copyset|{more}")).summary().repair_seconds;
    assert_close(seconds("scatter_width=2"), 160_000.0, 1e-9);
    assert_close(seconds("scatter_width=2|detection=1 h|disk_size=8 TB"), 83_600.0, 1e-9);
    assert_close(seconds("scatter_width=10"), 32_000.0, 0.005);
}

#[test]
fn an_erasure_code_trades_storage_for_repair_traffic() {
    let summary = simple("redundancy=6+3|disks=900|disk_size=10 TB|failure_rate=2 %").summary();
    assert_close(summary.cost.repair_bytes, 18.0 * 6.0 * 10e12, 1e-12);
    assert_close(summary.cost.price, 9000.0 * 20.0 + 1080.0 * 10.0, 1e-12);
    assert_close(summary.cost.price_per_terabyte, 31.8, 1e-12);
    assert_close(summary.bytes_lost, 6e15 * summary.file_loss, 1e-12);
}

#[test]
fn no_design_that_meets_a_goal_is_cheaper_than_the_cheapest() {
    let base = model("max_width=12");
    let designs = (1..=12).flat_map(|data| (0..=12 - data).map(move |parity| Design::coded(data, parity)));
    let points: Vec<_> =
        designs.map(|design| Model::new(&base.inputs().with_design(design)).unwrap().point()).collect();
    for goal in [Goal::new(1.0), Goal::new(6.0), Goal::new(11.0), Goal::new(3.0).with_availability(5.0)] {
        let meeting = points.iter().filter(|point| goal.is_met_by(point));
        let best = meeting.min_by(|a, b| a.price_per_terabyte.total_cmp(&b.price_per_terabyte)).unwrap();
        assert_eq!(base.cheapest(&goal).unwrap().design, best.design);
    }
    assert_eq!(base.cheapest(&Goal::new(40.0)), None);
}

#[test]
fn the_sentence_says_what_the_number_means() {
    for (settings, expected) in [
        ("", "6 nines: of a million files, about one is lost each year. Without the burst it would be 10 nines."),
        ("redundancy=6+3", "5 nines: of a million files, about 1.3 are lost each year."),
        ("copies=1", "1 nine: of a hundred files, about 2 are lost each year. Without the burst it would still be"),
        ("redundancy=6+3|burst=none", "12 nines: of a trillion files, about one is lost every 2.8 years. This assumes"),
        ("copies=1|failure_rate=1000 %", "0 nines: almost every file is lost within a year."),
    ] {
        let sentence = model(settings).summary().sentence;
        assert!(sentence.starts_with(expected), "{sentence}");
    }
}
