//! Every step of every built-in story, judged by its picture.

use replicarium_engine::check::{CopyHealth, LostWrite};
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{EventKind, OperationKind, OperationView, OutcomeView, ServerView};
use replicarium_scenario::{Condition, Highlight, Scenario, StoryStep};
use replicarium_session::Subject;

use super::tests::{at, story};
use super::*;
use crate::geometry::{Rect, gap};
use crate::layout::copies::ShownCopies;
use crate::layout::{Adjustments, Input, Layout, LinkMark};

/// The stage of a story at 1366×768, 700×450 and 390×844.
pub(super) const STAGES: [(f64, f64); 3] = [(1_342.0, 520.0), (688.0, 270.0), (378.0, 560.0)];

fn each_step(mut judge: impl FnMut(&str, &StoryStep, &Session, &Scene)) {
    for scenario in Scenario::all() {
        let opened = Session::new(scenario, scenario.seed);
        for (number, (step, result)) in (1..).zip(opened.steps().iter().zip(opened.check_steps())) {
            let mut session = opened.run_of_step(step).unwrap();
            session.advance(session.start() + result.at.unwrap());
            let mut scene = story(&session);
            let rows = session.ledger().rows;
            let files = rows.iter().filter(|row| step.highlight.contains(&Highlight::File(row.name.clone())));
            scene.highlight(Vec::new(), &files.map(|row| row.file).collect::<Vec<_>>());
            judge(&format!("{} step {number}", scenario.slug), step, &session, &scene);
        }
    }
}

fn is_visible(condition: &Condition, session: &Session, scene: &Scene) -> bool {
    let card = |server: &ServerId| scene.cards.iter().find(|card| card.id == *server).unwrap();
    let chip = |server, file: &str| card(server).chips.iter().find(|chip| session.file_name(chip.file) == file);
    let is_crowd = scene.topology == Topology::Crowd;
    match condition {
        Condition::Version { file, server, version } => {
            is_crowd
                || chip(server, file)
                    .map_or(*version == 0, |chip| chip.versions.contains(version) || scene.rebuilt.is_some())
        }
        Condition::Text { file, server, text } => {
            let words =
                |text: &str| text.split([',', ' ', '\n']).filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
            let mut shown =
                chip(server, file).into_iter().flat_map(|chip| &chip.values).filter_map(|value| value.text.as_ref());
            shown.any(|shown| words(shown).contains(&words(text)))
        }
        Condition::Health { file, server, health: CopyHealth::Corrupt } => {
            chip(server, file).is_some_and(|chip| chip.word() == "corrupt")
        }
        Condition::Health { file, server, health: CopyHealth::Stale } => {
            chip(server, file).is_some_and(|chip| chip.state == "stale" && !chip.word().is_empty())
        }
        Condition::Status { server, status } => card(server).status == *status,
        Condition::Read { .. } => scene
            .clients
            .iter()
            .filter_map(|client| client.outcome.as_ref())
            .any(|one| one.status.contains("read") && one.tone != "waiting"),
        Condition::Verdict { file: Some(file), verdict: Verdict::LostAcknowledged } => {
            let mut chips = scene.cards.iter().filter_map(|card| chip(&card.id, file));
            scene.rebuilt.is_some() || chips.any(|chip| chip.word().contains("lost") || chip.is_doomed)
        }
        Condition::Primary(Some(server)) => {
            card(server).is_leader
                || card(server).status != ServerStatus::Up
                || scene.cards.iter().all(|card| card.role.is_empty())
        }
        _ => true,
    }
}

#[test]
#[ignore = "slow"]
fn every_step_shows_its_conditions_and_nothing_is_covered_or_clipped() {
    let mut faults = Vec::new();
    each_step(|place, step, session, scene| {
        let hidden = step.conditions.iter().filter(|condition| !is_visible(condition, session, scene));
        faults.extend(hidden.map(|condition| format!("{place} doesn't show {condition:?}")));
        faults.extend(drawn_as_good(session, scene).map(|fault| format!("{place}: {fault}")));
        for stage in STAGES {
            let layout = Layout::new(&Input::new(scene, stage, &Adjustments::default()));
            let callouts = layout.callouts(scene, &[], &layout.walls(scene));
            let outcomes = scene.clients.iter().filter(|client| client.outcome.is_some() && scene.rebuilt.is_none());
            if outcomes.count() > callouts.len() && scene.topology != Topology::Crowd {
                faults.push(format!("{place} has no room for a result on {stage:?}"));
            }
            // The corners of a circle's box are empty.
            let slack = if scene.topology == Topology::Ring { 0.15 } else { 0.01 };
            let results: Vec<Rect> = callouts.iter().map(|callout| callout.rect).collect();
            let marks: Vec<Rect> = layout.link_marks(scene, &results).iter().map(LinkMark::rect).collect();
            let walls = layout.walls(scene);
            let labels: Vec<_> = callouts.iter().map(crate::layout::Callout::label).collect();
            let annotations = layout.annotations(scene, &[&results[..], &marks].concat(), &labels, &walls);
            for note in &annotations {
                let mut others = layout.taken().chain(results.iter().copied());
                if others.any(|other| !other.contains(note.target) && note.points_through(&other)) {
                    faults.push(format!("{place} has a note whose line passes behind something on {stage:?}"));
                }
                if layout.overhangs(scene).iter().chain(&marks).any(|text| text.overlaps(&note.rect)) {
                    faults.push(format!("{place} has a note that covers a text on {stage:?}"));
                }
            }
            let mut pieces = walls.iter().flat_map(|wall| wall.windows(2));
            if pieces.any(|two| layout.areas.iter().any(|area| area.name.grown(-4.0).is_crossed_by(two[0], two[1]))) {
                faults.push(format!("{place} has a wall through a zone's name on {stage:?}"));
            }
            if stage == STAGES[0] && annotations.len() < scene.annotations.len() {
                faults.push(format!("{place} has no room for an annotation"));
            }
            let all: Vec<Rect> =
                layout.taken().chain(results).chain(annotations.iter().map(|note| note.rect)).collect();
            let all: Vec<Rect> = all.iter().map(|rect| rect.grown(-rect.height.min(rect.width) * slack)).collect();
            for (index, rect) in all.iter().enumerate() {
                if rect.kept_in(&layout.bounds) != *rect || all[..index].iter().any(|other| other.overlaps(rect)) {
                    faults.push(format!("{place} covers or clips {rect:?} on {stage:?}"));
                }
            }
        }
    });
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// The stage of a story's own page at 390×664, and of a figure of the usual height on that phone.
const PHONES: [(f64, f64); 2] = [(378.0, 380.0), (346.0, 280.0)];
const REQUESTS_HEIGHT: f64 = 105.0;

#[test]
#[ignore = "slow"]
fn a_phone_shows_the_copies_that_a_step_is_about_and_each_result_beside_its_client() {
    let mut faults = Vec::new();
    each_step(|place, step, session, scene| {
        let view = session.view();
        for (width, height) in PHONES {
            let stage = (width, height - if scene.requests.is_some() { REQUESTS_HEIGHT } else { 0.0 });
            let layout = Layout::new(&Input::new(scene, stage, &Adjustments::default()));
            let mut report = |fault: String| faults.push(format!("{place} {fault} on {stage:?}"));
            // A ring's logs show the copies, and a crowd has none.
            let has_chips = !matches!(scene.topology, Topology::Ring | Topology::Crowd);
            for (card, server) in scene.cards.iter().zip(&view.servers).filter(|_| has_chips) {
                let shown = ShownCopies::new(card, layout.node(card.id.into()).unwrap(), true);
                let drawn: Vec<&Chip> = shown.named.iter().chain(shown.small).chain(shown.on_rim).collect();
                for copy in &server.copies {
                    let is_subject = step.highlight.contains(&Highlight::File(copy.name.clone()));
                    if drawn.iter().all(|chip| chip.file != copy.file) && (is_subject || shown.hidden == 0) {
                        report(format!("hides {} on {}", copy.name, card.id));
                    }
                }
            }
            if layout.panels.len() < scene.panels.len() {
                report("hides a panel".to_owned());
            }
            for callout in layout.callouts(scene, &[], &layout.walls(scene)) {
                let distance = |client: ClientId| gap(callout.rect, layout.node(NodeId::Client(client)).unwrap().rect);
                if scene.clients.iter().any(|other| distance(other.id) + 1.0 < distance(callout.client)) {
                    report(format!("has the result of {} beside another client", callout.client));
                }
            }
        }
    });
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// Judged from the clients' operations and the ledger, without the session's anomalies.
fn drawn_as_good(session: &Session, scene: &Scene) -> Option<String> {
    let view = session.view();
    for row in view.ledger.rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged) {
        let lost = session.lost_writes(row.file);
        let holders = session.describe(row.file).unwrap().holders;
        let last = session.events().about(Subject::Acknowledged(row.file)).next_back().unwrap().kind;
        let has = |server: &ServerView, lost: &LostWrite| {
            let is_last = matches!(last, EventKind::OperationDone { operation, .. } if operation == lost.operation);
            let mut on_disk = holders.iter().filter(|one| one.server == server.id).flat_map(|one| &one.copies);
            let in_memory = server.copies.iter().filter(|copy| copy.file == row.file).any(|copy| {
                let is_it = copy.version == lost.version && Some(&copy.content) == session.written_by(lost.operation);
                // A replaced primary still has it in its log, below its later writes.
                is_it || is_last && copy.version > lost.version && copy.health == CopyHealth::Fresh
            });
            in_memory || on_disk.any(|copy| copy.write.operation == lost.operation)
        };
        let is_gone = lost.iter().any(|lost| !view.servers.iter().any(|server| has(server, lost)));
        for (card, server) in scene.cards.iter().zip(&view.servers) {
            for chip in card
                .chips
                .iter()
                .filter(|chip| chip.file == row.file && !chip.versions.is_empty() && chip.state != "corrupt")
            {
                let says_doomed = ["diverged", "will be lost"].contains(&chip.word());
                let says_lost = chip.word().contains("lost") && !says_doomed;
                if says_lost && !is_gone {
                    return Some(format!("{chip:?} is lost too early"));
                }
                if if lost.iter().any(|lost| has(server, lost)) { !says_doomed } else { is_gone && !says_lost } {
                    return Some(format!("{chip:?} hides a loss"));
                }
            }
        }
    }
    let good = scene.clients.iter().filter(|client| client.outcome.as_ref().is_some_and(|one| one.status == "read ok"));
    for client in good {
        let read = view.operations.iter().rfind(|one| one.client == client.id && one.ended.is_some())?;
        let OutcomeView::Ok { version, content } = &read.outcome else { continue };
        let is_missed = |write: &OperationView| {
            let is_earlier = write.file == read.file && write.ended.is_some_and(|at| at < read.started);
            let is_newer =
                matches!(write.outcome, OutcomeView::Ok { version: own, .. } if version.is_some() && own > *version);
            write.kind == OperationKind::Write && is_earlier && is_newer && session.lost_writes(read.file).is_empty()
        };
        if content.as_ref().is_some_and(Content::is_corrupt) || view.operations.iter().any(is_missed) {
            return Some(format!("{read:?} looks good"));
        }
    }
    None
}

#[test]
fn no_run_or_variation_hides_a_loss_or_shows_it_early() {
    let mut doomed = 0;
    for scenario in Scenario::all().iter().filter(|scenario| scenario.chaos.is_none()) {
        for variation in std::iter::once(None).chain((1..=scenario.tries.len()).map(Some)) {
            let mut session = Session::new(&scenario.varied(variation).unwrap().into(), scenario.seed);
            for _ in 0..20 {
                session.advance(session.now() + Span::from_micros(scenario.until.as_micros() / 20));
                if session.ledger().rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged) {
                    let scene = story(&session);
                    assert_eq!(
                        drawn_as_good(&session, &scene),
                        None,
                        "{} {variation:?} at {}",
                        scenario.slug,
                        session.now()
                    );
                    doomed += scene.cards.iter().flat_map(|card| &card.chips).filter(|chip| chip.is_doomed).count();
                }
            }
        }
    }
    assert!(doomed > 0);
}

#[test]
fn the_judge_of_pictures_finds_an_early_loss_and_a_hidden_one() {
    for (milliseconds, mark, fault) in
        [(1_150, Some("write lost"), "too early"), (1_150, None, "hides"), (3_000, None, "hides")]
    {
        let session = at("split-brain", milliseconds);
        let mut scene = story(&session);
        scene.cards[0].chips[0].anomaly = mark.map(str::to_owned);
        assert!(drawn_as_good(&session, &scene).unwrap().contains(fault));
    }
}

#[test]
fn a_bad_result_is_never_drawn_as_a_good_one_under_random_faults() {
    let chaos = Scenario::by_slug("stormy-weather").unwrap().set("protocol.acks", "none").unwrap();
    let chaos = std::sync::Arc::new(chaos.set("clients[1].read_from", "any").unwrap());
    let mut statuses = Vec::new();
    for seed in 0..3 {
        let mut session = Session::new(&chaos, seed);
        for _ in 0..200 {
            session.advance(session.now() + Span::from_millis(100));
            let scene = story(&session);
            assert_eq!(drawn_as_good(&session, &scene), None, "seed {seed} at {}", session.now());
            statuses.extend(scene.clients.into_iter().filter_map(|client| client.outcome).map(|one| one.status));
        }
    }
    assert!(statuses.iter().any(|status| status == "stale read"));
}

fn outcomes(slug: &str, variation: Option<usize>) -> Vec<String> {
    let scenario = std::sync::Arc::new(Scenario::by_slug(slug).unwrap().varied(variation).unwrap());
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    let outcomes = story(&session).clients.into_iter().filter_map(|client| client.outcome);
    outcomes
        .map(|one| {
            [Some(one.subject), Some(one.status), one.earlier_loss].into_iter().flatten().collect::<Vec<_>>().join(" ")
        })
        .collect()
}

#[test]
fn a_read_of_a_destroyed_file_is_not_called_stale() {
    let plan = "[{ time = '0.5 s', wipe = 'S1' }, { time = '1 s', read = 'draft.txt' }]";
    let scenario = std::sync::Arc::new(Scenario::by_slug("one-copy").unwrap().set("at", plan).unwrap());
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    let outcome = story(&session).clients.remove(0).outcome.unwrap();
    assert_eq!([outcome.subject, outcome.status], ["no draft.txt", "file is lost"]);
}

#[test]
fn each_anomaly_is_named_at_the_client_that_it_concerns() {
    assert_eq!(outcomes("split-brain", None), ["“12A: Bob” read ok “12A: Ann” is lost", "“12A: Bob” write ok"]);
    assert_eq!(outcomes("twice", None), ["+10 applied again"]);
    assert_eq!(outcomes("twice", Some(1)), ["+10 write ok"]);
    assert_eq!(outcomes("rot-unseen", None), ["“Pay $500” corrupt read"]);
}

#[test]
fn only_sites_that_can_no_longer_agree_are_marked_as_diverged() {
    let marks = |variation, milliseconds| {
        let scenario = std::sync::Arc::new(Scenario::by_slug("sites-counter").unwrap().varied(variation).unwrap());
        let mut session = Session::new(&scenario, scenario.seed);
        session.advance(session.start() + Span::from_millis(milliseconds));
        let differ = session.site_difference(session.ledger().rows[0].file).is_some();
        (differ, story(&session).cards.iter().filter(|card| card.chips[0].word() == "diverged").count())
    };
    assert_eq!([marks(None, 450), marks(None, 2_000), marks(Some(2), 2_000)], [(true, 0), (false, 0), (true, 2)]);
}

#[test]
fn a_narrow_result_takes_a_second_line_where_there_is_room() {
    let scene = story(&at("sites-lost-update", 900));
    let layout = Layout::new(&Input::new(&scene, STAGES[2], &Adjustments::default()));
    let callouts = layout.callouts(&scene, &[], &layout.walls(&scene));
    assert!(callouts[0].subject == crate::layout::Subject::Wrapped && callouts[0].rect.height > 35.0);
}

#[test]
fn a_read_that_goes_back_is_stale_although_it_misses_no_acknowledged_write() {
    let text = "version = 2\nfiles = [{ name = 'a', text = 'old' }]\nprotocol = { name = 'quorum', write_quorum = 3, read_quorum = 1 }
        at = [{ time = '0 s', partition = ['S3'] }, { time = '0 s', heal = ['S3', 'C1'] },
            { time = '10 ms', write = { file = 'a', text = 'new', via = 'S1' } },
            { time = '100 ms', read = { file = 'a', via = 'S1' } }, { time = '200 ms', read = { file = 'a', via = 'S3' } }]";
    let mut session = Session::new(&std::sync::Arc::new(Scenario::parse("t", text).unwrap()), 1);
    let statuses = [90, 190, 290].map(|milliseconds| {
        session.advance(session.start() + Span::from_millis(milliseconds));
        story(&session).clients[0].outcome.clone().unwrap().status
    });
    assert_eq!(statuses, ["writing", "read ok", "back in time"]);
}

#[test]
fn a_question_is_not_answered_by_the_picture() {
    let mut scene = story(&at("twice", 1_000));
    scene.hide_anomalies();
    let outcome = scene.clients[0].outcome.clone().unwrap();
    assert_eq!((outcome.status.as_str(), outcome.tone, scene.cards[0].chips[0].word()), ("write ok", "unjudged", ""));
}

#[test]
fn the_sides_of_a_ring_are_together_and_an_overwritten_entry_is_marked() {
    let scene = story(&at("raft-membership-bug", 1_400));
    let layout = Layout::new(&Input::new(&scene, STAGES[0], &Adjustments::default()));
    assert_eq!(layout.wall(&scene.partitions[0]).len(), 1);
    let notes = |milliseconds| story(&at("raft-figure-8", milliseconds)).cards[1].notes.clone();
    assert_eq!((notes(2_200), notes(2_950)), (Vec::new(), vec!["#2 overwritten".to_owned()]));
}

#[test]
fn memory_and_disk_are_apart_while_they_differ() {
    let on_disk = |milliseconds| story(&at("ack-in-memory", milliseconds)).cards[1].chips[0].on_disk.clone();
    assert_eq!(on_disk(200), None);
    assert_eq!(on_disk(380).and_then(|value| value.text).as_deref(), Some("Meet at 5"));
}

#[test]
fn a_partition_is_a_wall_without_cut_links_and_a_client_is_beside_its_server() {
    let scene = story(&at("raft-stale-read", 1_100));
    assert!(scene.partitions.len() == 1 && scene.links.iter().all(|link| link.state != "cut"), "{:?}", scene.links);
    let scene = story(&at("stale-reads", 0));
    for stage in STAGES {
        let layout = Layout::new(&Input::new(&scene, stage, &Adjustments::default()));
        let length = |server| layout.route(NodeId::Client(ClientId(2)), ServerId(server).into()).unwrap().length();
        assert!(length(3) < length(1).min(length(2)), "{stage:?}");
    }
}

#[test]
fn no_client_changes_sides_while_a_partition_lasts() {
    let mut earlier: Vec<(String, Partition)> = Vec::new();
    each_step(|place, _, session, scene| {
        let slug = &session.scenario().slug;
        for wall in &scene.partitions {
            let is_same = |other: &Partition| other.since == wall.since && other.links == wall.links;
            match earlier.iter().find(|(story, other)| story == slug && is_same(other)) {
                Some((_, other)) => assert_eq!(wall.side, other.side, "{place}"),
                None => earlier.push((slug.clone(), wall.clone())),
            }
        }
    });
    assert!(earlier.iter().any(|(story, _)| story == "skewed-lease"));
}

#[test]
fn a_note_on_an_election_names_the_present_term_of_its_server() {
    let mut session = at("raft-split-vote", 600);
    let mut terms = Vec::new();
    for _ in 0..50 {
        session.advance(session.now() + Span::from_millis(20));
        for Annotation { node, text } in story(&session).annotations {
            let Some(term) = text.strip_prefix("started an election for term ") else { continue };
            let server = session.view().servers.into_iter().find(|server| node == server.id.into()).unwrap();
            assert_eq!(term, server.epoch.to_string(), "{node} at {}", session.now());
            terms.push(server.epoch.0);
        }
    }
    assert!(terms.contains(&2) && terms.contains(&3));
}
