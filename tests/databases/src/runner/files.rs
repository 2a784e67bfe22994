//! Has the real programs read random files.

use std::fs;

use anyhow::{Context as _, Result, ensure};
use database_cases::{Comparison, Node, Program};

use super::client::Client;
use super::cluster::Cluster;

const SEEDS: u64 = 400;
/// How many of them CI repeats.
const RECORDED: usize = 60;

/// A script that prints a program's view of the files in its folder, or fails.
fn script(program: Program) -> String {
    let variables = |server: &str| {
        format!(
            "{server} --defaults-file=my.cnf --datadir=. --verbose --help >help 2>errors; ! grep -E 'ERROR.*(variable|option|suffix|value)' errors >&2 || exit; \
             echo 'Variable_name|Value'; sed -n '/^Variables (--/,$p' help | grep -E '^(sync-binlog|innodb-flush-log-at-trx-commit|rpl-semi-sync-master-enabled) ' \
             | tr - _ | sed -E 's/ +/|/'"
        )
    };
    match program {
        Program::Postgres => "echo 'name|setting'; for name in fsync full_page_writes synchronous_commit wal_writer_delay wal_sender_timeout; \
             do value=$(postgres -D . -C $name); echo \"$name|$value\"; done"
            .to_owned(),
        Program::Mariadbd => variables(super::mysql::MARIADBD),
        Program::Mysqld => variables("mysqld"),
        Program::Redis => "redis-server redis.conf --port 0 --unixsocket socket >log & until [ -S socket ]; do kill -0 $!; sleep 0.01; done; \
             redis-cli -s socket --no-raw CONFIG GET appendonly appendfsync save min-replicas-to-write; kill -9 $!"
            .to_owned(),
        Program::Compose => "docker-compose --project-name shop config | sed \"s|$PWD|/srv|\"".to_owned(),
    }
}

/// Compares all, and returns those to record.
pub fn run(program: Program, cluster: &Cluster) -> Result<Vec<Comparison>> {
    let mut comparisons = Vec::new();
    let mut wrong = Vec::new();
    let mut read = 0;
    for seed in 0..SEEDS {
        let folder = tempfile::tempdir_in(cluster.folder(Node::FIRST))?;
        let files = program.draw(seed);
        for (name, text) in &files {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().context("a file has a folder")?)?;
            fs::write(path, text)?;
        }
        let mut bash = cluster.programs.command("/bin/bash");
        bash.args(["-e", "-o", "pipefail", "-c", &script(program)]).current_dir(&folder).env("HOME", folder.path());
        let comparison = Comparison { files, view: Client::start(&mut bash, "")?.finish()?.ok().unwrap_or_default() };
        match program.agrees(&comparison) {
            Ok(was_read) => read += u64::from(was_read),
            Err(error) => wrong.push(error.to_string()),
        }
        comparisons.push(comparison);
    }
    let refused = comparisons.iter().filter(|one| one.view.is_empty()).count();
    println!("{}: of {SEEDS} sets of files, it refuses {refused}, and the product reads {read} alike", program.name());
    ensure!(wrong.is_empty(), "{} are read differently:\n{}", wrong.len(), wrong[..wrong.len().min(12)].join("\n"));
    ensure!(4 * read > SEEDS, "too few were read to show anything");
    comparisons.truncate(RECORDED);
    Ok(comparisons)
}
