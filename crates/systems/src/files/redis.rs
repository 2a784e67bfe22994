//! `redis.conf` and `sentinel.conf`.

use super::collector::{Collector, Layer};
use super::file::{File, Place, Priority};
use super::includes::{self, Directive};
use super::reading::FileError;
use super::syntax;
use crate::setting::{Kind, Source};

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let mut by_program = [Vec::new(), Vec::new()];
    for (root, directives) in includes::expand(files, syntax::redis::words, collector)? {
        let (sentinel, server): (Vec<_>, Vec<_>) = directives.into_iter().partition(|line| line.key == "sentinel");
        // Pasted text may hold the lines of both programs.
        let is_sentinel = !sentinel.is_empty() && root.base_name.contains("sentinel");
        by_program[usize::from(!sentinel.is_empty())].push(root);
        read_server(&server, Layer::of(root, 0), is_sentinel, collector)?;
        read_sentinel(&sentinel, Layer::of(root, 0), collector)?;
    }
    for roots in by_program {
        collector.report_merged(&roots);
    }
    let unless = |key, harmless| collector.get(key).filter(|entry| !entry.value.eq_ignore_ascii_case(harmless));
    let [cluster, eviction] =
        [unless("cluster-enabled", "no"), unless("maxmemory-policy", "noeviction")].map(|entry| Some(entry?.place));
    if let Some(place) = cluster {
        collector.gap(place, "Redis Cluster is not simulated. The results are for one master outside a cluster.", None);
    }
    if let Some(place) = eviction {
        collector
            .warn(place, "With `maxmemory`, this policy deletes keys when memory is full, which is not simulated.");
    }
    if files.iter().all(|file| file.priority == Priority::File) {
        collector.note("CONFIG SET and command-line options override these files.".into());
    }
    collector.apply()?;
    let quorum = collector.configuration.number("quorum");
    let is_watched = collector.has_any("quorum down-after-milliseconds");
    let follows = is_watched || collector.has_any("replicaof slaveof");
    collector.estimate("replicas", collector.configuration.number("min-replicas-to-write").clamp(follows.into(), 8))?;
    // The fewest of which the quorum is a majority.
    collector.estimate("sentinels", if is_watched { (2 * quorum - 1).min(7) } else { 0 })
}

fn read_server<'a>(
    lines: &[Directive<'a>],
    layer: Layer,
    is_sentinel: bool,
    collector: &mut Collector<'a>,
) -> Result<(), FileError> {
    let mut saves: Vec<(Place, String)> = Vec::new();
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
                    for (earlier, points) in saves.drain(..) {
                        collector.add(earlier, layer, key, &points)?;
                    }
                }
                saves.push((place, points));
            }
            Some(_) if arguments.len() != 1 => {
                return Err(
                    place.error(format!("`{key}` takes one value, with no = before it and no comment after it"))
                );
            }
            Some(_) => collector.add(place, layer, key, &collector.validate(place, key, &value)?)?,
        }
    }
    let all = saves.iter().map(|(_, points)| points.as_str()).collect::<Vec<_>>().join(" ");
    if let (Some((last, _)), Some(setting)) = (saves.pop(), collector.setting("save")) {
        for (place, points) in saves {
            collector.contribute(place, setting, points);
        }
        collector.add(last, layer, "save", &all)?;
    }
    Ok(())
}

fn read_sentinel<'a>(lines: &[Directive<'a>], layer: Layer, collector: &mut Collector<'a>) -> Result<(), FileError> {
    let option = |line: &Directive| line.arguments.first().map(|word| word.to_ascii_lowercase()).unwrap_or_default();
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
    let mut replicas = Vec::new();
    let mut sentinels = Vec::new();
    for line in lines {
        let place = line.place;
        let key = option(line);
        let is_first = masters.is_empty() || line.arguments.get(1) == masters.first().copied();
        match (key.as_str(), collector.setting(&key), &*line.arguments) {
            ("known-replica" | "known-slave", ..) => replicas.extend(is_first.then_some(place)),
            ("known-sentinel", ..) => sentinels.extend(is_first.then_some(place)),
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
    if let Some(place) = sentinels.first() {
        collector.give(*place, "known-sentinel", "sentinels", sentinels.len() + 1)?;
    }
    Ok(())
}
