//! Finds a node's processes and sockets in `/proc`.
//!
//! A process belongs to the node in whose temporary folder it runs. Process groups would not do, because each
//! child of `postgres` starts its own session.

use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use rustix::net::netlink::SOCK_DIAG;
use rustix::net::{AddressFamily, SocketFlags, SocketType, socket_with};
use rustix::process::{Gid, Pid, Signal, Uid, geteuid, kill_process};
use rustix::thread::{set_thread_groups, set_thread_res_gid, set_thread_res_uid};

const NOBODY: u32 = 65534;

/// Under root, switches this thread and all that it starts to the user `nobody`, since `postgres` refuses to run as root.
///
/// The main thread keeps its user, so that it can write the outcomes into the checkout.
pub fn drop_root_privileges() -> Result<()> {
    if !geteuid().is_root() {
        return Ok(());
    }
    let user = Uid::from_raw(NOBODY);
    let group = Gid::from_raw(NOBODY);
    set_thread_groups(&[])
        .and_then(|()| set_thread_res_gid(group, group, group))
        .and_then(|()| set_thread_res_uid(user, user, user))
        .context("root can't switch to the user nobody; run the cases as a normal user")
}

pub fn in_folder(folder: &Path) -> Vec<Pid> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse::<i32>().ok());
    pids.filter(|pid| fs::read_link(format!("/proc/{pid}/cwd")).is_ok_and(|cwd| cwd.starts_with(folder)))
        .filter_map(Pid::from_raw)
        .collect()
}

/// Returns whether there was any process to signal.
pub fn signal_all(folder: &Path, signal: Signal) -> bool {
    let pids = in_folder(folder);
    for &pid in &pids {
        // It may have exited since.
        let _ = kill_process(pid, signal);
    }
    !pids.is_empty()
}

/// Stops all processes. The second pass catches a child that was forked during the first.
pub fn freeze(folder: &Path) {
    signal_all(folder, Signal::STOP);
    signal_all(folder, Signal::STOP);
}

/// Kills all processes, and freezes them first so that none can react to the death of another.
pub fn kill_all(folder: &Path) {
    freeze(folder);
    let start = Instant::now();
    while signal_all(folder, Signal::KILL) && start.elapsed() < Duration::from_secs(60) {
        thread::sleep(Duration::from_millis(10));
    }
}

/// The name in `/proc/PID/fd` of the socket between two ports of 127.0.0.1. With `remote` 0, it is a listening socket.
///
/// This asks `sock_diag(7)` for the one socket. Reading `/proc/net/tcp` for each connection would starve the servers.
pub fn socket(local: u16, remote: u16) -> io::Result<Option<String>> {
    const SOCK_DIAG_BY_FAMILY: [u8; 2] = 20_u16.to_ne_bytes();
    const LOOPBACK: [u8; 16] = [127, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
    // `nlmsghdr`: the length, the type, `NLM_F_REQUEST`, and no sequence number or sender.
    let header = [&72_u32.to_ne_bytes()[..], &SOCK_DIAG_BY_FAMILY, &1_u16.to_ne_bytes(), &[0; 8]].concat();
    // `inet_diag_req_v2`: IPv4, TCP, any state, both ends, any interface, and no cookie.
    let ports = [local.to_be_bytes(), remote.to_be_bytes()].concat();
    let request = [&header[..], &[2, 6, 0, 0], &[0xff; 4], &ports, &LOOPBACK, &LOOPBACK, &[0; 4], &[0xff; 8]].concat();
    let kernel = socket_with(AddressFamily::NETLINK, SocketType::DGRAM, SocketFlags::CLOEXEC, Some(SOCK_DIAG))?;
    let mut kernel = File::from(kernel);
    kernel.write_all(&request)?;
    let mut reply = [0; 1024];
    let is_found = kernel.read(&mut reply)? >= 88 && reply[4..6] == SOCK_DIAG_BY_FAMILY;
    let inode = u32::from_ne_bytes([reply[84], reply[85], reply[86], reply[87]]);
    Ok((is_found && inode != 0).then(|| format!("socket:[{inode}]")))
}

pub fn has_socket(pid: Pid, socket: &str) -> bool {
    let mut files = fs::read_dir(format!("/proc/{}/fd", pid.as_raw_nonzero())).into_iter().flatten().flatten();
    files.any(|file| fs::read_link(file.path()).is_ok_and(|target| target == Path::new(socket)))
}
