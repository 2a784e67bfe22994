//! The settings of PostgreSQL 18.

use super::{BACKUPS, INT, MACHINES, ZONES, millis, number, seconds};
use crate::setting::Source::{Deployment, PostgreSql};
use crate::setting::{Kind, Setting};

pub(crate) const SETTINGS: &[Setting] = &[
    PostgreSql
        .setting("synchronous_commit", Kind::Choice, "on", &["off", "local", "remote_write", "on", "remote_apply"])
        .about("How far a commit must get before it is acknowledged.")
        .main(),
    PostgreSql
        .setting("synchronous_standby_names", Kind::StandbyNames, "", &["", "ANY 1 (*)", "ANY 2 (*)", "FIRST 1 (*)"])
        .about("The standbys that a commit waits for.")
        .main(),
    Deployment
        .setting("standbys", number(0, 8), "2", &["0", "1", "2", "3", "4"])
        .about("The number of streaming standbys.")
        .main(),
    BACKUPS,
    PostgreSql
        .setting("archive_mode", Kind::Choice, "off", &["off", "on", "always"])
        .about("Whether finished WAL segments are archived for point-in-time recovery.")
        .approximated("The archive is assumed to be off-site, and archiving to succeed. It counts only with backups."),
    PostgreSql
        .setting("archive_timeout", seconds(0, INT / 2), "0", &["0", "1min", "5min", "1h"])
        .about("The longest time before a WAL segment is archived, or 0 to wait until it is full.")
        .approximated(
            "WAL is archived at this interval. With 0 the archive does not count, since a segment may never fill.",
        ),
    PostgreSql
        .flag("fsync", true)
        .about("Whether WAL and data files are flushed to disk.")
        .approximated("With fsync off, a power cut loses the whole database, since it can corrupt any part."),
    PostgreSql
        .setting("wal_writer_delay", millis(1, 10_000), "200ms", &["10ms", "200ms", "1s", "10s"])
        .about("How often the WAL of asynchronous commits is flushed."),
    PostgreSql
        .setting("wal_sender_timeout", millis(0, INT), "1min", &["5s", "30s", "1min"])
        .about("How long the primary waits before it disconnects a silent standby."),
    PostgreSql
        .setting("recovery_min_apply_delay", millis(0, INT), "0", &["0", "1min", "1h"])
        .about("How long a standby waits before it applies a commit.")
        .approximated("It applies to the last standby, since the file does not say which."),
    PostgreSql
        .setting("wal_level", Kind::Choice, "replica", &["minimal", "replica", "logical"])
        .about("How much is written to WAL.")
        .approximated("It only decides whether standbys and an archive are possible."),
    PostgreSql
        .setting("max_wal_senders", number(0, 262_143), "10", &["0", "10"])
        .about("How many standbys can stream at once.")
        .approximated("It only limits the number of standbys."),
    PostgreSql.flag("full_page_writes", true).about("Whether WAL protects against partly written pages.").approximated(
        "With this off, a power cut counts as losing the database. A file system such as ZFS prevents that.",
    ),
    PostgreSql
        .flag("hot_standby", true)
        .about("Whether standbys answer queries.")
        .ignored("Clients read from the primary."),
    PostgreSql
        .setting("wal_receiver_timeout", millis(0, INT), "1min", &["5s", "1min"])
        .about("How long a standby waits before it reconnects to a silent primary.")
        .ignored("Standbys reconnect as soon as the network allows."),
    MACHINES,
    ZONES,
];
