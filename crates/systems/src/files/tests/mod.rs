//! What holds for all formats.

mod cases;
mod formats;
mod forms;
mod status;

use super::{FILE_BYTES_LIMIT, Reading, read_files};
use crate::configuration::Configuration;
use crate::setting::{Source, Support};
use crate::system::System;

fn read(files: &[(&str, &str)]) -> Reading {
    read_files(files, None).unwrap_or_else(|error| panic!("{files:?}: {error}"))
}

#[track_caller]
fn assert_value(files: &[(&str, &str)], name: &str, expected: &str) {
    assert_eq!(read(files).configuration.text(name), expected, "{files:?}");
}

#[track_caller]
fn assert_note(files: &[(&str, &str)], expected: &str) {
    let notes = read(files).notes;
    assert!(notes.iter().any(|note| note.contains(expected)), "{notes:?}");
}

#[track_caller]
fn assert_error(files: &[(&str, &str)], expected: &str) {
    let error = read_files(files, None).expect_err(expected).to_string();
    assert!(error.contains(expected), "{error}");
}

#[track_caller]
fn assert_gap(files: &[(&str, &str)], expected: &str) {
    let gaps = read(files).gaps;
    assert!(gaps.iter().any(|gap| gap.note.contains(expected)), "{gaps:?}");
}

const SAMPLES: [(System, &str); 14] = [
    (
        System::PostgreSql,
        "auth:\n  postgresPassword: hunter2\nprimary:\n  configuration: |\n    fsync = off\n    primary_conninfo = 'hunter2'\n",
    ),
    (System::MySql, "[client]\npassword=hunter2\n[mysqld]\nsync_binlog=0\nreport_host=hunter2\n!include hunter2\n"),
    (System::MongoDb, "mongodb://user:hunter2@hunter2/hunter2?w=1&x=hunter2\n"),
    (System::MongoDb, "{ _id: 'hunter2', members: [{ _id: 0, host: 'hunter2' }] }\n"),
    (System::Redis, "1) \"requirepass\"\n2) \"hunter2\"\n3) \"appendonly\"\n4) \"yes\"\n"),
    (
        System::Redis,
        "services:\n  hunter2:\n    image: redis\n    command: redis-server --appendonly yes --requirepass hunter2\n    environment: [A=hunter2]\n",
    ),
    (
        System::PostgreSql,
        "name|setting|source\nserver_version|18.1 hunter2|\nfsync|off|\nin recovery|false|hunter2\nstandby|streaming async 0 hunter2|hunter2\n",
    ),
    (
        System::Kafka,
        "apiVersion: v1\nkind: ConfigMap\ndata:\n  hunter2.properties: |\n    acks=1\n    ssl.key.password=hunter2\n",
    ),
    (
        System::PostgreSql,
        "primary_conninfo = 'password=hunter2'\narchive_command = 'push hunter2'\nfsync = off\ninclude 'hunter2'\n",
    ),
    (
        System::Patroni,
        "scope: hunter2\nbootstrap:\n  dcs:\n    ttl: 40\npostgresql:\n  parameters: {archive_command: &a hunter2, fsync: off}\n",
    ),
    (System::Kafka, "acks=1\nssl.key.password=hunter2\ntransactional.id=\\\n hunter2\n"),
    (
        System::Redis,
        "appendonly yes\nrequirepass \"hunter2\"\nsentinel monitor hunter2 hunter2 1 2\nsentinel auth-pass hunter2 hunter2\n",
    ),
    (System::Etcd, "pre-vote: true\nauth-token: hunter2\ninitial-cluster: hunter2=http://hunter2\n"),
    (System::Cassandra, "commitlog_sync: batch\nserver_encryption_options:\n  keystore_password: hunter2\n"),
];

#[test]
fn defaults_and_choices_are_canonical() {
    for &system in System::LIST {
        let mut configuration = Configuration::new(system);
        assert_eq!((configuration.changed(), configuration.check()), (vec![], Ok(())));
        for setting in system.settings() {
            assert!(setting.choices.contains(&setting.default), "{setting:?}");
            assert_eq!(setting.reason.is_empty(), setting.support == Support::Modelled, "{setting:?}");
            for choice in setting.choices {
                configuration.set(setting.name, choice).unwrap();
                assert_eq!(configuration.text(setting.name), *choice);
            }
        }
    }
}

#[test]
fn the_line_of_a_main_setting_reads_back() {
    for system in [System::PostgreSql, System::MySql, System::Kafka, System::Redis, System::Etcd] {
        for setting in
            system.settings().iter().filter(|setting| setting.is_main && setting.source != Source::Deployment)
        {
            let mut configuration = Configuration::new(system);
            for choice in setting.choices {
                configuration.set(setting.name, choice).unwrap();
                assert_value(&[("", &configuration.line(setting.name))], setting.name, choice);
            }
        }
    }
}

#[test]
fn pasted_text_is_recognized_with_either_line_end() {
    for (system, text) in SAMPLES {
        let reading = read(&[("", text)]);
        assert_eq!(reading.configuration.system(), system);
        assert_ne!(reading.configuration.changed(), Vec::<(&str, &str)>::new());
        assert_eq!(read(&[("", &text.replace('\n', "\r\n"))]), reading);
    }
    assert_error(&[("", "port 5432")], "not clear which system");
    assert_error(&[("", "fsync = on\nappendonly yes")], "not clear which system");
    assert_error(&[("a", "fsync = on"), ("b", "acks=1")], "b: this configures Kafka, not PostgreSQL");
    assert!(read_files(&[("", "fsync = off")], Some(System::Kafka)).is_err());
}

#[test]
#[ignore = "slow"]
fn no_typo_causes_a_panic_or_reveals_a_password() {
    for (system, text) in SAMPLES {
        for at in 0..text.len() {
            for typo in ["", "\n", "'", "\"", "\\", "é"] {
                let damaged = format!("{}{typo}{}", &text[..at], &text[at + 1..]);
                let result = format!("{:?}", read_files(&[("", &damaged)], Some(system)));
                assert!(!result.contains("hunt") && !result.contains("ter2"), "{damaged}: {result}");
            }
        }
    }
}

#[test]
fn keys_are_listed_in_order_with_only_the_values_in_use() {
    let reading =
        read(&[("", "synchronous_commit = off\nwork_mem = 1MB\nhot_standby = off\nsynchronous_commit = local")]);
    let keys: Vec<_> =
        reading.keys.iter().map(|key| (key.line, key.value.as_deref(), key.support == Support::Ignored)).collect();
    assert_eq!(keys, [(1, None, true), (3, None, true), (4, Some("local"), false)]);
    assert_eq!(reading.configuration.changed(), [("synchronous_commit", "local"), ("standbys", "0")]);
    assert!(reading.notes.iter().any(|note| note.contains("`hot_standby` is changed but not simulated")));
}

#[test]
fn near_misses_and_templates_are_reported() {
    assert_note(&[("postgresql.conf", "synchronus_commit = off")], "Did you mean `synchronous_commit`?");
    assert_note(&[("server.properties", "min.in.sync.replicas=2")], "Did you mean `min.insync.replicas`?");
    assert_note(
        &[("server.properties", "node.id=1\nKAFKA_MIN_INSYNC_REPLICAS=2")],
        "line 2: This looks like `min.insync.replicas`",
    );
    for text in [
        "\nacks=${ACKS}",
        "\nfsync = {{ fsync }}",
        "\nttl: {{ ttl }}",
        "\n{% if a %}\nacks=1",
        "postgresql:\n  parameters: ${ALL}",
    ] {
        assert_error(&[("", text)], "line 2: this line is part of a template");
    }
}

#[test]
fn input_beyond_the_limits_is_refused() {
    assert_error(&[], "1 to 64");
    assert_error(&[("redis.conf", &"#".repeat(FILE_BYTES_LIMIT + 1))], "1 MiB");
    let services: Vec<String> = (0..65).map(|number| format!("  s{number}: {{image: redis}}\n")).collect();
    assert_error(&[("", &format!("services:\n{}", services.concat()))], "64 servers");
    assert_error(&[("redis.conf", "s\0a\0")], "UTF-16");
    assert_error(&[("redis.conf", &"port 1\n".repeat(6_000))], "5000 keys");
    assert_error(&[("patroni.yml", &"- ".repeat(10_000))], "32 levels");
    let doubling: Vec<String> =
        (0..60).map(|level| format!("k{0}: &a{0} [*a{level}, *a{level}]\n", level + 1)).collect();
    assert_error(&[("patroni.yml", &format!("k: &a0 x\n{}", doubling.concat()))], "aliases expanded");
    assert_error(&[("redis.conf", "include b"), ("b", "include redis.conf")], "cycle");
}
