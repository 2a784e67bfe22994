//! One step of the setup: a tool, how to detect it, and the ways to install it.

use std::ops::Range;
use std::time::Instant;

use anyhow::{Result, bail};

use crate::system::headings::{flush, human};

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
        run_step(step.as_ref(), &format!("[{}/{}]", index + 1, steps.len()))?;
    }
    Ok(())
}

fn run_step(step: &dyn Step, number: &str) -> Result<()> {
    let name = step.name();
    let start = Instant::now();
    print!("{number} {name} … ");
    flush();
    let mut reasons = match step.detect() {
        Ok(found) => {
            println!("present ({found})");
            return Ok(());
        }
        Err(reason) => vec![format!("at first: {reason:#}")],
    };
    println!("installing (usually {})", step.usual_duration());
    for installer in step.installers() {
        let outcome = (installer.install)().and_then(|()| step.detect());
        match outcome {
            Ok(found) => {
                println!("   done in {} ({found})", human(start.elapsed()));
                return Ok(());
            }
            Err(reason) => reasons.push(format!("by {}: {reason:#}", installer.name)),
        }
    }
    println!("   failed");
    if let Some(consequence) = step.without() {
        println!("  {}\n  {consequence}\n  to get it: {}", reasons.join("\n  "), step.manual_instructions());
        return Ok(());
    }
    bail!(
        "step {number} {name} failed after {}\n  {}\n  by hand: {}\n  then start the same command again; \
         what is done stays done",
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
        run_step(&Switch { on: Rc::clone(&on), works: true, without: None }, "[1/1]").unwrap();
        assert!(on.get());
    }

    #[test]
    fn an_optional_step_that_fails_stops_nothing() {
        assert!(run_step(&Switch { on: Rc::default(), works: false, without: Some("it stays dark") }, "[1/1]").is_ok());
    }

    #[test]
    fn a_failure_names_the_step_the_reasons_and_the_manual_fix() {
        let error =
            run_step(&Switch { on: Rc::default(), works: false, without: None }, "[1/1]").unwrap_err().to_string();
        for part in ["[1/1] switch", "wishes move nothing", "it is off", "by hand: press harder"] {
            assert!(error.contains(part), "{part} is missing in: {error}");
        }
    }
}
