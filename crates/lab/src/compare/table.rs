//! The table that compares the outcomes of the two runs.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::analysis::{Judgement, Measure, OutcomeRow, Side};
use yew::prelude::*;

use super::{Move, letter, losses};
use crate::act::Act;
use crate::labels::Shared;

/// The key of a row whose totals depend on which servers the ledger still lists.
const FRESH_COPIES: &str = "freshCopies";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) rows: Shared<Vec<OutcomeRow>>,
    pub(crate) labels: [String; 2],
    pub(crate) summary: String,
    /// Whether the rows show the final outcome rather than the current one.
    pub(crate) at_end: bool,
    pub(crate) end: Span,
    pub(crate) now: Span,
    pub(crate) act: Callback<Act>,
}

/// A component, so that the table is rendered again only when it changes.
#[component]
pub(crate) fn Outcomes(props: &Props) -> Html {
    let Props { rows, labels, summary, at_end, end, now, act } = props;
    let show = |at_end: bool| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Compare(Move::AtEnd(at_end))))
    };
    let caption = if *at_end { "Outcome of both runs at the end" } else { "Outcome of both runs so far" };
    let (different, same) = arrange(rows);
    let is_detail = |row: &&OutcomeRow| row.key == FRESH_COPIES || matches!(row.a, Measure::Bytes(_));
    let (details, different): (Vec<_>, Vec<_>) = different.into_iter().partition(is_detail);
    let table = |caption: &'static str, rows: Vec<&OutcomeRow>| {
        html! {
            <table>
                <caption class="unseen">{ caption }</caption>
                <thead>
                    <tr>
                        <th scope="col"><span class="unseen">{ "Metric" }</span></th>
                        <th scope="col">{ letter(Side::A) }<span class="unseen">{ &labels[0] }</span></th>
                        <th scope="col">{ letter(Side::B) }<span class="unseen">{ &labels[1] }</span></th>
                        <th scope="col">{ "B − A" }</th>
                    </tr>
                </thead>
                <tbody>{ for rows.into_iter().map(row) }</tbody>
            </table>
        }
    };
    html! {
        <aside class="outcomes" aria-label="Outcomes" data-testid="outcomes">
            <p class="outcome-summary" data-testid="compare-summary">{ summary }</p>
            <div class="outcome-time" role="group" aria-label="Time shown in the table">
                <button aria-pressed={at_end.to_string()} data-testid="at-end" onclick={show(true)}>{ format!("At the end, {}", Time::ZERO + *end) }</button>
                <button aria-pressed={(!at_end).to_string()} data-testid="at-now" onclick={show(false)}>{ format!("Now, {}", Time::ZERO + *now) }</button>
            </div>
            if !different.is_empty() { { table(caption, different) } }
            <details data-testid="outcomes-more">
                <summary>{ "Details: copies, bytes, and what is the same" }</summary>
                { table("Further outcomes", [details, same].concat()) }
            </details>
        </aside>
    }
}

/// The rows that differ, those with a winner first, and the rows that don't. A row that applies to neither run is left out.
fn arrange(rows: &[OutcomeRow]) -> (Vec<&OutcomeRow>, Vec<&OutcomeRow>) {
    let (mut different, same): (Vec<_>, Vec<_>) =
        rows.iter().filter(|row| row.is_shown()).partition(|row| row.differs());
    different.sort_by_key(|row| match row.judgement {
        Judgement::Better | Judgement::Worse => 0,
        Judgement::Same => 1,
        Judgement::Neither => 2,
    });
    (different, same)
}

/// B − A, where that means something: shares of unequal totals can't be subtracted.
fn delta(row: &OutcomeRow) -> Option<String> {
    let has_unequal_totals = matches!((row.a, row.b), (Measure::Of(_, a), Measure::Of(_, b)) if a != b);
    (row.differs() && !has_unequal_totals && row.a.delta(row.b).is_some()).then(|| row.delta_shown())
}

fn label(row: &OutcomeRow) -> String {
    match row.key {
        losses::KEY => "Files with a lost write".to_owned(),
        FRESH_COPIES => format!("{}, out of those in the ledger", row.label),
        _ => row.label.clone(),
    }
}

fn row(row: &OutcomeRow) -> Html {
    let word = word(row.judgement);
    html! {
        <tr key={row.key} data-testid={format!("outcome-{}", row.key)} data-judgement={word}>
            <th scope="row">{ label(row) }</th>
            <td>{ row.a.shown() }</td>
            <td>{ row.b.shown() }</td>
            <td class={classes!("delta", word)}>
                { for delta(row) }
                if matches!(row.judgement, Judgement::Better | Judgement::Worse) {
                    <small>{ word }</small>
                }
            </td>
        </tr>
    }
}

/// The word that says how B compares with A.
fn word(judgement: Judgement) -> &'static str {
    match judgement {
        Judgement::Better => "better",
        Judgement::Worse => "worse",
        Judgement::Same => "same",
        Judgement::Neither => "neither",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn differences_come_first_and_rows_without_figures_are_left_out() {
        let row = |key, a, b, judgement| OutcomeRow { key, label: String::new(), a, b, judgement };
        let rows = [
            row("lost", Measure::Count(0), Measure::Count(0), Judgement::Same),
            row("fresh", Measure::Of(6, 6), Measure::Of(3, 3), Judgement::Same),
            row("recovery", Measure::Missing, Measure::Missing, Judgement::Same),
            row("sent", Measure::Bytes(1_000), Measure::Bytes(1_001), Judgement::Same),
            row("stored", Measure::Bytes(150), Measure::Bytes(300), Judgement::Worse),
        ];
        let shown = |rows: Vec<&OutcomeRow>| rows.into_iter().map(|row| (row.key, delta(row))).collect::<Vec<_>>();
        let (different, same) = arrange(&rows);
        assert_eq!(shown(different), [("stored", Some("+150 B".to_owned())), ("fresh", None)]);
        assert_eq!(shown(same), [("lost", None), ("sent", None)]);
    }
}
