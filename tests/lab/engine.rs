//! Prints what the lab's browser tests need from the engine, as JSON. `engine.mjs` calls it.

use std::error::Error;
use std::sync::Arc;
use std::{env, fs};

use replicarium_course::{Course, Exercise, Kind, Submission, assigned_seed};
use replicarium_engine::sim::{ClientId, Content, ServerId, Span};
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::Scenario;
use replicarium_session::{EVENTS_LIMIT, Session};
use serde_json::{Value, json};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result<()> {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let answer = match arguments[..] {
        ["link", ref name @ ..] => json!(format!("#{}", run(name)?.to_link())),
        ["messages", ref name @ ..] => json!(mean_messages_in_flight(run(name)?)),
        ["course"] => course()?,
        ["solution", lesson] => solution(lesson)?,
        ["submission", text] => submission(text)?,
        ["assigned-seed", key, student, exercise] => json!(assigned_seed(key, student, exercise).to_string()),
        _ => return Err(format!("unknown question: {arguments:?}").into()),
    };
    println!("{answer}");
    Ok(())
}

fn exercise_file(stem: &str) -> Result<String> {
    Ok(fs::read_to_string(format!("{}/exercises/{stem}.toml", env!("CARGO_MANIFEST_DIR")))?)
}

fn course() -> Result<Value> {
    let course = Course::read("course.toml", &exercise_file("course")?)?;
    let entries = course.entries.iter();
    Ok(entries.map(|one| json!({ "id": one.id, "title": one.title, "isLesson": one.kind == Kind::Lesson })).collect())
}

/// The moves that solve a lesson's task.
fn solution(lesson: &str) -> Result<Value> {
    let lesson = Exercise::parse(&format!("{lesson}.toml"), &exercise_file(lesson)?)?;
    let task = lesson.plan.practice.clone().expect("it has a task");
    Ok(task.solve(1_000).expect("it has a solution").iter().map(|action| json!(action.id)).collect())
}

fn submission(text: &str) -> Result<Value> {
    let submission = Submission::read("submission.toml", text)?;
    Ok(json!({
        "overrides": submission.overrides.iter().map(ToString::to_string).collect::<Vec<_>>(),
        "commands": submission.commands.len(),
        "seed": submission.seed.to_string(),
        "firstSeed": submission.provenance.streak.as_ref().map(|streak| streak.first_seed().to_string()),
        "student": submission.provenance.student,
        "tries": submission.provenance.tries,
    }))
}

fn run(name: &[&str]) -> Result<Session> {
    Ok(match name {
        ["idle"] => idle_run(),
        ["heavy", seconds] => heavy_run(seconds.parse()?),
        ["busy", servers, rate, events] => run_with(&busy_cluster(servers.parse()?, rate.parse()?), events.parse()?),
        ["overloaded", rate] => run_with(&scenario("too much", 3, rate.parse()?, 1), 0),
        ["full"] => full_run(),
        ["full-with-a-loss"] => full_run_with_a_loss(),
        _ => return Err(format!("unknown run: {name:?}").into()),
    })
}

fn mean_messages_in_flight(mut run: Session) -> f64 {
    const SAMPLES: u32 = 40;
    let counts = (0..SAMPLES).map(|_| {
        run.advance(run.now() + Span::from_millis(25));
        u32::try_from(run.view().messages.len()).unwrap_or(u32::MAX)
    });
    f64::from(counts.sum::<u32>()) / f64::from(SAMPLES)
}

fn idle_run() -> Session {
    Session::new(Scenario::by_slug("three-copies").expect("it is built in"), 61)
}

/// A run in which a client writes at the maximum rate.
fn heavy_run(seconds: u64) -> Session {
    let mut session = idle_run();
    let command = Command::SetWorkload {
        client: ClientId(1),
        rate_per_second_hundredths: Some(1_000_000),
        read_percent: Some(0),
    };
    session.apply(command).expect("it can be done");
    session.advance(session.now() + Span::from_millis(seconds * 1_000));
    session
}

/// A cluster in four zones, with a client that writes continuously.
fn busy_cluster(servers: u16, writes_per_second: u32) -> Arc<Scenario> {
    scenario("busy", servers, writes_per_second, 1_000)
}

fn scenario(title: &str, servers: u16, writes_per_second: u32, window: u32) -> Arc<Scenario> {
    let text = format!(
        r#"
version = 1
title = "A cluster that is {title}"
teaches = "Frames go on."
story = "Clients write all the time."
invitation = "Watch the frames."
seed = 7
until = "10 min"

[cluster]
servers = {servers}
zones = ["A", "B", "C", "D"]

[policy]
window = {window}

[[clients]]

[[clients]]
workload = {{ rate = {writes_per_second}, read_percent = 0, files = 6 }}

[[files]]
name = "notes.txt"
text = "Every server keeps this note.\n"
"#
    );
    Arc::new(Scenario::parse("speed.toml", &text).expect("the scenario is sound"))
}

/// Runs a scenario until it has this many events.
fn run_with(scenario: &Arc<Scenario>, events: usize) -> Session {
    let mut session = Session::new(scenario, scenario.seed);
    advance_to_event_count(&mut session, events);
    session
}

fn advance_to_event_count(session: &mut Session, events: usize) {
    while session.events().len() < events && session.check_room().is_ok() {
        session.advance(session.now() + Span::from_millis(20));
    }
}

/// A run close to the event limit, in which a file was lost early on.
fn full_run_with_a_loss() -> Session {
    let mut session = run_with(&busy_cluster(5, 1_000), 20_000);
    let server = ServerId(2);
    let write = Command::Write {
        file: "draft.txt".to_owned(),
        content: Content::new(b"The only copy.\n"),
        placement: Placement::OneServer(server),
    };
    for command in [write, Command::Kill { server }, Command::Restart { server }] {
        session.apply(command).expect("it can be done");
        session.advance(session.now() + Span::from_millis(300));
    }
    advance_to_event_count(&mut session, EVENTS_LIMIT - 20_000);
    session
}

/// A run close to the event limit.
fn full_run() -> Session {
    run_with(&busy_cluster(5, 1_000), EVENTS_LIMIT - 20_000)
}
