//! Saves the front page's runs in the browser. The code that uses the database is downloaded on demand.

mod database;
mod offer;
pub(super) mod tab;

use std::cell::RefCell;
use std::pin::Pin;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen_futures::spawn_local;
use yew::{Callback, Html, html};

use self::database::Shared;
use self::offer::Offer;
use self::tab::TabStorage;
use crate::free_play::saved::Record;
use crate::free_play::saver::Saver;
use crate::parts::{NotLoaded, part};
use crate::player::effect::StoryRun;
use crate::player::message::Message;

type Job<T = ()> = Pin<Box<dyn Future<Output = T>>>;

#[derive(Clone, Copy)]
struct DatabasePart {
    flush: fn(Rc<Shared>) -> Job,
    restore: fn(Rc<Shared>) -> Job,
    save_if_deleted: fn(Rc<Shared>) -> Job,
    save_story: fn(Rc<Shared>, StoryRun) -> Job<bool>,
    offer: fn(Rc<Shared>, Callback<()>) -> Html,
}

part!(DATABASE: DatabasePart in storage = DatabasePart {
    flush: |shared| Box::pin(database::flush(shared)),
    restore: |shared| Box::pin(database::restore(shared)),
    save_if_deleted: |shared| Box::pin(database::save_if_deleted(shared)),
    save_story: |shared, story| Box::pin(database::save_story(shared, story)),
    offer: |shared, opened| html! { <Offer {shared} {opened} /> },
});

/// What the browser keeps for one address of this tab.
#[derive(Clone, PartialEq)]
pub(crate) struct SavedRun(Rc<Shared>);

impl SavedRun {
    pub(super) fn for_address() -> Self {
        let tab = TabStorage::for_address();
        Self(Rc::new(Shared { saver: Saver::new(&tab), tab, story: RefCell::default() }))
    }

    pub(super) fn record(&self) -> Rc<Record> {
        self.0.saver.record()
    }

    /// Whether [`Self::restore`] has to come before the record is used.
    pub(super) fn is_in_database(&self) -> bool {
        Saver::has_overflowed(&self.0.tab)
    }

    pub(super) async fn restore(&self) -> Result<(), NotLoaded> {
        (DATABASE.load().await?.restore)(Rc::clone(&self.0)).await;
        Ok(())
    }

    pub(super) fn save(&self, record: Record, answer: Callback<Message>) {
        let shared = Rc::clone(&self.0);
        shared.saver.save(record, &mut shared.tab.clone());
        spawn_local(async move {
            if shared.saver.is_busy() {
                match DATABASE.load().await {
                    Ok(part) => (part.flush)(Rc::clone(&shared)).await,
                    Err(NotLoaded) => shared.saver.give_up(),
                }
            }
            answer.emit(Message::Saved(shared.saver.saved()));
        });
    }

    pub(super) fn save_story(&self, story: StoryRun, answer: Callback<Message>) {
        let shared = Rc::clone(&self.0);
        let is_new = story.is_new;
        spawn_local(async move {
            let is_saved = match DATABASE.load().await {
                Ok(part) => (part.save_story)(shared, story).await,
                Err(NotLoaded) => false,
            };
            answer.emit(if is_saved { Message::StorySaved { is_new } } else { Message::StoryNotSaved });
        });
    }

    /// Asks before a reload interrupts a save, and saves again what another tab deletes.
    pub(super) fn listen(&self, answer: Callback<Message>) -> [EventListener; 2] {
        let window = gloo::utils::window();
        let shared = Rc::clone(&self.0);
        let options = EventListenerOptions::enable_prevent_default();
        let unload = EventListener::new_with_options(&window, "beforeunload", options, move |event| {
            if shared.saver.must_finish() {
                event.prevent_default();
            }
        });
        let shared = Rc::clone(&self.0);
        let change = EventListener::new(&window, "storage", move |_| {
            let Some(part) = DATABASE.get() else { return };
            let shared = Rc::clone(&shared);
            let answer = answer.clone();
            spawn_local(async move {
                (part.save_if_deleted)(Rc::clone(&shared)).await;
                answer.emit(Message::Saved(shared.saver.saved()));
            });
        });
        [unload, change]
    }

    /// Moves a run that can't be opened to another key, so that the page can start a new one.
    pub(super) fn set_aside(&self) -> Option<()> {
        tab::keep_unreadable(&self.0.saver.set_aside(&mut self.0.tab.clone())?)
    }

    /// The clusters of other visits, after [`load_offer`]. `opened` is called once one of them is this tab's record.
    pub(super) fn offer(&self, opened: Callback<()>) -> Option<Html> {
        Some((DATABASE.get()?.offer)(Rc::clone(&self.0), opened))
    }
}

/// Returns whether there may be something to offer. A first visit downloads nothing.
pub(super) async fn load_offer() -> bool {
    database::has_been_used() && DATABASE.load().await.is_ok()
}
