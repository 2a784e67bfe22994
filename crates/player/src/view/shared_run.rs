//! A run that several components can reach.

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_session::Session;
use replicarium_stage::export::Drawing;
use replicarium_table::origin;
use yew::Callback;

use crate::parts::{Download, NotLoaded};
use crate::player::effect::Effect;
use crate::player::message::Message;
use crate::player::story::Story;
use crate::player::{Environment, Player};

/// Draws a run as its player shows it.
type Exporter = Box<dyn Fn(SharedRun) -> Download<Option<Drawing>>>;

#[derive(Default)]
struct Shared {
    player: RefCell<Option<Player>>,
    perform: RefCell<Callback<Vec<Effect>>>,
    exporter: RefCell<Option<Exporter>>,
}

/// The state of a player, which its owner can read too.
#[derive(Clone, Default)]
pub(crate) struct SharedRun(Rc<Shared>);

impl PartialEq for SharedRun {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl SharedRun {
    pub(crate) fn read<T>(&self, read: impl FnOnce(&Player) -> T) -> Option<T> {
        self.0.player.borrow().as_ref().map(read)
    }

    pub(crate) fn session<T>(&self, read: impl FnOnce(&Session) -> T) -> Option<T> {
        self.read(|player| player.mode().session().map(read))?
    }

    /// The beginning of the names of its files.
    pub(super) fn slug(&self) -> String {
        self.session(|session| origin::file_stem(session).to_owned()).unwrap_or_default()
    }

    pub(crate) fn story<T>(&self, read: impl FnOnce(&Story) -> T) -> Option<T> {
        self.read(|player| player.mode().story().map(read))?
    }

    /// `perform` gets the effects of the owner's messages.
    pub(super) fn attach(&self, player: Player, perform: Callback<Vec<Effect>>) {
        self.0.player.replace(Some(player));
        self.0.perform.replace(perform);
    }

    pub(super) fn clear(&self) {
        self.0.player.take();
    }

    /// Updates the player for its own component.
    pub(super) fn update(&self, message: Message, environment: Environment) -> Vec<Effect> {
        let mut player = self.0.player.borrow_mut();
        let Some(player) = player.as_mut() else { return Vec::new() };
        player.set_environment(environment);
        player.update(message)
    }

    /// Updates the player for its owner, who can read the result at once.
    pub(super) fn send(&self, message: impl Into<Message>) {
        let effects = self.0.player.borrow_mut().as_mut().map(|player| player.update(message.into()));
        self.0.perform.borrow().emit(effects.unwrap_or_default());
    }

    pub(super) fn set_exporter(&self, exporter: Exporter) {
        self.0.exporter.replace(Some(exporter));
    }

    /// The run as it is on screen; none before it has been drawn.
    pub(crate) async fn picture(&self) -> Result<Option<Drawing>, NotLoaded> {
        let picture = self.0.exporter.borrow().as_ref().map(|exporter| exporter(self.clone()));
        let Some(picture) = picture else { return Ok(None) };
        picture.await
    }
}
