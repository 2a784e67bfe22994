//! A plain simulation of a small cluster, which shares no code with the model.

use rand_core::{Rng, SeedableRng};
use rand_pcg::Pcg64Mcg;
use replicarium_durability::Sampler;

use crate::{assert_close, simple};

pub struct Dice(Pcg64Mcg);

impl Dice {
    pub fn new(seed: u64) -> Self {
        Self(Pcg64Mcg::seed_from_u64(seed))
    }

    fn uniform(&mut self) -> f64 {
        (f64::from(self.0.next_u32()) + 0.5) / 4_294_967_296.0
    }

    pub fn wait(&mut self, rate: f64) -> f64 {
        -self.uniform().ln() / rate
    }

    pub fn below(&mut self, bound: usize) -> usize {
        self.0.next_u32() as usize % bound
    }
}

const DISKS: usize = 9;
const REPAIR: f64 = 2.0 / 365.0;
const YEARS: u32 = 300_000;

/// Nine disks in three zones, on which every permitted group exists. Sets of disks are bit masks.
struct Case {
    data: u32,
    parity: u32,
    placement: &'static str,
    /// Of one disk, of bursts of 10 %, and of one zone.
    rates: [f64; 3],
}

impl Case {
    /// The losses of a given file per year, and the share of the years with any loss.
    fn simulate(&self) -> (f64, f64) {
        let zones = [0o007, 0o070, 0o700];
        let width = self.data + self.parity;
        let is_spread = |group: &u32| zones.iter().all(|zone| (group & zone).count_ones() <= width.div_ceil(3));
        let all = (0..1_u32 << DISKS).filter(|group| group.count_ones() == width);
        let groups: Vec<u32> = all.filter(|group| self.placement == "random" || is_spread(group)).collect();
        let lost_share = |down: u32| {
            let lost = groups.iter().map(|group| f64::from((group & down).count_ones() > self.parity));
            lost.sum::<f64>() / f64::from(u32::try_from(groups.len()).expect("there are few"))
        };
        let lost_shares: Vec<f64> = (0..1 << DISKS).map(lost_share).collect();

        let [disk, burst, zone] = [9.0 * self.rates[0], self.rates[1], 3.0 * self.rates[2]];
        let mut dice = Dice::new(1);
        let mut now = 0.0;
        let mut repaired_at = [0.0; DISKS];
        let mut files = 0.0;
        let mut bad_years = 0.0;
        let mut counted_until = 0.0;
        while now < f64::from(YEARS) {
            now += dice.wait(disk + burst + zone);
            let hit: usize = match dice.uniform() * (disk + burst + zone) {
                draw if draw < disk => 1 << dice.below(DISKS),
                draw if draw < disk + burst => (0..DISKS).map(|disk| usize::from(dice.uniform() < 0.1) << disk).sum(),
                _ => zones[dice.below(3)] as usize,
            };
            let down: usize = (0..DISKS).map(|disk| usize::from(repaired_at[disk] > now) << disk).sum();
            for disk in (0..DISKS).filter(|disk| hit >> disk & 1 == 1) {
                repaired_at[disk] = now + REPAIR;
            }
            let lost = lost_shares[down | hit] - lost_shares[down];
            files += lost;
            if lost > 0.0 && now > counted_until {
                (bad_years, counted_until) = (bad_years + 1.0, now.ceil());
            }
        }
        (files / now, bad_years / now)
    }
}

#[test]
#[ignore = "slow"]
fn the_model_agrees_with_an_independent_simulation() {
    for case in [
        Case { data: 1, parity: 1, placement: "random", rates: [0.5, 0.0, 0.0] },
        Case { data: 1, parity: 2, placement: "zone-aware", rates: [1.0, 3.0, 0.0] },
        Case { data: 4, parity: 2, placement: "zone-aware", rates: [0.5, 0.5, 0.5] },
        Case { data: 3, parity: 2, placement: "zone-aware", rates: [0.5, 0.5, 0.5] },
        Case { data: 3, parity: 3, placement: "random", rates: [0.5, 2.0, 0.5] },
    ] {
        let Case { data, parity, placement, rates: [disk, burst, zone] } = case;
        let model = simple(&format!(
            "disks=9|groups_per_disk=400|repair=2 days|redundancy={data}+{parity}|placement={placement}|\
             failure_rate={} %|burst=10 % {burst} a year|zone_losses={zone}",
            disk * 100.0
        ));
        let mut sampler = Sampler::new(&model, 1);
        sampler.sample(0..30_000);
        let (file, any) = case.simulate();
        let estimate = sampler.estimate();
        println!("{data} + {parity}: file {:.3e} and {file:.3e}, any {estimate} and {any:.4}", model.file_loss_rate());
        assert_close(model.file_loss_rate(), file, 0.03);
        assert_close(estimate.probability.unwrap(), any, 0.03);
    }
}
