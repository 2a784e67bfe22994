//! The lint's findings, deduplicated, each with the variants that it affects.

/// The maximum number of seeds listed in a message.
const LISTED_SEEDS_LIMIT: usize = 3;

/// One problem found by the lint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complaint {
    /// The part of the exercise, such as `question vanished` or `solution 1`.
    pub part: String,
    /// The problem, in lower case and without a full stop.
    pub message: String,
}

#[derive(Default)]
pub(crate) struct Findings {
    found: Vec<(Complaint, Vec<u64>)>,
}

impl Findings {
    /// Records a problem that doesn't depend on the variant.
    pub fn add(&mut self, part: impl Into<String>, message: impl Into<String>) {
        self.entry(part.into(), message.into());
    }

    /// Records a problem in the variant of a seed.
    pub fn add_under(&mut self, seed: u64, part: impl Into<String>, message: impl Into<String>) {
        let seeds = self.entry(part.into(), message.into());
        if !seeds.contains(&seed) {
            seeds.push(seed);
        }
    }

    /// All problems, after checking `variants` variants. A message lists seeds unless it applies to every variant.
    pub fn into_list(self, variants: u64) -> Vec<Complaint> {
        let with_variants = |(Complaint { part, message }, seeds): (Complaint, Vec<u64>)| {
            let is_everywhere = seeds.is_empty() || seeds.len() as u64 == variants;
            let message = if is_everywhere { message } else { format!("{message} ({})", variants_of(&seeds)) };
            Complaint { part, message }
        };
        self.found.into_iter().map(with_variants).collect()
    }

    fn entry(&mut self, part: String, message: String) -> &mut Vec<u64> {
        let finding = Complaint { part, message };
        let known = self.found.iter().position(|(found, _)| *found == finding);
        let index = known.unwrap_or_else(|| {
            self.found.push((finding, Vec::new()));
            self.found.len() - 1
        });
        &mut self.found[index].1
    }
}

fn variants_of(seeds: &[u64]) -> String {
    let named: Vec<String> = seeds.iter().take(LISTED_SEEDS_LIMIT).map(u64::to_string).collect();
    match seeds.len().saturating_sub(LISTED_SEEDS_LIMIT) {
        0 if seeds.len() == 1 => format!("in the variant of seed {}", named.join("")),
        0 => format!("in the variants of the seeds {}", named.join(", ")),
        more => format!("in the variants of the seeds {} and {more} more", named.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_finding_in_several_variants_is_reported_once() {
        let mut findings = Findings::default();
        for seed in 1..=6 {
            findings.add_under(seed, "question a", "no answer is right");
        }
        findings.add_under(2, "question b", "no answer is right");
        findings.add("wrong 1", "it passes");
        findings.add("wrong 1", "it passes");
        let messages = |findings: Findings, variants| -> Vec<String> {
            findings.into_list(variants).into_iter().map(|one| one.message).collect()
        };
        let expected = ["no answer is right", "no answer is right (in the variant of seed 2)", "it passes"];
        assert_eq!(messages(findings, 6), expected);
    }
}
