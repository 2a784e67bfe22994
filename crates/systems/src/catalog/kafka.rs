//! The settings of a broker, a topic and a producer of Kafka 4.

use super::{BACKUPS, INT, LONG, MACHINES, ZONES, millis, number};
use crate::setting::Source::{Broker, Deployment, Producer};
use crate::setting::{Kind, Setting};

pub(crate) const SETTINGS: &[Setting] = &[
    Producer
        .setting("acks", Kind::Choice, "all", &["0", "1", "all"])
        .about("Which replicas must have a record before the producer counts it as written.")
        .approximated("With 0, the simulated producer still sees which records fail. 1 and all are modelled.")
        .main(),
    Broker
        .setting("default.replication.factor", number(1, 32_767), "1", &["1", "2", "3"])
        .aliases(&["replication.factor"])
        .about("The number of replicas of a partition, including its leader.")
        .main(),
    Broker
        .setting("min.insync.replicas", number(1, INT), "1", &["1", "2", "3"])
        .about("The fewest in-sync replicas with which acks=all succeeds.")
        .main(),
    Broker
        .flag("unclean.leader.election.enable", false)
        .about("Whether a replica that is out of sync may become the leader.")
        .main(),
    BACKUPS,
    Deployment
        .setting("brokers", number(1, 9), "3", &["1", "2", "3", "5"])
        .about("The number of brokers.")
        .approximated("It only limits the replication factor, since one partition is simulated."),
    Broker
        .setting("log.flush.interval.messages", number(1, LONG), "9223372036854775807", &["1", "9223372036854775807"])
        .aliases(&["flush.messages"])
        .about("The number of records after which the log is flushed to disk.")
        .approximated("Only 1 has an effect: each record is flushed before it is acknowledged."),
    Broker
        .setting("log.flush.interval.ms", millis(0, LONG), "9223372036854775807", &["1000", "9223372036854775807"])
        .aliases(&["flush.ms"])
        .about("The time after which the log is flushed to disk.")
        .ignored("Timed flushes also depend on the flush scheduler, so only the operating system is assumed to flush."),
    Broker
        .setting("replica.lag.time.max.ms", millis(0, LONG), "30000", &["10000", "30000"])
        .about("How long a follower may lag before it leaves the in-sync replicas."),
    Broker
        .setting("broker.session.timeout.ms", millis(1, INT), "9000", &["9000", "18000"])
        .about("How long the controller waits for a heartbeat before it fences a broker."),
    Broker
        .setting("broker.heartbeat.interval.ms", millis(1, INT), "2000", &["500", "2000"])
        .about("The interval between a broker's heartbeats."),
    Producer
        .flag("enable.idempotence", true)
        .about("Whether a retried record is written only once, which needs acks=all and retries."),
    Producer
        .setting("retries", number(0, INT), "2147483647", &["0", "3", "2147483647"])
        .about("How often the producer resends a record.")
        .approximated("A record is resent at most 254 times, and not after a refusal."),
    Producer
        .setting("request.timeout.ms", millis(0, INT), "30000", &["5000", "30000"])
        .about("How long the producer waits for one answer."),
    Producer
        .setting("delivery.timeout.ms", millis(0, INT), "120000", &["60000", "120000"])
        .about("How long the producer tries in all."),
    Deployment
        .setting("version", Kind::Choice, "4.1", &["3.6", "3", "4.1"])
        .about("The version: 3.6 stands for any before 3.7, and 3 for 3.7 to 4.0, which have no eligible leader replicas either.")
        .approximated("The defaults remain those of 4.1. Before 3.0, a producer's default was acks=1."),
    MACHINES,
    ZONES,
];
