//! Turns the stage's HTML into an SVG file, from the boxes and styles that the browser computed.

use std::fmt::Write as _;

use wasm_bindgen::JsCast as _;
use web_sys::{DomRect, Element, HtmlElement, HtmlImageElement, Node};

use super::colour::painted;
use super::lines::visible_lines;
use super::{Drawing, Surroundings, computed, escaped, paint, style_of, svg};
use crate::geometry::Rect;
use crate::shapes::colour_of;
use crate::style::typeface;

/// It stands for the stripes of a server in a trial, or of a corrupt copy.
const HATCHING: &str = r##"<defs><pattern id="hatching" width="14" height="14" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect width="7" height="14" fill="#808080" fill-opacity=".16"/></pattern></defs>"##;

/// The stage and its surroundings as a drawing. The SVG elements of `messages` pass behind the cards.
#[must_use]
pub fn drawing(stage: &Element, messages: &str, surroundings: &Surroundings<'_>) -> Option<Drawing> {
    // In a scrolled table, the sticky heads would cover a row.
    let ancestors = std::iter::successors(Some(stage.clone()), |one| one.parent_element());
    let scrolled: Vec<_> = ancestors
        .filter(|one| one.tag_name() != "HTML")
        .map(|one| (one.scroll_top(), one))
        .filter(|(top, _)| *top != 0)
        .collect();
    for (_, element) in &scrolled {
        element.set_scroll_top(0);
    }
    let drawing = as_laid_out(stage, messages, surroundings);
    for (top, element) in scrolled {
        element.set_scroll_top(top);
    }
    drawing
}

fn as_laid_out(stage: &Element, messages: &str, surroundings: &Surroundings<'_>) -> Option<Drawing> {
    let Surroundings { parts, omitted, margin } = *surroundings;
    let bounds = |element: &Element| {
        let rect = element.get_bounding_client_rect();
        Rect { x: rect.x(), y: rect.y(), width: rect.width(), height: rect.height() }
    };
    let inner = Some(bounds(stage)).filter(|inner| inner.width > 0.0)?;
    let frame = parts.iter().fold(inner, |frame, part| frame.union(&bounds(part))).grown(margin);
    let mut writer = Writer { origin: (frame.x, frame.y), omitted, scale: 1.0, layers: <_>::default() };
    for part in std::iter::once(stage).chain(parts) {
        writer.scale = computed(&style_of(part)?, "--scale").parse().unwrap_or(1.0);
        writer.element(part, 0, 1.0)?;
    }
    let (x, y) = (inner.x - frame.x, inner.y - frame.y);
    write!(writer.layers[1], r#"<g transform="translate({x:.1} {y:.1})">{messages}</g>"#).ok()?;
    let (width, height) = (frame.width.round(), frame.height.round());
    let ground = painted("fill", &colour_of(stage, "--ground, var(--paper)")?);
    let content = writer.layers.concat();
    let typeface = typeface::embedded_for(&content);
    let hatching = if content.contains("url(#hatching)") { HATCHING } else { "" };
    let svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width:.0}\" height=\"{height:.0}\" viewBox=\"0 0 {width:.0} {height:.0}\">\
         {typeface}{hatching}<rect width=\"100%\" height=\"100%\" {ground}/>{content}</svg>\n"
    );
    Some(Drawing { svg, width, height })
}

struct Writer<'a> {
    origin: (f64, f64),
    omitted: Option<&'a str>,
    /// The stage's own scale, which computed lengths don't include.
    scale: f64,
    /// The elements so far, by their `z-index`.
    layers: [String; 4],
}

impl Writer<'_> {
    fn place(&self, rect: &DomRect) -> String {
        let (x, y) = (rect.x() - self.origin.0, rect.y() - self.origin.1);
        format!(r#"x="{x:.1}" y="{y:.1}" width="{:.1}" height="{:.1}""#, rect.width(), rect.height())
    }

    /// The outline of a box without its bottom edge.
    fn arch(&self, rect: &DomRect, radius: f64) -> String {
        let left = rect.left() - self.origin.0;
        let bottom = rect.bottom() - self.origin.1;
        let side = rect.height() - radius;
        let top = rect.width() - 2.0 * radius;
        let corner = format!("a{radius:.1} {radius:.1} 0 0 1 {radius:.1}");
        format!("M{left:.1} {bottom:.1}v-{side:.1}{corner} -{radius:.1}h{top:.1}{corner} {radius:.1}v{side:.1}")
    }

    fn element(&mut self, element: &Element, layer: usize, opacity: f64) -> Option<()> {
        let style = style_of(element)?;
        let rect = element.get_bounding_client_rect();
        let value = |name: &str| computed(&style, name);
        if rect.width() == 0.0 && element.child_element_count() == 0
            || value("display") == "none"
            || value("visibility") == "hidden"
            || value("clip-path") != "none"
            || self.omitted.is_some_and(|omitted| element.matches(omitted) == Ok(true))
        {
            return Some(());
        }
        // A child's `z-index` counts only within its parent, so it never goes behind that.
        let layer = value("z-index").parse().unwrap_or(layer).clamp(layer, self.layers.len() - 1);
        let opacity = opacity * value("opacity").parse::<f64>().unwrap_or(1.0);
        let faded = if opacity < 1.0 { format!(r#" opacity="{opacity:.2}""#) } else { String::new() };
        let place = self.place(&rect) + &faded;
        if !element.is_instance_of::<HtmlElement>() {
            let whole = format!("0 0 {:.1} {:.1}", rect.width() / self.scale, rect.height() / self.scale);
            let view_box = element.get_attribute("viewBox").unwrap_or(whole);
            let mut content = String::new();
            svg::write_children(&mut content, element)?;
            return write!(
                self.layers[layer],
                r#"<svg {place} viewBox="{view_box}" preserveAspectRatio="none" overflow="visible">{content}</svg>"#
            )
            .ok();
        }
        if let Some(image) = element.dyn_ref::<HtmlImageElement>() {
            return write!(self.layers[layer], r#"<image {place} href="{}"/>"#, data_url(image)?).ok();
        }
        let length =
            |name: &str| value(name).trim_end_matches("px").parse::<f64>().ok().map(|length| length * self.scale);
        let share = value("border-top-left-radius").strip_suffix('%').and_then(|share| share.parse::<f64>().ok());
        let radius = share.map(|share| rect.height() * share / 100.0).or_else(|| length("border-top-left-radius"));
        let radius = radius.unwrap_or(0.0).min(rect.height() / 2.0);
        let fill = value("background-color");
        let border = length("border-top-width").unwrap_or(0.0);
        if fill != "rgba(0, 0, 0, 0)" || border > 0.0 {
            let fill = painted("fill", &fill);
            let stroke = if border > 0.0 { painted("stroke", &value("border-top-color")) } else { String::new() };
            let dashes = match value("border-top-style").as_str() {
                "solid" | "double" => "none",
                "dotted" => "1.5 2.5",
                _ => "4 3",
            };
            let looks = format!(r#"{fill} {stroke} stroke-width="{border:.1}" stroke-dasharray="{dashes}""#);
            let is_open_below = length("border-bottom-width") == Some(0.0) && length("border-left-width") > Some(0.0);
            let is_rule = length("border-bottom-width") == Some(0.0) && length("border-left-width") == Some(0.0);
            if is_rule && border > 0.0 {
                let left = rect.left() - self.origin.0;
                let top = rect.top() - self.origin.1;
                write!(self.layers[layer], r#"<path d="M{left:.1} {top:.1}h{:.1}" {looks}{faded}/>"#, rect.width())
                    .ok()?;
            } else if is_open_below {
                let outline = self.arch(&rect, radius);
                write!(self.layers[layer], r#"<path d="{outline}" {looks}{faded}/>"#).ok()?;
            } else {
                write!(self.layers[layer], r#"<rect {place} rx="{radius:.1}" {looks}/>"#).ok()?;
            }
        }
        if value("background-image").starts_with("repeating-linear-gradient") {
            write!(self.layers[layer], r#"<rect {place} rx="{radius:.1}" fill="url(#hatching)"/>"#).ok()?;
        }
        if value("outline-style") == "dashed" {
            let stroke = painted("stroke", &value("outline-color"));
            let width = length("outline-width").unwrap_or(1.0);
            write!(
                self.layers[3],
                r#"<rect {place} rx="8" fill="none" {stroke} stroke-width="{width:.1}" stroke-dasharray="8 5"/>"#
            )
            .ok()?;
        }
        let struck =
            if value("text-decoration-line") == "line-through" { r#" text-decoration="line-through""# } else { "" };
        let spacing = length("letter-spacing").map_or_default(|spacing| format!(r#" letter-spacing="{spacing:.2}""#));
        let font = format!(
            r#"font-weight="{}" font-size="{:.1}" font-family="{}" {}{spacing}{struck}{faded}"#,
            value("font-weight"),
            length("font-size")?,
            value("font-family"),
            painted("fill", &value("color"))
        );
        self.mark(element, &font, layer);
        for child in std::iter::successors(element.first_child(), Node::next_sibling) {
            match child.dyn_ref::<Element>() {
                Some(child) => self.element(child, layer, opacity)?,
                None => self.text(&child, (value("overflow-x") != "visible").then_some(&rect), &font, layer)?,
            }
        }
        Some(())
    }

    /// Writes the sign that a style sheet puts before an element's text, or in its place.
    fn mark(&mut self, element: &Element, font: &str, layer: usize) -> Option<()> {
        let style = web_sys::window()?.get_computed_style_with_pseudo_elt(element, "::before").ok()??;
        let content = style.get_property_value("content").ok()?;
        let sign = content.strip_prefix('"')?.split('"').next().filter(|sign| !sign.is_empty())?;
        if computed(&style, "display") == "none" {
            return None;
        }
        let (rect, x, anchor) = if let Some(letter) = first_letter(element) {
            let x = letter.left();
            (letter, x, "end")
        } else {
            let whole = element.get_bounding_client_rect();
            let x = whole.left() + whole.width() / 2.0;
            (whole, x, "middle")
        };
        let x = x - self.origin.0;
        let y = rect.top() + rect.height() / 2.0 - self.origin.1;
        write!(
            self.layers[layer],
            r#"<text x="{x:.1}" y="{y:.1}" dy=".35em" text-anchor="{anchor}" xml:space="preserve" {font}>{}</text>"#,
            escaped(sign)
        )
        .ok()
    }

    /// Writes a text node line by line.
    fn text(&mut self, node: &Node, clip: Option<&DomRect>, font: &str, layer: usize) -> Option<()> {
        for line in visible_lines(node, clip)? {
            let x = line.left() - self.origin.0;
            let y = line.baseline() - self.origin.1;
            write!(
                self.layers[layer],
                r#"<text x="{x:.1}" y="{y:.1}" xml:space="preserve" {font}>{}</text>"#,
                escaped(&line.text())
            )
            .ok()?;
        }
        Some(())
    }
}

fn first_letter(element: &Element) -> Option<DomRect> {
    let text = element.first_child().filter(|child| child.node_type() == Node::TEXT_NODE)?;
    let range = text.owner_document()?.create_range().ok()?;
    range.set_start(&text, 0).ok()?;
    range.set_end(&text, 1).ok()?;
    Some(range.get_bounding_client_rect())
}

/// A picture as a PNG inside an address, twice as sharp as it is shown.
fn data_url(image: &HtmlImageElement) -> Option<String> {
    let height = 2 * image.height().max(1);
    let width = (height.saturating_mul(image.natural_width()) / image.natural_height().max(1)).clamp(1, 4 * height);
    paint(image, width.into(), height.into())?.to_data_url().ok()
}
