//! Labels and styles for the contents of a view, in one place so that the stage, ledger and inspector agree.

use std::ops::Deref;
use std::rc::Rc;

use replicarium_engine::check::CopyHealth;
use replicarium_engine::check::Statement;
use replicarium_engine::event::refusal_sentence;
use replicarium_engine::notation::shown;
use replicarium_engine::replication::{Description, Property};
use replicarium_engine::sim::{FileId, LinkQuality, NodeId, ServerId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    CopyView, Duty, MAIN_GROUP, OperationKind, OperationView, OutcomeView, Role, ServerStatus, ServerView, View,
};
use replicarium_scenario::{Health, Override, Scenario, StatusLabel, VerdictLabel};
use replicarium_stage::scene::{duty_word, is_service};
pub(crate) use replicarium_stage::words::size;

pub(crate) use replicarium_stage::hue::{HUES, hue_index};
pub(crate) use replicarium_stage::words::node_slug;

/// A property that is compared by pointer, so that an unchanged value costs nothing per frame.
pub(crate) struct Shared<T>(Rc<T>);

impl<T> Shared<T> {
    pub(crate) fn new(value: T) -> Self {
        Self(Rc::new(value))
    }
}

impl<T: Clone> Shared<T> {
    /// Whoever else has the value keeps the old one.
    pub(crate) fn make_mut(&mut self) -> &mut T {
        Rc::make_mut(&mut self.0)
    }
}

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(Rc::clone(&self.0))
    }
}

impl<T> PartialEq for Shared<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

/// Formats a time for the visible clock, which starts at 0 after setup. Earlier times are negative.
pub(crate) fn clock(at: Time, start: Time) -> String {
    if at < start { format!("−{}", Time::ZERO + start.since(at)) } else { (Time::ZERO + at.since(start)).to_string() }
}

/// Formats a tick label without trailing zeros: `0.5 s`, `20 s`.
pub(crate) fn tick(passed: Span) -> String {
    let milliseconds = passed.as_micros() / 1_000;
    let fraction = format!("{:03}", milliseconds % 1_000);
    match fraction.trim_end_matches('0') {
        "" => format!("{} s", milliseconds / 1_000),
        digits => format!("{}.{digits} s", milliseconds / 1_000),
    }
}

/// An inline style that sets the hue of a file.
pub(crate) fn hue_style(file: FileId) -> String {
    format!("--hue:var({})", HUES[hue_index(file)])
}

pub(crate) fn status(status: ServerStatus) -> &'static str {
    StatusLabel::from(&status).as_str()
}

pub(crate) fn role(role: Role) -> &'static str {
    match role {
        Role::Primary => "primary",
        Role::Replica => "replica",
        Role::Joining => "joining",
        Role::Down => "down",
    }
}

/// A running server's title: its position if it is in a chain, and its role otherwise.
pub(crate) fn title(server: &ServerView, shown: Role) -> &'static str {
    server.station.map_or_else(|| role(shown), |station| station.title)
}

/// What a running server is called in its protocol's words. Without a leader or whole copies, it has no role.
pub(crate) fn role_name(server: &ServerView, shown: Role, protocol: Description) -> &'static str {
    match (server.station, protocol.roles(), shown) {
        (None, Some(roles), Role::Primary) => roles.leader,
        (None, Some(roles), Role::Replica) => roles.follower,
        (None, None, Role::Replica) if protocol.splits_files() => status(server.status),
        (None, None, Role::Replica) if protocol.has(Property::AnswersLocally) => "site",
        _ => title(server, shown),
    }
}

/// Rewrites a text about primaries, replicas, epochs or copies in a protocol's terms. It must not contain a file name.
pub(crate) fn reword(text: &str, protocol: Description) -> String {
    match protocol.roles() {
        Some(roles) => roles.reword(text),
        None if protocol.splits_files() => {
            text.replace("copies", "shards").replace("Copies", "Shards").replace("copy", "shard")
        }
        None => text.to_owned(),
    }
}

/// Whether files are stored in separate replication groups, so that no server is the primary for all of them.
pub(crate) fn is_sharded(view: &View) -> bool {
    let in_groups = |server: &ServerView, copy: &CopyView| {
        copy.group != MAIN_GROUP && server.groups.iter().any(|role| role.group == copy.group)
    };
    view.servers.iter().any(|server| server.copies.iter().any(|copy| in_groups(server, copy)))
}

/// The role to display. In a sharded cluster, a server is a primary if it leads any file's group.
pub(crate) fn shown_role(server: &ServerView, sharded: bool) -> Role {
    match server.role {
        Role::Down => Role::Down,
        _ if sharded && server.copies.iter().any(|copy| copy.is_primary) => Role::Primary,
        Role::Primary if sharded => Role::Replica,
        other => other,
    }
}

/// The newer primary, if this server still believes that it is the primary of all files.
pub(crate) fn successor(server: &ServerView, view: &View) -> Option<ServerId> {
    if is_sharded(view) { None } else { replicarium_stage::scene::successor(server, view) }
}

/// The faults of a degraded link, worst first.
pub(crate) fn link_faults(quality: LinkQuality) -> Vec<String> {
    let shares = [
        (quality.loss_per_mille, "lost"),
        (quality.duplicate_per_mille, "duplicated"),
        (quality.reorder_per_mille, "reordered"),
    ];
    let describe = |(share, what): (u16, &str)| format!("{} {what}", percent(u32::from(share), 10));
    let slow = (quality.slow_factor > 1).then(|| format!("{}× slower", quality.slow_factor));
    shares.into_iter().filter(|(share, _)| *share > 0).map(describe).chain(slow).collect()
}

/// Formats `share` as a percentage, where `one` is the value of 1 %: `2 %`, `0.5 %`.
fn percent(share: u32, one: u32) -> String {
    let whole = share / one;
    let tenth = share % one * 10 / one;
    if tenth == 0 { format!("{whole} %") } else { format!("{whole}.{tenth} %") }
}

/// The text beside a server's name: its role if it is up, and its failure otherwise.
pub(crate) fn state(server: &ServerView, view: &View) -> &'static str {
    match server.status {
        ServerStatus::Up if is_service(view) => {
            let instances = view.services.iter().flat_map(|service| &service.instances);
            let duties = instances.filter(|instance| instance.server == server.id).map(|instance| instance.duty);
            duties.min_by_key(|duty| *duty != Duty::Serves).map_or_else(|| status(server.status), duty_word)
        }
        ServerStatus::Up => role_name(server, shown_role(server, is_sharded(view)), view.policy.description()),
        ServerStatus::Paused => "paused, not responding",
        ServerStatus::Crashed => "crashed, disk kept",
        ServerStatus::Killed => "killed, disk lost",
    }
}

/// A node's name within a sentence. One of several coordinator nodes has the name that the stage gives it.
pub(crate) fn node_name(node: NodeId, view: &View) -> String {
    match node {
        NodeId::Coordinator(id) if view.coordinator.nodes.len() > 1 => format!("Coord. {}", id.0),
        other => other.to_string(),
    }
}

/// How a copy compares with the acknowledged version. Style sheets and tests use the same word.
pub(crate) fn health(copy: CopyHealth) -> &'static str {
    Health::from(&copy).as_str()
}

/// The badge beside a copy. Empty if its state needs none.
pub(crate) fn copy_badge(copy: &CopyView) -> &'static str {
    match (copy.on_disk, copy.health) {
        (false, _) => "arriving",
        (true, CopyHealth::Fresh) if copy.is_dirty => "dirty",
        (true, CopyHealth::Stale) => "stale",
        (true, CopyHealth::Corrupt) => "corrupt",
        (true, CopyHealth::Missing) => "missing",
        (true, CopyHealth::Diverged) => "diverged",
        (true, CopyHealth::Fresh) => "",
    }
}

pub(crate) fn verdict(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::LostAcknowledged | Verdict::LostUnacknowledged => "lost",
        other => VerdictLabel::from(&other).as_str(),
    }
}

/// The name of a verdict for tests.
pub(crate) fn verdict_slug(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Safe => "safe",
        Verdict::AtRisk => "at-risk",
        Verdict::Unavailable => "unavailable",
        Verdict::LostAcknowledged => "lost-acknowledged",
        Verdict::LostUnacknowledged => "lost-unacknowledged",
        Verdict::Pending => "pending",
        Verdict::Deleted => "deleted",
    }
}

/// The CSS class of a verdict.
pub(crate) fn verdict_tone(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Safe => "safe",
        Verdict::AtRisk | Verdict::Unavailable => "risk",
        Verdict::LostAcknowledged | Verdict::LostUnacknowledged => "lost",
        Verdict::Pending | Verdict::Deleted => "quiet",
    }
}

pub(crate) fn operation_verb(kind: OperationKind) -> &'static str {
    match kind {
        OperationKind::Write => "Write",
        OperationKind::Read => "Read",
        OperationKind::Delete => "Delete",
        OperationKind::Call => "Call",
    }
}

pub(crate) fn outcome_slug(outcome: &OutcomeView) -> &'static str {
    match outcome {
        OutcomeView::Pending => "pending",
        OutcomeView::Ok { .. } => "ok",
        OutcomeView::Refused(_) => "refused",
        OutcomeView::Unknown => "unknown",
    }
}

/// The outcome of an operation as a short phrase, with the reason if it failed.
pub(crate) fn outcome(operation: &OperationView, failure: Option<&Statement>, protocol: Description) -> String {
    let why = failure.map(Statement::in_the_past);
    match (&operation.outcome, operation.kind) {
        (OutcomeView::Pending, _) => "waiting for a response".to_owned(),
        (OutcomeView::Ok { version: Some(version), content }, OperationKind::Read) => {
            let size = content.as_ref().map_or_else(String::new, |content| format!(", {}", size(content.size_bytes())));
            format!("ok, returned {version}{size}")
        }
        (OutcomeView::Ok { .. }, OperationKind::Read) => "ok, file not found".to_owned(),
        (OutcomeView::Ok { version: Some(version), .. }, _) => format!("ok, {version} acknowledged"),
        (OutcomeView::Ok { .. }, _) => "ok".to_owned(),
        (OutcomeView::Refused(reason), _) => {
            format!("refused: {}", why.unwrap_or_else(|| uncapitalised(&reword(&refusal_sentence(*reason), protocol))))
        }
        (OutcomeView::Unknown, _) => {
            let why = why.map_or_default(|why| format!(": {why}"));
            format!("timed out, so it may or may not have taken effect{why}")
        }
    }
}

/// Lowercases the first letter, for use after a colon.
pub(crate) fn uncapitalised(sentence: &str) -> String {
    let mut letters = sentence.chars();
    let first: String = letters.next().map_or_default(|letter| letter.to_lowercase().collect());
    format!("{first}{}", letters.as_str())
}

/// Capitalises one of the engine's messages and adds a full stop if it needs one.
pub(crate) fn sentence(message: &str) -> String {
    let end = if message.ends_with(['.', '!', '?']) { "" } else { "." };
    capitalised(message) + end
}

pub(crate) fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// Shortens a name to `limit` characters. It drops the middle, so that the extension stays visible.
pub(crate) fn fit(name: &str, limit: usize) -> String {
    let letters: Vec<char> = name.chars().collect();
    if letters.len() <= limit {
        return name.to_owned();
    }
    let tail = (limit / 3).max(1);
    let head = limit.saturating_sub(tail + 1).max(1);
    let start: String = letters[..head].iter().collect();
    let end: String = letters[letters.len() - tail..].iter().collect();
    format!("{start}…{end}")
}

/// Formats an override, as in `acks = 1` or `copies of notes.txt = every server`. List entries are named as on the
/// stage.
pub(crate) fn setting(scenario: &Scenario, set: &Override) -> String {
    if set.key.starts_with("backups") && set.value.starts_with(['[', '{']) {
        return "other backups".to_owned();
    }
    format!("{} = {}", setting_name(scenario, &set.key), setting_value(&set.value))
}

/// A value of a scenario without its quotes, and with a time in microseconds rounded to a readable unit.
pub(crate) fn setting_value(value: &str) -> String {
    let value = value.trim().trim_matches('"');
    let micros = value.strip_suffix(" us").and_then(|number| number.parse::<u64>().ok()).filter(|us| *us >= 1_000);
    micros.map_or_else(|| value.to_owned(), |micros| shown(Span::from_millis((micros + 500) / 1_000)))
}

/// The name of a setting of one file, client, server or service, as in `copies of notes.txt`.
pub(crate) fn entry_setting_name(scenario: &Scenario, key: &str) -> Option<String> {
    let (list, rest) = key.split_once('[')?;
    let (number, field) = rest.split_once("].")?;
    let index = number.parse::<usize>().ok()?.checked_sub(1)?;
    let name = match list {
        "files" => scenario.files.get(index)?.0.clone(),
        "clients" => format!("C{number}"),
        "servers" => format!("S{number}"),
        "services" => scenario.declared_services().into_iter().nth(index)?,
        _ => return None,
    };
    Some(format!("{} of {name}", field.replace(['.', '_'], " ")))
}

/// The short name of a setting, as in `acks` or `copies of notes.txt`.
pub(crate) fn setting_name(scenario: &Scenario, key: &str) -> String {
    let entry = entry_setting_name(scenario, key).or_else(|| (key == "protocol.name").then(|| "protocol".to_owned()));
    entry.unwrap_or_else(|| {
        key.trim_start_matches("policy.").trim_start_matches("protocol.").trim_start_matches("system.").to_owned()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_operation_is_shown_with_the_reason_that_its_protocol_gives() {
        let scenario = replicarium_scenario::Scenario::by_slug("erasure-one-too-many").expect("a built-in scenario");
        let mut session = replicarium_session::Session::new(scenario, scenario.seed);
        session.advance(session.start() + scenario.until + Span::from_millis(1_000));
        let view = session.view();
        let read = view.operations.iter().find(|one| outcome_slug(&one.outcome) == "refused").expect("a refused read");
        let text = outcome(read, session.failure(read.id), session.description());
        assert!(text.starts_with("refused: S1 needed 4 intact shards and got only 3"), "{text}");
    }

    #[test]
    fn sizes_are_formatted_with_units() {
        assert_eq!(size(0), "0 bytes");
        assert_eq!(size(1), "1 byte");
        assert_eq!(size(3_456), "3.4 kB");
        assert_eq!(size(4_194_304), "4.1 MB");
    }

    #[test]
    fn link_faults_are_described() {
        let quality = LinkQuality { loss_per_mille: 105, slow_factor: 5, ..LinkQuality::default() };
        assert_eq!(link_faults(quality), ["10.5 % lost", "5× slower"]);
        assert_eq!(link_faults(LinkQuality::default()), Vec::<String>::new());
    }

    #[test]
    fn settings_name_their_file_or_client() {
        let scenario = Scenario::by_slug("at-work").expect("it is built in");
        let describe = |line: &str| setting(scenario, &Override::from_line(line).expect("a setting"));
        assert_eq!(describe("protocol.acks=1"), "acks = 1");
        assert_eq!(describe("files[1].copies=\"every server\""), "copies of notes.txt = every server");
        assert_eq!(describe("clients[1].workload.rate = 20"), "workload rate of C1 = 20");
        assert_eq!(describe("protocol.name=raft"), "protocol = raft");
        assert_eq!(describe("policy.read_lease=\"608982 us\""), "read_lease = 609 ms");
    }

    #[test]
    fn a_long_name_keeps_its_start_and_end() {
        assert_eq!(fit("notes.txt", 10), "notes.txt");
        assert_eq!(fit("a-very-long-photo-name.png", 10), "a-very…png");
    }

    fn view_of(slug: &str) -> View {
        replicarium_session::Session::new(Scenario::by_slug(slug).expect("a built-in scenario"), 61).view()
    }

    #[test]
    fn a_server_of_a_service_has_a_duty_and_no_role() {
        let view = view_of("active-active");
        assert!(view.servers.iter().all(|server| state(server, &view) == "active"));
    }

    #[test]
    fn a_coordinator_node_is_numbered_only_if_there_are_several() {
        let first = NodeId::Coordinator(replicarium_engine::sim::CoordinatorId(1));
        assert_eq!(node_name(first, &view_of("three-copies")), "the coordinator");
        assert_eq!(node_name(first, &view_of("three-coordinators")), "Coord. 1");
    }
}
