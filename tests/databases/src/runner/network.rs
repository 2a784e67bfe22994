//! The TCP proxy through which nodes reach each other.
//!
//! Sentinel and etcd pass addresses on, so a node must have the same address for all its peers. The proxy
//! therefore identifies the caller by the process that owns the connection.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::{io, process, thread};

use anyhow::{Context as _, Result};
use database_cases::Node;
use rustix::process::Pid;

use super::processes;

/// Linux gives outgoing connections ports from 32768 up, so none of them takes a server's port while the server is down.
const FIRST_PORT: u32 = 20_000;
const PORTS: u32 = 12_000;

/// One port of a server.
#[derive(Clone, Copy)]
pub struct Port {
    /// Where the server listens. Clients connect here.
    pub direct: u16,
    /// Where the proxy listens. Other nodes connect here.
    pub proxied: u16,
}

pub struct Network {
    folders: BTreeMap<Node, PathBuf>,
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    /// Both directions of each cut link.
    cuts: BTreeSet<(Node, Node)>,
    /// How often each node's processes have ended.
    exits: BTreeMap<Node, u32>,
    /// The result of the last search for the nodes' processes.
    processes: Vec<(Node, Pid)>,
    listeners: Vec<u16>,
    is_closed: bool,
}

impl Network {
    pub fn new(folders: BTreeMap<Node, PathBuf>) -> Arc<Self> {
        Arc::new(Self { folders, state: Mutex::default(), changed: Condvar::new() })
    }

    /// Chooses a free port for a node, and starts a proxy in front of it.
    pub fn add_port(self: &Arc<Self>, node: Node) -> Result<Port> {
        let direct = free_port()?;
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let port = Port { direct, proxied: listener.local_addr()?.port() };
        self.state().listeners.push(port.proxied);
        let network = Arc::clone(self);
        thread::spawn(move || {
            for caller in listener.incoming().take_while(|_| !network.state().is_closed).flatten() {
                let network = Arc::clone(&network);
                // An error closes the connection, and the caller tries again.
                thread::spawn(move || network.connect(&caller, node, port));
            }
        });
        Ok(port)
    }

    /// Whether one of the node's own processes listens on this port.
    pub fn is_listening(&self, node: Node, port: Port) -> io::Result<bool> {
        Ok(self.owner(port.direct, 0)? == Some(node))
    }

    /// The node that has the socket between two ports.
    fn owner(&self, local: u16, remote: u16) -> io::Result<Option<Node>> {
        let Some(socket) = processes::socket(local, remote)? else { return Ok(None) };
        let find = |known: &[(Node, Pid)]| {
            known.iter().find(|(_, pid)| processes::has_socket(*pid, &socket)).map(|(node, _)| *node)
        };
        let known = self.state().processes.clone();
        Ok(find(&known).or_else(|| {
            let mut known = Vec::new();
            for (&node, folder) in &self.folders {
                known.extend(processes::in_folder(folder).into_iter().map(|pid| (node, pid)));
            }
            self.state().processes.clone_from(&known);
            find(&known)
        }))
    }

    pub fn cut(&self, one: Node, other: Node) {
        self.state().cuts.extend([(one, other), (other, one)]);
    }

    pub fn heal(&self) {
        self.state().cuts.clear();
        self.changed.notify_all();
    }

    /// Discards what the node has sent into a cut link.
    pub fn note_exit(&self, node: Node) {
        let mut state = self.state();
        *state.exits.entry(node).or_default() += 1;
        state.processes.retain(|(owner, _)| *owner != node);
    }

    /// Ends the proxy's threads.
    pub fn close(&self) {
        self.state().is_closed = true;
        self.heal();
        let listeners = std::mem::take(&mut self.state().listeners);
        for port in listeners {
            // This only wakes the thread that accepts connections.
            let _ = TcpStream::connect((Ipv4Addr::LOCALHOST, port));
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Blocks while the link is cut, and returns whether it was.
    fn wait_for_link(&self, from: Node, to: Node) -> bool {
        let is_cut = |state: &mut State| state.cuts.contains(&(from, to));
        let mut state = self.state();
        let was_cut = is_cut(&mut state);
        drop(self.changed.wait_while(state, is_cut));
        was_cut
    }

    fn connect(&self, caller: &TcpStream, to: Node, port: Port) -> io::Result<()> {
        let Some(from) = self.owner(caller.peer_addr()?.port(), port.proxied)? else { return Ok(()) };
        // A real handshake would not have crossed the cut, so nothing that the caller sent may arrive later.
        if self.wait_for_link(from, to) || !self.is_listening(to, port)? {
            return Ok(());
        }
        let server = TcpStream::connect((Ipv4Addr::LOCALHOST, port.direct))?;
        caller.set_nodelay(true)?;
        server.set_nodelay(true)?;
        thread::scope(|scope| {
            scope.spawn(|| self.forward((from, caller), (to, &server)));
            self.forward((to, &server), (from, caller));
        });
        Ok(())
    }

    /// Copies one direction. A cut delays the bytes until it heals, as TCP's retransmissions would.
    fn forward(&self, (from, mut source): (Node, &TcpStream), (to, mut sink): (Node, &TcpStream)) {
        let exits = || self.state().exits.get(&from).copied();
        let exits_at_start = exits();
        let mut buffer = [0; 16 * 1024];
        loop {
            let length = source.read(&mut buffer).unwrap_or(0);
            let is_lost = self.wait_for_link(from, to) && exits() != exits_at_start;
            if length == 0 || is_lost || sink.write_all(&buffer[..length]).is_err() {
                break;
            }
        }
        // This ends the other direction too. It fails only if the socket is already closed.
        let _ = sink.shutdown(Shutdown::Both);
    }
}

/// A port that is free now, and that this run has not used yet. Concurrent runs start at different ports.
fn free_port() -> Result<u16> {
    static TRIED: AtomicU32 = AtomicU32::new(0);
    let next = |_| FIRST_PORT + (process::id() % PORTS * 1009 + TRIED.fetch_add(1, Ordering::Relaxed)) % PORTS;
    let mut ports = (0..PORTS).map(next).filter_map(|port| u16::try_from(port).ok());
    ports.find(|&port| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok()).context("no port is free")
}
