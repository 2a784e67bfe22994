//! The space-time diagram, an alternative to the stage that shows time as an axis.

pub(crate) mod bar;
pub(crate) mod card;
pub(crate) mod draw;
pub(crate) mod export;
pub(crate) mod frame;
pub(crate) mod labels;
pub(crate) mod legend;
pub(crate) mod moment;
pub(crate) mod options;
pub(crate) mod panel;
pub(crate) mod picture;
pub(crate) mod scale;
pub(crate) mod shapes;
mod state;
pub(crate) mod trace;

use replicarium_engine::sim::{EventId, NodeId, Time};
use replicarium_session::analysis::Loss;
use web_sys::Element;
use yew::prelude::*;

use self::frame::Orientation;
use self::picture::Picture;
use self::trace::Trace;
use crate::act::Act;
pub(crate) use crate::act::spacetime::{Filter, SpaceTimeAct, View};
use crate::browser::dom;
use crate::labels::Shared;
use crate::names;

/// The heading of a lane.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LaneRole {
    pub(crate) node: NodeId,
    pub(crate) name: String,
    /// The node's current role.
    pub(crate) role: String,
    /// When that changed.
    pub(crate) change: Option<String>,
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) picture: Shared<Picture>,
    pub(crate) pinned: Option<Shared<Trace>>,
    pub(crate) hovered: Option<Shared<Trace>>,
    pub(crate) filter: Filter,
    pub(crate) roles: Vec<LaneRole>,
    pub(crate) losses: Vec<Loss>,
    pub(crate) now: Time,
    pub(crate) act: Callback<Act>,
}

/// The pointer's last position during a drag, and the total distance that it has moved.
struct Pan {
    last: f64,
    moved: f64,
}

/// Draws the diagram and turns pointer and keyboard input into actions.
pub(crate) struct SpaceTime {
    svg: NodeRef,
    room: NodeRef,
    /// Whether the selection has changed and has to be scrolled into view.
    needs_scroll: bool,
    drag: Option<Pan>,
    hovered: Option<EventId>,
}

/// A pointer event.
pub(crate) enum Pointer {
    Down(MouseEvent),
    Move(MouseEvent),
    Up(MouseEvent),
    Leave,
}

/// The maximum pointer movement that still counts as a click.
const CLICK: f64 = 4.0;

impl Component for SpaceTime {
    type Message = Pointer;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { svg: NodeRef::default(), room: NodeRef::default(), needs_scroll: true, drag: None, hovered: None }
    }

    fn update(&mut self, ctx: &Context<Self>, pointer: Pointer) -> bool {
        let Props { picture, act, .. } = ctx.props();
        let emit = |what| act.emit(Act::SpaceTime(what));
        match pointer {
            Pointer::Down(event) => {
                let (x, y) = self.place(&event);
                self.drag = (event.button() == 0).then(|| Pan { last: picture.frame.along(x, y), moved: 0.0 });
            }
            Pointer::Move(event) => {
                let (x, y) = self.place(&event);
                let along = picture.frame.along(x, y);
                // If no button is down, the drag ended outside the diagram.
                if event.buttons() == 0 {
                    self.drag = None;
                }
                if let Some(drag) = &mut self.drag {
                    drag.moved += (along - drag.last).abs();
                    let by = drag.last - along;
                    drag.last = along;
                    if drag.moved > CLICK {
                        emit(SpaceTimeAct::Pan(by));
                    }
                } else {
                    let found = picture.nearest(x, y);
                    if found != self.hovered {
                        self.hovered = found;
                        emit(SpaceTimeAct::Hover(found));
                    }
                }
            }
            Pointer::Up(event) => {
                if self.drag.take().is_some_and(|drag| drag.moved <= CLICK) {
                    let (x, y) = self.place(&event);
                    emit(SpaceTimeAct::Pin(picture.nearest(x, y)));
                }
            }
            Pointer::Leave => {
                if self.hovered.take().is_some() {
                    emit(SpaceTimeAct::Hover(None));
                }
            }
        }
        false
    }

    fn changed(&mut self, ctx: &Context<Self>, before: &Props) -> bool {
        let event = |props: &Props| props.pinned.as_ref().map(|trace| trace.event);
        self.needs_scroll |= event(ctx.props()) != event(before);
        true
    }

    /// Scrolls the selected event into view. The first render also focuses the diagram, so that its keys work at once.
    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        if is_first && let Some(room) = self.room.cast::<Element>() {
            dom::focus_in_place(room);
        }
        let Props { picture, pinned, .. } = ctx.props();
        let mark = pinned.as_ref().and_then(|trace| picture.mark_of(trace.event));
        if self.needs_scroll
            && let Some(mark) = mark
            && let Some(room) = self.room.cast::<Element>()
        {
            // A diagram is at most a few thousand pixels in size.
            #[allow(clippy::cast_possible_truncation)]
            let (x, y) = (mark.x as i32, mark.y as i32);
            room.set_scroll_top(y - room.client_height() / 2);
            room.set_scroll_left(x - room.client_width() / 2);
        }
        self.needs_scroll = false;
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { picture, pinned, hovered, filter, roles, losses, now, act } = ctx.props();
        let frame = &picture.frame;
        let link = ctx.link();
        let clock = |at: Time| (Time::ZERO + at.since(picture.zero)).to_string();
        let label = format!(
            "Space-time diagram from {} to {}: {} lines, {} messages",
            clock(picture.diagram.from),
            clock(picture.diagram.to),
            picture.diagram.lanes.len(),
            picture.arrows.len()
        );
        let (width, height) = (format!("{:.0}", frame.width), format!("{:.0}", frame.height));
        let (x, y, inner_width, inner_height) =
            frame.rect((frame.time.0, frame.time.1 + 8.0), (frame.across.0 - 6.0, frame.across.1 + 6.0));
        let is_dim = pinned.is_some() && matches!(filter, Filter::Past | Filter::PastAndFuture);
        let preview =
            hovered.as_ref().filter(|hovered| pinned.as_ref().is_none_or(|pinned| pinned.event != hovered.event));
        let onkeydown = {
            let act = act.clone();
            Callback::from(move |event: KeyboardEvent| {
                if event.ctrl_key() || event.meta_key() || event.alt_key() {
                    return;
                }
                if let Some(what) = key(&event.key()) {
                    // Elsewhere these keys move the clock.
                    event.prevent_default();
                    act.emit(Act::SpaceTime(what));
                }
            })
        };
        names::shown(html! {
            <div class="spacetime" ref={self.room.clone()} tabindex="0" role="group" data-testid="spacetime" {onkeydown}
                aria-label="Space-time diagram. Left and right arrows follow cause and effect, up and down arrows change lines, Enter jumps to the moment, Escape clears the selection, and plus and minus zoom.">
                if frame.orientation == Orientation::Down {
                    <svg key="heads" class="dia heads" width={width.clone()} height={frame::HEADS.to_string()} aria-hidden="true" data-testid="spacetime-heads">
                        { draw::heads(picture, roles) }
                    </svg>
                }
                <svg key="svg" id="spacetime-svg" class={classes!("dia", is_dim.then_some("dim"))} {width} {height} role="img" aria-label={label} ref={self.svg.clone()}
                    onmousedown={link.callback(Pointer::Down)} onmousemove={link.callback(Pointer::Move)}
                    onmouseup={link.callback(Pointer::Up)} onmouseleave={link.callback(|_| Pointer::Leave)}>
                    <defs key="defs"><clipPath id="spacetime-inner">
                        <rect x={format!("{x:.1}")} y={format!("{y:.1}")} width={format!("{inner_width:.1}")} height={format!("{inner_height:.1}")} />
                    </clipPath></defs>
                    <rect key="back" class="back" width="100%" height="100%" />
                    <draw::BaseLayer key="ground" picture={picture.clone()} roles={roles.clone()}
                        losses={losses.clone()} />
                    if let Some(trace) = preview {
                        <Highlights key="preview" picture={picture.clone()} trace={trace.clone()} preview={true} />
                    }
                    if let Some(trace) = pinned {
                        <Highlights key="pinned" picture={picture.clone()} trace={trace.clone()} preview={false} />
                    }
                    <g key="now">{ draw::now(picture, *now) }</g>
                </svg>
            </div>
        })
    }
}

impl SpaceTime {
    /// Where the pointer is in the drawing.
    fn place(&self, event: &MouseEvent) -> (f64, f64) {
        let Some(svg) = self.svg.cast::<Element>() else { return (0.0, 0.0) };
        let corner = svg.get_bounding_client_rect();
        (f64::from(event.client_x()) - corner.left(), f64::from(event.client_y()) - corner.top())
    }
}

/// The action for a key in the diagram.
fn key(key: &str) -> Option<SpaceTimeAct> {
    Some(match key {
        "ArrowLeft" => SpaceTimeAct::Cause,
        "ArrowRight" => SpaceTimeAct::Effect,
        "ArrowUp" => SpaceTimeAct::Lane(false),
        "ArrowDown" => SpaceTimeAct::Lane(true),
        "Enter" => SpaceTimeAct::OpenMenu,
        "Escape" => SpaceTimeAct::Release,
        "+" | "=" => SpaceTimeAct::Zoom(true),
        "-" | "−" => SpaceTimeAct::Zoom(false),
        _ => return None,
    })
}

#[derive(Clone, PartialEq, Properties)]
struct HighlightsProps {
    picture: Shared<Picture>,
    trace: Shared<Trace>,
    preview: bool,
}

/// The highlights for one event, as a component so that they are rendered again only when they change.
#[component]
fn Highlights(HighlightsProps { picture, trace, preview }: &HighlightsProps) -> Html {
    draw::highlights(picture, trace, *preview)
}
