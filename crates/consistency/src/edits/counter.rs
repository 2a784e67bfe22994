//! Bounds each read of a counter by the increments that must have counted, and those that may have.

use super::model::counted;
use super::{CANDIDATES_LIMIT, Key, anomaly};
use crate::history::{Edit, HistoryTime};
use crate::report::{Anomaly, AnomalyKind};
use crate::wording::{after, count, noun, past};

pub(super) fn anomalies(key: &Key<'_>) -> Option<Vec<Anomaly>> {
    let mut steps: Vec<i128> = Vec::new();
    for (.., edit) in &key.edits {
        let Edit::Increment(by) = edit else { return None };
        steps.push((*by).into());
    }
    let end = |index: usize| key.edits[index].1.outcome.moment().unwrap_or(HistoryTime::new(u64::MAX, u64::MAX));
    let mut by_end: Vec<usize> = (0..steps.len()).collect();
    by_end.sort_by_key(|&index| end(index));
    let by_start: Vec<usize> = (0..steps.len()).collect();
    let ended_sums = sums(&steps, &by_end);
    let begun_sums = sums(&steps, &by_start);
    let initial = i128::from(counted(key.initial));
    // A counter that may wrap around has no bounds.
    begun_sums.last()?.iter().try_for_each(|sum| i64::try_from(initial + sum).ok().map(drop))?;
    let highest = if steps.iter().all(|step| *step >= 0) { highest_reads(key) } else { Vec::new() };
    let mut found = Vec::new();
    for (place, &(id, read, read_end, text)) in key.reads.iter().enumerate() {
        if !text.is_empty() && text.trim_ascii().parse::<i64>().is_err() {
            found.push((
                0,
                anomaly(AnomalyKind::UnwrittenValue, id, None, format!("{}, which is no integer.", past(read))),
            ));
            continue;
        }
        let ended = by_end.partition_point(|&index| end(index) < read.invoked);
        let begun = key.edits.partition_point(|(_, edit, _)| edit.invoked <= read_end);
        let [sure_down, sure_up] = ended_sums[ended];
        let [down, up] = begun_sums[begun];
        let least = initial + sure_up + down;
        let most = initial + sure_down + up;
        let seen = i128::from(counted(text));
        let excess = seen - seen.clamp(least, most);
        let is_last = place + 1 == key.reads.len();
        if excess == 0 {
            // A counter that only grows must not fall below a value that was read, unless that one was too high.
            let earlier = highest[..highest.partition_point(|(end, ..)| *end < read.invoked)].last();
            if let Some(&(_, _, other)) = earlier.filter(|(_, value, _)| (seen + 1..=most).contains(value)) {
                let earlier = &key.history.operations()[other];
                let kind = if is_last { AnomalyKind::Lost } else { key.stale(read, earlier, 1) };
                found.push((0, anomaly(kind, id, Some(other), format!("{}.", after(read, earlier)))));
            }
            continue;
        }
        let range = if least == most { format!("only {least}") } else { format!("{least} to {most}") };
        let mut fact = format!("{}, but the increments allow {range}", past(read));
        if let Some(failed) =
            i64::try_from(excess).ok().and_then(|by| key.rolled_back(id, read_end, &Edit::Increment(by), &fact))
        {
            found.push((excess, failed));
            continue;
        }
        let recent = |indices: &[usize], fits: &dyn Fn(i128) -> bool| {
            indices.iter().rev().take(CANDIDATES_LIMIT).copied().find(|&index| fits(steps[index]))
        };
        let is_alike = |step: i128| step.signum() == excess.signum();
        let missing = recent(&by_end[..ended], &|step| step == -excess);
        let twice = recent(&by_start[..begun], &|step| step == excess);
        // No choice of increments reaches it, or else none that is missing explains it.
        let is_doubled = !(initial + down..=initial + up).contains(&seen) || (missing.is_none() && twice.is_some());
        if is_doubled && text.is_empty() {
            found.push((excess, anomaly(AnomalyKind::Lost, id, None, format!("{fact}."))));
            continue;
        }
        if is_doubled {
            let doubled = twice.or_else(|| recent(&by_start[..begun], &|step| is_alike(step) && excess % step == 0));
            let sentence = doubled.map_or(format!("{fact}."), |index| {
                let times = count(usize::try_from(1 + excess / steps[index]).unwrap_or(usize::MAX), "time");
                format!("{fact}, as if the {} had counted {times}.", noun(key.edits[index].1))
            });
            let kind = if doubled.is_some() { AnomalyKind::Doubled } else { AnomalyKind::UnwrittenValue };
            // Every later read shows the same excess.
            if found.last().is_none_or(|(known, _)| *known != excess) {
                found.push((excess, anomaly(kind, id, doubled.map(|index| key.edits[index].0), sentence)));
            }
            continue;
        }
        let (other, operation, _) = key.edits[missing.or(by_end[..ended].last().copied())?];
        let what = missing.map_or("several increments".to_owned(), |_| format!("the {}", noun(operation)));
        let kind = if is_last {
            fact.insert_str(0, "In the last read, ");
            AnomalyKind::Lost
        } else {
            key.stale(read, operation, 1 + usize::from(missing.is_none()))
        };
        let sentence = format!("{fact}, as if {what} {} missing.", if missing.is_some() { "was" } else { "were" });
        found.push((excess, anomaly(kind, id, Some(other), sentence)));
    }
    Some(found.into_iter().map(|(_, anomaly)| anomaly).collect())
}

/// For each end of a read, in order: the highest value read so far, and the read that returned it.
fn highest_reads(key: &Key<'_>) -> Vec<(HistoryTime, i128, usize)> {
    let mut highest = (i128::MIN, 0);
    let next = |place: usize| {
        let (id, _, end, text) = key.reads[place];
        highest = highest.max((counted(text).into(), id));
        (end, highest.0, highest.1)
    };
    let mut by_end: Vec<usize> = (0..key.reads.len()).collect();
    by_end.sort_by_key(|&index| key.reads[index].2);
    by_end.into_iter().map(next).collect()
}

/// For each prefix of an order, the sum of its negative steps and that of its positive ones.
fn sums(steps: &[i128], order: &[usize]) -> Vec<[i128; 2]> {
    let mut sums = vec![[0, 0]];
    for &index in order {
        let [down, up] = sums[sums.len() - 1];
        sums.push([down + steps[index].min(0), up + steps[index].max(0)]);
    }
    sums
}
