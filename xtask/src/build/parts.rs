//! Splits a program into the parts that are downloaded on demand, and adapts the splitter's loader.
//!
//! Code that several parts share goes into *chunks*, one for each set of parts. Most chunks are tiny.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};

use crate::setup;
use crate::system::files;
use crate::system::process::{command, run};

const LOADER: &str = "__wasm_split.js";

/// Below this size, a request takes longer than the download.
const SMALL_CHUNK_BYTES: usize = 26_000;
/// A Wasm module without code, which has each small chunk as a custom section.
const BUNDLE: &str = "chunk_small.wasm";

const DOWNLOAD: &str = include_str!("../../../static/workshop/download.js");

/// Vite inlines the smallest parts as `data:` addresses, which a content security policy forbids fetching.
const FETCH_PART: &str = r#"
async function fetchPart(url) {
    if (url.protocol !== "data:") return fetchUnlessStalled(url);
    return new Response(Uint8Array.from(atob(url.pathname.split(",")[1]), (letter) => letter.charCodeAt(0)));
}
"#;

const FETCH_SMALL_CHUNK: &str = r#"
let bundle;
async function fetchSmallChunk(name) {
    const download = async () => (await fetchPart(new URL("./chunk_small.wasm", import.meta.url))).arrayBuffer();
    const attempt = (bundle ??= download().then((bytes) => WebAssembly.compile(bytes)));
    try {
        return new Response(WebAssembly.Module.customSections(await attempt, name)[0]);
    } catch (error) {
        if (bundle === attempt) bundle = undefined;
        throw error;
    }
}
"#;

/// Writes the parts and their loader into `folder`, and returns the path of the main part.
pub fn split(built: &Path, folder: &Path, stem: &str) -> Result<PathBuf> {
    run(command(setup::SPLITTER).arg(built).arg(folder).args(["--out-name", stem]))?;
    let mut loader = files::read_text(&folder.join(LOADER))?;
    // Like the main part, the others must load from a host that doesn't know Wasm's media type.
    let any_type = "WebAssembly.instantiate(await (await src).arrayBuffer(), imports)";
    replace(&mut loader, "WebAssembly.instantiateStreaming(src, imports)", any_type)?;
    replace(&mut loader, "fetch(new URL(", "fetchPart(new URL(")?;
    // A new attempt may join the download of a chunk that began during an outage, and must not fail with it.
    replace(&mut loader, "deps.map(d => d())", "deps.map(d => d().catch(d))")?;
    // The page reports a failure itself, unless the part was only prefetched or the page is being left.
    replace(&mut loader, "console.error(e)", "console.info(e)")?;
    files::write(&folder.join(LOADER), loader + DOWNLOAD + FETCH_PART)?;
    Ok(folder.join(format!("{stem}.wasm")))
}

/// Replaces the small chunks in `folder` by one file.
pub fn bundle_small_chunks(folder: &Path) -> Result<()> {
    let mut loader = files::read_text(&folder.join(LOADER))?;
    let mut bundle = wasm_encoder::Module::new();
    let mut has_chunks = false;
    for file in files::below(folder)?.iter().filter(|file| file.starts_with("chunk_")) {
        let path = folder.join(file);
        let chunk = files::read(&path)?;
        if chunk.len() >= SMALL_CHUNK_BYTES {
            continue;
        }
        let name = file.trim_end_matches(".wasm");
        let own_request = format!("fetchPart(new URL(\"./{file}\", import.meta.url))");
        replace(&mut loader, &own_request, &format!("fetchSmallChunk(\"{name}\")"))?;
        bundle.section(&wasm_encoder::CustomSection { name: name.into(), data: chunk.into() });
        fs::remove_file(&path).with_context(|| format!("{} can't be removed", path.display()))?;
        has_chunks = true;
    }
    if has_chunks {
        files::write(&folder.join(BUNDLE), bundle.finish())?;
        files::write(&folder.join(LOADER), loader + FETCH_SMALL_CHUNK)?;
    }
    Ok(())
}

fn replace(loader: &mut String, old: &str, new: &str) -> Result<()> {
    ensure!(loader.contains(old), "the splitter's loader has no `{old}`");
    *loader = loader.replace(old, new);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_small_chunks_are_bundled() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        let sizes = [("chunk_1.wasm", 3), ("chunk_2.wasm", SMALL_CHUNK_BYTES), ("split_a.wasm", 3)];
        let mut loader = String::new();
        for (name, size) in sizes {
            files::write(&folder.join(name), vec![7; size]).unwrap();
            loader.extend(["fetchPart(new URL(\"./", name, "\", import.meta.url));"]);
        }
        files::write(&folder.join(LOADER), loader).unwrap();

        bundle_small_chunks(folder).unwrap();

        assert_eq!(files::below(folder).unwrap(), [LOADER, "chunk_2.wasm", BUNDLE, "split_a.wasm"]);
        assert_eq!(files::read(&folder.join(BUNDLE)).unwrap(), b"\0asm\x01\0\0\0\0\x0b\x07chunk_1\x07\x07\x07");
        let loader = files::read_text(&folder.join(LOADER)).unwrap();
        assert!(loader.starts_with("fetchSmallChunk(\"chunk_1\");fetchPart(new URL(\"./chunk_2.wasm\""), "{loader}");
    }
}
