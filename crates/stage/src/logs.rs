//! The logs of a group that elects its own leader, side by side.

use replicarium_engine::replication::{ConsensusRole, EntryKind, Version};
use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::{ConsensusServerView, ConsensusView, LogEntryView, ServerStatus};
use replicarium_scenario::StagePart;
use replicarium_session::Session;
use yew::prelude::*;

use crate::contents::change_label;
use crate::excerpt::Excerpt;

/// The style sheet of [`Logs::table`].
pub const STYLES: &str = include_str!("logs.css");
/// The most entries of a log that are shown.
pub const COLUMNS_LIMIT: usize = 14;
/// The state of a server whose term has gone with its disk.
const KILLED: &str = "killed";

/// What a log has at one index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cell {
    /// Nothing yet.
    Empty,
    /// A snapshot has replaced the entry.
    Snapshot,
    /// An entry.
    Entry {
        /// The term in which it was created.
        term: u64,
        /// Whether some server knows that it is committed.
        is_committed: bool,
        /// A description of the entry.
        label: String,
        /// The entry in a word or two: its text, or the number of voters.
        summary: String,
    },
}

/// A candidate's votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Votes {
    /// The votes granted so far.
    pub granted: usize,
    /// The number of servers that may vote.
    pub voters: usize,
}

/// One server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The server.
    pub server: ServerId,
    /// Its name, or else its ID.
    pub name: String,
    /// Its role, its vote while the term has no leader, or why it doesn't run.
    pub state: String,
    /// Its current term.
    pub term: u64,
    /// Its votes, while it asks for them.
    pub votes: Option<Votes>,
    /// Whether it believes that it is the leader.
    pub is_leader: bool,
    /// Whether it has an election timer that can be made to expire.
    pub can_time_out: bool,
    /// The entries, starting at [`Logs::first_index`].
    pub cells: Vec<Cell>,
}

/// The ends of all logs, over the same indices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logs {
    /// The index of the first cell of each row.
    pub first_index: u64,
    /// A row for each server.
    pub rows: Vec<Row>,
    /// Whether the scenario is about them.
    pub are_featured: bool,
}

fn entry_at(server: &ConsensusServerView, index: u64) -> Option<&LogEntryView> {
    server.log.get(usize::try_from(index.checked_sub(server.snapshot_index + 1)?).ok()?)
}

fn is_committed(view: &ConsensusView, entry: &LogEntryView) -> bool {
    view.servers.iter().any(|other| {
        entry.index <= other.commit_index && entry_at(other, entry.index).is_some_and(|same| same.term == entry.term)
    })
}

/// The versions in a server's log that no server knows to be committed.
pub(crate) fn uncommitted_versions(view: &ConsensusView, server: &ConsensusServerView) -> Vec<(FileId, Version)> {
    // An entry that another server's snapshot covers can't be compared.
    let compacted = view.servers.iter().map(|other| other.snapshot_index).max().unwrap_or(0);
    let entries = server.log.iter().rev().take_while(|entry| entry.index > compacted && !is_committed(view, entry));
    let version = |entry: &LogEntryView| match entry.kind {
        EntryKind::Update { file, version, .. } => Some((file, version)),
        _ => None,
    };
    entries.filter_map(version).collect()
}

fn cell(view: &ConsensusView, server: &ConsensusServerView, index: u64, session: &Session) -> Cell {
    let Some(entry) = entry_at(server, index) else {
        return if index <= server.snapshot_index { Cell::Snapshot } else { Cell::Empty };
    };
    let summary = match entry.kind {
        EntryKind::NoOp => entry.label.clone(),
        EntryKind::Configuration { voters } => format!("{voters} voters"),
        EntryKind::Update { write, version, .. } => change_label(session, write.operation, true, 20)
            .map_or_else(|| version.to_string(), |text| text.replace(['“', '”'], "")),
    };
    Cell::Entry { term: entry.term.0, summary, is_committed: is_committed(view, entry), label: entry.label.clone() }
}

fn state(server: &ConsensusServerView) -> String {
    match (server.status, server.role, server.voted_for) {
        (ServerStatus::Killed, ..) => KILLED.to_owned(),
        (ServerStatus::Crashed, ..) => "crashed".to_owned(),
        (ServerStatus::Paused, ..) => "paused".to_owned(),
        (_, Some(ConsensusRole::Follower), Some(vote)) if server.leader.is_none() && vote != server.id => {
            format!("voted {vote}")
        }
        (_, role, _) => role.map_or("joining", ConsensusRole::word).to_owned(),
    }
}

impl Logs {
    /// The last [`COLUMNS_LIMIT`] indices of a group.
    #[must_use]
    pub fn new(view: &ConsensusView, session: &Session) -> Self {
        let names = session.names();
        let last_of = |server: &ConsensusServerView| server.snapshot_index + server.log.len() as u64;
        let last = view.servers.iter().map(last_of).max().unwrap_or(0);
        let first_index = last.saturating_sub(COLUMNS_LIMIT as u64) + 1;
        let row = |server: &ConsensusServerView| {
            let is_up = server.status == ServerStatus::Up;
            let is_asking = matches!(server.role, Some(ConsensusRole::Candidate | ConsensusRole::PreCandidate));
            Row {
                server: server.id,
                name: names.label(server.id),
                state: names.apply(state(server)),
                term: server.term.0,
                votes: (is_up && is_asking)
                    .then_some(Votes { granted: server.votes.len(), voters: server.voters.len() }),
                is_leader: is_up && server.role == Some(ConsensusRole::Leader),
                can_time_out: is_up && server.timer.is_some(),
                cells: (first_index..=last).map(|index| cell(view, server, index, session)).collect(),
            }
        };
        let are_featured = session.presentation().show.contains(&StagePart::Logs);
        Self { first_index, are_featured, rows: view.servers.iter().map(row).collect() }
    }

    pub(crate) fn length(&self) -> usize {
        self.rows.first().map_or(0, |row| row.cells.len())
    }

    /// A table of the last `columns` indices. Large entries say what they do.
    pub fn table(&self, columns: usize, is_large: bool) -> Html {
        let length = self.length();
        let skipped = length.saturating_sub(columns);
        let indices = (self.first_index..).take(length).skip(skipped);
        let row = |row: &Row| {
            html! {
                <tr class={row.is_leader.then_some("leading")} data-testid={format!("log-{}", row.server)}>
                    <th scope="row" dir="auto" title={row.name.clone()}>{ row.name.clone() }</th>
                    <td class="term">{ if row.state == KILLED { "–".to_owned() } else { row.term.to_string() } }</td>
                    { for row.cells[skipped..].iter().map(|cell| draw(cell, is_large)) }
                </tr>
            }
        };
        html! {
            <table class="raft-logs" data-testid="logs">
                <caption>{ if is_large { "Each row is a log. " } else { "Entries show terms. " } }<span>{ "Solid: committed." }</span></caption>
                <thead>
                    <tr>
                        <td></td>
                        <th scope="col" class="term">{ "term" }</th>
                        { for indices.map(|index| html! { <th scope="col" title={format!("Log index {index}")}>{ format!("#{index}") }</th> }) }
                    </tr>
                </thead>
                <tbody>{ for self.rows.iter().map(row) }</tbody>
            </table>
        }
    }
}

fn draw(cell: &Cell, is_large: bool) -> Html {
    let (class, text, label) = match cell {
        Cell::Empty => return html! { <td></td> },
        Cell::Snapshot => (classes!("snapshot"), Html::default(), "in the snapshot".to_owned()),
        Cell::Entry { term, is_committed, label, summary } => (
            classes!(format!("term-{}", term % 6), is_committed.then_some("committed")),
            if is_large {
                html! { <><small>{ format!("term {term}") }</small><bdi>{ Excerpt::from_label(summary).draw() }</bdi></> }
            } else {
                term.to_string().into()
            },
            format!("{label}, term {term}, {}", if *is_committed { "committed" } else { "not known to be committed" }),
        ),
    };
    html! { <td><span class={classes!("log-entry", class)} role="img" title={label.clone()} aria-label={label}>{ text }</span></td> }
}
