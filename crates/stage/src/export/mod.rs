//! Saves what is on screen as a standalone SVG or PNG file.
//!
//! HTML is redrawn as plain SVG, which other programs can open, with the styles that the browser computed. Messages,
//! which the page paints on a canvas, are added as paths. A PNG is that drawing at twice the size.

mod colour;
mod delivery;
mod html;
mod lines;
mod messages;
mod svg;

use gloo::file::{Blob, ObjectUrl};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::{CanvasRenderingContext2d, CssStyleDeclaration, Element, HtmlCanvasElement, HtmlImageElement};

pub use self::delivery::{download, show_to_copy};
pub use self::html::drawing;
pub(crate) use self::messages::messages;

/// Image pixels per CSS pixel, so that the image is sharp on a slide.
const PIXEL_RATIO: f64 = 2.0;
/// The longest side of an image in pixels. Browsers refuse much larger canvases.
const SIDE_LIMIT: f64 = 8_000.0;

/// What a picture shows around the stage; by default nothing.
#[derive(Default)]
pub struct Surroundings<'a> {
    /// More elements, such as a caption. Each is drawn where it is on screen.
    pub parts: &'a [Element],
    /// A selector for the elements that are left out, such as buttons.
    pub omitted: Option<&'a str>,
    /// The free border, in CSS pixels.
    pub margin: f64,
}

/// A picture, and its size on the page.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    /// The text of an SVG file.
    pub svg: String,
    /// The width in CSS pixels.
    pub width: f64,
    /// The height in CSS pixels.
    pub height: f64,
}

impl Drawing {
    /// The SVG file.
    #[must_use]
    pub fn to_svg(&self) -> Blob {
        Blob::new_with_options(self.svg.as_str(), Some("image/svg+xml"))
    }

    /// The PNG file, or `None` if the browser can't create it.
    pub async fn to_png(&self) -> Option<web_sys::Blob> {
        let image = HtmlImageElement::new().ok()?;
        let ratio = PIXEL_RATIO.min(SIDE_LIMIT / self.width.max(self.height).max(1.0));
        let enlarged = self.enlarged(ratio);
        let url = ObjectUrl::from(enlarged.to_svg());
        image.set_src(&url);
        JsFuture::from(image.decode()).await.ok()?;
        let canvas = paint(&image, enlarged.width, enlarged.height)?;
        let encoded = js_sys::Promise::new(&mut |resolve, reject| {
            if let Err(error) = canvas.to_blob(&resolve) {
                reject.call1(&error, &error).ok();
            }
        });
        JsFuture::from(encoded).await.ok()?.dyn_into().ok()
    }

    /// The same picture with more pixels, also in the lines whose width doesn't follow the scale.
    fn enlarged(&self, ratio: f64) -> Self {
        let width = (self.width * ratio).round();
        let height = (self.height * ratio).round();
        let size = |width: f64, height: f64| format!(r#" width="{width:.0}" height="{height:.0}""#);
        let svg = self.svg.replacen(&size(self.width, self.height), &size(width, height), 1);
        Self { svg: svg::widen_unscaled_lines(&svg, ratio), width, height }
    }
}

fn paint(image: &HtmlImageElement, width: f64, height: f64) -> Option<HtmlCanvasElement> {
    let canvas: HtmlCanvasElement = web_sys::window()?.document()?.create_element("canvas").ok()?.unchecked_into();
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "an image has some thousand pixels")]
    let pixels = |length: f64| length as u32;
    canvas.set_width(pixels(width));
    canvas.set_height(pixels(height));
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context.draw_image_with_html_image_element_and_dw_and_dh(image, 0.0, 0.0, width, height).ok()?;
    Some(canvas)
}

fn style_of(element: &Element) -> Option<CssStyleDeclaration> {
    web_sys::window()?.get_computed_style(element).ok()?
}

/// A computed value, ready for an XML attribute.
fn computed(style: &CssStyleDeclaration, name: &str) -> String {
    attribute(&style.get_property_value(name).unwrap_or_default())
}

/// A CSS value as an XML attribute.
fn attribute(value: &str) -> String {
    escaped(&value.replace('"', "'"))
}

/// A text as it is written in XML.
fn escaped(text: &str) -> String {
    let text = html_escape::encode_double_quoted_attribute(text);
    text.replace(|letter: char| letter.is_control(), " ")
}
