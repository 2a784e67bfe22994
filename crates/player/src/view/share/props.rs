//! What a program gives the share dialogs.

use std::fmt;
use std::rc::Rc;

use replicarium_engine::sim::Time;
use replicarium_session::Session;
use yew::prelude::*;

use crate::privacy::PrivateFile;

/// One of the dialogs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    /// The form for a new step, above the list of steps.
    Caption,
    /// The list of steps alone.
    Steps,
    /// The story as a reader sees it.
    Preview,
    /// The link, the HTML and the scenario file.
    Share,
    /// A picture of each step, to save or to print.
    Handout,
}

impl Page {
    /// The dialog's title.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Caption => "Caption this moment",
            Self::Steps => "Edit the steps",
            Self::Preview => "Preview",
            Self::Share => "Share",
            Self::Handout => "Save or print",
        }
    }

    /// A button that leads to this dialog.
    pub(super) fn button(self, open: &Callback<Self>) -> Html {
        let id = match self {
            Self::Caption => "demo-caption",
            Self::Steps => "demo-edit",
            Self::Preview => "demo-preview",
            Self::Share => "demo-share",
            Self::Handout => "share-handout",
        };
        html! { <button type="button" data-testid={id} onclick={open.reform(move |_| self)}>{ self.title() }</button> }
    }
}

/// Where the dialogs are shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Host {
    /// On the front page.
    Front,
    /// In the lab, where a shared link opens the lab too.
    Lab,
    /// In an exercise. It offers no file, whose expectations would give the outcome away.
    Exercise,
}

impl Host {
    /// The address that opens a link in this view.
    pub(super) fn address(self, link: &str) -> String {
        if self == Self::Front { format!("#/view/{link}") } else { format!("#{link}") }
    }
}

/// A run as it was when a dialog opened.
#[derive(Clone)]
pub struct RunSnapshot {
    pub(super) session: Rc<Session>,
    pub(super) narration: String,
    /// Whether the author sees the run in the table.
    pub(super) is_table: bool,
}

impl RunSnapshot {
    /// Keeps a copy of the session. `narration` is the draft of a new caption.
    #[must_use]
    pub fn new(session: &Session, narration: String, is_table: bool) -> Self {
        Self { session: Rc::new(session.clone()), narration, is_table }
    }
}

impl PartialEq for RunSnapshot {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.session, &other.session)
    }
}

impl fmt::Debug for RunSnapshot {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.session.fmt(formatter)
    }
}

/// Two runs side by side.
#[derive(Clone, Debug, PartialEq)]
pub struct SharedComparison {
    /// The private files of both runs.
    pub files: Vec<PrivateFile>,
    /// Its address's fragment, without the contents of these files.
    pub fragment: Callback<Vec<PrivateFile>, String>,
}

/// The properties of a share dialog.
#[derive(Clone, Debug, PartialEq, Properties)]
pub struct Props {
    /// Which dialog it is.
    pub page: Page,
    /// Where it is shown.
    pub host: Host,
    /// The run.
    pub run: RunSnapshot,
    /// Asks for another of the dialogs.
    pub open: Callback<Page>,
    /// Asks to close the dialog.
    pub close: Callback<()>,
    /// Asks to advance the run to this time.
    pub advance: Callback<Time>,
    /// The ways to save the present moment, which follow the link.
    pub exports: Html,
    /// Opens the handout of the demo that the page shows, if it shows one.
    pub page_handout: Option<Callback<()>>,
}
