//! Adds, edits and removes the steps of a demo. Each change is stored at once.

use std::cell::Cell;

use gloo::events::EventListener;
use replicarium_engine::notation::shown;
use replicarium_engine::sim::Span;
use replicarium_scenario::{STEPS_LIMIT, TITLE_LIMIT_CHARACTERS};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::others;
use super::props::{Page, Props};
use super::storage::{self, Loaded};
use crate::demo::draft::{Draft, DraftStep, StepProblem, escaped};
use crate::demo::fingerprint::Fingerprints;
use crate::demo::library::{Others, Stored};

thread_local! {
    /// A caption that was typed, but not added before its dialog closed.
    static UNFINISHED: Cell<Option<String>> = const { Cell::new(None) };
}

pub(super) enum Message {
    Type(String),
    Add,
    Open(Page),
    Title(String),
    Edit(usize, String),
    Confirm(usize),
    MoveToNow(usize),
    Remove(usize),
    Reset,
    /// Edits the demo with this index among those of other runs.
    Switch(usize),
    Undo,
    /// Another tab has changed the steps of a demo.
    Stored,
}

pub(super) struct Editor {
    own: Stored,
    others: Others,
    warning: Option<&'static str>,
    run: Fingerprints,
    /// The caption of the new step, until it is added.
    new_text: Option<String>,
    status: String,
    /// The draft before the last change, if that removed something.
    before_removal: Option<Draft>,
    /// The new caption's field, or else the button that closes the dialog.
    main_control: NodeRef,
    /// Whether the focused control has disappeared.
    needs_focus: bool,
    _storage: Option<EventListener>,
}

impl Component for Editor {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Props { page, run, .. } = ctx.props();
        let Loaded { own, others, warning } = storage::load(&run.session);
        Self {
            own,
            others,
            warning,
            run: Fingerprints::from_session(&run.session),
            new_text: (*page == Page::Caption).then(|| UNFINISHED.take().unwrap_or_else(|| escaped(&run.narration))),
            status: String::new(),
            before_removal: None,
            main_control: NodeRef::default(),
            needs_focus: true,
            _storage: storage::listen(ctx.link().callback(|()| Message::Stored)),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let session = &ctx.props().run.session;
        let before_removal = self.before_removal.take();
        self.needs_focus =
            !matches!(message, Message::Type(_) | Message::Title(_) | Message::Edit(..) | Message::Stored);
        self.status.clear();
        match message {
            Message::Type(text) => {
                self.new_text = Some(text);
                return true;
            }
            // The next change here would otherwise begin a second version of the demo.
            Message::Stored => {
                let Loaded { own, others, warning } = storage::load(session);
                self.own = own;
                self.others = others;
                self.warning = warning;
                return true;
            }
            Message::Open(page) => {
                // A caption that was typed, but not added yet, must not get lost.
                if self.has_typed_text(ctx.props()) {
                    Component::update(self, ctx, Message::Add);
                }
                if !self.has_typed_text(ctx.props()) {
                    ctx.props().open.emit(page);
                }
                return true;
            }
            Message::Add if self.obstacle().is_some() => return true,
            Message::Add => {
                let Some(text) = self.new_text.take() else { return true };
                let number = self.add(ctx.props(), &text);
                self.status = format!("Added step {number}.");
            }
            Message::Edit(index, _) | Message::Confirm(index) | Message::MoveToNow(index) | Message::Remove(index)
                if index >= self.own.draft.steps.len() => {}
            Message::Title(title) => self.own.draft.title = title,
            Message::Edit(index, text) => self.own.draft.steps[index].text = text,
            Message::Confirm(index) => self.own.draft.steps[index].confirm(&self.run),
            Message::Remove(index) => {
                self.before_removal = Some(self.own.draft.clone());
                self.own.draft.steps.remove(index);
                self.status = format!("Removed step {}.", index + 1);
            }
            Message::MoveToNow(index) => {
                self.before_removal = Some(self.own.draft.clone());
                let step = self.own.draft.steps.remove(index);
                let number = self.add(ctx.props(), &step.text);
                self.status = format!("Moved the caption to this moment, as step {number}.");
            }
            Message::Reset => {
                self.before_removal =
                    Some(std::mem::replace(&mut self.own.draft, Draft::from_scenario(session.scenario())));
                self.status.push_str("Discarded your captions.");
            }
            Message::Switch(index) => {
                let Some(other) = self.others.runs.get_mut(index) else { return true };
                std::mem::swap(&mut self.own, other);
                self.others.runs.retain(|other| !other.draft.steps.is_empty());
            }
            Message::Undo => {
                let Some(draft) = before_removal else { return true };
                self.own.draft = draft;
            }
        }
        self.warning = storage::save(session.scenario(), &mut self.own);
        true
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        if self.has_typed_text(ctx.props()) {
            UNFINISHED.set(self.new_text.take());
        }
    }

    fn rendered(&mut self, _: &Context<Self>, first_render: bool) {
        if !std::mem::take(&mut self.needs_focus) {
            return;
        }
        let control = self.main_control.clone();
        let selects_draft = first_render && self.new_text.is_some();
        // The dialog opens after its content has been rendered, and moves the focus itself.
        wasm_bindgen_futures::spawn_local(async move {
            control.cast::<HtmlElement>().and_then(|control| control.focus().ok());
            // By now, the main control may be a button.
            if selects_draft && let Some(Ok(field)) = control.get().map(JsCast::dyn_into::<HtmlTextAreaElement>) {
                field.select();
            }
        });
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let open = ctx.link().callback(Message::Open);
        let is_new_step = self.new_text.is_some();
        html! {
            <>
                if let Some(text) = &self.new_text { { self.form(ctx, text) } }
                if let Some(warning) = self.warning { <p class="share-warning" role="alert">{ warning }</p> }
                if !self.own.draft.steps.is_empty() { { self.list(ctx) } }
                { others::draw(&self.others, props.host, &ctx.link().callback(Message::Switch)) }
                <div class="share-row demo-footer">
                    <p role="status" data-testid="demo-status">{ self.status.clone() }</p>
                    if self.before_removal.is_some() {
                        <button type="button" data-testid="demo-undo" onclick={ctx.link().callback(|_| Message::Undo)}>{ "Undo" }</button>
                    }
                    if !self.own.draft.steps.is_empty() { { Page::Preview.button(&open) }{ Page::Share.button(&open) } }
                    if !is_new_step {
                        <button type="button" class="next" data-testid="demo-continue" ref={self.main_control.clone()}
                            onclick={props.close.reform(drop)}>{ "Back to the run" }</button>
                    }
                </div>
            </>
        }
    }
}

fn typed(event: &InputEvent) -> String {
    event.target_unchecked_into::<HtmlTextAreaElement>().value()
}

fn rounded(at: Span) -> String {
    shown(Span::from_millis(at.as_micros() / 1_000))
}

impl Editor {
    /// Adds a step at the present moment, and returns its number.
    fn add(&mut self, props: &Props, text: &str) -> usize {
        // A step shows everything that happens at its time, so the next action must come later.
        props.advance.emit(props.run.session.now() + Span::from_micros(1));
        self.own.draft.add(&props.run.session, text) + 1
    }

    fn has_typed_text(&self, props: &Props) -> bool {
        self.new_text.as_ref().is_some_and(|text| !text.trim().is_empty() && *text != escaped(&props.run.narration))
    }

    /// Why the new step can't be added.
    fn obstacle(&self) -> Option<String> {
        if self.own.draft.steps.len() >= STEPS_LIMIT {
            return Some(format!("A demo has at most {STEPS_LIMIT} steps. Remove one first."));
        }
        StepProblem::from_text(self.new_text.as_ref()?).map(|problem| problem.to_string())
    }

    fn form(&self, ctx: &Context<Self>, text: &str) -> Html {
        let session = &ctx.props().run.session;
        let onkeydown = ctx.link().batch_callback(|event: KeyboardEvent| {
            let submits = event.key() == "Enter" && !event.is_composing();
            if submits {
                event.prevent_default();
            }
            submits.then_some(Message::Add)
        });
        let obstacle = self.obstacle();
        let class = if obstacle.is_some() { "share-warning" } else { "share-note" };
        let hint = "Each caption is a step of a demo that you can share. Write **two stars** for bold.";
        html! {
            <div class="demo-step">
                <label for="caption-text">{ format!("What should the reader notice at {}?", rounded(session.now().since(session.start()))) }</label>
                <textarea id="caption-text" rows="3" dir="auto" autofocus=true data-testid="caption-text" aria-describedby="caption-hint" value={text.to_owned()}
                    ref={self.main_control.clone()} oninput={ctx.link().callback(|event| Message::Type(typed(&event)))} {onkeydown} />
                <div class="share-row">
                    <p id="caption-hint" {class} role="status" data-testid="caption-hint">{ obstacle.unwrap_or_else(|| hint.to_owned()) }</p>
                    <button type="button" class="next" data-testid="caption-add" onclick={ctx.link().callback(|_| Message::Add)}>{ "Add the step" }</button>
                </div>
            </div>
        }
    }

    fn list(&self, ctx: &Context<Self>) -> Html {
        let oninput = ctx
            .link()
            .callback(|event: InputEvent| Message::Title(event.target_unchecked_into::<HtmlInputElement>().value()));
        html! {
            <>
                <div class="share-row demo-title">
                    <label for="demo-title">{ "Title" }</label>
                    <input id="demo-title" type="text" dir="auto" maxlength={TITLE_LIMIT_CHARACTERS.to_string()} data-testid="demo-title"
                        value={self.own.draft.title.clone()} {oninput} />
                    <button type="button" class="is-quiet demo-action" data-testid="demo-reset" onclick={ctx.link().callback(|_| Message::Reset)}>{ "Discard my captions" }</button>
                </div>
                { self.earlier_run(ctx.props()) }
                <ol class="demo-steps">{ for self.own.draft.steps.iter().enumerate().map(|(index, step)| self.step(ctx, index, step)) }</ol>
            </>
        }
    }

    /// Offers to return to the captioned run, if this one differs from it.
    fn earlier_run(&self, props: &Props) -> Option<Html> {
        let link = self.own.draft.link.as_ref()?;
        let has_changed =
            self.own.draft.steps.iter().any(|step| step.problem(&self.run) == Some(StepProblem::RunChanged));
        let href = props.host.address(link);
        has_changed.then(|| html! {
            <p class="share-note"><a {href} target="_blank" data-testid="demo-earlier-run">{ "Open the run that you captioned last, in a new tab" }</a></p>
        })
    }

    fn step(&self, ctx: &Context<Self>, index: usize, step: &DraftStep) -> Html {
        let number = index + 1;
        let id = format!("demo-step-{number}");
        let problem = step.problem(&self.run);
        let undone = if step.undone_run(&self.run).is_some() { ", before an undo" } else { "" };
        html! {
            <li class="demo-step">
                <div class="share-row">
                    <label for={id.clone()}>{ format!("Step {number}, at {}{undone}", rounded(step.at)) }</label>
                    if problem == Some(StepProblem::RunChanged) {
                        <button type="button" class="is-quiet demo-action" data-testid={format!("demo-confirm-{number}")}
                            onclick={ctx.link().callback(move |_| Message::Confirm(index))}>{ "Use it in this run" }</button>
                    }
                    if ctx.props().page == Page::Caption {
                        <button type="button" class="is-quiet demo-action" data-testid={format!("demo-move-{number}")}
                            onclick={ctx.link().callback(move |_| Message::MoveToNow(index))}>{ "Move to now" }</button>
                    }
                    <button type="button" class="is-quiet demo-action" aria-label={format!("Remove step {number}")} data-testid={format!("demo-remove-{number}")}
                        onclick={ctx.link().callback(move |_| Message::Remove(index))}>{ "Remove" }</button>
                </div>
                <div class="growing-field" data-text={step.text.clone()}>
                    <textarea id={id.clone()} rows="1" dir="auto" data-testid={id} value={step.text.clone()}
                        oninput={ctx.link().callback(move |event| Message::Edit(index, typed(&event)))} />
                </div>
                if let Some(problem) = problem {
                    <p class="share-warning" data-testid={format!("demo-problem-{number}")}>{ format!("This step is left out. {problem}") }</p>
                }
            </li>
        }
    }
}
