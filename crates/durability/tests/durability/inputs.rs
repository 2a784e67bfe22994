//! Reading inputs, and results for extreme ones.

use replicarium_durability::{Goal, INPUTS, Inputs, Model, Sampler};

use crate::losses::assert_is_a_loss;
use crate::reference::Dice;
use crate::{model, try_model};

#[test]
fn every_choice_is_valid_and_only_the_default_is_unchanged() {
    for input in INPUTS {
        assert!(input.choices.contains(&input.default), "{}", input.name);
        for choice in input.choices {
            let model = model(&format!("{}={choice}", input.name));
            assert_eq!(model.inputs().text(input.name), Some(*choice));
            assert_eq!(model.inputs().changed().is_empty(), *choice == input.default, "{choice}");
        }
    }
}

#[test]
fn other_spellings_mean_the_same() {
    let defaults = "failureRate=1.36%|failure-rate=1.360 %|repair=24h|disks=1,000|burst=1 % of disks, once a year|copies=3|\
                    zone_outages=0.5/year|server_outages=4 times per year|disk_size=16000 GB|storage_price=$20|scrub=2 weeks";
    assert_eq!(model(defaults).inputs().changed(), []);
    assert_eq!(model("parity=3|data=6"), model("redundancy=6+3"));
    assert_eq!(model("repair_bandwidth=1 Gbit/s").summary(), model("repair_bandwidth=125 MB/s").summary());
    for (name, spellings) in [
        ("failure_rate", ["2500000 h", "MTBF: 2.5 million hours", "2.5M hrs MTTF"]),
        ("latent_errors", ["1 in 10^15", "<1 per 1e15 bits", "1e-15 per bit"]),
    ] {
        let [first, others @ ..] = spellings.map(|text| model(&format!("{name}={text}")).summary());
        assert!(others.iter().all(|other| *other == first), "{name}");
    }
    for goal in ["11", "11 nines", "99.999999999 %", "1e-11"] {
        assert_eq!(goal.parse(), Ok(Goal::new(11.0)));
    }
}

#[test]
fn impossible_inputs_get_an_error_with_the_cure() {
    for (settings, expected) in [
        ("failure_rate=1.36", "failure_rate: \"1.36\" is not valid; write a percentage"),
        ("failure_rate=1,36 %", "write a percentage"),
        ("failure_rate=-1 %", "write a percentage"),
        ("failure_rate=NaN", "write a percentage"),
        ("failure_rate=0 %", "from 0.001 % to 10,000 %"),
        ("latent_errors=1 per 10E15", "write 10^15"),
        ("latent_errors=1e-15", "or read errors"),
        ("failur_rate=1 %", "did you mean failure_rate?"),
        ("repair=5", "write a time"),
        ("burst=101 %", "from 0 % to 100 %"),
        ("burst=1 % every 0 years", "use a value from"),
        ("burst=1 % every hour", "faster than repairs finish"),
        ("redundancy=0 copies", "at least one copy"),
        ("data=100|parity=1", "at most 100 shards"),
        ("redundancy=6+3|disks=5", "disks: use at least 9 disks for 6 + 3, not 5"),
        ("disks=4|zones=5", "each zone needs a disk"),
        ("file_size=1 PB", "doesn't fit"),
        ("repair_bandwidth=1 kB/s", "the limit is 90 days"),
        ("disks=100000|groups_per_disk=101", "10 million"),
        ("failure_rate=1000 %|repair=90 days", "repairs can't keep up"),
        ("services=99 %; 4 of 3 x 99 %", "in service 2, use a whole number from 1 to 3"),
        ("services=web: 100 %", "below 100 %"),
    ] {
        let error = try_model(settings).unwrap_err().to_string();
        assert!(error.contains(expected), "{settings}: {error}");
    }
}

#[test]
fn random_extreme_inputs_are_refused_or_give_probabilities() {
    let extremes: Vec<&str> =
        "0|1|2|7|17|1 ms|90 days|0.001 %|100 %|900 %|1e-9|1e-300|3+0|4+16|1 B|20 x 99.9999999999 %"
            .split('|')
            .collect();
    let mut dice = Dice::new(1);
    let mut accepted = 0;
    for seed in 0..400 {
        let mut inputs = Inputs::default();
        inputs.set("disks", "41").unwrap();
        for input in INPUTS.iter().chain(INPUTS) {
            let values = if dice.below(3) == 0 && input.name != "disks" { input.choices } else { &extremes };
            let before = inputs.clone();
            assert!(inputs.set(input.name, values[dice.below(values.len())]).is_ok() || inputs == before);
        }
        let Ok(model) = Model::new(&inputs) else { continue };
        accepted += 1;
        let mut sampler = Sampler::new(&model, seed);
        sampler.sample(0..60);
        let summary = model.summary();
        let any = sampler.estimate();
        for chance in [summary.file_loss, summary.availability.unavailability, any.probability.unwrap_or(any.high)] {
            assert!(chance > 0.0 && chance <= 1.0, "{chance} for {:?}", inputs.changed());
        }
        assert!(any.high > summary.file_loss * 0.7, "{any} and {summary:?} for {:?}", inputs.changed());
        let text = format!("{summary:?} {any:?}");
        assert!(!text.contains("NaN") && !text.contains("inf"), "{text}");
        assert_is_a_loss(&model.sample_loss(seed));
    }
    assert!(accepted > 200, "{accepted}");
}
