//! The `[[step]]` entries: the scenario's story, told one moment at a time.

use replicarium_engine::notation::{Duration, NodeName, words};
use replicarium_engine::sim::{NodeId, Span};
use serde::Deserialize;
use serde::de::value::{Error, StrDeserializer};

use crate::condition::Condition;
use crate::error::Problem;
use crate::limits::{STEP_CONDITIONS_LIMIT, STEP_TEXT_LIMIT_CHARACTERS, STEPS_LIMIT, at_most};
use crate::sections::expect::ExpectForm;
use crate::sections::tries::TryNumber;
use crate::syntax::texts;

/// A step of the story: a text, the moment that it describes, and what must hold there. Give either `time` or `event`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Step"))]
pub(crate) struct StepForm {
    /// The caption, of at most 300 characters. Words between `**` and `**` are bold.
    text: String,
    /// The number of the `[[try]]` entry whose run the step shows. By default it shows the scenario's own run. A change
    /// of run starts again at time 0.
    variation: Option<TryNumber>,
    /// The moment, measured from the start of the scenario.
    time: Option<Duration>,
    /// The moment is the first event of this kind after the previous step.
    event: Option<EventWord>,
    /// Only an event of this server or client counts.
    node: Option<NodeName>,
    /// The moment is this long after the event.
    after: Option<Duration>,
    /// The servers, clients, coordinator nodes and files to highlight.
    #[serde(default)]
    highlight: Vec<String>,
    /// The conditions that must hold at the moment, written as in `[[expect]]` but without a time.
    #[serde(default)]
    expect: Vec<ExpectForm>,
}

words!(
    /// A kind of event.
    EventWord(StepEvent):
    "request" => StepEvent::Request,
    "response" => StepEvent::Response,
    "write to disk" => StepEvent::WriteToDisk,
    "ack" => StepEvent::Ack,
    "commit" => StepEvent::Commit,
    "fault" => StepEvent::Fault,
    "message lost" => StepEvent::MessageLost,
    "suspicion" => StepEvent::Suspicion,
    "election" => StepEvent::Election,
    "new leader" => StepEvent::NewLeader,
    "new primary" => StepEvent::NewLeader,
    "step down" => StepEvent::StepDown,
    "fenced" => StepEvent::Fencing,
    "truncation" => StepEvent::Truncation,
    "in-sync change" => StepEvent::InSyncChange,
    "corruption found" => StepEvent::CorruptionFound,
    "repair" => StepEvent::Repair,
);

/// A kind of event at which a step can stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum StepEvent {
    /// A client starts an operation.
    Request,
    /// A client's operation succeeds, is refused or times out.
    Response,
    /// An update or a log entry reaches a server's disk.
    WriteToDisk,
    /// A server's ack arrives.
    Ack,
    /// A server has enough acks for a write.
    Commit,
    /// A fault strikes.
    Fault,
    /// A message is lost on its way to a node.
    MessageLost,
    /// The failure detector suspects a server.
    Suspicion,
    /// A failover starts, or a server becomes a candidate.
    Election,
    /// A server becomes the primary or the leader.
    NewLeader,
    /// A primary or a leader steps down.
    StepDown,
    /// A server rejects a message of an earlier epoch.
    Fencing,
    /// A server discards the end of its log.
    Truncation,
    /// The in-sync set changes.
    InSyncChange,
    /// A server finds that its copy is corrupt.
    CorruptionFound,
    /// A server starts or finishes restoring its copies.
    Repair,
}

impl StepEvent {
    /// Its keyword in the file format.
    #[must_use]
    pub fn keyword(self) -> &'static str {
        EventWord::word_of(self)
    }
}

/// When a step takes place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum StepMoment {
    /// A time, measured from the start of the scenario.
    Time(Span),
    /// The first event of a kind after the previous step.
    Event {
        /// The kind.
        kind: StepEvent,
        /// The node whose event it must be, if any.
        node: Option<NodeId>,
        /// How long after the event the step takes place.
        after: Span,
    },
}

/// Something that a step highlights.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Highlight {
    /// A server, a client or a coordinator node.
    Node(NodeId),
    /// Every copy of the file with this name.
    File(String),
}

/// A step of a scenario's story.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct StoryStep {
    /// The caption in parts, each with whether it is bold.
    pub parts: Vec<(bool, String)>,
    /// The number of the variation whose run it shows, from 1, or `None` for the scenario's own run.
    pub variation: Option<usize>,
    /// When it takes place in that run.
    pub moment: StepMoment,
    /// What it highlights.
    pub highlight: Vec<Highlight>,
    /// What must hold at its moment.
    pub conditions: Vec<Condition>,
}

impl StoryStep {
    /// The caption without emphasis.
    #[must_use]
    pub fn text(&self) -> String {
        self.parts.iter().map(|(_, text)| text.as_str()).collect()
    }
}

/// Validates the steps of a scenario that has so many variations, as far as that doesn't depend on their runs.
pub(crate) fn steps(forms: &[StepForm], variations: usize) -> Result<Vec<StoryStep>, Problem> {
    at_most("step", forms.len(), STEPS_LIMIT)?;
    let mut steps: Vec<StoryStep> = Vec::new();
    let mut earliest = Span::ZERO;
    for (number, form) in (1..).zip(forms) {
        let field = format!("step[{number}]");
        let step = form.step(&field)?;
        if let Some(missing) = step.variation.filter(|variation| *variation > variations) {
            let message = format!("there is no [[try]] {missing}; the scenario has {variations}");
            return Err(Problem::new(format!("{field}.variation"), message));
        }
        if steps.last().is_some_and(|previous| previous.variation != step.variation) {
            earliest = Span::ZERO;
        }
        if let StepMoment::Time(time) = step.moment {
            if time < earliest {
                return Err(Problem::new(format!("{field}.time"), "expected a time no earlier than the previous step"));
            }
            earliest = time;
        }
        steps.push(step);
    }
    Ok(steps)
}

impl StepForm {
    fn step(&self, field: &str) -> Result<StoryStep, Problem> {
        texts::check(&format!("{field}.text"), &self.text, STEP_TEXT_LIMIT_CHARACTERS)?;
        at_most(&format!("{field}.expect"), self.expect.len(), STEP_CONDITIONS_LIMIT)?;
        let mut conditions = Vec::new();
        for (number, form) in (1..).zip(&self.expect) {
            let field = format!("{field}.expect[{number}]");
            if form.time.is_some() {
                return Err(Problem::new(format!("{field}.time"), "remove this; the step's own moment applies"));
            }
            conditions.push(form.expectation(&field, Span::ZERO)?.condition);
        }
        let highlight = self.highlight.iter().map(|name| highlight(name)).collect();
        Ok(StoryStep {
            parts: parts(&self.text),
            variation: self.variation.map(|number| number.0 as usize),
            moment: self.moment(field)?,
            highlight,
            conditions,
        })
    }

    fn moment(&self, field: &str) -> Result<StepMoment, Problem> {
        match (self.time, self.event) {
            (Some(time), None) if self.node.is_none() && self.after.is_none() => Ok(StepMoment::Time(time.0)),
            (Some(_), None) => {
                let stray = if self.node.is_some() { "node" } else { "after" };
                Err(Problem::new(format!("{field}.{stray}"), "this field goes with event, not with time"))
            }
            (None, Some(EventWord(kind))) => Ok(StepMoment::Event {
                kind,
                node: self.node.map(|node| node.0),
                after: self.after.map_or(Span::ZERO, |after| after.0),
            }),
            _ => Err(Problem::new(
                field,
                "expected either a time, such as time = \"0 s\", or an event, such as event = \"ack\"",
            )),
        }
    }
}

fn highlight(name: &str) -> Highlight {
    NodeName::deserialize(StrDeserializer::<Error>::new(name))
        .map_or_else(|_| Highlight::File(name.to_owned()), |node| Highlight::Node(node.0))
}

/// Splits a text at pairs of `**`. One without a partner stays as it is, and `*\*` is two plain stars.
fn parts(text: &str) -> Vec<(bool, String)> {
    // Twice, because the matches in a longer row of stars overlap.
    let unescaped = |text: &str| text.replace("*\\*", "**").replace("*\\*", "**");
    let mut parts = Vec::new();
    let mut rest = text.trim();
    while let Some((plain, after)) = rest.split_once("**")
        && let Some((bold, after)) = after.split_once("**")
    {
        parts.extend([(false, unescaped(plain)), (true, unescaped(bold))]);
        rest = after;
    }
    parts.push((false, unescaped(rest)));
    parts.retain(|(_, text)| !text.is_empty());
    parts
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ServerId;

    use super::*;
    use crate::Scenario;

    fn parse(steps: &str) -> Result<Scenario, String> {
        let text = format!("version = 2\nuntil = \"2 s\"\nfiles = [{{ name = \"a.txt\", text = \"a\" }}]\n{steps}");
        Scenario::parse("story.toml", &text).map_err(|error| error.to_string())
    }

    #[test]
    fn a_step_has_a_text_a_moment_highlights_and_conditions() {
        let text = r#"[[step]]
            text = "S2 **has it**, and 2 ** 3 is 8."
            event = "ack"
            node = "S2"
            after = "5 ms"
            highlight = ["S2", "a.txt"]
            expect = [{ primary = "S1" }]"#;
        let steps = parse(text).unwrap().presentation.steps;
        let s2 = NodeId::Server(ServerId(2));
        assert_eq!(steps[0].text(), "S2 has it, and 2 ** 3 is 8.");
        assert_eq!(steps[0].parts[1], (true, "has it".to_owned()));
        let moment = StepMoment::Event { kind: StepEvent::Ack, node: Some(s2), after: Span::from_millis(5) };
        assert_eq!(steps[0].moment, moment);
        assert_eq!(steps[0].highlight, [Highlight::Node(s2), Highlight::File("a.txt".to_owned())]);
        assert_eq!(steps[0].conditions, [Condition::Primary(Some(ServerId(1)))]);
    }

    #[test]
    fn a_wrong_step_is_named_with_its_cure() {
        for (fields, expected) in [
            ("", "step[1]: expected either a time"),
            ("time = \"0 s\", event = \"ack\"", "step[1]: expected either a time"),
            ("time = \"3 s\"", "step[1].time: expected a time no later than `until`"),
            ("time = \"1 s\" }, { text = \"b\", time = \"0 s\"", "step[2].time: expected a time no earlier"),
            ("time = \"0 s\", variation = 1", "step[1].variation: there is no [[try]] 1"),
            ("time = \"0 s\", after = \"1 s\"", "step[1].after: this field goes with event"),
            ("event = \"explosion\"", "\"new leader\""),
            ("event = \"ack\", node = \"S9\"", "step[1].node: there is no server S9"),
            ("time = \"0 s\", highlight = [\"b.txt\"]", "step[1].highlight[1]: there is no server, client or file"),
            ("time = \"0 s\", expect = [{ primary = \"S9\" }]", "step[1].expect[1].primary: there is no server S9"),
            ("time = \"0 s\", expect = [{ time = \"0 s\", epoch = 1 }]", "step[1].expect[1].time: remove this"),
        ] {
            let error = parse(&format!("step = [{{ text = \"a\", {fields} }}]").replace(",  }", " }")).unwrap_err();
            assert!(error.contains(expected), "{fields}: {error}");
        }
    }

    #[test]
    fn a_step_of_a_variation_is_validated_against_that_variation() {
        let with = |server: &str| {
            parse(&format!(
                r#"try = [{{ title = "t", note = "n", answer = "a", set = ["cluster.servers = 4"], expect = [{{ epoch = 1 }}] }}]
                step = [{{ text = "a", time = "1 s" }}, {{ text = "b", variation = 1, time = "0 s", highlight = ["{server}"] }}]"#
            ))
        };
        assert_eq!(with("S4").unwrap().presentation.steps[1].variation, Some(1));
        assert!(with("S5").unwrap_err().contains("step[2].highlight[1]: there is no server S5"));
    }

    #[test]
    fn an_override_sets_the_steps_aside() {
        let scenario = parse("step = [{ text = \"a\", time = \"2 s\", highlight = [\"S3\"] }]").unwrap();
        for (key, value) in [("until", "1 s"), ("cluster.servers", "2")] {
            assert_eq!(scenario.set(key, value).unwrap().presentation.steps, []);
        }
    }
}
