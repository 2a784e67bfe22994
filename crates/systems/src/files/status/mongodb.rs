//! The status of MongoDB.

use super::lag::{self, Lag};
use super::{observe_machines, observe_version, report_stalled, report_voters};
use crate::files::fault_kind::FaultKind;
use crate::files::file::File;
use crate::files::forms::replica_set::Voters;
use crate::files::forms::{Extract, replica_set};
use crate::files::syntax::listing::Line;
use crate::files::syntax::yaml::Item;
use crate::system::System;

/// The states 1, 2 and 7 are those of a primary, a secondary and an arbiter. Only the primary learns the others'
/// positions at once, so no other member is asked for them.
pub(super) const COMMAND: &str = "mongosh --quiet --eval 'h = db.hello(); s = h.setName; \
    p = s && h.isWritablePrimary && rs.status().members.find(m => m.self).lastAppliedWallTime; sleep(1000); \
    r = s && rs.status(); EJSON.stringify({mongodVersion: db.version(), \
    engine: db.serverStatus().storageEngine?.name, primary: h.primary, \
    interval: h.msg || db.adminCommand({getParameter: 1, journalCommitInterval: 1}).journalCommitInterval, \
    defaults: s && db.adminCommand({getDefaultRWConcern: 1}), up: s && r.members.filter(m => [1, 2, 7].includes(m.state)).map(m => m.name), \
    lag: p && r.members.filter(m => m.state == 2).map(m => ({host: m.name, behindMs: p - m.lastDurableWallTime, \
    silentMs: r.date - m.lastHeartbeat})), config: s && rs.conf()}, (key, value) => key == \"$clusterTime\" ? undefined : value)'";

/// Members answer a heartbeat every 2 s.
const SILENT_MILLIS_LIMIT: i64 = 5_000;

pub(super) fn extract<'a>(file: &'a File<'a>, _: &[Line<'a>]) -> Option<Extract<'a>> {
    if !file.text.contains("{\"mongodVersion\"") {
        return None;
    }
    let mut extract = Extract::live(file, System::MongoDb);
    let Some(object) = replica_set::object(file, "mongodVersion") else {
        extract.refuse(1, "this output is incomplete; give all of it");
        return Some(extract);
    };
    let root = Item::root(&object);
    let line = root.line;
    let version = root.get("mongodVersion").text();
    observe_version(version, &mut extract);
    extract.give(line, "version", "version", version);
    if root.get("engine").text() != "wiredTiger" {
        extract
            .refuse(line, "only a mongod with WiredTiger has a model; in a sharded cluster, ask a member of one shard");
    }
    let interval = match replica_set::number(root.get("interval")) {
        "" | "0" => "100",
        other => other,
    };
    extract.give(line, "commitIntervalMs", "commitIntervalMs", interval);
    if let Some(voters) = replica_set::read(root.get("config"), &mut extract) {
        count_members(root, &voters, &mut extract);
        read_concerns(root, &voters, &mut extract);
    } else {
        extract.give(line, "members", "members", 1);
        extract.give(line, "members", "arbiters", 0);
    }
    Some(extract)
}

fn running<'n>(root: Item<'n>, hosts: &[&'n str]) -> Vec<&'n str> {
    hosts.iter().copied().filter(|host| root.get("up").items().any(|name| name.text() == *host)).collect()
}

fn lag_of(root: Item, host: &str) -> Lag {
    let Some(member) = root.get("lag").items().find(|member| member.get("host").text() == host) else {
        return Lag::Unknown;
    };
    let millis = |key| replica_set::number(member.get(key)).parse::<i64>();
    match (millis("behindMs"), millis("silentMs")) {
        (Ok(behind), Ok(silent)) if behind > 0 || silent > SILENT_MILLIS_LIMIT => Lag::Behind,
        (Ok(_), Ok(_)) => Lag::UpToDate,
        _ => Lag::Unknown,
    }
}

fn count_members(root: Item, voters: &Voters, extract: &mut Extract) {
    let line = root.line;
    observe_machines(line, voters.with_data.iter().copied(), extract);
    let Some(primary) = root.find("primary") else {
        return report_stalled(
            FaultKind::NoLeader,
            line,
            "The replica set has no primary, so it takes no writes",
            extract,
        );
    };
    let hosts = running(root, &voters.with_data);
    let arbiters = running(root, &voters.arbiters).len();
    let mut members = hosts.len();
    report_voters(line, members + arbiters, voters.count(), extract);
    let secondaries = hosts.iter().filter(|host| **host != primary.text());
    let lags: Vec<Lag> = secondaries.map(|host| lag_of(root, host)).collect();
    if lag::report(line, &lags, "secondary", extract) {
        lag::report_left_out("secondary", extract);
        members -= lags.iter().filter(|lag| **lag == Lag::Behind).count();
        if majority(members + arbiters) != majority(voters.count()) {
            extract.gap(line, "The members that lag still count for a majority, which is not simulated.", None);
        }
    }
    extract.give(line, "members", "members", members);
    extract.give(line, "members", "arbiters", arbiters);
}

fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

fn read_concerns(root: Item, voters: &Voters, extract: &mut Extract) {
    let line = root.line;
    let write = root.get("defaults/defaultWriteConcern");
    // The implicit default of all members may differ from that of the ones that are up.
    let w = write.find("w").map_or("1", Item::text);
    extract.give(line, "w", "w", w);
    let needed = majority(voters.count()).min(voters.with_data.len());
    if w == "majority" && running(root, &voters.with_data).len() < needed {
        report_stalled(
            FaultKind::HangingCommits,
            line,
            "Writes hang now, because too few members with data are up for w: majority",
            extract,
        );
    }
    extract.give(line, "j", "j", write.find("j").map_or("default", Item::text));
    let reads_majority = root.get("defaults/defaultReadConcern/level").text() == "majority";
    extract.give(line, "readConcernLevel", "readConcernLevel", if reads_majority { "majority" } else { "local" });
    extract
        .warn(line, "A client can ask for a weaker write concern than this default. Give its connection string too.");
}
