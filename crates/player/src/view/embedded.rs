//! The stage alone, inside a page that has its own styles and drives the run itself.

use replicarium_engine::sim::ServerId;
use replicarium_stage::layout::Adjustments;
use replicarium_stage::view::{Controls, ServerButton, Stage, diagrams};
use web_sys::{Element, ShadowRootInit, ShadowRootMode};
use yew::prelude::*;

use super::{history, style};
use crate::run::{Run, Shown};

/// A stage in a shadow tree of its own. It takes its colours from the page.
pub struct EmbeddedStage {
    stage: Stage,
    /// The shadow host, and the element in its tree.
    elements: Option<(Element, Element)>,
    drawn: Option<Shown>,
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
            style::adopt(&root);
            Some((host, root))
        };
        Self { stage: Stage::default(), elements: elements(), drawn: None }
    }

    /// Reads its size and the page's colours again.
    pub fn measure(&mut self) {
        self.stage.measure();
    }

    /// Follows the run; returns whether it must be drawn again. If not, the messages have been moved.
    pub fn update(&mut self, run: &Run) -> bool {
        self.stage.prepare(run.scene(), &Adjustments::default());
        if self.drawn.as_ref() == Some(run.shown()) {
            self.stage.paint(run.scene(), run.view(), run.traffic());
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
        let stage = self.stage.draw(
            run.scene(),
            &Controls { button: Some(button), next, diagrams: Some(diagrams::ALL), ..Controls::default() },
        );
        html! { <>{ Html::VRef(host.into()) }{ create_portal(html! { <>{ stage }{ history::draw(run, seek) }</> }, root) }</> }
    }

    /// See [`Stage::rendered`].
    pub fn rendered(&mut self, run: &Run, resized: &Callback<()>) {
        self.stage.rendered(run.scene(), resized);
        self.stage.paint(run.scene(), run.view(), run.traffic());
    }
}
