//! Drives `mongod` over its wire protocol, since conda-forge has no shell. Each key is a document. `s1` is an arbiter.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};

use anyhow::{Result, bail, ensure};
use bson::{Bson, Document, doc};
use database_cases::{Answer, Condition, Node};

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;
use super::driver::{Driver, Keys};
use super::wait;

const OP_MSG: u32 = 2013;
/// The message's header, its flags and the kind of its one section.
const HEAD_BYTES: usize = 21;

pub struct Mongodb;

/// Sends one command. Any kind of error in the reply is an error.
fn command(port: u16, command: &Document) -> Result<Document> {
    let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    let body = command.to_vec()?;
    let head = [u32::try_from(HEAD_BYTES + body.len())?, 1, 0, OP_MSG, 0].map(u32::to_le_bytes).concat();
    stream.write_all(&[&head[..], &[0], &body].concat())?;
    stream.read_exact(&mut [0; HEAD_BYTES])?;
    let reply = Document::from_reader(stream)?;
    ensure!(["errmsg", "writeErrors", "writeConcernError"].iter().all(|key| !reply.contains_key(key)), "{reply}");
    Ok(reply)
}

fn change(cluster: &Cluster, node: Node, mut request: Document) -> Client {
    if let Some(w) = cluster.case.settings.get("w") {
        request.insert("writeConcern", doc! { "w": w.parse().map_or_else(|_| Bson::from(w), Bson::Int32) });
    }
    let port = cluster.port(node).direct;
    Client::in_thread("a write", move || command(port, &request).map(|_| String::new()))
}

fn has_role(cluster: &Cluster, node: Node, role: &str) -> bool {
    let hello = command(cluster.port(node).direct, &doc! { "hello": 1, "$db": "admin" });
    hello.is_ok_and(|hello| hello.get_bool(role).unwrap_or(false))
}

impl Driver for Mongodb {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>> {
        Ok(vec![programs.version("MongoDB", "mongod")?])
    }

    fn set_up(&self, cluster: &mut Cluster) -> Result<()> {
        cluster.case.all_nodes().try_for_each(|node| self.replace(cluster, node))?;
        let member = |(id, node)| {
            let host = format!("127.0.0.1:{}", cluster.port(node).proxied);
            doc! { "_id": id, "host": host, "arbiterOnly": matches!(node, Node::Sentinel(_)) }
        };
        let members: Vec<Document> = (0_i32..).zip(cluster.case.all_nodes()).map(member).collect();
        let first = cluster.port(Node::FIRST).direct;
        command(first, &doc! { "replSetInitiate": { "_id": "case", "members": members }, "$db": "admin" })?;
        wait::until("n1 to lead", || {
            let is_primary = has_role(cluster, Node::FIRST, "isWritablePrimary");
            let is_secondary = |node| has_role(cluster, node, "secondary");
            if is_secondary(Node::FIRST) {
                // It fails until the others have the configuration.
                let _ = command(first, &doc! { "replSetStepUp": 1, "$db": "admin" });
            }
            Ok(is_primary && cluster.case.data_nodes().skip(1).all(is_secondary))
        })
    }

    fn start(&self, cluster: &mut Cluster, node: Node, _: Option<&str>) -> Result<()> {
        let mut mongod = cluster.programs.command("mongod");
        mongod.args(["--replSet=case", "--dbpath=data", "--bind_ip=127.0.0.1", "--nounixsocket", "--oplogSize=16"]);
        mongod.args(["--wiredTigerCacheSizeGB=0.25", "--setParameter=diagnosticDataCollectionEnabled=false"]);
        cluster.spawn(node, mongod.arg(format!("--port={}", cluster.port(node).direct)))
    }

    fn replace(&self, cluster: &mut Cluster, node: Node) -> Result<()> {
        fs::create_dir(cluster.folder(node).join("data"))?;
        self.start(cluster, node, None)
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, _: Option<&str>) -> Result<Client> {
        Ok(change(cluster, node, doc! { "insert": "keys", "documents": [{ "_id": key }], "$db": "d" }))
    }

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client> {
        Ok(change(
            cluster,
            node,
            doc! { "delete": "keys", "deletes": [{ "q": { "_id": key }, "limit": 1 }], "$db": "d" },
        ))
    }

    fn answer(&self, reply: &Reply) -> Result<Answer> {
        Ok(if reply.is_success { Answer::Acknowledged } else { Answer::Failed })
    }

    fn read(&self, cluster: &Cluster, node: Node, _: Option<&str>) -> Result<Option<Keys>> {
        let find = doc! { "find": "keys", "batchSize": 10_000, "$readPreference": { "mode": "nearest" }, "$db": "d" };
        let Ok(reply) = command(cluster.port(node).direct, &find) else { return Ok(None) };
        let documents = reply.get_document("cursor")?.get_array("firstBatch")?.iter().filter_map(Bson::as_document);
        documents.map(|document| Ok(document.get_str("_id")?.to_owned())).collect::<Result<_>>().map(Some)
    }

    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool> {
        match condition {
            Condition::Primary => Ok(has_role(cluster, node, "isWritablePrimary")),
            _ => bail!("MongoDB has no condition {condition:?}"),
        }
    }
}
