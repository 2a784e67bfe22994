//! The commands and their arguments.

use anyhow::Result;
use clap::Subcommand;

use crate::host::{Host, Outcome};
use crate::{grade, lint, package, site_changes};

/// A command for teachers.
#[derive(Subcommand)]
pub enum Command {
    /// Grade one submission or a whole class, by running each submission again.
    Grade(Box<grade::Arguments>),
    /// Check exercises for problems, such as a solution that fails or a question with no right answer.
    Lint(lint::Arguments),
    /// Make a SCORM package of a lesson, a challenge or the whole course, for a learning platform.
    Package(package::Arguments),
    /// List the files in which a course's site differs, for the npm package's `site` and `serve`.
    #[command(hide = true)]
    SiteChanges(site_changes::Arguments),
}

impl Command {
    /// Runs the command.
    ///
    /// # Errors
    /// If the input is invalid or the output can't be written. The exit code is then 2.
    pub fn run(&self, host: &dyn Host) -> Result<Outcome> {
        match self {
            Self::Grade(arguments) => grade::grade(host, arguments),
            Self::Lint(arguments) => lint::lint(host, arguments),
            Self::Package(arguments) => package::package(host, arguments),
            Self::SiteChanges(arguments) => site_changes::write(host, arguments),
        }
    }
}
