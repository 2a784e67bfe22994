//! The audit for single points of failure. It runs between frames, a few cases at a time.

use std::rc::Rc;

use replicarium_engine::sim::Time;
use replicarium_session::analysis::{Audit, AuditFindings, AuditSettings, Finding, Harm, Progress, WritesInFlight};
use replicarium_session::{RunInput, Session};
use yew::prelude::*;

use crate::act::{Act, AnalysisAct};
use crate::labels;
use crate::names;

/// A running or finished audit.
pub(crate) struct AuditRun {
    audit: Audit,
    input: RunInput,
    pub(crate) shown: Shown,
}

/// What the pane shows of an audit.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Shown {
    /// The time at which each failure is injected.
    from: Time,
    /// The visible clock's 0.
    start: Time,
    /// Whether the run has changed since.
    pub(crate) is_outdated: bool,
    progress: Progress,
    /// The findings, or `None` while the audit runs.
    report: Option<Rc<AuditFindings>>,
    /// The findings that need writes in flight, each with its writes.
    replays: Rc<[(Finding, WritesInFlight)]>,
}

impl AuditRun {
    pub(crate) fn new(session: &Session) -> Self {
        let audit = Audit::new(session, AuditSettings::default());
        let shown = Shown {
            from: session.now(),
            start: session.start(),
            is_outdated: false,
            progress: audit.progress(),
            report: None,
            replays: Rc::default(),
        };
        Self { audit, input: session.input(), shown }
    }

    pub(crate) fn shown_in(&self, session: &Session) -> Shown {
        Shown { is_outdated: session.input() != self.input, ..self.shown.clone() }
    }

    /// Tries cases for one time slice. Returns whether there are more to try.
    pub(crate) fn slice(&mut self, mut has_time: impl FnMut() -> bool) -> bool {
        while self.shown.report.is_none() {
            match self.audit.go_on(&mut has_time) {
                Some(progress) => self.shown.progress = progress,
                None => self.stop(),
            }
            if !has_time() {
                break;
            }
        }
        self.shown.report.is_none()
    }

    /// Ends the audit with what it has found so far.
    pub(crate) fn stop(&mut self) {
        let report = self.audit.finish();
        let replay = |finding: &Finding| self.audit.writes_in_flight(finding).map(|writes| (finding.clone(), writes));
        self.shown.replays = report.findings.iter().filter_map(replay).collect();
        self.shown.report = Some(Rc::new(report));
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) shown: Option<Shown>,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct AuditPane;

impl Component for AuditPane {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { shown, act } = ctx.props();
        let running = shown.as_ref().is_some_and(|shown| shown.report.is_none());
        let (label, make): (&str, fn() -> Act) = if running {
            ("Stop", || Act::Analysis(AnalysisAct::StopAudit))
        } else {
            ("Try every failure", || Act::Analysis(AnalysisAct::Audit))
        };
        let onclick = {
            let act = act.clone();
            Callback::from(move |_: MouseEvent| act.emit(make()))
        };
        names::shown(html! {
            <div class="audit">
                <p key="intro" class="pane-note">
                    { "The audit starts from the current moment and tries single failures, then pairs of failures, also with writes in flight. It works on copies of the cluster, so your run is not affected." }
                </p>
                <button key="go" class={(!running).then_some("next")} data-testid="audit" {onclick}>{ label }</button>
                if let Some(shown) = shown {
                    <div key="shown">{ result(shown, act) }</div>
                }
                if shown.as_ref().is_none_or(|shown| shown.report.is_none()) { <div key="search">{ search(act) }</div> }
            </div>
        })
    }
}

/// The lab's one way to ask, which is in sight while the details are folded.
pub(crate) fn button(act: &Callback<Act>) -> Html {
    let onclick = act.reform(|_| Act::Analysis(AnalysisAct::Audit));
    html! { <button key="audit" class="view-chip" data-testid="what-breaks" {onclick}>{ "What would break it?" }</button> }
}

fn search(act: &Callback<Act>) -> Html {
    html! {
        <>
            <h2>{ "Fixes" }</h2>
            <p class="pane-note">{ "The search tries longer sequences of faults and requests, and tests a fix for what it finds." }</p>
            <button data-testid="search" onclick={act.reform(|_| Act::Analysis(AnalysisAct::Search))}>{ "Find a tested fix" }</button>
        </>
    }
}

fn result(shown: &Shown, act: &Callback<Act>) -> Html {
    let Progress { done, total } = shown.progress;
    let Some(report) = &shown.report else {
        return html! {
            <label class="progress">
                <progress max={total.to_string()} value={done.to_string()}></progress>
                <span>{ format!("{done} of {total}") }</span>
            </label>
        };
    };
    let (of_clients, of_cluster): (Vec<&Finding>, Vec<&Finding>) =
        report.findings.iter().partition(|finding| finding.only_blocks_a_client());
    let (singles, pairs): (Vec<&Finding>, Vec<&Finding>) =
        of_cluster.into_iter().partition(|finding| finding.faults.len() == 1);
    let from = labels::clock(shown.from, shown.start);
    let tried = format!(
        "Starting at {from}, the audit tried {} single failures and {} pairs{}. Stale reads and edits were not examined.",
        report.singles_tried,
        report.pairs_tried,
        if report.is_complete { "" } else { " before it was stopped" }
    );
    html! {
        <div data-testid="audit-report" data-singles={singles.len().to_string()} data-pairs={pairs.len().to_string()}>
            if shown.is_outdated {
                <p class="alarm" role="status" data-testid="audit-outdated">
                    { format!("Outdated: the run has changed since this audit at {from}. Try every failure again.") }
                </p>
                <p data-testid="audit-summary"><s>{ report.summary() }</s></p>
            } else {
                <p data-testid="audit-summary"><strong>{ report.summary() }</strong></p>
            }
            if !report.already.is_empty() {
                <h2>{ "Already damaged" }</h2>
                <ul class="findings">
                    { for report.already_sentences().into_iter().map(|text| html! { <li>{ text }</li> }) }
                </ul>
            }
            if !singles.is_empty() {
                { list("Single points of failure", &singles, shown, act) }
            }
            { search(act) }
            if !pairs.is_empty() {
                { list("Pairs of failures", &pairs, shown, act) }
            }
            if !of_clients.is_empty() {
                { list("With a client's own link cut", &of_clients, shown, act) }
            }
            if !report.survived.is_empty() && report.already.is_empty() {
                <p class="pane-note">{ format!("{} single failures lost no write and blocked no client.", report.survived.len()) }</p>
            }
            if !report.unsettled.is_empty() {
                <p class="pane-note">
                    { format!(
                        "{} single failures had caused no damage yet, but the cluster had not settled.",
                        report.unsettled.len()
                    ) }
                </p>
            }
            <p class="pane-note">{ tried }</p>
            { for report.notes.iter().map(|note| html! { <p class="pane-note">{ note }</p> }) }
        </div>
    }
}

/// The number of findings shown per group. The rest are collapsed.
const UNFOLDED: usize = 3;

fn list(title: &'static str, findings: &[&Finding], shown: &Shown, act: &Callback<Act>) -> Html {
    let groups = group_by_harm(findings);
    html! {
        <>
            <h2>{ title }</h2>
            { for groups.iter().map(|(heading, findings)| html! {
                <section key={heading.clone()} class="victim">
                    <h3>{ heading }</h3>
                    { rows(&findings[..findings.len().min(UNFOLDED)], shown, act) }
                    if findings.len() > UNFOLDED {
                        <details>
                            <summary>{ format!("{} more", findings.len() - UNFOLDED) }</summary>
                            { rows(&findings[UNFOLDED..], shown, act) }
                        </details>
                    }
                </section>
            }) }
        </>
    }
}

/// Groups the findings by their worst harm and the files it affects, losses first.
fn group_by_harm<'a>(findings: &[&'a Finding]) -> Vec<(String, Vec<&'a Finding>)> {
    let mut groups: Vec<(String, Vec<&Finding>)> = Vec::new();
    let is_loss = |finding: &&&Finding| finding.harms.first().is_some_and(|done| done.harm == Harm::LosesData);
    for finding in findings.iter().filter(is_loss).chain(findings.iter().filter(|finding| !is_loss(finding))) {
        let Some(worst) = finding.harms.first() else { continue };
        let what = match worst.harm {
            Harm::LosesData if finding.needs_writes_in_flight() => "Loses a write to",
            Harm::LosesData => "Loses",
            Harm::StopsReads | Harm::StopsWrites => "Blocks access to",
            Harm::StopsService => "Stops the service",
            Harm::OverloadsService => "Overloads the service",
        };
        let names = &worst.files[..worst.files.len().min(NAMES)];
        let more = match worst.files.len() - names.len() {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        let heading = format!("{what} {}{more}", names.join(", "));
        match groups.iter_mut().find(|(known, _)| *known == heading) {
            Some((_, known)) => known.push(finding),
            None => groups.push((heading, vec![finding])),
        }
    }
    groups
}

/// The maximum number of names in a heading.
const NAMES: usize = 3;

fn rows(findings: &[&Finding], shown: &Shown, act: &Callback<Act>) -> Html {
    let row = |finding: &&Finding| {
        let onclick = {
            let act = act.clone();
            let at = shown.from;
            let faults = finding.faults.clone();
            let writes = shown.replays.iter().find(|(known, _)| known == *finding).map(|(_, writes)| writes.clone());
            Callback::from(move |_: MouseEvent| {
                act.emit(Act::Analysis(AnalysisAct::PlayFaults(at, faults.clone(), writes.clone())));
            })
        };
        let label = format!("Show me: {}", finding.sentence);
        html! {
            <li>
                <span>{ &finding.sentence }</span>
                <button class="is-quiet" aria-label={label} data-testid="show-me" {onclick}>{ "Show me" }</button>
            </li>
        }
    };
    html! { <ul class="findings">{ for findings.iter().map(row) }</ul> }
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn findings_are_grouped_by_harm_and_existing_damage_is_listed_once() {
        let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
        let mut session = Session::new(scenario, 61);
        let mut audit_run = AuditRun::new(&session);
        while audit_run.slice(|| true) {}
        let report = audit_run.shown.report.clone().expect("it has ended");
        let findings: Vec<&Finding> = report.findings.iter().collect();
        let groups = group_by_harm(&findings);
        assert_eq!(groups.iter().map(|(_, found)| found.len()).sum::<usize>(), findings.len());
        assert_eq!(groups[0].0, "Loses draft.txt");
        for server in [1, 2, 3] {
            session
                .apply(replicarium_engine::world::Command::Crash { server: replicarium_engine::sim::ServerId(server) })
                .expect("it runs");
        }
        session.advance(session.now() + replicarium_engine::sim::Span::from_millis(500));
        let mut audit_run = AuditRun::new(&session);
        while audit_run.slice(|| true) {}
        let text = audit_run.shown.report.expect("it has ended").already_sentences();
        let mut once = text.clone();
        once.dedup();
        assert!(!text.is_empty() && text == once, "{text:?}");
    }
}
