//! The npm package's command. `npm/cli/host.js` is the other half.

use std::ffi::OsString;
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow};
use js_sys::{Array, Error, Function, Reflect, Uint8Array};
use replicarium_classroom::{FileKind, Host, Metadata};
use replicarium_cli::Host as _;
use serde::de::DeserializeOwned;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast as _, JsValue};

use super::guard::guarded;

/// Runs a command and returns its exit code. It is internal to the package, so it has no TypeScript type.
#[wasm_bindgen(js_name = __runCommand, skip_typescript)]
pub fn run_command(arguments: JsValue, host: JsValue) -> Result<u8, Error> {
    guarded(|| {
        let arguments: Vec<String> = from_js(arguments).map_err(super::convert::error)?;
        let arguments: Vec<OsString> = arguments.into_iter().map(OsString::from).collect();
        Ok(replicarium_cli::run(&NodeHost(host), &arguments))
    })
}

fn from_js<T: DeserializeOwned>(value: JsValue) -> Result<T> {
    serde_wasm_bindgen::from_value(value).map_err(|error| anyhow!("{error}"))
}

fn path_to_js(path: &Path) -> JsValue {
    JsValue::from_str(&path.to_string_lossy())
}

#[derive(Clone)]
struct NodeHost(JsValue);

impl NodeHost {
    fn call(&self, method: &str, arguments: &[JsValue]) -> io::Result<JsValue> {
        let function = Reflect::get(&self.0, &method.into()).ok().and_then(|value| value.dyn_into::<Function>().ok());
        let function = function.ok_or_else(|| io::Error::other(format!("the host has no method {method}")))?;
        function.apply(&self.0, &arguments.iter().collect::<Array>()).map_err(|thrown| {
            let field = |name: &str| Reflect::get(&thrown, &name.into()).ok()?.as_string();
            let kind = match field("code").as_deref() {
                Some("ENOENT") => ErrorKind::NotFound,
                Some("EACCES") => ErrorKind::PermissionDenied,
                Some("EPIPE") => ErrorKind::BrokenPipe,
                _ => ErrorKind::Other,
            };
            io::Error::new(kind, field("message").unwrap_or_else(|| format!("{method} failed")))
        })
    }

    fn stream(&self, descriptor: impl Into<JsValue>) -> Stream {
        Stream { host: self.clone(), descriptor: descriptor.into() }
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
        let mut bytes = Vec::new();
        self.open(path)?.take(limit as u64).read_to_end(&mut bytes)?;
        Ok(bytes)
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> Result<()> {
        Ok(replicarium_cli::write_file(self, path, |file| file.write_all(bytes))?)
    }

    fn print(&self, text: &str) -> Result<()> {
        replicarium_cli::print(self, text)
    }

    fn log(&self, line: &str) {
        // If the standard error is closed, there is nowhere to report that.
        let _ = self.standard_error().write_all(format!("{line}\n").as_bytes());
    }

    fn built_in_exercises(&self) -> Result<Vec<(String, String)>> {
        from_js(self.call("builtInExercises", &[])?)
    }

    fn bundled_site(&self) -> Option<PathBuf> {
        self.call("bundledSite", &[]).ok()?.as_string().map(PathBuf::from)
    }

    fn run_jobs(&self, count: usize, unit: &str, _: Option<u16>, job: &(dyn Fn(usize) + Sync)) -> Result<()> {
        self.watch_signals()?;
        for index in (0..count).take_while(|_| !self.is_interrupted()) {
            self.show_progress(index, count, unit);
            job(index);
        }
        self.clear_progress();
        Ok(())
    }

    /// `threads.js` hands out the numbers, and takes each result with the request for the next.
    fn run_jobs_apart(
        &self,
        count: usize,
        threads: Option<u16>,
        job: &dyn Fn(usize) -> String,
    ) -> Result<Option<Vec<String>>> {
        self.watch_signals()?;
        let mut next = self.call("startJobs", &[count.into(), threads.into()])?;
        while let Some(index) = from_js::<Option<usize>>(next)? {
            self.show_progress(index, count, "done");
            next = self.call("finishJob", &[index.into(), job(index).into()])?;
        }
        self.clear_progress();
        from_js(self.call("jobResults", &[])?)
    }

    fn is_interrupted(&self) -> bool {
        self.signal().is_some()
    }
}

impl replicarium_cli::Host for NodeHost {
    fn open(&self, path: &Path) -> io::Result<Box<dyn Read>> {
        Ok(Box::new(self.stream(self.call("open", &[path_to_js(path)])?)))
    }

    fn create(&self, path: &Path) -> io::Result<Box<dyn Write>> {
        Ok(Box::new(self.stream(self.call("create", &[path_to_js(path)])?)))
    }

    fn create_new(&self, path: &Path) -> io::Result<Box<dyn Write>> {
        Ok(Box::new(self.stream(self.call("createNew", &[path_to_js(path)])?)))
    }

    fn replace(&self, new: &Path, path: &Path) -> io::Result<()> {
        self.call("replace", &[path_to_js(new), path_to_js(path)]).map(drop)
    }

    fn is_write_protected(&self, path: &Path) -> bool {
        self.call("isWriteProtected", &[path_to_js(path)]).is_ok_and(|answer| answer.is_truthy())
    }

    fn remove(&self, path: &Path) {
        let _ = self.call("remove", &[path_to_js(path)]);
    }

    fn create_folder(&self, path: &Path) -> io::Result<()> {
        self.call("createFolder", &[path_to_js(path)]).map(drop)
    }

    fn canonical_path(&self, path: &Path) -> Option<PathBuf> {
        self.call("canonicalPath", &[path_to_js(path)]).ok()?.as_string().map(PathBuf::from)
    }

    fn standard_input(&self) -> Box<dyn Read> {
        Box::new(self.stream(0))
    }

    fn standard_output(&self) -> Box<dyn Write> {
        Box::new(self.stream(1))
    }

    fn standard_error(&self) -> Box<dyn Write> {
        Box::new(self.stream(2))
    }

    fn watch_signals(&self) -> Result<()> {
        self.call("watchSignals", &[])?;
        Ok(())
    }

    fn signal(&self) -> Option<u8> {
        from_js(self.call("signal", &[]).ok()?).ok()?
    }

    fn show_progress(&self, done: usize, total: usize, unit: &str) {
        // The command doesn't depend on its progress being shown.
        let _ = self.call("showProgress", &[format!("{done} of {total} {unit}").into()]);
    }

    fn clear_progress(&self) {
        let _ = self.call("clearProgress", &[]);
    }
}

/// An open file or a standard stream.
struct Stream {
    host: NodeHost,
    descriptor: JsValue,
}

impl Read for Stream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let bytes: Uint8Array = self.host.call("readBytes", &[self.descriptor.clone(), buffer.len().into()])?.into();
        let length = bytes.length() as usize;
        bytes.copy_to(&mut buffer[..length]);
        Ok(length)
    }
}

impl Write for Stream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.host.call("writeBytes", &[self.descriptor.clone(), Uint8Array::from(bytes).into()])?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Drop for Stream {
    fn drop(&mut self) {
        // Like `File`, it can't report an error here.
        let _ = self.host.call("close", std::slice::from_ref(&self.descriptor));
    }
}
