//! After a success: why the student's own design works, and then how the author's differs.

use replicarium_course::{Ablation, Contribution, Exercise, Kind, Submission};
use yew::prelude::*;

use super::design::settings;
use crate::browser::dom;
use crate::markdown::{markdown, plain};
use crate::policy::control::label_of;
use crate::policy::rows::Setting;

/// The time budget of one slice of reruns.
const SLICE_MS: f64 = 8.0;

pub(super) struct Takeaway {
    ablation: Ablation,
    /// The allowed settings at the start, as submitted, and in the design that the author explains.
    original: Vec<Setting>,
    own: Vec<Setting>,
    authors: Option<Vec<Setting>>,
}

fn value(settings: &[Setting], key: &str) -> Option<String> {
    settings.iter().find(|setting| setting.key == key).map(|setting| label_of(setting, &setting.now))
}

impl Takeaway {
    /// Starts to explain a design that passes. Returns `None` unless the exercise is a build challenge.
    pub(super) fn new(exercise: &Exercise, submission: &Submission) -> Option<Self> {
        if exercise.kind != Kind::Build {
            return None;
        }
        let own = exercise.varied(&submission.overrides).ok()?;
        Some(Self {
            ablation: Ablation::new(exercise, submission),
            original: settings(exercise, &exercise.scenario),
            own: settings(exercise, &own),
            authors: exercise.explained_design().map(|design| settings(exercise, &design)),
        })
    }

    /// How many reruns have ended, and whether that is all.
    pub(super) fn progress(&self) -> (usize, bool) {
        (self.ablation.found().len(), self.ablation.is_complete())
    }

    /// Does one slice of the reruns.
    pub(super) fn work(&mut self) {
        let until_ms = dom::now_ms() + SLICE_MS;
        while self.ablation.step() && dom::now_ms() < until_ms {}
    }

    /// The setting with its submitted value, and what the rerun without it found.
    fn contribution(&self, Contribution { key, missed, .. }: &Contribution) -> (String, String) {
        let setting = self.own.iter().find(|setting| key.starts_with(&setting.key) || setting.key.starts_with(key));
        let name = setting.map_or_else(|| key.clone(), |one| format!("{}: {}", one.label, label_of(one, &one.now)));
        let before = setting.and_then(|one| value(&self.original, &one.key));
        let rerun =
            before.map_or_else(|| "A rerun without it".to_owned(), |value| format!("A rerun with “{value}” instead"));
        let found = match missed {
            Some(missed) => format!("{rerun} misses a goal. {}", missed.finding.headline_text()),
            None => format!("{rerun} meets every goal too, so this change is not needed."),
        };
        (name, found)
    }

    /// Each setting in which the author's design differs. `None` if that design is not known.
    pub(super) fn differences(&self) -> Option<Vec<String>> {
        let difference = |authors: &Setting| {
            let own = value(&self.own, &authors.key)?;
            let value = label_of(authors, &authors.now);
            (value != own).then(|| format!("{}: {value} (yours: {own})", authors.label))
        };
        Some(self.authors.as_ref()?.iter().filter_map(difference).collect())
    }
}

/// The explanation of a solved build or break challenge.
pub(super) fn draw(takeaway: Option<&Takeaway>, exercise: &Exercise) -> Html {
    let own = takeaway.map(|takeaway| {
        let line = |found: &Contribution| {
            let (name, found) = takeaway.contribution(found);
            html! { <li><b>{ plain(&name) }{ ". " }</b>{ plain(&found) }</li> }
        };
        let is_complete = takeaway.ablation.is_complete();
        html! {
            <div key="own" data-testid="own-design" data-complete={is_complete.to_string()}>
                if !takeaway.ablation.found().is_empty() {
                    <h3>{ "Why your design works" }</h3>
                    <ul>{ for takeaway.ablation.found().iter().map(line) }</ul>
                }
                if !is_complete { <p class="quiet-note">{ "Taking back each of your changes in turn…" }</p> }
            </div>
        }
    });
    let differences = takeaway.and_then(Takeaway::differences);
    let heading = match &differences {
        Some(differences) if differences.is_empty() => "The author chose the same design",
        Some(_) => "The author's design differs",
        None => "The author's solution, which may differ from yours",
    };
    let text = exercise.explain.as_ref().or(exercise.teacher.as_ref().map(|teacher| &teacher.teaches));
    html! {
        <div key="teaches" class="takeaway" data-testid="teaches">
            { for own }
            if let Some(text) = text {
                <div key="author">
                    <h3>{ heading }</h3>
                    <ul data-testid="differences">{ for differences.iter().flatten().map(|line| html! { <li>{ plain(line) }</li> }) }</ul>
                    { markdown(text) }
                </div>
            }
        </div>
    }
}
