//! A tab with the front page. It performs the player's effects, as the component does in a browser.

use std::rc::Rc;
use std::sync::Arc;

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_table::Overview;
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::FileRow;
use replicarium_table::website::WebsiteGuide;

use super::browser::{Disk, Tab, finish};
use crate::action::Action;
use crate::free_play::FreePlay;
use crate::free_play::guide::Topic;
use crate::free_play::saved::Record;
use crate::free_play::saver::Saver;
use crate::free_play::step::Advice;
use crate::options::Options;
use crate::overview::Narrated as _;
use crate::player::dialog::{Dialog, Sheet};
use crate::player::effect::{Effect, Report, StoryRun};
use crate::player::message::{FreePlayMessage, Message, RunMessage};
use crate::player::mode::Mode;
use crate::player::story::NARRATION;
use crate::player::task;
use crate::player::{Environment, Player};
use crate::search::attack;
use crate::source::{self, STORIES, Source};
use crate::view::front::BUTTONS;

pub(super) const FRAME_MS: f64 = 50.0;

/// A browser that has downloaded every part.
pub(super) const LOADED: Environment = Environment {
    reduces_motion: false,
    is_covered: false,
    time_slice: || Box::new(|| true),
    later_steps: Some(crate::free_play::guide::later::STEPS),
    decide: Some(task::decide),
    // A full search is slow, and its first trials are the likeliest to lose a write.
    begin_attack: Some(|session, order| attack::begin(session, order, 3)),
    narration: Some(NARRATION),
    make_table: Some(|run| Overview::for_story(run).table),
    judge: None,
};

pub(super) struct Visitor {
    pub(super) player: Player,
    pub(super) tab: Tab,
    pub(super) disk: Rc<Disk>,
    saver: Saver,
    pub(super) saved_stories: Vec<StoryRun>,
}

impl Visitor {
    pub(super) fn guided() -> Self {
        Self::open(Tab::default(), LOADED)
    }

    pub(super) fn at_website() -> Self {
        Self::open(Tab { guide: Some(WebsiteGuide::Instances), ..Tab::default() }, LOADED)
    }

    pub(super) fn at_data_centre() -> Self {
        Self::open(Tab { guide: Some(WebsiteGuide::DataCentre), ..Tab::default() }, LOADED)
    }

    pub(super) fn after_opening() -> Self {
        let mut visitor = Self::guided();
        visitor.send(FreePlayMessage::SkipGuide);
        visitor
    }

    /// The page opens on the end of the scenario's two writes. This visitor replays them.
    pub(super) fn in_opening() -> Self {
        let mut visitor = Self::after_opening();
        visitor.send(RunMessage::Play(true));
        visitor
    }

    pub(super) fn open(tab: Tab, environment: Environment) -> Self {
        Self::open_with(tab, Rc::default(), environment)
    }

    pub(super) fn open_with(mut tab: Tab, disk: Rc<Disk>, environment: Environment) -> Self {
        let saver = Saver::new(&tab);
        finish(saver.restore(&mut tab, &*disk));
        Self::start(tab, disk, saver, environment)
    }

    fn start(tab: Tab, disk: Rc<Disk>, saver: Saver, environment: Environment) -> Self {
        assert!(finish(STORIES.load()).is_ok());
        let record = Record::clone(&saver.record());
        let first = if let Some(guide) = tab.guide {
            source::website(guide).unwrap()
        } else {
            Source::from_scenario(Arc::new(Scenario::free_play()))
        };
        let source = record.run().map_or(first, Source::Saved);
        let options = Options { is_front: true, has_usual_buttons: true, ..Options::in_page(source, BUTTONS.to_vec()) };
        let mut visitor =
            Self { player: Player::new(options, record, environment), tab, disk, saver, saved_stories: Vec::new() };
        visitor.send(Message::Slice);
        visitor
    }

    pub(super) fn reloaded(&self) -> Self {
        Self::open_with(self.tab.clone(), Rc::new(Disk::clone(&self.disk)), LOADED)
    }

    /// The next visit in the same browser.
    pub(super) fn new_tab(&self) -> Self {
        Self::open_with(Tab::default(), Rc::clone(&self.disk), LOADED)
    }

    /// The IDs of the saved clusters, newest first.
    pub(super) fn offered(&self) -> Vec<String> {
        self.disk.records.borrow().keys().rev().filter(|id| !self.saver.owns(id)).cloned().collect()
    }

    pub(super) fn open_offered(&mut self, index: usize) -> Result<(), &'static str> {
        finish(self.saver.adopt(&self.offered()[index], &mut self.tab, &*self.disk))?;
        *self = Self::start(self.tab.clone(), Rc::clone(&self.disk), self.saver.clone(), LOADED);
        Ok(())
    }

    pub(super) fn discard_offered(&mut self, index: usize) {
        if finish(self.saver.discard(&self.offered()[index], &mut self.tab, &*self.disk)) {
            *self = Self::start(self.tab.clone(), Rc::clone(&self.disk), self.saver.clone(), LOADED);
        }
    }

    /// Another tab at the same frame of free play, without its dialog.
    pub(super) fn fork(&self) -> Self {
        let mut player = Player::new(self.player.options().clone(), Record::default(), LOADED);
        player.opener = None;
        player.mode = Mode::FreePlay(Box::new(self.free_play().clone()));
        player.update(Message::Refresh);
        Self {
            player,
            tab: self.tab.clone(),
            disk: Rc::new(Disk::clone(&self.disk)),
            saver: self.saver.clone(),
            saved_stories: Vec::new(),
        }
    }

    /// Returns whether the page is drawn again.
    pub(super) fn send(&mut self, message: impl Into<Message>) -> bool {
        let mut is_drawn = false;
        for effect in self.player.update(message.into()) {
            match effect {
                Effect::Draw => is_drawn = true,
                Effect::NextSlice => is_drawn |= self.send(Message::Slice),
                Effect::Save(record) => {
                    self.saver.save(record, &mut self.tab);
                    finish(self.saver.flush(&mut self.tab, &*self.disk));
                    is_drawn |= self.send(Message::Saved(self.saver.saved()));
                }
                Effect::SaveStory(story) => self.saved_stories.push(story),
                Effect::Report(Report::Error(error)) => panic!("{error}"),
                Effect::Report(_) | Effect::AddHistoryEntry | Effect::StartNoticeTimer | Effect::SaveSpeed(_) => {}
            }
        }
        is_drawn
    }

    /// The error is the notice with which the page answers.
    pub(super) fn try_send(&mut self, message: impl Into<Message>) -> Result<(), String> {
        self.send(Message::NoticeRead);
        self.send(message);
        self.player.notice().map_or(Ok(()), |notice| Err(notice.to_owned()))
    }

    /// Lets a frame pass, if the player has asked for one. Returns whether the page is drawn again.
    pub(super) fn frame(&mut self, frame_ms: f64) -> bool {
        self.player.is_moving() && self.send(RunMessage::Frame(frame_ms))
    }

    pub(super) fn free_play(&self) -> &FreePlay {
        self.player.mode().free_play().expect("free play is shown")
    }

    pub(super) fn session(&self) -> &Session {
        self.free_play().session()
    }

    pub(super) fn topic(&self) -> Topic {
        self.free_play().picture().topic
    }

    pub(super) fn grid(&self) -> &Grid {
        &self.free_play().picture().table.grid
    }

    pub(super) fn advice(&self) -> &Advice {
        &self.free_play().picture().advice
    }

    pub(super) fn row(&self, name: &str) -> &FileRow {
        self.grid().row(name).unwrap()
    }

    pub(super) fn caption(&self) -> String {
        self.free_play().picture().caption().text()
    }

    pub(super) fn sheet(&self) -> Option<&Sheet> {
        if let Some(Dialog::Sheet(sheet)) = self.player.dialog() { Some(sheet) } else { None }
    }

    #[track_caller]
    pub(super) fn give(&mut self, command: Command) {
        self.try_send(RunMessage::Act(Action::Give(command))).unwrap();
    }

    #[track_caller]
    pub(super) fn write(&mut self, name: &str) {
        self.try_send(RunMessage::Act(Action::WriteFile(name.to_owned(), Content::new(b"Mine")))).unwrap();
    }

    /// Plays until a condition holds, and returns the captions on the way.
    #[track_caller]
    pub(super) fn wait_until(&mut self, is_done: impl Fn(&Self) -> bool) -> Vec<String> {
        let mut captions = vec![self.caption()];
        for _ in 0..2_000 {
            if is_done(self) {
                captions.dedup();
                return captions;
            }
            self.frame(FRAME_MS);
            captions.push(self.caption());
        }
        panic!("it still says: {} {}", self.caption(), self.advice().text);
    }

    #[track_caller]
    pub(super) fn wait(&mut self) -> Vec<String> {
        self.wait_until(|visitor| !visitor.player.is_moving())
    }

    /// Presses the button beside the advice.
    #[track_caller]
    pub(super) fn press_offer(&mut self, label: &str) {
        let offer = self.advice().offer.clone().unwrap_or_else(|| panic!("no offer: {}", self.advice().text));
        assert_eq!(offer.label, label, "{}", self.advice().text);
        self.try_send(FreePlayMessage::Follow(offer.step)).unwrap();
    }

    #[track_caller]
    pub(super) fn accept(&mut self, label: &str) {
        self.press_offer(label);
        self.wait();
    }
}
