//! Lays out the metrics as tables, with each one's explanation and the reason why a value may be missing.

use replicarium_engine::check::{FailoverTimes, Metrics, Operations, Repairs, ReplicaLag};
use replicarium_engine::replication::Description;
use replicarium_engine::sim::{ServerId, Span};

use super::meanings as mean;
use crate::labels;

/// One table with its heading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Section {
    pub(crate) slug: &'static str,
    pub(crate) title: String,
    /// What the values are based on, or why there are none yet.
    pub(crate) note: String,
    /// The column headings. Empty if there is a single unnamed column.
    pub(crate) columns: Vec<Label>,
    pub(crate) rows: Vec<Row>,
}

impl Section {
    /// The section in a protocol's words; none if it doesn't apply to the protocol.
    pub(crate) fn for_protocol(mut self, protocol: Description) -> Option<Self> {
        if !protocol.has_leader() && ["lag", "failover"].contains(&self.slug) {
            return None;
        }
        let labels = self.columns.iter_mut().chain(self.rows.iter_mut().map(|row| &mut row.label));
        for text in labels.flat_map(|label| [&mut label.text, &mut label.meaning]).chain([&mut self.note]) {
            *text = labels::reword(text, protocol);
        }
        Some(self)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Row {
    pub(crate) label: Label,
    pub(crate) cells: Vec<Cell>,
}

/// The name of a row or a column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Label {
    /// A unique id, used by tests and to track which explanation is open.
    pub(crate) slug: String,
    pub(crate) text: String,
    /// The unit of its values. Empty for plain counts and for values that carry their own unit.
    pub(crate) unit: &'static str,
    /// The explanation, in a sentence or two. Empty if the name needs none.
    pub(crate) meaning: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Cell {
    Value(String),
    /// Nothing was measured, for this reason.
    Missing(&'static str),
    /// The metric doesn't apply to this column.
    Blank,
}

fn term(slug: &str, text: &str, unit: &'static str, meaning: &'static str) -> Label {
    Label { slug: slug.to_owned(), text: text.to_owned(), unit, meaning: meaning.to_owned() }
}

fn name(slug: &str, text: &str) -> Label {
    term(slug, text, "", "")
}

fn count(value: u64) -> Cell {
    Cell::Value(value.to_string())
}

/// Formats milliseconds with one decimal, which is as precise as the percentiles are.
fn milliseconds(span: Span) -> String {
    let micros = span.as_micros();
    if (1..50).contains(&micros) {
        return "<0.1".to_owned();
    }
    let tenths = (micros + 50) / 100;
    format!("{}.{}", tenths / 10, tenths % 10)
}

fn hundredths(value: u64) -> String {
    format!("{}.{:02}", value / 100, value % 100)
}

/// Counts the completed operations: `1 write`, `3 writes`.
fn ended(kind: &str, operations: &Operations) -> String {
    match operations.ok + operations.refused + operations.unknown {
        1 => format!("1 {kind}"),
        more => format!("{more} {kind}s"),
    }
}

/// All sections in display order. Rows are present even before anything has been measured.
///
/// `replicas` are the servers that follow another, whether or not they have received an update. It is `None` if the
/// cluster has services and no files.
pub(crate) fn sections(metrics: &Metrics, replicas: Option<&[ServerId]>) -> Vec<Section> {
    let Some(replicas) = replicas else { return vec![clients(metrics, false), cost(metrics, false)] };
    vec![clients(metrics, true), lag(&metrics.lags, replicas), failover(metrics), repair(metrics), cost(metrics, true)]
}

fn clients(metrics: &Metrics, has_files: bool) -> Section {
    let mut kinds = Vec::new();
    if has_files {
        kinds = vec![("Writes", "write", &metrics.writes), ("Reads", "read", &metrics.reads)];
    }
    if metrics.calls.started > 0 || !has_files {
        kinds.push(("Calls", "call", &metrics.calls));
    }
    let row = |label: Label, cell: &dyn Fn(&Operations) -> Cell| Row {
        label,
        cells: kinds.iter().map(|(_, _, operations)| cell(operations)).collect(),
    };
    let latency = |slug: &str, text: &str, meaning: &'static str, pick: fn(&Operations) -> Span| {
        row(term(slug, text, "ms", meaning), &|operations| {
            if operations.ok == 0 {
                Cell::Missing("none has succeeded yet")
            } else {
                Cell::Value(milliseconds(pick(operations)))
            }
        })
    };
    let availability = |operations: &Operations| {
        operations
            .availability_hundredths
            .map_or(Cell::Missing("none has completed yet"), |value| Cell::Value(hundredths(value)))
    };
    let gap = |operations: &Operations| {
        if operations.started == 0 {
            Cell::Missing("none has started yet")
        } else {
            Cell::Value(milliseconds(operations.longest_gap))
        }
    };
    let of_reads = |slug: &str, text: &str, meaning: &'static str, value: u64| Row {
        label: term(slug, text, "", meaning),
        cells: kinds
            .iter()
            .map(|(_, kind, operations)| match (*kind, operations.ok) {
                ("read", 0) => Cell::Missing("no read has completed yet"),
                ("read", _) => count(value),
                _ => Cell::Blank,
            })
            .collect(),
    };
    let notes: Vec<String> = kinds.iter().map(|(_, kind, operations)| ended(kind, operations)).collect();
    let wrong_reads = if has_files {
        vec![
            of_reads("stale", "Stale", mean::STALE, metrics.stale_reads),
            of_reads("corrupt", "Corrupt", mean::CORRUPT, metrics.corrupt_reads),
        ]
    } else {
        Vec::new()
    };
    let rows = vec![
        row(term("availability", "Availability", "%", mean::AVAILABILITY), &availability),
        row(term("ok", "Succeeded", "", mean::OK), &|operations| count(operations.ok)),
        row(term("refused", "Refused", "", mean::REFUSED), &|operations| count(operations.refused)),
        row(term("unknown", "Outcome unknown", "", mean::UNKNOWN), &|operations| count(operations.unknown)),
        row(term("waiting", "Still waiting", "", mean::WAITING), &|operations| count(operations.pending())),
        row(term("throughput", "Throughput", "per s", mean::THROUGHPUT), &|operations| {
            Cell::Value(hundredths(operations.per_second_hundredths))
        }),
        latency("latency-p50", "Latency p50", mean::LATENCY_P50, |operations| operations.latency.median),
        latency("latency-p90", "Latency p90", mean::LATENCY_P90, |operations| operations.latency.p90),
        latency("latency-p99", "Latency p99", mean::LATENCY_P99, |operations| operations.latency.p99),
        latency("latency-max", "Latency max", mean::LATENCY_LONGEST, |operations| operations.latency.most),
        row(term("gap", "Longest gap", "ms", mean::GAP), &gap),
    ];
    Section {
        slug: "clients",
        title: "Client operations".to_owned(),
        note: format!("Completed so far: {}.", notes.join(", ")),
        columns: kinds.iter().map(|(title, kind, _)| name(kind, title)).collect(),
        rows: rows.into_iter().chain(wrong_reads).collect(),
    }
}

/// One row per replica. Its current lag in updates is summed over its groups.
fn lag(lags: &[ReplicaLag], replicas: &[ServerId]) -> Section {
    let mut servers: Vec<ServerId> = lags.iter().map(|lag| lag.server).chain(replicas.iter().copied()).collect();
    servers.sort_unstable();
    servers.dedup();
    let row = |server: &ServerId| {
        let of_server = || lags.iter().filter(|lag| lag.server == *server);
        let longest = |pick: fn(&ReplicaLag) -> Span| {
            let arrived = of_server().filter(|lag| lag.time.count > 0);
            arrived
                .map(pick)
                .max()
                .map_or(Cell::Missing("no update has been timed yet"), |span| Cell::Value(milliseconds(span)))
        };
        let updates = |count: Option<u64>| {
            count.map_or(Cell::Missing("no update has been logged for it"), |count| Cell::Value(count.to_string()))
        };
        Row {
            label: name(&format!("lag-{server}"), &server.to_string()),
            cells: vec![
                updates(of_server().map(|lag| lag.updates_behind).reduce(|one, other| one + other)),
                longest(|lag| lag.time.median),
                longest(|lag| lag.time.p99),
                longest(|lag| lag.time.most),
            ],
        }
    };
    let note = if servers.is_empty() {
        "There are no replicas, so there is no lag."
    } else if lags.is_empty() {
        "No updates yet. Write a file."
    } else {
        "Updates behind, and ms to its disk."
    };
    Section {
        slug: "lag",
        title: "Replication lag".to_owned(),
        note: note.to_owned(),
        columns: vec![
            term("lag-now", "now", "", mean::LAG_NOW),
            term("lag-p50", "p50", "", mean::LAG_P50),
            term("lag-p99", "p99", "", mean::LAG_P99),
            term("lag-max", "max", "", mean::LAG_LONGEST),
        ],
        rows: servers.iter().map(row).collect(),
    }
}

fn failover(metrics: &Metrics) -> Section {
    let last = metrics.failovers.last();
    let longest = metrics.failovers.iter().max_by_key(|failover| failover.until_primary());
    let cell = |failover: Option<&FailoverTimes>| match failover {
        None => Cell::Missing("no failover yet"),
        Some(failover) => Cell::Value(milliseconds(failover.until_primary())),
    };
    let note = match metrics.failover_count {
        0 => "No failovers yet. Kill the primary to see one.".to_owned(),
        1 => "1 failover.".to_owned(),
        more => format!("{more} failovers."),
    };
    Section {
        slug: "failover",
        title: "Failover".to_owned(),
        note,
        columns: vec![name("failover-last", "Last"), name("failover-longest", "Longest")],
        rows: vec![Row {
            label: term("until-primary", "New primary", "ms", mean::UNTIL_PRIMARY),
            cells: vec![cell(last), cell(longest)],
        }],
    }
}

fn repair(metrics: &Metrics) -> Section {
    let row = |label: Label, repairs: &Repairs| {
        let longest = if repairs.time.count == 0 {
            Cell::Missing("none has completed yet")
        } else {
            Cell::Value(milliseconds(repairs.time.most))
        };
        Row { label, cells: vec![Cell::Value(format!("{} of {}", repairs.time.count, repairs.started)), longest] }
    };
    let started = metrics.repairs.started + metrics.rot_repairs.started;
    let note = if started == 0 {
        "No repairs measured yet."
    } else {
        "How many repairs finished, and how long the longest one took."
    };
    Section {
        slug: "repair",
        title: "Repair".to_owned(),
        note: note.to_owned(),
        columns: vec![name("repair-finished", "Finished"), Label { unit: "ms", ..name("repair-longest", "Longest") }],
        rows: vec![
            row(term("rebuilds", "Rebuilds", "", mean::REBUILDS), &metrics.repairs),
            row(term("copies-corrupt", "Bit rot", "", mean::ROT_REPAIRS), &metrics.rot_repairs),
        ],
    }
}

fn cost(metrics: &Metrics, has_files: bool) -> Section {
    let row = |label: Label, cell: Cell| Row { label, cells: vec![cell] };
    let size = |bytes: u64| Cell::Value(labels::size(bytes));
    let mut rows = vec![
        row(term("messages-sent", "Messages sent", "", mean::MESSAGES_SENT), count(metrics.messages_sent)),
        row(term("messages-lost", "Messages lost", "", mean::MESSAGES_LOST), count(metrics.messages_lost)),
        row(term("bytes-sent", "Sent over links", "", mean::BYTES_SENT), size(metrics.sent_bytes)),
    ];
    if has_files {
        rows.extend([
            row(term("bytes-written", "Written to disks", "", mean::BYTES_WRITTEN), size(metrics.written_bytes)),
            row(term("bytes-stored", "Stored on disks", "", mean::BYTES_STORED), size(metrics.stored_bytes)),
        ]);
    }
    Section {
        slug: "cost",
        title: "Cost".to_owned(),
        note: "Totals for the whole cluster.".to_owned(),
        columns: Vec::new(),
        rows,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use replicarium_engine::world::{Command, ReadFrom};
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;

    use super::*;

    fn cell<'a>(sections: &'a [Section], row: &str, column: usize) -> &'a Cell {
        let found = sections.iter().flat_map(|section| &section.rows).find(|each| each.label.slug == row);
        &found.expect("there is such a row").cells[column]
    }

    #[test]
    fn before_anything_happened_each_figure_is_zero_or_says_why_it_is_missing() {
        let session = Session::new(&Scenario::all()[0], 61);
        let sections = sections(&session.metrics(), Some(&[ServerId(2), ServerId(3)]));
        assert_eq!(*cell(&sections, "availability", 0), Cell::Missing("none has completed yet"));
        assert_eq!(*cell(&sections, "ok", 1), Cell::Value("0".to_owned()));
        assert_eq!(*cell(&sections, "stale", 0), Cell::Blank);
        assert_eq!(sections[0].note, "Completed so far: 0 writes, 0 reads.");
    }

    #[test]
    fn measurements_fill_the_existing_rows() {
        let mut session = Session::new(&Scenario::all()[0], 61);
        let before = sections(&session.metrics(), Some(&[ServerId(2), ServerId(3)]));
        let read = Command::Read { file: "notes.txt".to_owned(), from: ReadFrom::Primary };
        session.apply(read).expect("a read can be given");
        session.advance(session.now() + Span::from_millis(500));
        let after = sections(&session.metrics(), Some(&[ServerId(2), ServerId(3)]));
        assert_eq!(*cell(&after, "availability", 1), Cell::Value("100.00".to_owned()));
        assert!(matches!(cell(&after, "latency-p99", 1), Cell::Value(_)));
        assert_eq!(before[0].rows.len(), after[0].rows.len());
    }

    #[test]
    fn a_service_has_no_file_metrics() {
        let scenario = Scenario::by_slug("active-standby").expect("it is built in");
        let sections = sections(&Session::new(scenario, 61).metrics(), None);
        let headings: Vec<&str> =
            sections.iter().flat_map(|section| &section.columns).map(|one| one.text.as_str()).collect();
        assert_eq!(headings, ["Calls"]);
        let rows = sections.iter().flat_map(|section| &section.rows);
        let of_files = ["stale", "corrupt", "bytes-written", "bytes-stored"];
        assert!(rows.clone().count() > 8 && !rows.clone().any(|row| of_files.contains(&row.label.slug.as_str())));
    }

    #[test]
    fn no_two_labels_have_the_same_name() {
        let session = Session::new(&Scenario::all()[0], 61);
        let mut known = BTreeSet::new();
        for section in sections(&session.metrics(), Some(&[ServerId(2), ServerId(3)])) {
            for label in section.columns.into_iter().chain(section.rows.into_iter().map(|row| row.label)) {
                assert!(known.insert(label.slug.clone()), "{} is there twice", label.slug);
            }
        }
    }

    #[test]
    fn times_have_one_decimal_and_are_rounded() {
        let shown = |micros| milliseconds(Span::from_micros(micros));
        assert_eq!([shown(0), shown(49), shown(50), shown(1_249), shown(1_250)], ["0.0", "<0.1", "0.1", "1.2", "1.3"]);
    }
}
