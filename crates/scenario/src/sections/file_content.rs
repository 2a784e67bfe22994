//! The contents of a file that is given only by its size.

use replicarium_engine::client::content_bytes;
use replicarium_engine::sim::Content;

const PHOTO: &[u8] = include_bytes!("photo.png");
/// The length, type and checksum of a PNG chunk. The closing chunk has nothing else.
const CHUNK_FRAME_BYTES: usize = 12;

/// A picture if the name ends in `.png` and one fits, and otherwise words. Different salts give different bytes.
pub(crate) fn content(name: &str, salt: u64, size_bytes: u64) -> Content {
    let is_png = name.rsplit_once('.').is_some_and(|(_, ending)| ending.eq_ignore_ascii_case("png"));
    let room = if is_png { size_bytes.checked_sub((PHOTO.len() + CHUNK_FRAME_BYTES) as u64) } else { None };
    let Some(room) = room.and_then(|room| u32::try_from(room).ok()) else {
        return Content::new(&content_bytes(salt, size_bytes));
    };
    // The words go into a private chunk, which viewers skip.
    let chunk = [b"fiLl".as_slice(), &content_bytes(salt, room.into())].concat();
    let (picture, end) = PHOTO.split_at(PHOTO.len() - CHUNK_FRAME_BYTES);
    let checksum = Content::new(&chunk).checksum();
    Content::new(&[picture, &room.to_be_bytes(), &chunk, &checksum.to_be_bytes(), end].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generated_png_has_the_given_size_and_valid_chunks() {
        let photo = content("photo.PNG", 1, 60_000);
        assert_eq!(photo.size_bytes(), 60_000);
        assert_ne!(photo, content("photo.PNG", 2, 60_000));
        let mut rest = photo.bytes().strip_prefix(b"\x89PNG\r\n\x1a\n").expect("a signature");
        let mut types = Vec::new();
        while let Some((length, after)) = rest.split_first_chunk() {
            let (chunk, after) = after.split_at(4 + u32::from_be_bytes(*length) as usize);
            assert_eq!(after[..4], Content::new(chunk).checksum().to_be_bytes());
            types.push(&chunk[..4]);
            rest = &after[4..];
        }
        assert_eq!(types, [b"IHDR", b"PLTE", b"IDAT", b"fiLl", b"IEND"]);
    }

    #[test]
    fn other_files_and_small_pictures_are_words() {
        assert_eq!(content("notes.txt", 1, 60_000).bytes(), content_bytes(1, 60_000));
        assert_eq!(content("photo.png", 1, 100).bytes(), content_bytes(1, 100));
        assert!(content("photo.png", 1, 2_000).bytes().starts_with(b"\x89PNG"));
    }
}
