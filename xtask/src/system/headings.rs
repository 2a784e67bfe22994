//! Prints headings and times for the parts of a command.

use std::io::Write as _;
use std::time::{Duration, Instant};

/// Prints a heading, runs the part below it, and prints how long it took.
pub fn under<T>(heading: &str, part: impl FnOnce() -> T) -> (T, Duration) {
    println!("\n== {heading}");
    flush();
    let start = Instant::now();
    let result = part();
    let took = start.elapsed();
    println!("-- {heading}: {}", human(took));
    flush();
    (result, took)
}

/// A readable duration: `0.4 s`, `12.3 s`, `2 min 05 s`.
pub fn human(time: Duration) -> String {
    let seconds = time.as_secs();
    if seconds < 60 {
        format!("{:.1} s", time.as_secs_f64())
    } else {
        format!("{} min {:02} s", seconds / 60, seconds % 60)
    }
}

/// Flushes the standard output, so that it appears before a child's output.
pub fn flush() {
    // A closed standard output is no reason to stop the work.
    let _ = std::io::stdout().flush();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_of_a_minute_or_more_use_minutes() {
        assert_eq!(human(Duration::from_millis(12_340)), "12.3 s");
        assert_eq!(human(Duration::from_secs(125)), "2 min 05 s");
    }
}
