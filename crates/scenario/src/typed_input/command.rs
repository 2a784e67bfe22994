//! Parses commands as people type them: `kill S1`, `acks = 1`, `fencing off`, `drop 20% S1 S2`. For a line that doesn't
//! parse, it suggests the closest one that does.

use std::borrow::Cow;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::{
    ClientId, Content, CoordinatorId, DiskCondition, LinkQuality, NodeId, ServerId, Span, ZoneId,
};
use replicarium_engine::world::{
    Command, CommandError, CopyCount, Direction, Placement, RandomFault, RandomFaultKind, ReadFrom, SLOW_FACTOR_LIMIT,
};

use crate::sections::plan::{AtForm, command_from_text};
use crate::syntax::document::Document;
use crate::typed_input::names::{SEPARATORS, with_ids};
use crate::typed_input::setting::{self, from_the_beginning, policy_rule, rest_after, value_of};
use crate::typed_input::{backup, service};

/// The default duration of `chaos`.
const CHAOS_SPAN: Span = Span::from_millis(20_000);

/// A command's keywords, the parser of its arguments, and an example.
type Form = (&'static str, fn(&[&str]) -> Option<Command>, &'static str);

/// Every command except settings and those that take free text.
const FORMS: [Form; 50] = [
    ("kill", |rest| Some(Command::Kill { server: one_server(rest)? }), "kill S1"),
    ("crash coordinator", |rest| Some(Command::CrashCoordinator { node: coordinator(rest)? }), "crash coordinator"),
    ("stop coordinator", |rest| Some(Command::CrashCoordinator { node: coordinator(rest)? }), "crash coordinator"),
    ("crash", |rest| Some(Command::Crash { server: one_server(rest)? }), "crash S1"),
    (
        "restart coordinator",
        |rest| Some(Command::RestartCoordinator { node: coordinator(rest)? }),
        "restart coordinator",
    ),
    ("start coordinator", |rest| Some(Command::RestartCoordinator { node: coordinator(rest)? }), "restart coordinator"),
    ("restart", |rest| Some(Command::Restart { server: one_server(rest)? }), "restart S1"),
    ("start", |rest| Some(Command::Restart { server: one_server(rest)? }), "restart S1"),
    ("pause", |rest| Some(Command::Pause { server: one_server(rest)? }), "pause S1"),
    ("resume", |rest| Some(Command::Resume { server: one_server(rest)? }), "resume S1"),
    ("wipe", |rest| Some(Command::Wipe { server: one_server(rest)? }), "wipe S1"),
    ("promote", |rest| Some(Command::Promote { server: one_server(rest)? }), "promote S2"),
    ("take over", take_over, "take over notes.txt S2"),
    ("add service", service::add, "add service web 2 reads notes.txt"),
    ("remove service", service::remove, "remove service web"),
    ("remove", |rest| Some(Command::RemoveServer { server: one_server(rest)? }), "remove S3"),
    ("add server", add_server, "add server"),
    ("add", add_server, "add server"),
    ("cut one way", |rest| two_nodes(rest).map(|(from, to)| Command::CutOneWay { from, to }), "cut one way S1 S2"),
    ("cut", |rest| two_nodes(rest).map(|(first, second)| Command::CutLink { first, second }), "cut S1 S2"),
    ("heal all", |rest| rest.is_empty().then_some(Command::HealAll), "heal all"),
    ("heal", heal, "heal S1 S2"),
    ("partition", partition, "partition S1 S2"),
    ("isolate", partition, "partition S1"),
    ("force timeout", |rest| Some(Command::ForceTimeout { server: one_server(rest)? }), "force timeout S2"),
    ("timeout", |rest| Some(Command::ForceTimeout { server: one_server(rest)? }), "force timeout S2"),
    (
        "force configuration",
        |rest| Some(Command::ForceConfiguration { server: one_server(rest)? }),
        "force configuration S3",
    ),
    ("drop message", drop_next, "drop message S1 S2"),
    ("drop next", drop_next, "drop message S1 S2"),
    ("drop", drop_messages, "drop 20% S1 S2"),
    ("lose", drop_messages, "drop 20% S1 S2"),
    ("slow disk", slow_disk, "slow disk S1 20x"),
    ("slow", slow_link, "slow S1 S2 5x"),
    ("stall disk", |rest| disk(rest, DiskCondition::STALLED), "stall disk S1"),
    ("fill disk", |rest| disk(rest, DiskCondition { full: true, slow_factor: 1 }), "fill disk S1"),
    ("mend disk", |rest| disk(rest, DiskCondition::default()), "mend disk S1"),
    ("copies", set_copies, "copies notes.txt 2"),
    ("rot", rot, "rot S1 notes.txt"),
    ("power cut", |rest| Some(Command::ZoneOutage { zone: one_zone(rest)? }), "power cut A"),
    ("zone outage", |rest| Some(Command::ZoneOutage { zone: one_zone(rest)? }), "power cut A"),
    ("power back", |rest| Some(Command::ZoneReturn { zone: one_zone(rest)? }), "power back A"),
    ("zone return", |rest| Some(Command::ZoneReturn { zone: one_zone(rest)? }), "power back A"),
    (
        "delete",
        |rest| if let [file] = rest { Some(Command::Delete { file: (*file).to_owned() }) } else { None },
        "delete notes.txt",
    ),
    ("call", call, "call clock"),
    ("instances", service::instances, "instances web 2"),
    ("traffic", service::traffic, "traffic web 50"),
    ("stop chaos", |rest| rest.is_empty().then_some(Command::EndChaos), "stop chaos"),
    ("end chaos", |rest| rest.is_empty().then_some(Command::EndChaos), "stop chaos"),
    ("chaos", chaos, "chaos 20 s"),
    ("read", read, "read notes.txt"),
];

/// Parses a command as people type it. `number` salts generated contents, and `rate` and `reads` apply to
/// `workload_client`. Within [`Names::resolving`], a name works wherever its ID does.
///
/// # Errors
/// If the line doesn't parse. The message says what was expected, or suggests the closest valid line.
pub fn command_from_line(line: &str, number: u64, workload_client: ClientId) -> Result<Command, String> {
    let line = line.trim();
    if let Some(command) = parse_informal(line, number, workload_client) {
        return command;
    }
    let message = match command_from_text(line, number) {
        Ok(command) => return Ok(command),
        Err(message) => message,
    };
    if let Some(set) = from_the_beginning(line) {
        return Err(format!(
            "{} can't change during a run; set {} = {} before the run starts",
            set.key, set.key, set.value
        ));
    }
    if let Some(suggestion) = nearest(line, number, workload_client) {
        return Err(format!("{} is not a command. Did you mean {suggestion}?", quoted(line)));
    }
    // The parser's message helps with a command's arguments. For an unknown command, it would list all the others.
    if is_toml_command(line) {
        return Err(message);
    }
    if let Some((verb, _, example)) = FORMS.iter().find(|(verb, ..)| rest_after(line, verb).is_some()) {
        return Err(format!("invalid arguments for {verb}; try {example}{}", Names::in_scope().hint(|_| true)));
    }
    Err(if line.is_empty() {
        "expected a command, such as kill S1".to_owned()
    } else {
        format!("{} is not a command; try kill S1, cut S1 S2, failover = manual or write notes.txt Hello", quoted(line))
    })
}

/// Whether the line is TOML that names a command, even with invalid arguments.
fn is_toml_command(line: &str) -> bool {
    let Ok(document) = Document::parse("", line, &[], &[]) else { return false };
    let is_unknown =
        document.unknown_field::<AtForm>().is_some_and(|error| document.root().contains_key(&*error.field));
    line.contains('=') && !is_unknown
}

/// Parses the informal syntax. `None` if the line is not in it.
fn parse_informal(line: &str, number: u64, workload_client: ClientId) -> Option<Result<Command, String>> {
    if let Some(rest) = rest_after(line, "write") {
        return write(rest).map(Ok);
    }
    if let Some(command) = backup::parse(line).or_else(|| setting_change(line, number, workload_client)) {
        return Some(command);
    }
    let plain: Vec<&str> = line.split_whitespace().filter(|word| !word.eq_ignore_ascii_case("the")).collect();
    let plain = plain.join(" ");
    let rest = |verb: &str| rest_after(&plain, verb).map(|rest| rest.trim_start_matches(['=', ' ']));
    let by_id = FORMS.iter().find_map(|(verb, form, _)| form(&words(rest(verb)?)));
    let by_name = || FORMS.iter().find_map(|(verb, form, _)| form(&words(&with_ids(verb, rest(verb)?)?)));
    by_id.or_else(by_name).map(within_limits)
}

fn drop_next(rest: &[&str]) -> Option<Command> {
    two_nodes(rest).map(|(from, to)| Command::DropMessage { from, to, message: None })
}

/// Refuses a factor that no scenario can hold, so that every typed command can be saved and read again.
fn within_limits(command: Command) -> Result<Command, String> {
    if let Command::SetLink { quality: LinkQuality { slow_factor, .. }, .. }
    | Command::SetDisk { condition: DiskCondition { slow_factor, .. }, .. } = command
        && slow_factor > SLOW_FACTOR_LIMIT
        && !matches!(command, Command::SetDisk { condition, .. } if condition.is_stalled())
    {
        return Err(CommandError::BadSlowFactor(slow_factor).to_string());
    }
    Ok(command)
}

/// Parses a change to the policy or the workload: `acks = 1`, `set acks 1`, `fencing off`, `rate 5`.
fn setting_change(line: &str, number: u64, workload_client: ClientId) -> Option<Result<Command, String>> {
    if let Some((key, value)) = policy_rule(line) {
        return Some(command_from_text(&format!("policy = {{ {key} = {value} }}"), number));
    }
    let line = rest_after(line, "set").unwrap_or(line);
    let value_of = |name: &str| value_of(line, name);
    let number_of = |value: &str| value.trim_end_matches(['%', ' ']).trim_end_matches("/s").trim().to_owned();
    let client = format!("client = \"client {}\"", workload_client.0);
    if let Some(rate) = ["rate", "writes per second", "workload"].iter().find_map(|name| value_of(name)) {
        if rate.starts_with('{') {
            return None;
        }
        let rate = if rate == "off" { "0".to_owned() } else { number_of(rate) };
        return Some(command_from_text(&format!("workload = {{ {client}, rate = {rate} }}"), number));
    }
    let reads = ["reads", "read_percent", "read percent", "read share"].iter().find_map(|name| value_of(name))?;
    Some(command_from_text(&format!("workload = {{ {client}, read_percent = {} }}", number_of(reads)), number))
}

/// Splits the arguments into words, and drops filler words.
fn words(rest: &str) -> Vec<&str> {
    let fill = ["and", "the", "to", "from", "of", "on", "at", "in", "link", "between", "server", "for", "disk"];
    let all = rest.split(SEPARATORS).filter(|word| !word.is_empty());
    all.filter(|word| !fill.iter().any(|fill| word.eq_ignore_ascii_case(fill))).collect()
}

fn server(word: &str) -> Option<ServerId> {
    let number = word.strip_prefix(['S', 's'])?.parse::<u16>().ok()?;
    (number > 0).then_some(ServerId(number))
}

fn one_server(rest: &[&str]) -> Option<ServerId> {
    if let [word] = rest { server(word) } else { None }
}

fn one_zone(rest: &[&str]) -> Option<ZoneId> {
    match rest {
        [word] | ["zone" | "Zone", word] => {
            let [letter] = word.as_bytes() else { return None };
            letter.is_ascii_alphabetic().then(|| ZoneId(letter.to_ascii_uppercase() - b'A'))
        }
        _ => None,
    }
}

fn coordinator(rest: &[&str]) -> Option<CoordinatorId> {
    match rest {
        [] => Some(CoordinatorId(1)),
        [number] => number.parse().ok().filter(|number| *number > 0).map(CoordinatorId),
        _ => None,
    }
}

/// The nodes of a list: `S1`, `C1`, `client 1`, `coordinator`, `coordinator 2`.
fn nodes(rest: &[&str]) -> Option<Vec<NodeId>> {
    let mut found = Vec::new();
    let mut rest = rest.iter().peekable();
    while let Some(word) = rest.next() {
        let lower = word.to_lowercase();
        let mut counted =
            |usual| rest.next_if(|word| word.parse::<u8>().is_ok()).map_or(usual, |word| word.parse().ok());
        found.push(match lower.as_str() {
            "coordinator" => NodeId::Coordinator(CoordinatorId(counted(Some(1))?)),
            "client" => NodeId::Client(ClientId(u16::from(counted(Some(1))?))),
            _ => match lower.strip_prefix('c').and_then(|number| number.parse().ok()) {
                Some(number) => NodeId::Client(ClientId(number)),
                None => NodeId::Server(server(word)?),
            },
        });
    }
    let is_zero = |node: &NodeId| matches!(node, NodeId::Client(ClientId(0)) | NodeId::Coordinator(CoordinatorId(0)));
    (!found.iter().any(is_zero)).then_some(found)
}

fn two_nodes(rest: &[&str]) -> Option<(NodeId, NodeId)> {
    if let [first, second] = *nodes(rest)?.as_slice() { Some((first, second)) } else { None }
}

fn add_server(rest: &[&str]) -> Option<Command> {
    let zone = if rest.is_empty() { None } else { Some(one_zone(rest)?) };
    Some(Command::AddServer { zone })
}

fn heal(rest: &[&str]) -> Option<Command> {
    if rest.is_empty() || matches!(rest, ["everything" | "links"]) {
        return Some(Command::HealAll);
    }
    two_nodes(rest).map(|(first, second)| Command::HealLink { first, second })
}

fn partition(rest: &[&str]) -> Option<Command> {
    let side = nodes(rest).filter(|side| !side.is_empty())?;
    Some(Command::Partition { side, direction: Direction::Both })
}

fn set_link(between: &[&str], quality: LinkQuality) -> Option<Command> {
    two_nodes(between).map(|(from, to)| Command::SetLink { from, to, both_ways: true, quality })
}

fn drop_messages(rest: &[&str]) -> Option<Command> {
    let (share, between) = rest.split_first()?;
    let (share, between) = if *between.first()? == "%" { (*share, &between[1..]) } else { (*share, between) };
    let percent: u16 = share.trim_end_matches('%').parse().ok().filter(|percent| *percent <= 100)?;
    set_link(between, LinkQuality { loss_per_mille: percent * 10, ..LinkQuality::default() })
}

/// A number such as `5x`, at one end of the words.
fn factor<'a>(rest: &'a [&'a str]) -> Option<(u16, &'a [&'a str])> {
    let number = |word: &str| word.trim_end_matches(['x', 'X', '×']).parse().ok().filter(|factor| *factor > 0);
    let last = rest.split_last().and_then(|(word, others)| Some((number(word)?, others)));
    last.or_else(|| rest.split_first().and_then(|(word, others)| Some((number(word)?, others))))
}

fn slow_link(rest: &[&str]) -> Option<Command> {
    let (slow_factor, between) = factor(rest).unwrap_or((5, rest));
    set_link(between, LinkQuality { slow_factor, ..LinkQuality::default() })
}

fn slow_disk(rest: &[&str]) -> Option<Command> {
    let (slow_factor, server) = factor(rest).unwrap_or((20, rest));
    let condition = DiskCondition { full: false, slow_factor };
    if condition.is_stalled() { None } else { disk(server, condition) }
}

fn disk(rest: &[&str], condition: DiskCondition) -> Option<Command> {
    Some(Command::SetDisk { server: one_server(rest)?, condition })
}

fn set_copies(rest: &[&str]) -> Option<Command> {
    let [file, copies, named @ ..] = rest else { return None };
    let copies = if *copies == "all" { CopyCount::EveryServer } else { CopyCount::Exactly(copies.parse().ok()?) };
    let server = if named.is_empty() { None } else { Some(one_server(named)?) };
    Some(Command::SetCopies { file: (*file).to_owned(), copies, server })
}

fn rot(rest: &[&str]) -> Option<Command> {
    let [one, other] = rest else { return None };
    let (server, file) = server(one).map(|server| (server, other)).or_else(|| Some((server(other)?, one)))?;
    Some(Command::Rot { server, file: (*file).to_owned(), bit: 0 })
}

fn take_over(rest: &[&str]) -> Option<Command> {
    let (file, named) = rest.split_first()?;
    Some(Command::TakeOver { file: (*file).to_owned(), server: one_server(named)? })
}

fn read(rest: &[&str]) -> Option<Command> {
    let (file, from) = match rest {
        [file] => (file, ReadFrom::Primary),
        [file, source] => match source.to_lowercase().as_str() {
            "primary" => (file, ReadFrom::Primary),
            "nearest" => (file, ReadFrom::Nearest),
            "any" | "anywhere" => (file, ReadFrom::Any),
            _ => (file, ReadFrom::Server(server(source)?)),
        },
        _ => return None,
    };
    Some(Command::Read { file: (*file).to_owned(), from })
}

/// `web`, or `web as client 2`.
fn call(rest: &[&str]) -> Option<Command> {
    let (service, rest) = rest.split_first()?;
    let service = (*service).to_owned();
    if rest.is_empty() {
        return Some(Command::Call { service });
    }
    let [NodeId::Client(client)] = *nodes(rest.strip_prefix(&["as"]).unwrap_or(rest))? else { return None };
    Some(Command::CallByClient { client, service })
}

fn write(rest: &str) -> Option<Command> {
    let (file, text) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
    if file.is_empty() || file.starts_with('=') {
        return None;
    }
    let text = text.trim();
    let text = text.strip_prefix('=').map_or(text, str::trim_start).trim_matches('"');
    let content = Content::new(text.as_bytes());
    Some(Command::Write { file: file.to_owned(), content, placement: Placement::EveryServer })
}

fn chaos(rest: &[&str]) -> Option<Command> {
    let span = match rest {
        [] | ["on"] => CHAOS_SPAN,
        ["off"] => return Some(Command::EndChaos),
        [seconds] | [seconds, "s" | "seconds"] => {
            let seconds: u64 = seconds.trim_end_matches('s').parse().ok()?;
            Span::from_millis(seconds.checked_mul(1_000)?)
        }
        _ => return None,
    };
    let each = |kind, per_minute: u32, lasts| RandomFault {
        kind,
        per_minute_hundredths: per_minute * 100,
        lasts: Span::from_millis(lasts),
    };
    let faults = vec![
        each(RandomFaultKind::Crash, 6, 1_000),
        each(RandomFaultKind::Cut, 6, 800),
        each(RandomFaultKind::SlowLink, 6, 1_000),
    ];
    Some(Command::BeginChaos { faults, span })
}

/// The closest line that parses.
fn nearest(line: &str, number: u64, workload_client: ClientId) -> Option<String> {
    let verbs = FORMS.iter().map(|(verb, ..)| *verb).chain(["write", "restore"]);
    let verbs = verbs.chain(backup::VERBS.map(|(verb, _)| verb)).map(Cow::Borrowed);
    setting::nearest(line, verbs.chain(setting::names()), |suggestion| {
        parse_informal(suggestion, number, workload_client).is_some_and(|read| read.is_ok())
            || from_the_beginning(suggestion).is_some()
    })
}

fn quoted(line: &str) -> String {
    let short: String = line.chars().take(60).collect();
    if short.len() < line.len() { format!("“{short}…”") } else { format!("“{short}”") }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_line(line: &str) -> Result<Command, String> {
        command_from_line(line, 1, ClientId(2))
    }

    #[test]
    fn typed_commands_match_their_scenario_form() {
        for (typed, written) in [
            ("kill S1", "kill = \"S1\""),
            ("Kill s1", "kill = \"S1\""),
            ("crash S2", "crash = \"S2\""),
            ("crash coordinator", "crash_coordinator = \"coordinator\""),
            ("crash the coordinator 2", "crash_coordinator = \"coordinator 2\""),
            ("restart coordinator", "restart_coordinator = \"coordinator\""),
            ("promote S2", "promote = \"S2\""),
            ("remove server S3", "remove_server = \"S3\""),
            ("add server", "add_server = {}"),
            ("add server in zone B", "add_server = { zone = \"B\" }"),
            ("cut S1 S2", "cut = [\"S1\", \"S2\"]"),
            ("cut S1 and the coordinator", "cut = [\"S1\", \"coordinator\"]"),
            ("cut one way S1 C1", "cut_one_way = { from = \"S1\", to = \"client 1\" }"),
            ("heal S1 S2", "heal = [\"S1\", \"S2\"]"),
            ("heal all", "heal_all = true"),
            ("heal", "heal_all = true"),
            ("partition S1, S2 and client 1", "partition = { side = [\"S1\", \"S2\", \"client 1\"] }"),
            ("drop 20% S1 S2", "link = { from = \"S1\", to = \"S2\", loss_percent = 20 }"),
            ("drop 20 % from S1 to S2", "link = { from = \"S1\", to = \"S2\", loss_percent = 20 }"),
            ("slow S1 S2 3x", "link = { from = \"S1\", to = \"S2\", slow_factor = 3 }"),
            ("slow disk S1 20x", "disk = { server = \"S1\", slow_factor = 20 }"),
            ("fill disk of S1", "disk = { server = \"S1\", full = true }"),
            ("rot notes.txt on S1", "rot = { server = \"S1\", file = \"notes.txt\" }"),
            ("power cut in A", "zone_outage = \"A\""),
            ("write notes.txt Hello there", "write = { file = \"notes.txt\", text = \"Hello there\" }"),
            ("write a.txt = hello", "write = { file = \"a.txt\", text = \"hello\" }"),
            ("read notes.txt", "read = { file = \"notes.txt\" }"),
            ("read notes.txt from S2", "read = { file = \"notes.txt\", from = \"S2\" }"),
            ("read notes.txt at the nearest", "read = { file = \"notes.txt\", from = \"nearest\" }"),
            ("call web", "call = \"web\""),
            ("call web as client 2", "call = { service = \"web\", client = \"C2\" }"),
            ("call web from C2", "call = { service = \"web\", client = \"client 2\" }"),
            ("delete notes.txt", "delete = \"notes.txt\""),
            ("acks = 1", "policy = { acks = 1 }"),
            ("acks=all", "policy = { acks = \"all\" }"),
            ("set acks 1", "policy = { acks = 1 }"),
            ("set acks to none", "policy = { acks = \"none\" }"),
            ("fencing = off", "policy = { fencing = false }"),
            ("checksums on", "policy = { checksums = true }"),
            ("ack when memory", "policy = { ack_when = \"in memory\" }"),
            ("window 8", "policy = { window = 8 }"),
            ("failover = by hand", "policy = { failover = \"manual\" }"),
            ("scrub every 200 ms", "policy = { scrub_every = \"200 ms\" }"),
            ("scrub off", "policy = { scrub_every = \"never\" }"),
            ("suspect after 300 ms", "policy = { detector = { time_out = \"300 ms\" } }"),
            ("when short = { go_async = \"1 s\" }", "policy = { when_short = { go_async = \"1 s\" } }"),
            ("min in sync 2", "policy = { min_in_sync = 2 }"),
            ("in_flight = 2", "policy = { in_flight = 2 }"),
            ("rate = 20", "workload = { client = \"client 2\", rate = 20 }"),
            ("rate 20/s", "workload = { client = \"client 2\", rate = 20 }"),
            ("reads 80 %", "workload = { client = \"client 2\", read_percent = 80 }"),
            ("kill = \"S1\"", "kill = \"S1\""),
            ("kill = S1", "kill = \"S1\""),
        ] {
            let written = command_from_text(written, 1);
            assert!(written.is_ok(), "{written:?}");
            assert_eq!(read_line(typed), written, "{typed}");
        }
        assert!(
            matches!(read_line("chaos 30 s"), Ok(Command::BeginChaos { span, .. }) if span == Span::from_millis(30_000))
        );
        assert_eq!(read_line("stop chaos"), Ok(Command::EndChaos));
    }

    #[test]
    fn an_invalid_line_gets_a_suggestion() {
        for (typed, message) in [
            ("kil S1", "Did you mean kill S1?"),
            ("promot S2", "Did you mean promote S2?"),
            ("fencin = off", "Did you mean fencing = off?"),
            ("cutt S1 S2", "Did you mean cut S1 S2?"),
            ("kill", "invalid arguments for kill; try kill S1"),
            ("kill server one", "invalid arguments for kill; try kill S1"),
            ("hello", "is not a command; try kill S1"),
            ("", "expected a command, such as kill S1"),
            ("acks = some", "policy.acks"),
            ("kill = \"unknown field\"", "expected a server"),
            ("write = { fiel = \"a\" }", "unknown field `fiel`"),
            ("hartbeat = 20 ms", "Did you mean heartbeat = 20 ms?"),
            ("lease = 150 ms", "policy.read_lease can't change during a run"),
            ("explode = \"S1\"", "is not a command; try kill S1"),
            ("scenario = scrub", "is not a command; try kill S1"),
        ] {
            let sentence = read_line(typed).expect_err(typed);
            assert!(sentence.contains(message) && !sentence.contains('\n'), "{typed}: {sentence}");
        }
    }

    #[test]
    fn malformed_lines_do_not_panic() {
        for line in [
            "kill S0",
            "slow",
            "drop %",
            "drop 900% S1 S2",
            "cut S1",
            "set",
            "set acks",
            "acks =",
            "é",
            "kill é",
            "chaos 99999999999999999999",
            "power cut",
            "write",
            "add server in zone",
            "crash coordinator x",
            "partition",
            "=",
            "rate = {",
        ] {
            drop(read_line(line));
        }
    }

    #[test]
    fn a_slow_factor_has_the_limit_of_a_scenario() {
        for start in ["slow S1 S2", "slow disk S1"] {
            assert!(read_line(&format!("{start} 1000x")).is_ok(), "{start}");
            let sentence = read_line(&format!("{start} 1001x")).expect_err(start);
            assert!(sentence.ends_with("a factor of 1 to 1000, not 1001"), "{sentence}");
        }
    }

    #[test]
    fn nodes_are_numbered_from_one() {
        for line in ["kill S0", "partition S1 C0", "cut S1 client 0", "cut S1 coordinator 0"] {
            assert!(read_line(line).is_err(), "{line}");
        }
    }
}
