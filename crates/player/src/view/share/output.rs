//! Exports the run in slices, and offers the result as a preview, a link, HTML and a file.

use gloo::file::Blob;
use replicarium_engine::text::counted;
use replicarium_stage::export::download;
use yew::prelude::*;

use super::links;
use super::props::{Host, Page, Props};
use super::storage::{self, Loaded};
use crate::demo::draft::Draft;
use crate::demo::export::{Export, ExportError, Exporter};
use crate::demo::fingerprint::Fingerprints;
use crate::demo::library::Stored;
use crate::demo::omission::Omission;
use crate::privacy::{PrivateFile, Redaction, private_files};
use crate::view::time_slice::{NextSlice, time_slice};

pub(super) enum Message {
    Slice,
    ToggleSteps,
    ToggleTable,
    Include(Vec<PrivateFile>),
    Save,
}

pub(super) struct Output {
    exporter: Exporter,
    next: Option<NextSlice>,
    result: Option<Result<Export, ExportError>>,
    warning: Option<&'static str>,
    /// The number of steps in the draft.
    steps: usize,
    /// How many of them have a problem.
    left_out: usize,
    /// Whether the link and the HTML tell the story, if there is one.
    wants_steps: bool,
    /// Whether readers see the table; none if it can't show this run.
    is_table: Option<bool>,
    /// The private files that the user has ticked.
    included: Vec<PrivateFile>,
    status: String,
}

fn next_slice(ctx: &Context<Output>) -> NextSlice {
    let link = ctx.link().clone();
    NextSlice::new(move || link.send_message(Message::Slice))
}

fn exporter(props: &Props, draft: &Draft, is_table: Option<bool>) -> Exporter {
    let exporter = Exporter::new(&props.run.session, draft).with_default_view(is_table == Some(true));
    if props.host == Host::Lab { exporter.with_parts_of_lab() } else { exporter }
}

/// The one omission that a reader of the demo would notice.
fn replaced_contents(story: &Export) -> Html {
    let replaced = story.omissions.iter().filter(|omission| matches!(omission, Omission::Contents(_)));
    replaced
        .map(|omission| html! { <p class="share-warning" data-testid="share-replaced">{ omission.to_string() }</p> })
        .collect()
}

impl Component for Output {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let session = &ctx.props().run.session;
        let Loaded { own: Stored { draft, .. }, warning, .. } = storage::load(session);
        let run = Fingerprints::from_session(session);
        let has_room = replicarium_table::has_room(&session.view());
        let is_table = has_room.then_some(draft.is_table.unwrap_or(ctx.props().run.is_table));
        Self {
            exporter: exporter(ctx.props(), &draft, is_table),
            next: Some(next_slice(ctx)),
            result: None,
            warning,
            steps: draft.steps.len(),
            left_out: draft.steps.iter().filter(|step| step.problem(&run).is_some()).count(),
            wants_steps: true,
            is_table,
            included: Vec::new(),
            status: String::new(),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Slice => {
                self.result = self.exporter.step(time_slice()).transpose();
                self.next = self.result.is_none().then(|| next_slice(ctx));
                return self.next.is_none();
            }
            Message::ToggleSteps => self.wants_steps = !self.wants_steps,
            Message::ToggleTable => {
                self.is_table = self.is_table.map(|is_table| !is_table);
                let scenario = ctx.props().run.session.scenario();
                let mut own = storage::load(&ctx.props().run.session).own;
                own.draft.is_table = self.is_table;
                self.warning = storage::save(scenario, &mut own);
                // The view is part of the scenario.
                self.exporter = exporter(ctx.props(), &own.draft, self.is_table);
                self.result = None;
                self.next = Some(next_slice(ctx));
            }
            Message::Include(files) => self.included = files,
            Message::Save => {
                let Some(Ok(export)) = &self.result else { return false };
                let scenario = export.session.scenario();
                let name = scenario.file_name();
                let text = Redaction::new(&self.withheld(export)).source(&export.session.scenario_toml());
                self.status = match download(&name, Blob::new_with_options(text.as_str(), Some("application/toml"))) {
                    Some(()) => format!("Saved {name}."),
                    None => format!("The browser can't save {name}."),
                };
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        match props.page {
            Page::Handout => html! {
                <>
                    { self.export().map(replaced_contents) }
                    { self.export().map(|export| links::handout(&export.session, self.is_table == Some(true))) }
                    { self.step_warnings() }
                    { self.progress() }
                    <div class="share-row demo-footer">{ Page::Share.button(&props.open) }</div>
                </>
            },
            Page::Preview => html! {
                <>
                    { self.story().map(|story| links::preview(&story.session, self.is_table == Some(true))) }
                    { self.story().map(replaced_contents) }
                    { self.step_warnings() }
                    { self.progress() }
                    <div class="share-row demo-footer">{ self.table_switch(ctx) }{ Page::Steps.button(&props.open) }{ Page::Share.button(&props.open) }</div>
                </>
            },
            _ => html! {
                <>
                    { self.step_warnings() }
                    <div class="sharing">{ self.links(ctx) }</div>
                    { self.file(ctx) }
                </>
            },
        }
    }
}

impl Output {
    fn export(&self) -> Option<&Export> {
        self.result.as_ref()?.as_ref().ok()
    }

    fn story(&self) -> Option<&Export> {
        self.export().filter(|export| export.is_story)
    }

    fn withheld(&self, export: &Export) -> Vec<PrivateFile> {
        let is_included =
            |file: &PrivateFile| self.included.iter().any(|one| one.name == file.name && one.reason == file.reason);
        private_files(&[&export.session]).into_iter().filter(|file| !is_included(file)).collect()
    }

    fn table_switch(&self, ctx: &Context<Self>) -> Option<Html> {
        let checked = self.is_table?;
        let onchange = ctx.link().callback(|_| Message::ToggleTable);
        Some(html! {
            <label class="demo-switch"><input type="checkbox" {checked} data-testid="demo-table" {onchange} />{ "Show a table of the files" }</label>
        })
    }

    fn summary(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        html! {
            <div class="share-row">
                if let Some(story) = self.story() {
                    <label class="demo-switch">
                        <input type="checkbox" checked={self.wants_steps} data-testid="share-steps" onchange={ctx.link().callback(|_| Message::ToggleSteps)} />
                        { format!("As a demo in {}", counted(story.session.steps().len() as u64, "step")) }
                    </label>
                    { Page::Preview.button(&props.open) }
                } else if self.steps == 0 {
                    <p>{ "Add captions to turn this run into a demo." }</p>
                }
                if self.steps > 0 { { Page::Steps.button(&props.open) } }
                { Page::Caption.button(&props.open) }
            </div>
        }
    }

    fn links(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let demo_controls = self.summary(ctx);
        let on_include = ctx.link().callback(Message::Include);
        match self.story() {
            Some(story) if self.wants_steps => {
                html! { <key="links">{ replaced_contents(story) }{ links::for_story(&story.session, self.is_table == Some(true), props, demo_controls, on_include) }</> }
            }
            // A link that was copied now would lack the steps.
            None if self.result.is_none() && self.steps > self.left_out => demo_controls,
            _ => html! { <key="links"><></>{ links::for_run(props, demo_controls, on_include) }</> },
        }
    }

    fn step_warnings(&self) -> Html {
        html! {
            <>
                if let Some(warning) = self.warning { <p class="share-warning">{ warning }</p> }
                if self.left_out > 0 {
                    <p class="share-warning" data-testid="share-left-out">
                        { format!("This leaves out {} of your {}. Edit the steps to see why.", self.left_out, counted(self.steps as u64, "step")) }
                    </p>
                }
            </>
        }
    }

    /// Why there is no export to show.
    fn progress(&self) -> Html {
        match &self.result {
            None => html! { <p class="share-note" role="status">{ "Replaying the run to check the scenario…" }</p> },
            Some(Err(error)) => html! {
                <p class="share-warning" role="alert" data-testid="no-file">
                    { format!("This run can't be saved as a scenario or shared with captions: {error}. Share the link to the run instead.") }
                </p>
            },
            Some(Ok(_)) => Html::default(),
        }
    }

    fn file(&self, ctx: &Context<Self>) -> Html {
        let Some(Ok(export)) = &self.result else { return html! { <div class="share-file">{ self.progress() }</div> } };
        let contents = if export.is_original {
            "You haven't changed the scenario, so this is its original text, with any view that you chose."
        } else {
            "It has the design, the files, your actions and any captions. It also states the outcome, so “replicarium run” can test it."
        };
        let place = if ctx.props().host == Host::Front {
            "A file to open and edit in the lab"
        } else {
            "A file to open and edit again"
        };
        html! {
            <div class="share-file">
                <p>{ place }</p>
                <p class="share-note">{ contents }</p>
                if !self.withheld(export).is_empty() {
                    <p class="share-warning" data-testid="share-withheld">{ "It has filler in place of the private files that you haven't included above." }</p>
                }
                { for export.omissions.iter().map(|omission| html! { <p class="share-warning" data-testid="share-omission">{ omission.to_string() }</p> }) }
                <div class="share-row">
                    <button type="button" data-testid="share-file" onclick={ctx.link().callback(|_| Message::Save)}>{ "Save the file" }</button>
                    <p class="share-note" role="status">{ self.status.clone() }</p>
                </div>
            </div>
        }
    }
}
