//! Recognizes a client's error message, or the output of another command, that was given in place of a status.
//!
//! Some clients print errors to standard output, so a user who pipes the command never sees them.

use crate::files::file::File;
use crate::files::reading::FileError;
use crate::files::syntax::listing;

struct ClientError {
    /// How the clients' messages begin.
    prefixes: &'static [&'static str],
    advice: &'static str,
}

const ERRORS: [ClientError; 5] = [
    ClientError {
        prefixes: &["NOAUTH ", "WRONGPASS ", "AUTH failed"],
        advice: "redis-cli needs a valid password; put it in the variable REDISCLI_AUTH, and run the command again",
    },
    ClientError {
        prefixes: &["ERROR 1045 ", "ERROR 1698 "],
        advice: "the client needs a valid user and password; add them to the command",
    },
    ClientError {
        prefixes: &["NOPERM ", "ERROR 1227 ", "ERROR:  permission denied"],
        advice: "this user may not read the server's status; connect as one that may",
    },
    ClientError {
        prefixes: &[
            "Could not connect to Redis",
            "ERROR 2002 ",
            "ERROR 2003 ",
            "ERROR 2005 ",
            "MongoNetworkError",
            "MongoServerSelectionError",
            "nodetool: Failed to connect",
        ],
        advice: "the client could not reach the server; add its host and port to the command",
    },
    ClientError {
        prefixes: &[
            "psql: error:",
            "ERR ",
            "DENIED ",
            "BUSY ",
            "MongoServerError",
            "Error: ",
            "Error while executing topic command",
            "Connection error:",
        ],
        advice: "this is a client's error message; run the command alone to read it, and check the host, port, user and password",
    },
];

/// How a line begins in the output of `INFO replication`, `SHOW REPLICA STATUS`, `pg_stat_replication` and
/// `patronictl list`.
const OTHER_STATUSES: [&str; 5] =
    ["connected_slaves:", "Slave_IO_Running:", "Replica_IO_Running:", "sync_state  ", "+ Cluster: "];
const NO_SETTINGS: &str =
    "this shows the state of replication, but not the settings that decide what is lost; give the configuration file";

pub(super) fn refuse(file: &File) -> Result<(), FileError> {
    for line in listing::lines(file) {
        let text = line.text.trim_start_matches("(error) ");
        if let Some(error) = ERRORS.iter().find(|error| error.prefixes.iter().any(|prefix| text.starts_with(prefix))) {
            return Err(file.at(line.number).refusal(error.advice));
        }
        if OTHER_STATUSES.iter().any(|prefix| text.starts_with(prefix)) {
            return Err(file.at(line.number).refusal(NO_SETTINGS).or_ask_server());
        }
    }
    Ok(())
}
