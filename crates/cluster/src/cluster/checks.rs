//! What a test can ask about a cluster, and expect of it.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::ServerId;
use replicarium_engine::text::counted;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::VerdictLabel;

use super::Cluster;
use crate::error::{Error, ErrorKind};
use crate::outcome::ledger_reason;

const SHOWN_TEXT_BYTES: usize = 80;
const EXCERPT_BYTES: usize = 12;

impl Cluster {
    /// The names of all servers, running or not.
    #[must_use]
    pub fn servers(&self) -> Vec<String> {
        self.labels(self.session.world().servers())
    }

    /// The servers, running or not, whose disks have the last acknowledged version of a file, or a shard of it.
    pub fn copies(&self, file: &str) -> Result<Vec<String>, Error> {
        let row = self.session.world().ledger_row(self.find_file(file)?);
        if row.verdict == Verdict::Deleted {
            return Ok(Vec::new());
        }
        let fresh = row.copies.into_iter().filter(|(_, health)| *health == CopyHealth::Fresh);
        Ok(self.labels(fresh.map(|(server, _)| server)))
    }

    /// The server that takes a file's writes now, or the active instance of an active–standby service. There is none
    /// during a failover, or where no server leads.
    pub fn primary(&self, file: &str) -> Result<Option<String>, Error> {
        if let Some(service) = self.session.world().describe_service(file) {
            return Ok(self.labels(service.active.into_iter()).pop().filter(|_| !service.shares_load));
        }
        let leader = self.session.describe(self.find_file(file)?).and_then(|file| file.leader);
        Ok(leader.map(|server| self.session.names().label(server)))
    }

    /// The survival ledger's verdict on a file now. Call [`Self::settle`] first to see it after a failover.
    pub fn verdict(&self, file: &str) -> Result<Verdict, Error> {
        Ok(self.session.ledger_reason(self.find_file(file)?).0)
    }

    /// Fails with the ledger's reason unless a file has this verdict.
    pub fn expect_verdict(&self, file: &str, expected: Verdict) -> Result<(), Error> {
        let found = self.verdict(file)?;
        if found == expected {
            return Ok(());
        }
        let label = |verdict| VerdictLabel::from(&verdict).as_str();
        let reason = ledger_reason(&self.session, self.find_file(file)?);
        let reason = format!("{file} should be {}, but it is {}. {reason}", label(expected), label(found));
        Err(self.error(ErrorKind::Expectation, reason))
    }

    /// Reads a file, and fails unless it has this text or these bytes.
    pub fn expect_read(&mut self, file: &str, expected: impl AsRef<[u8]>) -> Result<(), Error> {
        let expected = expected.as_ref();
        let found = self.read_bytes(file)?;
        if found == expected {
            return Ok(());
        }
        let offset = found.iter().zip(expected).take_while(|(found, expected)| found == expected).count();
        let reason =
            format!("The read of {file} returned {} instead of {}.", shown(&found, offset), shown(expected, offset));
        Err(self.error(ErrorKind::Expectation, reason).with_values(vec![found]))
    }

    /// Like `assert!`, but its error has the link to the run, also in Wasm.
    pub fn ensure(&self, condition: bool, message: &str) -> Result<(), Error> {
        if condition { Ok(()) } else { Err(self.error(ErrorKind::Expectation, message)) }
    }

    pub(super) fn labels(&self, servers: impl Iterator<Item = ServerId>) -> Vec<String> {
        let names = self.session.names();
        servers.map(|server| names.label(server)).collect()
    }
}

/// A short text as it is, and otherwise the bytes from `offset` on.
fn shown(contents: &[u8], offset: usize) -> String {
    match str::from_utf8(contents) {
        Ok(text) if text.len() <= SHOWN_TEXT_BYTES => format!("{text:?}"),
        _ => {
            let excerpt = &contents[offset..contents.len().min(offset + EXCERPT_BYTES)];
            format!("{} with \"{}\" at byte {offset}", counted(contents.len() as u64, "byte"), excerpt.escape_ascii())
        }
    }
}
