//! Offers the clusters of other visits. Computers are shared, so it shows no contents and opens none by itself.

use std::rc::Rc;

use replicarium_table::opening::NOT_LOADED;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::database::{self, Records, Shared};
use super::tab::TabStorage;
use crate::free_play::saved::Storage as _;
use crate::free_play::saver::{Saver, page_for};
use crate::source::STORIES;
use crate::view::run_store::Entry;

/// Present once the visitor has closed the offer in this tab.
const CLOSED: &str = "-offer-closed";

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) shared: Rc<Shared>,
    pub(super) opened: Callback<()>,
}

#[derive(Clone)]
pub(super) enum Message {
    Listed(Vec<Entry>),
    Choose(usize),
    Open(String),
    Opened,
    /// The cluster waits on the page with this fragment.
    OpenedAt(&'static str),
    Refused(&'static str),
    AskToDiscard,
    Keep,
    Discard(String),
    Discarded(String),
    Close,
}

#[derive(Default)]
pub(super) struct Offer {
    entries: Vec<Entry>,
    chosen: usize,
    /// Counts the changes of the entries.
    lists: usize,
    /// What has become of the last request.
    outcome: Option<&'static str>,
    is_confirming: bool,
}

fn list(ctx: &Context<Offer>) {
    let shared = Rc::clone(&ctx.props().shared);
    ctx.link().send_future(async move { Message::Listed(database::others(&shared).await) });
}

/// Opens a cluster on its own page, so that the title and *Start over* suit it.
async fn open(shared: Rc<Shared>, id: String) -> Message {
    if STORIES.load().await.is_err() {
        return Message::Refused(NOT_LOADED);
    }
    let other_page = page_for(&id, &Records).await.filter(|page| TabStorage::at(page) != shared.tab);
    let result = if let Some(page) = other_page {
        let mut tab = TabStorage::at(page);
        Saver::new(&tab).adopt(&id, &mut tab, &Records).await.map(|()| Message::OpenedAt(page))
    } else {
        shared.saver.adopt(&id, &mut shared.tab.clone(), &Records).await.map(|()| Message::Opened)
    };
    result.unwrap_or_else(Message::Refused)
}

fn label(entry: &Entry) -> String {
    format!("{} ({}{})", entry.date(), entry.title, if database::is_undone(entry) { ", undone" } else { "" })
}

/// Two tabs that continue one cluster save it in the same second, so equal labels get a number.
fn distinct(labels: &[String]) -> Vec<String> {
    let numbered = |(index, label): (usize, &String)| {
        let earlier = labels[..index].iter().filter(|other| *other == label).count();
        if earlier == 0 { label.clone() } else { format!("{label}, copy {}", earlier + 1) }
    };
    labels.iter().enumerate().map(numbered).collect()
}

impl Component for Offer {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        if ctx.props().shared.tab.get(CLOSED).is_none() {
            list(ctx);
        }
        Self::default()
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let shared = Rc::clone(&ctx.props().shared);
        match message {
            Message::Listed(entries) => self.show(entries),
            Message::Choose(index) => self.chosen = index,
            Message::Open(id) => ctx.link().send_future(open(shared, id)),
            Message::OpenedAt(fragment) => {
                // The front page's address has no query, which could name the lab.
                gloo::utils::window().location().set_href(if fragment.is_empty() { "?" } else { fragment }).ok();
            }
            Message::Opened => {
                *self = Self::default();
                // The cluster that it has replaced may be among them now.
                list(ctx);
                ctx.props().opened.emit(());
            }
            Message::Refused(sentence) => {
                self.outcome = Some(sentence);
                list(ctx);
            }
            Message::AskToDiscard => {
                self.is_confirming = true;
                self.outcome = None;
            }
            Message::Keep => self.is_confirming = false,
            Message::Discard(id) => {
                let opened = ctx.props().opened.clone();
                ctx.link().send_future(async move {
                    if shared.saver.discard(&id, &mut shared.tab.clone(), &Records).await {
                        opened.emit(());
                    }
                    Message::Discarded(id)
                });
            }
            Message::Discarded(id) => {
                self.show(self.entries.iter().filter(|entry| entry.id != id).cloned().collect());
                self.outcome = Some("That cluster is discarded.");
            }
            Message::Close => {
                shared.tab.clone().set(CLOSED, "1");
                *self = Self::default();
            }
        }
        true
    }

    /// The other page has other clusters to offer.
    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        if ctx.props().shared != old.shared {
            *self = <Self as Component>::create(ctx);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let button = |id: &'static str, label: &'static str, message: Message| {
            // The second click of a double click would act on the next cluster.
            let onclick =
                ctx.link().batch_callback(move |event: MouseEvent| (event.detail() < 2).then(|| message.clone()));
            html! { <button type="button" data-testid={id} {onclick}>{ label }</button> }
        };
        let entry = self.entries.get(self.chosen);
        let text = entry.map(|entry| {
            if self.is_confirming {
                format!("Discard the cluster from {}? You can't undo that.", label(entry)).into()
            } else {
                html! { <>{ " This browser has a saved cluster from " }{ self.dates(ctx, entry) }</> }
            }
        });
        // *Keep it* takes the element of *Discard it*, and thus the focus.
        let choices = entry.map(|Entry { id, .. }| {
            if self.is_confirming {
                [
                    button("saved-confirm", "Yes, discard it", Message::Discard(id.clone())),
                    button("saved-keep", "Keep it", Message::Keep),
                ]
            } else {
                [
                    button("saved-open", "Open it", Message::Open(id.clone())),
                    button("saved-discard", "Discard it", Message::AskToDiscard),
                ]
            }
        });
        html! {
            <div role="status" data-testid="saved-clusters">
                if entry.is_some() || self.outcome.is_some() {
                    <div class="saved-offer" data-testid="saved-offer">
                        <p>
                            <b>{ self.outcome }</b>
                            { text }
                        </p>
                        <div class="actions">
                            if let Some([first, second]) = choices { { first }{ second } }
                            { button("saved-close", if entry.is_some() { "Not now" } else { "Close" }, Message::Close) }
                        </div>
                    </div>
                }
            </div>
        }
    }
}

impl Offer {
    fn show(&mut self, entries: Vec<Entry>) {
        self.entries = entries;
        self.chosen = 0;
        self.is_confirming = false;
        self.lists += 1;
    }

    fn dates(&self, ctx: &Context<Self>, chosen: &Entry) -> Html {
        if self.entries.len() == 1 {
            return format!("{}.", label(chosen)).into();
        }
        let onchange = ctx.link().callback(|event: Event| {
            let index = event.target_unchecked_into::<HtmlSelectElement>().selected_index();
            Message::Choose(usize::try_from(index).unwrap_or(0))
        });
        let labels = distinct(&self.entries.iter().map(label).collect::<Vec<_>>());
        let option =
            |(index, label): (usize, String)| html! { <option selected={index == self.chosen}>{ label }</option> };
        // A list that the visitor has used ignores `selected`, so other entries get a new element.
        html! {
            <select key={self.lists} aria-label="Saved cluster" data-testid="saved-dates" {onchange}>{ for labels.into_iter().enumerate().map(option) }</select>
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clusters_with_the_same_label_can_be_told_apart() {
        assert_eq!(distinct(&["a", "b", "a", "a"].map(str::to_owned)), ["a", "b", "a, copy 2", "a, copy 3"]);
    }
}
