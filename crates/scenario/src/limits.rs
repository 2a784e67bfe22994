//! The limits of a scenario. An error for exceeding one names the limit.

use replicarium_engine::sim::Span;

use crate::error::Problem;

/// The maximum size of a scenario's text: 256 KiB.
pub const SCENARIO_SIZE_LIMIT_BYTES: usize = 256 * 1024;
/// The maximum number of planned commands.
pub const PLAN_LIMIT: usize = 1_000;
/// The maximum number of expectations.
pub const EXPECTATIONS_LIMIT: usize = 200;
/// The maximum number of initial files.
pub const OPENING_FILES_LIMIT: usize = 200;
/// The maximum total size of the initial files: 16 MiB.
pub const OPENING_SIZE_LIMIT_BYTES: u64 = 16 * 1024 * 1024;
/// The maximum number of clients.
pub const CLIENTS_LIMIT: usize = 100;
/// The maximum number of services.
pub const SERVICES_LIMIT: usize = replicarium_engine::world::SERVICES_LIMIT;
/// The maximum rate of a workload, in operations per second.
pub const RATE_LIMIT_PER_SECOND: u32 = 10_000;
/// The longest run, counted from when the learner enters: an hour of virtual time.
pub const RUN_LIMIT: Span = Span::from_millis(3_600_000);
/// The maximum length of the title.
pub const TITLE_LIMIT_CHARACTERS: usize = 80;
/// The maximum length of each other descriptive text.
pub const TEXT_LIMIT_CHARACTERS: usize = 1_000;
/// The maximum number of variations.
pub const TRIES_LIMIT: usize = 8;
/// The maximum number of settings in one variation.
pub const TRY_SETTINGS_LIMIT: usize = 20;
/// The maximum number of overrides.
pub const OVERRIDES_LIMIT: usize = 100;
/// The maximum number of steps.
pub const STEPS_LIMIT: usize = 50;
/// The maximum length of a step's text.
pub const STEP_TEXT_LIMIT_CHARACTERS: usize = 300;
/// The maximum number of conditions of one step.
pub const STEP_CONDITIONS_LIMIT: usize = 20;

/// Checks the length of a list.
pub(crate) fn at_most(field: &str, count: usize, limit: usize) -> Result<(), Problem> {
    if count <= limit {
        Ok(())
    } else {
        Err(Problem::new(field, format!("expected at most {limit} entries, not {count}")))
    }
}
