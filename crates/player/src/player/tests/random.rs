//! A visitor who presses any control on the screen, at any frame, and who double-clicks, reloads, and closes the tab.
//!
//! Every picture is judged. After each action, a copy of the tab follows the page's advice to the end of the guide, and
//! then writes every file. Some visitors begin after the end of a guide, and some of their files are large.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;

use rand_core::{Rng as _, SeedableRng as _};
use rand_pcg::Pcg64;
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{Command, OutcomeView, Placement};
use replicarium_session::command_label;
use replicarium_stage::geometry::Point;
use replicarium_table::claim::{AttackFact, TableClaim};
use replicarium_table::grid::column::ServerState;
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::origin::given;

use super::controls::{Entry, on_screen};
use super::judge::check_page;
use super::judge_services::check_marks;
use super::own_files::{MARK, OwnFiles};
use super::visitor::{FRAME_MS, LOADED, Visitor};
use crate::action::Action;
use crate::free_play::guide::Topic;
use crate::free_play::step::Step;
use crate::parallel;
use crate::player::Environment;
use crate::player::clicks::{Click, ClickGuard};
use crate::player::dialog::Dialog;
use crate::player::free_play::attack_controls;
use crate::player::message::{Control, FreePlayMessage, Message, RunMessage, SearchMessage};

const ACTIONS: usize = 24;
/// These seeds meet a jump that ends in a hand-over, a surplus copy, and an outage that a large write ends.
const REGRESSIONS: [usize; 3] = [64, 120, 159];
const PROMPTS_LIMIT: usize = 60;
/// The visitor also writes to the guide's own files.
const NAMES: [&str; 6] =
    ["notes.txt", "draft.txt", "sample.txt", "mine.txt", "photo.png", "Minutes of the meeting on 1. March.txt"];

/// How many bytes are added to a text. Saving a large file is slow, so only a cluster with a service gets one.
const PADDINGS: [usize; 4] = [0, 0, 100, 5_000];
/// With many visitors, the answers with a file of this size overfill the link of a lone instance.
const LARGE_PADDING: usize = 1_300_000;

fn is_own(command: &Command) -> bool {
    matches!(command, Command::Write { content, .. } if content.bytes().starts_with(MARK.as_bytes()))
}

/// A tab, and what its visitor has agreed to.
struct Checked {
    visitor: Visitor,
    own_files: OwnFiles,
}

impl Checked {
    fn fork(&self) -> Self {
        Self { visitor: self.visitor.fork(), own_files: self.own_files.clone() }
    }

    /// Adds the run's commands and the page's words to an error.
    fn explain(&self, error: &str) -> String {
        let visitor = &self.visitor;
        let Some(free_play) = visitor.player.mode().free_play() else { return error.to_owned() };
        let session = free_play.session();
        let commands = session.commands_since_entry().into_iter().skip(1);
        let labels: Vec<String> = commands
            .map(|timed| format!("{} {}", timed.at.as_micros() / 1_000, command_label(&timed.command)))
            .collect();
        format!(
            "{error}\n    {:?}: {} | {}\n    after {}",
            visitor.topic(),
            visitor.caption(),
            visitor.advice().text,
            labels.join(", ")
        )
    }

    fn check(&self) -> Result<(), String> {
        check_page(&self.visitor).map_err(|error| self.explain(&error))?;
        let Some(free_play) = self.visitor.player.mode().free_play() else { return Ok(()) };
        self.own_files.check(free_play.session()).map_err(|error| self.explain(&error))
    }

    /// The input of the run, while the table shows an attack on it.
    fn attacked(&self) -> Option<replicarium_session::RunInput> {
        let free_play = self.visitor.player.mode().free_play()?;
        free_play.shows_attack().then(|| free_play.session().input())
    }

    fn press(&mut self, message: Message) -> Result<(), String> {
        self.own_files.before(&self.visitor, &message);
        let is_form = matches!(self.visitor.player.dialog(), Some(Dialog::NewFile | Dialog::Copy(..)));
        let attacked = self.attacked();
        self.visitor.send(message);
        if attacked.zip(self.attacked()).is_some_and(|(before, after)| before != after) {
            return Err(self.explain("an attack has outlived the cluster that it was about"));
        }
        if is_form {
            self.visitor.send(Message::Close);
        }
        self.check()
    }

    /// Presses a control that has to work.
    fn obey(&mut self, message: Message) -> Result<(), String> {
        self.visitor.send(Message::NoticeRead);
        self.press(message)?;
        self.visitor
            .player
            .notice()
            .map_or(Ok(()), |notice| Err(self.explain(&format!("the advice is refused: {notice}"))))
    }

    /// Lets frames pass. An offer that has vanished must not come back meanwhile.
    fn watch(&mut self, frames: usize, frame_ms: f64) -> Result<(), String> {
        let offer = |visitor: &Visitor| {
            visitor.player.mode().free_play().map(|_| (visitor.topic(), visitor.advice().offer.clone()))
        };
        let mut seen = vec![offer(&self.visitor)];
        for _ in 0..frames {
            if self.visitor.frame(frame_ms) {
                self.check()?;
                let now = offer(&self.visitor);
                if matches!(now, Some((_, Some(_)))) && seen.last() != Some(&now) && seen.contains(&now) {
                    seen.dedup();
                    return Err(self.explain(&format!("the offer comes and goes: {seen:?}")));
                }
                seen.push(now);
            }
        }
        Ok(())
    }

    /// Drags the timeline to its end, which is quicker than watching.
    fn skip_to_end(&mut self) -> Result<(), String> {
        self.press(Message::Run(RunMessage::Seek(1.0)))?;
        if self.visitor.free_play().is_over() { Ok(()) } else { Err(self.explain("the run never comes to rest")) }
    }

    /// Does what the page says, until the guide has reached a step and nothing is broken.
    fn follow_advice(&mut self, goal: Topic) -> Result<(), String> {
        for _ in 0..PROMPTS_LIMIT {
            self.skip_to_end()?;
            let table = &self.visitor.free_play().picture().table;
            check_marks(self.visitor.session(), table).map_err(|error| self.explain(&error))?;
            let advice = self.visitor.advice().clone();
            let has_arrived =
                self.visitor.topic().number().is_none_or(|step| goal.number().is_some_and(|goal| step >= goal));
            if has_arrived && !advice.is_remedy {
                return Ok(());
            }
            let is_puzzle = advice.offer.as_ref().is_some_and(|offer| offer.step == Step::KillEach);
            if is_puzzle && self.follow_hint()? {
                continue;
            }
            let message = match (advice.offer, advice.meant) {
                (Some(offer), _) => Message::FreePlay(FreePlayMessage::Follow(offer.step)),
                (None, Some(command)) => Message::Run(RunMessage::Act(Action::Give(command))),
                (None, None) => return Err(self.explain("there is nothing to do")),
            };
            let is_to_be_watched = matches!(message, Message::FreePlay(FreePlayMessage::Follow(Step::WriteTwice(_))));
            let is_trial = matches!(message, Message::FreePlay(FreePlayMessage::Follow(Step::TryPairs)));
            self.obey(message)?;
            if is_trial {
                self.skip_to_end()?;
                if self.visitor.topic() == Topic::Challenge {
                    self.add_redundancy()?;
                }
            }
            if is_to_be_watched {
                self.watch(40, 40.0 * FRAME_MS)?;
            }
            if self.visitor.sheet().is_some() {
                self.obey(Message::Confirm)?;
            }
        }
        Err(self.explain("the advice never ends"))
    }

    /// Makes the move that the second hint on the website's puzzle points at. Returns whether there is one.
    fn follow_hint(&mut self) -> Result<bool, String> {
        for _ in 0..2 {
            self.obey(FreePlayMessage::Hint.into())?;
        }
        let table = &self.visitor.free_play().picture().table;
        check_marks(self.visitor.session(), table).map_err(|error| self.explain(&error))?;
        let Some(command) = table.advice.meant.clone() else { return Ok(false) };
        self.obey(Message::Run(RunMessage::Act(Action::Give(command)))).map(|()| true)
    }

    /// Each fix that the page offers makes its attack harmless.
    fn follow_attack(&mut self) -> Result<(), String> {
        self.visitor.send(SearchMessage::Begin);
        self.watch(20, 30.0 * FRAME_MS)?;
        self.skip_to_end()?;
        if self.visitor.advice().offer.as_ref().is_none_or(|offer| offer.step != Step::Fix) {
            return Ok(());
        }
        self.obey(Message::FreePlay(FreePlayMessage::Follow(Step::Fix)))?;
        self.press(Message::Run(RunMessage::Seek(1.0)))?;
        self.skip_to_end()?;
        let has_survived = matches!(
            self.visitor.free_play().picture().claims[..],
            [TableClaim::Attack(AttackFact::Survived { .. } | AttackFact::StaysUp { .. }), ..]
        );
        if has_survived { Ok(()) } else { Err(self.explain("the fix doesn't work")) }
    }

    /// Opens the recap, and attacks from there, and again after the fix.
    fn attack_after_guide(&mut self) -> Result<(), String> {
        self.obey(FreePlayMessage::Follow(Step::Recap).into())?;
        self.follow_attack()?;
        self.follow_attack()
    }

    /// The last step's task: three running servers, and three copies of each file.
    fn add_redundancy(&mut self) -> Result<(), String> {
        let grid = self.visitor.grid().clone();
        let staying = grid.columns.iter().filter(|column| !column.is_leaving);
        let commands = match grid.columns.iter().find(|column| !column.is_running()) {
            Some(away) if away.state == ServerState::CutOff => vec![Command::HealAll],
            Some(away) => vec![away.main_button().command],
            None if staying.count() < 3 => vec![ADD_SERVER],
            None => grid.files().filter(|row| row.holders.len() < 3).filter_map(|row| row.more().ok()).collect(),
        };
        commands.into_iter().try_for_each(|command| self.obey(Message::Run(RunMessage::Act(Action::Give(command)))))
    }

    fn write_every_file(&self) -> Result<(), String> {
        let mut session = self.visitor.session().clone();
        let mut writes = Vec::new();
        for row in self.visitor.grid().files().filter(|row| row.exists()) {
            let write = Command::Write {
                file: row.name.clone(),
                content: Content::new(b"probe"),
                placement: Placement::EveryServer,
            };
            writes.extend(session.apply(write).unwrap());
        }
        session.advance(session.now() + Span::from_millis(500));
        let operations = session.view().operations;
        let failed =
            operations.iter().find(|one| writes.contains(&one.id) && !matches!(one.outcome, OutcomeView::Ok { .. }));
        failed.map_or(Ok(()), |one| Err(self.explain(&format!("a write of {} gets {:?}", one.name, one.outcome))))
    }

    /// The offer of this very frame works. If the world has overtaken the picture, a sentence may answer it instead.
    fn try_offer(&self) -> Result<(), String> {
        let Some(offer) = self.visitor.advice().offer.clone() else { return Ok(()) };
        let message = Message::FreePlay(FreePlayMessage::Follow(offer.step));
        if self.visitor.free_play().is_picture_behind() {
            self.fork().press(message)
        } else {
            self.fork().obey(message)
        }
    }

    /// A reload keeps the commands, the guide's step, and what each undo or redo leads to.
    fn reload(&mut self, environment: Environment) -> Result<(), String> {
        if self.visitor.player.mode().free_play().is_some() {
            let mut before = self.visitor.fork();
            let mut after = self.visitor.reloaded();
            let state = |visitor: &Visitor| {
                let session = visitor.session();
                (
                    session.commands().to_vec(),
                    session.scenario().overrides.clone(),
                    visitor.topic(),
                    visitor.free_play().can_undo(),
                    visitor.free_play().can_redo(),
                )
            };
            for step in [RunMessage::Redo, RunMessage::Undo, RunMessage::Undo, RunMessage::Undo] {
                if state(&before) != state(&after) {
                    return Err(self.explain(&format!("a reload differs before {step:?}: {:?}", state(&after))));
                }
                for message in [Message::Run(RunMessage::Seek(1.0)), Message::Run(step.clone()), Message::Confirm] {
                    before.send(message.clone());
                    after.send(message);
                }
            }
        }
        self.visitor = Visitor::open_with(self.visitor.tab.clone(), Rc::clone(&self.visitor.disk), environment);
        self.check()
    }
}

struct RandomVisitor {
    tab: Checked,
    random: Pcg64,
    guard: ClickGuard,
    /// The IDs of the controls that it has pressed.
    pressed: BTreeSet<&'static str>,
}

/// How often a kind of control is chosen. Those that end the guide or its run are rare.
fn weight(id: &str) -> usize {
    match id {
        "guide-skip" | "replay" | "caption" | "close" => 1,
        "play" | "timeline" | "guide-step" | "compare-acks" => 2,
        "offer" | "menu" | "redo" => 16,
        _ => 6,
    }
}

impl RandomVisitor {
    fn below(&mut self, count: usize) -> usize {
        self.random.next_u32() as usize % count
    }

    fn controls(&mut self) -> Vec<Control> {
        let mut bytes = format!("{MARK}{}", self.random.next_u32()).into_bytes();
        let has_service = self.tab.visitor.player.mode().table().is_some_and(|table| !table.grid.services.is_empty());
        let is_large = has_service && self.below(4) == 0;
        let padding = if is_large { LARGE_PADDING } else { PADDINGS[self.below(PADDINGS.len())] };
        bytes.resize(bytes.len() + padding, b' ');
        let entry = Entry {
            name: NAMES[self.below(NAMES.len())].to_owned(),
            content: Content::new(&bytes),
            share: [0.0, 0.3, 0.7, 0.95, 1.0][self.below(5)],
        };
        on_screen(&self.tab.visitor, &entry)
    }

    fn choose(&mut self) -> Control {
        let mut controls = self.controls();
        let ids: BTreeSet<&str> = controls.iter().map(|control| control.id).collect();
        let lots: Vec<&str> = ids.into_iter().flat_map(|id| std::iter::repeat_n(id, weight(id))).collect();
        let id = lots[self.below(lots.len())];
        controls.retain(|control| control.id == id);
        controls.swap_remove(self.below(controls.len()))
    }

    fn click(&mut self, Control { id, label, message }: Control, count: i32) -> Result<(), String> {
        let click = Click {
            control: format!("{id} {label}"),
            count,
            is_tap: false,
            at_ms: 0.0,
            point: Point { x: 0.0, y: 0.0 },
        };
        if !self.guard.admits(click) {
            return Ok(());
        }
        self.pressed.insert(id);
        self.tab.press(message)
    }

    /// Closes a tab that has the visitor's files, and opens, discards or ignores what the next visit offers.
    fn revisit(&mut self) -> Result<(), String> {
        let Some(free_play) = self.tab.visitor.player.mode().free_play() else { return Ok(()) };
        let commands = free_play.session().commands().to_vec();
        if !commands.iter().any(|timed| is_own(&timed.command)) {
            return Ok(());
        }
        let mut next = self.tab.visitor.new_tab();
        if !next.session().commands().is_empty() || next.offered().len() != self.tab.visitor.offered().len() + 1 {
            return Err(self.tab.explain("the next visit doesn't begin with a new cluster and an offer"));
        }
        match self.below(4) {
            0 => {}
            1 => {
                self.pressed.insert("saved-discard");
                next.discard_offered(0);
            }
            _ => {
                self.pressed.insert("saved-open");
                let builds = self.below(2) == 0;
                if builds {
                    next.give(Command::AddServer { zone: None });
                }
                let built = next.session().commands().to_vec();
                next.open_offered(0)?;
                if next.session().commands() != commands {
                    return Err(self.tab.explain("the offered cluster is another"));
                }
                let mut back = next.fork();
                if builds && (back.open_offered(0).is_err() || back.session().commands() != built) {
                    return Err(self.tab.explain("what the visitor had built can't be reached"));
                }
            }
        }
        self.tab.visitor = next;
        self.tab.check()
    }

    fn act(&mut self) -> Result<(), String> {
        if self.below(20) == 0 {
            self.pressed.insert("reload");
            // The parts arrive after the next action.
            self.tab.reload(Environment {
                later_steps: None,
                decide: None,
                begin_attack: None,
                narration: None,
                ..LOADED
            })?;
        } else if self.below(12) == 0 {
            self.revisit()?;
        }
        loop {
            let control = self.choose();
            self.click(control.clone(), 1)?;
            if self.below(5) == 0 {
                self.tab.watch(3, FRAME_MS)?;
                let in_place = self
                    .controls()
                    .into_iter()
                    .filter(|other| other.id == control.id)
                    .min_by_key(|other| other.label != control.label);
                let second = in_place.unwrap_or_else(|| self.choose());
                self.click(second, 2)?;
            }
            self.tab.visitor.player.set_environment(LOADED);
            self.tab.visitor.send(Message::Refresh);
            if self.tab.visitor.player.dialog().is_none() {
                return Ok(());
            }
        }
    }

    fn visit(&mut self, first: Topic) -> Result<(), String> {
        if first.number() != Some(1) {
            self.tab.follow_advice(first)?;
        }
        if first.number().is_none() {
            self.tab.attack_after_guide()?;
        }
        let mut finished_from = Vec::new();
        for _ in 0..ACTIONS {
            self.act()?;
            let frames = [0, 5, 15, 40, 200][self.below(5)];
            self.tab.watch(frames, 2.0 * FRAME_MS)?;
            let Some(free_play) = self.tab.visitor.player.mode().free_play() else { continue };
            self.tab.try_offer()?;
            if free_play.shows_attack() {
                self.tab.fork().follow_attack()?;
                // Few actions meet an attack, so a copy of the tab presses each of its controls.
                for Control { id, message, .. } in attack_controls(free_play) {
                    self.pressed.insert(id);
                    self.tab.fork().press(message)?;
                }
            }
            let commands: Vec<Command> = given(free_play.session()).cloned().collect();
            if std::mem::replace(&mut finished_from, commands) != finished_from {
                let mut fork = self.tab.fork();
                fork.visitor.send(FreePlayMessage::EndAttack);
                fork.follow_advice(Topic::Finished)?;
                fork.write_every_file()?;
            }
        }
        Ok(())
    }
}

/// The seed also says on which page and at which step the visitor begins to stray.
fn visit(seed: usize) -> Result<BTreeSet<&'static str>, String> {
    // A visit with traffic takes many times as long as one without.
    let page = match seed % 28 {
        3 | 11 | 15 => Visitor::at_website(),
        2 => Visitor::at_data_centre(),
        _ => Visitor::guided(),
    };
    let steps = page.topic().steps();
    let mut visitor = RandomVisitor {
        tab: Checked { visitor: page, own_files: OwnFiles::default() },
        random: Pcg64::seed_from_u64(seed as u64),
        guard: ClickGuard::default(),
        pressed: BTreeSet::new(),
    };
    let first = steps.get(seed % 7).copied().unwrap_or(Topic::Finished);
    let result =
        catch_unwind(AssertUnwindSafe(|| visitor.visit(first))).unwrap_or_else(|_| Err("the page panics".to_owned()));
    result.map(|()| visitor.pressed).map_err(|error| format!("seed {seed}: {error}"))
}

#[test]
#[ignore = "slow"]
fn whatever_the_visitor_presses_the_page_is_true_keeps_their_files_and_leads_to_the_end() {
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<usize>().unwrap());
    if let Some(seed) = number("REPLICARIUM_SEED") {
        return visit(seed).map_or_else(|error| panic!("{error}"), drop);
    }
    let usual = if std::env::var_os("REPLICARIUM_DEEP").is_some() { 400 } else { 28 };
    let results = parallel::map((0..number("REPLICARIUM_SEEDS").unwrap_or(usual)).chain(REGRESSIONS), visit);
    let failures: Vec<String> = results.iter().filter_map(|result| result.clone().err()).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    let pressed: BTreeSet<&str> = results.into_iter().flatten().flatten().collect();
    let main = "offer server add copies service rule Crash Promote Remove file-write file-delete picture search attack-end back-up restore-confirm undo redo timeline reload saved-open saved-discard";
    assert!(main.split(' ').all(|id| pressed.contains(id)), "{pressed:?}");
}
