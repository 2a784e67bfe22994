//! The status of etcd, or only its members.

use super::{SERVERS_LIMIT, observe_machines, observe_version, report_stalled, report_voters};
use crate::files::fault_kind::FaultKind;
use crate::files::file::File;
use crate::files::forms::Extract;
use crate::files::syntax::listing::Line;
use crate::system::System;

pub(super) const COMMAND: &str = "(etcdctl member list && etcdctl endpoint status --cluster)";

/// A line of `member list` for a member that votes.
struct Voter<'t> {
    line: usize,
    id: &'t str,
    peer_url: &'t str,
}

impl<'t> Voter<'t> {
    fn parse(line: &Line<'t>) -> Option<Self> {
        let cells: Vec<&str> = line.text.split(", ").collect();
        let [id, "started" | "unstarted", _name, peer_urls, _client_urls, rest @ ..] = &cells[..] else { return None };
        let is_learner = rest.first() == Some(&"true");
        if is_learner {
            return None;
        }
        Some(Self { line: line.number, id, peer_url: peer_urls.split(',').next()? })
    }
}

/// A line of `endpoint status`.
struct Endpoint<'t> {
    version: &'t str,
    has_error: bool,
}

impl<'t> Endpoint<'t> {
    fn new(voter: &Voter, lines: &[Line<'t>]) -> Option<Self> {
        lines.iter().find_map(|line| {
            let cells: Vec<&str> = line.text.split(", ").collect();
            let [_url, id, version, _size, _is_leader, rest @ ..] = &cells[..] else { return None };
            let has_error = rest.iter().any(|cell| cell.contains("alarm") || cell.contains("no leader"));
            (*id == voter.id).then_some(Self { version, has_error })
        })
    }
}

pub(super) fn extract<'a>(file: &'a File<'a>, lines: &[Line<'a>]) -> Option<Extract<'a>> {
    let voters: Vec<Voter> = lines.iter().filter_map(Voter::parse).take(SERVERS_LIMIT).collect();
    let line = voters.first()?.line;
    let mut extract = Extract::live(file, System::Etcd);
    observe_machines(line, voters.iter().map(|voter| voter.peer_url), &mut extract);
    let endpoints: Vec<Endpoint> = voters.iter().filter_map(|voter| Endpoint::new(voter, lines)).collect();
    let mut members = voters.len();
    if let Some(first) = endpoints.first() {
        observe_version(first.version, &mut extract);
        extract.suggest(line, "unsafe-no-fsync", false);
        if 2 * endpoints.len() <= members || endpoints.iter().any(|endpoint| endpoint.has_error) {
            report_stalled(
                FaultKind::NoLeader,
                line,
                "The cluster has no majority or has an alarm, so it may take no writes",
                &mut extract,
            );
        } else {
            report_voters(line, endpoints.len(), members, &mut extract);
            members = endpoints.len();
        }
    }
    extract.give(line, "member list", "members", members);
    Some(extract)
}
