//! Stories, as a reader goes through their steps.

use std::sync::Arc;

use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::ServerStatus;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::{FRAME_MS, Visit};
use crate::action::Action;
use crate::gallery::GALLERY;
use crate::run::Run;
use crate::walkthrough::Walkthrough;

const STORY: &str = r#"
    version = 2
    files = [{ name = "a.txt", text = "a" }]
    at = [{ time = "1 s", kill = "S1" }]
    step = [
        { text = "Three copies.", time = "0 s", highlight = ["S2", "a.txt"] },
        { text = "S1 **dies**.", event = "fault", expect = [{ server = "S1", status = "killed" }] },
        { text = "S2 takes over.", event = "new leader", expect = [{ primary = "S2" }] },
    ]"#;

fn open(scenario: &Arc<Scenario>) -> Result<(Walkthrough, Run), String> {
    let mut run = Run::new(Session::new(scenario, scenario.seed));
    let mut story = Walkthrough::from_session(run.session())?.ok_or("it has no steps")?;
    story.go_to(&mut run, 0, true);
    Ok((story, run))
}

fn parse(text: &str) -> Arc<Scenario> {
    Arc::new(Scenario::parse("story.toml", text).unwrap())
}

fn statuses(run: &Run) -> Vec<ServerStatus> {
    run.scene().cards.iter().map(|card| card.status).collect()
}

fn gallery() -> impl Iterator<Item = &'static Arc<Scenario>> {
    GALLERY.stories().map(|slug| Scenario::by_slug(slug).unwrap())
}

#[test]
fn every_example_has_four_to_eight_checked_steps_and_a_variation() {
    for scenario in gallery() {
        let (story, _) = open(scenario).unwrap_or_else(|error| panic!("{}: {error}", scenario.slug));
        assert!((4..=8).contains(&story.steps().len()), "{}", scenario.slug);
        assert!(
            Session::new(scenario, scenario.seed).steps().iter().all(|step| !step.conditions.is_empty()),
            "{}",
            scenario.slug
        );
        assert!(!scenario.tries.is_empty(), "{}", scenario.slug);
    }
}

#[test]
#[ignore = "slow"]
fn a_text_is_shown_only_at_its_moment_which_is_reached_within_seconds() {
    for scenario in gallery().cloned().chain([parse(STORY)]) {
        let (mut story, mut run) = open(&scenario).unwrap();
        let time = |run: &Run| run.session().now().since(run.session().start());
        for (index, result) in Session::new(&scenario, scenario.seed).check_steps().into_iter().enumerate() {
            story.go_to(&mut run, index, true);
            let mut frames = 0;
            while story.caption().is_none() {
                assert!(Some(time(&run)) <= result.at && frames < 300, "{} step {index}", scenario.slug);
                story.tick(&mut run, FRAME_MS);
                frames += 1;
            }
            assert_eq!((Some(time(&run)), story.caption().unwrap().text()), (result.at, result.text));
            assert_eq!(run.session().scenario().variation, result.variation);
            assert_eq!(run.view().now, run.session().now(), "the picture is of that moment");
        }
        assert!(story.is_over());
    }
}

#[test]
fn a_step_waits_and_highlights_what_it_names() {
    let (mut story, mut run) = open(&parse(STORY)).unwrap();
    let is_read = (0..600).map(|_| story.tick(&mut run, FRAME_MS)).collect::<Vec<_>>();
    assert_eq!((is_read[60], is_read[599], run.session().now()), (false, true, run.session().start()));
    let emphasis = |server| run.scene().emphasis(NodeId::Server(ServerId(server)));
    assert_eq!([emphasis(1), emphasis(2)], [Some("dimmed"), Some("highlighted")]);
    let chips: Vec<bool> = run.scene().cards.iter().map(|card| card.chips[0].is_highlighted).collect();
    assert_eq!(chips, [false, true, false]);
}

#[test]
fn going_back_and_returning_after_an_action_show_the_step_as_it_was() {
    let (mut story, mut run) = open(&parse(STORY)).unwrap();
    story.go_to(&mut run, 9, true);
    assert!(story.is_over());
    story.go_to(&mut run, 1, true);
    let second = statuses(&run);
    assert_eq!(second, [ServerStatus::Killed, ServerStatus::Up, ServerStatus::Up]);
    run.act(Action::Kill(ServerId(3))).unwrap();
    story.leave(&mut run);
    assert!(story.caption().is_none() && run.caption().text().contains("S3"), "{}", run.caption().text());
    story.go_to(&mut run, story.index(), true);
    assert_eq!((statuses(&run), story.caption().unwrap().text()), (second, "S1 dies.".to_owned()));
    assert_eq!(run.session().commands(), []);
}

#[test]
fn a_story_shows_each_client_what_became_of_its_last_operation() {
    let text = r#"version = 2
        at = [{ time = "1 s", write = { file = "a.txt", text = "a" } }, { time = "2 s", read = "a.txt" }]
        step = [{ text = "a", time = "0 s" }, { text = "b", event = "request" }, { text = "c", event = "response" },
            { text = "d", event = "response" }]"#;
    let (mut story, mut run) = open(&parse(text)).unwrap();
    for (index, expected) in [None, Some("writing"), Some("write ok"), Some("read ok")].into_iter().enumerate() {
        story.go_to(&mut run, index, false);
        assert_eq!(run.scene().clients[0].outcome.as_ref().map(|outcome| outcome.status.as_str()), expected);
    }
}

#[test]
fn a_false_story_is_not_told() {
    let error = open(&parse(&STORY.replace("primary = \"S2\"", "primary = \"S3\""))).err().unwrap();
    assert!(error.starts_with("Step 3 of the story does not hold.") && error.contains("should be S3"), "{error}");
}

#[test]
#[ignore = "slow"]
fn the_narrated_picture_waits_for_its_caption() {
    for scenario in gallery() {
        let mut visit = Visit::from_scenario(scenario);
        while !visit.run.is_over() && visit.seconds < 60.0 {
            let before = visit.run.shown().clone();
            visit.frame();
            let is_ahead = !visit.run.is_caption_current() && *visit.run.shown() != before;
            assert!(!is_ahead, "{}:\n{}", scenario.slug, visit.transcript());
        }
    }
}

#[test]
fn a_variation_has_its_own_opening_and_answer_and_names_writes_by_their_values() {
    for (slug, number, value) in
        [("sites-counter", 2, "+3"), ("sites-lost-update", 1, "“Friday”"), ("split-brain", 1, "“12A: Bob”")]
    {
        let scenario = Arc::new(Scenario::by_slug(slug).unwrap().varied(Some(number)).unwrap());
        let tried = scenario.tried().unwrap();
        let mut visit = Visit::from_scenario(&scenario);
        assert!(visit.run.caption().text().contains(&tried.title));
        while !visit.run.is_over() {
            visit.frame();
        }
        assert_eq!(visit.run.caption().text(), tried.answer);
        assert!(visit.transcript().contains(value), "{}", visit.transcript());
    }
    // The simple view doesn't show the question.
    for tried in gallery().flat_map(|scenario| &scenario.tries) {
        assert!(!["Yes.", "No."].iter().any(|word| tried.answer.starts_with(word)), "{}", tried.answer);
    }
}

#[test]
fn a_step_has_the_same_picture_at_any_pace() {
    let scenario = Scenario::by_slug("ack-all-window").unwrap();
    let pictures = |frames_per_step: usize| {
        let (mut story, mut run) = open(scenario).unwrap();
        let mut pictures = Vec::new();
        for index in 0..story.steps().len() {
            story.go_to(&mut run, index, true);
            for _ in 0..frames_per_step {
                story.tick(&mut run, FRAME_MS);
            }
            pictures.push(run.shown().comparison.clone());
        }
        pictures
    };
    let patient = pictures(300);
    assert!(patient.iter().any(|comparison| comparison.earlier.is_some()));
    assert_eq!(pictures(1), patient);
    for (index, expected) in patient.iter().enumerate() {
        let (mut story, mut run) = open(scenario).unwrap();
        story.go_to(&mut run, index, false);
        assert!(run.shown().comparison == *expected, "a jump to step {index}");
    }
}

#[test]
fn a_frame_of_a_story_in_the_table_runs_no_trial() {
    let (mut story, mut run) = open(&parse(
        r#"version = 2
        services = [{ name = "web", instances = 2 }]
        at = [{ time = "1 s", kill = "S1" }]
        step = [{ text = "a", time = "0 s" }, { text = "b", time = "3 s" }]"#,
    ))
    .unwrap();
    run.defer_verdicts(true);
    story.go_to(&mut run, 1, true);
    let mut stops = 0;
    loop {
        let tried_at = run.verdicts().tried_at();
        story.tick(&mut run, FRAME_MS);
        if !story.is_moving() {
            break;
        }
        assert_eq!(run.verdicts().tried_at(), tried_at);
        stops += usize::from(run.awaits_verdicts());
        run.show_verdicts();
        assert!(run.verdicts().are_current(run.session()));
    }
    assert!(stops > 0);
}
