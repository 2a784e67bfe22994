//! What became of the visitor's last action: its request, an election or a failover.

use replicarium_engine::replication::Roles;
use replicarium_engine::sim::{GroupId, NodeId, ServerId, Time};
use replicarium_engine::world::{Event, EventKind, MAIN_GROUP, MessageKind, OperationKind, OperationView, View};
use replicarium_session::Session;
use replicarium_stage::scene::focus::Focus;
use replicarium_stage::scene::primaries;
use replicarium_table::caption::{Caption, StoryClaim, Tone, Topic};

use super::answers;
use super::beat::Request;
use super::commands::is_operation;
use super::sentences::named;
use super::survival::losses;
use super::words::{list, short_name};
use super::write_names::{WriteNames, quoted};

/// The outcome of the last command so far. `None` if it had none but the state of the copies.
#[must_use]
pub fn outcome(session: &Session, view: &View) -> Option<Caption> {
    let given = session.commands().get(..session.given())?;
    let since = given.last()?.at;
    let focus = Focus::from_session(session);
    let is_shown = |event: &Event| focus.is_none_or(|focus| !focus.excludes(&event.kind));
    let events: Vec<Event> = session.events().iter().filter(|event| event.at >= since && is_shown(event)).collect();
    let mut writes = WriteNames::default();
    for event in session.events() {
        if let EventKind::UpdateLogged { file, version, operation, .. } = event.kind {
            writes.add(file, version, operation, false);
        }
    }
    let mut caption = Caption::empty(Topic::Summary);
    let asked = given.iter().rfind(|timed| is_operation(&timed.command)).map(|timed| timed.at);
    let own = view.operations.iter().rfind(|one| Some(one.started) == asked);
    let own = own.filter(|one| one.ended.is_none_or(|ended| ended >= since));
    // Without a request of the visitor's, the last one that went wrong for any client shows what the action did.
    let went_wrong = events.iter().rev().find_map(|event| match event.kind {
        EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
            Some(operation)
        }
        EventKind::OperationFound { operation, corrupt, .. } => {
            (corrupt || session.missed_by(operation).is_some()).then_some(operation)
        }
        _ => None,
    });
    if let Some(operation) = own.or_else(|| view.operations.iter().find(|one| Some(one.id) == went_wrong)) {
        request(&mut caption, operation, &events, session, view, &writes);
    }
    leadership(&mut caption, &events, since, focus.map_or(MAIN_GROUP, |focus| focus.group), session, view);
    if caption.parts.is_empty() {
        return None;
    }
    losses(&mut caption, session, view, &writes, false);
    Some(named(caption, session))
}

fn request(
    caption: &mut Caption,
    own: &OperationView,
    events: &[Event],
    session: &Session,
    view: &View,
    writes: &WriteNames,
) {
    let request = Request { operation: own.id, client: NodeId::Client(own.client), kind: own.kind, file: own.file };
    let file = short_name(&own.name);
    let what = match own.kind {
        OperationKind::Write => format!("write of {file}"),
        OperationKind::Read => format!("read of {file}"),
        OperationKind::Delete => format!("deletion of {file}"),
        OperationKind::Call => "call".to_owned(),
    };
    for event in events {
        match event.kind {
            EventKind::OperationDone { operation, version, .. } if operation == own.id => {
                caption.claim(StoryClaim::Done { operation, version });
                caption.say(&match quoted(operation, session) {
                    _ if own.kind != OperationKind::Write => format!("The {what} was acknowledged."),
                    Some(text) => format!("The write of {text} was acknowledged."),
                    None => format!("The {what} was acknowledged as {version}."),
                });
            }
            EventKind::OperationFound { operation, version, corrupt, .. } if operation == own.id => {
                let missed = session.missed_by(operation);
                let versions = answers::Versions { found: version, acknowledged: missed };
                answers::read(caption, session, view, writes, request, versions, corrupt);
            }
            EventKind::OperationServed { operation, .. } if operation == own.id => {
                caption.say("The call was answered.");
            }
            EventKind::OperationRefused { operation, refusal, .. } if operation == own.id => {
                answers::failure(caption, session, view, request, Some(refusal));
            }
            EventKind::OperationUnknown { operation, .. } if operation == own.id => {
                answers::failure(caption, session, view, request, None);
            }
            _ => {}
        }
    }
    if own.ended.is_none() {
        caption.claim(StoryClaim::Pending(own.id));
        caption.say(&format!("The {what} has no answer yet."));
    }
}

fn leadership(caption: &mut Caption, events: &[Event], since: Time, group: GroupId, session: &Session, view: &View) {
    let role = session.description().roles().unwrap_or(Roles::PRIMARY).leader;
    let takeover = events.iter().rev().find_map(|event| match event.kind {
        EventKind::BecamePrimary { server, group: of, epoch } if of == group && !session.concerns_nobody(event) => {
            Some((server, epoch, event.at))
        }
        _ => None,
    });
    let leaders = primaries(group, view);
    let has_elections = session.description().has_elections();
    if let Some((server, epoch, _)) = takeover.filter(|(server, ..)| leaders.contains(server)) {
        let server = caption.claim(StoryClaim::TookOver { server, group, epoch });
        caption.say(&if has_elections {
            format!("{server} has won the election for term {epoch}.")
        } else {
            format!("{server} has taken over as the {role}.")
        });
    } else if has_elections {
        lost_election(caption, events, takeover.map_or(since, |(.., at)| at), group, session, &leaders);
    }
    if leaders.len() > 1 {
        caption.claims.extend(leaders.iter().map(|server| StoryClaim::ClaimsToLead { server: *server, group }));
        let count = if leaders.len() == 2 { "Two".to_owned() } else { leaders.len().to_string() };
        let servers = list(&leaders, 3, "servers");
        caption.sentence(Tone::Bad, &format!("{count} servers now act as the {role}:")).then(&format!(" {servers}."));
    }
}

/// The last campaign since a time, if its candidate doesn't lead, and why its votes were refused.
fn lost_election(
    caption: &mut Caption,
    events: &[Event],
    since: Time,
    group: GroupId,
    session: &Session,
    leaders: &[ServerId],
) {
    let sent = |event: &Event, kind: MessageKind| -> Option<(ServerId, ServerId)> {
        match event.kind {
            EventKind::MessageSent { from: NodeId::Server(from), to: NodeId::Server(to), cargo, .. }
                if cargo.kind == kind =>
            {
                Some((from, to))
            }
            _ => None,
        }
    };
    let campaign = events.iter().rev().find_map(|event| Some((sent(event, MessageKind::VoteRequest)?.0, event.at)));
    let Some((candidate, began)) = campaign.filter(|(server, at)| *at >= since && !leaders.contains(server)) else {
        return;
    };
    caption.claim(StoryClaim::NotElected { server: candidate, group });
    caption.sentence(Tone::Strong, &format!("{candidate} asked for votes, but has not won."));
    let refusal =
        |event: &Event| sent(event, MessageKind::VoteRefused).filter(|(_, to)| *to == candidate && event.at >= began);
    let Some((place, (voter, _))) = events.iter().enumerate().find_map(|(place, event)| Some((place, refusal(event)?)))
    else {
        return;
    };
    caption.claim(StoryClaim::RefusedVote { voter, candidate });
    let is_reason = |event: &&Event| {
        event.at >= began && matches!(event.kind, EventKind::Protocol { server, .. } if server == voter)
    };
    caption.say(
        &events[..place]
            .iter()
            .rfind(is_reason)
            .map_or_else(|| format!("{voter} refused its vote."), |fact| session.sentence(fact)),
    );
}
