//! Measures the built page's speed and size, and prints each figure with its limit.

use anyhow::{Context as _, Result, bail};

use crate::build;
use crate::build::sizes;
use crate::project::Project;
use crate::setup::Need;
use crate::system::headings::under;
use crate::system::node;
use crate::system::process::{command, tee};
use crate::test::site_tests;

/// The marker of a line with a figure.
const MARK: &str = "figure: ";

/// One measured figure.
#[derive(Debug, PartialEq)]
struct Figure {
    name: String,
    value: f64,
    unit: String,
    at_most: Option<f64>,
}

/// Builds the page, measures it in the browser, and prints a table. Returns whether every measurement succeeded.
///
/// A figure over its limit is reported but is not a failure, because the machine may be busy.
pub fn bench(project: &Project) -> Result<bool> {
    let ready = build::Mode::Small.set_up(project, Need::SITE)?;
    let browser = ready.browser.as_ref().context("the set-up found no browser")?;
    build::build(project, ready.toolchain, build::Mode::Small)?;
    let mut figures = Vec::new();
    let mut script = site_tests::lab_script(project, browser, "speed/main.mjs")?;
    let (status, _) = under("the page in a browser", || tee(&mut script, |line| figures.extend(figure(line))));
    let status = status?;
    let mut simple_view = command("node");
    simple_view.current_dir(project.root()).arg("xtask/bench-page.mjs").arg(project.dist());
    simple_view.env("NPM_PACKAGES", node::folder()).env("CHROME_BINARY", &browser.chrome);
    let (loaded, _) =
        under("first visits and the simple view", || tee(&mut simple_view, |line| figures.extend(figure(line))));
    let is_complete = loaded?.success() && status.success();
    if figures.is_empty() {
        bail!("nothing was measured ({status})");
    }
    println!();
    for figure in &figures {
        println!("{}", row(figure));
    }
    println!("the machine is shared: compare the figures of one run, not those of one run with another");
    sizes::check_site(&project.dist())?;
    Ok(is_complete)
}

/// The figure in a line such as `figure: seek = 12.5 ms (at most 50)`.
fn figure(line: &str) -> Option<Figure> {
    let (name, text) = line.split_once(MARK)?.1.trim_end().split_once(" = ")?;
    let (value, rest) = text.split_once(' ')?;
    let (unit, limit) = rest.split_once(" (at most ").map_or((rest, None), |(unit, limit)| (unit, Some(limit)));
    let at_most = match limit {
        Some(limit) => Some(limit.strip_suffix(')')?.parse().ok()?),
        None => None,
    };
    Some(Figure { name: name.to_owned(), value: value.parse().ok()?, unit: unit.to_owned(), at_most })
}

fn row(figure: &Figure) -> String {
    let Figure { name, value, unit, at_most } = figure;
    let verdict = match at_most {
        None => String::new(),
        Some(limit) if value <= limit => format!("at most {limit}"),
        Some(limit) => format!("at most {limit}: too much"),
    };
    format!("{name:<62} {value:>10.1} {unit:<3} {verdict}").trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_figure_is_parsed_and_printed_with_its_limit() {
        let read = figure("test speed ... figure: 100,000 events: seek, median = 12.5 ms (at most 50)\n");
        let read = read.expect("the line has a figure");
        assert_eq!((read.name.as_str(), read.unit.as_str()), ("100,000 events: seek, median", "ms"));
        assert_eq!(read.at_most, Some(50.0));
        assert!(row(&read).ends_with("12.5 ms  at most 50"), "{}", row(&read));
        assert!(row(&Figure { value: 51.0, ..read }).ends_with("too much"));
        let without = figure("figure: longest task = 3.0 ms").expect("the line has a figure");
        assert_eq!((without.value.to_string().as_str(), without.at_most), ("3", None));
        assert_eq!(figure("test result: ok"), None);
    }
}
