//! The commands that a challenge offers, as a verb and then its targets.

use replicarium_course::{Exercise, Kind, Limits, NotAllowed, is_test, name_of};
use replicarium_engine::sim::{Content, DiskCondition, LinkQuality, NodeId, ServerId, Time, ZoneId};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Command, CopyCount, Direction, Placement, ReadFrom, ServerStatus, View};
use replicarium_scenario::TimedCommand;
use replicarium_session::command_label;
use replicarium_stage::words::client_name;

use super::playback::Playback;
use crate::{faults, labels};

/// Each verb's name in `[allow]`, and its label.
const VERBS: [(&str, &str); 27] = [
    ("write", "Write"),
    ("read", "Read"),
    ("delete", "Delete"),
    ("call", "Call"),
    ("kill", "Kill"),
    ("crash", "Crash"),
    ("pause", "Pause"),
    ("restart", "Restart"),
    ("resume", "Resume"),
    ("wipe", "Wipe a disk"),
    ("disk", "Slow or fill a disk"),
    ("rot", "Flip a bit"),
    ("cut", "Cut a link"),
    ("cut_one_way", "Cut one way"),
    ("partition", "Partition"),
    ("heal", "Restore a link"),
    ("heal_all", "Restore the links"),
    ("drop_message", "Drop a message"),
    ("force_timeout", "Time out"),
    ("zone_outage", "Cut the power"),
    ("zone_return", "Restore the power"),
    ("crash_coordinator", "Crash the coordinator"),
    ("restart_coordinator", "Restart the coordinator"),
    ("restore", "Restore the backup"),
    ("promote", "Promote"),
    ("add_server", "Add a server"),
    ("remove_server", "Remove a server"),
];
/// The verbs with which students test their own designs.
const TESTS: [&str; 12] = [
    "write",
    "read",
    "call",
    "kill",
    "crash",
    "restart",
    "rot",
    "partition",
    "heal_all",
    "zone_outage",
    "zone_return",
    "restore",
];
/// A server's card has room for one button: the first of these that is possible.
const ON_CARDS: [&str; 5] = ["restart", "resume", "kill", "crash", "pause"];
/// This command has − and + beside each file instead of a verb.
const SET_COPIES: &str = "set_copies";
/// The slowdown of a slow disk. It is large enough to make the disk useless.
const SLOW_FACTOR: u16 = 1_000;

/// Something that the student can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Verb {
    pub(super) name: &'static str,
    pub(super) label: &'static str,
}

/// What a target's button does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Choice {
    Give(Command),
    /// Adds a node to those that are picked, or removes it.
    Pick(NodeId),
}

/// The question that a verb asks next, and its answers.
pub(super) struct Targets {
    pub(super) prompt: String,
    pub(super) choices: Vec<(String, Choice)>,
}

/// A file's wanted copies, and the commands that lower and raise them, where those are possible.
pub(super) struct Counter {
    pub(super) file: String,
    pub(super) wanted: u8,
    pub(super) fewer: Option<Command>,
    pub(super) more: Option<Command>,
}

/// What the student can do at the present moment of a run.
pub(super) struct Moves<'a> {
    pub(super) exercise: &'a Exercise,
    pub(super) playback: &'a Playback,
    /// Whether the student is testing a design.
    pub(super) is_testing: bool,
}

impl Moves<'_> {
    fn view(&self) -> &View {
        self.playback.run.view()
    }

    fn is_offered(&self, name: &str) -> bool {
        self.exercise.allowed.allows_command(name) || (self.is_testing && TESTS.contains(&name))
    }

    /// The allowed commands that only the lab has controls for.
    pub(super) fn only_in_lab(&self) -> Vec<String> {
        let others = self
            .exercise
            .allowed
            .commands
            .iter()
            .filter(|name| *name != SET_COPIES && VERBS.iter().all(|(verb, _)| verb != name));
        others.map(|name| name.replace('_', " ")).collect()
    }

    pub(super) fn counters(&self) -> Vec<Counter> {
        let session = self.playback.session();
        let servers = u8::try_from(self.view().servers.len()).unwrap_or(u8::MAX);
        let counter = |row: &LedgerRow| {
            let wanted = match session.describe(row.file)?.wanted? {
                CopyCount::Exactly(count) => count,
                CopyCount::EveryServer => servers,
            };
            let set = |count: u8| {
                let command =
                    Command::SetCopies { file: row.name.clone(), copies: CopyCount::Exactly(count), server: None };
                let is_possible = count <= servers && usize::from(count) >= session.fewest_copies(row.file);
                (is_possible && self.check(&command).is_ok()).then_some(command)
            };
            Some(Counter {
                file: row.name.clone(),
                wanted,
                fewer: set(wanted - 1),
                more: wanted.checked_add(1).and_then(set),
            })
        };
        self.view().ledger.rows.iter().filter(|_| self.is_offered(SET_COPIES)).filter_map(counter).collect()
    }

    /// The verbs that have a target, and fit the limits.
    pub(super) fn verbs(&self) -> Vec<Verb> {
        let is_possible = |verb: &Verb| self.commands(verb.name).first().is_some_and(|first| self.check(first).is_ok());
        VERBS.into_iter().map(|(name, label)| Verb { name, label }).filter(is_possible).collect()
    }

    /// The verbs that need a button in the panel, because the servers' cards lack one of their targets.
    pub(super) fn panel_verbs(&self) -> Vec<Verb> {
        // The table's columns have fewer kinds of buttons than the stage's cards.
        if self.playback.run.prefers_table() {
            return self.verbs();
        }
        let on_cards: Vec<Command> =
            self.view().servers.iter().filter_map(|server| Some(self.on_card(server.id)?.1)).collect();
        let mut verbs = self.verbs();
        verbs.retain(|verb| self.commands(verb.name).iter().any(|command| !on_cards.contains(command)));
        verbs
    }

    /// The label and the command of a server's button.
    pub(super) fn on_card(&self, server: ServerId) -> Option<(&'static str, Command)> {
        ON_CARDS.into_iter().filter(|name| self.is_offered(name)).find_map(|name| {
            let status = self.view().servers.iter().find(|one| one.id == server)?.status;
            let command = on_server(name, server, status).filter(|command| self.check(command).is_ok())?;
            Some((VERBS.into_iter().find(|(verb, _)| *verb == name)?.1, command))
        })
    }

    /// Checks that one more command, given now, keeps the attempt within the limits.
    pub(super) fn check(&self, command: &Command) -> Result<(), NotAllowed> {
        let exercise = self.exercise;
        let scenario = self.playback.session().scenario();
        let is_counted = |command: &Command| {
            exercise.kind != Kind::Build || !is_test(command) || exercise.allowed.allows_command(&name_of(command))
        };
        if !is_counted(command) {
            return Ok(());
        }
        if self.playback.run.clock() >= scenario.until {
            return Err(NotAllowed("the run ends here".to_owned()));
        }
        let mut commands = self.playback.given();
        commands.retain(|timed| is_counted(&timed.command));
        commands.push(TimedCommand { at: Time::ZERO + self.playback.run.clock(), command: command.clone() });
        exercise.allowed.check(Limits { settings: None, ..exercise.limits }, scenario, &[], &commands)
    }

    /// The command of a verb that has nothing to ask.
    pub(super) fn only_command(&self, verb: Verb) -> Option<Command> {
        let mut commands = self.commands(verb.name);
        // A button that says "Restart" would not say which server.
        let is_clear =
            matches!(verb.name, "write" | "read" | "delete" | "call" | "heal_all" | "add_server" | "restore")
                || verb.name.ends_with("_coordinator");
        if is_clear && commands.len() == 1 { commands.pop() } else { None }
    }

    pub(super) fn targets(&self, verb: Verb, picked: &[NodeId]) -> Targets {
        let name = |node: NodeId| match node {
            NodeId::Client(client) => client_name(client, self.view(), &self.playback.session().names()),
            _ => labels::node_name(node, self.view()),
        };
        let label = |node: NodeId| capitalised(name(node).trim_start_matches("the "));
        let pick = |node: NodeId| (label(node), Choice::Pick(node));
        let (prompt, choices) = match (verb.name, picked) {
            ("partition", side) => {
                let mut choices: Vec<_> = self.nodes().map(pick).collect();
                if (1..choices.len()).contains(&side.len()) {
                    let command = Command::Partition { side: side.to_vec(), direction: Direction::Both };
                    choices.push(("Cut them off".to_owned(), Choice::Give(command)));
                }
                ("Which nodes are cut off from the rest?".to_owned(), choices)
            }
            ("cut" | "cut_one_way" | "drop_message", []) => {
                ("From which node?".to_owned(), self.nodes().map(pick).collect())
            }
            ("cut" | "cut_one_way" | "drop_message", [from, ..]) => {
                let give = |to| Some((label(to), Choice::Give(on_link(verb.name, *from, to)?)));
                (format!("From {} to which node?", name(*from)), self.nodes().filter_map(give).collect())
            }
            _ => {
                let give = |command| (capitalised(&command_label(&command)), Choice::Give(command));
                ("Which one?".to_owned(), self.commands(verb.name).into_iter().map(give).collect())
            }
        };
        Targets { prompt, choices }
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> {
        let view = self.view();
        let servers = view.servers.iter().map(|server| NodeId::Server(server.id));
        let clients = view.clients.iter().map(|client| NodeId::Client(client.id));
        let coordinators = if self.playback.run.shows_coordinator() { &view.coordinator.nodes[..] } else { &[] };
        servers.chain(clients).chain(coordinators.iter().map(|node| NodeId::Coordinator(node.id)))
    }

    /// The scenario's own files, or else those that it has written so far. A workload's files are offered only if there
    /// are no others.
    fn files(&self) -> Vec<(String, Placement)> {
        let own = &self.playback.session().scenario().files;
        if own.is_empty() {
            return self.view().ledger.rows.iter().map(|row| (row.name.clone(), Placement::EveryServer)).collect();
        }
        let files = own.iter().map(|(name, _, placement)| (name.clone(), *placement));
        let (of_workload, others): (Vec<_>, Vec<_>) =
            files.partition(|(name, _)| self.playback.workload_files.contains(name));
        if others.is_empty() { of_workload } else { others }
    }

    /// The commands of a verb. A partition has too many, and gets one for each node.
    pub(super) fn commands(&self, name: &str) -> Vec<Command> {
        if !self.is_offered(name) {
            return Vec::new();
        }
        let view = self.view();
        let servers = || view.servers.iter();
        let files = || self.files().into_iter().map(|(file, _)| file);
        match name {
            "write" => self.writes(),
            "read" => {
                let usual = self.playback.session().description().has_leader().then_some(ReadFrom::Primary);
                let sources = usual.into_iter().chain(servers().map(|server| ReadFrom::Server(server.id)));
                let sources: Vec<_> = sources.collect();
                files()
                    .flat_map(|file| sources.iter().map(move |&from| Command::Read { file: file.clone(), from }))
                    .collect()
            }
            "delete" => files().map(|file| Command::Delete { file }).collect(),
            "call" => view.services.iter().map(|service| Command::Call { service: service.name.clone() }).collect(),
            "rot" => {
                let copies = servers().flat_map(|server| server.copies.iter().map(move |copy| (server.id, &copy.name)));
                let known = copies.filter(|(_, name)| files().any(|file| file == **name));
                known.map(|(server, file)| Command::Rot { server, file: file.clone(), bit: 0 }).collect()
            }
            "disk" => {
                let conditions = [(false, SLOW_FACTOR), (true, 1), (false, 1)]
                    .map(|(full, slow_factor)| DiskCondition { full, slow_factor });
                let pairs = servers().flat_map(|server| conditions.map(|condition| (server, condition)));
                let changes = pairs.filter(|(server, condition)| server.disk != *condition);
                changes.map(|(server, condition)| Command::SetDisk { server: server.id, condition }).collect()
            }
            "cut" | "cut_one_way" | "drop_message" => {
                self.nodes().flat_map(|from| self.nodes().filter_map(move |to| on_link(name, from, to))).collect()
            }
            "partition" => {
                self.nodes().map(|node| Command::Partition { side: vec![node], direction: Direction::Both }).collect()
            }
            "heal" => {
                let links = view.links.iter().chain(&view.client_cuts);
                let faulty = links.filter(|link| link.cut || link.quality != LinkQuality::default());
                faulty.map(|link| Command::HealLink { first: link.first, second: link.second }).collect()
            }
            "heal_all" => faults::is_anything_to_heal(view).then_some(Command::HealAll).into_iter().collect(),
            "zone_outage" | "zone_return" => {
                let mut zones: Vec<ZoneId> = Vec::new();
                for zone in servers().map(|server| server.zone) {
                    if !zones.contains(&zone) {
                        zones.push(zone);
                    }
                }
                let offers = zones.into_iter().filter_map(|zone| Some(faults::power(zone, view)?.command));
                offers.filter(|command| name_of(command) == name).collect()
            }
            "crash_coordinator" | "restart_coordinator" => {
                let all = view.coordinator.nodes.iter().map(|one| {
                    if one.is_up {
                        Command::CrashCoordinator { node: one.id }
                    } else {
                        Command::RestartCoordinator { node: one.id }
                    }
                });
                all.filter(|command| name_of(command) == name).collect()
            }
            "restore" => self.restores(),
            "add_server" => vec![Command::AddServer { zone: None }],
            _ => servers().filter_map(|server| on_server(name, server.id, server.status)).collect(),
        }
    }

    /// Where a restore is part of the answer, it can also be that of one file.
    fn restores(&self) -> Vec<Command> {
        let Some(whole) = self.playback.session().suggested_restore() else { return Vec::new() };
        let files = &self.view().ledger.rows;
        let mut restores = vec![whole];
        if files.len() > 1 && self.exercise.allowed.allows_command("restore") {
            restores.extend(files.iter().map(|row| Command::RestoreFile {
                file: row.name.clone(),
                backup: None,
                to: None,
            }));
        }
        restores
    }

    fn writes(&self) -> Vec<Command> {
        let mut files = self.files();
        if files.is_empty() && self.view().services.is_empty() {
            files.push(("notes.txt".to_owned(), Placement::EveryServer));
        }
        let earlier =
            self.playback.given().iter().filter(|timed| matches!(timed.command, Command::Write { .. })).count();
        let content = Content::new(sample_text(earlier).as_bytes());
        files
            .into_iter()
            .map(|(file, placement)| Command::Write { file, content: content.clone(), placement })
            .collect()
    }
}

/// A different text for each write. The challenges' files start with an hour before 8.
fn sample_text(earlier_writes: usize) -> String {
    let hour = 8 + earlier_writes % 5;
    match earlier_writes / 5 {
        0 => format!("Meet at {hour}"),
        minute => format!("Meet at {hour}:{minute:02}"),
    }
}

fn capitalised(text: &str) -> String {
    labels::sentence(text).trim_end_matches('.').to_owned()
}

fn on_server(name: &str, server: ServerId, status: ServerStatus) -> Option<Command> {
    use ServerStatus::{Crashed, Killed, Paused, Up};
    Some(match (name, status) {
        ("kill", Up | Paused | Crashed) => Command::Kill { server },
        ("crash", Up | Paused) => Command::Crash { server },
        ("pause", Up) => Command::Pause { server },
        ("restart", Crashed | Killed) => Command::Restart { server },
        ("resume", Paused) => Command::Resume { server },
        ("wipe", Up) => Command::Wipe { server },
        ("force_timeout", Up) => Command::ForceTimeout { server },
        ("promote", Up) => Command::Promote { server },
        ("remove_server", _) => Command::RemoveServer { server },
        _ => return None,
    })
}

fn on_link(name: &str, from: NodeId, to: NodeId) -> Option<Command> {
    if from == to || matches!((from, to), (NodeId::Client(_), NodeId::Client(_))) {
        return None;
    }
    Some(match name {
        "cut" => Command::CutLink { first: from, second: to },
        "cut_one_way" => Command::CutOneWay { from, to },
        _ => Command::DropMessage { from, to, message: None },
    })
}
