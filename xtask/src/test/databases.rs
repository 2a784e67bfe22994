//! Runs the cases of `tests/databases/` on real database servers.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};

use crate::project::{self, Project};
use crate::setup;
use crate::system::apt;
use crate::system::process::{command, find, output, quietly};
use crate::tally::Tally;

/// Unlike Debian's packages, these start no system service.
const PACKAGES: [&str; 11] = [
    "postgresql=18",
    "redis-server=8",
    "etcd=3.4",
    "mysql-server=9",
    "mysql-client=9",
    "mongodb=8",
    "python=3.12",
    "pip",
    "psycopg2",
    "nodejs=26",
    "docker-compose",
];
/// From its makers, on `PyPI`.
const PATRONI: &str = "patroni[etcd3]==4.1.*";
/// From its makers, on npm.
const MONGOSH: &str = "mongosh@2";
/// conda-forge has no MariaDB server, and these of Debian's packages start no service.
const MARIADB: [&str; 2] = ["mariadb-server-core", "mariadb-client-core"];

/// Under root the servers run as `nobody`, who can't read root's own cache.
const SHARED_CACHE: &str = "/var/cache/replicarium";

/// Installs the servers if they are missing, and runs the cases with `filter` in their names.
pub fn test(project: &Project, filter: Option<&str>) -> Result<Tally> {
    ensure!(cfg!(target_os = "linux"), "the database cases run only on Linux");
    let programs = install()?;
    let mut cargo = command("nice");
    cargo.current_dir(project.root()).args(["cargo", "run", "--package", "database-cases", "--features", "runner"]);
    Tally::run_command(cargo.arg("--").arg(programs).args(filter))
}

/// Returns the folder with the programs.
fn install() -> Result<PathBuf> {
    apt::install(&MARIADB).context("MariaDB comes from Debian's packages")?;
    let is_root = output(command("id").arg("-u")).as_deref() == Some("0");
    let environment = if is_root { PathBuf::from(SHARED_CACHE) } else { project::cache() }.join("databases");
    let programs = environment.join("bin");
    let marker = environment.join("installed.txt");
    let wanted = format!("{} {PATRONI} {MONGOSH}", PACKAGES.join(" "));
    if fs::read_to_string(&marker).is_ok_and(|installed| installed == wanted) {
        return Ok(programs);
    }
    find("micromamba").context("the database servers come from conda-forge; install micromamba first")?;
    setup::conda_install(&environment, &PACKAGES)?;
    quietly(command(programs.join("python")).args(["-m", "pip", "install", "--quiet", PATRONI]), None)?;
    let mut npm = command("npm");
    npm.args(["install", "--global", "--no-audit", "--no-fund", "--ignore-scripts", MONGOSH, "--prefix"]);
    quietly(npm.arg(&environment), None)?;
    fs::write(&marker, wanted).with_context(|| format!("{} can't be written", marker.display()))?;
    Ok(programs)
}
