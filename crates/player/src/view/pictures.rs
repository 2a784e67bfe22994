//! The visitor's own files, which are scaled down if they are big pictures.

use gloo::file::Blob;
use replicarium_engine::sim::Content;
use replicarium_engine::world::FILE_SIZE_LIMIT_BYTES;
use replicarium_stage::words::short_name;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{File, ImageBitmap, ImageEncodeOptions, OffscreenCanvas, OffscreenCanvasRenderingContext2d};

use crate::dropped::SCALED_SUFFIX;
use crate::player::message::Upload;
use crate::privacy::disk_files;

/// A bigger picture is scaled down, so that the browser has room to keep the run.
const BYTES_LIMIT: f64 = 1024.0 * 1024.0;
const PICTURE_BYTES_LIMIT: f64 = 50.0 * BYTES_LIMIT;
const SCALED_SIDE: f64 = 1_024.0;
/// Even a picture of noise then stays below the limit.
const SCALED_QUALITY: f64 = 0.8;
/// The most files of one drop.
const FILES_LIMIT: usize = 8;

/// Refuses files that should not be read at all. An erasure code stores one file, exactly as it is.
pub(super) fn check_drop(files: &[File], is_exact: bool) -> Result<(), String> {
    let max = if is_exact { 1 } else { FILES_LIMIT };
    if files.len() > max {
        return Err(format!("That is {} files. Drop at most {max} at a time.", files.len()));
    }
    if !is_exact && files.iter().any(|file| matches!(file.name().rsplit('.').next(), Some("edn" | "jsonl"))) {
        return Err("That looks like a history. To check it, open the lab and drop it there.".to_owned());
    }
    Ok(())
}

/// Reads a file exactly as it is.
///
/// # Errors
/// A sentence for the visitor.
pub(super) async fn read_exact(file: File) -> Result<Upload, String> {
    let name = file.name();
    let shown = short_name(&name);
    if Blob::from(web_sys::Blob::from(file.clone())).size() > FILE_SIZE_LIMIT_BYTES {
        return Err(format!("{shown} is too big. Choose a file of up to {} MB.", FILE_SIZE_LIMIT_BYTES >> 20));
    }
    let content = content(&file).await.map_err(|_| format!("{shown} can't be read. Choose a file, not a folder."))?;
    Ok(Upload { name, content, notice: None })
}

/// Reads a file, and scales a big picture down.
///
/// # Errors
/// A sentence for the visitor.
pub(super) async fn read(file: File) -> Result<Upload, String> {
    let name = file.name();
    let shown = short_name(&name);
    if file.size() <= BYTES_LIMIT || !file.type_().starts_with("image/") {
        return read_exact(file).await;
    }
    if file.size() > PICTURE_BYTES_LIMIT {
        return Err(format!("{shown} is too big. Choose a picture of up to 50 MB."));
    }
    let content = scaled(&file).await.map_err(|_| {
        format!("{shown} is damaged, or in a format that this browser can't read. Try a JPEG or PNG picture.")
    })?;
    let stem = name.rsplit_once('.').map_or(name.as_str(), |(stem, _)| stem);
    Ok(Upload {
        name: format!("{stem}{SCALED_SUFFIX}"),
        content,
        notice: Some(format!("{shown} was scaled down to fit.")),
    })
}

async fn content(blob: &web_sys::Blob) -> Result<Content, JsValue> {
    let content = Content::new(&js_sys::Uint8Array::new(&JsFuture::from(blob.array_buffer()).await?).to_vec());
    disk_files::remember(&content);
    Ok(content)
}

async fn scaled(file: &File) -> Result<Content, JsValue> {
    let window = web_sys::window().ok_or(JsValue::NULL)?;
    let bitmap: ImageBitmap = JsFuture::from(window.create_image_bitmap_with_blob(file)?).await?.unchecked_into();
    let (width, height) = (f64::from(bitmap.width()), f64::from(bitmap.height()));
    let scale = (SCALED_SIDE / width.max(height)).min(1.0);
    let (width, height) = ((width * scale).ceil(), (height * scale).ceil());
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "both are from 1 to the scaled side")]
    let canvas = OffscreenCanvas::new(width as u32, height as u32)?;
    let context: OffscreenCanvasRenderingContext2d = canvas.get_context("2d")?.ok_or(JsValue::NULL)?.unchecked_into();
    // JPEG has no transparency.
    context.set_fill_style_str("white");
    context.fill_rect(0.0, 0.0, width, height);
    context.draw_image_with_image_bitmap_and_dw_and_dh(&bitmap, 0.0, 0.0, width, height)?;
    let options = ImageEncodeOptions::new();
    options.set_type("image/jpeg");
    options.set_quality(SCALED_QUALITY);
    content(JsFuture::from(canvas.convert_to_blob_with_options(&options)?).await?.unchecked_ref()).await
}
