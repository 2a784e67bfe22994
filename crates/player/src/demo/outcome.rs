//! The outcome of a run, as a scenario's expectations.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::world::View;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_scenario::{Counted, ServiceVerdictLabel, StatusLabel, VerdictLabel, toml_string};
use replicarium_session::Session;

/// Longer contents are not repeated in an expectation.
const TEXT_LIMIT_BYTES: usize = 200;

/// The fields of each `[[expect]]` table, the most important first.
pub(super) fn expectations(session: &Session) -> Vec<String> {
    let view = &session.view();
    let rows = &view.ledger.rows;
    let lost = rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged).count();
    let mut all = vec![format!("count = \"{}\"\nat_least = {lost}\nat_most = {lost}", Counted::LostFiles.words())];
    for service in session.service_rows() {
        let verdict = ServiceVerdictLabel::from(&service.verdict).as_str();
        all.push(format!("service = {}\nverdict = \"{verdict}\"", toml_string(&service.name)));
    }
    all.extend(view.coordinator.primary.map(|primary| format!("primary = \"{primary}\"")));
    for row in rows {
        all.push(file_outcome(row, &format!("verdict = \"{}\"", VerdictLabel::from(&row.verdict).as_str())));
    }
    for server in &view.servers {
        all.push(format!("server = \"{}\"\nstatus = \"{}\"", server.id, StatusLabel::from(&server.status).as_str()));
    }
    for row in rows {
        let fresh = row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count();
        all.push(file_outcome(row, &format!("acknowledged = {}", row.acknowledged.map_or(0, |version| version.0))));
        all.push(file_outcome(row, &format!("copies = {fresh}")));
        all.extend(contents(row, view));
    }
    all
}

fn file_outcome(row: &LedgerRow, condition: &str) -> String {
    format!("file = {}\n{condition}", toml_string(&row.name))
}

/// The contents of the first fresh copy, if they are a short text.
fn contents(row: &LedgerRow, view: &View) -> Option<String> {
    let (holder, _) = row.copies.iter().find(|(_, health)| *health == CopyHealth::Fresh)?;
    let server = view.servers.iter().find(|server| server.id == *holder)?;
    let copy = server.copies.iter().find(|copy| copy.file == row.file)?;
    let text = str::from_utf8(copy.content.bytes()).ok()?;
    let is_readable = text.chars().all(|letter| letter.is_whitespace() || !letter.is_control());
    (is_readable && text.len() <= TEXT_LIMIT_BYTES)
        .then(|| file_outcome(row, &format!("server = \"{holder}\"\ntext = {}", toml_string(text))))
}
