//! What real databases lose. The expected rows follow from each system's manual.

use replicarium_engine::client::Outcome;
use replicarium_engine::sim::Span;
use replicarium_engine::world::{Command, EventKind, OperationKind, ReadFrom};
use replicarium_session::analysis::DatabaseFailure::{
    Deletion, LastCopyDestroyed, Partition, PowerCut, PrimaryDestroyed, ProcessCrash, ReplicaDestroyed, StaleReplica,
    ZoneDestroyed,
};
use replicarium_session::analysis::{
    DataLoss, DatabaseAnswer, DatabaseFailure, DatabaseRow, DatabaseSearch, WriteOutage,
};
use replicarium_session::{Fulfilment, Session};
use replicarium_systems::{Configuration, Safeguard, System};

fn configuration(system: System, settings: &str) -> Configuration {
    let mut configuration = Configuration::new(system);
    for (name, value) in settings.split("; ").filter_map(|setting| setting.split_once('=')) {
        configuration.set(name, value).expect("a valid setting");
    }
    configuration
}

fn rows_of(configuration: &Configuration) -> DatabaseAnswer {
    DatabaseSearch::new(configuration).and_then(|search| search.with_remedies(false).finish()).expect("an answer")
}

fn row(answer: &DatabaseAnswer, failure: DatabaseFailure) -> &DatabaseRow {
    answer.rows.iter().find(|row| row.failure == failure).expect("the failure applies")
}

/// Replays a row's story, and has a client read back each acknowledged write. None if a read fails.
fn client_misses_a_write(row: &DatabaseRow) -> Option<bool> {
    let mut session = Session::new(&row.scenario, row.scenario.seed);
    assert!(session.check_steps().iter().all(|step| step.fulfilment == Fulfilment::Met));
    assert!(row.scenario.source.contains("\"**"), "the conclusion is not emphasized: {}", row.scenario.source);
    session.advance(session.start() + row.scenario.until);
    assert_eq!((session.refused(), session.violations()), (0, &[][..]), "{}", row.scenario.source);
    let mut world = session.copy_of_world();
    let mut is_missing = false;
    for event in session.events() {
        if let EventKind::OperationDone { kind: OperationKind::Write, file, .. } = event.kind {
            let read = Command::Read { file: session.file_name(file).to_owned(), from: ReadFrom::Primary };
            let read = world.apply(read).ok().flatten().expect("the read starts");
            while world.outcome_of(read).is_none() {
                world.step();
            }
            let Some(Outcome::Found(copy)) = world.outcome_of(read) else { return None };
            is_missing |= copy.as_ref().is_none_or(|copy| copy.content.is_none());
        }
    }
    Some(is_missing)
}

/// `expected` leaves out the failures that only a backup survives.
#[track_caller]
fn assert_loses(system: System, settings: &str, expected: &[DatabaseFailure]) -> DatabaseAnswer {
    let answer = rows_of(&configuration(system, settings));
    assert!(answer.is_writable, "{settings}: {}", answer.sentence);
    let losing = answer.rows.iter().filter(|row| row.has_loss() && !row.failure.needs_backup());
    assert_eq!(losing.map(|row| row.failure).collect::<Vec<_>>(), expected, "{settings}");
    crate::parallel::for_each(&answer.rows, |row| match client_misses_a_write(row) {
        Some(is_missing) => assert_eq!(is_missing, row.has_loss(), "{}", row.scenario.source),
        None => assert_eq!(row.outage, WriteOutage::Indefinite, "{}", row.scenario.source),
    });
    answer
}

fn seconds(count: u64) -> Span {
    Span::from_millis(count * 1_000)
}

#[test]
fn postgresql_needs_a_synchronous_standby_and_a_flush() {
    let failovers = [PrimaryDestroyed, Partition, LastCopyDestroyed, ZoneDestroyed];
    let answer = assert_loses(System::PostgreSql, "", &failovers);
    assert_eq!(row(&answer, PrimaryDestroyed).outage, WriteOutage::UntilPromotion);
    assert_eq!(row(&answer, ReplicaDestroyed).outage, WriteOutage::NotFound);
    assert_eq!(row(&answer, Deletion).loss, DataLoss::Everything);
    assert_eq!(row(&answer, Partition).loss, DataLoss::WhileCutOff);
    assert_loses(System::PostgreSql, "synchronous_standby_names=ANY 1 (*); synchronous_commit=local", &failovers);
    let answer = assert_loses(System::PostgreSql, "synchronous_standby_names=*; standbys=1", &[]);
    assert_eq!(row(&answer, ReplicaDestroyed).outage, WriteOutage::UntilRestart);
    assert_loses(System::PostgreSql, "synchronous_commit=off; standbys=0", &[ProcessCrash, PrimaryDestroyed, PowerCut]);
}

#[test]
fn backups_bound_the_loss_and_an_archive_undoes_a_deletion() {
    let answer = assert_loses(System::PostgreSql, "standbys=0; backups=nightly", &[PrimaryDestroyed]);
    assert_eq!(row(&answer, Deletion).loss_text, "Up to 24 h of commits");
    let archived = "standbys=0; backups=nightly; archive_mode=on; archive_timeout=60";
    let answer = assert_loses(System::PostgreSql, archived, &[PrimaryDestroyed]);
    assert_eq!(row(&answer, Deletion).loss, DataLoss::NotFound);
    assert_eq!(row(&answer, PrimaryDestroyed).loss, DataLoss::SinceBackup(seconds(60)));
}

#[test]
fn patroni_commits_alone_unless_it_is_strict() {
    assert_loses(System::Patroni, "synchronous_mode=on", &[LastCopyDestroyed]);
    let answer = assert_loses(System::Patroni, "synchronous_mode=on; synchronous_mode_strict=true", &[]);
    let story = &row(&answer, ProcessCrash).scenario.source;
    assert!(story.contains("did not succeed: fewer servers were in sync"), "{story}");
    let lock_expires = WriteOutage::For(seconds(20))..WriteOutage::For(seconds(50));
    assert!(lock_expires.contains(&row(&answer, PrimaryDestroyed).outage));
}

#[test]
fn kafka_needs_two_in_sync_replicas_and_relies_on_the_page_cache() {
    assert_loses(System::Kafka, "", &[PrimaryDestroyed, PowerCut]);
    assert_loses(System::Kafka, "replication.factor=3", &[LastCopyDestroyed, PowerCut]);
    assert_loses(System::Kafka, "replication.factor=3; min.insync.replicas=2", &[PowerCut]);
    let all = [ProcessCrash, PrimaryDestroyed, Partition, LastCopyDestroyed, StaleReplica, PowerCut, ZoneDestroyed];
    assert_loses(System::Kafka, "replication.factor=3; min.insync.replicas=2; acks=1", &all);
}

#[test]
fn redis_bounds_a_split_brain_and_copies_an_empty_master() {
    let all = [ProcessCrash, PrimaryDestroyed, Partition, LastCopyDestroyed, StaleReplica, PowerCut, ZoneDestroyed];
    let answer = assert_loses(System::Redis, "save=; min-replicas-to-write=1", &all);
    assert_eq!(row(&answer, ProcessCrash).loss, DataLoss::Everything);
    assert!((DataLoss::Writes(seconds(8))..DataLoss::Writes(seconds(15))).contains(&row(&answer, Partition).loss));
}

#[test]
fn etcd_loses_nothing_while_it_syncs() {
    let answer = assert_loses(System::Etcd, "", &[]);
    assert!(row(&answer, PrimaryDestroyed).outage < WriteOutage::For(seconds(10)));
    assert_loses(System::Etcd, "unsafe-no-fsync=true; members=1", &[PrimaryDestroyed, PowerCut]);
}

#[test]
fn cassandra_needs_a_quorum_and_a_synced_commit_log() {
    assert_loses(
        System::Cassandra,
        "read_consistency=ALL",
        &[ProcessCrash, PrimaryDestroyed, LastCopyDestroyed, PowerCut, ZoneDestroyed],
    );
    assert_loses(System::Cassandra, "read_consistency=ALL; write_consistency=QUORUM; commitlog_sync=batch", &[]);
}

#[test]
fn a_remedy_has_only_the_changes_that_it_needs_and_does_what_it_says() {
    let answer = DatabaseSearch::new(&configuration(System::Kafka, "acks=1")).unwrap().finish().unwrap();
    assert_eq!(row(&answer, PowerCut).remedy.as_ref().unwrap().lines, ["flush.messages=1"]);
    for losing in answer.rows.iter().filter(|row| row.has_loss()) {
        let remedy = losing.remedy.as_ref().unwrap();
        let again = rows_of(&remedy.configuration);
        let again = row(&again, losing.failure);
        assert!(again.loss < losing.loss);
        assert_eq!((again.loss, again.outage), (remedy.loss, remedy.outage));
    }
}

#[test]
fn settings_that_block_every_write_are_not_called_lossless() {
    let blocked =
        "standbys=1; synchronous_standby_names=*; synchronous_commit=remote_apply; recovery_min_apply_delay=1h";
    let answer = rows_of(&configuration(System::PostgreSql, blocked));
    assert!(!answer.is_writable && answer.rows.is_empty(), "{}", answer.sentence);
}

#[test]
fn every_safeguard_is_a_valid_setting() {
    for &system in System::LIST {
        for (setting, choice) in
            system.settings().iter().flat_map(|one| one.choices.iter().map(move |choice| (one, choice)))
        {
            let mut changed = configuration(system, &format!("{}={choice}", setting.name));
            for (name, value) in changed.safeguards().into_iter().flat_map(Safeguard::settings) {
                changed.set(name, &value).unwrap();
            }
            assert!(changed.safeguards().into_iter().flat_map(Safeguard::settings).all(|(name, _)| name == "backups"));
        }
    }
}

#[test]
fn an_unclean_election_loses_records_without_any_lost_disk() {
    let unclean = "replication.factor=3; min.insync.replicas=2; unclean.leader.election.enable=true";
    assert_loses(System::Kafka, unclean, &[StaleReplica, PowerCut]);
}

#[test]
#[ignore = "slow"]
fn a_row_says_what_its_result_depends_on() {
    let rewriting = "replicas=0; appendonly=yes; appendfsync=always; no-appendfsync-on-rewrite=yes";
    for (system, settings, failure, expected) in [
        (System::PostgreSql, "standbys=0; full_page_writes=off", PowerCut, "All data"),
        (
            System::PostgreSql,
            "standbys=1; recovery_min_apply_delay=10s",
            Deletion,
            "No loss found if you act within 10 s",
        ),
        (System::Redis, rewriting, PowerCut, "33 s of writes, or more"),
        (System::Redis, "replicas=0", ProcessCrash, "Up to 1 h of writes"),
        (System::Redis, "replicas=1; save=; backups=nightly", ProcessCrash, "Up to 24 h of writes"),
    ] {
        assert_eq!(row(&rows_of(&configuration(system, settings)), failure).loss_text, expected, "{settings}");
    }
}

#[test]
fn a_producer_without_acks_finds_the_new_leader() {
    let answer = rows_of(&configuration(System::Kafka, "replication.factor=3; acks=0"));
    assert!(row(&answer, PrimaryDestroyed).outage < WriteOutage::For(seconds(15)));
    assert_eq!(row(&answer, PowerCut).outage, WriteOutage::UntilRestart);
}

#[test]
#[ignore = "slow"]
fn mysql_falls_back_in_silence_and_an_arbiter_weakens_mongodb() {
    let semi_sync = "rpl_semi_sync_source_enabled=ON";
    assert_loses(System::MySql, semi_sync, &[Partition, LastCopyDestroyed]);
    assert_loses(System::MySql, &format!("{semi_sync}; rpl_semi_sync_source_timeout=4294967295"), &[]);
    assert_loses(System::MySql, "replicas=0; innodb_flush_log_at_trx_commit=2", &[PrimaryDestroyed, PowerCut]);
    assert_loses(
        System::MySql,
        "replicas=0; innodb_flush_log_at_trx_commit=0",
        &[ProcessCrash, PrimaryDestroyed, PowerCut],
    );
    assert_loses(System::MariaDb, "replicas=0", &[PrimaryDestroyed]);
    assert_loses(System::MariaDb, "replicas=0; log_bin=ON", &[PrimaryDestroyed, PowerCut]);
    assert_loses(System::MongoDb, "members=4; arbiters=1", &[]);
    assert_loses(System::MongoDb, "j=false", &[StaleReplica, PowerCut]);
    assert!(row(&rows_of(&configuration(System::MongoDb, "members=3; arbiters=1")), PrimaryDestroyed).has_loss());
}

#[test]
fn a_crash_loses_the_old_data_only_if_it_never_reaches_a_disk() {
    let loss = |system, settings| row(&rows_of(&configuration(system, settings)), ProcessCrash).loss;
    assert!(matches!(
        loss(System::PostgreSql, "standbys=0; synchronous_commit=off; wal_writer_delay=10s"),
        DataLoss::Writes(_)
    ));
    assert!(matches!(loss(System::MongoDb, "members=1; commitIntervalMs=500"), DataLoss::Writes(_)));
    assert_eq!(loss(System::Redis, "replicas=0; save=60 1000"), DataLoss::SinceSnapshot);
}

#[test]
#[ignore = "slow"]
fn a_zone_takes_the_standby_that_shares_it_and_a_remedy_says_where_and_at_what_price() {
    let remedy = |system, settings, failure| {
        row(&DatabaseSearch::new(&configuration(system, settings)).unwrap().finish().unwrap(), failure)
            .remedy
            .clone()
            .unwrap()
    };
    assert_eq!(
        remedy(System::PostgreSql, "synchronous_standby_names=ANY 1 (*); zones=2", ZoneDestroyed).lines,
        ["3 zones"]
    );
    let remedy = remedy(System::Kafka, "replication.factor=3", LastCopyDestroyed);
    assert!(
        remedy.place(None).contains("kafka-configs.sh --alter") && remedy.cost.contains("too few replicas"),
        "{remedy:?}"
    );
    assert_eq!(remedy.place(Some("the Compose file")), remedy.place(None));
}

#[test]
fn a_remedy_names_each_cost_once() {
    let configuration = configuration(System::PostgreSql, "synchronous_commit=off");
    let answer = DatabaseSearch::new(&configuration).and_then(DatabaseSearch::finish).expect("an answer");
    let remedy = row(&answer, PrimaryDestroyed).remedy.as_ref().expect("a remedy");
    assert_eq!((remedy.lines.len(), remedy.cost.matches("round trip").count()), (2, 1), "{remedy:?}");
    for remedy in answer.rows.iter().filter_map(|row| row.remedy.as_ref()) {
        assert_eq!(remedy.cost.matches('.').count(), 1, "{remedy:?}");
    }
}

#[test]
fn the_failures_that_need_a_backup_share_one_remedy() {
    let configuration = configuration(System::PostgreSql, "standbys=1");
    let answer = DatabaseSearch::new(&configuration).and_then(DatabaseSearch::finish).expect("an answer");
    let remedy = |failure| row(&answer, failure).remedy.as_ref().expect("a remedy");
    assert_eq!(remedy(Deletion).lines, remedy(DatabaseFailure::AllDestroyed).lines);
    assert_eq!(remedy(Deletion).loss, DataLoss::NotFound);
}

#[test]
fn kafka_before_3_7_refuses_every_write_if_the_minimum_is_above_the_factor() {
    for (settings, is_refused) in
        [("version=2.8", true), ("version=3.6.2", true), ("version=3.6; acks=1", false), ("version=3.7", false)]
    {
        let settings = format!("replication.factor=1; min.insync.replicas=3; {settings}");
        let answer = rows_of(&configuration(System::Kafka, &settings));
        assert_eq!(answer.headline == "No write succeeds", is_refused, "{settings}: {}", answer.sentence);
    }
}

#[test]
fn the_headline_is_the_worst_likely_loss_and_a_shared_machine_takes_all_servers() {
    let shared = rows_of(&configuration(System::Etcd, "machines=one"));
    assert_eq!(shared.headline, "All data is lost if the shared machine is destroyed.");
    let destroying = [PrimaryDestroyed, ReplicaDestroyed, LastCopyDestroyed, ZoneDestroyed];
    assert_eq!(destroying.map(|failure| row(&shared, failure).loss), [DataLoss::Everything; 4]);
}

#[test]
fn a_machine_that_keeps_running_keeps_its_binary_log_and_its_last_segment() {
    let crash = rows_of(&configuration(System::MariaDb, "replicas=0; log_bin=ON; innodb_flush_log_at_trx_commit=0"));
    assert_eq!(row(&crash, ProcessCrash).loss_text, "The latest commits");
    let archived = rows_of(&configuration(System::PostgreSql, "standbys=0; backups=nightly; archive_mode=on"));
    assert_eq!(row(&archived, Deletion).loss, DataLoss::NotFound);
    assert_eq!(row(&archived, PrimaryDestroyed).loss_text, "Up to 24 h of commits");
}

const REDIS_PAIR: &str = "appendonly=yes; replicas=1; quorum=1; down-after-milliseconds=5000";

#[test]
fn a_redis_pair_loses_writes_in_a_crash_and_its_remedies_add_no_server() {
    let pair = configuration(System::Redis, &format!("{REDIS_PAIR}; sentinels=2; min-replicas-to-write=1"));
    let answer = DatabaseSearch::new(&pair).and_then(DatabaseSearch::finish).expect("an answer");
    assert_eq!(answer.headline, "The latest writes can be lost if the master's process crashes.");
    assert!(answer.warnings[0].starts_with("With min-replicas-to-write 1 and only 1 replica"), "{:?}", answer.warnings);
    let remedy = |failure| row(&answer, failure).remedy.as_ref().expect("a remedy");
    assert_eq!(remedy(StaleReplica).lines, ["WAIT 1 1000"]);
    assert_eq!(remedy(PowerCut).lines, ["appendfsync always", "WAIT 1 1000"]);
    assert!(remedy(PowerCut).place(None).contains("`WAIT 1 1000` (after each write"));
    assert_eq!(pair.line("quorum"), "sentinel monitor NAME HOST PORT 1");
}

#[test]
fn a_failover_that_needs_every_sentinel_has_a_caveat() {
    let two = rows_of(&configuration(System::Redis, &format!("{REDIS_PAIR}; sentinels=2")));
    assert!(row(&two, PrimaryDestroyed).caveat.as_ref().is_some_and(|text| text.contains("needs every Sentinel")));
    assert_eq!(row(&two, ProcessCrash).caveat, None);
    assert_eq!(two.warnings, ["Losing the master's zone leaves too few Sentinels for a failover."]);
    let three = rows_of(&configuration(System::Redis, REDIS_PAIR));
    assert_eq!(row(&three, PrimaryDestroyed).caveat, None);
    assert!(three.warnings.is_empty(), "{:?}", three.warnings);
}
