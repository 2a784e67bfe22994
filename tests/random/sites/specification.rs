//! Compares the CRDTs with sequential specifications and with the `crdts` crate, after each step of random histories.
//!
//! The sites are cut off from each other except while two of them catch up, so the test knows what each has seen.

use std::collections::BTreeSet;
use std::sync::Arc;

use crdts::{CmRDT as _, CvRDT as _, List, MVReg, Orswot, PNCounter, list};
use replicarium_engine::replication::Edit;
use replicarium_engine::sim::{ClientId, Content, Purpose, ServerId, Span, Stream, Streams};
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::{letter, values};
use crate::depth::count;
use crate::options::pick;

const SITES: [usize; 3] = [0, 1, 2];
const PAIRS: [[usize; 2]; 3] = [[0, 1], [0, 2], [1, 2]];
const FILE: &str = "shared.txt";

/// The places in the history of the updates that a site has.
type Seen = BTreeSet<usize>;

struct Update {
    site: usize,
    past: Seen,
    edit: Edit,
    /// The text at its site just before it.
    before: Vec<char>,
}

/// Three sites, and all that they have accepted.
struct History {
    session: Session,
    updates: Vec<Update>,
    seen: [Seen; 3],
}

fn server(site: usize) -> ServerId {
    ServerId(u16::try_from(site + 1).expect("there are three"))
}

impl History {
    fn new(resolution: &str, first: &str, seed: u64) -> Self {
        let text = format!(
            "version = 2\nuntil = '10 min'\n[protocol]\nname = 'multi-primary'\nresolution = '{resolution}'\n\
             catch_up_every = '50 ms'\n[[files]]\nname = '{FILE}'\ntext = '{first}'"
        );
        let session = Session::new(&Arc::new(Scenario::parse("sites.toml", &text).expect("it is valid")), seed);
        let mut history = Self { session, updates: Vec::new(), seen: Default::default() };
        history.session.stop_saving_worlds();
        history.cut_all_but(None);
        history
    }

    fn give(&mut self, command: Command, then_wait_ms: u64) {
        self.session.apply(command).expect("it is possible");
        self.session.advance(self.session.now() + Span::from_millis(then_wait_ms));
    }

    fn cut_all_but(&mut self, linked: Option<[usize; 2]>) {
        // At first there is nothing to heal.
        let _ = self.session.apply(Command::HealAll);
        for pair in PAIRS.into_iter().filter(|pair| Some(*pair) != linked) {
            let [first, second] = pair.map(|site| server(site).into());
            self.give(Command::CutLink { first, second }, 0);
        }
        self.session.advance(self.session.now() + Span::from_millis(400));
    }

    fn catch_up(&mut self, pair @ [one, other]: [usize; 2]) {
        self.cut_all_but(Some(pair));
        self.cut_all_but(None);
        let both = &self.seen[one] | &self.seen[other];
        (self.seen[one], self.seen[other]) = (both.clone(), both);
    }

    fn ask(&mut self, site: usize, request: FileRequest) {
        self.give(Command::ByClient { client: ClientId(1), via: Some(server(site)), request }, 100);
    }

    fn edit(&mut self, site: usize, edit: Edit) {
        let past = self.seen[site].clone();
        let before = self.text(site);
        self.ask(site, FileRequest::Edit { file: FILE.to_owned(), edit: edit.clone() });
        self.seen[site].insert(self.updates.len());
        self.updates.push(Update { site, past, edit, before });
    }

    fn values(&self, site: usize) -> Vec<String> {
        values(&self.session, server(site), self.session.copy_of_world().files().next().expect("there is one"))
    }

    fn known(&self, site: usize) -> impl Iterator<Item = (usize, &Update)> {
        self.seen[site].iter().map(|place| (*place, &self.updates[*place]))
    }

    /// The sum of the increments.
    fn counter(&self, site: usize) -> i64 {
        self.known(site).map(|(_, update)| if let Edit::Increment(by) = update.edit { by } else { 0 }).sum()
    }

    /// The items with an addition that no removal has seen.
    fn set(&self, site: usize) -> BTreeSet<String> {
        let items = self.known(site).filter_map(|(place, update)| {
            let Edit::Add(item) = &update.edit else { return None };
            let removes = |other: &Update| other.edit == Edit::Remove(item.clone()) && other.past.contains(&place);
            (!self.known(site).any(|(_, other)| removes(other))).then(|| item.clone())
        });
        items.collect()
    }

    /// The result of one writer who makes all edits in the order of their Lamport timestamps, and puts each insertion
    /// right after the character that preceded it (Kleppmann et al., 2018).
    fn text(&self, site: usize) -> Vec<char> {
        let mut updates: Vec<&Update> = self.known(site).map(|(_, update)| update).collect();
        updates.sort_by_key(|update| (update.past.len(), update.site));
        let mut all = Vec::new();
        let mut erased = Vec::new();
        for Update { edit, before, .. } in updates {
            match edit {
                Edit::Insert { at, text } => {
                    let place = place_after(&all, before[..*at as usize].last());
                    all.splice(place..place, text.chars());
                }
                Edit::Erase { at, count } => {
                    erased.extend(before.iter().skip(*at as usize).take(*count as usize).copied());
                }
                _ => {}
            }
        }
        all.retain(|letter| !erased.contains(letter));
        all
    }
}

fn place_after(text: &[char], letter: Option<&char>) -> usize {
    text.iter().position(|other| Some(other) == letter).map_or(0, |place| place + 1)
}

/// Plays random histories. The library's replicas get the same changes and merges, and `check` sees each site.
fn compare<Replica: Clone + Default>(
    (resolution, first): (&str, &str),
    change: impl Fn(&mut History, &mut Replica, usize, &mut Stream),
    merge: impl Fn(&mut Replica, Replica),
    check: impl Fn(&History, &Replica, usize),
) {
    for seed in 0..count(12, 300) {
        let mut stream = Streams::new(seed).stream(Purpose::Exercise, (0, 0));
        let mut history = History::new(resolution, first, seed);
        let mut library = <[Replica; 3]>::default();
        println!("{resolution}, seed {seed}");
        for _ in 0..40 {
            if stream.below(3) == 0 {
                let pair @ [one, other] = pick(&mut stream, &PAIRS);
                history.catch_up(pair);
                for (to, from) in [(one, other), (other, one)] {
                    let state = library[from].clone();
                    merge(&mut library[to], state);
                }
            } else {
                let site = pick(&mut stream, &SITES);
                change(&mut history, &mut library[site], site, &mut stream);
            }
            for site in SITES {
                check(&history, &library[site], site);
            }
        }
    }
}

#[test]
fn counter() {
    compare(
        ("counter", "0"),
        |history, counter: &mut PNCounter<usize>, site, stream| {
            let by: i64 = pick(stream, &[-1_000, -7, -1, 1, 1, 30, 50_000]);
            let steps = by.unsigned_abs();
            counter.apply(if by < 0 { counter.dec_many(site, steps) } else { counter.inc_many(site, steps) });
            history.edit(site, Edit::Increment(by));
        },
        PNCounter::merge,
        |history, counter, site| {
            let value = history.values(site).remove(0);
            assert_eq!([history.counter(site).to_string(), counter.read().to_string()], [value.as_str(); 2]);
        },
    );
}

#[test]
fn set() {
    compare(
        ("set", ""),
        |history, set: &mut Orswot<String, usize>, site, stream| {
            let item = pick(stream, &["milk", "eggs", "tea"]).to_owned();
            if stream.below(2) == 0 {
                set.apply(set.add(item.clone(), set.read_ctx().derive_add_ctx(site)));
                history.edit(site, Edit::Add(item));
            } else {
                set.apply(set.rm(item.clone(), set.contains(&item).derive_rm_ctx()));
                history.edit(site, Edit::Remove(item));
            }
        },
        Orswot::merge,
        |history, set, site| {
            let mut lines: Vec<String> = history.values(site)[0].lines().map(str::to_owned).collect();
            lines.sort();
            assert_eq!(lines, Vec::from_iter(history.set(site)));
            assert_eq!(history.set(site), set.read().val.into_iter().collect());
        },
    );
}

/// The library's list has no merge of states, so it comes with its operations.
#[derive(Clone, Default)]
struct Letters {
    list: List<char, usize>,
    log: Vec<list::Op<char, usize>>,
}

impl Letters {
    fn apply(&mut self, operation: list::Op<char, usize>) {
        if !self.log.contains(&operation) {
            self.list.apply(operation.clone());
            self.log.push(operation);
        }
    }

    fn text(&self) -> Vec<char> {
        self.list.iter().copied().collect()
    }
}

#[test]
fn text() {
    compare(
        ("text", ""),
        |history, letters: &mut Letters, site, stream| {
            let before = history.text(site);
            let at = u32::try_from(stream.below(before.len() as u64 + 1)).expect("it is short");
            let (left, right) = before.split_at(at as usize);
            let count = pick(stream, &[1, 2, 3_u32]);
            if stream.below(3) == 0 {
                for gone in right.iter().take(count as usize) {
                    let place = place_after(&letters.text(), Some(gone)) - 1;
                    letters.apply(letters.list.delete_index(place, site).expect("it is there"));
                }
                history.edit(site, Edit::Erase { at, count });
            } else {
                let text: String = (3 * history.updates.len() as u64..).take(count as usize).map(letter).collect();
                for (place, new) in (place_after(&letters.text(), left.last())..).zip(text.chars()) {
                    letters.apply(letters.list.insert_index(place, new, site));
                }
                history.edit(site, Edit::Insert { at, text });
            }
        },
        |letters, other| other.log.into_iter().for_each(|operation| letters.apply(operation)),
        |history, letters, site| {
            let mut own: Vec<char> = history.values(site)[0].chars().collect();
            let mut other = letters.text();
            assert_eq!(own, history.text(site));
            // The library orders concurrent insertions by another rule.
            if history.known(site).enumerate().any(|(earlier, (_, update))| update.past.len() < earlier) {
                own.sort_unstable();
                other.sort_unstable();
            }
            assert_eq!(own, other);
        },
    );
}

#[test]
fn siblings_are_a_multi_value_register() {
    compare(
        ("siblings", "first"),
        |history, register: &mut MVReg<String, usize>, site, stream| {
            let file = FILE.to_owned();
            let value = stream.next_u64().to_string();
            history.ask(site, FileRequest::Read { file: file.clone(), from: ReadFrom::Primary });
            let content = Content::new(value.as_bytes());
            history.ask(site, FileRequest::Write { file, content, placement: Placement::EveryServer });
            register.apply(register.write(value, register.read().derive_add_ctx(site)));
        },
        MVReg::merge,
        |history, register, site| {
            let values = history.values(site).into_iter().filter(|value| value != "first");
            assert_eq!(values.collect::<BTreeSet<_>>(), register.read().val.into_iter().collect());
        },
    );
}
