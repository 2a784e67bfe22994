//! Renders the lab for the built-in scenarios, and looks for words that belong to another protocol, and for IDs that have
//! names.

#[path = "../../../tests/support/naming.rs"]
mod naming;

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use replicarium_engine::replication::{Description, Layout, Roles};
use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Audit, AuditSettings, Causality, Comparison, Contender, Side};
use replicarium_session::{ChaosTally, Session};
use yew::prelude::*;

use crate::act::Tab;
use crate::analyses::why::Question;
use crate::card::CompactStory;
use crate::compare::clock::{Clock, Lanes};
use crate::compare::table::Outcomes;
use crate::dialogs::command::CommandDialog;
use crate::dialogs::partition::PartitionDialog;
use crate::labels::Shared;
use crate::panes::Panes;
use crate::panes::figures::Figures;
use crate::policy::chaos::ChaosPanel;
use crate::policy::drawer::Drawer;
use crate::policy::fit::fit;
use crate::policy::protocol;
use crate::stage::ripple::Steps;
use crate::time::timeline::Timeline;
use crate::time::track::{self, Scale};
use crate::violations::ViolationView;
use crate::{analyses, pieces, spacetime};

/// How many moments of each run are rendered.
const MOMENTS: u64 = 8;
/// Scenarios whose faults are also tried with the other protocols.
const SWITCHED: [&str; 3] = ["rot-caught", "stale-reads", "gitlab-2017"];

/// The words that the lab must not use for a protocol.
fn foreign_words(protocol: Description) -> Vec<&'static str> {
    let mut words = vec!["primary", "primaries"];
    if !protocol.has_appointed_leader() {
        words.extend(["epoch", "coordinator", "promote", "promoted", "promotion", "in-sync"]);
    }
    if !protocol.has_leader() {
        words.extend(["failover", "leader", "election", "lease"]);
    }
    if protocol.roles() != Some(Roles::ELECTED) {
        words.extend(["follower", "term"]);
    }
    if protocol.roles() == Some(Roles::ELECTED) || protocol.splits_files() {
        words.push("replica");
    }
    if protocol.layout() != Layout::Line {
        words.push("chain");
    }
    words
}

#[derive(PartialEq, Properties)]
struct RootProps {
    children: Html,
}

#[component]
fn Root(props: &RootProps) -> Html {
    props.children.clone()
}

/// The texts of some HTML, including tooltips and the labels for screen readers.
fn texts(children: Html) -> Vec<String> {
    let rendering = yew::LocalServerRenderer::<Root>::with_props(RootProps { children: crate::names::shown(children) })
        .hydratable(false)
        .render();
    let mut rendering = pin!(rendering);
    let mut context = Context::from_waker(Waker::noop());
    let html = loop {
        if let Poll::Ready(html) = rendering.as_mut().poll(&mut context) {
            break html;
        }
    };
    let mut texts = Vec::new();
    for (tag, text) in html.split('<').filter_map(|part| part.split_once('>')) {
        let attribute = |name: &str| Some(tag.split_once(name)?.1.split_once('"')?.0.to_owned());
        texts.extend([" title=\"", " aria-label=\""].into_iter().filter_map(attribute));
        // The list of protocols names them all, and the keywords of commands are the same for each.
        if !tag.contains("value=\"chain\"") && tag != "code" {
            texts.push(text.to_owned());
        }
    }
    texts
}

/// What the lab shows at the session's present moment.
fn moment(session: &Session) -> Vec<String> {
    let view = Shared::new(session.view());
    let timeline = Timeline::new(session);
    let act = Callback::noop();
    let start = session.start();
    let figures = Shared::new(Figures::new(session, &view));
    let broken = Shared::new(ViolationView::updated(session, &[]).unwrap_or_default());
    let failures: Vec<_> =
        view.operations.iter().filter_map(|one| Some((one.id, session.failure(one.id)?.clone()))).collect();
    let tabs = [Tab::Ledger, Tab::Figures, Tab::Client].map(|tab| (tab, None));
    let panes = tabs.into_iter().chain(view.servers.iter().map(|server| (Tab::Inspect, Some(server.id)))).map(|(tab, selected)| {
        let lines = selected.map(|id| [session.server_lines(id), pieces::lines(session, &view, id)].concat());
        html! {
            <Panes {tab} designs={crate::panes::nines::Designs::new(session, &view)} wanted={crate::copies::stepper::WantedCopies::new(session, &view)} backups={crate::panes::backups::Backups::from_session(session)} view={view.clone()} {start} figures={figures.clone()} broken={broken.clone()} {selected}
                lines={lines.unwrap_or_default()} failures={failures.clone()} has_search=true event={None} moment={None} act={act.clone()} />
        }
    });
    // The story is the author's text, which may compare protocols.
    let scenario =
        Arc::new(Scenario { invitation: String::new(), tries: Vec::new(), ..Scenario::clone(session.scenario()) });
    texts(html! {
        <>
            <>{ for panes }</>
            <CompactStory {scenario} hint={Shared::new(replicarium_player::hint::hint(session, &view, &replicarium_table::verdicts::Verdicts::new(session, &view)))} choices={Vec::new()} answered=false act={act.clone()} />
            <PartitionDialog view={view.clone()} act={act.clone()} />
            { track::draw(&timeline.track, Scale::new(start, session.now()), start, session.now()) }
            if let Some((ripple, roles)) = view.ripple().zip(session.description().roles()) {
                <Steps {ripple} {roles} can_follow=true act={act.clone()} />
            }
        </>
    })
}

/// What the lab shows about a whole run: the editors, the help, the log, the diagram and the analyses.
fn whole_run(session: &Session) -> Vec<String> {
    let view = Shared::new(session.view());
    let scenario = session.scenario();
    let act = Callback::noop();
    let settings = Shared::new(session.settings().clone());
    let mut audit = Audit::new(session, AuditSettings::default());
    while audit.step().is_some() {}
    let audit = audit.finish();
    let questions = view.ledger.rows.iter().map(|row| {
        let mut question = Question::new(session, &row.name, false);
        question.seek_remedy(session);
        while question.slice(|| true) {}
        analyses::why::draw(&question.shown, &act)
    });
    let mut texts = texts(html! {
        <>
            <Drawer scenario={scenario.clone()} settings={settings.clone()} allowed={None} act={act.clone()} />
            <ChaosPanel tally={Shared::new(ChaosTally::default())} {settings} runs=false start={Time::ZERO} is_open=true speed=0 act={act.clone()} />
            <CommandDialog scenario={scenario.clone()} view={view.clone()} given=0 act={act.clone()} />
            <>{ for questions }</>
            { spacetime::legend::draw(None, session.description()) }
        </>
    });
    texts.extend(audit.already_sentences().into_iter().chain(audit.notes));
    texts.extend(audit.findings.into_iter().map(|finding| finding.sentence));
    texts.extend(crate::keys::help(Some(&view)).map(|(_, meaning)| meaning.to_owned()));
    texts.extend(session.events().into_iter().map(|event| session.sentence(&event)));
    let mut causality = Causality::default();
    causality.refresh(session);
    let diagram = causality.diagram(session, session.start(), session.now(), session.start(), 20_000);
    texts.extend(diagram.points.into_iter().map(|point| point.label));
    texts.extend(diagram.arrows.into_iter().map(|arrow| arrow.label));
    for event in session.events().incidents() {
        texts.extend(causality.finding(session, event.id).details);
    }
    texts
}

/// What a comparison of a scenario with its first variation shows, unless that has another protocol.
fn comparison(scenario: &Arc<Scenario>) -> Vec<String> {
    let other =
        scenario.varied(Some(1)).ok().filter(|other| other.settings.policy.files == scenario.settings.policy.files);
    let [a, b] = [Arc::clone(scenario), other.map_or_else(|| Arc::clone(scenario), Arc::new)]
        .map(|one| Contender::new("run", Session::new(&one, scenario.seed)));
    let mut comparison = Comparison::new(a, b, scenario.until);
    while !comparison.is_complete() {
        comparison.step();
    }
    let act = Callback::noop();
    let end = comparison.length();
    let mut texts = texts(html! {
        <>
            <Outcomes rows={Shared::new(comparison.outcome_at_end())} labels={[String::new(), String::new()]}
                summary={comparison.summary()} at_end=true {end} now={end} act={act.clone()} />
            <Clock lanes={Shared::new(Lanes::from_comparison(&comparison))} now={end} playing=false speed=0 hovered={None} {act} />
        </>
    });
    for step in 1..=MOMENTS {
        comparison.seek(Span::from_micros(end.as_micros() * step / MOMENTS));
        let situations = Side::BOTH.map(|side| comparison.situation(side));
        texts.extend(situations.into_iter().flat_map(|situation| [situation.sentence, situation.detail]));
    }
    texts
}

#[test]
#[ignore = "slow"]
fn the_lab_uses_no_word_of_another_protocol() {
    let has_own_words =
        |scenario: &&Arc<Scenario>| scenario.settings.policy.description().roles() != Some(Roles::PRIMARY);
    let switched = SWITCHED.into_iter().flat_map(|slug| {
        ["chain", "raft", "quorum", "erasure"].map(|word| {
            let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
            let fitted = fit(scenario, &[(protocol::KEY.to_owned(), word.to_owned())], &|_| true);
            Arc::new(fitted.expect("it can be switched").scenario)
        })
    });
    let found = crate::parallel::map(
        &crate::depth::sample(Scenario::all().iter().filter(has_own_words).cloned().chain(switched), 12),
        |scenario| {
            let mut found = BTreeSet::new();
            let mut session = Session::new(scenario, scenario.seed);
            let mut texts = comparison(scenario);
            for step in 1..=MOMENTS {
                session.advance(session.start() + Span::from_micros(scenario.until.as_micros() * step / MOMENTS));
                texts.extend(moment(&session));
            }
            texts.extend(whole_run(&session));
            assert!(texts.iter().any(|text| text == "Replication protocol"), "the components are rendered");
            let foreign = foreign_words(session.description());
            for text in texts {
                // Commands and settings are quoted as scenarios write them.
                let lower = text.to_lowercase().replace("promote = ", "").replace("=primary", "");
                let mut words = lower.split(|letter: char| !letter.is_alphanumeric() && !matches!(letter, '-' | '–'));
                if words.any(|word| foreign.contains(&word) || foreign.contains(&word.trim_end_matches('s'))) {
                    let text = text.replace(|letter: char| letter.is_ascii_digit(), "#");
                    found.insert(format!("{}: {text}", scenario.settings.policy.files.title()));
                }
            }
            found
        },
    );
    let found: BTreeSet<String> = found.into_iter().flatten().collect();
    assert!(found.is_empty(), "\n{}", Vec::from_iter(found).join("\n"));
}

#[test]
#[ignore = "slow"]
fn the_lab_shows_no_id_that_has_a_name() {
    let texts =
        crate::parallel::map(["ack-none", "split-brain", "stale-reads", "rot-caught", "raft-figure-8"], |slug| {
            let mut texts = Vec::new();
            let scenario = naming::named(slug);
            let mut session = Session::new(&scenario, scenario.seed);
            crate::names::set(replicarium_engine::notation::Names::default());
            texts.extend(comparison(&scenario));
            crate::names::set(session.names());
            for step in 1..=MOMENTS {
                session.advance(session.start() + Span::from_micros(scenario.until.as_micros() * step / MOMENTS));
                texts.extend(moment(&session));
            }
            texts.extend(whole_run(&session));
            texts
        });
    let texts = texts.concat();
    naming::assert_no_ids(texts);
}
