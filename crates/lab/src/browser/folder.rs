//! Lists the files of a dropped folder.

use js_sys::{Array, Promise};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    DataTransfer, File, FileSystemDirectoryEntry, FileSystemDirectoryReader, FileSystemEntry, FileSystemFileEntry,
};

/// The most files to read from a folder.
const FILES: usize = 1_000;

/// The name and the files of a dropped folder, ignoring subfolders; `None` if no folder was dropped. It must be called
/// during the drop event, although the files arrive later.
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
    // A reader returns up to a hundred entries per call, and an empty list at the end.
    while files.len() < FILES {
        let some = Promise::new(&mut |resolve, reject| {
            reader.read_entries_with_callback_and_callback(&resolve, &reject).ok();
        });
        let entries: Array = JsFuture::from(some).await.map_or_default(JsValue::unchecked_into);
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
