//! `redis.conf` and `sentinel.conf`.
//!
//! `save` lines add up, and `save ""` clears them. After an `include`, each `save` line replaces the earlier ones, as
//! in Redis 8.8.

use std::net::IpAddr;

use super::collector::{Collector, Layer};
use super::file::{File, Place, Priority};
use super::includes::{self, Directive, Root};
use super::reading::FileError;
use super::{SENTINELS_LIMIT, syntax};
use crate::setting::{Kind, Source};

struct SaveLine<'a> {
    place: Place<'a>,
    points: String,
}

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let mut server_files = Vec::new();
    let mut sentinel_files = Vec::new();
    let mut known_sentinels = None;
    let mut on_master = Vec::new();
    for Root { file: root, directives } in includes::expand(files, syntax::redis::words, collector)? {
        let (sentinel, server): (Vec<_>, Vec<_>) = directives.into_iter().partition(|line| line.key == "sentinel");
        // Pasted text may hold the lines of both programs.
        let is_sentinel = !sentinel.is_empty() && root.base_name.contains("sentinel");
        if sentinel.is_empty() {
            server_files.push(root);
        } else {
            sentinel_files.push(root);
        }
        read_server(&server, Layer::base(root), is_sentinel, collector)?;
        known_sentinels = known_sentinels.max(read_sentinel(&sentinel, Layer::base(root), collector)?);
        on_master = std::cmp::max_by_key(on_master, sentinels_on_master(&sentinel), Vec::len);
    }
    collector.report_merged(&server_files);
    collector.report_merged(&sentinel_files);
    report_unsimulated(collector);
    if files.iter().all(|file| file.priority == Priority::File) {
        collector.note("CONFIG SET and command-line options override these files.".into());
    }
    collector.apply()?;
    if collector.is_observed("sentinels") {
        require_majority(known_sentinels, collector)?;
    }
    let quorum = collector.configuration.number("quorum");
    let is_watched = collector.has_any(&["quorum", "down-after-milliseconds"]);
    let follows = is_watched || collector.has_any(&["replicaof", "slaveof"]);
    collector.estimate("replicas", collector.configuration.number("min-replicas-to-write").clamp(follows.into(), 8))?;
    // The largest number of which the quorum is a majority.
    collector.estimate("sentinels", if is_watched { (2 * quorum - 1).min(7) } else { 0 })?;
    report_shared_machine(&on_master, collector);
    Ok(())
}

/// The lines that give a Sentinel the address of the first monitored master.
fn sentinels_on_master<'a>(lines: &[Directive<'a>]) -> Vec<Place<'a>> {
    let monitor = lines.iter().find(|line| option(line) == "monitor");
    let Some([_, master, host, ..]) = monitor.map(|line| &*line.arguments) else { return Vec::new() };
    // On a loopback address the replicas share the machine too, so none of them could take over.
    if host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback()) {
        return Vec::new();
    }
    let is_on_master = |line: &&Directive| match (option(line).as_str(), &*line.arguments) {
        ("announce-ip", [_, address]) => address == host,
        ("known-sentinel", [_, name, address, ..]) => name == master && address == host,
        _ => false,
    };
    lines.iter().filter(is_on_master).map(|line| line.place).collect()
}

/// The simulated Sentinels have their own machines, and so fail over where these can't.
fn report_shared_machine(on_master: &[Place], collector: &mut Collector) {
    let Some(place) = on_master.first() else { return };
    let sentinels = collector.configuration.count("sentinels");
    let needed = collector.configuration.sentinels_needed(sentinels);
    let survivors = sentinels.saturating_sub(on_master.len());
    if survivors < needed && needed <= sentinels {
        let sentence = format!(
            "This Sentinel has the master's address. Losing that machine leaves {survivors} of {sentinels} Sentinels, \
             and a failover needs {needed}, so no replica is promoted. That is not simulated. \
             Run three Sentinels on separate machines, with a quorum of 2."
        );
        collector.failover_gap(*place, &sentence, "sentinels");
    }
}

fn report_unsimulated(collector: &mut Collector) {
    if let Some(entry) = collector.get("cluster-enabled")
        && !entry.value.eq_ignore_ascii_case("no")
    {
        let sentence = "Redis Cluster is not simulated. The results are for one master outside a cluster.";
        collector.gap(entry.place, sentence, None);
    }
    if let Some(entry) = collector.get("maxmemory-policy")
        && !entry.value.eq_ignore_ascii_case("noeviction")
    {
        let sentence = "With `maxmemory`, this policy deletes keys when memory is full, which is not simulated.";
        collector.warn(entry.place, sentence);
    }
}

/// A failover needs the votes of a majority of all known Sentinels, including those that are down.
///
/// The model has only the running ones, so that majority becomes their quorum.
fn require_majority(known: Option<usize>, collector: &mut Collector) -> Result<(), FileError> {
    let running = collector.configuration.count("sentinels");
    let Some(known) = known else {
        if running > 0 {
            collector.limits.push(
                "The master sees only the running Sentinels, but a failover needs a majority of all known ones. \
                 Give a running Sentinel's sentinel.conf to check that.",
            );
        }
        return Ok(());
    };
    if running >= known.min(SENTINELS_LIMIT) {
        return Ok(());
    }
    let needed = collector.configuration.sentinels_needed(known);
    let result = if running < needed { "no replica is promoted" } else { "the answer takes that as the quorum" };
    collector.difference(&format!(
        "The master sees {running} of the {known} known Sentinels. A failover needs {needed}, so {result}."
    ));
    collector.derive("quorum", &needed.to_string(), "quorum")
}

fn read_server<'a>(
    lines: &[Directive<'a>],
    layer: Layer,
    is_sentinel: bool,
    collector: &mut Collector<'a>,
) -> Result<(), FileError> {
    let mut saves: Vec<SaveLine> = Vec::new();
    let mut has_included = false;
    for Directive { place, key, arguments, .. } in lines {
        let place = *place;
        let value = arguments.join(" ");
        has_included |= key == "include";
        match collector.setting(key) {
            None => collector.add(place, layer, key, &value)?,
            Some(setting) if setting.source == Source::Sentinel => {
                return Err(place.error(format!("write this like `{}`", collector.configuration.line(key))));
            }
            Some(setting) if is_sentinel => collector.no_effect(place, setting.name, "It belongs in redis.conf."),
            Some(setting) if setting.kind == Kind::SavePoints => {
                let points = collector.validate(place, key, &value)?;
                // Redis adds up these lines, but only until it returns from an include.
                if points.is_empty() || has_included {
                    for earlier in saves.drain(..) {
                        collector.add(earlier.place, layer, key, &earlier.points)?;
                    }
                }
                saves.push(SaveLine { place, points });
            }
            Some(_) if arguments.len() != 1 => {
                return Err(
                    place.error(format!("`{key}` takes one value, with no = before it and no comment after it"))
                );
            }
            Some(_) => collector.add(place, layer, key, &collector.validate(place, key, &value)?)?,
        }
    }
    let all = saves.iter().map(|line| line.points.as_str()).collect::<Vec<_>>().join(" ");
    if let Some(last) = saves.pop()
        && let Some(setting) = collector.setting("save")
    {
        for SaveLine { place, points } in saves {
            collector.contribute(place, setting, points);
        }
        collector.add(last.place, layer, "save", &all)?;
    }
    Ok(())
}

/// The word after `sentinel`.
fn option(line: &Directive) -> String {
    line.arguments.first().map_or_default(|word| word.to_ascii_lowercase())
}

/// Reads the `sentinel monitor` lines, and returns the masters' names.
fn read_masters<'l, 'a>(
    lines: &'l [Directive<'a>],
    layer: Layer,
    collector: &mut Collector<'a>,
) -> Result<Vec<&'l String>, FileError> {
    let mut masters: Vec<&String> = Vec::new();
    for line in lines.iter().filter(|line| option(line) == "monitor") {
        let [_, master, _, _, quorum] = &*line.arguments else {
            return Err(line.place.error("write this as `sentinel monitor NAME HOST PORT QUORUM`"));
        };
        collector.validate(line.place, "quorum", quorum)?;
        if masters.contains(&master) {
            return Err(line.place.error("this master is already monitored; remove one of the lines"));
        } else if masters.is_empty() {
            collector.add(line.place, layer, "quorum", quorum)?;
        } else {
            collector.warn(
                line.place,
                "Only the first monitored master is simulated. Put this line first to check this one.",
            );
        }
        masters.push(master);
    }
    Ok(masters)
}

/// Returns the number of Sentinels that this one knows, itself included, if it lists any.
fn read_sentinel<'a>(
    lines: &[Directive<'a>],
    layer: Layer,
    collector: &mut Collector<'a>,
) -> Result<Option<usize>, FileError> {
    let masters = read_masters(lines, layer, collector)?;
    let mut replicas = Vec::new();
    let mut sentinels = Vec::new();
    for line in lines {
        let place = line.place;
        let key = option(line);
        let is_first = masters.is_empty() || line.arguments.get(1) == masters.first().copied();
        match (key.as_str(), collector.setting(&key), &*line.arguments) {
            ("known-replica" | "known-slave" | "known-sentinel", ..) if !is_first => {}
            ("known-replica" | "known-slave", ..) => replicas.push(place),
            ("known-sentinel", ..) => sentinels.push(place),
            (_, None, _) => collector.add(place, layer, &key, "")?,
            (_, Some(setting), [_, master, value]) if setting.source == Source::Sentinel && key != "quorum" => {
                collector.validate(place, &key, value)?;
                if is_first {
                    collector.add(place, layer, &key, value)?;
                } else if masters.contains(&master) {
                    collector.ignore(place, setting.name, "It is for another master.");
                } else {
                    return Err(place.error("no `sentinel monitor` line names this master"));
                }
            }
            _ => return Err(place.error(format!("write this like `{}`", collector.configuration.line(&key)))),
        }
    }
    if let Some(place) = replicas.first() {
        collector.give(*place, "known-replica", "replicas", replicas.len())?;
    }
    let Some(place) = sentinels.first() else { return Ok(None) };
    let known = sentinels.len() + 1;
    collector.give(*place, "known-sentinel", "sentinels", known)?;
    Ok(Some(known))
}
