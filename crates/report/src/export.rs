//! Exports a run for other programs: its events as JSON lines, and its metrics as CSV.

use std::io::{self, Write};

use replicarium_session::{EventList, Session};

use super::{EventReport, MetricsReport};

/// The CSV header.
const FIGURES_HEADER: [&str; 3] = ["figure", "value", "unit"];

/// Writes the session's events up to now, one JSON object per line.
///
/// # Errors
///
/// If writing fails.
pub fn write_json_lines(session: &Session, out: impl Write) -> io::Result<()> {
    write_events(session, session.events(), out)
}

/// Like [`write_json_lines`], but for a range of the session's events.
///
/// # Errors
///
/// If writing fails.
pub fn write_events(session: &Session, events: EventList<'_>, mut out: impl Write) -> io::Result<()> {
    for event in events {
        serde_json::to_writer(&mut out, &EventReport::new(session, &event))?;
        out.write_all(b"\n")?;
    }
    out.flush()
}

/// The session's events up to now, one JSON object per line.
#[must_use]
pub fn json_lines(session: &Session) -> String {
    let mut lines = Vec::new();
    // Writing to memory does not fail.
    let _ = write_json_lines(session, &mut lines);
    String::from_utf8(lines).unwrap_or_default()
}

/// The metrics so far as CSV (RFC 4180). After the header, each row has a figure, its value and its unit.
#[must_use]
pub fn figures_csv(session: &Session) -> String {
    let mut table = Vec::new();
    // Writing rows of equal length to memory does not fail.
    let _ = write_figures(session, &mut table);
    String::from_utf8(table).unwrap_or_default()
}

fn write_figures(session: &Session, out: impl Write) -> io::Result<()> {
    let mut writer = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(out);
    writer.write_record(FIGURES_HEADER)?;
    for row in MetricsReport::new(session).rows {
        writer.write_record([row.label, row.value, row.unit])?;
    }
    writer.flush()
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ServerId;
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    fn session() -> Session {
        let mut session = Session::new(Scenario::by_slug("at-work").unwrap(), 61);
        session.advance(session.start() + replicarium_engine::sim::Span::from_millis(300));
        session.apply(Command::Kill { server: ServerId(1) }).unwrap();
        session.advance(session.now() + replicarium_engine::sim::Span::from_millis(700));
        session
    }

    #[test]
    fn json_lines_have_one_valid_line_per_event() {
        let session = session();
        let lines = json_lines(&session);
        let read: Vec<serde_json::Value> = lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        assert_eq!(read.len(), session.events().len());
        assert!(read.len() > 100 && lines.ends_with('\n'));
        for (at, line) in (1..).zip(&read) {
            assert_eq!(line["id"], at);
        }
        assert!(read.iter().any(|line| line["kind"] == "ServerKilled" && line["data"]["server"] == "S1"));
    }

    #[test]
    fn figures_read_back_with_three_fields_each() {
        let session = session();
        let table = figures_csv(&session);
        assert!(table.starts_with("figure,value,unit\r\n"), "{table}");
        let records: Vec<_> = csv::Reader::from_reader(table.as_bytes()).records().map(Result::unwrap).collect();
        let rows = MetricsReport::new(&session).rows;
        assert_eq!(records.len(), rows.len());
        for (record, row) in records.iter().zip(&rows) {
            assert_eq!(*record, vec![&row.label, &row.value, &row.unit]);
            assert!(row.value.parse::<f64>().is_ok(), "{row:?} has a number");
        }
        assert!(rows.iter().any(|row| row.label.contains(',')), "a label with a comma is among them");
    }
}
