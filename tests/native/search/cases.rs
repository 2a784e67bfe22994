//! The designs that the search must break. The benchmark uses them too.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{SearchFault, SearchGoal, SearchSettings};

pub struct Case {
    pub name: &'static str,
    /// The scenario's tables, except for its file.
    pub design: String,
    /// The setting that breaks it.
    pub switch: &'static str,
    pub settings: SearchSettings,
}

pub fn session(design: &str) -> Session {
    let text = format!("version = 2\n{design}\n[[files]]\nname = \"notes.txt\"\ntext = \"one\"\n");
    let scenario = Arc::new(Scenario::parse("case.toml", &text).expect("it is valid"));
    Session::new(&scenario, scenario.seed)
}

pub fn looking_for(goal: SearchGoal, lost_disks: usize) -> SearchSettings {
    let mut settings = SearchSettings::default();
    settings.goals = vec![goal];
    settings.lost_disks = lost_disks;
    settings
}

impl Case {
    pub fn broken(&self) -> Session {
        session(&format!("{}\n{}", self.design, self.switch))
    }
}

pub fn all() -> Vec<Case> {
    use SearchGoal::{Invariant, Linearizability, LostWrite};
    let case = |name, design: &str, switch, settings| Case { name, design: design.to_owned(), switch, settings };
    let raft = |name, rest: &str, switch| {
        case(name, &format!("protocol.name = \"raft\"\n{rest}"), switch, looking_for(Invariant, 1))
    };
    let mut power_cuts = looking_for(LostWrite, 0);
    power_cuts.kinds = Some(vec![SearchFault::PowerCut]);
    let quorum = "protocol.name = \"quorum\"";
    let figure_8 = "protocol.commit_own_term_only = false";
    let no_pre_vote = "protocol.pre_vote = false";
    let no_no_op = "protocol.no_op_on_election = false";
    let retries =
        "protocol.name = \"raft\"\nclients = [{ attempts = 2, attempt_time_out = \"500 ms\", time_out = \"2 s\" }]";
    vec![
        case("no acks", "", "protocol.acks = \"none\"", looking_for(LostWrite, 1)),
        case(
            "acks from memory",
            "protocol.acks = 1\ndisk.sync_time = \"120 ms\"",
            "protocol.ack_when = \"in memory\"",
            power_cuts,
        ),
        case(
            "small quorums",
            quorum,
            "protocol.read_quorum = 1\nprotocol.write_quorum = 1",
            looking_for(Linearizability, 0),
        ),
        case("overlapping quorums", quorum, "", looking_for(Linearizability, 0)),
        case("no fencing", "protocol.acks = 1", "protocol.fencing = false", looking_for(LostWrite, 0)),
        raft("election restriction", "", "protocol.election_restriction = false"),
        raft("last term", "", "protocol.compare_last_term = false"),
        raft("heartbeat check", "", "protocol.check_heartbeats = false"),
        raft("truncation", "", "protocol.truncate_conflicts_only = false"),
        raft("stale replies", no_pre_vote, "protocol.ignore_stale_replies = false"),
        raft("persisted votes", no_pre_vote, "protocol.persist_votes = false"),
        raft("new disk", "", "protocol.new_disk_new_member = false"),
        case("repeated requests", retries, "protocol.deduplicate_requests = false", looking_for(Linearizability, 1)),
        raft("figure 8, three servers", no_no_op, figure_8),
        raft("figure 8, five servers", &format!("{no_no_op}\ncluster.servers = 5"), figure_8),
        raft("membership", &format!("{no_no_op}\ncluster.servers = 4"), "policy.commit_before_change = false"),
    ]
}
