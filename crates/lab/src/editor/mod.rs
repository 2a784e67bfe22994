//! The editor in which teachers turn a run into an exercise, without a compiler.
//!
//! It exposes only its address, the component, the preview of the draft, and the lab's link back to it.
//!
//! It edits a `Manuscript`, the file's fields as a tree, and preserves the fields that it has no control for. To report
//! all errors at once, and to preview an incomplete draft, it puts a placeholder into each field that can't be parsed.

mod allowed;
mod aside;
mod criteria;
mod draft;
mod facts;
mod fields;
mod place;
mod publish;
mod questions;
mod run;
mod texts;
mod tries;
mod work;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use replicarium_course::{Exercise, Field, Kind, Lint, Manuscript};
use replicarium_engine::sim::Content;
use yew::prelude::*;

pub(crate) use self::draft::LabRun;
use self::draft::{Draft, Reading};
use self::fields::Form;
use self::work::{AuditResults, Found, Known, Tried, Work};
use replicarium_player::view::run_store::request_persistence;

use crate::act::Act;
use crate::browser::{dom, files, slice};
use crate::names;
use crate::notice::Notice;

/// The address of the editor.
pub(crate) const ADDRESS: &str = "/editor";
/// The address of the draft's preview.
pub(crate) const PREVIEW: &str = "/editor/preview";

/// How long typing must pause before the draft is parsed again.
const PAUSE_MS: u32 = 350;

/// The draft as a learner would see it, with placeholders for what is missing.
///
/// # Errors
/// If there is no draft, or too much is missing.
pub(crate) fn preview() -> Result<Exercise, String> {
    draft::preview()
}

/// The bar that the lab shows while a teacher sets up a run there.
pub(crate) fn way_back() -> Html {
    html! {
        <div key="to-editor" class="notice-bar">
            <span>{ "Set up the run for your exercise, and then import it." }</span>
            <a class="button" href={format!("#{ADDRESS}")} data-testid="to-editor">{ "Back to the editor" }</a>
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    /// The playground's current run.
    pub(crate) lab_run: LabRun,
    /// The IDs of the exercises that links may refer to.
    pub(crate) known: Vec<String>,
    pub(crate) act: Callback<Act>,
}

/// An edit of the file.
type Change = Box<dyn FnOnce(&mut Manuscript)>;

pub(crate) enum Message {
    Change(Change),
    Name(String),
    Kind(Kind),
    /// Imports the playground's current run.
    Take,
    /// Starts a new draft.
    Fresh,
    Chosen(Vec<web_sys::File>),
    Read(String, Result<Vec<u8>, String>),
    Restore,
    /// Another tab has changed what the browser stores.
    Stored,
    /// Typing has paused.
    Paused,
    Slice,
    Audit,
    /// Searches for wrong attempts near the solution.
    Near,
    AddWrong(usize),
    Check,
    Download,
    DownloadCopy,
    UploadedTo(String),
}

pub(crate) struct Editor {
    draft: Draft,
    /// The previous draft, so that replacing it can be undone.
    before: Option<Draft>,
    /// The imported run, if it is known.
    taken: Option<LabRun>,
    reading: Reading,
    known: Known,
    /// Whether `known` is still that of an earlier run.
    is_known_stale: bool,
    kept: AuditResults,
    near: Vec<Tried>,
    lint: Option<Lint>,
    /// Whether the draft has changed since the last check.
    is_changed: bool,
    is_checked: bool,
    work: Option<Work>,
    status: Option<Notice>,
    /// What became of the last request for the learners' copy.
    copy: Option<Notice>,
    uploaded_to: String,
    pause: Option<Timeout>,
    next: Option<slice::Next>,
    /// What the browser held when this tab last read or wrote the draft.
    stored: Option<Draft>,
    _storage: Option<EventListener>,
}

impl Component for Editor {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let stored = Draft::stored();
        let is_new = stored.is_none();
        let link = ctx.link().clone();
        let listen = |window: web_sys::Window| {
            EventListener::new(&window, "storage", move |_| link.send_message(Message::Stored))
        };
        let mut editor = Self {
            draft: stored.clone().unwrap_or_else(Draft::new),
            stored,
            _storage: dom::window().map(listen),
            before: None,
            taken: None,
            reading: Reading::default(),
            known: Known::default(),
            is_known_stale: false,
            kept: AuditResults::new(),
            near: Vec::new(),
            lint: None,
            is_changed: false,
            is_checked: false,
            work: None,
            status: None,
            copy: None,
            uploaded_to: String::new(),
            pause: None,
            next: None,
        };
        if is_new && !ctx.props().lab_run.commands.is_empty() {
            editor.take(ctx);
        } else if editor.draft.has_taken(&ctx.props().lab_run) {
            editor.taken = Some(ctx.props().lab_run.clone());
        }
        editor.read(ctx);
        editor
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Change(change) => {
                change(&mut self.draft.manuscript);
                self.changed(ctx);
            }
            Message::Name(name) => {
                self.draft.name = name;
                self.changed(ctx);
            }
            Message::Kind(kind) => {
                let before = self.draft.clone();
                self.draft.manuscript.set("kind", Field::text(kind.word()));
                self.draft.prepare();
                if let Some(lab_run) = self.taken.clone() {
                    // The import succeeded before, so it succeeds again.
                    self.draft.take(&lab_run).ok();
                }
                if before.kind().is_of_questions() != kind.is_of_questions() {
                    self.before = Some(before);
                }
                self.changed(ctx);
            }
            Message::Take => self.take(ctx),
            Message::Fresh => self.replace(ctx, Draft::new(), "Started a new exercise.".to_owned()),
            Message::Chosen(list) => self.open(ctx, list),
            Message::Read(file, bytes) => {
                if let Err(error) = bytes.and_then(|bytes| self.load(ctx, &file, &bytes)) {
                    self.status = Some(Notice::error(format!("{error}. Your draft has not changed.")));
                }
            }
            Message::Restore => {
                if let Some(before) = self.before.take() {
                    self.replace(ctx, before, "Restored the previous draft.".to_owned());
                }
            }
            Message::Stored => return self.follow_other_tab(ctx),
            Message::Paused => self.read(ctx),
            Message::Slice => return self.slice(ctx),
            Message::Audit => self.begin(ctx, |exercise, _| Work::audit(&exercise)),
            Message::Near => {
                let lab_run = &ctx.props().lab_run;
                self.begin(ctx, |exercise, _| {
                    let run = lab_run.tried(&exercise);
                    Work::near(exercise, run)
                });
            }
            Message::AddWrong(index) => {
                if index < self.near.len() {
                    let (trial, misses) = self.near.remove(index);
                    self.draft.add_wrong(&trial, &misses);
                    self.changed(ctx);
                }
            }
            Message::Check => {
                self.is_checked = true;
                self.read(ctx);
                self.begin(ctx, |exercise, known| Work::lint(exercise, &|id| known.iter().any(|one| one == id)));
            }
            Message::Download => {
                let file = self.draft.full_file();
                files::download(&file, &Content::new(self.draft.manuscript.text().as_bytes()));
                self.status =
                    Some(Notice::info(format!("Saved {file}. It contains your solutions, so keep it private.")));
            }
            Message::DownloadCopy => self.download_copy(ctx),
            Message::UploadedTo(address) => self.uploaded_to = address,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let form = Form { editor: self, link: ctx.link(), props: ctx.props() };
        let has_actions = !self.draft.kind().is_of_questions();
        names::shown(html! {
            <main class="editor" data-testid="editor" data-working={self.work.is_some().to_string()}>
                <div key="sheets" class="sheets">
                    <header key="head">
                        <h1>{ "Write an exercise" }</h1>
                        <p>{ "Set up a situation in the lab, then turn it into an automatically graded exercise here. The draft stays in this browser until you save it as a file." }</p>
                    </header>
                    { run::draw(&form) }
                    if has_actions {
                        { criteria::draw(&form) }
                        { allowed::draw(&form) }
                    } else {
                        { questions::draw(&form) }
                    }
                    { texts::draw(&form) }
                    if has_actions {
                        { tries::draw(&form) }
                    }
                    { publish::draw(&form) }
                </div>
                { aside::draw(&form) }
            </main>
        })
    }
}

impl Editor {
    fn load(&mut self, ctx: &Context<Self>, file: &str, bytes: &[u8]) -> Result<(), String> {
        let text = replicarium_scenario::decode_text(file, bytes).map_err(|error| error.to_string())?;
        self.replace(ctx, Draft::open(file, &text)?, format!("Opened {file}."));
        Ok(())
    }

    fn download_copy(&mut self, ctx: &Context<Self>) {
        let file = self.draft.copy_file();
        self.copy = Some(if let Some(text) = self.draft.student_copy() {
            files::download(&file, &Content::new(text.as_bytes()));
            Notice::info(format!("Saved {file}. Save and upload it again after each change."))
        } else {
            ctx.link().send_message(Message::Check);
            Notice::error("The exercise isn’t complete yet. The check lists what is missing.".to_owned())
        });
    }

    /// Imports the current run, or reports why it can't.
    fn take(&mut self, ctx: &Context<Self>) {
        let taken = self.draft.take(&ctx.props().lab_run);
        self.status = Some(match taken {
            Ok(()) => {
                self.taken = Some(ctx.props().lab_run.clone());
                Notice::info("Your run was imported into the exercise.".to_owned())
            }
            Err(error) => Notice::error(error),
        });
        self.changed(ctx);
    }

    /// Shows the draft that another tab has stored, which the next key here would otherwise overwrite.
    fn follow_other_tab(&mut self, ctx: &Context<Self>) -> bool {
        let Some(draft) = Draft::stored().filter(|draft| self.stored.as_ref() != Some(draft)) else { return false };
        self.stored = Some(draft.clone());
        let own = core::mem::replace(&mut self.draft, draft);
        self.before.get_or_insert(own);
        self.show_other_draft(ctx, "You changed the draft in another tab, so it has changed here too.".to_owned());
        true
    }

    fn replace(&mut self, ctx: &Context<Self>, draft: Draft, status: String) {
        self.before = Some(core::mem::replace(&mut self.draft, draft));
        self.show_other_draft(ctx, status);
        self.changed(ctx);
    }

    fn show_other_draft(&mut self, ctx: &Context<Self>, status: String) {
        self.taken = None;
        self.kept = AuditResults::new();
        self.near = Vec::new();
        self.lint = None;
        self.is_checked = false;
        self.is_changed = true;
        self.read(ctx);
        self.status = Some(Notice::info(status));
    }

    fn open(&mut self, ctx: &Context<Self>, list: Vec<web_sys::File>) {
        let Some(file) = list.into_iter().next() else { return };
        let name = file.name();
        if let Some(refusal) = files::refusal(&name, file.size()) {
            self.status = Some(Notice::error(refusal));
            return;
        }
        let link = ctx.link().clone();
        wasm_bindgen_futures::spawn_local(async move {
            let bytes = gloo::file::futures::read_as_bytes(&gloo::file::Blob::from(file)).await;
            link.send_message(Message::Read(name, bytes.map_err(|error| error.to_string())));
        });
    }

    /// Stores the draft, and parses it once typing pauses.
    fn changed(&mut self, ctx: &Context<Self>) {
        self.is_changed = true;
        self.copy = None;
        if self.draft.store() {
            self.stored = Draft::stored();
            request_persistence();
        } else {
            self.status =
                Some(Notice::error("This browser can’t store drafts. Save the file before you leave.".to_owned()));
        }
        let link = ctx.link().clone();
        self.pause = Some(Timeout::new(PAUSE_MS, move || link.send_message(Message::Paused)));
    }

    /// Parses the draft, and recomputes the facts if its run has changed.
    fn read(&mut self, ctx: &Context<Self>) {
        let before = core::mem::replace(&mut self.reading, self.draft.read()).exercise;
        let Some(exercise) = &self.reading.exercise else { return };
        if self.draft.has_run() && before.is_none_or(|before| !has_same_run(&before, exercise)) {
            let work = Work::run(exercise.clone());
            self.kept.clear();
            self.is_known_stale = true;
            self.begin(ctx, |_, _| work);
        }
    }

    /// Starts a job on the draft, replacing any job in progress.
    fn begin(&mut self, ctx: &Context<Self>, make: impl FnOnce(Exercise, &[String]) -> Work) {
        if let Some(exercise) = self.reading.exercise.clone() {
            self.work = Some(make(exercise, &ctx.props().known));
            self.later(ctx);
        }
    }

    fn later(&mut self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        self.next = Some(slice::next(move || link.send_message(Message::Slice)));
    }

    fn slice(&mut self, ctx: &Context<Self>) -> bool {
        let Some(work) = &mut self.work else { return false };
        let mut is_time = slice::begin();
        let found = loop {
            match work.step() {
                None if is_time() => {}
                found => break found,
            }
        };
        let Some(found) = found else {
            self.later(ctx);
            return true;
        };
        self.work = None;
        match found {
            Found::Known(known) => {
                self.known = known;
                self.is_known_stale = false;
            }
            Found::AuditResults(kept) => self.kept = kept,
            Found::Near(near) => self.near = near,
            Found::Lint(lint) => {
                self.lint = Some(lint);
                self.is_changed = false;
                dom::focus_later("[data-testid='findings']".to_owned());
            }
        }
        // The finished job may have replaced the one that finds the facts.
        if self.is_known_stale && self.draft.has_run() {
            self.begin(ctx, |exercise, _| Work::run(exercise));
        }
        true
    }
}

/// Whether the results of one exercise's run also hold for the other's.
fn has_same_run(one: &Exercise, other: &Exercise) -> bool {
    let commands = |exercise: &Exercise| exercise.criteria.first().map(|criterion| criterion.commands.clone());
    let tried =
        |exercise: &Exercise| exercise.solutions.first().map(|trial| (trial.overrides.clone(), trial.commands.clone()));
    let conditions = |exercise: &Exercise| {
        let questions = exercise.predict.iter().chain(exercise.asked());
        let of = |question: &replicarium_course::Question| {
            let judged = question.answers.iter().map(|answer| (answer.id.clone(), answer.expectations.clone()));
            (question.id.clone(), judged.collect::<Vec<_>>())
        };
        questions.map(of).collect::<Vec<_>>()
    };
    (one.seed, &one.scenario) == (other.seed, &other.scenario)
        && commands(one) == commands(other)
        && tried(one) == tried(other)
        && conditions(one) == conditions(other)
}
