//! Copies an SVG element of the page, with the styles that the browser computed as attributes.

use std::fmt::Write as _;

use wasm_bindgen::JsCast as _;
use web_sys::{Element, Node};

use super::colour::translucent;
use super::{computed, escaped, style_of};

/// The style properties to inline besides the colours, with their default values.
const STYLES: [(&str, &str); 14] = [
    ("stroke-width", "1px"),
    ("vector-effect", "none"),
    ("stroke-dasharray", "none"),
    ("stroke-linecap", "butt"),
    ("stroke-linejoin", "miter"),
    ("opacity", "1"),
    ("font-family", ""),
    ("font-size", ""),
    ("font-weight", ""),
    ("font-style", "normal"),
    ("letter-spacing", "normal"),
    ("text-anchor", "start"),
    ("dominant-baseline", "auto"),
    ("paint-order", "normal"),
];
/// The properties that only apply to text.
const OF_TEXT: [&str; 7] =
    ["font-family", "font-size", "font-weight", "font-style", "letter-spacing", "text-anchor", "dominant-baseline"];
/// The attributes to keep. All others only matter to the page.
const DRAWN: [&str; 32] = [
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
    "id",
    "dx",
    "dy",
    "offset",
    "patternUnits",
    "patternTransform",
    "patternContentUnits",
    "clip-path",
    "mask",
    "textLength",
    "lengthAdjust",
    "preserveAspectRatio",
    "fill-rule",
    "overflow",
];

/// Appends what is inside an SVG element. It writes text, because a content security policy forbids styling a clone.
pub(super) fn write_children(text: &mut String, parent: &Element) -> Option<()> {
    for child in std::iter::successors(parent.first_child(), Node::next_sibling) {
        match child.dyn_ref::<Element>() {
            Some(child) => write_element(text, child)?,
            None => text.push_str(&escaped(&child.text_content()?)),
        }
    }
    Some(())
}

fn write_element(text: &mut String, element: &Element) -> Option<()> {
    let style = style_of(element)?;
    let tag = element.tag_name();
    if computed(&style, "display") == "none" || computed(&style, "visibility") == "hidden" {
        return Some(());
    }
    write!(text, "<{tag}").ok()?;
    for name in DRAWN {
        if let Some(value) = element.get_attribute(name) {
            write!(text, r#" {name}="{}""#, escaped(&value)).ok()?;
        }
    }
    let applies = |name: &str| match tag.as_str() {
        "text" | "tspan" => true,
        // A group paints nothing itself.
        "g" | "svg" | "title" | "defs" | "pattern" => name == "opacity",
        _ => !OF_TEXT.contains(&name),
    };
    for name in ["fill", "stroke"].into_iter().filter(|name| applies(name)) {
        let opacity = computed(&style, &format!("{name}-opacity")).parse().unwrap_or(1.0);
        write!(text, " {}", translucent(name, &style.get_property_value(name).ok()?, opacity)).ok()?;
    }
    for (name, usual) in STYLES.into_iter().filter(|(name, _)| applies(name)) {
        let value = computed(&style, name);
        if value != usual {
            write!(text, r#" {name}="{value}""#).ok()?;
        }
    }
    text.push('>');
    write_children(text, element)?;
    write!(text, "</{tag}>").ok()
}
