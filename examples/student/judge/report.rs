//! Reports how a guarantee was violated, and how to reproduce it.

use core::fmt::{self, Write as _};

use replicarium_engine::check::Invariant;
use replicarium_engine::sim::Time;
use replicarium_engine::world::Importance;
use replicarium_scenario::{Scenario, TimedCommand, command_text, exact_span};
use replicarium_session::Session;
use toml_edit::{DocumentMut, value};

use super::{Fault, run_until_broken};

/// How many of the last events the report shows.
const EVENTS_SHOWN: usize = 12;

/// A violated guarantee.
#[derive(Clone, Debug)]
pub struct Broken {
    /// The name of the story.
    pub story: String,
    /// The name of the invariant that did not hold, or the number of the scenario's expectation.
    pub kind: String,
    /// The guarantee.
    pub promise: String,
    /// What happened instead.
    pub sentence: String,
    /// The smallest run in which that happens, as a scenario in TOML.
    pub scenario: String,
    /// The run as a link, without the address of the page.
    pub link: String,
    seed: u64,
    events: Vec<String>,
}

impl Broken {
    pub(crate) fn new(scenario: Scenario, faults: &[TimedCommand], fault: Fault) -> Self {
        let text = text(&scenario, faults, &fault);
        // Report on a run of the generated text, so that a replay shows the same events.
        let read = Scenario::parse(&scenario.file_name(), &text);
        let (session, found) = run_until_broken(read.unwrap_or_else(|error| panic!("{error}\n{text}")));
        let fault = found.unwrap_or(fault);
        let promise = Invariant::by_name(&fault.kind).map_or(scenario.teaches.as_str(), |one| one.sentence());
        Self {
            story: scenario.slug,
            promise: promise.to_owned(),
            events: last_events(&session, fault.at),
            link: session.to_link(),
            seed: scenario.seed,
            scenario: text,
            kind: fault.kind,
            sentence: as_sentence(&fault.sentence),
        }
    }
}

impl fmt::Display for Broken {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(formatter, "A guarantee was violated: {}\n", self.promise)?;
        writeln!(formatter, "What happened instead: {}\n", self.sentence)?;
        writeln!(formatter, "The events that led up to it (seed {} of {}):\n", self.seed, self.story)?;
        for event in &self.events {
            writeln!(formatter, "    {event}")?;
        }
        writeln!(formatter, "\nThe smallest run that reproduces it:\n")?;
        for line in self.scenario.lines() {
            writeln!(formatter, "{}", format!("    {line}").trim_end())?;
        }
        writeln!(formatter, "\nTo watch it, run `cargo xtask serve --student` and open\n")?;
        writeln!(formatter, "    http://127.0.0.1:8080/#{}", self.link)
    }
}

/// Adds the capital letter and the full stop that a violation's text may lack. A leading file name keeps its case.
fn as_sentence(text: &str) -> String {
    let text = text.trim_end_matches('.');
    let starts_with_file_name = text.split(' ').next().is_some_and(|word| word.contains('.'));
    if starts_with_file_name {
        return format!("{text}.");
    }
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).chain(['.']).collect()
}

/// The last notable events up to `until`, timed from the scenario's start as on the page.
fn last_events(session: &Session, until: Time) -> Vec<String> {
    let start = session.start();
    let events = session.events().iter().take_while(|event| event.at <= until);
    let notable = events.filter(|event| event.importance() > Importance::Routine && event.at >= start);
    let clock = |at: Time| Time::ZERO + at.since(start);
    let lines: Vec<String> =
        notable.map(|event| format!("{}  {}", clock(event.at), session.sentence(&event))).collect();
    lines[lines.len().saturating_sub(EVENTS_SHOWN)..].to_vec()
}

/// The story's text with these faults instead of its random ones.
fn text(scenario: &Scenario, faults: &[TimedCommand], fault: &Fault) -> String {
    let mut document: DocumentMut = scenario.source.parse().expect("the scenario was read from this text");
    document["seed"] = value(scenario.seed.cast_signed());
    document["until"] = value(exact_span(scenario.until));
    document.remove("at");
    document.remove("chaos");
    if !fault.is_at_end {
        document.remove("expect");
    }
    let mut text = format!("{document}\n");
    let mut plan: Vec<&TimedCommand> = scenario.plan.iter().chain(faults).collect();
    plan.sort_by_key(|timed| timed.at);
    for TimedCommand { at, command } in plan {
        let command = command_text(command).unwrap_or_default();
        let _ = writeln!(text, "[[at]]\ntime = \"{}\"\n{command}\n", exact_span(at.since(Time::ZERO)));
    }
    text.trim_end().to_owned() + "\n"
}
