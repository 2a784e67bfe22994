//! Carries out what a handler has asked for.
//!
//! The interpreter returns a line for each effect, with tabs between its fields. All fields but the first are JSON,
//! except the texts of `changed` and `error`.

use super::disk::Record;
use super::json::{Json, Reference, newest};
use super::settings::label;
use super::{Fact, Message, Script};
use crate::notation::{WAIT_LIMIT, server};
use crate::replication::{Answer, Note, Out};
use crate::sim::Span;
use crate::text::{listed, shortened};

/// The most effects that the sentence about a handler names.
const LISTED: usize = 5;
const SHORTEST_WAIT: Span = Span::from_millis(1);

impl Script {
    pub(super) fn carry_out(
        &mut self,
        handler: &str,
        about: String,
        output: &str,
        out: &mut Out<Self>,
    ) -> Result<(), String> {
        let mut effects = Out::new();
        let mut done = Vec::new();
        let mut is_notable = matches!(handler, "onStart" | "onRequest") || self.is_handling_data;
        let mut after_sync = self.after_sync.clone();
        for line in output.lines() {
            match line.split('\t').collect::<Vec<_>>()[..] {
                ["error", message] => return Err(message.to_owned()),
                ["state", state] => self.state = self.known.json(state),
                ["changed", weight, change] => {
                    is_notable |= weight == "1";
                    done.push(change.to_owned());
                }
                ["send", to, name, message] => {
                    let to = server(to.trim_matches('"')).ok_or_else(|| format!("there is no server {to}"))?;
                    let label = label(name.trim_matches('"'));
                    done.push(format!("sends “{label}” to {to}"));
                    let message = Message { label, json: self.known.json(message) };
                    if to == self.server {
                        self.last_timer += 1;
                        self.own_messages.insert(self.last_timer, message);
                        effects.set_timer(SHORTEST_WAIT, self.last_timer);
                    } else {
                        effects.send(to, message);
                    }
                }
                ["store", key, value, tag] => {
                    let value = self.known.json(value);
                    let copies = newest(value.copies()).iter().map(|(file, copy)| (*file, copy.clone())).collect();
                    after_sync.on_written();
                    after_sync.put_off((self.known.json(tag), copies));
                    effects.write(Record { key: key.into(), value });
                    done.push(format!("stores {}", shortened(key)));
                    is_notable = true;
                }
                ["timer", micros, timer] => {
                    self.last_timer += 1;
                    self.timers.insert(self.last_timer, self.known.json(timer));
                    let after = micros.parse().map_or(WAIT_LIMIT, Span::from_micros);
                    effects.set_timer(after.clamp(SHORTEST_WAIT, WAIT_LIMIT), self.last_timer);
                }
                [verb @ ("reply" | "refuse"), place, id, value] => {
                    let answer = Self::answer(verb, &self.known.json(id), &self.known.json(value), &mut effects);
                    done.push(answer.map_err(|message| format!("{place}node.{verb}: {message}"))?);
                    is_notable = true;
                }
                _ => return Err("the interpreter's result can't be read".to_owned()),
            }
        }
        self.files = newest(self.state.copies());
        self.after_sync = after_sync;
        let more = done.len().checked_sub(LISTED + 1).map(|more| format!("does {} more things", more + 1));
        let effects_text = listed(&done.into_iter().take(LISTED).chain(more).collect::<Vec<_>>());
        out.fact(Fact::Ran { handler: handler.to_owned(), about, effects: effects_text, is_notable });
        out.effects.append(&mut effects.effects);
        Ok(())
    }

    /// Answers a client, and returns that as a clause.
    fn answer(verb: &str, id: &Json, value: &Json, out: &mut Out<Self>) -> Result<String, String> {
        let request = id.references().find(|reference| matches!(reference, Reference::Request { .. }));
        let Some(&Reference::Request { client, operation, file, ref write }) = request.filter(|_| id.is_known_string())
        else {
            return Err(format!("{} is not the id of a request that has reached this server", shortened(id.text())));
        };
        let (answer, clause) = match write {
            _ if verb == "refuse" => (Answer::NotPrimary, format!("refuses the request of {client}")),
            Some(copy) => {
                out.note(Note::Answered { update: copy.update(file), acks: 0 });
                (Answer::Done { version: copy.version }, format!("acknowledges {} to {client}", copy.version))
            }
            None if value.text() == "null" => (Answer::Found(None), format!("tells {client} that there is no value")),
            None => {
                let found = value.copies().find(|(of, _)| *of == file && value.is_known_string());
                let (_, copy) = found.ok_or_else(|| {
                    let value = shortened(value.text());
                    format!(
                        "no client has written {value} to this key, or it was joined with other text on its way; \
                         send, store and reply with a value exactly as it came, or reply with null"
                    )
                })?;
                (Answer::Found(Some(copy.clone())), format!("returns {} to {client}", copy.version))
            }
        };
        out.answer(client, operation, answer);
        Ok(clause)
    }
}
