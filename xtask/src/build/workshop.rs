//! Adds the workshop to the site: its page, and the libraries that it loads.

use anyhow::Result;

use crate::build::programs::LAB;
use crate::build::site;
use crate::project::Project;
use crate::setup::{self, Library};
use crate::system::files;

const FOLDER: &str = "workshop";

/// The offline worker's list is written before this, so a visit to the lab doesn't download the workshop.
pub fn add(project: &Project) -> Result<()> {
    let sources = project.root().join("static").join(FOLDER);
    let folder = project.dist().join(FOLDER);
    let libraries = Library::all();
    let lab = site::names(project, &LAB)?;
    for name in files::below(&sources)? {
        let text = site::renamed(&files::read_text(&sources.join(&name))?, &lab);
        files::write(&folder.join(name), with_addresses(&text, &libraries, "./lib"))?;
    }
    site::add_header(project, &format!("{FOLDER}/index.html"))?;
    if !setup::libraries()? {
        return Ok(());
    }
    for library in &libraries {
        for file in library.files.iter().chain(&["LICENSE"]) {
            let from = library.folder().join(file);
            let to = folder.join("lib").join(address(library, file));
            if files::has_extension(file, "wasm") {
                files::copy(&from, &to)?;
            } else {
                // Some hosts don't know the media type of `.mjs`.
                let text = files::read_text(&from)?.replace(".mjs\"", ".js\"");
                let code = text.lines().filter(|line| !line.starts_with("//# sourceMappingURL"));
                files::write(&to, with_addresses(&code.collect::<Vec<_>>().join("\n"), &libraries, ".."))?;
            }
        }
    }
    Ok(())
}

/// Where a library's file is, below `lib/`.
fn address(library: &Library, file: &str) -> String {
    let name = file.rsplit('/').next().unwrap_or(file).replace(".mjs", ".js").replace("LICENSE", "LICENSE.txt");
    format!("{}/{name}", library.name.replace('@', "").replace('/', "-"))
}

/// Code that imports libraries by address. An import map would not reach workers, or other people's pages.
fn with_addresses(code: &str, libraries: &[Library], lib: &str) -> String {
    libraries.iter().fold(code.to_owned(), |code, library| {
        let name = library.name;
        let main = format!("from \"{lib}/{}\"", address(library, library.files[0]));
        let for_browsers = format!("\"{lib}/{}\"", address(library, "emscripten-module.browser.js"));
        [format!("from \"{name}\""), format!("from\"{name}\""), format!("from '{name}'")]
            .iter()
            .fold(code, |code, import| code.replace(import, &main))
            .replace(&format!("\"{name}/emscripten-module\""), &for_browsers)
    })
}
