//! The metadata and sizes that messages report to the network and to observers.

use std::sync::Arc;

use replicarium_engine::replication::chain::{self, Passed};
use replicarium_engine::replication::{
    Answer, ClientMessage, Epoch, Incarnation, MessageKind, Payload, Position, Request, Version, primary_replica,
};
use replicarium_engine::sim::{FileId, OperationId, ServerId};
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{CLIENT, EPOCH, FILE, place, snapshot, update, write};

/// The kind, the file, the version, the number of updates or files, and the epoch.
type ExpectedCargo = (MessageKind, Option<FileId>, Option<u64>, u64, Option<Epoch>);

#[track_caller]
fn assert_cargo(message: &impl Payload, expected: ExpectedCargo, size_bytes: u64, brings_data: bool) {
    let cargo = message.cargo();
    let version = cargo.version.map(|version| version.0);
    assert_eq!((cargo.kind, cargo.file, version, cargo.count, cargo.epoch), expected);
    assert_eq!((message.size_bytes(), message.brings_data()), (size_bytes, brings_data));
}

const A_FILE: Option<FileId> = Some(FILE);

#[wasm_bindgen_test(unsupported = test)]
fn a_message_of_a_primary_or_a_replica_carries_what_it_says() {
    use MessageKind::{Ack, Control, FullCopy, Update};
    use primary_replica::Message;

    let epoch = EPOCH;
    let incarnation = Incarnation::FIRST;
    let of_epoch = Some(EPOCH);
    let append = |indices: &[u64]| {
        let updates = indices.iter().map(|index| update(place(2, *index))).collect();
        Message::Append { epoch, previous: Position::default(), updates, end_index: 2, membership: 1 }
    };
    assert_cargo(&append(&[1, 2]), (Update, A_FILE, Some(2), 2, of_epoch), 220, true);
    assert_cargo(&append(&[]), (Control, None, None, 0, of_epoch), 0, false);
    assert_cargo(
        &Message::Appended { epoch, index: 7, incarnation, membership: 1 },
        (Ack, None, None, 7, of_epoch),
        0,
        false,
    );
    let copy = Message::FullCopy { epoch, snapshot: snapshot(place(2, 5)), membership: 1 };
    assert_cargo(&copy, (FullCopy, None, None, 1, of_epoch), 10, true);
    let good = Message::GoodCopy { file: FILE, copy: update(place(2, 5)).copy() };
    assert_cargo(&good, (FullCopy, A_FILE, Some(5), 1, None), 10, false);
    assert_cargo(&Message::Refused { current: EPOCH }, (Control, None, None, 0, of_epoch), 0, false);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_message_of_a_chain_carries_what_it_says() {
    use MessageKind::{Ack, Control, FullCopy, Heartbeat, Request, Update};
    use chain::Message;

    let epoch = EPOCH;
    let of_epoch = Some(EPOCH);
    let route = super::chain::route(1, &[ServerId(1)], None);
    let pass = |indices: &[u64]| {
        let updates = indices.iter().map(|index| Passed { update: update(place(2, *index)), client: None }).collect();
        let route = Arc::clone(&route);
        let previous = Position::default();
        Message::Pass { epoch, route, previous, updates, end_index: 2, membership: 1 }
    };
    assert_cargo(&pass(&[1, 2]), (Update, A_FILE, Some(2), 2, of_epoch), 220, true);
    assert_cargo(&pass(&[]), (Control, None, None, 0, of_epoch), 0, false);
    assert_cargo(&Message::Ack { epoch, route: 1, index: 7 }, (Ack, None, None, 7, of_epoch), 0, false);
    let way = Arc::clone(&route);
    let snapshot = snapshot(place(2, 5));
    let copy = Message::FullCopy { epoch, route: way, snapshot, membership: 1 };
    assert_cargo(&copy, (FullCopy, None, None, 1, of_epoch), 10, true);
    let good = Message::GoodCopy { file: FILE, copy: update(place(2, 5)).copy() };
    assert_cargo(&good, (FullCopy, A_FILE, Some(5), 1, None), 10, false);
    let query = chain::Query { client: CLIENT, operation: OperationId(1), file: FILE };
    assert_cargo(&Message::Query { epoch, route, query }, (Request, A_FILE, None, 0, of_epoch), 0, false);
    assert_cargo(&Message::VersionIs { epoch, index: 7, query }, (Control, A_FILE, None, 0, of_epoch), 0, false);
    assert_cargo(&Message::FetchCopy { file: FILE }, (Control, A_FILE, None, 0, None), 0, false);
    assert_cargo(&Message::Ping { epoch }, (Heartbeat, None, None, 0, None), 0, false);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_request_names_its_file_and_the_answer_its_version() {
    use MessageKind::{Answer as Answered, Request as Asked};

    let operation = OperationId(1);
    let copy = update(place(2, 5)).copy();
    let read = Request::Read { file: FILE, any_server: true };
    assert_cargo(
        &ClientMessage::Request { operation, sending: 1, request: write(1) },
        (Asked, A_FILE, None, 1, None),
        10,
        true,
    );
    assert_cargo(
        &ClientMessage::Request { operation, sending: 1, request: read },
        (Asked, A_FILE, None, 0, None),
        0,
        false,
    );
    let answered = |answer| ClientMessage::Answer { operation, sending: Some(1), answer };
    let done = Answer::Done { version: Version(5) };
    assert_cargo(&answered(done), (Answered, None, Some(5), 0, None), 0, false);
    assert_cargo(&answered(Answer::Found(Some(copy))), (Answered, None, Some(5), 0, None), 10, false);
    assert_cargo(&answered(Answer::NotPrimary), (Answered, None, None, 0, None), 0, false);
}
