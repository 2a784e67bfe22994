//! The challenges are solved with nothing but the simple view's controls.

use replicarium_course::{
    Attempt, BUILT_IN, Deciding, EARLIER_REVISIONS, Exercise, Grade, Grading, Kind, PossibleAnswer, Secret, Submission,
};
use replicarium_engine::sim::{NodeId, ServerId, Span, Time};
use replicarium_engine::world::{Event, EventKind, Role, ServerStatus, ServerView};
use replicarium_scenario::exact_span;
use replicarium_session::Session;
use replicarium_stage::scene::{Detail, Scene};

use super::answer::AnswerRun;
use super::design::Design;
use super::moves::{Choice, Moves};
use super::playback::{Advance, Playback};
use super::review::{Review, decisive};
use super::takeaway::Takeaway;
use crate::course::opened::Opened;

fn challenges(kind: Kind) -> Vec<Exercise> {
    let all = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).unwrap());
    all.filter(|exercise| exercise.kind == kind).collect()
}

fn challenge(id: &str) -> Exercise {
    let (_, text) = BUILT_IN.iter().find(|(other, _)| *other == id).unwrap();
    Exercise::parse(&format!("{id}.toml"), text).unwrap()
}

fn caption(playback: &Playback) -> String {
    let narration = || playback.outcome().as_ref().unwrap_or(playback.run.caption()).text();
    playback.sentence().map_or_else(narration, str::to_owned)
}

/// Presses buttons: a verb and its targets, `settle`, or `next: WORDS` until the caption has those words.
fn play(exercise: &Exercise, script: &[&str]) -> Submission {
    Opened::new(exercise.clone()).submission(played(exercise, script).session())
}

fn played(exercise: &Exercise, script: &[&str]) -> Playback {
    let mut playback = Playback::new(exercise, Session::new(&exercise.scenario, exercise.seed));
    let limit = exercise.limits.time.unwrap_or(exercise.scenario.until);
    for line in script {
        if *line == "settle" {
            playback.advance(Advance::Settle, limit, true);
            playback.run.arrive();
        } else if let Some(words) = line.strip_prefix("next: ") {
            let mut seen = Vec::new();
            while !seen.last().is_some_and(|last: &String| last.contains(words)) {
                assert!(seen.len() < 12, "{}: {line}: {seen:#?}", exercise.id);
                playback.advance(Advance::Next, limit, true);
                playback.run.arrive();
                seen.push(caption(&playback));
            }
        } else {
            let moves = Moves { exercise, playback: &playback, is_testing: false };
            let mut presses = line.split(" > ");
            let label = presses.next().unwrap();
            let verb = moves.verbs().into_iter().find(|verb| verb.label == label);
            let verb = verb.unwrap_or_else(|| panic!("{}: no {label} at {:?}", exercise.id, playback.run.clock()));
            let mut command = moves.only_command(verb);
            let mut picked = Vec::<NodeId>::new();
            for press in presses {
                let choices = moves.targets(verb, &picked).choices;
                match choices.iter().find(|(label, _)| label.ends_with(press)) {
                    Some((_, Choice::Give(given))) => command = Some(given.clone()),
                    Some((_, Choice::Pick(node))) => picked.push(*node),
                    None => panic!("{}: no {press} in {choices:?}", exercise.id),
                }
            }
            playback.apply(command.unwrap()).unwrap();
        }
    }
    playback
}

/// The grade, and the run that the stage shows with it.
fn submit(exercise: &Exercise, submission: &Submission) -> (Grade, Option<Review>) {
    let mut grading = Grading::new(exercise, submission, &Secret::default()).unwrap();
    while grading.step().unwrap().is_some() {}
    let runs = grading.take_counterexamples();
    let grade = grading.finish();
    let run_of = |id: &str| runs.iter().find(|(other, _)| other == id).map(|(_, run)| run);
    let review = decisive(exercise, &grade, |id| run_of(id).is_some()).and_then(|criterion| {
        let found = &grade.criteria.iter().find(|one| one.id == criterion.id).unwrap().finding;
        match run_of(&criterion.id) {
            Some(run) => Review::for_missed(exercise, criterion, run, found),
            None => Review::for_met(exercise, criterion, submission, found),
        }
    });
    (grade, review)
}

fn solution(id: &str) -> &'static [&'static str] {
    match id {
        "lose-an-ok" => &["Write", "Write", "next: confirms “Meet at 9”", "Kill > S1"],
        "get-a-stale-read" => &["Write", "next: acknowledged to the client", "Read > from S3"],
        "read-back-in-time" => {
            &["Cut a link > S1 > S2", "Cut a link > S1 > S3", "Write", "settle", "settle", "Kill > S1"]
        }
        "two-primaries-one-cut" => &["Partition > S1 > Client 1 > Cut them off", "Write"],
        "serve-rot" => {
            &["Flip a bit > on S1", "Partition > S2 > S3 > Cut them off", "settle", "settle", "Restore the links"]
        }
        "stop-all-writes" => &["Slow or fill a disk > Fill the disk of S1"],
        "lose-it-despite-three" => &["Partition > S2 > S3 > Cut them off", "settle", "Write", "settle", "Kill > S1"],
        "longest-log-wins" => &[
            "Partition > S2 > S3 > Cut them off",
            "Write",
            "Write",
            "Write",
            "settle",
            "Crash > S1",
            "Restore the links",
            "Time out > S2",
            "settle",
            "Write",
            "settle",
            "Crash > S2",
            "Restart > S1",
            "Time out > S1",
            "settle",
            "Time out > S1",
            "settle",
            "Restart > S2",
        ],
        "miss-the-quorum" => {
            &["Partition > S4 > S5 > Cut them off", "Write", "settle", "Restore a link > S4 and C1", "Read > from S4"]
        }
        "two-disks-too-many" => &["Crash > S6", "Write"],
        _ => panic!("{id} needs a solution here"),
    }
}

#[test]
fn every_break_challenge_is_solved_without_hitting_a_millisecond() {
    for exercise in challenges(Kind::Break) {
        let (grade, review) = submit(&exercise, &play(&exercise, solution(&exercise.id)));
        assert!(grade.passed, "{grade:#?}");
        let review = review.unwrap();
        assert!(review.is_met && review.conclusion().is_some(), "{}", exercise.id);
    }
}

#[test]
fn after_settling_the_caption_says_what_became_of_the_action() {
    let said = |id: &str, script: &[&str]| caption(&played(&challenge(id), script));
    let script = ["Partition > S4 > S5 > Cut them off", "Write", "settle", "Read > from S5", "settle"];
    assert_eq!(said("miss-the-quorum", &script[..3]), "The write of “Meet at 8” was acknowledged.");
    assert_eq!(said("miss-the-quorum", &script), "The read of notes.txt fails: the client could not reach S5.");
    let split = said("two-primaries-one-cut", &["Partition > S1 > Client 1 > Cut them off", "settle"]);
    assert!(split.ends_with("Two servers now act as the primary: S1 and S2."), "{split}");
    let lost = said("longest-log-wins", &solution("longest-log-wins")[..15]);
    assert!(lost.starts_with("S1 asked for votes, but has not won. S3 refuses"), "{lost}");
}

#[test]
fn the_website_is_solved_with_the_panels_controls() {
    let exercise = challenge("keep-the-website-up");
    let mut design = super::design::Design::new(&exercise, &exercise.scenario);
    assert_eq!(design.only_in_lab(&exercise), Vec::<String>::new());
    let changes = [
        ("services[1].instances", "3"),
        ("cluster.servers", "3"),
        ("services[1].mode", "active-active"),
        ("files[1].copies", "2"),
    ];
    let runs = changes.map(|(key, value)| design.change(&exercise, key.to_owned(), value.to_owned()));
    // Three instances can't run until there are three servers.
    assert_eq!(runs, [false, true, true, true]);
    for (key, value) in changes {
        assert!(design.settings.iter().any(|setting| setting.key == key && setting.now == value), "{key}");
    }
    let submission = Submission { overrides: design.scenario.overrides.clone(), ..Submission::new(&exercise) };
    assert!(submit(&exercise, &submission).0.passed);
}

#[test]
fn a_design_that_passes_is_compared_with_the_authors() {
    let exercise = challenge("eight-nines");
    let differences = |index: usize| {
        Takeaway::new(&exercise, &Submission::from_exercise(&exercise, exercise.solutions.get(index)))
            .unwrap()
            .differences()
            .unwrap()
    };
    assert_eq!(differences(0), [""; 0]);
    assert!(
        matches!(&differences(2)[..], [data, parity] if data.ends_with("4 (yours: 6)") && parity.ends_with("4 (yours: 5)"))
    );
}

#[test]
fn a_solved_challenge_shows_the_loss_that_came_after_the_last_command() {
    let exercise = challenge("two-disks-too-many");
    let (_, review) = submit(&exercise, &play(&exercise, solution(&exercise.id)));
    let mut review = review.unwrap();
    let is_lost = |review: &Review| !review.playback.run.view().ledger.rows[0].verdict.is_intact();
    assert_eq!((review.playback.run.clock().as_micros(), is_lost(&review)), (10_000_000, true));
    review.turn(false);
    assert_eq!((review.conclusion(), is_lost(&review)), (None, false));
}

#[test]
fn the_stage_agrees_with_a_lost_write_and_with_a_stale_read() {
    let solved = |id: &str| {
        let exercise = challenge(id);
        submit(&exercise, &play(&exercise, solution(id))).1.unwrap()
    };
    let split = solved("two-primaries-one-cut");
    let primaries = split.playback.run.view().servers.iter().filter(|server| server.role == Role::Primary);
    assert!(split.playback.run.clock().as_micros() > 2_500_000 && primaries.count() == 1);
    let stale = solved("get-a-stale-read");
    let session = stale.playback.session();
    assert!(format!("{:?}", Scene::new(session, &session.view(), Detail::default(), None)).contains("not applied"));
}

#[test]
fn an_untouched_design_is_shown_the_run_that_fails_it() {
    for exercise in challenges(Kind::Build) {
        let (grade, review) = submit(&exercise, &Submission::new(&exercise));
        let review = review.unwrap_or_else(|| panic!("{grade:#?}"));
        assert!(!review.is_met && review.conclusion().is_some_and(|text| !text.is_empty()), "{}", exercise.id);
    }
}

#[test]
fn a_replay_begins_before_the_fault_and_ends_where_its_result_shows() {
    let reviewed = |id: &str| {
        let exercise = challenge(id);
        submit(&exercise, &Submission::from_exercise(&exercise, exercise.wrong.first())).1.unwrap()
    };
    let mut killed = reviewed("stop-all-writes");
    let first_server = |review: &Review| review.playback.run.view().servers[0].status;
    assert_eq!(first_server(&killed), ServerStatus::Killed);
    killed.replay();
    assert_eq!(first_server(&killed), ServerStatus::Up);
    let false_alarm = reviewed("a-quick-standby");
    let is_takeover = |event: Event| matches!(event.kind, EventKind::BecamePrimary { server: ServerId(2), .. });
    assert!(false_alarm.playback.session().events().iter().any(is_takeover));
    assert_eq!(first_server(&reviewed("plan-the-recovery")), ServerStatus::Killed);
}

#[test]
fn a_request_that_should_have_succeeded_is_shown_failing() {
    let exercise = challenge("archive-on-a-budget");
    let review = submit(&exercise, &Submission::new(&exercise)).1.unwrap();
    let said = review.story.caption().map_or_else(|| caption(&review.playback), |own| own.text());
    assert!(said.contains("photo.png") && !said.contains("is intact"), "{said}");
    let zone_a = review.playback.run.view().servers[0].status;
    assert_eq!(zone_a, ServerStatus::Crashed, "the outage that made it fail is still shown");
}

#[test]
fn every_allowed_setting_and_command_has_a_control() {
    for exercise in [challenges(Kind::Build), challenges(Kind::Break)].concat() {
        let playback = Playback::new(&exercise, Session::new(&exercise.scenario, exercise.seed));
        let moves = Moves { exercise: &exercise, playback: &playback, is_testing: false };
        let design = Design::new(&exercise, &exercise.scenario);
        assert_eq!([moves.only_in_lab(), design.only_in_lab(&exercise)].concat(), [""; 0], "{}", exercise.id);
    }
}

#[test]
fn a_command_past_a_limit_is_not_offered() {
    let exercise = challenge("lose-an-ok");
    let mut playback = Playback::new(&exercise, Session::new(&exercise.scenario, exercise.seed));
    let verbs = |playback: &Playback| -> Vec<&str> {
        Moves { exercise: &exercise, playback, is_testing: false }.verbs().iter().map(|verb| verb.name).collect()
    };
    let before = verbs(&playback);
    assert_eq!(before, ["write", "read", "kill", "crash", "cut"]);
    playback.apply(replicarium_scenario::command_from_text("kill = \"S2\"", 0).unwrap()).unwrap();
    assert_eq!(verbs(&playback), ["write", "read", "restart"]);
    playback.undo(&exercise);
    assert_eq!((verbs(&playback), playback.session().commands().len()), (before, 0));
}

#[test]
fn a_choice_waits_until_it_fits_and_an_original_value_is_no_change() {
    let exercise = challenge("archive-on-a-budget");
    let mut design = Design::new(&exercise, &exercise.scenario);
    let original: Vec<_> = design.settings.iter().map(|setting| (setting.key.clone(), setting.now.clone())).collect();
    let mut change = |key: &str, value: &str| design.change(&exercise, key.to_owned(), value.to_owned());
    assert!(change("protocol.data_shards", "2") && change("protocol.parity_shards", "4"));
    assert!(!change("protocol.data_shards", "6"), "ten shards don't fit on nine servers");
    assert!(change("protocol.parity_shards", "3"));
    assert!(original.iter().rev().fold(false, |_, (key, value)| change(key, value)));
    assert_eq!(design.scenario.overrides, exercise.scenario.overrides);
}

#[test]
fn a_challenge_that_allows_restores_offers_that_of_one_file() {
    let exercise = Exercise::parse("one-file.toml", include_str!("restore-one-file.toml")).unwrap();
    let playback = played(&exercise, &["settle", "settle", "Restore the backup > Restore essay.txt", "settle"]);
    let recovery = &playback.session().recoveries()[0];
    assert_eq!(recovery.file.as_deref(), Some("essay.txt"));
    assert!(recovery.finished.is_some());
}

#[test]
fn stepping_stops_while_only_the_primary_has_an_acknowledged_write() {
    // Under some seeds, the two acks arrive within a millisecond.
    for seed in 1..=20 {
        let exercise = challenge("lose-an-ok").drawn(seed).unwrap();
        let mut playback = played(&exercise, &["Write", "Write"]);
        while playback.session().view().operations.iter().any(|write| write.ended.is_none()) {
            playback.advance(Advance::Next, exercise.scenario.until, true);
            playback.run.arrive();
        }
        let has_last_write = |server: &ServerView| server.copies[0].content.bytes() == b"Meet at 9";
        let holders: Vec<_> = playback.session().view().servers.iter().map(has_last_write).collect();
        assert_eq!(holders, [true, false, false], "seed {seed}");
    }
}

#[test]
fn a_protocol_that_would_be_refused_is_not_offered() {
    let (_, text) = EARLIER_REVISIONS.iter().find(|(name, _)| *name == "revisions/2/through-the-storm").unwrap();
    let exercise = Exercise::parse("through-the-storm.toml", text).unwrap();
    let offered = Design::new(&exercise, &exercise.scenario).settings;
    assert!(offered.len() > 5 && offered.iter().all(|setting| setting.key != "protocol.name"));
}

#[test]
fn the_caption_of_a_corrupt_read_quotes_what_arrived() {
    let seen = captions(&challenge("where-it-rotted"));
    let read = seen.iter().find(|caption| caption.contains("The data is corrupt")).unwrap();
    assert!(read.starts_with("The client reads “W") && !read.contains("What was written."), "{read}");
}

#[test]
fn the_caption_calls_a_write_lost_at_the_moment_at_which_the_loss_is_complete() {
    for seed in 1..=20 {
        let exercise = challenge("certain-from-when").drawn(seed).unwrap();
        let question = &exercise.questions[1];
        let right = question.right(&exercise, &Attempt::run(&exercise.scenario, seed, &[])).unwrap();
        let mut playback = Playback::new(&exercise, Session::new(&exercise.scenario, seed));
        while !caption(&playback).contains("is lost") && playback.run.clock() < exercise.scenario.until {
            playback.advance(Advance::Next, exercise.scenario.until, false);
            playback.run.arrive();
        }
        let (is_right, feedback) = question.judge(&right, &exact_span(playback.run.clock()));
        assert!(is_right, "{}: {}: {feedback}", exercise.text, caption(&playback));
    }
}

#[test]
fn no_stop_is_accepted_as_the_complete_loss_before_the_event_that_sets_it_off() {
    for seed in 1..=20 {
        let exercise = challenge("certain-from-when").drawn(seed).unwrap();
        let question = &exercise.questions[1];
        let right = question.right(&exercise, &Attempt::run(&exercise.scenario, seed, &[])).unwrap();
        let is_accepted = |at: Span| question.judge(&right, &exact_span(at)).0;
        let mut stated = exercise.scenario.plan.iter().map(|timed| timed.at.since(Time::ZERO));
        let event = stated.find(|at| is_accepted(*at)).unwrap();
        let mut playback = Playback::new(&exercise, Session::new(&exercise.scenario, seed));
        while playback.run.clock() < event {
            assert!(!is_accepted(playback.run.clock()), "{}: {:?}", exercise.text, playback.run.clock());
            playback.advance(Advance::Next, exercise.scenario.until, false);
            playback.run.arrive();
        }
    }
}

/// The run that is played after the right answers, or after this answer to the first question in place of the right one.
fn after_answers(exercise: &Exercise, first: Option<&str>) -> AnswerRun {
    let own = Attempt::run(&exercise.scenario, exercise.seed, &[]);
    let mut opened = Opened::new(exercise.clone());
    for question in &exercise.questions {
        let right = question.solution(&question.right(exercise, &own).unwrap()).unwrap();
        opened.answers.insert(question.id.clone(), right);
    }
    opened.answers.extend(first.map(|answer| (exercise.questions[0].id.clone(), answer.to_owned())));
    let mut deciding = Deciding::from(own);
    while opened.decide(&mut deciding) {}
    AnswerRun::for_result(&opened)
}

#[test]
fn right_answers_play_the_real_run() {
    for exercise in [challenges(Kind::Diagnose), challenges(Kind::Order)].concat() {
        let run = after_answers(&exercise, None);
        assert!(run.supposed.is_none() && run.from < run.to, "{}", exercise.id);
    }
}

#[test]
fn a_wrong_answer_plays_another_run_only_if_the_question_is_about_other_runs() {
    assert!(after_answers(&challenge("what-next"), Some("nothing")).supposed.is_none());
    let exercise = challenge("which-setting");
    let supposes = |answer: &&PossibleAnswer| after_answers(&exercise, Some(&answer.id)).supposed.is_some();
    let answers = &exercise.questions[0].answers;
    assert_eq!(answers.iter().filter(supposes).count(), answers.len() - 1);
}

#[test]
fn every_solved_design_is_played_through_its_failure() {
    for exercise in challenges(Kind::Build) {
        let submission = Submission::from_exercise(&exercise, exercise.solutions.first());
        let mut review = Review::for_solved_design(&exercise, &submission).unwrap();
        let conclusion = review.conclusion().unwrap().to_owned();
        let end = review.playback.run.clock();
        let events = review.playback.session().events();
        let is_stop =
            |event: &Event| matches!(event.kind, EventKind::ServerKilled { .. } | EventKind::ServerCrashed { .. });
        assert!(events.incidents().iter().any(is_stop), "{}: {conclusion}", exercise.id);
        let session = review.playback.session();
        // A restore may lose the writes since the backup.
        let is_restored = session.recoveries().iter().any(|recovery| recovery.finished.is_some());
        assert!(session.losses().is_empty() || is_restored, "{}: {conclusion}", exercise.id);
        review.replay();
        assert!(review.playback.run.is_moving() && review.playback.run.clock() < end, "{}", exercise.id);
        review.playback.run.arrive();
        assert_eq!((review.playback.run.clock(), review.conclusion()), (end, Some(&*conclusion)), "{}", exercise.id);
    }
}

/// The caption at each moment of a challenge's own run.
fn captions(exercise: &Exercise) -> Vec<String> {
    let mut playback = Playback::new(exercise, Session::new(&exercise.scenario, exercise.seed));
    let mut seen = Vec::new();
    while playback.run.clock() < exercise.scenario.until {
        playback.advance(Advance::Next, exercise.scenario.until, false);
        playback.run.arrive();
        seen.push(caption(&playback));
    }
    seen
}

#[test]
fn a_kill_before_the_ack_arrives_names_the_write_that_the_replicas_lack() {
    let exercise = challenge("lose-an-ok");
    let after = |script: &[&str]| played(&exercise, script).run.caption().text();
    assert_eq!(
        after(solution("lose-an-ok")),
        "S1 is gone. notes.txt is on S2 and S3, but without “Meet at 9”, whose ack is on its way."
    );
    assert_eq!(
        after(&["Write", "next: confirms", "Kill > S1"]),
        "S1 is gone. notes.txt is on S2 and S3, but “Meet at 8” is still in flight."
    );
    assert_eq!(after(&["Write", "settle", "Kill > S1"]), "S1 is gone. notes.txt survives on S2 and S3.");
}
