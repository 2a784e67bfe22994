//! The stage or the table alone, inside a page that has its own styles and drives the run itself.

use replicarium_engine::sim::ServerId;
use replicarium_stage::layout::Adjustments;
use replicarium_stage::requests;
use replicarium_stage::view::{Controls, ServerButton, Stage, diagrams};
use replicarium_table::has_room;
use replicarium_table::view::overview::move_messages;
use web_sys::{Element, ShadowRootInit, ShadowRootMode};
use yew::prelude::*;

use super::exercise_table::{self, Contents};
use super::{history, style};
use crate::run::{Run, Shown};

/// A stage in a shadow tree of its own. It takes its colours from the page.
pub struct EmbeddedStage {
    stage: Stage,
    /// The shadow host, and the element in its tree.
    elements: Option<(Element, Element)>,
    drawn: Option<Shown>,
    table: Option<Contents>,
    table_root: NodeRef,
}

impl EmbeddedStage {
    /// A stage whose outer element has this class.
    #[must_use]
    pub fn new(class: &str) -> Self {
        let elements = || {
            let document = web_sys::window()?.document()?;
            let host = document.create_element("div").ok()?;
            let root = document.create_element("div").ok()?;
            host.set_class_name(class);
            root.set_class_name("player inherited");
            host.attach_shadow(&ShadowRootInit::new(ShadowRootMode::Open)).ok()?.append_child(&root).ok()?;
            style::adopt(style::with_styles(&root));
            Some((host, root))
        };
        Self { stage: Stage::default(), elements: elements(), drawn: None, table: None, table_root: NodeRef::default() }
    }

    /// Reads its size and the page's colours again.
    pub fn measure(&mut self) {
        self.stage.measure();
    }

    /// Follows the run; returns whether it must be drawn again. If not, the messages have been moved.
    pub fn update(&mut self, run: &Run) -> bool {
        self.stage.prepare(run.scene(), &Adjustments { keeps_order: true, ..Adjustments::default() });
        let table = (run.prefers_table() && has_room(run.view())).then(|| Contents::from_run(run));
        let is_same = self.drawn.as_ref() == Some(run.shown()) && self.table == table;
        // An equal table may have other bars, queues and dots.
        self.table = table;
        if is_same {
            self.paint(run);
            return false;
        }
        self.drawn = Some(run.shown().clone());
        true
    }

    /// The stage, with one server highlighted. `seek` gets the time of a bar of the history that is clicked.
    pub fn draw(
        &self,
        run: &Run,
        button: &dyn Fn(ServerId) -> ServerButton,
        next: Option<ServerId>,
        seek: Option<&Callback<u64>>,
    ) -> Html {
        let Some((host, root)) = self.elements.clone() else { return Html::default() };
        let stage = if let Some(contents) = &self.table {
            exercise_table::draw(contents, &self.table_root, button, next)
        } else {
            self.stage.draw(
                run.scene(),
                &Controls { button: Some(button), next, diagrams: Some(diagrams::ALL), ..Controls::default() },
            )
        };
        let strips = requests::draw(run.scene().requests.as_ref(), &run.shown().comparison);
        html! { <>{ Html::VRef(host.into()) }{ create_portal(html! { <>{ strips }{ stage }{ history::draw(run, seek) }</> }, root) }</> }
    }

    /// See [`Stage::rendered`].
    pub fn rendered(&mut self, run: &Run, resized: &Callback<()>) {
        self.stage.rendered(run.scene(), resized);
        self.paint(run);
    }

    fn paint(&mut self, run: &Run) {
        match &self.table {
            Some(table) => move_messages(&table.overview, &self.table_root, run.session().now()),
            None => self.stage.paint(run.scene(), run.view(), run.traffic()),
        }
    }
}
