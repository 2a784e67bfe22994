//! What a lint has found so far: each thing once, with the variants in which it is so.

/// The most seeds that are named.
const NAMED: usize = 3;

/// One thing that is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complaint {
    /// The part of the exercise, such as `question vanished` or `solution 1`.
    pub part: String,
    /// What is wrong, as a sentence without capital and stop.
    pub message: String,
}

/// What was found.
#[derive(Default)]
pub(super) struct Findings {
    found: Vec<(Complaint, Vec<u64>)>,
}

impl Findings {
    /// Takes down what is wrong whatever is drawn.
    pub fn add(&mut self, part: impl Into<String>, message: impl Into<String>) {
        self.entry(part.into(), message.into());
    }

    /// Takes down what is wrong in the variant of a seed.
    pub fn add_under(&mut self, seed: u64, part: impl Into<String>, message: impl Into<String>) {
        let seeds = self.entry(part.into(), message.into());
        if !seeds.contains(&seed) {
            seeds.push(seed);
        }
    }

    /// All that is wrong, after so many variants were looked at. What is so in each of them needs no seed to be seen.
    pub fn complaints(self, variants: u64) -> Vec<Complaint> {
        let said = |(Complaint { part, message }, seeds): (Complaint, Vec<u64>)| {
            let is_everywhere = seeds.is_empty() || seeds.len() as u64 == variants;
            let message = if is_everywhere { message } else { format!("{message} ({})", variants_of(&seeds)) };
            Complaint { part, message }
        };
        self.found.into_iter().map(said).collect()
    }

    fn entry(&mut self, part: String, message: String) -> &mut Vec<u64> {
        let complaint = Complaint { part, message };
        let known = self.found.iter().position(|(found, _)| *found == complaint);
        let index = known.unwrap_or_else(|| {
            self.found.push((complaint, Vec::new()));
            self.found.len() - 1
        });
        &mut self.found[index].1
    }
}

fn variants_of(seeds: &[u64]) -> String {
    let named: Vec<String> = seeds.iter().take(NAMED).map(u64::to_string).collect();
    match seeds.len().saturating_sub(NAMED) {
        0 if seeds.len() == 1 => format!("in the variant of seed {}", named.join("")),
        0 => format!("in the variants of the seeds {}", named.join(", ")),
        more => format!("in the variants of the seeds {} and {more} more", named.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_thing_stands_once_however_many_variants_have_it() {
        let mut findings = Findings::default();
        for seed in 1..=6 {
            findings.add_under(seed, "question a", "no answer is right");
        }
        findings.add_under(2, "question b", "no answer is right");
        findings.add("wrong 1", "it passes");
        findings.add("wrong 1", "it passes");
        let messages = |findings: Findings, variants| -> Vec<String> {
            findings.complaints(variants).into_iter().map(|one| one.message).collect()
        };
        let expected = ["no answer is right", "no answer is right (in the variant of seed 2)", "it passes"];
        assert_eq!(messages(findings, 6), expected);
    }
}
