//! The event log in sentences.

use std::rc::Rc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::Importance;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::act::Act;
use crate::labels::{self, Shared};
use crate::names;
use crate::time::timeline::Line;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    /// The lines to show, oldest first.
    pub(crate) lines: Shared<Vec<Rc<Line>>>,
    /// The visible clock's 0.
    pub(crate) start: Time,
    pub(crate) all: bool,
    pub(crate) playing: bool,
    pub(crate) act: Callback<Act>,
}

/// The distance from the end, in pixels, within which the list counts as scrolled to the end.
const NEAR: i32 = 24;

/// The number of lines rendered while the list follows new events. Scrolling back renders all of them.
const LAST: usize = 60;
/// More new lines than this in one update are an unreadable burst, of which only the last few are rendered.
const BURST: usize = 8;
const LAST_OF_BURST: usize = 12;

pub(crate) struct Log {
    list: NodeRef,
    /// Whether the list follows new events. It stops when the user scrolls back, and resumes at the end.
    follows: bool,
    /// The lines shown. They are frozen while the user has scrolled back during playback.
    shown: Shared<Vec<Rc<Line>>>,
    /// The number of lines to render while following.
    last: usize,
}

pub(crate) enum Message {
    /// The list was scrolled, by the user or programmatically.
    Scrolled,
    /// The user asked to jump to the newest lines.
    Newest,
}

impl Component for Log {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        Self { list: NodeRef::default(), follows: true, shown: ctx.props().lines.clone(), last: LAST }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let Some(list) = self.list.cast::<Element>() else { return false };
        if matches!(message, Message::Newest) {
            list.set_scroll_top(0);
        }
        // The list is laid out from its end, at scroll position 0, so only the user can scroll it away from there.
        let follows = list.scroll_top() > -NEAR;
        let differs = follows != self.follows;
        self.follows = follows;
        if differs && follows {
            self.take(&ctx.props().lines);
        }
        differs
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        let Props { lines, start, all, playing, .. } = ctx.props();
        let is_another = start != &old.start || all != &old.all;
        if self.follows || !playing || is_another {
            self.take(lines);
        }
        if !playing {
            self.last = LAST;
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { all, act, start, .. } = ctx.props();
        let lines = &self.shown;
        let first = if self.follows { lines.len().saturating_sub(self.last) } else { 0 };
        let onscroll = ctx.link().callback(|_: Event| Message::Scrolled);
        let onnewest = ctx.link().callback(|_: MouseEvent| Message::Newest);
        let onchange = {
            let act = act.clone();
            Callback::from(move |event: Event| {
                let field: HtmlInputElement = event.target_unchecked_into();
                act.emit(Act::ShowAll(field.checked()));
            })
        };
        names::shown(html! {
            <div class="log-box">
                <div key="log" class="log" role="log" aria-label="Events" aria-live="off" tabindex="0" data-testid="log"
                    data-follows={self.follows.to_string()} {onscroll} ref={self.list.clone()}>
                  <ol key="lines">
                    if lines.is_empty() {
                        <li key="none" class="quiet"><span class="tag"></span><time></time><span>{ "Nothing has happened yet. Events appear here." }</span></li>
                    }
                    { for lines[first..].iter().enumerate().map(|(place, line)| {
                        // In a burst all lines are new, so key them by position to reuse the elements.
                        let key = if self.follows && self.last == LAST_OF_BURST { place as u64 } else { line.id.0 };
                        row(line, key, *start)
                    }) }
                  </ol>
                </div>
                if !self.follows {
                    <button key="newest" class="newest" data-testid="log-newest" onclick={onnewest}>{ "Newest ↓" }</button>
                }
                <label key="all" class="all"><input type="checkbox" checked={*all} {onchange} data-testid="log-all" />{ "All messages" }</label>
            </div>
        })
    }
}

impl Log {
    /// Shows these lines.
    fn take(&mut self, lines: &Shared<Vec<Rc<Line>>>) {
        let newest = self.shown.last().map(|line| line.id);
        let fresh = lines.iter().rev().take_while(|line| Some(line.id) > newest).count();
        self.last = last_drawn(self.last, fresh);
        self.shown = lines.clone();
    }
}

/// The number of lines to render, given the previous number and the number of new lines.
fn last_drawn(before: usize, fresh: usize) -> usize {
    if fresh > BURST { LAST_OF_BURST } else { (before + fresh).min(LAST) }
}

/// The CSS class and the symbol for an importance.
pub(crate) fn tone(importance: Importance) -> (&'static str, &'static str) {
    match importance {
        Importance::Routine => ("routine", "·"),
        Importance::Notable => ("notable", "•"),
        Importance::Good => ("good", "✓"),
        Importance::Waiting => ("waiting", "…"),
        Importance::Fault => ("fault", "◆"),
        Importance::Loss => ("loss", "✕"),
        Importance::Failover => ("failover", "▲"),
    }
}

fn row(line: &Line, key: u64, start: Time) -> Html {
    let (class, mark) = tone(line.importance);
    html! {
        <li key={key.to_string()} {class} data-importance={class}>
            <time>{ labels::clock(line.at, start) }</time>
            <span class="tag" aria-hidden="true">{ mark }</span>
            <span>{ &line.sentence }</span>
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_of_lines_is_truncated() {
        assert_eq!(last_drawn(LAST, 3), LAST);
        assert_eq!(last_drawn(LAST, BURST + 1), LAST_OF_BURST);
        // After a burst, the rendered lines stay and new ones are added.
        assert_eq!(last_drawn(LAST_OF_BURST, 5), LAST_OF_BURST + 5);
        assert_eq!(last_drawn(LAST - 2, 5), LAST);
    }
}
