//! The forms that are not a server's own file.

use super::{assert_error, assert_gap, read};
use crate::files::{Gap, read_files};
use crate::system::System;

/// Checks the system, the values that differ from its defaults, and that nothing is unread but a missing volume.
#[track_caller]
fn assert_read(text: &str, expected: &str) {
    let reading = read(&[("", text)]);
    let machines = if text.contains("services:") { " machines=one" } else { "" };
    let changed: Vec<String> =
        reading.configuration.changed().iter().map(|(name, value)| format!(" {name}={value}")).collect();
    assert_eq!(
        format!("{}{}", reading.configuration.system().name(), changed.concat()),
        format!("{expected}{machines}")
    );
    let is_about_storage = |gap: &Gap| gap.note.contains("No lasting volume") && !text.contains("olume");
    assert!(reading.gaps.iter().all(is_about_storage), "{:?}", reading.gaps);
}

#[test]
fn compose_gives_commands_variables_and_the_number_of_servers() {
    let command = "services:\n  db:\n    image: postgres:17\n    command: >\n      postgres -c max_connections=9\n      -c fsync=false";
    assert_read(command, "postgresql standbys=0 fsync=off");
    assert_eq!(read(&[("", command)]).keys[0].line, 6);
    assert_read(
        "services:\n  a: {image: redis, command: [sh, -c, 'exec redis-server --save \"\" --appendonly yes']}\n  \
         b: {image: redis, command: --replicaof a 6379, deploy: {replicas: 3}}\n  c: {image: redis, command: redis-cli ping}",
        "redis appendonly=yes replicas=3 sentinels=0 save=",
    );
    assert_read(
        "x-k: &k {image: apache/kafka, environment: [KAFKA_DEFAULT_REPLICATION_FACTOR=2, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1]}\n\
         services: {a: *k, b: *k}",
        "kafka default.replication.factor=2 brokers=2",
    );
    assert_read(
        "services:\n  a: {image: 'mariadb:11', command: --log-bin --sync-binlog=1}",
        "mariadb sync_binlog=1 replicas=0 log_bin=ON",
    );
    assert_read(
        "services:\n  a: &a {image: mongo, command: mongod --replSet r}\n  b: *a\n  arbiter: *a\n  app: {image: x, environment: ['URL=mongodb://a/d?w=majority']}",
        "mongodb w=majority members=2 arbiters=1",
    );
    assert_read(
        "services:\n  a:\n    image: bitnami/postgresql\n    environment: {POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS: 1}\n  \
         b: {image: bitnami/postgresql, environment: {POSTGRESQL_REPLICATION_MODE: slave, POSTGRESQL_MASTER_HOST: a}}",
        "postgresql synchronous_standby_names=FIRST 1 (*) standbys=1",
    );
}

#[test]
fn compose_reports_what_it_cannot_see() {
    let service = |rest: &str| format!("services:\n  a:\n    image: redis\n    {rest}");
    assert_gap(&[("", &service("volumes: ['./redis.conf:/etc/redis.conf']"))], "line 4: This mounts");
    assert_gap(&[("", &service("command: /start.sh"))], "line 4: This command");
    assert_gap(&[("", &service("labels: {REDIS_APPENDONLY: 'yes'}"))], "line 4: This looks like `appendonly`");
    assert_gap(&[("", &service("ports: []\n  b: {image: redis}"))], "line 5: Nothing here makes this server a replica");
    assert_error(&[("", &service("command: --appendonly ${AOF}"))], "line 4: this line is part of a template");
    let mounted = service("volumes: ['./redis.conf:/c', 'data:/data']\n    command: redis-server /c --appendonly no");
    let reading = read(&[("compose.yml", &mounted), ("redis.conf", "appendonly yes\nappendfsync always")]);
    assert_eq!(
        (reading.configuration.text("appendonly"), reading.configuration.text("appendfsync"), reading.gaps.len()),
        ("no", "always", 0)
    );
    let both = service("ports: []\n  b: {image: bitnami/mariadb-galera}");
    assert_error(&[("", &both)], "this has MariaDB and Redis; name one");
    assert!(read_files(&[("", &both)], Some(System::Redis)).is_ok());
    assert!(read_files(&[("", &both)], Some(System::MariaDb)).unwrap_err().message.contains("Galera"));
}

#[test]
fn a_container_is_judged_by_its_program_its_tag_and_its_volume() {
    let patroni = "services:\n  a: {image: patroni}\n  b: {image: patroni}\n  c: {image: patroni, command: etcd}\n  d: {image: patroni, command: haproxy}";
    assert_eq!(read_files(&[("", patroni)], Some(System::Patroni)).unwrap().configuration.text("standbys"), "1");
    assert_read("services:\n  a: {image: 'mongo:4.4'}", "mongodb members=1 version=4");
    assert_error(&[("", "services:\n  a: {image: mongo, command: mongod --shardsvr}")], "sharded");
    let pod = |volume| {
        format!(
            "apiVersion: v1\nkind: Pod\nspec:\n  containers: [{{image: redis, volumeMounts: [{{name: a, mountPath: /data}}]}}]\n  volumes: [{{name: a, {volume}: {{}}}}]"
        )
    };
    assert_read(&pod("persistentVolumeClaim"), "redis replicas=0 sentinels=0");
    assert_gap(&[("", &pod("emptyDir"))], "line 4: No lasting volume");
}

#[test]
fn kubernetes_resources_are_read_across_documents() {
    let strimzi = "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nspec:\n  kafka:\n    storage: {type: persistent-claim}\n    config: {default.replication.factor: 3, min.insync.replicas: 2}\n\
                   ---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nspec: {replicas: 2}";
    assert_read(strimzi, "kafka default.replication.factor=2 min.insync.replicas=2");
    assert_read(
        "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nspec:\n  instances: 4\n  postgresql:\n    synchronous: {method: any, number: 1}",
        "patroni synchronous_mode_strict=true primary_start_timeout=0 use_pg_rewind=true synchronous_standby_names=ANY 1 (*) standbys=3",
    );
    assert_read(
        "apiVersion: acid.zalan.do/v1\nkind: postgresql\nspec:\n  numberOfInstances: 2\n  patroni: {synchronous_mode: true}\n  postgresql: {parameters: {fsync: 'off'}}",
        "patroni synchronous_mode=on use_pg_rewind=true standbys=1 fsync=off",
    );
    let map = "apiVersion: v1\nkind: Secret\n---\napiVersion: v1\nkind: ConfigMap\ndata:\n  redis.conf: |\n    port 1\n    appendonly yes\n  replica.conf: |\n    replicaof a 1";
    assert_eq!(
        read(&[("", map)]).configuration.changed(),
        [("appendonly", "yes"), ("replicas", "1"), ("sentinels", "0")]
    );
    assert_gap(&[("", map)], "line 10: This is named like a replica's file");
    assert_eq!(read(&[("", map)]).keys[0].line, 9);
    assert_error(
        &[("", "apiVersion: a\nkind: RedisFailover")],
        "line 2: this is a Kubernetes resource of the kind RedisFailover",
    );
}

#[test]
fn live_settings_are_read_as_the_clients_print_them() {
    assert_read(
        " name | setting | description\n------+---+---\n archive_command | (disabled) | a\n fsync | off | b\n synchronous_commit | on | c\n \
         synchronous_standby_names |  | d\n wal_keep_segments | 0 | e\n(5 rows)",
        "postgresql standbys=0 fsync=off",
    );
    assert_read(
        "name,setting,description\nfsync,on,a\nsynchronous_commit,on,\"b, c\"\nsynchronous_standby_names,\"ANY 1 (a, b)\",d",
        "postgresql synchronous_standby_names=ANY 1 (a, b)",
    );
    assert_gap(&[("", "name|setting\nfsync|on")], "The listing lacks `synchronous_commit`");
    assert_read(
        "+---+---+\n| Variable_name | Value |\n+---+---+\n| innodb_flush_log_at_trx_commit | 2 |\n| log_bin | OFF |\n| sync_binlog | 1 |",
        "mysql innodb_flush_log_at_trx_commit=2 replicas=0 log_bin=OFF",
    );
    for redis in [
        "1) \"save\"\n2) \"\"\n3) \"appendonly\"\n4) \"yes\"\n5) \"appendfsync\"\n6) \"no\"",
        "save\n\nappendonly\nyes\nappendfsync\nno\n",
        "1# \"save\" => \"\"\n2# \"appendonly\" => \"yes\"\n3# \"appendfsync\" => \"no\"",
    ] {
        assert_read(redis, "redis appendonly=yes appendfsync=no replicas=0 sentinels=0 save=");
    }
    assert_read(
        "Dynamic configs for topic a are:\n  min.insync.replicas=2 sensitive=false synonyms={DEFAULT_CONFIG:min.insync.replicas=1}",
        "kafka min.insync.replicas=2",
    );
    assert_read(
        "rs0 [primary] test> rs.conf()\n{\n\t_id: 'a', members: [{_id:0, host:'a:1', votes: 1}, {_id: 1, host: \"b:1\"}, // c\n\
         {_id: 2, host: 'c:1', arbiterOnly:true}, {_id: 3, host: 'd:1', votes: 0}],\n\
         settings: { electionTimeoutMillis: NumberLong(2000), replicaSetId: ObjectId('1f') }\n}\nrs0>",
        "mongodb members=2 arbiters=1 electionTimeoutMillis=2000",
    );
    assert_read("spring:\n  kafka:\n    producer:\n      acks: 1", "kafka acks=1");
}

#[test]
fn other_forms_are_named_and_refused() {
    assert_error(&[("main.tf", "# db\nresource \"aws_db_instance\" \"a\" {}")], "line 2: this is Terraform");
    for text in ["[mysqld]\rsync_binlog=0", "name|setting|description\rfsync|off|a"] {
        assert_error(&[("", text)], "CR alone");
    }
    assert_error(&[("redis.conf", "FROM redis")], "this is a Dockerfile");
    assert_error(&[("", "services:\n  web: {image: nginx}")], "this is a Compose file, but none");
    assert_error(
        &[("", "apiVersion: v1\n{{- if .Values.a }}\nkind: ConfigMap")],
        "line 2: this line is part of a template",
    );
}

#[test]
fn a_merged_value_keeps_its_file_and_line() {
    let base = ("a.yml", "services:\r\n  db:\r\n    image: redis\r\n");
    let reading = read(&[base, ("b.yml", "\u{feff}---\nservices:\n  db:\n    command: --appendonly yes")]);
    assert_eq!(reading.keys[0].file, "b.yml");
    assert_eq!(reading.keys[0].line, 4);
    assert_error(&[base, ("b.yml", "services:\n  db: {command: --appendonly maybe}")], "b.yml, line 2");
    assert_error(&[base, ("b.yml", "services:\n  db: a: b")], "b.yml, line 2: this is not valid YAML");
}
