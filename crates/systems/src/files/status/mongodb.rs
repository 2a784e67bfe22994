//! The status of MongoDB.

use super::{Lines, observe_machines, observe_version, report_stalled, report_voters};
use crate::files::file::File;
use crate::files::forms::{Unit, replica_set};
use crate::files::syntax::yaml::Item;
use crate::system::System;

/// The states 1, 2 and 7 are those of a primary, a secondary and an arbiter.
pub(super) const COMMAND: &str = "mongosh --quiet --eval 'h = db.hello(); s = h.setName; EJSON.stringify({mongodVersion: db.version(), \
    engine: db.serverStatus().storageEngine?.name, primary: h.primary, \
    interval: h.msg || db.adminCommand({getParameter: 1, journalCommitInterval: 1}).journalCommitInterval, \
    defaults: s && db.adminCommand({getDefaultRWConcern: 1}), up: s && rs.status().members.filter(m => [1, 2, 7].includes(m.state)).map(m => m.name), \
    config: s && rs.conf()}, (key, value) => key == \"$clusterTime\" ? undefined : value)'";

pub(super) fn unit<'a>(file: &'a File<'a>, _: &Lines<'a>) -> Option<Unit<'a>> {
    if !file.text.contains("{\"mongodVersion\"") {
        return None;
    }
    let mut unit = Unit::live(file, System::MongoDb);
    let Some(object) = replica_set::object(file, "mongodVersion") else {
        unit.refuse(1, "this output is incomplete; give all of it");
        return Some(unit);
    };
    let root = Item::root(&object);
    let line = root.line;
    let version = root.get("mongodVersion").text();
    observe_version(version, &mut unit);
    unit.give(line, "version", "version", version);
    if root.get("engine").text() != "wiredTiger" {
        unit.refuse(line, "only a mongod with WiredTiger has a model; in a sharded cluster, ask a member of one shard");
    }
    let interval = replica_set::number(root.get("interval"));
    unit.give(
        line,
        "commitIntervalMs",
        "commitIntervalMs",
        if matches!(interval, "" | "0") { "100" } else { interval },
    );
    let Some(voters) = replica_set::read(root.get("config"), &mut unit) else {
        unit.give(line, "members", "members", 1);
        unit.give(line, "members", "arbiters", 0);
        return Some(unit);
    };
    let is_up = |member: &&Item| root.get("up").items().any(|name| name.text() == member.get("host").text());
    let [members, arbiters] = voters.each_ref().map(|all| all.iter().filter(is_up).count());
    let all = voters[0].len() + voters[1].len();
    observe_machines(line, voters[0].iter().map(|member| member.get("host").text()), &mut unit);
    if root.get("primary").exists() {
        report_voters(line, members + arbiters, all, &mut unit);
        unit.give(line, "members", "members", members);
        unit.give(line, "members", "arbiters", arbiters);
    } else {
        report_stalled(line, "The replica set has no primary, so it takes no writes", &mut unit);
    }
    let write = root.get("defaults/defaultWriteConcern");
    let read = root.get("defaults/defaultReadConcern/level");
    // The implicit default of these members may differ from that of the ones that are up.
    let w = write.any("w").map_or("1", Item::text);
    unit.give(line, "w", "w", w);
    if w == "majority" && members < (all / 2 + 1).min(voters[0].len()) {
        report_stalled(line, "Writes hang, because too few members with data are up for w: majority", &mut unit);
    }
    unit.give(line, "j", "j", write.any("j").map_or("default", Item::text));
    unit.give(
        line,
        "readConcernLevel",
        "readConcernLevel",
        if read.text() == "majority" { "majority" } else { "local" },
    );
    unit.warn(line, "A client can ask for a weaker write concern than this default. Give its connection string too.");
    Some(unit)
}
