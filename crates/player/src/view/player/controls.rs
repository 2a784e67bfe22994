//! The buttons, the tally of copies and the timeline below the stage.

use replicarium_engine::replication::Property;
use replicarium_engine::sim::Content;
use replicarium_stage::hue::hue_index;
use replicarium_stage::scene::Topology;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::{FileDialog, Message, Move, Props};
use crate::action::{Action, Button, SERVERS_LIMIT, is_service, new_file};
use crate::free_play::advice::Step;
use crate::run::Run;
use crate::settings::Selector;
use crate::suggestion::NextPress;
use crate::tally::Tally;
use crate::view::lab_link::LabLink;
use crate::view::save::Save;

/// The speeds, as factors of the usual one.
pub(super) const SPEEDS: [(&str, f64); 3] = [("Slow", 0.5), ("Normal", 1.0), ("Fast", 4.0)];
pub(super) const TIMELINE_STEPS: f64 = 200.0;
const TALLIES_LIMIT: usize = 4;

pub(super) struct Controls<'a> {
    pub(super) props: &'a Props,
    pub(super) buttons: &'a [Button],
    pub(super) selectors: &'a [Selector],
    pub(super) run: &'a Run,
    pub(super) send: Callback<Message>,
    pub(super) next: Option<&'a NextPress>,
    pub(super) is_playing: bool,
    pub(super) is_table: bool,
    /// Whether a narrow page shows its rare controls too.
    pub(super) shows_all: bool,
    pub(super) speed: usize,
    pub(super) timeline: &'a NodeRef,
    /// The label of the button that leads to the story, if there is one.
    pub(super) story: Option<&'static str>,
}

impl Controls<'_> {
    pub(super) fn draw(&self) -> Html {
        let view = self.run.view();
        let has = |button| self.buttons.contains(&button);
        let act = |label, action: Action| {
            let is_next = self.next == Some(&NextPress::Act(action.clone()));
            let asks = self.props.is_front && action == Action::Write && !is_service(view);
            let message = action.clone();
            let message =
                move || if asks { Message::File(Some(FileDialog(None))) } else { Message::Act(message.clone()) };
            self.button(action.name(), label, is_next, message)
        };
        let is_playing = self.is_playing;
        let is_free_play = self.run.table().is_some();
        let play = match is_playing {
            true => "Pause",
            false if self.run.is_over() => "Replay",
            false => "Play",
        };
        let is_next = |button| self.next == Some(&NextPress::Press(button));
        let site = if has(Button::Open) { self.props.options.site.clone() } else { None };
        let (write, read) = match self.run.scene().topology {
            _ if is_service(view) => ("Call the service", ""),
            Topology::Column | Topology::Row | Topology::Sites => ("Write", "Read"),
            _ => ("Write a file", "Read the file"),
        };
        let merge = if has(Button::Read) { Action::merge(self.run.session(), view) } else { None };
        // A merge is the write that follows a read of siblings.
        let write =
            merge.map(|merge| ("Merge", merge)).or_else(|| has(Button::Write).then_some((write, Action::Write)));
        html! {
            <div class={classes!("controls", self.shows_all.then_some("shows-all"))}>
                <div class="actions">
                    if has(Button::Steps) && let Some(label) = self.story {
                        { self.button("to-story", label, false, || Message::Story(Move::Return)) }
                    }
                    if has(Button::Settings) { { self.settings() } }
                    if let Some((label, action)) = write { { act(label, action) } }
                    if has(Button::Read) && !is_service(view) { { act(read, Action::Read) } }
                    if has(Button::Add) && !self.is_table && self.run.scene().topology != Topology::Pair {
                        if view.servers.len() < SERVERS_LIMIT { { act("Add a server", Action::AddServer) } } else { { self.button("add", "Add a server", false, no_room) } }
                    }
                    if has(Button::Restore) { { act("Restore", Action::Restore) } }
                    if has(Button::Split) && view.servers.len() > 1 {
                        if view.links.iter().any(|link| link.cut) { { act("Heal the network", Action::Heal) } } else { { act("Split the network", Action::Split) } }
                    }
                    if has(Button::Drop) { { self.button("drop", "Drop a message", false, || Message::Drop(None)) } }
                    if has(Button::Picture) && !is_service(view) { { self.picture(is_next(Button::Picture)) } }
                    if is_free_play { { self.button("back-up", "Back up", false, || Message::Follow(Step::BackUp)) } }
                    if has(Button::Search) { { self.button("search", "Try to break it", false, || Message::Search(true)) } }
                    if has(Button::Variations) { { self.variations(is_next(Button::Variations)) } }
                    if self.next == Some(&NextPress::WriteTwice) { { self.write_twice() } }
                </div>
                if self.props.is_front && !self.is_table && !self.run.scene().protocol.has(Property::AnyMemberServes) { { tallies(&self.run.shown().tallies) } }
                <div class="transport">
                    if has(Button::Play) {
                        { self.button("play", play, false, move || Message::Play(!is_playing)) }
                    }
                    if has(Button::Timeline) { { self.timeline() } }
                    if has(Button::Speed) { { self.speed() } }
                    if has(Button::Undo) {
                        <button type="button" class="undo" data-testid="undo" disabled={!self.run.can_undo()} onclick={self.send.reform(|_| Message::Undo)}>{ "Undo" }</button>
                    }
                    if has(Button::Replay) { { self.button("replay", "Start over", is_next(Button::Replay), || Message::Replay) } }
                    if is_free_play {
                        <button type="button" class="all-controls" aria-label="More controls" aria-expanded={self.shows_all.to_string()}
                            data-testid="all-controls" onclick={self.send.reform(|_| Message::ToggleControls)} />
                    }
                    if has(Button::Save) { <Save run={self.props.run.clone()} notify={self.send.reform(Message::Notice)} /> }
                    if site.is_some() {
                        <LabLink run={self.props.run.clone()} {site} warn={self.send.reform(Message::Notice)}>
                            { "Open" }<span class="unseen">{ " in the lab" }</span><span aria-hidden="true">{ " ↗" }</span>
                        </LabLink>
                    }
                </div>
            </div>
        }
    }

    fn button(
        &self,
        id: &'static str,
        label: &'static str,
        is_next: bool,
        message: impl Fn() -> Message + 'static,
    ) -> Html {
        let onclick = self.send.reform(move |_| message());
        html! { <button type="button" class={classes!(id, is_next.then_some("next"))} data-testid={id} {onclick}>{ label }</button> }
    }

    fn write_twice(&self) -> Html {
        let send = self.send.clone();
        let file = new_file(self.run.view());
        let onclick = move |_| {
            for text in ["Buy milk", "Call Bob"] {
                send.emit(Message::Act(Action::WriteFile(file.clone(), Content::new(text.as_bytes()))));
            }
        };
        html! { <button type="button" class="next" data-testid="write-twice" {onclick}>{ "Write twice" }</button> }
    }

    fn picture(&self, is_next: bool) -> Html {
        let onchange = self.send.reform(|event: Event| {
            let field: HtmlInputElement = event.target_unchecked_into();
            let message = Message::files(field.files());
            field.set_value("");
            message
        });
        let is_exact = self.run.scene().topology == Topology::Row;
        let label = if is_exact { "Use my own file" } else { "Add a file" };
        html! {
            <label class={classes!("button", "picture", is_next.then_some("next"))}>
                { label }<input class="unseen" type="file" data-testid="picture" {onchange} />
            </label>
        }
    }

    fn variations(&self, is_next: bool) -> Html {
        let scenario = self.run.session().scenario();
        if scenario.tries.is_empty() {
            return Html::default();
        }
        let first = if scenario.variation.is_some() { "The original scenario" } else { "What if…" };
        let titles = [first].into_iter().chain(scenario.tries.iter().map(|tried| tried.title.as_str()));
        let chosen = scenario.variation.unwrap_or(0);
        self.select(("variations", "What if", is_next), titles, chosen, |index| {
            Message::Vary((index > 0).then_some(index))
        })
    }

    fn settings(&self) -> Html {
        let select = |Selector { id, label, options, chosen }: &Selector| {
            let settings: Vec<_> = options.iter().map(|(_, settings)| settings.clone()).collect();
            let onchange = self.send.reform(move |event: Event| {
                let index = usize::try_from(event.target_unchecked_into::<HtmlSelectElement>().selected_index());
                Message::Set(index.ok().and_then(|index| settings.get(index).cloned()).unwrap_or_default())
            });
            let options = options.iter().enumerate().map(|(index, (text, _))| {
                html! { <option key={text.clone()} selected={index == *chosen}>{ text.clone() }</option> }
            });
            html! { <select class="setting" aria-label={*label} title={*label} data-testid={*id} {onchange}>{ for options }</select> }
        };
        self.selectors.iter().map(select).collect()
    }

    fn speed(&self) -> Html {
        self.select(("speed", "Speed", false), SPEEDS.iter().map(|(label, _)| *label), self.speed, Message::Speed)
    }

    fn select<'a>(
        &self,
        (id, label, is_next): (&'static str, &'static str, bool),
        options: impl Iterator<Item = &'a str>,
        chosen: usize,
        message: fn(usize) -> Message,
    ) -> Html {
        let onchange = self.send.reform(move |event: Event| {
            message(usize::try_from(event.target_unchecked_into::<HtmlSelectElement>().selected_index()).unwrap_or(0))
        });
        let option =
            |(index, text): (usize, &str)| html! { <option selected={index == chosen}>{ text.to_owned() }</option> };
        let options = options.enumerate().map(option);
        html! {
            <select class={classes!(id, is_next.then_some("next"))} aria-label={label} data-testid={id} {onchange}>
                { for options }
            </select>
        }
    }

    fn timeline(&self) -> Html {
        let oninput = self.send.reform(|event: InputEvent| {
            Message::Seek(event.target_unchecked_into::<HtmlInputElement>().value_as_number() / TIMELINE_STEPS)
        });
        let mark = |at| html! { <circle cx={format!("{:.1}%", self.run.share(at) * 100.0)} cy="50%" r="5" /> };
        html! {
            <div class="timeline">
                <input type="range" min="0" max={TIMELINE_STEPS.to_string()} aria-label="Time" data-testid="timeline"
                    ref={self.timeline.clone()} {oninput} />
                <svg aria-hidden="true">{ for self.run.faults().into_iter().take(40).map(mark) }</svg>
            </div>
        }
    }
}

/// The newest files with their numbers of copies; lost ones are never left out.
fn tallies(all: &[Tally]) -> Html {
    // The count of the others takes one place.
    let max = if all.len() > TALLIES_LIMIT { TALLIES_LIMIT - 1 } else { TALLIES_LIMIT };
    let lost = all.iter().filter(|tally| tally.tone == "lost").take(max);
    let others = all.iter().rev().filter(|tally| tally.tone != "lost");
    let chosen: Vec<&Tally> = lost.chain(others).take(max).collect();
    let item = |tally: &Tally| {
        html! {
            <li class={format!("hue-{}", hue_index(tally.file))} data-testid={format!("tally-{}", tally.name)}>
                <span dir="auto">{ tally.name.clone() }</span>
                <span class="dots" aria-hidden="true">{ str::repeat("●", tally.copies) }</span>
                <b class={tally.tone}>{ tally.text.clone() }</b>
            </li>
        }
    };
    html! {
        <ul class="tallies" aria-label="Copies of each file">
            { for all.iter().filter(|tally| chosen.contains(tally)).map(item) }
            if all.len() > chosen.len() { <li class="more">{ format!("{} more", all.len() - chosen.len()) }</li> }
        </ul>
    }
}

fn no_room() -> Message {
    Message::Notice(format!("This view has room for {SERVERS_LIMIT} servers. The lab has room for more."))
}
