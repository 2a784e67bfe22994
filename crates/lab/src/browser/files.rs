//! Reads, previews and downloads real files, byte for byte.

use std::fmt::Write as _;

use gloo::file::{Blob, ObjectUrl};
use replicarium_engine::sim::Content;
pub(crate) use replicarium_stage::export::download as download_blob;
use web_sys::{Event, HtmlInputElement};
use yew::{Callback, TargetCast};

/// The largest accepted file.
pub(crate) const FILE_BYTES_LIMIT: u64 = 4 * 1024 * 1024;

/// How a file can be shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PreviewKind {
    Image,
    Text,
    Bytes,
}

/// The media type for a file's extension.
pub(crate) fn media_type(name: &str) -> &'static str {
    let ending = name.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
    match ending.as_str() {
        "png" => "image/png",
        "jpg" | "jpeg" => "image/jpeg",
        "gif" => "image/gif",
        "webp" => "image/webp",
        "avif" => "image/avif",
        "svg" => "image/svg+xml",
        "pdf" => "application/pdf",
        "txt" | "md" | "csv" | "json" | "html" | "css" | "js" | "rs" => "text/plain",
        _ => "application/octet-stream",
    }
}

pub(crate) fn preview_kind(name: &str, content: &Content) -> PreviewKind {
    let media = media_type(name);
    if media.starts_with("image/") {
        PreviewKind::Image
    } else if media != "application/pdf" && std::str::from_utf8(content.bytes()).is_ok() {
        PreviewKind::Text
    } else {
        PreviewKind::Bytes
    }
}

/// The first bytes of a file, sixteen to a line.
pub(crate) fn hex(content: &Content) -> String {
    let mut lines = String::new();
    for line in content.bytes().chunks(16).take(24) {
        for byte in line {
            // Writing to a string can't fail.
            let _ = write!(lines, "{byte:02x} ");
        }
        lines.push('\n');
    }
    lines
}

/// The change handler of a file input. It sends the files as a message and clears the input, so that choosing the same
/// file again fires another event.
///
/// Give the input no `accept`: iOS disables files with an extension that it doesn't know, such as `.toml`.
pub(crate) fn on_chosen<M: 'static>(act: &Callback<M>, make: fn(Vec<web_sys::File>) -> M) -> Callback<Event> {
    chosen(&act.reform(make))
}

/// Like [`on_chosen`], with a callback that takes the files directly.
pub(crate) fn chosen(take: &Callback<Vec<web_sys::File>>) -> Callback<Event> {
    let take = take.clone();
    Callback::from(move |event: Event| {
        let field: HtmlInputElement = event.target_unchecked_into();
        let list = field.files();
        let files = list.map_or_default(|list| (0..list.length()).filter_map(|at| list.get(at)).collect());
        take.emit(files);
        field.set_value("");
    })
}

/// An object URL for the content, valid until the value is dropped.
pub(crate) fn object_url(name: &str, content: &Content) -> ObjectUrl {
    ObjectUrl::from(Blob::new_with_options(content.bytes(), Some(media_type(name))))
}

/// Downloads the content under this file name.
pub(crate) fn download(name: &str, content: &Content) -> Option<()> {
    download_blob(name, Blob::new_with_options(content.bytes(), Some("application/octet-stream")))
}

/// The error message for a file that is too large.
pub(crate) fn refusal(name: &str, bytes: f64) -> Option<String> {
    // Sizes of files are whole numbers far below 2^53.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    let bytes = bytes as u64;
    (bytes > FILE_BYTES_LIMIT)
        .then(|| format!("{name} is {bytes} bytes. The limit is 4 MiB ({FILE_BYTES_LIMIT} bytes)."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_size_limit_is_inclusive() {
        assert!(refusal("a.bin", 4_194_304.0).is_none());
        assert!(
            refusal("a.bin", 4_194_305.0)
                .is_some_and(|message| message.contains("4194305 bytes") && message.contains("4194304 bytes"))
        );
    }

    #[test]
    fn the_preview_kind_depends_on_name_and_content() {
        assert_eq!(preview_kind("a.png", &Content::new(b"x")), PreviewKind::Image);
        assert_eq!(preview_kind("notes", &Content::new(b"hello")), PreviewKind::Text);
        assert_eq!(preview_kind("notes.txt", &Content::new(&[0xff, 0xfe])), PreviewKind::Bytes);
    }
}
