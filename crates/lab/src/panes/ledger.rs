//! The survival ledger: which files and services survive, and why.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::{Description, Failover, Layout, Roles, Successor};
use replicarium_engine::sim::FileId;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, OperationKind, OutcomeView, ReadFrom, View};
use replicarium_session::Session;
use replicarium_table::verdicts::Verdicts;
use yew::prelude::*;

use crate::act::{Act, AnalysisAct, FilePreview, PolicyAct};
use crate::copies::stepper::WantedCopies;
use crate::course::locks::Locks;
use crate::glossary::explained;
use crate::labels::{self, Shared};
use crate::names;
use crate::panes::backups::Backups;
use crate::panes::invariants::Invariants;
use crate::panes::nines::Designs;
use crate::panes::services;
use crate::stage::service;
use crate::violations::ViolationView;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) view: Shared<View>,
    pub(crate) verdicts: Verdicts,
    pub(crate) wanted: WantedCopies,
    pub(crate) designs: Designs,
    pub(crate) backups: Backups,
    pub(crate) applied_twice: Vec<FileId>,
    pub(crate) broken: Shared<Vec<ViolationView>>,
    #[prop_or_default]
    pub(crate) locks: Locks,
    pub(crate) act: Callback<Act>,
}

/// The files whose contents include an edit more than once.
pub(crate) fn applied_twice(session: &Session, view: &View) -> Vec<FileId> {
    let existing = view.ledger.rows.iter().filter(|row| row.verdict != Verdict::Deleted);
    existing.map(|row| row.file).filter(|file| session.applied_twice(*file).is_some()).collect()
}

/// A note on how the protocol chooses its leader.
fn leadership_note(view: &View) -> Option<Html> {
    let protocol = view.policy.description();
    let Some(Roles { leader, epoch, is_appointed, .. }) = protocol.roles() else {
        let note = "No server leads. A client asks one of a file's servers, which talks to the others.";
        return protocol.waits_for_quorums().then(|| Html::from(note));
    };
    let control = &view.policy.control;
    let picks_in_sync = control.failover == Failover::Automatic
        && control.successor != Successor::BestReachable
        && !control.unclean_election;
    if is_appointed && !picks_in_sync {
        return None;
    }
    let note = if is_appointed {
        format!("In each {epoch}, the coordinator picks one of the in-sync servers as the {leader}.")
    } else {
        format!("A majority elects the {leader} of each {epoch}.")
    };
    (!is_appointed || !view.ledger.rows.is_empty()).then(|| explained(&note, 4))
}

pub(crate) struct LedgerPane;

impl Component for LedgerPane {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { view, verdicts, designs, backups, broken, locks, act, .. } = ctx.props();
        if service::serves_only(view) {
            return only_services(ctx.props());
        }
        let (verdict, title, sentence) = view.ledger.headline();
        let rows = html! {
            <div key="rows">
                <ul key="files" class="ledger">{ for view.ledger.rows.iter().map(|line| row(line, ctx.props())) }</ul>
                { for designs.draw().filter(|_| locks.is_empty()) }
            </div>
        };
        let invariants = html! { <Invariants key="invariants" broken={broken.clone()} contracts={view.contracts.clone()} protocol={view.policy.description()}
        unpromised_loss={view.ledger.unpromised_loss()} act={act.clone()} /> };
        // The invariants go below the files, unless one is violated.
        let parts = if broken.is_empty() { [rows, invariants] } else { [invariants, rows] };
        names::shown(html! {
            <>
                <div key="headline" class={classes!("headline", headline_tone(verdict))} data-testid="headline">
                    <b>{ title }</b>
                    <small>{ sentence }</small>
                </div>
                <div key="services">{ services::rows(view, verdicts, locks) }</div>
                <div key="parts">{ for parts }</div>
                if !backups.is_empty() {
                    <div key="backups" class="policy">{ backups.draw(locks, act) }</div>
                }
                <div key="policy" class="policy">
                    <h2>{ "Policy" }</h2>
                    <dl>
                        { for view.policy.rows().into_iter().map(|(label, value)| html! {
                            <div key={label}><dt>{ explained(label, 1) }</dt><dd>{ explained(&value, 2) }</dd></div>
                        }) }
                    </dl>
                    if let Some(note) = leadership_note(view) {
                        <p class="pane-note">{ note }</p>
                    }
                    <button key="change" class="policy-change" data-testid="policy-change" aria-disabled={locks.marks(&Act::Policy(PolicyAct::Open))}
                        onclick={{ let act = act.clone(); Callback::from(move |_: MouseEvent| act.emit(Act::Policy(PolicyAct::Open))) }}>
                        { "Change…" }</button>
                </div>
            </>
        })
    }
}

/// The pane for a cluster without files.
fn only_services(Props { view, verdicts, broken, locks, act, .. }: &Props) -> Html {
    names::shown(html! {
        <>
            { services::headline(verdicts) }
            { services::rows(view, verdicts, locks) }
            <Invariants broken={broken.clone()} contracts={Vec::new()} protocol={Description::new(Layout::Fan).with_roles(Roles::PRIMARY)} act={act.clone()} />
        </>
    })
}

/// A file at risk is not lost, so the headline has the safe colour and only the line below it warns.
fn headline_tone(verdict: Verdict) -> &'static str {
    if verdict == Verdict::AtRisk { "safe warned" } else { labels::verdict_tone(verdict) }
}

/// The maximum number of copies that are drawn individually.
const PIPS_LIMIT: usize = 9;

/// Counts the copies by health, as in `2 fresh, 1 stale, 1 missing`.
fn tally(row: &LedgerRow) -> String {
    let kinds = [CopyHealth::Fresh, CopyHealth::Stale, CopyHealth::Diverged, CopyHealth::Corrupt, CopyHealth::Missing];
    let parts: Vec<String> = kinds
        .into_iter()
        .filter_map(|kind| {
            let count = row.copies.iter().filter(|(_, health)| *health == kind).count();
            (count > 0).then(|| format!("{count} {}", labels::health(kind)))
        })
        .collect();
    if parts.is_empty() { "not stored".to_owned() } else { parts.join(", ") }
}

/// Whether a file that no client can reach is intact.
fn condition(row: &LedgerRow) -> &'static str {
    match (row.verdict.is_intact(), row.is_reachable) {
        (_, true) => "",
        // A new file's group has no primary for a moment, and nothing is acknowledged yet.
        _ if row.verdict == Verdict::Pending => "",
        (true, false) => " · intact, but unreachable",
        (false, false) => " · neither intact nor reachable",
    }
}

fn row(row: &LedgerRow, props: &Props) -> Html {
    let Props { view, wanted, locks, act, .. } = props;
    let acknowledged = match row.acknowledged {
        None => "not acknowledged".to_owned(),
        Some(version) if row.is_deletion => format!("deletion acknowledged as {version}"),
        Some(version) => format!("{version} acknowledged"),
    };
    let is_gone = row.copies.iter().all(|(_, health)| *health == CopyHealth::Missing);
    let has_stepper = locks.is_empty() && !row.is_deletion && !is_gone && !view.policy.description().splits_files();
    // With many copies, draw a bar instead of one pip each.
    let is_many = row.copies.len() > PIPS_LIMIT;
    let fresh = row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count();
    let pips = row.copies.iter().take(if is_many { 0 } else { PIPS_LIMIT }).map(|(server, health)| {
        let words = format!("{server}: {}", labels::health(*health));
        html! { <i key={server.to_string()} class={classes!("pip", labels::health(*health))} role="img" aria-label={words.clone()} title={words}></i> }
    });
    html! {
        <li key={row.name.clone()} class="row" data-testid={format!("ledger-row-{}", row.name)}
            data-verdict={labels::verdict_slug(row.verdict)} style={labels::hue_style(row.file)}>
            <span class="swatch"></span>
            <div class="rowmain">
                <b class="rowname" title={row.name.clone()}>{ labels::fit(&row.name, 16) }</b>
                if is_many {
                    <meter key="bar" class="pips-bar" min="0" max={row.copies.len().to_string()} value={fresh.to_string()}
                        aria-label={labels::reword(&format!("{fresh} of {} copies are fresh", row.copies.len()), view.policy.description())}></meter>
                } else {
                    <span key="pips" class="pips">{ for pips }</span>
                }
            </div>
            <span class={classes!("verdict", labels::verdict_tone(row.verdict))}>{ labels::verdict(row.verdict) }</span>
            <small class="tally">{ format!("{acknowledged} · {}{}", tally(row), condition(row)) }</small>
            if !(is_many && row.verdict == Verdict::Safe) {
                <p key="reason" class="reason" title={row.reason.clone()}>{ &row.reason }</p>
            }
            <div class="row-actions">
                { actions(row, props) }
                if has_stepper { { wanted.stepper(row, act) } }
            </div>
        </li>
    }
}

/// Whether there is something to explain: a lost or unavailable file, an edit that counts twice, or a bad copy.
fn is_in_trouble(row: &LedgerRow, applied_twice: &[FileId]) -> bool {
    let lost = matches!(row.verdict, Verdict::LostAcknowledged | Verdict::LostUnacknowledged | Verdict::Unavailable);
    let is_bad = |health: &CopyHealth| matches!(health, CopyHealth::Stale | CopyHealth::Corrupt | CopyHealth::Diverged);
    lost || row.verdict == Verdict::AtRisk
        || applied_twice.contains(&row.file)
        || row.copies.iter().any(|(_, health)| is_bad(health))
}

fn actions(row: &LedgerRow, props: &Props) -> Html {
    let Props { view, applied_twice, locks, act, .. } = props;
    let send = |make: Box<dyn Fn() -> Act>| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(make()))
    };
    let read = row.name.clone();
    let delete = row.name.clone();
    let why = row.name.clone();
    let file = row.file;
    let last_read = view.operations.iter().rev().find_map(|operation| match &operation.outcome {
        OutcomeView::Ok { version, content: Some(content) }
            if operation.kind == OperationKind::Read && operation.file == row.file =>
        {
            Some((*version, content.clone(), operation.client))
        }
        _ => None,
    });
    let deleted = row.verdict == Verdict::Deleted;
    html! {
        <>
            <button key="read" class="is-quiet" data-testid={format!("read-{}", row.name)}
                aria-disabled={locks.mark(&Command::Read { file: row.name.clone(), from: ReadFrom::Primary })}
                onclick={send(Box::new(move || Act::Apply(Command::Read { file: read.clone(), from: ReadFrom::Primary })))}>
                { "Read" }
            </button>
            if is_in_trouble(row, applied_twice) {
                <button key="why" class="is-quiet why" data-testid={format!("why-{}", row.name)} aria-disabled={locks.marks(&Act::Analysis(AnalysisAct::Why(row.name.clone())))}
                    onclick={send(Box::new(move || Act::Analysis(AnalysisAct::Why(why.clone()))))}>{ "Why?" }</button>
            }
            <button key="overwrite" class="is-quiet" data-testid={format!("overwrite-{}", row.name)} aria-disabled={locks.marks(&Act::Overwrite(file))}
                onclick={send(Box::new(move || Act::Overwrite(file)))}>
                { if deleted { "Write again" } else { "Overwrite" } }
            </button>
            if !deleted {
                <button key="delete" class="is-quiet" data-testid={format!("delete-{}", row.name)}
                    aria-disabled={locks.mark(&Command::Delete { file: row.name.clone() })}
                    onclick={send(Box::new(move || Act::Apply(Command::Delete { file: delete.clone() })))}>
                    { "Delete" }
                </button>
            }
            if let Some((version, content, client)) = last_read {
                <span key="got" class="got">
                    { format!("{client} read {}:", version.map_or_else(String::new, |version| version.to_string())) }
                    { open_and_download_buttons(&FilePreview { name: row.name.clone(), origin: format!("as read by {client}"), content }, act) }
                </span>
            }
        </>
    }
}

/// The Open and Download buttons for a file's contents.
pub(crate) fn open_and_download_buttons(file_preview: &FilePreview, act: &Callback<Act>) -> Html {
    let open = {
        let act = act.clone();
        let file_preview = file_preview.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Open(crate::act::Dialog::Preview(file_preview.clone()))))
    };
    let download = {
        let act = act.clone();
        let file_preview = file_preview.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Download(file_preview.clone())))
    };
    let what = format!("{} {}", file_preview.name, file_preview.origin);
    html! {
        <>
            <button key="open" class="is-quiet" data-testid="open" data-file={file_preview.name.clone()}
                aria-label={format!("Open {what}")} onclick={open}>{ "Open" }</button>
            <button key="download" class="is-quiet" data-testid="download" data-file={file_preview.name.clone()}
                aria-label={format!("Download {what}")} onclick={download}>{ "Download" }</button>
        </>
    }
}
