//! Draws the findings of the audit.

use replicarium_engine::text::counted;
use replicarium_session::analysis::Finding;
use yew::prelude::*;

use super::{Input, button};
use crate::search::game::Game;
use crate::searched::Place;
use crate::story::in_plain_words;

/// The number of findings that a list shows. The rest are folded.
const UNFOLDED: usize = 2;

pub(super) struct Lists<'a> {
    pub(super) game: &'a Game,
    /// Whether each finding has a button that plays it.
    pub(super) can_play: bool,
    pub(super) send: &'a Callback<Input>,
}

impl Lists<'_> {
    pub(super) fn first_screen(&self) -> Html {
        let Some(audited) = &self.game.audited else {
            let is_idle = self.game.place == Place::Exercise && self.game.work.is_none();
            return html! { <p>{ is_idle.then_some("There is nothing to break yet. Write a file first.") }</p> };
        };
        let report = &audited.report;
        html! {
            <section data-testid="audit-report">
                <h3>{ "Single failures" }</h3>
                <p role="status" data-testid="audit-summary"><b>{ report.summary() }</b></p>
                if !report.already.is_empty() {
                    <p>{ "Already damaged: " }{ self.worded(&report.already_sentences().join(" ")) }</p>
                }
                { self.list(&audited.with_faults(1)) }
            </section>
        }
    }

    pub(super) fn details(&self) -> Html {
        let Some(audited) = &self.game.audited else { return Html::default() };
        let report = &audited.report;
        let mut notes = vec![format!(
            "The audit tried {} and {}{}. Stale reads and edits were not examined.",
            counted(report.singles_tried as u64, "single failure"),
            counted(report.pairs_tried as u64, "pair"),
            if report.is_complete { "" } else { " before it was stopped" }
        )];
        if !report.survived.is_empty() && report.already.is_empty() {
            notes.push(format!(
                "Of the single failures, {} lost no write and blocked no client.",
                report.survived.len()
            ));
        }
        if !report.unsettled.is_empty() {
            notes.push(format!("After {} of them, the cluster had not settled yet.", report.unsettled.len()));
        }
        notes.extend(report.notes.iter().cloned());
        let titled = |title: &'static str, findings: Vec<&Finding>| {
            html! { if !findings.is_empty() { <h3>{ title }</h3>{ self.list(&findings) } } }
        };
        html! {
            <section data-testid="audit-details">
                <p>{ self.worded(&notes.join(" ")) }</p>
                { titled("Pairs of failures", audited.with_faults(2)) }
                { titled("With a client's own link cut", audited.client_findings()) }
                if self.game.work.is_none() && !(audited.has_pairs && report.is_complete) {
                    <p>{ button("audit-pairs", "Try pairs of failures too".to_owned(), false, Input::TryPairs, self.send) }</p>
                }
            </section>
        }
    }

    fn worded(&self, text: &str) -> String {
        self.game.session.named(text.to_owned())
    }

    fn list(&self, findings: &[&Finding]) -> Html {
        let view = (self.game.place == Place::Story).then(|| self.game.session.view());
        let row = |finding: &&Finding| {
            let sentence = self.worded(&finding.sentence);
            let sentence = view.as_ref().map_or_else(|| sentence.clone(), |view| in_plain_words(&sentence, view));
            let finding = Finding::clone(finding);
            let onclick = self.send.reform(move |_| Input::Play(finding.clone()));
            html! {
                <li>
                    <span>{ sentence.clone() }</span>
                    if self.can_play {
                        <button type="button" aria-label={format!("Show me: {sentence}")} data-testid="show-me" {onclick}>{ "Show me" }</button>
                    }
                </li>
            }
        };
        let (first, rest) = findings.split_at(findings.len().min(UNFOLDED));
        html! {
            <>
                if !first.is_empty() { <ul class="search-findings">{ for first.iter().map(row) }</ul> }
                if !rest.is_empty() {
                    <details>
                        <summary>{ format!("{} more", rest.len()) }</summary>
                        <ul class="search-findings">{ for rest.iter().map(row) }</ul>
                    </details>
                }
            </>
        }
    }
}
