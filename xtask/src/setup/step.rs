//! One step of the setup: a tool, how to detect it, and the ways to install it.

use std::env;
use std::ops::Range;
use std::time::Instant;

use anyhow::{Result, bail};

use crate::system::headings::{flush, human};

/// With this variable set to 1, a broken download fails the command, and can't hide behind another way.
const NO_FALLBACK: &str = "REPLICARIUM_NO_FALLBACK";

/// Whether a step may try further ways after its first, and may be skipped if it is optional.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fallback {
    Allowed,
    Forbidden,
}

impl Fallback {
    fn from_environment() -> Self {
        if env::var_os(NO_FALLBACK).is_some_and(|value| value == "1") { Self::Forbidden } else { Self::Allowed }
    }
}

/// Something the builds or tests need on this machine.
pub trait Step {
    /// The name of the tool.
    fn name(&self) -> String;

    /// How long the installation usually takes.
    fn usual_duration(&self) -> &'static str;

    /// Describes the installed tool, or explains why it can't be used.
    fn detect(&self) -> Result<String>;

    /// The ways to install it, in order of preference.
    fn installers(&self) -> Vec<Installer>;

    /// Manual instructions, for when no way works.
    fn manual_instructions(&self) -> String;

    /// For an optional step, the consequence of skipping it.
    fn without(&self) -> Option<&'static str> {
        None
    }
}

/// One way to install a tool.
pub struct Installer {
    /// A short name for the output.
    pub name: &'static str,
    /// Installs the tool.
    pub install: Box<dyn Fn() -> Result<()>>,
}

impl Installer {
    /// An installer with this name.
    pub fn new(name: &'static str, install: impl Fn() -> Result<()> + 'static) -> Self {
        Self { name, install: Box::new(install) }
    }
}

/// Runs all steps, and stops at the first that fails.
pub fn run(steps: &[Box<dyn Step>]) -> Result<()> {
    run_range(steps, 0..steps.len())
}

/// Runs the steps in a range of indices, and stops at the first that fails.
pub fn run_range(steps: &[Box<dyn Step>], range: Range<usize>) -> Result<()> {
    for (index, step) in steps.iter().enumerate().take(range.end).skip(range.start) {
        run_step(step.as_ref(), &format!("[{}/{}]", index + 1, steps.len()), Fallback::from_environment())?;
    }
    Ok(())
}

fn run_step(step: &dyn Step, number: &str, fallback: Fallback) -> Result<()> {
    let name = step.name();
    let start = Instant::now();
    print!("{number} {name} … ");
    flush();
    let missing = match step.detect() {
        Ok(found) => {
            println!("present ({found})");
            return Ok(());
        }
        Err(reason) => reason,
    };
    println!("installing (usually {}): {missing:#}", step.usual_duration());
    let mut reasons = vec![format!("{missing:#}")];
    for (index, installer) in step.installers().into_iter().enumerate() {
        if index > 0 {
            if fallback == Fallback::Forbidden {
                reasons.push(format!("{NO_FALLBACK} forbids the other ways"));
                break;
            }
            println!("   trying {} instead", installer.name);
        }
        match (installer.install)().and_then(|()| step.detect()) {
            Ok(found) => {
                println!("   done in {} ({found})", human(start.elapsed()));
                return Ok(());
            }
            Err(reason) => {
                let failure = format!("{} failed: {reason:#}", installer.name);
                println!("   {failure}");
                reasons.push(failure);
            }
        }
    }
    if let Some(consequence) = step.without().filter(|_| fallback == Fallback::Allowed) {
        println!("   {consequence}\n   to get it: {}", step.manual_instructions());
        return Ok(());
    }
    bail!(
        "step {number} {name} failed after {}\n  {}\n  to get it: {}\n  \
         Then run the same command again. It keeps what is installed, and resumes an interrupted download.",
        human(start.elapsed()),
        reasons.join("\n  "),
        step.manual_instructions()
    )
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::rc::Rc;

    use anyhow::anyhow;

    use super::*;

    struct Switch {
        on: Rc<Cell<bool>>,
        works: bool,
        without: Option<&'static str>,
    }

    impl Step for Switch {
        fn name(&self) -> String {
            "switch".into()
        }
        fn usual_duration(&self) -> &'static str {
            "a moment"
        }
        fn detect(&self) -> Result<String> {
            if self.on.get() { Ok("on".into()) } else { Err(anyhow!("it is off")) }
        }
        fn installers(&self) -> Vec<Installer> {
            let on = Rc::clone(&self.on);
            let works = self.works;
            vec![
                Installer::new("wishing", || Err(anyhow!("wishes move nothing"))),
                Installer::new("pressing", move || {
                    on.set(works);
                    Ok(())
                }),
            ]
        }
        fn manual_instructions(&self) -> String {
            "press harder".into()
        }
        fn without(&self) -> Option<&'static str> {
            self.without
        }
    }

    #[test]
    fn without_fallback_even_an_optional_step_fails_with_its_first_installer() {
        let switch = Switch { on: Rc::default(), works: true, without: Some("it stays dark") };
        let error = run_step(&switch, "[1/1]", Fallback::Forbidden).unwrap_err().to_string();
        assert!(error.contains("wishes move nothing") && error.contains(NO_FALLBACK), "{error}");
        assert!(!switch.on.get());
    }

    #[test]
    fn only_the_steps_in_the_range_run() {
        let switches: Vec<Rc<Cell<bool>>> = (0..3).map(|_| Rc::default()).collect();
        let steps: Vec<Box<dyn Step>> = switches
            .iter()
            .map(|on| Box::new(Switch { on: Rc::clone(on), works: true, without: None }) as Box<dyn Step>)
            .collect();
        run_range(&steps, 1..3).unwrap();
        assert_eq!(switches.iter().map(|on| on.get()).collect::<Vec<_>>(), [false, true, true]);
    }

    #[test]
    fn the_second_installer_is_tried_when_the_first_fails() {
        let on = Rc::new(Cell::new(false));
        run_step(&Switch { on: Rc::clone(&on), works: true, without: None }, "[1/1]", Fallback::Allowed).unwrap();
        assert!(on.get());
    }

    #[test]
    fn an_optional_step_that_fails_stops_nothing() {
        assert!(
            run_step(
                &Switch { on: Rc::default(), works: false, without: Some("it stays dark") },
                "[1/1]",
                Fallback::Allowed
            )
            .is_ok()
        );
    }

    #[test]
    fn a_failure_names_the_step_the_reasons_and_the_manual_fix() {
        let error = run_step(&Switch { on: Rc::default(), works: false, without: None }, "[1/1]", Fallback::Allowed)
            .unwrap_err()
            .to_string();
        for part in ["[1/1] switch", "wishes move nothing", "it is off", "to get it: press harder"] {
            assert!(error.contains(part), "{part} is missing in: {error}");
        }
    }
}
