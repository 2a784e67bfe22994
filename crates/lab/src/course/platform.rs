//! Reports the progress and its mark to the page that talks to a learning platform, `static/embed/launch.js`.

use js_sys::{Object, Reflect};
use replicarium_course::progress::{Assigned, Learner, Mark, Progress, Shortening, StoredProgress};
use replicarium_course::{Course, Outline};
use serde::Serialize;
use std::collections::BTreeMap;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;
use web_sys::{CustomEvent, CustomEventInit, Element};

use crate::browser::dom;
use crate::course::account::Account;
use crate::course::progress_store::ProgressStore;

/// The frame's attribute that lists the assigned exercises. It is empty if the whole course is assigned.
const EXERCISES: &str = "data-exercises";

/// What the platform records.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Report {
    /// `None` while unreadable progress must not be replaced.
    progress: Option<String>,
    /// A text that changes with the student's work, but not when an exercise is only opened.
    work: String,
    #[serde(flatten)]
    mark: Mark,
    tries: BTreeMap<String, u32>,
    /// The submission that gives each exercise its mark.
    submissions: Vec<String>,
    /// Whether an exercise is open that doesn't count for the score.
    is_unassigned_open: bool,
}

thread_local! {
    static SHORTEN: JsValue = Closure::<dyn Fn(String, usize, bool) -> Option<String>>::new(shorten).into_js_value();
}

/// Whether a learning platform shows this page.
pub(crate) fn is_present() -> bool {
    frame().is_some()
}

/// The student's account, if a learning platform shows this page.
pub(super) fn account() -> Option<Account> {
    let frame = frame()?;
    let given = |name| frame.get_attribute(name).filter(|value| !value.trim().is_empty());
    Some(Account { id: given("data-account"), name: given("data-account-name") })
}

impl Report {
    /// `None` without a platform.
    pub(super) fn new(
        progress: &Progress,
        learner: &Learner,
        course: &Course,
        outline: &Outline,
        open: Option<&str>,
    ) -> Option<Self> {
        let named = frame()?.get_attribute(EXERCISES)?;
        let ids: Vec<&str> = if named.is_empty() {
            course.entries.iter().map(|entry| entry.id.as_str()).collect()
        } else {
            named.split(',').collect()
        };
        let points = |id| outline.points(id).filter(|_| named.is_empty());
        let assigned: Vec<Assigned> = ids.iter().map(|id| Assigned::new(id, points(id))).collect();
        let mut report = Self {
            progress: Some(ProgressStore::with_drafts_id(progress.text())),
            work: ProgressStore::with_drafts_id(progress.without_visits().text()),
            mark: progress.mark(learner, &assigned),
            tries: BTreeMap::new(),
            submissions: Vec::new(),
            is_unassigned_open: open.is_some_and(|id| !ids.contains(&id)),
        };
        for id in ids {
            let standing = progress.standing(learner, id);
            report.tries.insert(id.to_owned(), standing.tries());
            let best = standing.best_submission(None);
            report.submissions.extend(best.and_then(|best| best.saved_text()));
        }
        Some(report)
    }

    pub(super) fn without_progress(self) -> Self {
        Self { progress: None, ..self }
    }

    pub(super) fn send(&self) -> Option<()> {
        let detail = Object::new();
        Reflect::set(&detail, &"json".into(), &serde_json::to_string(self).ok()?.into()).ok()?;
        SHORTEN.with(|shorten| Reflect::set(&detail, &"shorten".into(), shorten)).ok()?;
        let options = CustomEventInit::new();
        options.set_detail(&detail);
        let event = CustomEvent::new_with_event_init_dict("replicarium-report", &options).ok()?;
        frame()?.dispatch_event(&event).ok().map(drop)
    }
}

/// The progress after this many reductions, or nothing if there are fewer.
#[expect(clippy::needless_pass_by_value, reason = "JavaScript calls it")]
fn shorten(text: String, steps: usize, keeps_answers: bool) -> Option<String> {
    let shortening = if keeps_answers { Shortening::Drafts } else { Shortening::Answers };
    let short = StoredProgress::read("progress.toml", &text).ok()?.progress.shortened(steps, shortening)?;
    Some(ProgressStore::with_drafts_id(short.text()))
}

/// That page has this one's origin, so the frame is visible from inside.
fn frame() -> Option<Element> {
    dom::window()?.frame_element().ok()?.filter(|frame| frame.has_attribute(EXERCISES))
}
