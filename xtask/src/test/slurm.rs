//! Tests `contrib/slurm/` against a real Slurm.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use crate::project::Project;
use crate::system::apt;
use crate::system::process::tee;
use crate::system::root::Root;
use crate::tally::Tally;
use crate::test::native;

const PACKAGES: [&str; 5] = ["slurmctld", "slurmd", "slurm-client", "munge", "iproute2"];

/// With this file, Debian would start the daemons on the machine's own network as soon as they are installed.
const SYSTEM_CONFIGURATION: &str = "/etc/slurm/slurm.conf";

/// The daemons get only a loopback interface, and the kernel ends them all when the test ends.
const UNSHARE: [&str; 6] = ["unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"];

/// The time limit. Process 1 of a namespace ignores gentler signals.
const TIMEOUT: [&str; 3] = ["--foreground", "--signal=KILL", "15m"];

/// Installs Slurm if it is missing, and runs `tests/slurm/` in a cluster of one node.
pub fn test(project: &Project) -> Result<Tally> {
    ensure!(
        !Path::new(SYSTEM_CONFIGURATION).exists(),
        "this machine has {SYSTEM_CONFIGURATION}; run the test on one that is not part of a Slurm cluster"
    );
    apt::install(&PACKAGES).context("Debian's Slurm can't be installed")?;
    let program = native::command_line(project)?;
    let scripts = ["cluster.sh", "array.sh"].map(|name| project.root().join("tests/slurm").join(name));
    let [start, test] = scripts.each_ref().map(|script| script.display());
    let typed = format!("sudo {} {start} {test} {}", UNSHARE.join(" "), program.display());
    let mut cluster = Root::request(&typed)?.command("timeout");
    cluster.args(TIMEOUT).args(UNSHARE).args(scripts).arg(program);
    let mut tally = Tally::default();
    let status = tee(&mut cluster, |line| tally.passed += u64::from(line.starts_with("ok ")))?;
    Ok(tally.with_suite_result(status.success()))
}
