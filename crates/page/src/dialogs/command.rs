//! The dialog that takes any command and any setting as a line of text, as in a scenario's file.

use std::sync::Arc;

use replicarium_engine::replication::offered::Offered;
use replicarium_engine::sim::ClientId;
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, command_from_line, from_the_beginning};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::{Act, PolicyAct};
use crate::dialogs::modal::Modal;
use crate::labels;
use crate::locks::Locks;

/// A line that can be tried, and what it does.
type Example = (&'static str, &'static str);

/// The same where it follows from the scenario.
type OwnExample = (AttrValue, AttrValue);

/// Every kind of command.
const COMMANDS: [Example; 32] = [
    ("kill S1", "Or as a scenario writes it, as below"),
    ("drop 20% S1 S2", "A link loses one message in five"),
    ("write notes.txt Hello there", "A client writes a file"),
    ("failover = manual", "A rule of the policy, in the cluster that runs"),
    ("rate = 20", "How many operations a second start in the background"),
    ("chaos 20 s", "Random crashes, cuts and slow links; stop chaos ends it"),
    ("write = { file = \"notes.txt\", text = \"Hello.\" }", "A client writes a file"),
    (
        "write = { file = \"two.txt\", size = \"64 KiB\", copies = 2 }",
        "A file with two copies, on servers that the ring chooses",
    ),
    (
        "read = { file = \"notes.txt\", from = \"nearest\" }",
        "Reads at the \"primary\", the \"nearest\", \"any\" or \"S2\"",
    ),
    ("delete = \"notes.txt\"", "A client deletes a file"),
    ("call = \"search\"", "A client calls a service, if the scenario has one"),
    ("crash = \"S1\"", "The server stops; its disk is kept"),
    ("kill = \"S1\"", "The server stops; its disk is lost"),
    ("restart = \"S1\"", "Starts it again"),
    ("pause = \"S1\"", "It does nothing and notices nothing"),
    ("resume = \"S1\"", "It resumes and handles what arrived in the meantime"),
    ("wipe = \"S1\"", "All copies on its disk are gone"),
    ("rot = { server = \"S1\", file = \"notes.txt\" }", "One bit of one copy flips"),
    ("disk = { server = \"S1\", full = true, slow_factor = 20 }", "A full or a slow disk"),
    ("clock = { server = \"S1\", offset = \"100 ms\", drift_ppm = 500 }", "A clock that is wrong"),
    ("cut = [\"S1\", \"S2\"]", "Cuts a link, both ways"),
    ("cut_one_way = { from = \"S1\", to = \"coordinator\" }", "Cuts one direction"),
    ("heal = [\"S1\", \"S2\"]", "Heals a link"),
    ("heal_all = true", "Heals every link"),
    ("partition = { side = [\"S1\", \"S2\"], direction = \"out of\" }", "Cuts these off from all others"),
    ("link = { from = \"S1\", to = \"S2\", loss_percent = 20, slow_factor = 3 }", "A bad link"),
    ("zone_outage = \"A\"", "The zone loses its power"),
    ("zone_return = \"A\"", "The power is back"),
    ("crash_coordinator = \"coordinator\"", "The coordinator stops"),
    ("restart_coordinator = \"coordinator\"", "The coordinator starts again"),
    ("promote = \"S2\"", "An operator names the primary"),
    ("add_server = { zone = \"A\" }", "Adds a server; remove_server = \"S1\" removes one"),
];

/// What can be set of every cluster, with a value that is not the usual one.
const SETTINGS: [Example; 15] = [
    ("policy.failover = \"manual\"", "Who names a new primary"),
    ("policy.checksums = false", "Whether servers notice corrupt copies"),
    ("policy.read_lease = \"300 ms\"", "Reads only while the coordinator confirms the primary"),
    ("policy.detector = { time_out = \"200 ms\" }", "When silence becomes suspicion"),
    ("policy.scrub_every = \"100 ms\"", "How often a copy is checked against its checksum"),
    ("policy.repair_after = \"1 s\"", "When the copies of a silent server are recreated"),
    ("cluster.coordinators = 3", "One coordinator node, or three that decide by majority"),
    ("cluster.service_time = \"5 ms\"", "How long a server is busy with a request"),
    ("network.between_zones = \"80 ms\"", "How long a message takes from zone to zone"),
    ("disk.sync_time = \"10 ms\"", "How long a disk takes to make writes safe"),
    ("clients[1].read_from = \"any\"", "Where the client reads"),
    ("clients[1].attempts = 3", "How many times it asks"),
    ("clients[1].workload = { rate = 20, read_percent = 50 }", "Operations in the background, per second"),
    ("chaos.crash = { per_minute = 20, lasts = \"1 s\" }", "Random faults"),
    ("chaos.bad_link = { per_minute = 30, lasts = \"500 ms\" }", "Random faults of links"),
];

/// What can be set of the files' protocol, each rule with a value that it does not have.
fn own_settings(scenario: &Scenario) -> Vec<OwnExample> {
    let policy = &scenario.settings.policy;
    let example = |offered: &Offered| {
        let (value, called) = offered.another(&policy.value(offered.name)?)?;
        let line = format!("protocol.{} = {value}", offered.name);
        Some((line.into(), format!("{}: {called}", offered.label).into()))
    };
    policy.files.offered().iter().filter_map(example).collect()
}

/// What a line asks for.
#[derive(Debug)]
enum Entry {
    Command(Command),
    /// The scenario with another value for one field.
    Setting(Arc<Scenario>),
}

/// The client whose background workload is meant when nobody says which: the first that has one.
fn busy(scenario: &Scenario) -> ClientId {
    let clients = (1..).zip(&scenario.settings.clients);
    ClientId(clients.filter(|(_, client)| client.workload.is_some()).map(|(number, _)| number).next().unwrap_or(1))
}

/// The setting that a line begins the scenario again with: what has a dot in its key, and what holds from the beginning.
fn beginning(line: &str) -> Option<Override> {
    let is_whole = |(key, _): &(&str, &str)| key.contains('.') && !key.trim().contains(' ');
    match line.split_once('=').filter(is_whole) {
        Some((key, value)) => Some(Override { key: key.trim().to_owned(), value: value.trim().to_owned() }),
        None => from_the_beginning(line),
    }
}

/// Reads a line: a setting that holds from the beginning, or else a command.
fn read(line: &str, scenario: &Scenario, number: u64) -> Result<Entry, String> {
    match beginning(line) {
        Some(Override { key, value }) => {
            let changed = scenario.set(&key, &value).map_err(|error| format!("{error}."))?;
            Ok(Entry::Setting(Arc::new(changed)))
        }
        None => command_from_line(line, number, busy(scenario)).map(Entry::Command).map_err(|error| {
            let is_field = error.split_once(": ").is_some_and(|(field, _)| !field.contains(' '));
            // A field is written as it has to be.
            if is_field { format!("{error}.") } else { labels::sentence(&error) }
        }),
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) scenario: Arc<Scenario>,
    /// How many commands were given, which tells made-up contents apart.
    pub(crate) given: u64,
    /// What is shown as locked.
    #[prop_or_default]
    pub(crate) locks: Locks,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Msg {
    Line(String),
    Try(AttrValue),
    Submit,
}

pub(crate) struct CommandDialog {
    line: String,
    field: NodeRef,
    complaint: Option<String>,
}

impl Component for CommandDialog {
    type Message = Msg;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { line: String::new(), field: NodeRef::default(), complaint: None }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Line(line) => {
                self.line = line;
                self.complaint = None;
            }
            Msg::Try(line) => {
                self.line = line.to_string();
                self.complaint = None;
                if let Some(field) = self.field.cast::<HtmlInputElement>() {
                    field.focus().ok();
                }
            }
            Msg::Submit => self.submit(ctx.props()),
        }
        true
    }

    fn rendered(&mut self, _: &Context<Self>, first_render: bool) {
        if let Some(field) = self.field.cast::<HtmlInputElement>().filter(|_| first_render) {
            field.focus().ok();
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let act = &ctx.props().act;
        let on_line = ctx.link().callback(|event: InputEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            Msg::Line(field.value())
        });
        let on_submit = ctx.link().callback(|event: SubmitEvent| {
            event.prevent_default();
            Msg::Submit
        });
        html! {
            <Modal title="Give a command" act={act.clone()} wide=true>
                <form class="write command" onsubmit={on_submit}>
                    <label key="line">{ "A command, or a setting to begin again with" }
                        <input type="text" data-testid="command-line" autocomplete="off" autocapitalize="off" spellcheck="false"
                            placeholder="kill S1" value={self.line.clone()} oninput={on_line} ref={self.field.clone()} />
                    </label>
                    <p key="note" class={if self.complaint.is_some() { "complaint" } else { "note" }} role="status" data-testid="command-note">
                        { self.complaint.as_deref().unwrap_or("A command happens now, and so does a rule such as failover = manual. A setting such as latency = 80 ms or cluster.coordinators = 3 begins the scenario again with the same seed.") }
                    </p>
                    if let Some(note) = ctx.props().locks.note() {
                        <p key="locks" class="note">{ note }</p>
                    }
                    <div key="actions" class="modal-actions">
                        <button type="submit" class="primary" data-testid="command-submit">{ "Do it" }<kbd>{ "↵" }</kbd></button>
                    </div>
                    { examples(ctx, "Commands", "commands", known(&COMMANDS)) }
                    { examples(ctx, "Settings", "settings", own_settings(&ctx.props().scenario).into_iter().chain(known(&SETTINGS))) }
                </form>
            </Modal>
        }
    }
}

impl CommandDialog {
    fn submit(&mut self, props: &Props) {
        match read(self.line.trim(), &props.scenario, props.given) {
            Ok(entry) => {
                let act = match entry {
                    Entry::Command(command) => Act::Apply(command),
                    Entry::Setting(scenario) => Act::Redesign(scenario, self.line.trim().to_owned()),
                };
                self.complaint = props.locks.on(&act);
                if self.complaint.is_none() {
                    props.act.emit(Act::CloseDialog);
                    props.act.emit(act);
                }
            }
            Err(complaint) => self.complaint = Some(complaint),
        }
    }
}

/// Whether an example is locked: a command by its name, a setting by its key.
fn is_locked(line: &str, locks: &Locks) -> Option<&'static str> {
    match beginning(line) {
        Some(Override { key, value }) => locks.marks(&Act::Policy(PolicyAct::Again(vec![(key, value)]))),
        None => command_from_line(line, 0, ClientId(1)).ok().and_then(|command| locks.mark(&command)),
    }
}

fn known(examples: &'static [Example]) -> impl Iterator<Item = OwnExample> {
    examples.iter().map(|(line, meaning)| (AttrValue::from(*line), AttrValue::from(*meaning)))
}

fn examples(
    ctx: &Context<CommandDialog>,
    title: &str,
    slug: &'static str,
    examples: impl Iterator<Item = OwnExample>,
) -> Html {
    let locks = &ctx.props().locks;
    html! {
        <details key={slug} class="examples" data-testid={slug}>
            <summary>{ title }</summary>
            <ul>
                { for examples.map(|(line, meaning)| {
                    let (locked, tried) = (is_locked(&line, locks), line.clone());
                    let onclick = ctx.link().callback(move |_: MouseEvent| Msg::Try(tried.clone()));
                    html! {
                        <li key={line.to_string()}>
                            <button type="button" class="quiet" aria-disabled={locked} {onclick}>
                                <code>{ line }</code><span>{ meaning }</span>
                            </button>
                        </li>
                    }
                }) }
            </ul>
        </details>
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::Span;

    use super::*;

    #[test]
    fn every_example_can_be_read() {
        let scenario = &Scenario::all()[0];
        for (line, _) in COMMANDS {
            assert!(matches!(read(line, scenario, 1), Ok(Entry::Command(_))), "{line}: {:?}", read(line, scenario, 1));
        }
        for (line, _) in SETTINGS {
            assert!(matches!(read(line, scenario, 1), Ok(Entry::Setting(_))), "{line}: {:?}", read(line, scenario, 1));
        }
    }

    #[test]
    fn each_rule_of_the_files_protocol_has_an_example() {
        for slug in ["three-copies", "chain"] {
            let scenario = Scenario::by_slug(slug).unwrap();
            let examples = own_settings(scenario);
            assert_eq!(examples.len(), scenario.settings.policy.files.names().len(), "{slug}");
            for (line, _) in examples {
                let Ok(Entry::Setting(changed)) = read(&line, scenario, 1) else { panic!("{slug}: {line}") };
                assert_ne!(changed.settings, scenario.settings, "{slug}: {line}");
            }
        }
    }

    #[test]
    fn a_setting_changes_the_scenario() {
        let scenario = &Scenario::all()[0];
        let Ok(Entry::Setting(changed)) = read("protocol.window = 8", scenario, 1) else { panic!("it is a setting") };
        assert_eq!(changed.settings.policy.primary_replica.window, 8);
        let Ok(Entry::Setting(changed)) = read("lease = 150 ms", scenario, 1) else { panic!("it is a setting") };
        assert_eq!(changed.settings.policy.control.read_lease, Some(Span::from_millis(150)));
        assert!(matches!(read("write a.txt = hello", scenario, 1), Ok(Entry::Command(_))));
    }

    #[test]
    fn what_is_wrong_is_one_sentence() {
        let scenario = &Scenario::all()[0];
        for (line, said) in [
            ("", "expected a command"),
            ("kil S1", "Did you mean kill S1?"),
            ("explode = \"S1\"", "is not a command"),
            ("speed = 2", "is not a command"),
            ("kill = \"server one\"", "expected a server such as \"S1\""),
            ("protocol.acks = \"some\"", "expected \"all\", \"none\" or a number"),
            ("policy.ack = 1", "unknown field `ack`"),
        ] {
            let sentence = read(line, scenario, 1).expect_err("it is wrong").to_lowercase();
            assert!(sentence.contains(&said.to_lowercase()) && sentence.ends_with(['.', '?']), "{line}: {sentence}");
        }
    }
}
