//! Exports a drawing as a standalone file with all styles inlined.
//!
//! Each element of the copy gets the style that the browser computed for it. Messages, which the page paints on a
//! canvas, are added as paths. A PNG is that drawing at twice the size.

use gloo::file::{Blob, ObjectUrl};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    CanvasRenderingContext2d, CssStyleDeclaration, Element, HtmlCanvasElement, HtmlImageElement, XmlSerializer,
};

use super::dom;

/// The style properties to inline, with their default values.
const STYLES: [(&str, &str); 18] = [
    ("fill", "rgb(0, 0, 0)"),
    ("fill-opacity", "1"),
    ("stroke", "none"),
    ("stroke-width", "1px"),
    ("stroke-dasharray", "none"),
    ("stroke-linecap", "butt"),
    ("stroke-linejoin", "miter"),
    ("stroke-opacity", "1"),
    ("opacity", "1"),
    ("font-family", ""),
    ("font-size", ""),
    ("font-weight", ""),
    ("font-style", "normal"),
    ("letter-spacing", "normal"),
    ("text-anchor", "start"),
    ("dominant-baseline", "auto"),
    ("paint-order", "normal"),
    ("font-variant-numeric", "normal"),
];
/// The properties that only apply to text.
const OF_TEXT: [&str; 8] = [
    "font-family",
    "font-size",
    "font-weight",
    "font-style",
    "letter-spacing",
    "text-anchor",
    "dominant-baseline",
    "font-variant-numeric",
];
/// The attributes to keep. All others only matter to the page.
const DRAWN: [&str; 37] = [
    "x",
    "y",
    "x1",
    "y1",
    "x2",
    "y2",
    "cx",
    "cy",
    "r",
    "rx",
    "ry",
    "width",
    "height",
    "d",
    "points",
    "pathLength",
    "transform",
    "viewBox",
    "fill",
    "stroke",
    "id",
    "dx",
    "dy",
    "text-anchor",
    "offset",
    "patternUnits",
    "patternTransform",
    "patternContentUnits",
    "clip-path",
    "mask",
    "xmlns",
    "textLength",
    "lengthAdjust",
    "preserveAspectRatio",
    "fill-rule",
    "stroke-width",
    "stroke-dasharray",
];
/// Image pixels per CSS pixel, so that the image is sharp on a slide.
const PIXEL_RATIO: f64 = 2.0;
/// The longest side of an image in pixels. Browsers refuse much larger canvases.
const LONGEST_SIDE: f64 = 8_000.0;

/// The text of an SVG file, and its size on the page.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Drawing {
    pub(crate) svg: String,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

/// A copy of an SVG element as text, with its computed styles.
pub(super) fn standalone(element: &Element) -> Option<String> {
    let copy: Element = element.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    let (shown, copied) = (element.query_selector_all("*").ok()?, copy.query_selector_all("*").ok()?);
    let mut gone = Vec::new();
    for at in 0..shown.length() {
        let (Some(shown), Some(copied)) = (shown.get(at), copied.get(at)) else { continue };
        let (Ok(shown), Ok(copied)) = (shown.dyn_into::<Element>(), copied.dyn_into::<Element>()) else { continue };
        if !inline_style(&shown, &copied)? {
            gone.push(copied);
        }
    }
    inline_style(element, &copy)?;
    gone.iter().for_each(Element::remove);
    XmlSerializer::new().ok()?.serialize_to_string(&copy).ok()
}

pub(super) fn style_of(element: &Element) -> Option<CssStyleDeclaration> {
    dom::window()?.get_computed_style(element).ok()?
}

/// Inlines the computed style into a copied element and strips its other attributes; returns whether it is visible.
fn inline_style(shown: &Element, copied: &Element) -> Option<bool> {
    let style = style_of(shown)?;
    let value = |name: &str| style.get_property_value(name).unwrap_or_default();
    if value("display") == "none" || value("visibility") == "hidden" {
        return Some(false);
    }
    let is_text = matches!(shown.tag_name().as_str(), "text" | "tspan");
    let wanted = STYLES.iter().filter(|(name, _)| is_text || !OF_TEXT.contains(name));
    let declarations = wanted.filter_map(|(name, usual)| {
        let value = value(name).replace('"', "'");
        (value != *usual).then(|| format!("{name}:{value}"))
    });
    let declarations: Vec<String> = declarations.collect();
    for name in copied.get_attribute_names().iter().filter_map(|name| name.as_string()) {
        if !DRAWN.contains(&name.as_str()) {
            copied.remove_attribute(&name).ok();
        }
    }
    if matches!(shown.tag_name().as_str(), "g" | "title" | "defs" | "pattern" | "tspan") && !is_text {
        // A group paints nothing itself, so only its opacity matters.
        let opacity = value("opacity");
        if opacity != "1" {
            copied.set_attribute("style", &format!("opacity:{opacity}")).ok();
        }
    } else {
        copied.set_attribute("style", &declarations.join(";")).ok();
    }
    Some(true)
}

/// Puts the page's background under a drawing, and more elements over it.
pub(super) fn with_background(svg: &str, over: &str) -> Option<String> {
    let ground = style_of(&dom::document()?.document_element()?)?.get_property_value("--paper").ok()?;
    let (head, body) = svg.strip_suffix("</svg>")?.split_once('>')?;
    Some(format!("{head}><rect width=\"100%\" height=\"100%\" style=\"fill:{}\"/>{body}{over}</svg>\n", ground.trim()))
}

/// Renders a drawing as a PNG and passes it to `done`, or `None` if the browser can't.
pub(crate) fn png(drawing: &Drawing, done: impl FnOnce(Option<web_sys::Blob>) + 'static) {
    let Some(image) = HtmlImageElement::new().ok() else { return done(None) };
    let pixel_ratio = PIXEL_RATIO.min(LONGEST_SIDE / drawing.width.max(drawing.height).max(1.0));
    let (width, height) = ((drawing.width * pixel_ratio).round(), (drawing.height * pixel_ratio).round());
    let url = ObjectUrl::from(Blob::new_with_options(drawing.svg.as_str(), Some("image/svg+xml")));
    image.set_src(&url);
    let loaded = image.decode();
    wasm_bindgen_futures::spawn_local(async move {
        let is_there = wasm_bindgen_futures::JsFuture::from(loaded).await.is_ok();
        let made = if is_there { paint(&image, width, height) } else { None };
        // The image needs the URL until it is painted.
        drop(url);
        match made {
            Some(canvas) => {
                let done = Closure::once_into_js(move |blob: JsValue| done(blob.dyn_into().ok()));
                // A valid callback is always accepted, so the result can be ignored.
                canvas.to_blob(done.unchecked_ref()).ok();
            }
            None => done(None),
        }
    });
}

fn paint(image: &HtmlImageElement, width: f64, height: f64) -> Option<HtmlCanvasElement> {
    let canvas: HtmlCanvasElement = dom::document()?.create_element("canvas").ok()?.dyn_into().ok()?;
    // Both are from 1 to the longest side.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    let (wide, high) = (width as u32, height as u32);
    canvas.set_width(wide);
    canvas.set_height(high);
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context.draw_image_with_html_image_element_and_dw_and_dh(image, 0.0, 0.0, width, height).ok()?;
    Some(canvas)
}
