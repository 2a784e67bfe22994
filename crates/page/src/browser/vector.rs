//! Turns the stage's HTML into an SVG file, from the boxes and styles that the browser computed.

use std::fmt::Write as _;

use wasm_bindgen::JsCast as _;
use web_sys::{CanvasRenderingContext2d, DomRect, Element, HtmlCanvasElement, HtmlElement, HtmlImageElement, Node};

use super::dom;
use super::picture::{Drawing, standalone, style_of, with_background};

/// The stage as a drawing, with the SVG elements of `over` on top.
pub(crate) fn drawing(stage: &Element, over: &str) -> Option<Drawing> {
    let frame = stage.get_bounding_client_rect();
    let scale = style_of(stage)?.get_property_value("--scale").ok()?.parse().unwrap_or(1.0);
    let mut writer = Writer { origin: (frame.x(), frame.y()), scale, layers: <_>::default() };
    writer.element(stage, 0)?;
    let (width, height) = (frame.width().round(), frame.height().round());
    let head = format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}">"#
    );
    Some(Drawing { svg: with_background(&format!("{head}{}</svg>", writer.layers.concat()), over)?, width, height })
}

/// A text as it is written in XML.
pub(crate) fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;");
    text.replace(|letter: char| letter.is_control(), " ")
}

struct Writer {
    origin: (f64, f64),
    /// The stage's own scale, which computed lengths don't include.
    scale: f64,
    /// The elements so far, by their `z-index`.
    layers: [String; 4],
}

impl Writer {
    fn place(&self, rect: &DomRect) -> String {
        let (x, y) = (rect.x() - self.origin.0, rect.y() - self.origin.1);
        format!(r#"x="{x:.1}" y="{y:.1}" width="{:.1}" height="{:.1}""#, rect.width(), rect.height())
    }

    fn element(&mut self, element: &Element, layer: usize) -> Option<()> {
        let (style, rect) = (style_of(element)?, element.get_bounding_client_rect());
        let value = |name: &str| style.get_property_value(name).unwrap_or_default();
        if rect.width() == 0.0 && element.child_element_count() == 0
            || value("display") == "none"
            || value("clip-path") != "none"
        {
            return Some(());
        }
        let layer = value("z-index").parse().unwrap_or(layer).min(self.layers.len() - 1);
        let place = self.place(&rect);
        if !element.is_instance_of::<HtmlElement>() {
            let whole = format!("0 0 {:.1} {:.1}", rect.width() / self.scale, rect.height() / self.scale);
            let (view_box, copy) = (element.get_attribute("viewBox").unwrap_or(whole), standalone(element)?);
            let content = copy.split_once('>')?.1.strip_suffix("</svg>").unwrap_or_default();
            return write!(
                self.layers[layer],
                r#"<svg {place} viewBox="{view_box}" preserveAspectRatio="none" overflow="visible">{content}</svg>"#
            )
            .ok();
        }
        if let Some(image) = element.dyn_ref::<HtmlImageElement>() {
            return write!(self.layers[layer], r#"<image {place} href="{}"/>"#, data_url(image)?).ok();
        }
        let length = |name: &str| value(name).trim_end_matches("px").parse().map(|length: f64| length * self.scale);
        let (fill, border) = (value("background-color"), length("border-top-width").unwrap_or(0.0));
        if fill != "rgba(0, 0, 0, 0)" || border > 0.0 {
            let radius = length("border-top-left-radius").unwrap_or(f64::MAX).min(rect.height() / 2.0);
            let (stroke, dashes) =
                (value("border-top-color"), if value("border-top-style") == "solid" { "none" } else { "4 3" });
            let looks =
                format!(r#"fill="{fill}" stroke="{stroke}" stroke-width="{border:.1}" stroke-dasharray="{dashes}""#);
            write!(self.layers[layer], r#"<rect {place} rx="{radius:.1}" {looks}/>"#).ok()?;
        }
        let font = format!(
            "font:{} {:.1}px {};fill:{}",
            value("font-weight"),
            length("font-size").ok()?,
            value("font-family"),
            value("color")
        );
        for child in std::iter::successors(element.first_child(), Node::next_sibling) {
            match child.dyn_ref::<Element>() {
                Some(child) => self.element(child, layer)?,
                None => self.text(&child, (value("overflow-x") != "visible").then_some(&rect), &font, layer)?,
            }
        }
        Some(())
    }

    /// Writes a text node line by line, without the characters that are outside `clip`.
    fn text(&mut self, node: &Node, clip: Option<&DomRect>, font: &str, layer: usize) -> Option<()> {
        let range = dom::document()?.create_range().ok()?;
        let (mut lines, mut offset) = (Vec::<(DomRect, String)>::new(), 0);
        for letter in node.text_content()?.chars() {
            range.set_start(node, offset).ok()?;
            offset += if letter.len_utf16() == 1 { 1 } else { 2 };
            range.set_end(node, offset).ok()?;
            let rect = range.get_bounding_client_rect();
            match lines.last_mut() {
                _ if clip
                    .is_some_and(|clip| rect.right() > clip.right() + 1.0 || rect.bottom() > clip.bottom() + 4.0) => {}
                Some((first, line)) if (first.y() - rect.y()).abs() < first.height() / 2.0 => {
                    line.push(letter);
                    if rect.x() < first.x() {
                        *first = rect;
                    }
                }
                _ => lines.push((rect, letter.into())),
            }
        }
        for (rect, line) in lines {
            let (x, y) = (rect.x() - self.origin.0, rect.y() - self.origin.1 + rect.height() * 0.79);
            write!(
                self.layers[layer],
                r#"<text x="{x:.1}" y="{y:.1}" style="white-space:pre;{}">{}</text>"#,
                escaped(font),
                escaped(&line)
            )
            .ok()?;
        }
        Some(())
    }
}

/// A picture as a PNG inside an address, twice as sharp as it is shown.
fn data_url(image: &HtmlImageElement) -> Option<String> {
    let canvas: HtmlCanvasElement = dom::document()?.create_element("canvas").ok()?.dyn_into().ok()?;
    let height = 2 * image.height().max(1);
    let width = (height.saturating_mul(image.natural_width()) / image.natural_height().max(1)).clamp(1, 4 * height);
    canvas.set_width(width);
    canvas.set_height(height);
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context.draw_image_with_html_image_element_and_dw_and_dh(image, 0.0, 0.0, width.into(), height.into()).ok()?;
    canvas.to_data_url().ok()
}
