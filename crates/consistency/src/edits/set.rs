//! Follows each item of a set that nobody removes: once it is known to be there, every later read must have it.

use super::model::lines;
use super::table::Table;
use super::{Key, anomaly};
use crate::history::{Call, Edit, HistoryTime};
use crate::report::{Anomaly, AnomalyKind};
use crate::wording::{count, noun, shown};

#[derive(Clone, Copy, Default)]
struct Item<'a> {
    label: &'a str,
    is_initial: bool,
    is_removed: bool,
    /// Its first addition, and when that began.
    added: Option<(HistoryTime, usize)>,
    /// The first acknowledged addition or read that shows it, and when that ended.
    known: Option<(HistoryTime, usize)>,
    /// The last read that has it.
    read_by: Option<usize>,
    is_reported: bool,
}

struct Items<'a> {
    numbers: Table,
    all: Vec<Item<'a>>,
}

impl<'a> Items<'a> {
    fn get(&mut self, identity: &'a str) -> &mut Item<'a> {
        let number = self.numbers.number(identity.as_bytes(), &mut 0);
        self.all.extend((number == self.all.len()).then(|| Item { label: identity, ..Item::default() }));
        &mut self.all[number]
    }
}

pub(super) fn anomalies(key: &Key<'_>) -> Option<Vec<Anomaly>> {
    let mut items = Items { numbers: Table::default(), all: Vec::new() };
    lines(key.initial).for_each(|line| items.get(line).is_initial = true);
    let earlier = |known: Option<(HistoryTime, usize)>, new| Some(known.map_or(new, |known| known.min(new)));
    for &(id, operation, edit) in &key.edits {
        match edit {
            Edit::Add(value) => {
                let item = items.get(value.identity());
                item.added = earlier(item.added, (operation.invoked, id));
                item.known = operation.outcome.moment().map_or(item.known, |end| earlier(item.known, (end, id)));
            }
            Edit::Remove(value) => items.get(value.identity()).is_removed = true,
            _ => return None,
        }
    }
    let mut found = Vec::new();
    for &(id, read, end, text) in &key.reads {
        for line in lines(text) {
            let item = items.get(line);
            let is_added = item.added.is_some_and(|(start, _)| start <= end);
            let problem = match (is_added, item.read_by.replace(id) == Some(id)) {
                _ if item.is_initial => continue,
                (false, _) if item.added.is_some() => {
                    Some((AnomalyKind::UnwrittenValue, "before anybody had added it"))
                }
                (false, _) => Some((AnomalyKind::UnwrittenValue, "although nobody had added it")),
                (true, is_repeated) => is_repeated.then_some((AnomalyKind::Doubled, "more than once")),
            };
            item.known = if is_added { earlier(item.known, (end, id)) } else { item.known };
            if let Some((kind, how)) = problem
                && !item.is_reported
            {
                item.is_reported = true;
                let fact = format!("{}'s read has {}", shown(&read.client), shown(line));
                let failed = if is_added { None } else { key.rolled_back(id, end, &Edit::Add(line.into()), &fact) };
                found.push(failed.unwrap_or(anomaly(
                    kind,
                    id,
                    item.added.map(|(_, add)| add),
                    format!("{fact} {how}."),
                )));
            }
        }
    }
    find_missing(key, &mut items, &mut found);
    Some(found)
}

/// One anomaly for each item that the last read lacks, and one for each other read that lacks any.
fn find_missing<'a>(key: &Key<'a>, items: &mut Items<'a>, found: &mut Vec<Anomaly>) {
    let since = |item: &Item<'_>| if item.is_initial { None } else { item.known };
    let is_kept = |item: &Item<'_>| !item.is_removed && (item.is_initial || item.known.is_some());
    let mut order: Vec<usize> = (0..items.all.len()).collect();
    order.sort_by_key(|&index| since(&items.all[index]));
    order.retain(|&number| is_kept(&items.all[number]));
    items.all.iter_mut().for_each(|item| item.read_by = None);
    for (place, &(id, read, _, text)) in key.reads.iter().enumerate() {
        let is_due = |item: &Item<'_>| is_kept(item) && since(item).is_none_or(|(at, _)| at < read.invoked);
        let mut present = 0;
        for line in lines(text) {
            let item = items.get(line);
            present += usize::from(item.read_by.replace(id) != Some(id) && is_due(item));
        }
        let due = &order[..order.partition_point(|&number| is_due(&items.all[number]))];
        let behind = due.len() - present;
        let is_last = place + 1 == key.reads.len();
        let missing = due.iter().map(|&number| &items.all[number]).filter(|item| item.read_by != Some(id));
        for item in missing.take(if is_last { behind } else { behind.min(1) }) {
            let other = since(item).map(|(_, other)| other);
            let operation = other.map(|other| &key.history.operations()[other]);
            let why = match operation {
                None => "the set began with it".to_owned(),
                Some(add) if add.call != Call::Read => {
                    format!("the {} had been acknowledged", noun(add))
                }
                Some(earlier) => format!("{} had already read it", shown(&earlier.client)),
            };
            let client = shown(&read.client);
            let label = shown(item.label);
            found.push(if is_last {
                anomaly(
                    AnomalyKind::Lost,
                    id,
                    other,
                    format!("The last read, by {client}, lacks {label}, although {why}."),
                )
            } else {
                let more =
                    if behind > 1 { format!(" It lacks {} in all.", count(behind, "item")) } else { String::new() };
                let kind = key.stale(read, operation.unwrap_or(read), behind);
                anomaly(kind, id, other, format!("{client}'s read lacks {label}, although {why}.{more}"))
            });
        }
    }
}
