//! Saves the pictures of a demo as one ZIP file, because browsers block a series of downloads.

use std::io::{Cursor, Write as _};

use gloo::file::Blob;
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::capture::StepPicture;
use crate::view::save::{self, Format};

/// Returns the message to show.
pub(super) async fn save(slug: &str, steps: &[StepPicture], format: Format) -> String {
    let Some(bytes) = pack(slug, steps, format).await else {
        return "The browser can't create the pictures.".to_owned();
    };
    let name = format!("{slug}-{}.zip", format.extension());
    save::download(&name, Blob::new_with_options(&bytes[..], Some("application/zip")))
}

async fn pack(slug: &str, steps: &[StepPicture], format: Format) -> Option<Vec<u8>> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    for (number, step) in (1..).zip(steps) {
        let file = format.encode(&step.drawing).await.ok()?;
        let buffer = JsFuture::from(file.array_buffer()).await.ok()?;
        archive.start_file(format!("{slug}-{number:02}.{}", format.extension()), options).ok()?;
        archive.write_all(&Uint8Array::new(&buffer).to_vec()).ok()?;
    }
    Some(archive.finish().ok()?.into_inner())
}
