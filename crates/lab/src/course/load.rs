//! Fetches a course's files on demand.

use js_sys::{Reflect, Uint8Array};
use replicarium_course::EXERCISE_SIZE_LIMIT_BYTES;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{ReadableStreamDefaultReader, Response};

use crate::browser::dom;

/// What every message about a failed download says.
pub(super) const NOT_LOADED: &str = "can't be loaded";

/// The folder of the built-in course, relative to the page.
const FOLDER: &str = "exercises";

/// Fetches a file of the built-in course.
///
/// # Errors
/// If it can't be fetched.
pub(crate) async fn text(file: &str) -> Result<String, String> {
    let answer = fetch(&format!("{FOLDER}/{file}")).await;
    let answer = answer.ok_or_else(|| format!("{file} {NOT_LOADED}; check your network connection"))?;
    match answer.status() {
        status @ 500.. => Err(format!("{file} {NOT_LOADED}: the server responded with status {status}")),
        _ if !answer.ok() => Err(format!("there is no {file} in this course")),
        _ => read(file, &answer).await,
    }
}

/// Fetches the text at a URL, which may be on another server.
///
/// # Errors
/// If it can't be fetched.
pub(crate) async fn foreign(address: &str) -> Result<String, String> {
    let shown = replicarium_engine::text::shortened(address);
    let failed =
        || format!("{shown} {NOT_LOADED}: the server is unreachable or doesn't allow cross-origin requests (CORS)");
    let answer = fetch(address).await.ok_or_else(failed)?;
    if !answer.ok() {
        return Err(format!("{shown} {NOT_LOADED}: the server responded with status {}", answer.status()));
    }
    read(&shown, &answer).await
}

async fn fetch(address: &str) -> Option<Response> {
    let answer = JsFuture::from(dom::window()?.fetch_with_str(address)).await.ok()?;
    answer.dyn_into().ok()
}

/// Reads a response in chunks, up to the size limit of an exercise.
async fn read(file: &str, answer: &Response) -> Result<String, String> {
    let broken = || format!("the download of {file} was interrupted");
    let body = answer.body().ok_or_else(broken)?;
    let reader: ReadableStreamDefaultReader = body.get_reader().dyn_into().map_err(|_| broken())?;
    let mut bytes: Vec<u8> = Vec::new();
    loop {
        let piece = JsFuture::from(reader.read()).await.map_err(|_| broken())?;
        let of = |key: &str| Reflect::get(&piece, &JsValue::from_str(key)).unwrap_or(JsValue::UNDEFINED);
        if of("done").is_truthy() {
            break;
        }
        bytes.extend(Uint8Array::new(&of("value")).to_vec());
        if bytes.len() > EXERCISE_SIZE_LIMIT_BYTES {
            // The rest is never read, so it doesn't matter whether cancelling succeeds.
            drop(reader.cancel());
            return Err(format!("{file}: expected at most {EXERCISE_SIZE_LIMIT_BYTES} bytes"));
        }
    }
    crate::text_file::plain_text(file, &bytes)
}
