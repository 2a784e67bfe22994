//! The dialog that accepts any command or setting as a line of text, in the syntax of scenario files.

mod all;

use std::sync::Arc;

use replicarium_engine::replication::offered::Offered;
use replicarium_engine::sim::ClientId;
use replicarium_engine::world::{Command, View, WorldSettings};
use replicarium_scenario::{Override, Scenario, command_from_line, from_the_beginning};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::{Act, PolicyAct, RestartAct};
use crate::course::locks::Locks;
use crate::dialogs::modal::Modal;
use crate::labels::{self, Shared};
use crate::policy::{fit, protocol, relevance};

const NOTE: &str = "Commands and live settings such as checksums = off take effect now. Other settings, \
                    such as latency = 80 ms, restart the scenario with the same seed. Type help to list them all.";
const HELP_NOTE: &str = "Here is what you can type. Click an example to fill it in.";

/// An example line and its description.
type Example = (&'static str, &'static str);

/// An example that is derived from the scenario.
type OwnExample = (AttrValue, AttrValue);

/// Every kind of command.
const COMMANDS: [Example; 37] = [
    ("kill S1", "Kills a server. You can also use the scenario syntax shown below"),
    ("drop 20% S1 S2", "Drops one message in five on a link"),
    ("write notes.txt Hello there", "Writes a file"),
    ("copies draft.txt 2", "Sets how many copies a file should have, as a number or “all”"),
    ("copies draft.txt 2 S3", "Also names the server that gains or loses a copy"),
    ("checksums = off", "Changes a policy setting in the running cluster"),
    ("rate = 20", "Sets the background workload, in operations per second"),
    ("chaos 20 s", "Injects random crashes, cuts and slow links. Type “stop chaos” to end it early"),
    ("write = { file = \"notes.txt\", text = \"Hello.\" }", "Writes a file"),
    (
        "write = { file = \"two.txt\", size = \"64 KiB\", copies = 2 }",
        "Writes a file with two copies, placed by the hash ring",
    ),
    ("read = { file = \"notes.txt\", from = \"nearest\" }", "Reads from \"nearest\", \"any\" or a given server"),
    ("delete = \"notes.txt\"", "Deletes a file"),
    ("call = \"search\"", "Calls a service, if the scenario has one"),
    ("crash = \"S1\"", "Stops a server and keeps its disk"),
    ("kill = \"S1\"", "Stops a server and destroys its disk"),
    ("restart = \"S1\"", "Starts a stopped server"),
    ("pause = \"S1\"", "Freezes a server"),
    ("resume = \"S1\"", "Unfreezes a server, which then handles its queued messages"),
    ("wipe = \"S1\"", "Erases every copy on a server's disk"),
    ("rot = { server = \"S1\", file = \"notes.txt\" }", "Flips one bit in one copy"),
    ("disk = { server = \"S1\", full = true, slow_factor = 20 }", "Makes a disk full or slow"),
    ("clock = { server = \"S1\", offset = \"100 ms\", drift_ppm = 500 }", "Skews a server's clock"),
    ("cut = [\"S1\", \"S2\"]", "Cuts a link in both directions"),
    ("cut_one_way = { from = \"S1\", to = \"S2\" }", "Cuts a link in one direction"),
    ("heal = [\"S1\", \"S2\"]", "Heals a link"),
    ("heal_all = true", "Heals every link"),
    ("partition = { side = [\"S1\", \"S2\"], direction = \"out of\" }", "Partitions these nodes from all the others"),
    ("link = { from = \"S1\", to = \"S2\", loss_percent = 20, slow_factor = 3 }", "Makes a link lossy or slow"),
    ("zone_outage = \"A\"", "Cuts the power to a zone"),
    ("zone_return = \"A\"", "Restores the power to a zone"),
    ("crash_coordinator = \"coordinator\"", "Stops the coordinator"),
    ("restart_coordinator = \"coordinator\"", "Restarts the coordinator"),
    ("restore to 2 s", "Restores every file as of that time, if the scenario has a backup"),
    ("snapshot nightly", "Takes a snapshot for the backup of that name"),
    ("break backup nightly", "Makes a backup fail silently. You can also repair or destroy it"),
    ("promote = \"S2\"", "Makes a server the primary"),
    ("add_server = { zone = \"A\" }", "Adds a server. Use remove_server = \"S1\" to remove one"),
];

/// Commands that apply to everything at once.
const ON_ALL: [Example; 3] = [
    ("kill all", "Kills every server. You can use “all” for any server, link, zone or file"),
    ("restart all", "Starts every stopped server"),
    ("cut all", "Cuts every link between servers"),
];

/// The settings that every cluster has, each with a non-default value.
const SETTINGS: [Example; 15] = [
    ("policy.failover = \"manual\"", "Whether failover is automatic or manual"),
    ("policy.checksums = false", "Whether servers detect corrupt copies"),
    ("policy.read_lease = \"300 ms\"", "The primary serves reads only while it holds a lease"),
    ("policy.detector = { time_out = \"200 ms\" }", "How long a server can be silent before it is suspected"),
    ("policy.scrub_every = \"100 ms\"", "How often a copy is checked against its checksum"),
    ("policy.repair_after = \"1 s\"", "How long to wait before recreating a silent server's copies"),
    ("cluster.coordinators = 3", "One coordinator node, or three that decide by majority"),
    ("cluster.service_time = \"5 ms\"", "How long a server takes to handle a request"),
    ("network.between_zones = \"80 ms\"", "Network latency between zones"),
    ("disk.sync_time = \"10 ms\"", "How long a disk sync takes"),
    ("clients[1].read_from = \"any\"", "Where the client reads from"),
    ("clients[1].attempts = 3", "How many times the client tries a request"),
    ("clients[1].workload = { rate = 20, read_percent = 50 }", "Background operations per second"),
    ("chaos.crash = { per_minute = 20, lasts = \"1 s\" }", "Random crashes"),
    ("chaos.bad_link = { per_minute = 30, lasts = \"500 ms\" }", "Random link faults"),
];

/// An example for each setting of the files' protocol, with a value other than the current one.
fn own_settings(scenario: &Scenario) -> Vec<OwnExample> {
    let policy = &scenario.settings.policy;
    let example = |offered: &Offered| {
        let (value, called) = offered.another(&policy.value(offered.name)?)?;
        let line = format!("protocol.{} = {value}", offered.name);
        Some((line.into(), format!("{}: {called}", offered.label).into()))
    };
    policy.files.offered().iter().filter_map(example).collect()
}

/// Whether an example has any effect in a cluster.
fn applies(line: &str, settings: &WorldSettings) -> bool {
    match line.split(' ').next().unwrap_or_default() {
        "crash_coordinator" | "restart_coordinator" => settings.coordinators > 0,
        "write" if line.contains("copies") => !settings.policy.description().splits_files(),
        "copies" | "promote" | "take" => settings.policy.description().has_leader(),
        key => relevance::applies(key, settings),
    }
}

/// The topic of a line that asks for help, which is empty for `help` alone.
fn help_topic(line: &str) -> Option<String> {
    let (first, topic) = line.split_once(' ').unwrap_or((line, ""));
    ["help", "?", "commands"].contains(&first.to_lowercase().as_str()).then(|| topic.trim().to_lowercase())
}

/// A parsed line.
#[derive(Debug)]
enum ParsedLine {
    Command(Command),
    /// The scenario with another value for one field.
    Setting(Arc<Scenario>),
}

/// The client that workload commands apply to by default: the first one with a workload.
fn default_client(scenario: &Scenario) -> ClientId {
    let clients = (1..).zip(&scenario.settings.clients);
    ClientId(clients.filter(|(_, client)| client.workload.is_some()).map(|(number, _)| number).next().unwrap_or(1))
}

/// The override in a line that restarts the scenario: a dotted key, or a setting that only applies from the start.
fn restart_override(line: &str) -> Option<Override> {
    let is_whole = |(key, _): &(&str, &str)| key.contains('.') && !key.trim().contains(' ');
    match line.split_once('=').filter(is_whole) {
        Some((key, value)) => Some(Override { key: key.trim().to_owned(), value: value.trim().to_owned() }),
        None => from_the_beginning(line),
    }
}

/// Parses a line as a setting that restarts the scenario, or else as a command.
fn read(line: &str, scenario: &Scenario, number: u64) -> Result<ParsedLine, String> {
    match restart_override(line) {
        Some(Override { key, value }) => {
            let changed = protocol::set(scenario, &key, &value).map_err(|error| {
                let fitted = (key == protocol::KEY).then(|| fit::fit(scenario, &[(key, value)], &|_| true));
                match fitted {
                    Some(Ok(fitted)) => format!("Use Settings… for this switch. {}", fitted.notes.join(" ")),
                    Some(Err(_)) | None => format!("{error}."),
                }
            })?;
            Ok(ParsedLine::Setting(Arc::new(changed)))
        }
        None => command_from_line(line, number, default_client(scenario)).map(ParsedLine::Command).map_err(|error| {
            let is_field = error.split_once(": ").is_some_and(|(field, _)| !field.contains(' '));
            // Don't capitalise a field name.
            if is_field { format!("{error}.") } else { labels::sentence(&error) }
        }),
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) scenario: Arc<Scenario>,
    /// The cluster, for expanding `all`.
    pub(crate) view: Shared<View>,
    /// The number of commands so far, which makes generated file contents unique.
    pub(crate) given: u64,
    #[prop_or_default]
    pub(crate) locks: Locks,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Line(String),
    Try(AttrValue),
    Submit,
}

pub(crate) struct CommandDialog {
    line: String,
    field: NodeRef,
    error_message: Option<String>,
    /// The topic of the last `help` command.
    help: Option<String>,
}

impl Component for CommandDialog {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { line: String::new(), field: NodeRef::default(), error_message: None, help: None }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Line(line) => {
                self.line = line;
                self.error_message = None;
            }
            Message::Try(line) => {
                self.line = line.to_string();
                self.error_message = None;
                if let Some(field) = self.field.cast::<HtmlInputElement>() {
                    field.focus().ok();
                }
            }
            Message::Submit => ctx.props().scenario.names().resolving(|| self.submit(ctx.props())),
        }
        true
    }

    fn rendered(&mut self, _: &Context<Self>, first_render: bool) {
        if first_render && let Some(field) = self.field.cast::<HtmlInputElement>() {
            field.focus().ok();
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let act = &ctx.props().act;
        let on_line = ctx.link().callback(|event: InputEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            Message::Line(field.value())
        });
        let on_submit = ctx.link().callback(|event: SubmitEvent| {
            event.prevent_default();
            Message::Submit
        });
        let (commands, settings) = self.listed(&ctx.props().scenario);
        let note = if self.help.is_some() { HELP_NOTE } else { NOTE };
        html! {
            <Modal title="Run a command" act={act.clone()} wide=true>
                <form class="write command" onsubmit={on_submit}>
                    <label key="line">{ "Command or setting" }
                        <input type="text" data-testid="command-line" autocomplete="off" autocapitalize="off" spellcheck="false"
                            placeholder="kill S1" value={self.line.clone()} oninput={on_line} ref={self.field.clone()} />
                    </label>
                    <p key="note" class={if self.error_message.is_some() { "error-message" } else { "note" }} role="status" data-testid="command-note">
                        { self.error_message.as_deref().unwrap_or(note) }
                    </p>
                    if let Some(note) = ctx.props().locks.note() {
                        <p key="locks" class="note">{ note }</p>
                    }
                    <div key="actions" class="modal-actions">
                        <button type="submit" class="next" data-testid="command-submit">{ "Run" }<kbd>{ "↵" }</kbd></button>
                    </div>
                    { self.examples(ctx, "Commands", "commands", commands) }
                    { self.examples(ctx, "Settings", "settings", settings) }
                </form>
            </Modal>
        }
    }
}

impl CommandDialog {
    fn submit(&mut self, props: &Props) {
        let line = self.line.trim().to_owned();
        if let Some(topic) = help_topic(&line) {
            self.help = Some(topic);
            self.line.clear();
            return;
        }
        let parse = |line: &str| command_from_line(line, props.given, default_client(&props.scenario)).ok();
        let act = match all::expand(&line, &props.view, parse) {
            Some(commands) => commands.map(|commands| Act::ApplyAll(commands, line)),
            None => read(&line, &props.scenario, props.given).map(|entry| match entry {
                ParsedLine::Command(command) => Act::Apply(command),
                ParsedLine::Setting(scenario) => Act::Restart(RestartAct::WithSetting(scenario, line)),
            }),
        };
        match act.and_then(|act| props.locks.on(&act).map_or(Ok(act), Err)) {
            Ok(act) => {
                props.act.emit(Act::CloseDialog);
                props.act.emit(act);
            }
            Err(error_message) => self.error_message = Some(error_message),
        }
    }

    /// The examples of commands and of settings. If some mention the topic of `help`, only those.
    fn listed(&self, scenario: &Scenario) -> (Vec<OwnExample>, Vec<OwnExample>) {
        let mut commands: Vec<OwnExample> = known(&COMMANDS).collect();
        commands.splice(1..1, known(&ON_ALL));
        let mut settings = own_settings(scenario);
        settings.extend(known(&SETTINGS));
        for examples in [&mut commands, &mut settings] {
            examples.retain(|(line, _)| applies(line, &scenario.settings));
            for (_, meaning) in examples {
                *meaning = labels::reword(meaning, scenario.settings.policy.description()).into();
            }
        }
        let topic = self.help.as_deref().unwrap_or_default();
        let is_on_topic = |(line, meaning): &OwnExample| line.contains(topic) || meaning.to_lowercase().contains(topic);
        if commands.iter().chain(&settings).any(is_on_topic) {
            commands.retain(is_on_topic);
            settings.retain(is_on_topic);
        }
        (commands, settings)
    }

    fn examples(&self, ctx: &Context<Self>, title: &str, slug: &'static str, examples: Vec<OwnExample>) -> Html {
        // A new key opens the list again if it was closed by hand after the last `help`.
        let key = format!("{slug}-{}", self.help.as_deref().unwrap_or("-"));
        html! {
            <details {key} class="examples" data-testid={slug} open={self.help.is_some()} hidden={examples.is_empty()}>
                <summary>{ title }</summary>
                <ul>
                    { for examples.into_iter().map(|(line, meaning)| {
                        let locked = is_locked(&line, ctx.props());
                        let tried = line.clone();
                        let onclick = ctx.link().callback(move |_: MouseEvent| Message::Try(tried.clone()));
                        html! {
                            <li key={line.to_string()}>
                                <button type="button" class="is-quiet" aria-disabled={locked} {onclick}>
                                    <code>{ line }</code><span>{ meaning }</span>
                                </button>
                            </li>
                        }
                    }) }
                </ul>
            </details>
        }
    }
}

/// Whether an example is locked: a command by its name, a setting by its key.
fn is_locked(line: &str, Props { locks, view, .. }: &Props) -> Option<&'static str> {
    // Each key draws the list again, and parsing all its examples takes longer than a frame.
    if locks.is_empty() {
        return None;
    }
    let parse = |line: &str| command_from_line(line, 0, ClientId(1)).ok();
    match restart_override(line) {
        Some(Override { key, value }) => locks.marks(&Act::Policy(PolicyAct::Again(vec![(key, value)]))),
        None => locks.mark(&parse(line).or_else(|| all::expand(line, view, parse)?.ok()?.into_iter().next())?),
    }
}

fn known(examples: &'static [Example]) -> impl Iterator<Item = OwnExample> {
    examples.iter().map(|(line, meaning)| (AttrValue::from(*line), AttrValue::from(*meaning)))
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::Span;

    use super::*;

    #[test]
    fn every_example_parses() {
        let scenario = &Scenario::all()[0];
        for (line, _) in COMMANDS {
            assert!(
                matches!(read(line, scenario, 1), Ok(ParsedLine::Command(_))),
                "{line}: {:?}",
                read(line, scenario, 1)
            );
        }
        for (line, _) in SETTINGS {
            assert!(
                matches!(read(line, scenario, 1), Ok(ParsedLine::Setting(_))),
                "{line}: {:?}",
                read(line, scenario, 1)
            );
        }
    }

    #[test]
    fn each_rule_of_the_files_protocol_has_an_example() {
        for slug in ["three-copies", "chain"] {
            let scenario = Scenario::by_slug(slug).unwrap();
            let examples = own_settings(scenario);
            assert_eq!(examples.len(), scenario.settings.policy.files.names().len(), "{slug}");
            for (line, _) in examples {
                let Ok(ParsedLine::Setting(changed)) = read(&line, scenario, 1) else { panic!("{slug}: {line}") };
                assert_ne!(changed.settings, scenario.settings, "{slug}: {line}");
            }
        }
    }

    #[test]
    fn a_setting_changes_the_scenario() {
        let scenario = &Scenario::all()[0];
        let Ok(ParsedLine::Setting(changed)) = read("protocol.window = 8", scenario, 1) else {
            panic!("it is a setting")
        };
        assert_eq!(changed.settings.policy.primary_replica.window, 8);
        let Ok(ParsedLine::Setting(changed)) = read("lease = 150 ms", scenario, 1) else { panic!("it is a setting") };
        assert_eq!(changed.settings.policy.control.read_lease, Some(Span::from_millis(150)));
        assert!(matches!(read("write a.txt = hello", scenario, 1), Ok(ParsedLine::Command(_))));
    }

    #[test]
    fn an_error_is_one_sentence() {
        let scenario = &Scenario::all()[0];
        for (line, expected) in [
            ("", "expected a command"),
            ("kil S1", "Did you mean kill S1?"),
            ("explode = \"S1\"", "is not a command"),
            ("speed = 2", "is not a command"),
            ("kill = \"server one\"", "expected a server such as \"S1\""),
            ("protocol.acks = \"some\"", "expected \"all\", \"none\" or a number"),
            ("policy.ack = 1", "unknown field `ack`"),
        ] {
            let sentence = read(line, scenario, 1).expect_err("it is wrong").to_lowercase();
            assert!(
                sentence.contains(&expected.to_lowercase()) && sentence.ends_with(['.', '?']),
                "{line}: {sentence}"
            );
        }
    }

    #[test]
    fn help_lists_everything_or_one_topic() {
        let listed = |line: &str| {
            let dialog = CommandDialog {
                line: String::new(),
                field: NodeRef::default(),
                error_message: None,
                help: help_topic(line),
            };
            assert!(dialog.help.is_some(), "{line}");
            dialog.listed(&Scenario::all()[0]).0.into_iter().map(|(line, _)| line.to_string()).collect::<Vec<_>>()
        };
        for line in ["help", "HELP", "?", "help xyzzy"] {
            assert_eq!(listed(line).len(), COMMANDS.len() + ON_ALL.len(), "{line}");
        }
        assert_eq!(listed("help kill"), ["kill S1", "kill all", "kill = \"S1\""]);
        assert_eq!(help_topic("write help"), None);
    }
}
