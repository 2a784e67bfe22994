//! The buttons and the tally of copies below the stage, while the narrator has the run.

use replicarium_engine::replication::Property;
use replicarium_engine::world::Command;
use replicarium_stage::hue::hue_index;
use replicarium_stage::scene::Topology;
use replicarium_table::origin::ADDED_SERVERS_LIMIT;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::action::{Action, Button, is_service};
use crate::advice::stage::NextPress;
use crate::player::message::{Control, Message, RunMessage, SearchMessage, StoryMessage};
use crate::player::story::Story;
use crate::settings::Selector;
use crate::tally::Tally;
use crate::view::player::screen::{Choice, Screen};
use crate::view::player::{Input, transport};

const TALLIES_LIMIT: usize = 4;

pub(super) struct Actions<'a> {
    pub(super) screen: &'a Screen<'a>,
    pub(super) story: &'a Story,
    pub(super) buttons: &'a [Button],
    pub(super) next: Option<&'a NextPress>,
}

impl Actions<'_> {
    pub(super) fn draw(&self) -> Html {
        let screen = self.screen;
        let run = self.story.run();
        let view = run.view();
        let is_front = screen.player.options().is_front;
        let is_table = self.story.table().is_some();
        let has = |button| self.buttons.contains(&button);
        let act = |label, action: Action| {
            let is_next = self.next == Some(&NextPress::Act(action.clone()));
            let asks = is_front && action == Action::Write && !is_service(view);
            let id = action.name();
            let message = if asks { Message::NewFile } else { Message::Run(RunMessage::Act(action)) };
            screen.button(Control::new(id, label, message), is_next)
        };
        let is_next = |button| self.next == Some(&NextPress::Press(button));
        let upload = if self.story.is_erasure_coded() { "Use my own file" } else { "Add a file" };
        let (write, read) = match run.scene().topology {
            _ if is_service(view) => ("Call the service", ""),
            Topology::Column | Topology::Row | Topology::Sites => ("Write", "Read"),
            _ => ("Write a file", "Read the file"),
        };
        let merge = if has(Button::Read) { Action::merge(run.session(), view) } else { None };
        // A merge is the write that follows a read of siblings.
        let write =
            merge.map(|merge| ("Merge", merge)).or_else(|| has(Button::Write).then_some((write, Action::Write)));
        html! {
            <div class="controls">
                <div class="actions">
                    if has(Button::Steps) && let Some(control) = self.story.steps_button() { { screen.button(control, false) } }
                    if has(Button::Settings) { { self.settings() } }
                    if let Some((label, action)) = write { { act(label, action) } }
                    if has(Button::Read) && !is_service(view) { { act(read, Action::Read) } }
                    if has(Button::Add) && !is_table && run.scene().topology != Topology::Pair {
                        if view.servers.len() < ADDED_SERVERS_LIMIT { { act("Add a server", Action::AddServer) } } else { { screen.button(Control::new("add", "Add a server", no_room()), false) } }
                    }
                    { self.promotion() }
                    if has(Button::Restore) { { act("Restore", Action::Restore) } }
                    if has(Button::Split) && view.servers.len() > 1 {
                        if view.links.iter().any(|link| link.cut) { { act("Restore the links", Action::Heal) } } else { { act("Partition", Action::Split) } }
                    }
                    if has(Button::Drop) {
                        <button type="button" class="drop" data-testid="drop" onclick={screen.callbacks.input.reform(|_| Input::Drop(None))}>{ "Drop a message" }</button>
                    }
                    if has(Button::Picture) && !is_service(view) { { screen.upload_button(upload, is_next(Button::Picture)) } }
                    if has(Button::Search) { { screen.button(Control::new("search", "Try to break it", SearchMessage::Begin), false) } }
                    if has(Button::Variations) { { self.variations(is_next(Button::Variations)) } }
                    if self.next == Some(&NextPress::WriteTwice) { { self.write_twice() } }
                </div>
                if is_front && !is_table && !run.scene().protocol.has(Property::AnyMemberServes) { { tallies(&run.shown().tallies) } }
                { transport::draw(screen, self.buttons, is_next(Button::Replay)) }
            </div>
        }
    }

    fn promotion(&self) -> Option<Html> {
        let NextPress::Act(action @ Action::Give(Command::Promote { server })) = self.next? else { return None };
        let label = format!("Promote {}", self.story.run().scene().names.label(*server));
        let onclick = self.screen.sends(RunMessage::Act(action.clone()));
        Some(html! { <button type="button" class="next" data-testid="promote" {onclick}>{ label }</button> })
    }

    fn write_twice(&self) -> Html {
        let onclick = self.screen.sends(StoryMessage::WriteTwice);
        html! { <button type="button" class="next" data-testid="write-twice" {onclick}>{ "Write twice" }</button> }
    }

    fn variations(&self, is_next: bool) -> Html {
        let scenario = self.story.run().session().scenario();
        if scenario.tries.is_empty() {
            return Html::default();
        }
        let first = if scenario.variation.is_some() { "The original scenario" } else { "Variations…" };
        let titles = [first].into_iter().chain(scenario.tries.iter().map(|tried| tried.title.as_str()));
        let chosen = scenario.variation.unwrap_or(0);
        let message = |index| Message::Story(StoryMessage::Vary((index > 0).then_some(index)));
        self.screen.select(
            Choice { id: "variations", label: "Variations", options: titles.collect(), chosen, message },
            is_next,
        )
    }

    fn settings(&self) -> Html {
        let select = |Selector { id, label, options, chosen }: &Selector| {
            let settings: Vec<_> = options.iter().map(|(_, settings)| settings.clone()).collect();
            let onchange = self.screen.callback(move |event: Event| {
                let index = usize::try_from(event.target_unchecked_into::<HtmlSelectElement>().selected_index());
                Message::Story(StoryMessage::Set(
                    index.ok().and_then(|index| settings.get(index).cloned()).unwrap_or_default(),
                ))
            });
            let options = options.iter().enumerate().map(|(index, (text, _))| {
                html! { <option key={text.clone()} selected={index == *chosen}>{ text.clone() }</option> }
            });
            html! { <select class="setting" aria-label={*label} title={*label} data-testid={*id} {onchange}>{ for options }</select> }
        };
        self.story.selectors().iter().map(select).collect()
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
    Message::Notice(format!("This view has room for {ADDED_SERVERS_LIMIT} servers. The lab has room for more."))
}
