//! Runs commands as root, with the user's consent.

use std::env;
use std::io::{self, IsTerminal as _};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context as _, Result, ensure};

use crate::system::headings::flush;
use crate::system::process::{command, find, output, run};

/// After one refusal, the user is not asked again.
static HAS_REFUSED: AtomicBool = AtomicBool::new(false);

/// The permission to run commands as root.
#[derive(Clone, Copy)]
pub struct Root {
    needs_sudo: bool,
}

impl Root {
    /// Gets the permission. `typed` is what the user would type instead, and is part of the question and of the error.
    pub fn request(typed: &str) -> Result<Self> {
        if output(command("id").arg("-u")).as_deref() == Some("0") {
            return Ok(Self { needs_sudo: false });
        }
        ensure!(may_use_sudo(typed)?, "this needs root, so run it yourself: {typed}");
        Ok(Self { needs_sudo: true })
    }

    pub fn command(self, program: &str) -> Command {
        if !self.needs_sudo {
            return command(program);
        }
        let mut sudo = command("sudo");
        sudo.args(["-n", program]);
        sudo
    }
}

fn may_use_sudo(typed: &str) -> Result<bool> {
    if find("sudo").is_none() {
        return Ok(false);
    }
    if env::var("CI").is_ok_and(|value| is_yes(&value)) {
        return Ok(output(command("sudo").args(["-n", "true"])).is_some());
    }
    let can_ask = io::stdin().is_terminal() && io::stdout().is_terminal();
    if !can_ask || HAS_REFUSED.load(Ordering::Relaxed) {
        return Ok(false);
    }
    print!("\nThis step needs root:\n    {typed}\nRun it now? [y/N] ");
    flush();
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).context("the answer can't be read")?;
    // The later commands have no input, so sudo asks for its password here.
    let is_allowed = is_yes(&answer) && run(command("sudo").arg("true")).is_ok();
    HAS_REFUSED.store(!is_allowed, Ordering::Relaxed);
    Ok(is_allowed)
}

fn is_yes(text: &str) -> bool {
    matches!(text.trim().to_ascii_lowercase().as_str(), "y" | "yes" | "true" | "1")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_clear_yes_is_consent() {
        assert!(["y\n", "Yes\r\n", "true", "1"].into_iter().all(is_yes));
        assert!(!["", "\n", "n\n", "false", "0", "why\n"].into_iter().any(is_yes));
    }
}
