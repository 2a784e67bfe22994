//! The sampler against exact values and plain sampling.

use replicarium_durability::{Estimate, Model, Sampler};

use crate::{assert_close, model, simple};

fn run(mut sampler: Sampler, years: u32) -> Estimate {
    sampler.sample(0..years);
    sampler.estimate()
}

#[test]
#[ignore = "slow"]
fn guided_and_plain_sampling_agree_at_high_failure_rates() {
    for settings in [
        "failure_rate=40 %|repair=20 days",
        "redundancy=4+2|failure_rate=20 %|repair=5 days|latent_errors=100 %|scrub=30 days",
        "redundancy=5+3|burst=4 % 4 a year|repair=20 days|placement=copyset",
        "redundancy=5+3|zones=5|zone_losses=0.1|failure_rate=10 %|repair=20 days",
        "zones=7|zone_losses=0.2|burst=3 %|failure_rate=10 %|repair=20 days|latent_errors=100 %",
        "zones=13|zone_losses=0.05|burst=3 %|repair=20 days|placement=random",
    ] {
        let model = simple(&format!("disks=50|groups_per_disk=8|{settings}"));
        let [guided, plain] = [run(Sampler::guided(&model, 1), 20_000), run(Sampler::plain(&model, 1), 100_000)];
        println!("{guided} and {plain}");
        let deviation = (guided.high - guided.low).hypot(plain.high - plain.low) / 3.92;
        assert!(guided.is_converged && plain.is_converged, "{settings}");
        assert!((guided.probability.unwrap() - plain.probability.unwrap()).abs() < 3.0 * deviation, "{settings}");
        assert_eq!(guided.causes[0].cause, plain.causes[0].cause, "{settings}");
    }
}

/// Of 200 correct intervals, 180 to 198 contain the exact value, except about once in 600 tries.
#[track_caller]
fn assert_coverage(model: &Model, exact_rate: f64) {
    let exact = -(-exact_rate).exp_m1();
    let estimates = (0..200).map(|seed| Sampler::guided(model, seed).finish());
    let covering = estimates.filter(|estimate| (estimate.low..=estimate.high).contains(&exact)).count();
    println!("{covering} of 200 intervals contain {exact:.3e}");
    assert!((180..=198).contains(&covering), "{covering}");
}

#[test]
fn intervals_cover_the_exact_value_for_one_group() {
    assert_coverage(&simple("redundancy=17+3|failure_rate=0.405 %|repair=6.5 days|disks=20"), 2.939e-11);
}

#[test]
fn intervals_cover_the_exact_value_for_a_thousand_disks() {
    // Two of these groups almost never have the same disks.
    assert_coverage(
        &simple("repair=6 h|groups_per_disk=30"),
        30.0 * 334.0 * 3.0 * 0.0136 * (0.0136 / 1460.0_f64).powi(2),
    );
}

#[test]
fn intervals_cover_the_exact_value_when_groups_overlap() {
    // Any three of the disks share some group, so the cluster is lost like one 10 + 2 group.
    let cluster = simple("redundancy=4+2|disks=12|placement=random");
    assert_coverage(&cluster, 12.0 * 0.0136 * 55.0 * (0.0136 / 365.0_f64).powi(2));
}

#[test]
fn intervals_cover_the_exact_value_when_a_burst_takes_several_groups() {
    let cluster = simple("disks=60|groups_per_disk=1|repair=1 s|burst=40 % every 1000 years");
    assert_coverage(&cluster, 1e-3 * (1.0 - (1.0 - 0.4_f64.powi(3)).powi(20)));
}

#[test]
fn rare_large_losses_do_not_hide_frequent_small_ones() {
    // The zone takes 99.9 % of the lost groups, but causes only a fifth of the years with a loss.
    let estimate = Sampler::new(&simple("zones=1|zone_losses=5e-8|groups_per_disk=10"), 1).finish();
    assert_close(estimate.probability.unwrap(), 5e-8 + 3340.0 * 5.66e-11, 0.12);
    assert!(estimate.is_converged);
}

#[test]
fn bursts_agree_with_the_copysets_paper() {
    // The paper fails exactly 50 of 5,000 nodes. This share gives three given nodes the same chance to fail together.
    let percent = 100.0 * (50.0 * 49.0 * 48.0 / (5000.0 * 4999.0 * 4998.0_f64)).cbrt();
    // It prints the last figure as 0.15 %.
    for (placement, published) in [
        ("random|groups_per_disk=165", 0.228),
        ("copyset|scatter_width=10", 0.0078),
        ("copyset|scatter_width=2", 0.00157),
    ] {
        let cluster = simple(&format!(
            "disks=5000|zones=1|failure_rate=0.001 %|repair=1 s|burst={percent} % every 1000 years|placement={placement}"
        ));
        let per_burst = run(Sampler::new(&cluster, 1), 10_000).probability.unwrap() * 1000.0;
        println!("{placement}: {per_burst:.5}");
        // The size of our bursts varies, which lowers the first figure by 2 %.
        assert_close(per_burst, published, 0.035);
    }
}

#[test]
fn slices_and_shards_give_the_same_estimate() {
    let model = model("disks=100");
    let whole = Sampler::new(&model, 7).finish();
    let mut merged = Sampler::new(&model, 7);
    for shard in [2, 0, 1] {
        let mut sampler = Sampler::new(&model, 7);
        sampler.sample((shard..whole.trials).step_by(3));
        merged.merge(sampler.tally());
    }
    assert_eq!(merged.estimate(), whole);
    assert_ne!(Sampler::new(&model, 8).finish(), whole);
}

#[test]
fn a_loss_that_was_not_seen_is_not_reported_as_zero() {
    let unseen = run(Sampler::plain(&simple(""), 1), 1000);
    assert_eq!((unseen.probability, unseen.is_converged), (None, false));
    assert_eq!(unseen.to_string(), "not converged: at most 1.89e-6 a year (too few losses in 1,000 sampled years)");
    assert!(run(Sampler::new(&simple(""), 1), 100).to_string().starts_with("not converged: "));
}

#[test]
fn a_loss_in_every_sampled_year_is_not_reported_as_certain() {
    let estimate = Sampler::new(&model("copies=2|disks=100|failure_rate=100 %"), 1).finish();
    assert!(estimate.to_string().starts_with("at least 99."), "{estimate}");
}
