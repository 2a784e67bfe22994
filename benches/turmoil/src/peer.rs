//! The least that passes the test in turmoil. It has no disks, epochs, heartbeats or invariants.
//!
//! A packet is one byte for its kind, followed by the value. Whichever server the client asks acts as the primary.

use std::time::Duration;

use turmoil::net::UdpSocket;

const SERVERS: [&str; 3] = ["S1", "S2", "S3"];
const PORT: u16 = 9_000;
const WRITE: u8 = b'w';
const UPDATE: u8 = b'u';
const READ: u8 = b'r';
const ANSWER: u8 = b'a';
/// One tick of the simulation, so that turmoil has no idle ticks to run.
const LATENCY: Duration = Duration::from_millis(1);
const TIMEOUT: Duration = Duration::from_millis(200);

pub fn failover(writes: u32) -> turmoil::Result {
    let mut sim = turmoil::Builder::new()
        .simulation_duration(Duration::from_secs(600))
        .min_message_latency(LATENCY)
        .max_message_latency(LATENCY)
        .build();
    for server in SERVERS {
        sim.host(server, move || serve(server));
    }
    sim.client("writer", async move {
        let socket = UdpSocket::bind(("0.0.0.0", PORT)).await?;
        for value in 1..=writes {
            ask(&socket, "S1", WRITE, value.to_string().as_bytes()).await?;
        }
        Ok(())
    });
    sim.run()?;
    sim.crash("S1");
    sim.client("reader", async move {
        let value = read(&UdpSocket::bind(("0.0.0.0", PORT)).await?).await?;
        if value == writes.to_string().as_bytes() { Ok(()) } else { Err("the last write was lost".into()) }
    });
    sim.run()
}

async fn serve(name: &str) -> turmoil::Result {
    let socket = UdpSocket::bind(("0.0.0.0", PORT)).await?;
    let mut value = Vec::new();
    let mut packet = [0; 64];
    loop {
        let (length, from) = socket.recv_from(&mut packet).await?;
        let kind = packet[0];
        if kind != READ {
            value = packet[1..length].to_vec();
        }
        if kind == WRITE {
            let replicas = SERVERS.into_iter().filter(|server| *server != name);
            for replica in replicas.clone() {
                socket.send_to(&[&[UPDATE], &value[..]].concat(), (replica, PORT)).await?;
            }
            for _ack in replicas {
                socket.recv_from(&mut packet).await?;
            }
        }
        socket.send_to(&[&[ANSWER], &value[..]].concat(), from).await?;
    }
}

async fn read(socket: &UdpSocket) -> turmoil::Result<Vec<u8>> {
    for server in SERVERS {
        if let Ok(answer) = tokio::time::timeout(TIMEOUT, ask(socket, server, READ, &[])).await {
            return answer;
        }
    }
    Err("no server answered".into())
}

async fn ask(socket: &UdpSocket, server: &str, kind: u8, value: &[u8]) -> turmoil::Result<Vec<u8>> {
    socket.send_to(&[&[kind], value].concat(), (server, PORT)).await?;
    let mut packet = [0; 64];
    let (length, _) = socket.recv_from(&mut packet).await?;
    Ok(packet[1..length].to_vec())
}
