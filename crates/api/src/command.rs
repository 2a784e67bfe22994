//! `grade`, `lint` and `package` for the npm package's command. `npm/cli/host.js` is the other half.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow};
use js_sys::{Array, Error, Function, Reflect, Uint8Array};
use replicarium_classroom::{FileKind, Host, Metadata, run_arguments};
use serde::de::DeserializeOwned;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast as _, JsValue};

use super::guard::guarded;

/// Runs a command and returns its exit code. It is internal to the package, so it has no TypeScript type.
#[wasm_bindgen(js_name = __runCommand, skip_typescript)]
pub fn run_command(arguments: JsValue, host: JsValue) -> Result<u8, Error> {
    guarded(|| {
        let arguments: Vec<String> = from_js(arguments).map_err(super::convert::error)?;
        Ok(run_arguments(&NodeHost(host), &arguments))
    })
}

fn from_js<T: DeserializeOwned>(value: JsValue) -> Result<T> {
    serde_wasm_bindgen::from_value(value).map_err(|error| anyhow!("{error}"))
}

fn path_to_js(path: &Path) -> JsValue {
    JsValue::from_str(&path.to_string_lossy())
}

struct NodeHost(JsValue);

impl NodeHost {
    fn call(&self, method: &str, arguments: &[JsValue]) -> Result<JsValue> {
        let function = Reflect::get(&self.0, &method.into()).ok().and_then(|value| value.dyn_into::<Function>().ok());
        let function = function.with_context(|| format!("the host has no method {method}"))?;
        function.apply(&self.0, &arguments.iter().collect::<Array>()).map_err(|thrown| {
            let message = Reflect::get(&thrown, &"message".into()).ok().and_then(|message| message.as_string());
            anyhow!(message.unwrap_or_else(|| format!("{method} failed")))
        })
    }
}

impl Host for NodeHost {
    fn metadata(&self, path: &Path) -> Result<Metadata> {
        let (kind, size, is_link): (String, u64, bool) = from_js(self.call("metadata", &[path_to_js(path)])?)?;
        let kind = match kind.as_str() {
            "file" => FileKind::File,
            "folder" => FileKind::Folder,
            _ => FileKind::Other,
        };
        Ok(Metadata { kind, size, is_link })
    }

    fn list(&self, folder: &Path) -> Result<Vec<OsString>> {
        let names: Vec<String> = from_js(self.call("list", &[path_to_js(folder)])?)?;
        Ok(names.into_iter().map(OsString::from).collect())
    }

    fn read(&self, path: &Path, limit: usize) -> Result<Vec<u8>> {
        let bytes = self.call("read", &[path_to_js(path), limit.into()])?;
        Ok(bytes.dyn_ref::<Uint8Array>().context("the host returned no bytes")?.to_vec())
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> Result<()> {
        self.call("write", &[path_to_js(path), Uint8Array::from(bytes).into()]).map(drop)
    }

    fn print(&self, text: &str) -> Result<()> {
        self.call("print", &[text.into()]).map(drop)
    }

    fn log(&self, line: &str) {
        // If the standard error is closed, there is nowhere to report that.
        let _ = self.call("log", &[line.into()]);
    }

    fn built_in_exercises(&self) -> Result<Vec<(String, String)>> {
        from_js(self.call("builtInExercises", &[])?)
    }

    fn bundled_site(&self) -> Option<PathBuf> {
        self.call("bundledSite", &[]).ok()?.as_string().map(PathBuf::from)
    }

    fn run_jobs(&self, count: usize, _: &str, _: Option<u16>, job: &(dyn Fn(usize) + Sync)) -> Result<()> {
        (0..count).for_each(job);
        Ok(())
    }

    /// `threads.js` hands out the numbers, and takes each result with the request for the next.
    fn run_jobs_apart(
        &self,
        count: usize,
        threads: Option<u16>,
        job: &dyn Fn(usize) -> String,
    ) -> Result<Option<Vec<String>>> {
        let mut next = self.call("startJobs", &[count.into(), threads.into()])?;
        while let Some(index) = from_js::<Option<usize>>(next)? {
            next = self.call("finishJob", &[index.into(), job(index).into()])?;
        }
        from_js(self.call("jobResults", &[])?)
    }

    /// Ctrl+C ends Node at once.
    fn is_interrupted(&self) -> bool {
        false
    }
}
