//! Random configuration files, and what the real programs make of them.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use rand_core::{Rng as _, SeedableRng as _};
use rand_pcg::Pcg32;
use replicarium_systems::{Source, System, read_files};
use serde::Deserialize;

/// A program that reads configuration files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    /// `postgres -C`.
    Postgres,
    /// `mariadbd --verbose --help`.
    Mariadbd,
    /// `mysqld --verbose --help`.
    Mysqld,
    /// `CONFIG GET`.
    Redis,
    /// `docker compose config`.
    Compose,
}

/// Files, and a program's view of them.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Comparison {
    /// Pairs of name and text. The program is given the first.
    pub files: Vec<(String, String)>,
    /// The settings in effect, in a form that the product reads. Empty if the program refuses the files.
    pub view: String,
}

#[derive(Deserialize)]
struct Recorded {
    comparisons: Vec<Comparison>,
}

struct Draw(Pcg32);

impl Draw {
    /// One of the texts between the bars.
    fn one<'t>(&mut self, texts: &'t str) -> &'t str {
        let texts: Vec<&str> = texts.split('|').collect();
        texts[self.0.next_u32() as usize % texts.len()]
    }

    /// The first text mostly, and otherwise one of the second.
    fn mostly<'t>(&mut self, usual: &'t str, odd: &'t str) -> &'t str {
        let is_odd = self.0.next_u32().is_multiple_of(8);
        self.one(if is_odd { odd } else { usual })
    }

    fn lines(&mut self, line: fn(&mut Self) -> String) -> String {
        (0..=self.0.next_u32() % 3).map(|_| line(self) + "\n").collect()
    }

    fn postgresql(&mut self) -> String {
        let key = self.one("fsync|FSYNC|full_page_writes|synchronous_commit|wal_writer_delay|wal_sender_timeout");
        let value = match key {
            "synchronous_commit" => self.mostly("on|off|local|'remote_write'|remote_apply|Local|no|1", "of|remote|''"),
            _ if key.starts_with("wal") => self.mostly("100|2s|'5 s'|0x10|010|2.5|'1500us'|1e3", "1m|1S|-1|2 s"),
            _ => self.mostly("on|off|'off'|true|No|0|1|of|t", "o|2|\"off\"|on off"),
        };
        format!("{}{key}{}{value}{}", self.one("||  |#"), self.one(" = |=| |\t"), self.one("|| # fsync = off"))
    }

    fn mysql(&mut self) -> String {
        let key = self.mostly(
            "sync_binlog|sync-binlog|loose-sync_binlog|innodb_flush_log_at_trx_commit|innodb-flush-log-at-trx-commit",
            "sync_binl|innodb_flush_log_at_trx|SYNC_BINLOG|maximum-sync_binlog|skip-sync-binlog|loose_innodb-flush-log-at-trx-c",
        );
        let value = self.mostly("0|1|2|'1'|\"2\"", "1k|01|ON|-1|9|1 ; no|'1|");
        let group = self.mostly("|||[mysqld]\n|[server]\n", "[client]\n|[mariadb]\n|[mariadb-10.11]\n|[mysqld-5.7]\n|[MYSQLD]\n|[ mysqld ]\n|[galera]\n|[mysqld_safe]\n");
        format!("{group}{}{key}{}{value}{}", self.one("|||  |#|;"), self.one(" = |="), self.one("|| # sync_binlog = 7"))
    }

    fn mariadb(&mut self) -> String {
        let key = self.mostly("rpl_semi_sync_master_enabled|rpl-semi-sync-master-enabled", "rpl_semi_sync_master_en|skip-rpl-semi-sync-master-enabled|enable-rpl-semi-sync-master-enabled|rpl_semi_sync_source_enabled");
        let own = format!("{key}{}", self.one("|=ON|=off|=1|=0|=yes|=true|=2|="));
        if self.one("a|b|c") == "a" { own } else { self.mysql() }
    }

    fn redis(&mut self) -> String {
        let key = self.one("appendonly|APPENDONLY|appendfsync|save|save|min-slaves-to-write");
        let value = match key {
            "appendfsync" => self.mostly("always|no|everysec|'always'|Always", "yes|always # c"),
            "save" => self.mostly("\"\"|60 1|\"900 1\"|1 2 3 4", "0 1|60|-1 1"),
            "min-slaves-to-write" => self.mostly("0|1|\"2\"", "01|-1|1 2"),
            _ => self.mostly("yes|no|\"yes\"|YES", "on|1|= yes"),
        };
        format!("{}{key} {value}", self.one("|||  |# "))
    }

    fn compose(&mut self) -> String {
        let command = self.mostly(
            "redis-server --appendonly yes|--appendonly yes --appendfsync always|[redis-server, --save, '', --appendonly, 'no']|\
             redis-server --save \"\" --appendonly yes|>\n      redis-server\n      --save 60 1|sh -c \"exec redis-server --appendonly yes\"|\
             redis-server --requirepass ${PASSWORD:-a} --appendonly yes|redis-server --requirepass 'a;b' --appendonly yes",
            "redis-server ${FLAGS:---appendonly yes}|redis-server --appendonly ${AOF:-no}|redis-server --port 1 $FLAGS|!reset null|\
             redis-server --appendonly yes --port ${PORT:-1 --appendonly no}|redis-server --save 60\\ 1",
        );
        let volume = self.mostly(
            "data:/data|./here:/data|data:/data/|data:/data:rw|{type: volume, source: data, target: /data}|{type: bind, source: ./a, target: /data}",
            "/data|ram:/data|{type: tmpfs, target: /data}|${DATA:-/dev/shm}:/data|data:/database|/dev/shm/a:/data|data:${TARGET:-/x}",
        );
        let more = self.mostly(
            "restart: always|environment: {TZ: UTC}|environment: [REDIS_ARGS=--appendonly no]|<<: *shared",
            "profiles: [other]|tmpfs: /data/appendonlydir|entrypoint: [redis-server, --appendfsync, 'no']|extends: base|volumes_from: [base]",
        );
        let image = self.mostly("redis|redis:8|docker.io/library/redis:7-alpine", "${IMAGE:-redis}|redis:${TAG:-8}");
        format!(
            "x-shared: &shared {{command: redis-server --port 1, init: true}}\nservices:\n  base: {{image: busybox}}\n  cache:\n    image: {image}\n    \
             {more}\n    command: {command}\n    volumes:\n      - {volume}\nvolumes:\n  data:\n  ram: {{driver_opts: {{type: tmpfs, device: tmpfs}}}}\n"
        )
    }
}

impl Program {
    /// All programs.
    pub const ALL: [Self; 5] = [Self::Postgres, Self::Mariadbd, Self::Mysqld, Self::Redis, Self::Compose];

    /// The system whose settings the files have.
    #[must_use]
    pub fn system(self) -> crate::System {
        match self {
            Self::Postgres => crate::System::Postgresql,
            Self::Mariadbd => crate::System::Mariadb,
            Self::Mysqld => crate::System::Mysql,
            Self::Redis | Self::Compose => crate::System::Redis,
        }
    }

    /// The name of its recording.
    #[must_use]
    pub fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// Draws files for it.
    #[must_use]
    pub fn draw(self, seed: u64) -> Vec<(String, String)> {
        let mut draw = Draw(Pcg32::seed_from_u64(seed));
        let (main, other, includes, head, line): (_, _, _, _, fn(&mut Draw) -> String) = match self {
            Self::Compose => return vec![("compose.yaml".to_owned(), draw.compose())],
            Self::Postgres => (
                "postgresql.conf",
                "conf.d/a.conf",
                "include 'conf.d/a.conf'|include_dir 'conf.d'",
                "",
                Draw::postgresql,
            ),
            Self::Redis => {
                ("redis.conf", "conf.d/a.conf", "include conf.d/a.conf|include conf.d/*.conf", "", Draw::redis)
            }
            Self::Mysqld => {
                ("my.cnf", "conf.d/a.cnf", "!include conf.d/a.cnf|!includedir conf.d", "[mysqld]\n", Draw::mysql)
            }
            Self::Mariadbd => {
                ("my.cnf", "conf.d/a.cnf", "!include conf.d/a.cnf|!includedir conf.d", "[mysqld]\n", Draw::mariadb)
            }
        };
        let mut files = vec![(main.to_owned(), format!("{head}{}", draw.lines(line)))];
        if draw.one("a|b") == "a" {
            let _ = write!(files[0].1, "{}\n{}", draw.one(includes), draw.lines(line));
            files.push((other.to_owned(), format!("{head}{}", draw.lines(line))));
        }
        if self == Self::Postgres && draw.one("a|b|c") == "a" {
            files.push(("postgresql.auto.conf".to_owned(), draw.lines(line)));
        }
        files
    }

    fn path(self) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("files/{}.toml", self.name()))
    }

    /// Reads its recording.
    ///
    /// # Errors
    /// If there is none.
    pub fn load(self) -> Result<Vec<Comparison>> {
        let load = || -> Result<Recorded> { Ok(toml::from_str(&fs::read_to_string(self.path())?)?) };
        Ok(load().with_context(|| self.path().display().to_string())?.comparisons)
    }

    /// Replaces its recording.
    ///
    /// # Errors
    /// If the file can't be written.
    pub fn save(self, comparisons: &[Comparison]) -> Result<()> {
        let mut text = format!("{}\ncomparisons = [\n", crate::row::RECORDED);
        for Comparison { files, view } in comparisons {
            let files: Vec<[&String; 2]> = files.iter().map(|(name, text)| [name, text]).collect();
            writeln!(text, "  {{ files = {files:?}, view = {view:?} }},")?;
        }
        Ok(fs::write(self.path(), text + "]\n")?)
    }

    /// Whether the product has read the files, rather than refusing them or reporting them as not read.
    ///
    /// # Errors
    /// If it reads them whole, but not as the program does.
    pub fn agrees(self, Comparison { files, view }: &Comparison) -> Result<bool> {
        let system: System = self.system().model();
        let read = |files: &[(&str, &str)]| read_files(files, Some(system)).ok();
        let given: Vec<(&str, &str)> = files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
        let Some(ours) = read(&given).filter(|reading| reading.gaps.is_empty()) else { return Ok(false) };
        let theirs = read(&[("", view)])
            .filter(|reading| !view.is_empty() && (self != Self::Compose || reading.gaps.is_empty()));
        let theirs = theirs.with_context(|| format!("{files:?} are read, but the program's view is {view:?}"))?;
        for setting in system.settings().iter().filter(|setting| setting.source != Source::Deployment) {
            let [ours, theirs] = [&ours, &theirs].map(|reading| reading.configuration.text(setting.name));
            ensure!(ours == theirs, "in {files:?}, {} is {theirs:?} and not {ours:?}", setting.name);
        }
        Ok(true)
    }
}
