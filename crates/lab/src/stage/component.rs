//! The stage as a component, which turns clicks, keys and drags into menus and commands.

use replicarium_engine::sim::{NodeId, ServerId, Time};
use replicarium_stage::layout::{Adjustments, Layout};
use replicarium_stage::logs::COLUMNS_LIMIT;
use replicarium_stage::requests::{self, Comparison};
use replicarium_stage::scene::{Scene, Topology};
use replicarium_stage::view::Controls;
use replicarium_stage::view::placed::data_box;
use yew::prelude::*;

use super::drag::Drag;
use super::handle::{Frame, Handle};
use super::popover::Popover;
use super::target::Target;
use super::walls::Walls;
use crate::act::Act;
use crate::course::locks::Locks;
use crate::names;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) frame: Frame,
    pub(crate) handle: Handle,
    /// Gets [`Act::Measure`] when the messages need to be painted again.
    pub(crate) act: Callback<Act>,
    /// The visible clock's 0.
    pub(crate) start: Time,
    /// Without menus, the stage is only a picture.
    #[prop_or_default]
    pub(crate) has_menus: bool,
    #[prop_or_default]
    pub(crate) adjustments: Adjustments,
    /// The server whose menu is open.
    #[prop_or_default]
    pub(crate) selected: Option<ServerId>,
    /// These nodes get a ring, and the first a stronger one.
    #[prop_or_default]
    pub(crate) marked: Vec<NodeId>,
    #[prop_or_default]
    pub(crate) locks: Locks,
}

pub(crate) enum Message {
    Frame(Frame),
    Resized,
    /// Opens a menu, or closes it.
    Open(Option<Target>),
    Click(MouseEvent),
    ContextMenu(MouseEvent),
    Key(KeyboardEvent),
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    PointerCancel,
}

pub(crate) struct LabStage {
    /// The frame from the properties, or a newer one from the handle.
    frame: Frame,
    /// The open menu, unless it is a server's: the page knows that one.
    menu: Option<Target>,
    drag: Option<Drag>,
    /// Whether the last press was a drag; the click that ends it is ignored.
    has_dragged: bool,
    is_resized: bool,
}

impl Component for LabStage {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        ctx.props().handle.connect(Some(ctx.link().callback(Message::Frame)));
        Self { frame: ctx.props().frame.clone(), menu: None, drag: None, has_dragged: false, is_resized: false }
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().handle.connect(None);
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        let props = ctx.props();
        if props.selected != old.selected && props.selected.is_some() {
            self.menu = None;
        }
        let is_drawn = std::mem::replace(&mut self.frame, props.frame.clone()) == props.frame;
        !is_drawn || *props != Props { frame: props.frame.clone(), ..old.clone() }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let Props { handle, act, has_menus, .. } = ctx.props();
        let target = |event: &Event| Target::from_event(event, &self.frame);
        match message {
            Message::Frame(frame) => self.frame = frame,
            Message::Resized => {
                handle.stage().measure();
                self.is_resized = true;
            }
            _ if !has_menus => return false,
            Message::Open(target) => self.open(ctx, target),
            Message::Click(_) if std::mem::take(&mut self.has_dragged) => return false,
            Message::Click(event) => {
                let target = target(&event).filter(|target| Some(target) != self.open_menu(ctx).as_ref());
                self.open(ctx, target);
            }
            Message::ContextMenu(event) => {
                let Some(target) = Target::from_chip(&event, &self.frame).or_else(|| target(&event)) else {
                    return false;
                };
                event.prevent_default();
                self.open(ctx, Some(target));
            }
            Message::Key(event) => {
                let Some(target) = target(&event) else { return false };
                event.prevent_default();
                self.open(ctx, Some(target));
            }
            Message::PointerDown(event) => {
                self.drag = Drag::begin(&event, &self.frame, &handle.stage());
                self.has_dragged = false;
                return false;
            }
            Message::PointerMove(event) => return self.drag.as_mut().is_some_and(|drag| drag.follow(&event)),
            Message::PointerUp(event) => {
                let Some(mut drag) = self.drag.take() else { return false };
                self.has_dragged = drag.follow(&event);
                drag.end(&self.frame).into_iter().for_each(|step| act.emit(step));
            }
            Message::PointerCancel => return self.drag.take().is_some(),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { handle, act, start, has_menus, adjustments, marked, locks, .. } = ctx.props();
        let Frame { view, scene } = &self.frame;
        let open = self.open_menu(ctx);
        let link = ctx.link();
        let mut stage = handle.stage();
        stage.prepare(scene, adjustments);
        let overlay = stage.layout().map(|layout| {
            html! {
                <>
                    <Walls view={view.clone()} layout={layout.clone()} start={*start} act={has_menus.then(|| act.clone())} />
                    { rings(marked, layout) }
                    { self.drag.as_ref().map_or_default(Drag::draw) }
                </>
            }
        });
        let controls = Controls {
            has_menus: *has_menus,
            open: open.as_ref().map(Target::part),
            overlay: overlay.unwrap_or_default(),
            diagrams: Some(replicarium_stage::view::diagrams::ALL),
            ..Controls::default()
        };
        let onkeydown = link.batch_callback(|key: KeyboardEvent| {
            matches!(key.key().as_str(), "Enter" | " ").then_some(Message::Key(key))
        });
        let class = classes!("stage-box", self.drag.as_ref().is_some_and(Drag::has_moved).then_some("arranging"));
        names::shown(html! {
            <>
                <div {class} style={format!("--wanted-height:{}px", wanted_height(scene))} {onkeydown}
                    onclick={link.callback(Message::Click)} oncontextmenu={link.callback(Message::ContextMenu)}
                    onpointerdown={link.callback(Message::PointerDown)} onpointermove={link.callback(Message::PointerMove)}
                    onpointerup={link.callback(Message::PointerUp)} onpointercancel={link.callback(|_| Message::PointerCancel)}>
                    <>{ requests::draw(scene.requests.as_ref(), &Comparison::default()) }</>
                    { stage.draw(scene, &controls) }
                    if scene.topology == Topology::Crowd && let Some(logs) = scene.logs.as_ref() {
                        <div class="crowd-logs" role="group" aria-label="Logs" tabindex="0">{ logs.table(COLUMNS_LIMIT, false) }</div>
                    }
                </div>
                if let Some(target) = open {
                    <Popover {target} frame={self.frame.clone()} zones={adjustments.order(scene)} bounds={stage.layout().map(|layout| layout.bounds)}
                        go={link.callback(Message::Open)} locks={locks.clone()} act={act.clone()} />
                }
            </>
        })
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let Props { handle, act, .. } = ctx.props();
        handle.stage().rendered(&self.frame.scene, &ctx.link().callback(|()| Message::Resized));
        if std::mem::take(&mut self.is_resized) {
            act.emit(Act::Measure);
        }
    }
}

impl LabStage {
    fn open_menu(&self, ctx: &Context<Self>) -> Option<Target> {
        self.menu.clone().or_else(|| ctx.props().selected.map(Target::Server))
    }

    fn open(&mut self, ctx: &Context<Self>, target: Option<Target>) {
        let server = if let Some(Target::Server(server)) = target { Some(server) } else { None };
        if ctx.props().selected != server {
            ctx.props().act.emit(Act::Select(server));
        }
        self.menu = if server.is_none() { target } else { None };
    }
}

/// The stage's height on a phone, where the page scrolls as a whole.
fn wanted_height(scene: &Scene) -> usize {
    let servers = scene.cards.len();
    match scene.topology {
        Topology::Crowd => (140 + 56 * scene.zones.len() + 5 * servers).min(720),
        Topology::Ring | Topology::Row => 440,
        // The first few added servers leave the buttons below the stage in their place.
        Topology::Fan => (100 + 60 * servers).clamp(400, 640),
        _ => (160 + 60 * servers).clamp(380, 640),
    }
}

fn rings(marked: &[NodeId], layout: &Layout) -> Html {
    let rings = marked.iter().filter_map(|node| layout.node(*node)).enumerate().map(|(place, node)| {
        html! { <div class={classes!("marked", (place == 0).then_some("first"))} data-box={data_box(node.rect.grown(4.0))} /> }
    });
    rings.collect()
}
