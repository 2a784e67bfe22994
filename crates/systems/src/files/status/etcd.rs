//! The status of etcd, or only its members.

use super::{Lines, observe_machines, observe_version, report_stalled, report_voters};
use crate::files::file::File;
use crate::files::forms::Unit;
use crate::system::System;

pub(super) const COMMAND: &str = "(etcdctl member list && etcdctl endpoint status --cluster)";

pub(super) fn unit<'a>(file: &'a File<'a>, lines: &Lines<'a>) -> Option<Unit<'a>> {
    let rows: Vec<(usize, Vec<&str>)> = lines
        .iter()
        .map(|(number, line)| (*number, line.split(", ").collect::<Vec<_>>()))
        .filter(|(_, cells)| cells.len() > 4)
        .take(100)
        .collect();
    // A member has its ID, state, name, peer URLs, client URLs, and whether it is a learner.
    let is_voter = |cells: &[&str]| matches!(cells[1], "started" | "unstarted") && cells.get(5) != Some(&"true");
    let voters: Vec<&Vec<&str>> = rows.iter().map(|(_, cells)| cells).filter(|cells| is_voter(cells)).collect();
    let line = rows.iter().find(|(_, cells)| is_voter(cells))?.0;
    let mut unit = Unit::live(file, System::Etcd);
    observe_machines(line, voters.iter().filter_map(|cells| cells[3].split(',').next()), &mut unit);
    // An endpoint has its URL, ID and version, and ends with its alarms.
    let endpoints: Vec<&Vec<&str>> = voters
        .iter()
        .filter_map(|voter| rows.iter().map(|(_, cells)| cells).find(|cells| cells[1] == voter[0]))
        .collect();
    let mut members = voters.len();
    if let Some(first) = endpoints.first() {
        observe_version(first[2], &mut unit);
        unit.suggest(line, "unsafe-no-fsync", false);
        if 2 * endpoints.len() <= members
            || endpoints
                .iter()
                .any(|cells| cells.iter().any(|cell| cell.contains("alarm") || cell.contains("no leader")))
        {
            report_stalled(line, "The cluster has no majority or has an alarm, so it may take no writes", &mut unit);
        } else {
            report_voters(line, endpoints.len(), members, &mut unit);
            members = endpoints.len();
        }
    }
    unit.give(line, "member list", "members", members);
    Some(unit)
}
