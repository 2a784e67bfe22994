//! `replicarium scenarios`: lists the built-in scenarios.

use anyhow::{Result, bail};
use clap::Args;
use replicarium_engine::text::quoted;
use replicarium_report::ScenarioReport;
use replicarium_scenario::Scenario;

use crate::host::Host;
use crate::input::Input;
use crate::lines::Lines;
use crate::{ExitStatus, link, suggest};

#[derive(Args)]
pub struct Arguments {
    /// Print this built-in scenario, or a link's scenario, as TOML that you can edit and run.
    #[arg(value_name = "SCENARIO")]
    slug: Option<String>,
    /// Print the list as JSON.
    #[arg(long, conflicts_with = "slug")]
    json: bool,
}

/// Lists the built-in scenarios, or writes the text of one.
pub fn list(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let target = host.output();
    if let Some(slug) = &arguments.slug {
        if let Some(link) = link::in_argument(host, slug)? {
            let input = Input::from_link(link)?;
            target.write(&input.scenario.to_toml_with_seed(input.seed()))?;
            if !input.commands().is_empty() {
                host.note("the link's commands are not part of its scenario; Share in the lab saves the whole run");
            }
            return Ok(ExitStatus::Success);
        }
        let Some(scenario) = Scenario::by_slug(slug) else {
            let meant = suggest::nearest(slug, Scenario::all().iter().map(|one| one.slug()));
            let meant = meant.map_or_default(|meant| format!("; did you mean {meant}?"));
            bail!("there is no built-in scenario {}{meant}", quoted(slug));
        };
        target.write(&scenario.to_toml())?;
        return Ok(ExitStatus::Success);
    }
    let scenarios: Vec<ScenarioReport> =
        Scenario::all().iter().map(|scenario| ScenarioReport::from(&**scenario)).collect();
    if arguments.json {
        target.json(&scenarios)?;
    } else {
        let mut lines = Lines::default();
        for scenario in &scenarios {
            lines.add(&scenario.slug);
            lines.add(format_args!("    {}: {}", scenario.title, scenario.teaches));
            lines.add(format_args!("    {}", scenario.invitation));
            for (number, one) in (1..).zip(&scenario.tries) {
                lines.add(format_args!("    --try {number}  {}", one.title));
            }
        }
        target.lines(&lines)?;
    }
    Ok(ExitStatus::Success)
}
