//! Draws a whole scenario: a design, a data type, requests and faults.

use replicarium_engine::replication::Edit;
use replicarium_engine::sim::{ClientId, Content, LinkQuality, NodeId, ServerId, Span, Stream, Time};
use replicarium_engine::world::{BackupAction, Command, Direction, FileRequest, Placement, ReadFrom};
use replicarium_scenario::TimedCommand;

use super::FILE;
use crate::options::pick;

/// Requests and faults begin within so many units of time.
pub const ACTIVE_UNITS: u64 = 20;
const BACKUP: &str = "vault";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataType {
    Register,
    Counter,
    Set,
    Text,
}

impl DataType {
    pub fn initial(self) -> &'static str {
        match self {
            Self::Register => "first",
            Self::Counter => "0",
            Self::Set => "old",
            Self::Text => "........",
        }
    }

    /// The change with this number. A value shows how often each one was applied: a counter has a digit for each.
    pub fn change(self, number: u32) -> FileRequest {
        let letter = char::from_digit(10 + number, 36).expect("there are few changes").to_string();
        edit(match self {
            Self::Register => return write(&letter),
            Self::Counter => Edit::Increment(10_i64.pow(number)),
            Self::Set => Edit::Add(letter),
            Self::Text => Edit::Insert { at: u32::MAX, text: letter },
        })
    }
}

fn edit(edit: Edit) -> FileRequest {
    FileRequest::Edit { file: FILE.to_owned(), edit }
}

fn write(text: &str) -> FileRequest {
    let content = Content::new(text.as_bytes());
    FileRequest::Write { file: FILE.to_owned(), content, placement: Placement::EveryServer }
}

pub fn read() -> FileRequest {
    FileRequest::Read { file: FILE.to_owned(), from: ReadFrom::Primary }
}

/// The sections of a scenario, and its unit of time. Real databases have long timers.
pub fn design(seed: u64, data_type: DataType, stream: &mut Stream) -> (String, Span) {
    // With a third site, updates find a way around any one cut link.
    let zones = if seed % 18 == 7 { "'A', 'B'" } else { "'A', 'B', 'C'" };
    let own = |protocol: String| format!("[cluster]\nzones = [{zones}]\n[protocol]\n{protocol}");
    let system = |stream: &mut Stream, name: &str, settings: &[&str]| {
        format!("[system]\nname = '{name}'\n{}", pick(stream, settings))
    };
    let design = match seed % 18 {
        0 | 1 => own(format!(
            "acks = {}\nfencing = {}\nack_when = '{}'",
            pick(stream, &["'none'", "1", "'all'"]),
            pick(stream, &[true, true, false]),
            pick(stream, &["on disk", "on disk", "in memory"])
        )),
        2 => own(format!("name = 'chain'\napportioned_reads = {}", pick(stream, &[false, true]))),
        3 => own(format!("name = 'raft'\ndeduplicate_requests = {}", pick(stream, &[true, true, false]))),
        4 | 5 => own(format!(
            "name = 'quorum'\nwrite_quorum = {}\nread_quorum = {}\nconflicts = '{}'",
            pick(stream, &[1, 2, 2]),
            pick(stream, &[1, 2, 2]),
            pick(stream, &["version vectors", "last writer wins"])
        )),
        6 => own("name = 'erasure'\ndata_shards = 2\nparity_shards = 1".to_owned()),
        7..=9 => {
            let crdt = format!("{data_type:?}").to_lowercase().replace("register", "siblings");
            own(format!(
                "name = 'multi-primary'\nresolution = '{}'\ntopology = '{}'\nduplicate_detection = {}",
                pick(stream, &["siblings", "last writer wins", "home site", &crdt, &crdt]),
                pick(stream, &["all-to-all", "all-to-all", "star", "ring"]),
                pick(stream, &[true, true, true, false])
            ))
        }
        10 => system(stream, "postgresql", &["", "synchronous_standby_names = 'ANY 1 (*)'"]),
        11 => system(stream, "patroni", &["", "synchronous_mode = 'on'"]),
        12 => {
            let name = pick(stream, &["mysql", "mariadb"]);
            system(stream, name, &["", "rpl_semi_sync_master_enabled = 'ON'"])
        }
        13 => system(stream, "mongodb", &["", "w = '1'"]),
        14 => system(stream, "redis", &["", "appendonly = true\nappendfsync = 'always'"]),
        15 => system(stream, "kafka", &["replication.factor = 3", "replication.factor = 3\nacks = '1'"]),
        16 => system(stream, "etcd", &[""]),
        _ => system(stream, "cassandra", &["", "write_consistency = 'QUORUM'\nread_consistency = 'QUORUM'"]),
    };
    let is_real = design.starts_with("[system]");
    let unit = if is_real { 3_000 } else { 100 };
    let retries = format!("attempts = {}\nidempotency_key = {}", pick(stream, &[1, 3]), pick(stream, &[true, false]));
    let client = |zone| {
        let zone = if is_real { String::new() } else { format!("zone = '{zone}'\n") };
        format!("[[clients]]\n{zone}time_out = '{} ms'\nattempt_time_out = '{} ms'\n{retries}\n", 8 * unit, 2 * unit)
    };
    let file = format!("[[files]]\nname = '{FILE}'\ntext = '{}'\n", data_type.initial());
    (format!("{design}\n{}{}{file}", client('A'), client('B')), Span::from_millis(unit))
}

/// One of the first four designs, which have a leader, with a file whose copies can change.
pub fn adjustable_design(seed: u64, data_type: DataType, stream: &mut Stream) -> (String, Span) {
    let (sections, unit) = design(seed % 4, data_type, stream);
    let copies = pick(stream, &["'every server'", "'one server S1'", "2"]);
    (format!("{sections}copies = {copies}\nadjustable = true\n[policy]\nrepair_after = '500 ms'\n"), unit)
}

/// Each change comes shortly before a request or a fault, which then meets the copying.
pub fn add_changes_of_copies(commands: &mut Vec<TimedCommand>, unit: Span, stream: &mut Stream) {
    for _ in 0..=stream.below(3) {
        let next = pick(stream, commands).at.as_micros();
        let at = Time::ZERO + Span::from_micros(next.saturating_sub(stream.below(unit.as_micros())));
        let command = crate::copies::draw(stream, &[FILE], &[1, 2, 3].map(ServerId));
        commands.push(TimedCommand { at, command });
    }
    commands.sort_by_key(|timed| timed.at);
}

/// A design whose clients retry early and often.
pub fn retrying_design(seed: u64, data_type: DataType, stream: &mut Stream) -> (String, Span) {
    let protocol = match seed % 4 {
        0 => "name = 'multi-primary'\nresolution = 'siblings'".to_owned(),
        _ => format!("acks = {}\nfencing = {}", pick(stream, &["'none'", "'none'", "1"]), pick(stream, &[true, false])),
    };
    let has_key = pick(stream, &[true, false, false]);
    let retries =
        format!("time_out = '800 ms'\nattempt_time_out = '120 ms'\nattempts = 6\nidempotency_key = {has_key}");
    let clients = ['A', 'B'].map(|zone| format!("[[clients]]\nzone = '{zone}'\n{retries}\n")).concat();
    let file = format!("[[files]]\nname = '{FILE}'\ntext = '{}'\n", data_type.initial());
    (format!("[cluster]\nzones = ['A', 'B', 'C']\n[protocol]\n{protocol}\n{clients}{file}"), Span::from_millis(100))
}

/// The clients' links are slow, and S1 is replaced while they can still reach it. So several servers log one write.
pub fn add_late_answers(commands: &mut Vec<TimedCommand>, unit: Span, stream: &mut Stream) {
    let failover = pick(stream, commands).at;
    let mut add = |at, command| commands.push(TimedCommand { at, command });
    let servers = [1, 2, 3].map(|server| NodeId::Server(ServerId(server)));
    for client in super::CLIENTS.map(NodeId::Client) {
        for server in servers {
            let (from, to) = pick(stream, &[(server, client), (server, client), (client, server)]);
            let quality = LinkQuality { slow_factor: pick(stream, &[1, 10, 20, 40]), ..LinkQuality::default() };
            add(Time::ZERO, Command::SetLink { from, to, both_ways: false, quality });
        }
    }
    for second in [servers[1], servers[2]] {
        add(failover, Command::CutLink { first: servers[0], second });
    }
    add(failover + Span::from_micros(stream.below(3 * unit.as_micros())), Command::Promote { server: ServerId(2) });
    add(Time::ZERO + super::units(unit, ACTIVE_UNITS + super::REQUEST_UNITS), Command::HealAll);
    commands.sort_by_key(|timed| timed.at);
}

/// Any design with a backup. Two in three are leaderless, because only those have concurrent values.
pub fn design_with_backup(seed: u64, data_type: DataType, stream: &mut Stream) -> (String, Span) {
    let choice = if seed.is_multiple_of(3) { seed / 3 } else { pick(stream, &[4, 7, 8]) };
    let (sections, unit) = design(choice, data_type, stream);
    let log = if stream.below(2) == 0 { "never".to_owned() } else { format!("{} us", 3 * unit.as_micros()) };
    (format!("{sections}[[backups]]\nname = '{BACKUP}'\nlog_archive = '{log}'\n"), unit)
}

pub fn snapshot() -> Command {
    Command::Backup { backup: BACKUP.to_owned(), action: BackupAction::Snapshot }
}

/// The snapshot comes shortly after a request or a fault.
pub fn add_snapshot(commands: &mut Vec<TimedCommand>, unit: Span, stream: &mut Stream) {
    let at = pick(stream, commands).at + Span::from_micros(stream.below(2 * unit.as_micros()));
    commands.push(TimedCommand { at, command: snapshot() });
    commands.sort_by_key(|timed| timed.at);
}

pub fn commands(data_type: DataType, unit: Span, stream: &mut Stream) -> Vec<TimedCommand> {
    let mut commands = Vec::new();
    let mut at = 1_000;
    // Whole writes and removals among the edits hide how often each was applied, so most runs have none.
    let is_mixed = stream.below(4) == 0;
    for number in 0..6 {
        let request = match (stream.below(9), data_type) {
            (0 | 1, _) => read(),
            (2, _) if is_mixed => FileRequest::Delete { file: FILE.to_owned() },
            (3, DataType::Counter | DataType::Set | DataType::Text) if is_mixed => write(&(7 + number).to_string()),
            (4, DataType::Set) if is_mixed => edit(Edit::Remove("old".to_owned())),
            (4, DataType::Text) if is_mixed => edit(Edit::Erase { at: 0, count: 1 }),
            _ => data_type.change(number),
        };
        commands.push((at, Command::ByClient { client: ClientId(pick(stream, &[1, 2])), via: None, request }));
        at += pick(stream, &[0, 30, 1_000, 3_000, 3_500]);
    }
    for _ in 0..pick(stream, &[0, 1, 1, 1, 2, 2, 3]) {
        let request = commands[usize::from(pick(stream, &[0_u8, 0, 1, 2, 3, 4, 5]))].0;
        let at = request - 500 + pick(stream, &[0, 0, 501, 550, 650, 1_000]);
        commands.extend([at, at + pick(stream, &[300, 2_500, 9_000])].into_iter().zip(fault(stream)));
    }
    commands.sort_by_key(|(at, _)| *at);
    let time = |thousandths: u64| Time::ZERO + Span::from_micros(unit.as_micros() * thousandths / 1_000);
    commands.into_iter().map(|(at, command)| TimedCommand { at: time(at), command }).collect()
}

/// A fault, and perhaps what follows it.
fn fault(stream: &mut Stream) -> Vec<Command> {
    let server = ServerId(pick(stream, &[1, 1, 2, 3]));
    let other = ServerId(server.0 % 3 + 1);
    let client = NodeId::Client(ClientId(pick(stream, &[1, 2])));
    let partition = |side| Command::Partition { side, direction: Direction::Both };
    let (fault, next) = match stream.below(13) {
        0 | 1 => {
            (Command::CutLink { first: server.min(other).into(), second: server.max(other).into() }, Command::HealAll)
        }
        2 => (Command::CutOneWay { from: server.into(), to: client }, Command::HealAll),
        3 => (Command::CutLink { first: client, second: server.into() }, Command::HealAll),
        4 => (partition(vec![server.into(), client]), Command::Promote { server: other }),
        5 => (partition(vec![server.into()]), Command::HealAll),
        6 => (Command::Crash { server }, Command::Restart { server }),
        7 => (Command::CrashProcess { server }, Command::Promote { server: other }),
        8 => (Command::Kill { server }, Command::Promote { server: other }),
        9 => (Command::Pause { server }, Command::Resume { server }),
        10 => return vec![Command::Wipe { server }],
        11 => return vec![Command::Rot { server, file: FILE.to_owned(), bit: stream.below(8) }],
        _ => return vec![Command::SkewClock { server, offset_us: 2_000_000, drift_ppm: 0 }],
    };
    if stream.below(2) == 0 { vec![fault] } else { vec![fault, next] }
}
