//! `replicarium schema`: the format of scenarios, for editors and programs.

use anyhow::Result;
use replicarium::session::scenario_schema;

use crate::ExitStatus;
use crate::output::Target;

/// Writes the JSON schema of the scenario format.
pub fn print() -> Result<ExitStatus> {
    Target::Output.write(&scenario_schema())?;
    Ok(ExitStatus::Success)
}
