//! Fetches a course's files on demand.

use js_sys::{Promise, Reflect, Uint8Array};
use replicarium_course::EXERCISE_SIZE_LIMIT_BYTES;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{ReadableStreamDefaultReader, Response};

use crate::act::load_error::LoadError;
use crate::course::platform;

/// The folder of the built-in course, relative to the page.
const FOLDER: &str = "exercises";

#[wasm_bindgen]
extern "C" {
    /// `static/loader.js` defines it. The download fails if it stalls.
    #[wasm_bindgen(js_name = replicariumFetch, catch)]
    fn start_fetch(address: &str, limit_bytes: usize) -> Result<Promise, JsValue>;
}

/// Fetches a file of the built-in course.
pub(super) async fn text(file: &str) -> Result<String, LoadError> {
    let answer = fetch(&format!("{FOLDER}/{file}")).await;
    let answer =
        answer.ok_or_else(|| LoadError::download(format!("{file} can't be loaded; check your network connection")))?;
    match answer.status() {
        _ if asks_for_login(&answer) => Err(LoadError::download(format!(
            "{file} can't be loaded, because you seem to be logged out. Log in again in another tab, and then try again"
        ))),
        status @ 500.. => {
            Err(LoadError::download(format!("{file} can't be loaded: the server responded with status {status}")))
        }
        _ if !answer.ok() => Err(LoadError::missing(file)),
        _ => read(file, &answer).await,
    }
}

/// Outside a learning platform, 403 may come from an object store that doesn't have the file.
fn asks_for_login(answer: &Response) -> bool {
    let is_login_page = answer.redirected() && !answer.url().contains(".toml");
    answer.status() == 401 || platform::is_present() && (answer.status() == 403 || is_login_page)
}

/// Falls back from a course's own file to the built-in exercise or workshop task of the same name.
pub(super) async fn or_built_in(own: Result<String, LoadError>, file: &str) -> Result<String, LoadError> {
    let is_missing = |result: &Result<String, LoadError>| result.as_ref().is_err_and(|failure| failure.is_missing);
    if is_missing(&own) {
        for path in [file.to_owned(), format!("workshop/{file}")] {
            let built_in = text(&path).await;
            if !is_missing(&built_in) {
                return built_in;
            }
        }
    }
    own
}

/// Fetches the text at a URL, which may be on another server.
pub(super) async fn foreign(address: &str) -> Result<String, LoadError> {
    let shown = replicarium_engine::text::shortened(address);
    let failed = || {
        LoadError::download(format!(
            "{shown} can't be loaded: the server is unreachable or doesn't allow cross-origin requests (CORS)"
        ))
    };
    let answer = fetch(address).await.ok_or_else(failed)?;
    if !answer.ok() {
        let message = format!("{shown} can't be loaded: the server responded with status {}", answer.status());
        // Object stores answer 403 for a file that they don't have.
        return Err(LoadError { message, is_missing: matches!(answer.status(), 403 | 404), can_retry: true });
    }
    read(&shown, &answer).await
}

async fn fetch(address: &str) -> Option<Response> {
    let answer = JsFuture::from(start_fetch(address, EXERCISE_SIZE_LIMIT_BYTES).ok()?).await.ok()?;
    answer.dyn_into().ok()
}

/// Reads a response in chunks, up to the size limit of an exercise.
async fn read(file: &str, answer: &Response) -> Result<String, LoadError> {
    let broken = || LoadError::download(format!("the download of {file} was interrupted"));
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
            return Err(format!("{file}: expected at most {EXERCISE_SIZE_LIMIT_BYTES} bytes").into());
        }
    }
    Ok(replicarium_scenario::decode_text(file, &bytes).map_err(|error| error.to_string())?)
}
