//! A grade measures microseconds, and the page shows whole milliseconds.

use replicarium_engine::sim::Span;

/// Shorter times keep their decimals.
const ROUNDED_FROM_MS: f64 = 10.0;

/// Rounds the times in a grade's sentences.
pub(super) fn rounded(text: &str) -> String {
    let words: Vec<&str> = text.split(' ').collect();
    let shown = words.iter().enumerate().map(|(index, word)| {
        let is_time = words.get(index + 1).is_some_and(|unit| unit.trim_end_matches(['.', ',', ':']) == "ms");
        if is_time { whole(word, text) } else { (*word).to_owned() }
    });
    shown.collect::<Vec<_>>().join(" ")
}

/// A latency beside the title of its goal.
pub(super) fn rounded_latency(latency: Span, goal: &str) -> String {
    let micros = latency.as_micros();
    format!("{} ms", whole(&format!("{}.{:03}", micros / 1_000, micros % 1_000), goal))
}

/// A figure stays exact if it would otherwise equal the limit in `context` that it may have missed.
fn whole(figure: &str, context: &str) -> String {
    let whole = figure.parse::<f64>().ok().filter(|ms| *ms >= ROUNDED_FROM_MS).map(|ms| format!("{ms:.0}"));
    whole.filter(|whole| context.split(' ').all(|word| word != whole)).unwrap_or_else(|| figure.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_rounded_unless_that_hides_a_miss() {
        assert_eq!(rounded("At 1.5 s, it was 232.341 ms."), "At 1.5 s, it was 232 ms.");
        for exact in ["It was 50.2 ms. The goal is at most 50 ms.", "It was 0.4 ms."] {
            assert_eq!(rounded(exact), exact);
        }
        assert_eq!(rounded_latency(Span::from_micros(400_012), "At most 250 ms"), "400 ms");
    }
}
