//! The rules of replication between several primaries. S1 to S3 are the sites.

use replicarium_engine::replication::multi_primary::{Fact, Message, MultiPrimary, Resolution, Settings, Timer};
use replicarium_engine::replication::{
    Answer, Change, Edit, Protocol as _, Request, SiteTopology, Stored as _, Version, VersionVector, WriteContext,
    WriteId,
};
use replicarium_engine::sim::{ClientId, Content, NodeId, OperationId, ServerId, Time};
use wasm_bindgen_test::wasm_bindgen_test;

use super::group;
use super::lab::FILE;
use super::{S1, S2, S3};

type Group = group::Group<MultiPrimary>;
type Site = group::Server<MultiPrimary>;

const SITES: [ServerId; 3] = [S1, S2, S3];

fn group_with(change: impl FnOnce(&mut Settings)) -> Group {
    let mut settings = Settings::default();
    change(&mut settings);
    Group::new(3, 3, settings)
}

fn group(resolution: Resolution) -> Group {
    group_with(|settings| settings.resolution = resolution)
}

/// A change by a client that has read only its own. The same `version` again is a retry.
fn change(site: &mut Site, client: u16, version: u64, change: Change) {
    let operation = OperationId(version);
    let client = ClientId(client);
    let request = Request::Change { file: FILE, change, write: WriteId { operation, attempt: 0 } };
    let context = WriteContext { version: Version(version), vector: VersionVector::new(client, Version(version)) };
    site.input(|state, now, out| state.on_causal_client(now, NodeId::Client(client), operation, request, context, out));
}

fn write(site: &mut Site, client: u16, version: u64) {
    change(site, client, version, Change::Put(Content::new(b"some bytes")));
}

fn edit(site: &mut Site, version: u64, edit: Edit) {
    change(site, 1, version, Change::Edit(edit));
}

fn text(site: &Site) -> String {
    let content = site.disk.held(FILE).all()[0].content.clone().expect("the file exists");
    String::from_utf8_lossy(content.bytes()).trim().to_owned()
}

fn done(version: u64) -> Answer {
    Answer::Done { version: Version(version) }
}

/// Each site asks the next of its sources for what it lacks.
fn catch_up(group: &mut Group) {
    for site in SITES {
        group[site].expire(|timer| *timer == Timer::CatchUp);
    }
    group.exchange(&SITES);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_and_its_retry_are_answered_and_sent_on_only_from_the_disk() {
    let mut group = group(Resolution::Siblings);
    group[S1].has_slow_disk = true;
    write(&mut group[S1], 1, 1);
    write(&mut group[S1], 1, 1);
    assert!(group[S1].answers().is_empty() && group[S1].sent.is_empty());
    group[S1].sync();
    assert_eq!(group[S1].answers(), [done(1), done(1)]);
    assert_eq!(group[S1].take(S2).len(), 1, "the retry makes no second update");
}

#[wasm_bindgen_test(unsupported = test)]
fn an_update_reaches_each_site_once_in_every_topology() {
    for topology in [SiteTopology::AllToAll, SiteTopology::Star, SiteTopology::Ring] {
        let mut group = group_with(|settings| settings.topology = topology);
        write(&mut group[S2], 1, 1);
        group.exchange(&SITES);
        for site in SITES {
            assert_eq!(group[site].versions(), [1], "{topology:?}");
            assert!(
                !group[site].facts.iter().any(|fact| matches!(fact, Fact::DuplicateIgnored { .. })),
                "{topology:?}"
            );
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_update_waits_for_its_past_also_through_a_restart() {
    let mut group = group(Resolution::Siblings);
    write(&mut group[S1], 1, 1);
    group.deliver(S1, S2);
    write(&mut group[S2], 2, 2);
    group.deliver(S2, S3);
    assert_eq!(group[S3].versions(), Vec::<u64>::new());
    group[S3].restart();
    group.deliver(S1, S3);
    assert_eq!(group[S3].versions(), [2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn without_causal_delivery_a_late_update_does_not_bring_back_what_was_replaced() {
    let mut group = group_with(|settings| settings.causal_delivery = false);
    write(&mut group[S1], 1, 1);
    group.deliver(S1, S2);
    write(&mut group[S2], 2, 2);
    for from in [S2, S1] {
        group.deliver(from, S3);
        assert_eq!(group[S3].versions(), [2]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_duplicated_message_and_a_retry_through_another_site_count_once() {
    let mut group = group(Resolution::Counter);
    edit(&mut group[S1], 1, Edit::Increment(5));
    edit(&mut group[S2], 1, Edit::Increment(5));
    let update = group[S1].take(S3);
    group[S3].receive_all(S1, &update);
    group[S3].receive_all(S1, &update);
    group.exchange(&SITES);
    assert_eq!(SITES.map(|site| text(&group[site])), ["5"; 3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_replaces_only_the_siblings_that_its_client_has_read() {
    let mut group = group(Resolution::Siblings);
    write(&mut group[S1], 1, 1);
    write(&mut group[S2], 2, 2);
    group.exchange(&SITES);
    assert_eq!(group[S3].versions(), [1, 2]);
    write(&mut group[S3], 1, 3);
    group.exchange(&SITES);
    assert_eq!(SITES.map(|site| group[site].versions()), [[2, 3]; 3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_that_was_overtaken_gets_a_later_version() {
    let mut group = group(Resolution::Siblings);
    write(&mut group[S1], 2, 2);
    write(&mut group[S1], 1, 1);
    assert_eq!(group[S1].answers(), [done(2), done(3)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_last_writer_is_the_one_with_the_later_clock_and_a_tie_has_one_winner() {
    for (clock_of_s1, winner) in [(Time::from_millis(1), 1), (Time::ZERO, 2)] {
        let mut group = group(Resolution::LastWriterWins);
        group[S1].now = clock_of_s1;
        write(&mut group[S1], 1, 1);
        write(&mut group[S2], 2, 2);
        group.exchange(&SITES);
        assert_eq!(SITES.map(|site| group[site].versions()), [[winner]; 3]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_forwarded_write_is_answered_once_the_home_site_has_it_on_disk() {
    let mut group = group(Resolution::HomeSite);
    write(&mut group[S3], 1, 1);
    let [(home, Message::Forward(_))] = group[S3].sent[..] else { panic!("S3 is not the home site") };
    group[home].has_slow_disk = true;
    group.exchange(&SITES);
    assert!(group[S3].answers().is_empty() && group[S3].versions().is_empty());
    group[home].sync();
    group.exchange(&SITES);
    assert_eq!(group[S3].answers(), [done(1)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_removal_leaves_an_addition_that_it_has_not_seen() {
    let mut group = group(Resolution::Set);
    edit(&mut group[S1], 1, Edit::Add("milk".to_owned()));
    edit(&mut group[S1], 2, Edit::Add("eggs".to_owned()));
    edit(&mut group[S2], 3, Edit::Add("milk".to_owned()));
    edit(&mut group[S1], 4, Edit::Remove("milk".to_owned()));
    edit(&mut group[S1], 5, Edit::Remove("eggs".to_owned()));
    group.exchange(&SITES);
    assert_eq!(SITES.map(|site| text(&group[site])), ["milk"; 3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn concurrent_insertions_end_in_the_same_order_everywhere() {
    let mut group = group(Resolution::Text);
    edit(&mut group[S1], 1, Edit::Insert { at: 0, text: "ab".to_owned() });
    edit(&mut group[S2], 2, Edit::Insert { at: 0, text: "xy".to_owned() });
    group.exchange(&SITES);
    let texts = SITES.map(|site| text(&group[site]));
    assert!(texts == ["abxy"; 3] || texts == ["xyab"; 3], "{texts:?}");
}

#[wasm_bindgen_test(unsupported = test)]
fn lost_updates_are_fetched_batch_by_batch_once_they_are_a_round_old() {
    let mut group = group(Resolution::Counter);
    for version in 1..=150 {
        edit(&mut group[S1], version, Edit::Increment(1));
    }
    group.lose_messages();
    catch_up(&mut group);
    assert!(group[S2].versions().is_empty() && group[S3].versions().is_empty());
    // In two rounds, each site asks both others.
    catch_up(&mut group);
    catch_up(&mut group);
    assert_eq!(SITES.map(|site| text(&group[site])), ["150"; 3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_site_that_lost_its_disk_makes_updates_that_are_new_to_the_others() {
    let mut group = group(Resolution::Counter);
    let empty = group[S1].disk.clone();
    edit(&mut group[S1], 1, Edit::Increment(1));
    group.exchange(&SITES);
    group[S1].disk = empty;
    group[S1].restart();
    edit(&mut group[S1], 2, Edit::Increment(10));
    group.exchange(&SITES);
    assert_eq!(text(&group[S2]), "11");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_copy_is_rebuilt_before_a_read_or_an_edit() {
    let mut group = group(Resolution::Siblings);
    edit(&mut group[S1], 1, Edit::Increment(4));
    group[S1].rot();
    group[S1].request_read();
    assert_eq!(text(&group[S1]), "4");
    group[S1].rot();
    edit(&mut group[S1], 2, Edit::Increment(1));
    assert_eq!(text(&group[S1]), "5");
}
