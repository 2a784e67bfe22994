//! Puts the programs and the static files together as the site.

mod header;
mod stories;

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest as _, Sha256};

use crate::build::programs::{self, LAB, NINES, Program, SIMPLE_VIEW};
use crate::build::{notices, offline, student_copies};
use crate::project::Project;
use crate::system::files;

/// The files of `static/` that are published as they are.
const COPIES: [&str; 4] = ["article.css", "article.js", "favicon.svg", "site/preview.png"];
/// The files of `static/` that are published with their imports in place.
const INLINED: [&str; 3] = ["site/header.js", "site/site.css", "embed/launch.css"];
const TYPEFACE: &str = "crates/stage/src/style/figtree.woff2";
const ARTICLES: [&str; 2] = ["article.html", "article-2.html"];

/// Writes a site whose front page works. Its lab says that it is still being compiled.
pub fn begin(project: &Project) -> Result<()> {
    let site = project.dist();
    let sources = project.root().join("static");
    files::empty(&site)?;
    for name in COPIES.iter().chain(&ARTICLES) {
        files::write(&site.join(name), files::read(&sources.join(name))?)?;
    }
    files::write(&site.join("site/figtree.woff2"), files::read(&project.root().join(TYPEFACE))?)?;
    notices::add_to_site(project)?;
    files::copy_folder(&sources.join("embed"), &site.join("embed"))?;
    for name in INLINED {
        let source = sources.join(name);
        let folder = source.parent().unwrap_or(&sources);
        files::write(&site.join(name), inline(folder, &files::read_text(&source)?, &mut Vec::new())?)?;
    }
    files::copy_folder(&project.root().join("exercises"), &site.join("exercises"))?;
    student_copies::replace_exercises(&site.join("exercises"))?;
    let styles = inline(&sources, &files::read_text(&sources.join("lab.css"))?, &mut Vec::new())?;
    let styles_name = with_checksum("lab.css", &checksum([styles.as_bytes()]));
    files::write(&site.join(&styles_name), styles)?;
    let source = files::read_text(&project.root().join("index.html"))?;
    let page: String = source.split_inclusive('\n').filter(|line| !line.contains("data-trunk")).collect();
    let page = without_comment_lines(&inline(&sources, &page, &mut Vec::new())?);
    files::write(&site.join("index.html"), page.replace("./lab.css", &format!("./{styles_name}")))?;
    stories::write_previews(project.root(), &site)?;
    for path in ARTICLES.into_iter().chain(["index.html"]) {
        add_header(project, path)?;
    }
    add_to_page(project, &SIMPLE_VIEW)
}

/// Gives the page at this path of the built site the header, the tags for a link preview, and links to its stories.
pub fn add_header(project: &Project, path: &str) -> Result<()> {
    let file = project.dist().join(path);
    let template = project.root().join("static/site/header.html");
    let links = stories::links_back(project.root(), path)?;
    let page = files::read_text(&file)?.replacen("</main>", &format!("{links}</main>"), 1);
    let page = header::add(&page, path, &files::read_text(&template)?);
    files::write(&file, page.with_context(|| format!("{path} can't get the site's header"))?)
}

/// Adds the lab, and then the list of files for use without a network. Nothing may change the files after that.
pub fn finish(project: &Project) -> Result<()> {
    add_to_page(project, &LAB)?;
    offline::add(project)
}

/// Adds a program, and gives the page its names and its size. A host that compresses doesn't report that size.
fn add_to_page(project: &Project, program: &Program) -> Result<()> {
    let names = add(project, program)?;
    let index = project.dist().join("index.html");
    let page = files::read_text(&index)?;
    let place = format!("data-bytes=\"{}-size\"", program.stem);
    ensure!(page.matches(&place).count() == 1, "index.html has no place for the size of {}", program.title);
    let size = files::read(&programs::folder(project, program).join(format!("{}_bg.wasm", program.stem)))?.len();
    files::write(&index, renamed(&page, &names).replace(&place, &format!("data-bytes=\"{size}\"")))
}

/// Adds a program and its scripts, and returns each of the program's files with its new name.
///
/// Those names carry a checksum, so that a cache can't mix two versions. The addresses of the scripts stay.
pub fn add(project: &Project, program: &Program) -> Result<Vec<(String, String)>> {
    let built = programs::folder(project, program);
    let folder = project.dist().join(program.folder);
    let names = names(project, program)?;
    for (old, name) in &names {
        let content = files::read(&built.join(old))?;
        if files::has_extension(name, "js") {
            files::write(&folder.join(name), renamed(&String::from_utf8(content)?, &names))?;
        } else {
            files::write(&folder.join(name), content)?;
        }
    }
    let sources = project.root().join("static").join(program.folder);
    for name in program.scripts {
        let mut known = Vec::new();
        let text = files::read_text(&sources.join(name))?;
        files::write(&folder.join(name), renamed(&inline(&sources, &text, &mut known)?, &names))?;
    }
    if program.folder == NINES.folder {
        add_header(project, "nines/index.html")?;
    }
    Ok(names)
}

/// Each of a program's files, with its name in the site.
pub fn names(project: &Project, program: &Program) -> Result<Vec<(String, String)>> {
    let built = programs::folder(project, program);
    let names = files::below(&built)?;
    let contents = names.iter().map(|name| files::read(&built.join(name))).collect::<Result<Vec<_>>>()?;
    let checksum = checksum(contents.iter().map(Vec::as_slice));
    Ok(names.into_iter().map(|name| (name.clone(), with_checksum(&name, &checksum))).collect())
}

fn checksum<'a>(contents: impl IntoIterator<Item = &'a [u8]>) -> String {
    let digest = contents.into_iter().fold(Sha256::new(), Sha256::chain_update).finalize();
    format!("{:016x}", digest.iter().take(8).fold(0, |sum: u64, byte| sum << 8 | u64::from(*byte)))
}

/// GitHub Pages leaves out a file whose name starts with an underscore, as that of the splitter's loader does.
fn with_checksum(name: &str, checksum: &str) -> String {
    let (stem, ending) = name.split_at(name.find("_bg.").or(name.rfind('.')).unwrap_or(name.len()));
    format!("{}-{checksum}{ending}", stem.trim_start_matches('_'))
}

/// A text with the new names in its addresses. Bindings also use an address as the key of the Wasm's imports from it,
/// and that has to stay.
pub fn renamed(text: &str, names: &[(String, String)]) -> String {
    names.iter().fold(text.to_owned(), |text, (old, new)| {
        text.replace(&format!("/{old}\""), &format!("/{new}\"")).replace(&format!("/{new}\":"), &format!("/{old}\":"))
    })
}

/// A text with the file from `folder` in place of each line that imports one, unless the file is `known` by then.
///
/// The lines are `@import "./a.css";`, `import "./a.js";` and `import { … } from "./a.js";`. A page then needs no further
/// request before it can fetch its program, and a cache can't mix two versions of its parts.
/// `import A from "./a.woff2";` becomes a constant with the font in Base64.
fn inline(folder: &Path, text: &str, known: &mut Vec<PathBuf>) -> Result<String> {
    let inlined = |line: &str| {
        if let Some((constant, name)) = imported_font(line) {
            return Ok(format!("const {constant} = \"{}\";\n", STANDARD.encode(files::read(&folder.join(name))?)));
        }
        let is_import = ["@import \"", "import \"", "import {"].iter().any(|start| line.starts_with(start));
        if !is_import {
            return Ok(line.to_owned());
        }
        let name = line.trim_end().strip_suffix("\";").and_then(|rest| rest.rsplit('"').next());
        match name.map(|name| folder.join(name)) {
            Some(path) if known.contains(&path) => Ok(String::new()),
            Some(path) => {
                known.push(path.clone());
                let text = inline(path.parent().unwrap_or(folder), &files::read_text(&path)?, known)?;
                Ok(text.replace("\nexport ", "\n"))
            }
            None => Ok(line.to_owned()),
        }
    };
    text.split_inclusive('\n').map(inlined).collect()
}

/// Every visitor waits for `index.html`, in which the one-line comments of the scripts and styles would be a tenth.
fn without_comment_lines(text: &str) -> String {
    let is_comment = |line: &str| {
        line.starts_with("//") || (line.starts_with("/*") && matches!(line.split_once("*/"), Some((_, ""))))
    };
    text.split_inclusive('\n').filter(|line| !is_comment(line.trim())).collect()
}

/// The name of the constant, and that of the file.
fn imported_font(line: &str) -> Option<(&str, &str)> {
    let (constant, name) = line.strip_prefix("import ")?.trim_end().strip_suffix("\";")?.split_once(" from \"")?;
    files::has_extension(name, "woff2").then_some((constant, name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_imported_file_is_inlined_once() {
        let folder = tempfile::tempdir().unwrap();
        files::write(&folder.path().join("a.js"), "import { b } from \"./b.js\";\nexport const a = b;\n").unwrap();
        files::write(&folder.path().join("b.js"), "// b\nexport const b = 1;\n").unwrap();
        let text = "import \"./a.js\";\nimport { b } from \"./b.js\";\nimport init from \"./program.js\";\n";
        assert_eq!(
            inline(folder.path(), text, &mut Vec::new()).unwrap(),
            "// b\nconst b = 1;\nconst a = b;\nimport init from \"./program.js\";\n"
        );
        let error = inline(folder.path(), "@import \"./none.css\";\n", &mut Vec::new()).unwrap_err();
        assert!(error.to_string().contains("none.css can't be read"), "{error}");
    }

    #[test]
    fn only_lines_that_are_a_whole_comment_are_dropped() {
        let code = "/** @type {A} */ (a).b(); /* c */\n/*\n d\n */\n* { margin: 0 }\nf(\"https://e\");\n";
        assert_eq!(without_comment_lines(&format!("  // a\n{code}/* b */\n")), code);
    }

    #[test]
    fn addresses_get_the_checksum_and_keys_of_imports_do_not() {
        let names = ["program_bg.wasm", "__split.js"].map(|name| (name.to_owned(), with_checksum(name, "ab")));
        assert_eq!(
            renamed(r#"import * as i from "./__split.js"; f({ "./__split.js": i }, "./program_bg.wasm")"#, &names),
            r#"import * as i from "./split-ab.js"; f({ "./__split.js": i }, "./program-ab_bg.wasm")"#
        );
    }
}
