//! A scenario's invitation, adjusted once the action that it asks for has been done or has become impossible.

use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::{ServerStatus, View};

/// The verbs with which an invitation asks for an action on servers.
const VERBS: [&str; 5] = ["click", "kill", "crash", "pause", "cut"];

/// The invitation, with an outdated instruction replaced by the cluster's state. The question is kept.
pub(super) fn current(invitation: &str, view: &View) -> String {
    let mut rest = invitation;
    while !rest.is_empty() {
        let end = [". ", ": ", "? ", ", then "].iter().filter_map(|mark| rest.find(mark)).min();
        let (clause, after) = end.map_or((rest, ""), |end| (&rest[..end], &rest[end + 2..]));
        if let Some(state) = outdated(clause, view) {
            let mut letters = after.chars();
            // A file's name keeps its case.
            let is_file = after.split(' ').next().is_some_and(|word| word.trim_end_matches(['.', '?']).contains('.'));
            let first = letters.next().map(|first| if is_file { first } else { first.to_ascii_uppercase() });
            return first.map_or_else(|| state.clone(), |first| format!("{state} {first}{}", letters.as_str()));
        }
        rest = after;
    }
    invitation.to_owned()
}

/// If a clause is an instruction that can't be followed now, a sentence that says why.
pub(super) fn outdated(clause: &str, view: &View) -> Option<String> {
    let clause = clause.to_lowercase();
    let words: Vec<&str> =
        clause.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let verb = words.iter().find(|word| !matches!(**word, "then" | "now")).filter(|word| VERBS.contains(word))?;
    let named: Vec<ServerId> =
        words.iter().filter_map(|word| word.strip_prefix('s')?.parse().ok()).map(ServerId).collect();
    let is_down = |status: ServerStatus| matches!(status, ServerStatus::Crashed | ServerStatus::Killed);
    if view.servers.len() > 1 && view.servers.iter().all(|server| is_down(server.status)) {
        return Some("All servers are down.".to_owned());
    }
    for id in &named {
        match view.servers.iter().find(|server| server.id == *id).map(|server| server.status) {
            None => return Some(format!("{id} has been removed.")),
            Some(status) if is_down(status) => return Some(format!("{id} is down.")),
            Some(ServerStatus::Paused) if *verb == "pause" => return Some(format!("{id} is paused.")),
            Some(_) => {}
        }
    }
    let [first, second] = named[..] else { return None };
    let ends = [NodeId::Server(first), NodeId::Server(second)];
    let is_cut = view.links.iter().any(|link| link.cut && ends.contains(&link.first) && ends.contains(&link.second));
    (*verb == "cut" && is_cut).then(|| format!("The link between {first} and {second} is cut."))
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ClientId;
    use replicarium_scenario::{Scenario, command_from_line};
    use replicarium_session::Session;

    use super::*;

    fn after(lines: &[&str], invitation: &str) -> String {
        let mut session = Session::new(Scenario::by_slug("three-copies").expect("it is built in"), 61);
        for line in lines {
            session.apply(command_from_line(line, 0, ClientId(1)).expect("it is a command")).expect("it is possible");
        }
        current(invitation, &session.view())
    }

    #[test]
    fn an_outdated_instruction_is_replaced_by_the_state() {
        let kill = "Watch an update. Then click S1 and kill it: which files survive?";
        assert_eq!(after(&[], kill), kill);
        assert_eq!(after(&["kill S2"], kill), kill);
        assert_eq!(after(&["crash S1", "restart S1"], kill), kill);
        assert_eq!(after(&["kill S1"], kill), "S1 is down. Which files survive?");
        assert_eq!(after(&["kill S1", "kill S2", "crash S3"], kill), "All servers are down. Which files survive?");
        assert_eq!(after(&["kill S1"], "Kill S1."), "S1 is down.");
        assert_eq!(
            after(&["cut S1 S3"], "Cut the link between S1 and S3, then write a file."),
            "The link between S1 and S3 is cut. Then write a file."
        );
        let story = "S1 is killed at 0.3 s. What if S1 crashes instead?";
        assert_eq!(after(&["kill S1"], story), story);
    }

    #[test]
    fn no_scenario_asks_for_an_action_on_servers_that_are_all_dead() {
        for scenario in Scenario::all() {
            let mut view = Session::new(scenario, 61).view();
            for server in &mut view.servers {
                server.status = ServerStatus::Killed;
            }
            let shown = current(scenario.invitation(), &view).to_lowercase();
            for instruction in ["click s", "kill s", "kill it", "crash s", "cut the link"] {
                assert!(!shown.contains(instruction), "{}: {shown}", scenario.slug());
            }
        }
    }
}
