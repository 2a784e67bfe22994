//! The timed commands of `--do`.

use anyhow::{Result, anyhow};
use replicarium_engine::client::Workload;
use replicarium_engine::sim::{ClientId, Span, Time};
use replicarium_engine::text::quoted;
use replicarium_scenario::{TimedCommand, command_from_line, parse_span};
use replicarium_session::{Session, command_label};

use crate::advance::{self, RunEnd};
use crate::host::Host;
use crate::value;

/// A command with its time, measured from when the initial files were written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Order {
    at: Span,
    line: String,
}

/// Parses the value of `--do`.
pub fn order(text: &str) -> Result<Order, String> {
    let expected = || format!("expected a time and a command, as in \"0.5 s: kill S1\", not {}", quoted(text));
    let (time, line) = text.split_once(':').ok_or_else(expected)?;
    let at = parse_span(time.trim()).ok_or_else(expected)?;
    Ok(Order { at, line: line.trim().to_owned() })
}

/// A command and its number, from 1, among those of its kind.
enum Due<'a> {
    Link(usize, &'a TimedCommand),
    Typed(u64, &'a Order),
}

/// Advances the session to `until`, and applies the link's commands and the orders in time order.
///
/// A refused order is an error. A link's command may not fit another seed or setting, so a refused one is only added to
/// `skipped`.
pub fn run(
    host: &dyn Host,
    session: &mut Session,
    link: &[TimedCommand],
    orders: &[Order],
    until: Time,
    skipped: &mut Vec<String>,
) -> Result<RunEnd> {
    let start = session.start();
    let mut orders: Vec<&Order> = orders.iter().collect();
    orders.sort_by_key(|order| order.at);
    let of_link = (1..).zip(link).map(|(number, timed)| (start + timed.at.since(Time::ZERO), Due::Link(number, timed)));
    let typed = (1..).zip(orders).map(|(number, order)| (start + order.at, Due::Typed(number, order)));
    let mut all: Vec<(Time, Due<'_>)> = of_link.filter(|(at, _)| *at <= until).chain(typed).collect();
    all.sort_by_key(|(at, _)| *at);
    let refusal =
        |order: &Order, reason: &str| anyhow!("--do {} at {}: {reason}", quoted(&order.line), value::shown(order.at));
    for (at, due) in all {
        if let Due::Typed(_, order) = due
            && at > until
        {
            return Err(refusal(order, "its time is after the run ends"));
        }
        let end = advance::run_to(host, session, at);
        if end != RunEnd::Complete {
            return Ok(end);
        }
        match due {
            Due::Link(number, TimedCommand { at, command }) => {
                if let Err(error) = session.apply(command.clone()) {
                    let label = command_label(command);
                    let note = format!("command {number} of the link ({label} at {at}) was skipped: {error}");
                    skipped.push(session.named(note));
                }
            }
            Due::Typed(number, order) => {
                let command =
                    session.names().resolving(|| command_from_line(&order.line, number, workload_client(session)));
                let command = command.map_err(|reason| refusal(order, &reason))?;
                session.apply(command).map_err(|error| refusal(order, &session.named(error.to_string())))?;
            }
        }
    }
    Ok(advance::run_to(host, session, until))
}

/// The client that the commands `rate` and `reads` apply to: the first with a workload.
fn workload_client(session: &Session) -> ClientId {
    let works = |workload: Option<Workload>| workload.is_some();
    let clients = &session.scenario().settings.clients;
    let first = (1..).zip(clients).find(|(_, client)| works(client.workload)).map_or(1, |(number, _)| number);
    ClientId(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_has_its_time_before_it() {
        let read = order("0.5 s: kill S1").unwrap();
        assert_eq!(read, Order { at: Span::from_millis(500), line: "kill S1".to_owned() });
        assert!(order("kill S1").is_err() && order("soon: kill S1").is_err());
    }
}
