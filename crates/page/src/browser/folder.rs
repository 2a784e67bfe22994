//! A dropped folder: the browser hands out its files one by one.

use js_sys::{Array, Promise};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    DataTransfer, File, FileSystemDirectoryEntry, FileSystemDirectoryReader, FileSystemEntry, FileSystemFileEntry,
};

/// The most files that are taken out of a folder.
const FILES: usize = 1_000;

/// The name of a folder that was dropped, and its files, those in folders within it not among them. None if no folder was
/// dropped. It has to be asked for while the browser tells of the drop; the files come later.
pub(crate) fn dropped(transfer: &DataTransfer) -> Option<(String, impl Future<Output = Vec<File>> + use<>)> {
    let items = transfer.items();
    let entries = (0..items.length()).filter_map(|at| items.get(at)?.webkit_get_as_entry().ok().flatten());
    let folder: FileSystemDirectoryEntry =
        entries.into_iter().find(FileSystemEntry::is_directory).map(JsCast::unchecked_into)?;
    let name = folder.name();
    Some((name, async move { files(&folder.create_reader()).await }))
}

async fn files(reader: &FileSystemDirectoryReader) -> Vec<File> {
    let mut files = Vec::new();
    // A reader tells a hundred at a time, and nothing once it has told all.
    while files.len() < FILES {
        let some = Promise::new(&mut |resolve, reject| {
            reader.read_entries_with_callback_and_callback(&resolve, &reject).ok();
        });
        let entries: Array = JsFuture::from(some).await.map(JsValue::unchecked_into).unwrap_or_default();
        if entries.length() == 0 {
            break;
        }
        for entry in entries.iter().map(JsValue::unchecked_into::<FileSystemEntry>).filter(FileSystemEntry::is_file) {
            let entry: FileSystemFileEntry = entry.unchecked_into();
            let one = Promise::new(&mut |resolve, reject| entry.file_with_callback_and_callback(&resolve, &reject));
            files.extend(JsFuture::from(one).await.ok().map(JsValue::unchecked_into::<File>));
        }
    }
    files
}
