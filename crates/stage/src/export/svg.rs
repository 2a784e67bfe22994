//! Copies an SVG element of the page, with the styles that the browser computed as attributes.

use std::fmt::Write as _;

use wasm_bindgen::JsCast as _;
use web_sys::{Element, Node};

use super::colour::translucent;
use super::{computed, escaped, style_of};

/// The style properties to inline besides the colours, with their default values.
const STYLES: [(&str, &str); 12] = [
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
/// The start of the attributes of a line whose width is in pixels of the screen. The width follows.
const UNSCALED_LINE: &str = r#" vector-effect="non-scaling-stroke" stroke-width=""#;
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
    let width = computed(&style, "stroke-width");
    if computed(&style, "vector-effect") == "non-scaling-stroke" {
        write!(text, r#"{UNSCALED_LINE}{width}""#).ok()?;
    } else if applies("stroke-width") && width != "1px" {
        write!(text, r#" stroke-width="{width}""#).ok()?;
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

/// Multiplies the width of every line that keeps its width when the picture is enlarged.
pub(super) fn widen_unscaled_lines(svg: &str, factor: f64) -> String {
    let widened = |rest: &str| {
        let (width, rest) = rest.split_once('"')?;
        let width: f64 = width.trim_end_matches("px").parse().ok()?;
        Some(format!(r#"{:.1}"{rest}"#, width * factor))
    };
    let parts: Vec<String> =
        svg.split(UNSCALED_LINE).map(|part| widened(part).unwrap_or_else(|| part.to_owned())).collect();
    parts.join(UNSCALED_LINE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dot_grows_with_its_picture() {
        let picture =
            |width: &str| format!(r#"<svg x="1"><path stroke-width="2px"/><path{UNSCALED_LINE}{width}"/></svg>"#);
        assert_eq!(widen_unscaled_lines(&picture("8.5px"), 2.0), picture("17.0"));
    }
}
