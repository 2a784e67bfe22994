//! Multi-primary replication under random faults: the sites converge, and each acknowledged edit counts once.

#[cfg(not(target_arch = "wasm32"))]
mod specification;

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::Edit;
use replicarium_engine::sim::{Content, FileId, OperationId, ServerId, Span, Stream};
use replicarium_engine::world::{EventKind, FileRequest, Placement};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::leaderless::{draft, has_all_faults, sections};
use crate::model::{Failure, failure};
use crate::options::pick;
use crate::pace::Pace;
use crate::scripted::{Draft, Run, Scripted};
use crate::seeds::{for_each_seed, run};

pub const RESOLUTIONS: [&str; 6] = ["siblings", "last writer wins", "home site", "counter", "set", "text"];
pub const TOPOLOGIES: [&str; 3] = ["all-to-all", "star", "ring"];

pub const CONVERGE: Scripted = Scripted { name: "sites::converge", draft: draft_sites, judge };

/// Any 36 seeds in a row have each rule with each topology, with and without lost disks.
fn resolution(seed: u64) -> &'static str {
    RESOLUTIONS[(seed / 2 % 6) as usize]
}

/// Whether clients also remove, overwrite and delete.
fn takes_away(seed: u64) -> bool {
    seed / 36 % 2 == 1
}

fn draft_sites(seed: u64, pace: Pace, stream: &mut Stream) -> Draft {
    let is_crdt = RESOLUTIONS[3..].contains(&resolution(seed));
    let cluster = format!(
        "[cluster]\nservers = {}\n[protocol]\nname = 'multi-primary'\nresolution = '{}'\ntopology = '{}'\n\
         catch_up_every = {}\ncausal_delivery = {}\nduplicate_detection = {}",
        pick(stream, &[2, 3, 3, 5]),
        resolution(seed),
        TOPOLOGIES[(seed / 12 % 3) as usize],
        pace.time(100),
        is_crdt || stream.below(3) > 0,
        is_crdt || stream.below(3) > 0,
    );
    let change = |stream: &mut Stream, file: String, step: u64| {
        let takes = takes_away(seed) && stream.below(2) == 0;
        let at = pick(stream, &[0, 1, 2, 5, 9, 99]);
        let edit = match (resolution(seed), takes) {
            (_, true) if step.is_multiple_of(7) => return FileRequest::Delete { file },
            (_, true) if step.is_multiple_of(3) => {
                let content = Content::new(step.to_string().as_bytes());
                return FileRequest::Write { file, content, placement: Placement::EveryServer };
            }
            ("counter", _) => Edit::Increment(if takes { -2 } else { 1 }),
            ("text", true) => Edit::Erase { at, count: 3 },
            ("text", false) => Edit::Insert { at, text: letter(step).to_string() },
            (_, true) => Edit::Remove(letter(stream.below(step + 1)).to_string()),
            (_, false) => Edit::Add(letter(step).to_string()),
        };
        FileRequest::Edit { file, edit }
    };
    draft(seed, sections(&cluster, pick(stream, &[1, 3]), pace), stream, 40, change)
}

/// A different character for each number, of more than one byte.
fn letter(number: u64) -> char {
    u32::try_from(0x4E00 + number).ok().and_then(char::from_u32).expect("the number is small")
}

/// The values on a site's disk.
fn values(session: &Session, site: ServerId, file: FileId) -> Vec<String> {
    let world = session.copy_of_world();
    let copies = world.held_on_disk(site, world.group_of(file).expect("it exists"), file).all();
    let contents = copies.iter().filter_map(|copy| copy.content.as_ref());
    contents.map(|content| String::from_utf8(content.bytes().to_vec()).expect("no character is split")).collect()
}

fn judge(run: &mut Run) -> Result<(), Failure> {
    run.check_invariants()?;
    let session = &run.session;
    let world = run.session.copy_of_world();
    for file in world.files() {
        let name = world.file_name(file);
        let sites = world.fixed_members(world.group_of(file).expect("it exists"));
        let states: BTreeSet<Vec<String>> = sites.iter().map(|site| values(session, *site, file)).collect();
        if states.len() > 1 || session.site_difference(file).is_some() {
            return failure("sites-converge", format!("{name} ends as {states:?}"));
        }
        let is_lost = run.is_lost(name);
        if is_lost && !has_all_faults(run.seed) && resolution(run.seed) != "last writer wins" {
            return failure("no-edit-is-lost", format!("the ledger calls {name} lost, though no disk was"));
        }
        if !is_lost && !takes_away(run.seed) {
            check_edits(run, name, &values(session, sites[0], file))?;
        }
    }
    Ok(())
}

fn check_edits(run: &Run, file: &str, values: &[String]) -> Result<(), Failure> {
    let mut accepted = BTreeSet::new();
    let mut acknowledged = BTreeSet::new();
    for event in run.session.events() {
        match event.kind {
            EventKind::UpdateLogged { operation, .. } => accepted.extend([operation]),
            EventKind::OperationDone { operation, .. } => acknowledged.extend([operation]),
            _ => {}
        }
    }
    let edits = |among: &BTreeSet<OperationId>| -> Vec<&Edit> {
        let edits = run.requests.iter().filter_map(|(operation, request)| match request {
            FileRequest::Edit { file: of, edit } if of == file && among.contains(operation) => Some(edit),
            _ => None,
        });
        edits.collect()
    };
    // The first write is no number, so it counts as 1.
    let counts = edits(&acknowledged).len() + 1..=edits(&accepted).len() + 1;
    let counts_once = |edit: &&Edit| match edit {
        Edit::Add(text) | Edit::Insert { text, .. } => {
            values.iter().map(|value| value.matches(text).count()).max() == Some(1)
        }
        _ => values[0].parse().is_ok_and(|count| counts.contains(&count)),
    };
    let wrong = edits(&acknowledged).into_iter().find(|edit| !counts_once(edit));
    wrong.map_or(Ok(()), |edit| failure("edits-count-once", format!("{file} is {values:?} after {edit:?}")))
}

#[wasm_bindgen_test(unsupported = test)]
fn converge() {
    for_each_seed(CONVERGE, crate::depth::count(72, 720));
    // A read of a CRDT names an unacknowledged write.
    run(CONVERGE, 1_199);
}

#[test]
fn the_checks_fail_without_a_rule_of_delivery() {
    let rules = [("counter", "duplicate_detection"), ("set", "causal_delivery"), ("text", "causal_delivery")];
    for (rule, switch) in rules {
        let fails = |seed| {
            let mut run = CONVERGE.script(seed, Pace::DEFAULT).play_with(&format!("protocol.{switch}"), "false");
            judge(&mut run).is_err_and(|failure| failure.invariant == "sites-converge")
        };
        assert!((36..2_000).filter(|seed| resolution(*seed) == rule).any(fails), "{rule} without {switch}");
    }
}

/// Plays commands, each at its millisecond, on three sites with an empty file `a`.
fn played(protocol: &str, plan: &[(u64, &str)]) -> (Session, FileId) {
    let plan: Vec<String> = plan.iter().map(|(at, command)| format!("[[at]]\ntime = '{at} ms'\n{command}\n")).collect();
    let text = format!(
        "version = 2\nuntil = '3 s'\n[protocol]\nname = 'multi-primary'\n{protocol}\n[[files]]\nname = 'a'\ntext = ''\n{}",
        plan.concat()
    );
    let scenario = Scenario::parse("sites.toml", &text).unwrap_or_else(|error| panic!("{error}"));
    let mut session = Session::new(&Arc::new(scenario), 1);
    session.advance(session.start() + Span::from_millis(3_000));
    assert_eq!(session.refused(), 0);
    let file = session.ledger().rows[0].file;
    (session, file)
}

#[test]
fn an_early_write_spreads_although_its_past_is_lost() {
    let plan = [
        (0, "cut = ['S1', 'S2']"),
        (0, "cut = ['S1', 'S3']"),
        (10, "write = { file = 'a', text = 'lost', via = 'S1' }"),
        (60, "heal = ['S1', 'S2']"),
        (60, "write = { file = 'a', text = 'early', via = 'S1' }"),
        (150, "kill = 'S1'"),
    ];
    let (session, file) = played("causal_delivery = false\ncatch_up_every = '500 ms'", &plan);
    assert_eq!(values(&session, ServerId(3), file), ["early"]);
}

#[test]
fn an_edit_after_a_lost_home_site_keeps_the_sibling() {
    let plan = [
        (0, "edit = { file = 'a', add = 'milk' }"),
        (200, "wipe = 'S1'"),
        (200, "edit = { file = 'a', add = 'eggs', via = 'S1' }"),
        (1_000, "edit = { file = 'a', add = 'tea' }"),
    ];
    let (session, file) = played("resolution = 'home site'", &plan);
    assert_eq!(values(&session, ServerId(2), file), ["milk", "eggs\ntea"]);
}

#[test]
fn the_ledger_names_the_write_that_last_writer_wins_drops() {
    let plan = [
        (0, "write = { file = 'a', text = 'two', via = 'S1' }"),
        (0, "write = { file = 'a', text = 'three', via = 'S2' }"),
    ];
    let (session, file) = played("resolution = 'last writer wins'", &plan);
    let [lost] = session.lost_writes(file)[..] else { panic!("one write is lost") };
    assert_eq!(session.written_by(lost.operation), Some(&Content::new(b"two")));
    assert_eq!(lost.outranked_by, session.durable_copy(ServerId(1), file).map(|copy| copy.version));
    assert_eq!(values(&session, ServerId(1), file), ["three"]);
}
