//! The number of a file's copies changes while the cluster runs, and a server's files move before it is removed.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::client::Outcome;
use replicarium_engine::sim::{ClientId, Content, DiskCondition, FileId, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, CommandError, EventKind, Placement};
use replicarium_scenario::{Scenario, command_from_line};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, first, opened, played};

const MANAGED: [&str; 2] = ["primary-replica", "chain"];
const PROTOCOLS: [&str; 3] = ["primary-replica", "chain", "raft"];
const ON_S1: &str = "'one server S1'";
const EVERYWHERE: &str = "'every server'";

/// A cluster whose first file is `a`. It takes commands as the lab's user types them.
struct Cluster(Session);

impl Cluster {
    fn new(protocol: &str, copies: &str, settings: &str) -> Self {
        println!("{protocol}, {copies}, {settings}");
        Self(opened(&format!(
            "{settings}
             protocol.name = '{protocol}'
             policy.repair_after = '1 s'
             clients = [{{ attempts = 4 }}]
             files = [{{ name = 'a', text = 'one', copies = {copies}, adjustable = true }}]"
        )))
    }

    #[track_caller]
    fn give(&mut self, line: &str) -> &mut Self {
        self.0.apply(typed(line)).expect(line);
        self
    }

    #[track_caller]
    fn refusal(&mut self, line: &str) -> CommandError {
        let before = self.0.trace_hash();
        let error = self.0.apply(typed(line)).expect_err(line);
        assert_eq!(self.0.trace_hash(), before);
        error
    }

    #[track_caller]
    fn wait(&mut self, milliseconds: u64) -> &mut Self {
        self.0.advance(self.0.now() + Span::from_millis(milliseconds));
        assert_eq!(self.0.violations(), []);
        self
    }

    #[track_caller]
    fn settle(&mut self) -> &mut Self {
        self.wait(3_000)
    }

    /// The numbers of the servers that have `a` on disk.
    fn holders(&self) -> Vec<u16> {
        let world = self.0.copy_of_world();
        let file = world.files().next().expect("the file exists");
        let group = world.group_of(file).expect("the file exists");
        let holders = world.servers().filter(|server| world.copy_on_disk(*server, group, file).is_some());
        holders.map(|server| server.0).collect()
    }

    fn servers(&self) -> Vec<u16> {
        self.0.copy_of_world().servers().map(|server| server.0).collect()
    }

    fn verdict(&self) -> Verdict {
        self.0.ledger().rows[0].verdict
    }

    fn outcome(&mut self, command: Command) -> Option<Outcome> {
        let operation = self.0.apply(command).expect("it is accepted").expect("it is a request");
        self.settle().0.copy_of_world().outcome_of(operation).cloned()
    }

    fn can_write(&mut self) -> bool {
        matches!(self.outcome(write("a", Placement::EveryServer)), Some(Outcome::Done(_)))
    }

    fn reads(&mut self, text: &str) -> bool {
        let expected = Some(Content::new(text.as_bytes()));
        matches!(self.outcome(typed("read a")), Some(Outcome::Found(Some(copy))) if copy.content == expected)
    }

    fn rot(&mut self, server: u16) -> &mut Self {
        self.0.apply(Command::Rot { server: ServerId(server), file: "a".to_owned(), bit: 0 }).expect("it has a copy");
        self
    }

    /// Returns the advice, with which the ledger's reason must end.
    #[track_caller]
    fn follow_advice(&mut self) -> String {
        let advice = self.0.advice(FileId(0)).expect("there is advice");
        assert!(self.0.ledger().rows[0].reason.ends_with(&advice.to_string()));
        self.0.apply(advice.command()).expect("the advice is possible");
        self.settle();
        advice.to_string()
    }

    fn has_said(&self, sentence: &str) -> bool {
        self.0.events().iter().any(|event| self.0.sentence(&event) == sentence)
    }
}

fn typed(line: &str) -> Command {
    command_from_line(line, 1, ClientId(1)).expect(line)
}

fn write(file: &str, placement: Placement) -> Command {
    Command::Write { file: file.to_owned(), content: Content::new(b"two"), placement }
}

fn each(protocols: &'static [&str], copies: &'static str) -> impl Iterator<Item = Cluster> {
    protocols.iter().map(move |protocol| Cluster::new(protocol, copies, ""))
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_with_more_copies_survives_the_kill_of_its_first_server() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        assert_eq!(cluster.verdict(), Verdict::AtRisk);
        assert_eq!(cluster.give("copies a 3").settle().verdict(), Verdict::Safe);
        assert_eq!(cluster.give("kill S1").settle().holders(), [2, 3]);
        assert!(cluster.reads("one") && cluster.can_write());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_copy_counts_only_once_it_is_on_the_disk() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.give("stall disk S2").give("stall disk S3").give("copies a 3").settle();
        assert_eq!(cluster.holders(), [1]);
        assert_eq!(cluster.verdict(), Verdict::AtRisk);
        assert_eq!(cluster.give("mend disk S2").give("mend disk S3").settle().verdict(), Verdict::Safe);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_kill_during_the_copying_loses_the_file() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        assert_eq!(cluster.give("copies a 3").wait(1).give("kill S1").settle().verdict(), Verdict::LostAcknowledged);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn writes_continue_while_a_file_grows_shrinks_and_moves() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        for line in ["copies a 3", "copies a 2 S1", "copies a 1", "copies a 1 S1"] {
            cluster.give(line);
            for _ in 0..25 {
                cluster.0.apply(write("a", Placement::EveryServer)).unwrap();
                cluster.wait(80);
            }
        }
        assert_eq!(cluster.settle().holders(), [1]);
        let since_start = cluster.0.events().iter().filter(|event| event.at > cluster.0.start());
        assert_eq!(since_start.filter(|event| matches!(event.kind, EventKind::OperationDone { .. })).count(), 100);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_named_server_gains_or_loses_the_copy() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        assert_eq!(cluster.give("copies a 2 S3").settle().holders(), [1, 3]);
        assert_eq!(cluster.give("copies a 1 S1").settle().holders(), [3]);
        assert_eq!(cluster.give("copies a 1 S1").settle().holders(), [1]);
        assert!(cluster.reads("one"));
        assert!(cluster.has_said("a should have 2 copies, so the cluster reserves a place for it on S1 and S3."));
        assert!(cluster.has_said("S3 dropped its copy of a."));
        assert!(cluster.0.events().iter().all(|event| !cluster.0.sentence(&event).contains("group")));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_that_has_shrunk_is_lost_with_its_last_disk_and_breaks_no_promise() {
    for mut cluster in each(&PROTOCOLS, EVERYWHERE) {
        assert_eq!(cluster.give("copies a 1").settle().holders(), [1]);
        assert_eq!(cluster.verdict(), Verdict::AtRisk);
        assert_eq!(cluster.give("kill S1").settle().verdict(), Verdict::LostAcknowledged);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_shrinks_although_a_surplus_server_is_dead() {
    for mut cluster in each(&PROTOCOLS, EVERYWHERE) {
        assert_eq!(cluster.give("kill S3").settle().give("copies a 1").settle().holders(), [1]);
        assert!(cluster.can_write());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_copy_stays_and_serves_until_its_replacement_exists() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.give("copies a 2 S2").settle();
        assert_eq!(cluster.give("copies a 2 S3").give("crash S3").settle().holders(), [1, 2]);
        assert!(cluster.can_write());
        assert_eq!(cluster.give("restart S3").settle().holders(), [1, 3]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_move_can_be_taken_back_at_any_moment() {
    for protocol in PROTOCOLS {
        for after in (0..500).step_by(13) {
            let mut cluster = Cluster::new(protocol, ON_S1, "");
            cluster.give("copies a 1 S2").wait(after).give("copies a 1 S1").settle();
            assert_eq!(cluster.holders(), [1], "after {after} ms");
            assert!(cluster.reads("one") && cluster.can_write(), "after {after} ms");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_lost_copy_is_replaced_where_a_server_is_free() {
    for mut cluster in each(&PROTOCOLS, "3") {
        assert_eq!(cluster.give("kill S1").settle().holders(), [2, 3]);
        assert_eq!(cluster.give("add server").settle().holders(), [2, 3, 4]);
        assert_eq!(cluster.give("restart S1").settle().holders(), [2, 3, 4], "no copy moves back");
        assert_eq!(cluster.give("crash S2").settle().holders(), [2, 3, 4], "a crash loses no copy");
        assert_eq!(cluster.give("kill S2").wait(900).holders(), [3, 4]);
        assert_eq!(cluster.settle().holders(), [1, 3, 4]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_copy_counts_as_a_repair() {
    for mut cluster in each(&MANAGED, ON_S1) {
        assert_eq!(cluster.give("copies a 2").settle().0.metrics().repairs.started, 1);
        assert!(cluster.has_said("S2 will get a copy of a."));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_server_gets_the_copies_that_had_no_place() {
    for line in ["copies a all", "copies a 5"] {
        for mut cluster in each(&PROTOCOLS, ON_S1) {
            assert_eq!(cluster.give(line).settle().give("add server").settle().holders(), [1, 2, 3, 4]);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn one_of_two_voters_needs_a_forced_configuration_which_spares_other_groups() {
    let mut cluster = Cluster::new("raft", ON_S1, "");
    assert_eq!(cluster.give("copies a 2 S2").settle().give("kill S1").settle().verdict(), Verdict::Unavailable);
    cluster.0.apply(Command::ForceConfiguration { server: ServerId(2) }).unwrap();
    assert_eq!(cluster.settle().holders(), [2, 3]);
    assert!(cluster.reads("one"));
    let events = cluster.0.events().iter();
    assert_eq!(events.filter(|event| matches!(event.kind, EventKind::ConfigurationForced { .. })).count(), 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_scenario_sets_the_copies_of_any_file_that_it_declares_or_writes() {
    for protocol in PROTOCOLS {
        for copies in [ON_S1, EVERYWHERE, "1"] {
            played(&format!(
                "until = '4 s'
                 protocol.name = '{protocol}'
                 files = [{{ name = 'a', text = 'one', copies = {copies} }}, {{ name = 'c', text = 'one' }}]
                 at = [
                   {{ time = '0 s', write = {{ file = 'b', text = 'one', copies = {copies} }} }},
                   {{ time = '1 s', set_copies = {{ file = 'a', copies = 2 }} }},
                   {{ time = '1 s', set_copies = {{ file = 'b', copies = 2 }} }},
                 ]
                 expect = [{{ file = 'a', copies = 2 }}, {{ file = 'b', copies = 2 }}, {{ file = 'c', copies = 3 }}]"
            ));
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_wrong_command_in_a_scenario_names_its_key() {
    let error = |keys: &str| {
        let text = format!("version = 2\n{FILE}at = [{{ time = '1 s', set_copies = {{ {keys} }} }}]");
        Scenario::parse("test.toml", &text).unwrap_err().to_string()
    };
    assert!(error("file = 'b', copies = 2").contains("set_copies.file"));
    assert!(error("file = 'a', copies = 0").contains("set_copies.copies"));
    assert!(error("file = 'a', copies = 'one server S1'").contains("set_copies.copies"));
    assert!(error("file = 'a', copies = 2, server = 'S9'").contains("set_copies.server"));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_link_replays_new_files_and_their_copies() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.0.apply(write("b", Placement::Ring { factor: 2 }.adjustable())).unwrap();
        cluster.0.apply(write("c", Placement::OneServer(ServerId(2)).adjustable())).unwrap();
        cluster.wait(300).give("copies a 2 S3").give("copies b 1").give("copies c all").settle();
        let reopened = Session::from_link(&cluster.0.to_link()).unwrap();
        assert_eq!(reopened.trace_hash(), cluster.0.trace_hash());
        let world = reopened.copy_of_world();
        assert_eq!(world.files().map(|file| world.fresh_copies(file)).collect::<Vec<_>>(), [2, 1, 3]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_whose_copies_are_fixed_suggests_a_rerun() {
    let fixed = Cluster(opened(FILE)).refusal("copies a 2");
    assert_eq!(fixed, CommandError::NotAdjustable("a".to_owned()));
    assert!(fixed.to_string().contains("rerun with more copies"));
    for protocol in ["quorum", "erasure", "multi-primary"] {
        let leaderless = Cluster::new(protocol, EVERYWHERE, "cluster.servers = 6").refusal("copies a 2");
        assert_eq!(leaderless, CommandError::FixedMembers("a".to_owned()));
        assert!(leaderless.to_string().contains("rerun with more copies"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_impossible_number_or_server_is_refused() {
    let [s1, s3] = [1, 3].map(ServerId);
    let file = || "a".to_owned();
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.give("copies a 2 S2").settle();
        assert!(matches!(cluster.refusal("copies b 2"), CommandError::NoSuchFile(_)));
        assert_eq!(cluster.refusal("copies a 0"), CommandError::BadFactor(0));
        assert_eq!(cluster.refusal("copies a 3 S9"), CommandError::NoSuchServer(ServerId(9)));
        assert_eq!(cluster.refusal("copies a 3 S1"), CommandError::HasCopy { server: s1, file: file() });
        assert_eq!(cluster.refusal("copies a 1 S3"), CommandError::HasNoCopy { server: s3, file: file() });
        assert_eq!(cluster.give("crash S3").refusal("copies a 3 S3"), CommandError::Down(s3));
        assert_eq!(cluster.refusal("copies a 2 S1"), CommandError::NoFreeServer { server: s1, file: file() });
        cluster.give("restart S3").settle().give("remove S3");
        assert_eq!(cluster.refusal("copies a 3 S3"), CommandError::AlreadyLeaving(s3));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_number_of_adjustable_files_is_limited() {
    let mut world = opened(FILE).copy_of_world();
    let mut create = |number: u32| world.apply(write(&number.to_string(), Placement::EveryServer.adjustable()));
    assert!((0..1_000).all(|number| create(number).is_ok()));
    assert_eq!(create(1_000), Err(CommandError::TooManyAdjustableFiles));
}

const NEED_TWO: [&str; 3] = [
    "protocol.acks = 1",
    "protocol.min_in_sync = 2",
    "protocol.acks = 1\nprotocol.when_short = { time_out = '300 ms' }",
];

#[wasm_bindgen_test(unsupported = test)]
fn a_file_has_as_many_copies_as_a_write_needs() {
    for settings in NEED_TWO {
        let mut cluster = Cluster::new("primary-replica", ON_S1, settings);
        assert_eq!(cluster.holders(), [1, 2]);
        assert_eq!(cluster.refusal("copies a 1"), CommandError::TooFewCopies { file: "a".to_owned(), needed: 2 });
    }
    let mut cluster = Cluster::new("primary-replica", ON_S1, "");
    assert_eq!(cluster.give("acks 2").settle().holders(), [1, 2, 3]);
    assert!(cluster.can_write());
}

#[wasm_bindgen_test(unsupported = test)]
fn acks_that_a_client_asks_for_need_copies_too() {
    let files = "files = [{ name = 'a', text = 'one', adjustable = true }]";
    let mut cluster = Cluster(opened(&format!("clients = [{{ acks = 1 }}]\n{files}")));
    assert_eq!(cluster.refusal("copies a 1"), CommandError::TooFewCopies { file: "a".to_owned(), needed: 2 });
    let refusal = cluster.give("copies a 2").refusal("write = { file = 'a', text = 'two', acks = 2 }");
    assert!(matches!(refusal, CommandError::ImpossibleSetting(_)), "{refusal}");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_removed_server_first_hands_over_its_only_copy() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        assert_eq!(cluster.give("remove S1").settle().servers(), [2, 3]);
        assert_eq!(cluster.holders().len(), 1);
        assert!(cluster.reads("one") && cluster.can_write());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_only_copy_on_the_ring_moves_too() {
    for protocol in PROTOCOLS {
        let files = "files = [{ name = 'a', text = 'one', copies = 1 }]";
        let mut cluster = Cluster(opened(&format!("protocol.name = '{protocol}'\n{files}")));
        let holder = cluster.holders()[0];
        assert!(!cluster.give(&format!("remove S{holder}")).settle().servers().contains(&holder), "{protocol}");
        assert!(cluster.reads("one"), "{protocol}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_crashed_server_does_not_leave_with_the_only_copy() {
    for mut cluster in each(&MANAGED, ON_S1) {
        assert_eq!(cluster.give("crash S1").settle().refusal("remove S1"), CommandError::OnlyInSync(ServerId(1)));
    }
    let mut cluster = Cluster::new("raft", ON_S1, "");
    assert_eq!(cluster.give("crash S1").give("remove S1").settle().servers(), [1, 2, 3]);
    assert_eq!(cluster.give("restart S1").settle().servers(), [2, 3]);
    assert!(cluster.reads("one"));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_last_staying_server_is_not_removed() {
    for mut cluster in each(&PROTOCOLS, EVERYWHERE) {
        assert_eq!(cluster.give("remove S1").give("remove S2").refusal("remove S3"), CommandError::LastServer);
        assert_eq!(cluster.settle().servers(), [3]);
        assert!(cluster.reads("one"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_that_writes_need_stays_until_another_is_added() {
    for settings in NEED_TWO {
        let settings = format!("cluster.servers = 2\n{settings}");
        let fixed = Cluster(opened(&format!("{FILE}{settings}")));
        for mut cluster in [fixed, Cluster::new("primary-replica", EVERYWHERE, &settings)] {
            assert!(cluster.give("remove S2").settle().can_write());
            assert!(first(&cluster.0, |kind| matches!(kind, EventKind::RemovalWaits { needed: 2, .. })).is_some());
            assert_eq!(cluster.give("add server").settle().servers(), [1, 3]);
            assert!(cluster.can_write());
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_copy_that_writes_need_stays_until_a_crashed_server_returns() {
    for line in ["remove S2", "copies a 2 S2"] {
        let mut cluster = Cluster::new("primary-replica", EVERYWHERE, "protocol.acks = 1");
        assert!(cluster.give("crash S3").settle().give(line).settle().can_write(), "{line}");
        assert_eq!(cluster.give("restart S3").settle().holders(), [1, 3], "{line}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn no_removal_costs_raft_its_majority() {
    for line in ["remove S1", "remove S2", "copies a 1", "copies a 2"] {
        for after in [0, 50, 2_000] {
            let mut cluster = Cluster::new("raft", EVERYWHERE, "");
            assert!(cluster.give("kill S3").wait(after).give(line).settle().can_write(), "{line} after {after} ms");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn killed_voters_are_replaced_one_after_the_other() {
    let mut cluster = Cluster::new("raft", EVERYWHERE, "");
    for line in ["kill S1", "kill S2", "kill S3"] {
        cluster.give("add server").settle().give(line).settle();
    }
    assert_eq!(cluster.holders(), [4, 5, 6]);
    assert!(cluster.can_write());
    assert!(matches!(cluster.outcome(write("b", Placement::EveryServer.adjustable())), Some(Outcome::Done(_))));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_last_copy_is_not_surplus_and_can_be_promoted() {
    for mut cluster in each(&MANAGED, ON_S1) {
        for line in ["copies a 2", "crash S1", "copies a 1", "kill S2", "restart S1", "promote S1"] {
            cluster.give(line).settle();
        }
        assert_eq!(cluster.holders(), [1]);
        assert!(cluster.reads("one"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn fewer_copies_keep_the_only_holder_although_it_has_crashed() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.give("crash S1").give("copies a 2").give("copies a 1");
        assert_eq!(cluster.give("restart S1").settle().holders(), [1]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restored_file_leaves_its_killed_servers() {
    for protocol in PROTOCOLS {
        let mut cluster =
            Cluster::new(protocol, ON_S1, "cluster.servers = 4\nbackups = [{ name = 'vault', every = '24 h' }]");
        cluster.give("copies a 2 S2").settle().give("kill S1").give("kill S2").settle();
        assert_eq!(cluster.give("restore = 'vault'").wait(15_000).holders(), [3, 4]);
        assert!(cluster.reads("one"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_that_cannot_take_writes_is_chosen_last_and_dropped_first() {
    for fault in ["cut = ['S1', 'S2']", "disk = { server = 'S2', full = true }"] {
        for copies in [ON_S1, EVERYWHERE] {
            let mut cluster = Cluster::new("primary-replica", copies, "");
            assert_eq!(cluster.give(fault).give("copies a 2").settle().holders(), [1, 3], "{fault}");
            assert!(cluster.can_write(), "{fault}");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn copies_spread_over_the_zones() {
    for protocol in PROTOCOLS {
        for copies in [ON_S1, EVERYWHERE] {
            let mut cluster = Cluster::new(protocol, copies, "cluster.zones = ['A', 'A', 'B', 'B']");
            assert_eq!(cluster.give("copies a 2").settle().holders(), [1, 3]);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_crashed_server_reserves_no_copy_of_a_new_file() {
    for protocol in PROTOCOLS {
        played(&format!(
            "until = '8 s'
             protocol.name = '{protocol}'
             at = [
               {{ time = '100 ms', crash = 'S3' }},
               {{ time = '2 s', write = {{ file = 'a', text = 'one', copies = 3, adjustable = true }} }},
               {{ time = '5 s', add_server = 'A' }},
             ]
             expect = [{{ file = 'a', copies = 3 }}]"
        ));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_ledger_says_what_a_change_waits_for_and_its_advice_ends_the_wait() {
    for mut cluster in each(&MANAGED, EVERYWHERE) {
        cluster.give("kill S3").wait(1_000).give("copies a 2 S2").settle();
        assert_eq!(cluster.follow_advice(), "The removal of a from S2 waits for a free server. Add a server.");
        assert_eq!(cluster.holders(), [1, 4]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_copy_that_is_on_disk_but_not_confirmed_comes_back_by_the_advice() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.give("copies a 2 S2");
        while cluster.holders() != [1, 2] {
            cluster.wait(1);
        }
        assert_eq!(cluster.give("kill S1").settle().verdict(), Verdict::Unavailable);
        assert!(cluster.follow_advice().contains("S2 has the latest version, but the cluster can't confirm that."));
        assert!(cluster.reads("one"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failover_needs_advice_only_if_it_cannot_finish_by_itself() {
    for mut cluster in each(&PROTOCOLS, EVERYWHERE) {
        cluster.give("kill S1");
        assert!((0..100).all(|_| cluster.wait(10).0.advice(FileId(0)).is_none()));
    }
    let mut cluster = Cluster::new("primary-replica", EVERYWHERE, "policy.failover = 'manual'");
    cluster.give("crash coordinator").give("kill S1").give("pause S3").settle();
    for step in ["Restart the coordinator.", "Resume S3.", "Promote S2."] {
        assert!(cluster.follow_advice().ends_with(step), "{step}");
    }
    assert!(cluster.reads("one"));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_lost_file_can_be_written_again_under_manual_failover() {
    let mut cluster = Cluster::new("primary-replica", ON_S1, "policy.failover = 'manual'");
    assert!(cluster.give("kill S1").settle().can_write());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_that_is_written_after_its_deletion_gets_the_copies_that_it_asks_for() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.give("delete a").settle().outcome(write("a", Placement::EveryServer.adjustable()));
        assert_eq!(cluster.holders(), [1, 2, 3]);
        cluster.give("delete a").settle().outcome(write("a", Placement::OneServer(ServerId(3))));
        assert_eq!(cluster.holders(), [3]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_file_is_not_lost_while_a_log_can_bring_it_back() {
    for mut cluster in each(&MANAGED, ON_S1) {
        assert!(!cluster.rot(1).reads("one"));
        assert_eq!(cluster.verdict(), Verdict::Unavailable);
        assert!(cluster.follow_advice().ends_with("Raise the copies to 2."));
        assert!(cluster.reads("one"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_copy_that_stays_is_repaired_before_the_good_one_goes() {
    for mut cluster in each(&PROTOCOLS, ON_S1) {
        cluster.give("copies a 2 S2").settle().rot(2).give("copies a 1 S1").settle();
        assert_eq!(cluster.holders(), [2]);
        assert_eq!(cluster.0.metrics().rot_repairs.started, 1);
        assert!(cluster.reads("one"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_chain_is_safe_although_its_client_still_reads_through_the_head() {
    let mut cluster = Cluster::new("chain", ON_S1, "");
    cluster.give("crash coordinator").wait(300).give("restart coordinator").settle();
    assert_eq!(cluster.give("copies a 2").settle().verdict(), Verdict::Safe);
}

#[wasm_bindgen_test(unsupported = test)]
fn expectations_and_the_log_speak_of_the_group_that_has_the_file() {
    for protocol in PROTOCOLS {
        let session = played(&format!(
            "until = '5 s'
             protocol.name = '{protocol}'
             files = [{{ name = 'notes', text = 'one', copies = 'one server S1' }}]
             at = [{{ time = '1 s', set_copies = {{ file = 'notes', copies = 1, server = 'S3' }} }}, {{ time = '3 s', kill = 'S1' }}]
             expect = [{{ primary = 'S3' }}, {{ in_sync = ['S3'] }}, {{ count = 'promotions', at_least = 1, at_most = 1 }}]"
        ));
        for event in session.events().iter().filter(|event| event.kind.group().is_some()) {
            let sentence = session.sentence(&event);
            assert_ne!(sentence.contains("notes"), session.concerns_nobody(&event), "{sentence}");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_client_without_retries_finds_the_new_raft_leader_of_each_file() {
    let session = played(
        "until = '4 s'
         protocol.name = 'raft'
         files = [{ name = 'a', text = '1', adjustable = true }, { name = 'b', text = '1', adjustable = true }]
         at = [
           { time = '1 s', kill = 'S1' },
           { time = '1.8 s', write = { file = 'a', text = '2' } },
           { time = '3 s', write = { file = 'b', text = '2' } },
         ]",
    );
    assert_eq!(session.metrics().writes.ok, 2);
}

#[wasm_bindgen_test(unsupported = test)]
fn fewer_copies_of_several_files_are_spread_over_the_servers() {
    let mut cluster = Cluster::new("primary-replica", EVERYWHERE, "cluster.servers = 6");
    for name in ["b", "c", "d"] {
        cluster.outcome(write(name, Placement::EveryServer.adjustable()));
    }
    for name in ["a", "b", "c", "d"] {
        cluster.give(&format!("copies {name} 2"));
    }
    let servers = cluster.settle().0.view().servers;
    assert!(servers[1..].iter().all(|server| server.copies.len() <= 1), "only the primary keeps them all");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_quorum_of_one_server_is_not_said_to_wait_for_a_repair() {
    let settings = "protocol = { name = 'quorum', replication_factor = 1, write_quorum = 1, read_quorum = 1 }";
    let mut cluster = Cluster(opened(&format!("{settings}\n{FILE}")));
    let remove = format!("remove S{}", cluster.holders()[0]);
    assert!(matches!(cluster.refusal(&remove), CommandError::OnlyCopy { .. }));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_advice_for_one_file_costs_no_other_its_writes() {
    for protocol in PROTOCOLS {
        let settings = if protocol == "raft" { "" } else { "policy.failover = 'manual'" };
        let mut cluster = Cluster::new(protocol, ON_S1, settings);
        cluster.outcome(write("b", Placement::OneServer(ServerId(1)).adjustable()));
        cluster.give("copies a 2 S2").give("copies b 2 S3").settle().give("kill S1").settle();
        cluster.follow_advice();
        let advice = cluster.0.advice(FileId(1)).expect("the other file still waits");
        cluster.0.apply(advice.command()).expect("the advice is possible");
        assert!(cluster.settle().reads("one"));
        assert!(matches!(cluster.outcome(typed("read b")), Some(Outcome::Found(Some(_)))));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replica_that_cannot_store_updates_is_named() {
    for condition in [DiskCondition::STALLED, DiskCondition { full: true, slow_factor: 1 }] {
        for mut cluster in each(&PROTOCOLS, EVERYWHERE) {
            cluster.0.apply(Command::SetDisk { server: ServerId(2), condition }).expect("the server exists");
            cluster.outcome(write("a", Placement::EveryServer));
            assert!(cluster.follow_advice().ends_with("Repair the disk of S2."));
            assert!(cluster.can_write());
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_last_running_copy_moves_to_a_free_server() {
    for mut cluster in each(&MANAGED, ON_S1) {
        cluster.give("copies a 2 S2").settle().give("crash S2").settle().give("copies a 1 S1").settle();
        assert_eq!(cluster.give("restart S2").settle().holders(), [3]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_deleted_file_keeps_its_number_unless_the_next_write_names_one() {
    for (named, copies) in [("", 2), (", copies = 'every server'", 3), (", copies = 1", 1)] {
        played(&format!(
            "until = '6 s'\nfiles = [{{ name = 'a', text = 'one', copies = 'one server S1' }}]
            expect = [{{ file = 'a', copies = {copies} }}]
            at = [
                {{ time = '1 s', set_copies = {{ file = 'a', copies = 2 }} }},
                {{ time = '2 s', delete = 'a' }},
                {{ time = '3 s', write = {{ file = 'a', text = 'two'{named} }} }},
            ]"
        ));
    }
}
