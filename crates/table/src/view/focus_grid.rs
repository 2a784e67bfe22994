//! The table as a grid: it is one Tab stop, and the arrow keys move among its buttons and cells.

use replicarium_stage::view::placed;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

const GRID: &str = "[role=grid]";
const TAB_STOP: &str = "[role=grid] [tabindex='0']";
const FOCUSABLE: &str = "[role=grid] [tabindex]";
const CELLS: &str = "[role=columnheader], [role=rowheader], [role=gridcell]";

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) class: Classes,
    /// Their relative widths.
    pub(super) columns: Vec<f64>,
    pub(super) servers: usize,
    pub(super) rows: usize,
    /// Every button in its grid has a `tabindex` of -1, and so has each cell without a button.
    pub(super) children: Html,
}

pub(super) struct FocusGrid {
    node: NodeRef,
    /// Whether the last change of the columns has added a server.
    has_grown: bool,
}

impl FocusGrid {
    /// After a slow render, Yew lets the browser paint before it calls `rendered`. A microtask runs before that paint.
    fn set_size_before_paint(&self, props: &Props) {
        let node = self.node.clone();
        let columns = props.columns.clone();
        let rows = props.rows;
        wasm_bindgen_futures::spawn_local(async move {
            if let Some(grid) = node.cast() {
                set_size(&grid, &columns, rows);
            }
        });
    }
}

impl Component for FocusGrid {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { node: NodeRef::default(), has_grown: false }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        if ctx.props().servers != old.servers {
            self.has_grown = ctx.props().servers > old.servers;
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { class, children, .. } = ctx.props();
        self.set_size_before_paint(ctx.props());
        let onfocusin = |event: FocusEvent| make_tab_stop(&event.target_unchecked_into()).unwrap_or_default();
        let onkeydown = |event: KeyboardEvent| {
            if let Some(button) = destination(&event) {
                // The same keys step a story, or a deck of slides around it.
                event.prevent_default();
                event.stop_propagation();
                button.unchecked_ref::<HtmlElement>().focus().ok();
            }
        };
        html! {
            <div ref={&self.node} class={classes!(class.clone(), self.has_grown.then_some("has-grown"))} data-testid="stage" {onfocusin} {onkeydown}>
                { children.clone() }
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let Some(grid) = self.node.cast() else { return };
        set_size(&grid, &ctx.props().columns, ctx.props().rows);
        if all(&grid, TAB_STOP).is_empty() {
            all(&grid, FOCUSABLE).first().and_then(make_tab_stop);
        }
    }
}

/// This is no part of the markup, because a content security policy may forbid the `style` attribute.
fn set_size(grid: &Element, widths: &[f64], rows: usize) {
    let tracks: Vec<String> = widths.iter().map(|width| format!("minmax(0, {width:.3}fr)")).collect();
    placed::set(grid, "--servers", &widths.len().max(1).to_string());
    placed::set(grid, "--tracks", &tracks.join(" "));
    placed::set(grid, "--files", &rows.max(1).to_string());
}

pub(super) fn all(parent: &Element, selector: &str) -> Vec<Element> {
    let Ok(found) = parent.query_selector_all(selector) else { return Vec::new() };
    (0..found.length()).filter_map(|index| Some(found.get(index)?.unchecked_into())).collect()
}

fn focusable(cell: &Element) -> Option<Element> {
    if cell.has_attribute("tabindex") { Some(cell.clone()) } else { cell.query_selector(FOCUSABLE).ok()? }
}

fn make_tab_stop(button: &Element) -> Option<()> {
    let grid = button.parent_element()?.closest(GRID).ok()??;
    for old in all(&grid, TAB_STOP) {
        old.set_attribute("tabindex", "-1").ok()?;
    }
    button.set_attribute("tabindex", "0").ok()
}

/// The button to which a key moves the focus. At an edge, that is the same one.
fn destination(event: &KeyboardEvent) -> Option<Element> {
    if event.alt_key() || event.meta_key() || event.shift_key() {
        return None;
    }
    let button: Element = event.target_dyn_into()?;
    let grid = button.closest(GRID).ok()??;
    let row = button.closest("[role=row]").ok()??;
    let in_column = || {
        let column = all(&row, CELLS).iter().position(|cell| cell.contains(Some(&button))).unwrap_or(0);
        let nearest = |other: &Element| {
            let first = || all(other, CELLS).iter().skip(column).find_map(focusable);
            if *other == row { Some(button.clone()) } else { first() }
        };
        all(&grid, "[role=row]").iter().filter_map(nearest).collect()
    };
    let key = event.key();
    let line: Vec<Element> = match key.as_str() {
        "Home" | "End" if event.ctrl_key() => all(&grid, FOCUSABLE),
        "Home" | "End" | "ArrowLeft" | "ArrowRight" => all(&row, FOCUSABLE),
        "ArrowUp" | "ArrowDown" => in_column(),
        _ => return None,
    };
    let index = line.iter().position(|other| *other == button)?;
    match key.as_str() {
        "Home" => line.first(),
        "End" => line.last(),
        "ArrowLeft" | "ArrowUp" => line.get(index.saturating_sub(1)),
        _ => line.get(index + 1).or(line.last()),
    }
    .cloned()
}
