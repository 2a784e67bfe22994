//! Every option of every built-in task has the outcome that its author means.

use replicarium_course::{Exercise, GoalState, Played, Practice, text_of};

/// Each line has a lesson, some moves, and then "solved", "open", or the goals that the moves miss.
const OUTCOMES: &str = include_str!("task_outcomes.txt");

fn task_of(text: &str) -> Practice {
    let lesson = Exercise::parse("a.toml", text).expect("it parses");
    lesson.plan.practice.clone().expect("it has a task")
}

fn play(task: &Practice, moves: &str) -> Result<Played, String> {
    moves.split(' ').try_fold(task.start(), |played, id| {
        task.play(&played, task.actions.iter().find(|action| action.id == id).ok_or(format!("there is no {id}"))?)
    })
}

fn outcome(played: &Played) -> String {
    let missed = played.goals.iter().filter(|goal| goal.state == GoalState::Missed);
    let missed: Vec<&str> = missed.map(|goal| goal.title.as_str()).collect();
    let are_all_met = played.goals.iter().all(|goal| goal.state == GoalState::Met);
    match played.is_solved {
        true => "solved".to_owned(),
        false if are_all_met => "unsolved, but no goal says why".to_owned(),
        false if missed.is_empty() => "open".to_owned(),
        false => missed.join("; "),
    }
}

#[test]
fn every_option_of_every_task_has_its_intended_outcome() {
    let mut faults = Vec::new();
    for lesson in super::all() {
        let Some(task) = lesson.plan.practice.clone() else { continue };
        let prefix = format!("{} | ", lesson.id);
        let rows: Vec<_> = OUTCOMES.lines().filter_map(|line| line.strip_prefix(&prefix)?.split_once(" | ")).collect();
        for (moves, intended) in &rows {
            let found = play(&task, moves).map_or_else(|error| error, |played| outcome(&played));
            if found != *intended {
                faults.push(format!("{prefix}{moves} | {found} (intended: {intended})"));
            }
        }
        for action in &task.actions {
            if rows.iter().all(|(moves, _)| moves.split(' ').next_back() != Some(action.id.as_str())) {
                faults.push(format!("{prefix}no row ends with {}", action.id));
            }
        }
        faults.extend(task.warnings().into_iter().map(|warning| format!("{prefix}{}", warning.message)));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn a_missed_condition_without_a_title_is_reported_in_a_sentence() {
    let text = text_of("repair").expect("it is built in").replace(", because = \"The restart starts no repair\"", "");
    let shortfall = play(&task_of(&text), "short").expect("it can be played").shortfall.unwrap_or_default();
    assert!(shortfall.contains("repairs"), "{shortfall}");
}
