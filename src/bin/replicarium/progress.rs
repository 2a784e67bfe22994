//! A progress bar on standard error, which is hidden unless that is a terminal.

use std::fmt::Write;
use std::io::IsTerminal as _;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle};

/// A bar for `steps` steps.
pub fn bar(steps: u64, of_what: &str) -> ProgressBar {
    let target =
        if std::io::stderr().is_terminal() { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
    let template = format!("{{wide_bar}} {{pos}} of {{len}} {of_what}, {{rate}}, {{eta}} left");
    let style = ProgressStyle::with_template(&template).map(|style| {
        style.with_key("rate", |state: &ProgressState, line: &mut dyn Write| {
            // Writing to an in-memory line does not fail.
            let _ = write!(line, "{:.0}/s", state.per_sec());
        })
    });
    let bar = ProgressBar::with_draw_target(Some(steps), target);
    bar.set_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
    bar
}
