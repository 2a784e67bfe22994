//! Drives MySQL or MariaDB with its own client. Each key is a row of one table.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, bail};
use database_cases::{Action, Answer, Condition, Node, System};

use super::client::{Client, Programs, Reply};
use super::cluster::Cluster;
use super::driver::{Driver, Keys, keys};
use super::wait;

pub const MARIADBD: &str = "/usr/sbin/mariadbd";

pub struct Mysql {
    is_mariadb: bool,
}

impl Mysql {
    pub fn for_system(system: System) -> &'static Self {
        if system == System::Mariadb { &Self { is_mariadb: true } } else { &Self { is_mariadb: false } }
    }

    fn either<T>(&self, mysql: T, mariadb: T) -> T {
        if self.is_mariadb { mariadb } else { mysql }
    }

    fn template(&self) -> &'static str {
        self.either("mysql-template", "mariadb-template")
    }

    /// A small server that reads no file of this machine.
    fn server(&self, programs: &Programs, program: &str, data: &Path) -> Command {
        let mut server = programs.command(program);
        server.args(["--no-defaults", "--innodb-buffer-pool-size=16M", "--innodb-use-native-aio=OFF"]);
        server.args(self.either::<&[_]>(
            &["--innodb-redo-log-capacity=8M", "--secure-file-priv=NULL"],
            &["--innodb-log-file-size=8M"],
        ));
        server.arg(format!("--datadir={}", data.display()));
        server
    }

    pub fn create_template(&self, programs: &Programs, shared: &Path) -> Result<()> {
        let data = shared.join(self.template());
        let script = shared.join("create.sql");
        fs::write(&script, "CREATE DATABASE d;\nCREATE TABLE d.t (k VARCHAR(20) PRIMARY KEY);\n")?;
        let mut initialize = self.server(programs, self.either("mysqld", "/usr/bin/mariadb-install-db"), &data);
        initialize.args(self.either(
            ["--initialize-insecure", "--skip-log-bin"],
            ["--auth-root-authentication-method=normal", "--skip-test-db"],
        ));
        initialize.arg(format!("--{}={}", self.either("init-file", "extra-file"), script.display()));
        Client::start(&mut initialize, "")?.finish()?.success().context("the data folder can't be initialized")?;
        // It holds the server's UUID, which each copy must choose anew.
        if self.is_mariadb { Ok(()) } else { Ok(fs::remove_file(data.join("auto.cnf"))?) }
    }

    /// The client's program, and its options for a port.
    pub fn client(&self, port: u16) -> (&'static str, Vec<String>) {
        let options =
            ["--no-defaults", "--user=root", "--host=127.0.0.1", self.either("--ssl-mode=DISABLED", "--skip-ssl")];
        (
            self.either("mysql", "/usr/bin/mariadb"),
            options.map(str::to_owned).into_iter().chain([format!("--port={port}")]).collect(),
        )
    }

    fn send(&self, cluster: &Cluster, node: Node, statements: &str) -> Result<Client> {
        let (program, options) = self.client(cluster.port(node).direct);
        let mut client = cluster.programs.command(program);
        Client::start(client.args(options).args(["--batch", "--skip-column-names", "--execute", statements]), "")
    }

    fn ask(&self, cluster: &Cluster, node: Node, statements: &str) -> Result<Reply> {
        self.send(cluster, node, statements)?.finish()
    }

    fn follow(&self, cluster: &Cluster, node: Node, source: Node) -> Result<()> {
        let change = self.either(
            "REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, \
             SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 1000, SOURCE_PORT",
            "MASTER TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'root', MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1, MASTER_PORT",
        );
        let statements = format!("STOP REPLICA; CHANGE {change} = {}; START REPLICA", cluster.port(source).proxied);
        self.ask(cluster, node, &statements)?.success().map(drop)
    }

    /// Only the source gets the settings. A replica with `rpl_semi_sync_source_enabled` would wait for replicas of its own.
    fn lead(&self, cluster: &Cluster, node: Node) -> Result<()> {
        let settings = cluster.case.settings.iter().map(|(name, value)| format!("SET GLOBAL {name} = {value};"));
        let rest = "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF";
        self.ask(cluster, node, &settings.chain([rest.to_owned()]).collect::<String>())?.success().map(drop)
    }
}

impl Driver for Mysql {
    fn versions(&self, programs: &Programs) -> Result<Vec<String>> {
        let (name, program) = self.either(("MySQL", "mysqld"), ("MariaDB", MARIADBD));
        Ok(vec![programs.version(name, program)?])
    }

    fn set_up(&self, cluster: &mut Cluster) -> Result<()> {
        for node in cluster.case.data_nodes() {
            cluster.copy_data(self.template(), node)?;
            self.start(cluster, node, None)?;
            if node != Node::FIRST {
                self.follow(cluster, node, Node::FIRST)?;
            }
        }
        let streams = "SHOW PROCESSLIST";
        let all = usize::from(cluster.case.nodes) - 1;
        wait::until("the replicas", || {
            Ok(self.ask(cluster, Node::FIRST, streams)?.output.matches("Binlog Dump").count() == all)
        })
    }

    fn start(&self, cluster: &mut Cluster, node: Node, _: Option<&str>) -> Result<()> {
        let folder = cluster.folder(node);
        let port = cluster.port(node).direct;
        let settings = &cluster.case.settings;
        let mut server = self.server(cluster.programs, self.either("mysqld", MARIADBD), &folder.join("data"));
        server.args(["--bind-address=127.0.0.1", "--socket=socket", "--performance-schema=OFF", "--relay-log=relay"]);
        server.args(self.either::<&[_]>(
            &["--mysqlx=OFF", "--gtid-mode=ON", "--enforce-gtid-consistency=ON"],
            &["--log-bin=log", "--log-slave-updates"],
        ));
        if settings.keys().any(|name| name.starts_with("rpl_semi_sync")) {
            server.args(self.either::<&[_]>(
                &["--plugin-load=semisync_source.so;semisync_replica.so", "--rpl-semi-sync-replica-enabled=ON"],
                &["--rpl-semi-sync-slave-enabled=ON"],
            ));
        }
        if node == Node::FIRST {
            server.args(settings.iter().map(|(name, value)| format!("--{name}={value}")));
        } else {
            server.arg(self.either("--super-read-only=ON", "--read-only=ON"));
        }
        cluster.spawn(node, server.args([format!("--port={port}"), format!("--server-id={port}")]))?;
        wait::until(&format!("{node} to accept connections"), || Ok(self.ask(cluster, node, "SELECT 1")?.is_success))
    }

    fn write(&self, cluster: &Cluster, node: Node, key: &str, _: Option<&str>) -> Result<Client> {
        self.send(cluster, node, &format!("INSERT INTO d.t VALUES ('{key}')"))
    }

    fn delete(&self, cluster: &Cluster, node: Node, key: &str) -> Result<Client> {
        self.send(cluster, node, &format!("DELETE FROM d.t WHERE k = '{key}'"))
    }

    fn answer(&self, reply: &Reply) -> Result<Answer> {
        Ok(match reply.errors.split([' ', ':']).nth(1) {
            _ if reply.is_success => Answer::Acknowledged,
            Some("1290") => Answer::ReadOnly,
            Some("2003" | "2013") => Answer::Failed,
            _ => bail!("unexpected reply: {reply:?}"),
        })
    }

    fn read(&self, cluster: &Cluster, node: Node, _: Option<&str>) -> Result<Option<Keys>> {
        Ok(self.ask(cluster, node, "SELECT k FROM d.t")?.ok().map(|output| keys(&output)))
    }

    fn holds(&self, cluster: &Cluster, node: Node, condition: &Condition) -> Result<bool> {
        match condition {
            Condition::Primary => Ok(self.ask(cluster, node, "SELECT @@read_only")?.output == "0"),
            _ => bail!("MySQL has no condition {condition:?}"),
        }
    }

    fn administer(&self, cluster: &Cluster, action: &Action) -> Result<()> {
        match *action {
            Action::Promote(node) => self.lead(cluster, node),
            Action::Point(node, source) => self.follow(cluster, node, source),
            _ => bail!("MySQL has no step {action:?}"),
        }
    }
}
