//! Formats commands in the syntax of `[[at]]` entries.

mod service;

use core::fmt::Write as _;

use replicarium_engine::notation::exact;
use replicarium_engine::replication::{Edit, Policy, PolicyChange};
use replicarium_engine::sim::{ClientId, Content, DiskCondition, LinkQuality, NodeId, ServerId, Span, ZoneId};
use replicarium_engine::world::{Command, CopyCount, FileRequest, FirstCopies, Placement, ReadFrom};

use crate::syntax::keywords::DirectionWord;

/// Formats a command as an `[[at]]` entry without a time, such as `kill = "S1"`. [`crate::command_from_text`] parses
/// the line back to the same command.
///
/// `None` for what the format can't express: random faults, the end of the plan, and contents that are not UTF-8.
#[must_use]
pub fn command_text(command: &Command) -> Option<String> {
    format_command(command, None)
}

/// Like [`command_text`], but gives only the size of contents that are binary or longer than the limit.
#[must_use]
pub fn abridged_command_text(command: &Command, text_limit_bytes: u64) -> Option<String> {
    format_command(command, Some(text_limit_bytes))
}

fn content_text(content: &Content, text_limit_bytes: Option<u64>) -> Option<String> {
    let size = content.size_bytes();
    let text = core::str::from_utf8(content.bytes());
    if text_limit_bytes.is_some_and(|limit| size > limit || text.is_err()) {
        return Some(format!("size = {size}"));
    }
    Some(format!("text = {}", toml_string(text.ok()?)))
}

fn format_command(command: &Command, text_limit_bytes: Option<u64>) -> Option<String> {
    let text = match command {
        Command::AddServer { zone: None } => "add_server = {}".to_owned(),
        Command::AddServer { zone: Some(zone) } => format!("add_server = {{ zone = {} }}", zone_text(*zone)),
        Command::AddServerToTier { tier, zone } => tier_server_text(tier, *zone),
        Command::RemoveServer { server } => on_server("remove_server", *server),
        Command::Write { file, content, placement } => {
            let content = content_text(content, text_limit_bytes)?;
            let copies = placement_text(*placement);
            format!("write = {{ file = {}, {content}{copies} }}", toml_string(file))
        }
        Command::Read { file, from } => read_text(file, *from),
        Command::Delete { file } => format!("delete = {}", toml_string(file)),
        Command::ByClient { client, via, request } => {
            let plain = request_text(request, command, text_limit_bytes)?;
            let via = via.map_or_default(|server| format!(", via = \"{server}\""));
            format!("{}, client = {}{via} }}", plain.strip_suffix(" }")?, node(NodeId::Client(*client)))
        }
        Command::WithOptions { client, via, request, options } => {
            let by_client = Command::ByClient { client: *client, via: *via, request: request.clone() };
            let plain = format_command(&by_client, text_limit_bytes)?;
            if options.is_empty() { plain } else { format!("{}, {options} }}", plain.strip_suffix(" }")?) }
        }
        Command::Crash { server } => on_server("crash", *server),
        Command::CrashProcess { server } => on_server("crash_process", *server),
        Command::Kill { server } => on_server("kill", *server),
        Command::Restart { server } => on_server("restart", *server),
        Command::CutLink { first, second } => format!("cut = [{}, {}]", node(*first), node(*second)),
        Command::HealLink { first, second } => format!("heal = [{}, {}]", node(*first), node(*second)),
        Command::Pause { server } => on_server("pause", *server),
        Command::Resume { server } => on_server("resume", *server),
        Command::Wipe { server } => on_server("wipe", *server),
        Command::SetCopies { file, copies, server } => set_copies_text(file, *copies, *server),
        Command::Rot { server, file, bit } => {
            format!("rot = {{ server = \"{server}\", file = {}, bit = {bit} }}", toml_string(file))
        }
        Command::SetDisk { server, condition } if condition.is_stalled() => {
            format!("disk = {{ server = \"{server}\", full = {}, stalled = true }}", condition.full)
        }
        Command::SetDisk { server, condition: DiskCondition { full, slow_factor: slow } } => {
            format!("disk = {{ server = \"{server}\", full = {full}, slow_factor = {slow} }}")
        }
        Command::SetLink { from, to, both_ways, quality } => {
            let ends = format!("from = {}, to = {}, both_ways = {both_ways}", node(*from), node(*to));
            format!("link = {{ {ends}{} }}", quality_text(*quality))
        }
        Command::CutOneWay { from, to } => {
            format!("cut_one_way = {{ from = {}, to = {} }}", node(*from), node(*to))
        }
        Command::Partition { side, direction } => {
            let side: Vec<String> = side.iter().copied().map(node).collect();
            let direction = DirectionWord::word_of(*direction);
            format!("partition = {{ side = [{}], direction = \"{direction}\" }}", side.join(", "))
        }
        Command::HealAll => "heal_all = true".to_owned(),
        Command::ZoneOutage { zone } => format!("zone_outage = {}", zone_text(*zone)),
        Command::ZoneReturn { zone } => format!("zone_return = {}", zone_text(*zone)),
        Command::SkewClock { server, offset_us, drift_ppm } => {
            format!("clock = {{ server = \"{server}\", offset = \"{offset_us} us\", drift_ppm = {drift_ppm} }}")
        }
        Command::CrashCoordinator { node: coordinator } => {
            format!("crash_coordinator = {}", node(NodeId::Coordinator(*coordinator)))
        }
        Command::RestartCoordinator { node: coordinator } => {
            format!("restart_coordinator = {}", node(NodeId::Coordinator(*coordinator)))
        }
        Command::PlaceCoordinator { servers } => {
            let servers: Vec<String> = servers.iter().map(|server| node((*server).into())).collect();
            format!("place_coordinator = [{}]", servers.join(", "))
        }
        Command::Call { .. }
        | Command::CallByClient { .. }
        | Command::AddService { .. }
        | Command::RemoveService { .. }
        | Command::SetInstances { .. }
        | Command::SetService { .. }
        | Command::SetTraffic { .. } => service::text(command)?,
        Command::ForceTimeout { server } => on_server("force_timeout", *server),
        Command::ForceConfiguration { server } => on_server("force_configuration", *server),
        Command::DropMessage { from, to, message } => {
            let id = message.map_or_else(String::new, |message| format!(", id = {}", message.0));
            format!("drop_message = {{ from = {}, to = {}{id} }}", node(*from), node(*to))
        }
        Command::Promote { server } => on_server("promote", *server),
        Command::TakeOver { file, server } => {
            format!("take_over = {{ file = {}, {} }}", toml_string(file), on_server("server", *server))
        }
        Command::SetPolicy { changes } => {
            let changes: Vec<String> = changes.iter().map(rule_text).collect();
            format!("policy = {{ {} }}", changes.join(", "))
        }
        Command::SetWorkload { client, rate_per_second_hundredths, read_percent } => {
            workload_text(*client, *rate_per_second_hundredths, *read_percent)
        }
        Command::Restore { backup, to } => restore_text(None, backup.as_deref(), *to),
        Command::RestoreFile { file, backup, to } => restore_text(Some(file), backup.as_deref(), *to),
        Command::Backup { backup, action } => format!("{} = {}", action.keyword(), toml_string(backup)),
        Command::BeginChaos { .. } | Command::EndChaos | Command::EndPlan => return None,
    };
    Some(text)
}

fn tier_server_text(tier: &str, zone: Option<ZoneId>) -> String {
    let zone = zone.map_or_default(|zone| format!(", zone = {}", zone_text(zone)));
    format!("add_server = {{ tier = {}{zone} }}", toml_string(tier))
}

fn read_text(file: &str, from: ReadFrom) -> String {
    let from = match from {
        ReadFrom::Primary => String::new(),
        ReadFrom::Server(server) => format!(", from = \"{server}\""),
        ReadFrom::Nearest => ", from = \"nearest\"".to_owned(),
        ReadFrom::Any => ", from = \"any\"".to_owned(),
    };
    format!("read = {{ file = {}{from} }}", toml_string(file))
}

fn request_text(request: &FileRequest, command: &Command, text_limit_bytes: Option<u64>) -> Option<String> {
    Some(match request {
        FileRequest::Delete { file } => format!("delete = {{ file = {} }}", toml_string(file)),
        FileRequest::Merge { file, add } => {
            format!("merge = {{ file = {}, add = {} }}", toml_string(file), toml_string(add))
        }
        FileRequest::Edit { file, edit } => {
            format!("edit = {{ file = {}, {} }}", toml_string(file), edit_text(edit)?)
        }
        FileRequest::Write { .. } | FileRequest::Read { .. } => format_command(&command.plain(), text_limit_bytes)?,
    })
}

fn edit_text(edit: &Edit) -> Option<String> {
    Some(match edit {
        Edit::Increment(by) => format!("increment = {by}"),
        Edit::Add(item) => format!("add = {}", toml_string(item)),
        Edit::Remove(item) => format!("remove = {}", toml_string(item)),
        Edit::Insert { at: u32::MAX, text } => format!("insert = {}", toml_string(text)),
        Edit::Insert { at, text } => format!("insert = {}, at = {at}", toml_string(text)),
        Edit::Erase { at, count } => format!("erase = {count}, at = {at}"),
        _ => return None,
    })
}

fn restore_text(file: Option<&str>, backup: Option<&str>, to: Option<Span>) -> String {
    if file.is_none() && to.is_none() {
        return format!("restore = {}", backup.map_or_else(|| "{}".to_owned(), toml_string));
    }
    let field = |name: &str, value: Option<&str>| Some(format!("{name} = {}", toml_string(value?)));
    let fields = [field("file", file), field("backup", backup), field("to", to.map(exact).as_deref())];
    format!("restore = {{ {} }}", fields.into_iter().flatten().collect::<Vec<_>>().join(", "))
}

fn on_server(command: &str, server: ServerId) -> String {
    format!("{command} = \"{server}\"")
}

/// Quotes and escapes a string for TOML.
#[must_use]
pub fn toml_string(text: &str) -> String {
    let mut quoted = String::from("\"");
    for letter in text.chars() {
        match letter {
            '"' => quoted.push_str("\\\""),
            '\\' => quoted.push_str("\\\\"),
            '\n' => quoted.push_str("\\n"),
            '\t' => quoted.push_str("\\t"),
            '\r' => quoted.push_str("\\r"),
            control if control.is_control() => {
                // Writing to a `String` can't fail.
                let _ = write!(quoted, "\\u{:04x}", u32::from(control));
            }
            other => quoted.push(other),
        }
    }
    quoted.push('"');
    quoted
}

pub(crate) fn zone_text(zone: ZoneId) -> String {
    format!("\"{}\"", char::from(b'A' + zone.0 % 26))
}

fn node(node: NodeId) -> String {
    match node {
        NodeId::Server(server) => format!("\"{server}\""),
        NodeId::Coordinator(coordinator) => format!("\"coordinator {}\"", coordinator.0),
        NodeId::Client(client) => format!("\"client {}\"", client.0),
    }
}

fn quality_text(quality: LinkQuality) -> String {
    let LinkQuality { loss_per_mille, duplicate_per_mille, reorder_per_mille, slow_factor } = quality;
    let mut text = String::new();
    for (name, per_mille) in [
        ("loss_percent", loss_per_mille),
        ("duplicate_percent", duplicate_per_mille),
        ("reorder_percent", reorder_per_mille),
    ] {
        if per_mille > 0 {
            let _ = write!(text, ", {name} = {}.{}", per_mille / 10, per_mille % 10);
        }
    }
    if slow_factor > 1 {
        let _ = write!(text, ", slow_factor = {slow_factor}");
    }
    text
}

/// A rule and its new value, as in `acks = 1`.
fn rule_text(change: &PolicyChange) -> String {
    let mut policy = Policy::default();
    change.apply(&mut policy);
    let value = policy.value(change.name()).map_or_else(String::new, |value| value.to_string());
    format!("{} = {value}", change.name())
}

fn workload_text(client: ClientId, rate_hundredths: Option<u32>, read_percent: Option<u8>) -> String {
    let rate = rate_hundredths.map_or(String::new(), |rate| format!(", rate = {}.{:02}", rate / 100, rate % 100));
    let reads = read_percent.map_or(String::new(), |percent| format!(", read_percent = {percent}"));
    format!("workload = {{ client = {}{rate}{reads} }}", node(NodeId::Client(client)))
}

/// The keys of a write that give its placement, each after a comma.
fn placement_text(placement: Placement) -> String {
    match placement {
        Placement::EveryServer => String::new(),
        Placement::OneServer(server) => format!(", copies = \"one server {server}\""),
        Placement::Ring { factor } => format!(", copies = {factor}"),
        Placement::Adjustable(FirstCopies::Including(server, count)) => {
            format!(", copies = \"{count} including {server}\"")
        }
        Placement::Adjustable(_) => format!("{}, adjustable = true", placement_text(placement.fixed())),
    }
}

fn set_copies_text(file: &str, copies: CopyCount, server: Option<ServerId>) -> String {
    let copies = match copies {
        CopyCount::EveryServer => toml_string("every server"),
        CopyCount::Exactly(count) => count.to_string(),
    };
    let server = server.map_or_default(|server| format!(", server = \"{server}\""));
    format!("set_copies = {{ file = {}, copies = {copies}{server} }}", toml_string(file))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command_from_text;

    #[test]
    fn commands_round_trip() {
        for text in [
            "add_server = {}",
            "add_server = { zone = \"B\" }",
            "remove_server = \"S2\"",
            "write = { file = \"a \\\"b\\\".txt\", text = \"one\\ntwo \\\\ \\u0001\" }",
            "write = { file = \"a.txt\", text = \"\", copies = 2 }",
            "write = { file = \"a.txt\", size = \"3 kB\", copies = \"one server S2\" }",
            "read = { file = \"a.txt\" }",
            "read = { file = \"a.txt\", from = \"S3\" }",
            "read = { file = \"a.txt\", from = \"nearest\" }",
            "read = { file = \"a.txt\", from = \"any\" }",
            "delete = \"a.txt\"",
            "delete = { file = \"a.txt\", acks = \"none\", ack_when = \"in memory\" }",
            "read = { file = \"a.txt\", read_quorum = \"majority\" }",
            "call = \"web\"",
            "crash = \"S1\"",
            "kill = \"S1\"",
            "restart = \"S1\"",
            "pause = \"S1\"",
            "resume = \"S1\"",
            "wipe = \"S1\"",
            "promote = \"S1\"",
            "rot = { server = \"S1\", file = \"a.txt\", bit = 9 }",
            "disk = { server = \"S1\", full = true }",
            "disk = { server = \"S1\", stalled = true }",
            "force_configuration = \"S3\"",
            r#"take_over = { file = "a", server = "S3" }"#,
            r#"set_copies = { file = "a", copies = 2, server = "S3" }"#,
            r#"set_copies = { file = "a", copies = "every server" }"#,
            r#"write = { file = "a", text = "b", copies = 2, adjustable = true }"#,
            r#"write = { file = "a", text = "b", copies = "2 including S3" }"#,
            "disk = { server = \"S1\", slow_factor = 20 }",
            "clock = { server = \"S1\", offset = \"-20 ms\", drift_ppm = -500 }",
            "cut = [\"S1\", \"client 1\"]",
            "heal = [\"S1\", \"coordinator\"]",
            "cut_one_way = { from = \"S1\", to = \"coordinator 2\" }",
            "heal_all = true",
            "partition = { side = [\"S1\", \"client 1\"], direction = \"out of\" }",
            "link = { from = \"S1\", to = \"S2\", loss_percent = 20.5, reorder_percent = 1, slow_factor = 3 }",
            "link = { from = \"S1\", to = \"S2\", both_ways = false }",
            "zone_outage = \"A\"",
            "zone_return = \"C\"",
            "crash_coordinator = \"coordinator\"",
            "restart_coordinator = \"coordinator 3\"",
            "place_coordinator = [\"S2\", \"S1\"]",
            "policy = { acks = 1, ack_when = \"in memory\", window = 4, min_in_sync = 2, fencing = false }",
            "policy = { acks = \"none\", when_short = \"wait\", failover = \"manual\", checksums = false }",
            "policy = { acks = \"all\", when_short = { time_out = \"1.5 s\" }, scrub_every = \"never\" }",
            "policy = { when_short = { go_async = \"2500 us\" }, scrub_every = \"2 s\", repair_after = \"3 s\" }",
            "policy = { detector = { time_out = \"160 ms\" } }",
            "policy = { detector = { phi = { threshold = 8.5 } } }",
            "workload = { client = \"client 1\", rate = 2.5, read_percent = 30 }",
        ] {
            let command = command_from_text(text, 7).unwrap();
            let written = command_text(&command).unwrap();
            assert_eq!(command_from_text(&written, 8), Ok(command), "{text} was written as {written}");
            assert!(!written.contains('\n'), "{written}");
        }
    }
}
