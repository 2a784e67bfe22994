//! Where the project's files are, and what its lock file pins.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use toml_edit::{DocumentMut, Item};

/// The checkout this tool works on.
#[derive(Clone)]
pub struct Project {
    root: PathBuf,
    dist: PathBuf,
    optimized: Optimized,
}

/// Which programs of a site are optimized for size. The others are quick builds.
#[derive(Clone, Copy)]
pub enum Optimized {
    All,
    /// The lab of such a site is a quick build, but split like the optimized one.
    FrontPage,
    Nothing,
}

/// What a quick site is for. Each use has its own folder, because a build begins by emptying it.
#[derive(Clone, Copy)]
pub enum SiteUse {
    Served,
    Tested,
    Packaged,
}

impl Project {
    /// Finds the checkout from the current folder upwards.
    pub fn find() -> Result<Self> {
        let here = env::current_dir().context("the current folder can't be read")?;
        let root = here
            .ancestors()
            .find(|folder| folder.join("xtask").join("Cargo.toml").is_file())
            .context("this is not inside a checkout of the project: no xtask folder was found upwards from here")?;
        Ok(Self { root: root.to_owned(), dist: root.join("dist"), optimized: Optimized::All })
    }

    /// The same checkout with its site in cargo's folder, so that a quick build never replaces one to be published.
    pub fn with_quick_site(&self, site_use: SiteUse) -> Self {
        let folder = match site_use {
            SiteUse::Served => "site",
            SiteUse::Tested => "test-site",
            SiteUse::Packaged => "npm-site",
        };
        Self { root: self.root.clone(), dist: self.target().join(folder), optimized: Optimized::Nothing }
    }

    /// The same checkout with a quick site whose lab is split, and whose front page is the optimized one of `dist/`.
    pub fn with_smoke_site(&self) -> Self {
        Self { root: self.root.clone(), dist: self.target().join("smoke-site"), optimized: Optimized::FrontPage }
    }

    /// The same site in another folder. Its programs are not made again.
    pub fn with_site_in(&self, dist: PathBuf) -> Self {
        Self { root: self.root.clone(), dist, optimized: self.optimized }
    }

    pub fn optimized(&self) -> Optimized {
        self.optimized
    }

    /// The top folder of the checkout.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// The folder the static site is built into.
    pub fn dist(&self) -> PathBuf {
        self.dist.clone()
    }

    /// The folder cargo builds into by default.
    pub fn target(&self) -> PathBuf {
        env::var_os("CARGO_TARGET_DIR").map_or_else(|| self.root.join("target"), |dir| self.root.join(dir))
    }

    /// The version of `package` that `Cargo.lock` pins.
    pub fn locked_version(&self, package: &str) -> Result<String> {
        let path = self.root.join("Cargo.lock");
        let text = fs::read_to_string(&path).with_context(|| format!("{} can't be read", path.display()))?;
        locked_version(&text, package)
    }
}

/// The cache for the tools that the project installs for itself.
pub fn cache() -> PathBuf {
    let base = env::var_os("XDG_CACHE_HOME")
        .filter(|dir| !dir.is_empty())
        .map(PathBuf::from)
        .or_else(|| env::home_dir().map(|home| home.join(".cache")))
        .unwrap_or_else(env::temp_dir);
    base.join("replicarium")
}

/// The folder in the cache for programs that are downloaded or compiled.
pub fn tools() -> PathBuf {
    cache().join("bin")
}

/// The Node in the cache. It exists only if the user had none that works.
pub fn node() -> PathBuf {
    cache().join("node-26")
}

/// The folder with `node` and `npm` in an unpacked release of Node.
pub fn node_programs(release: &Path) -> PathBuf {
    if cfg!(windows) { release.to_owned() } else { release.join("bin") }
}

/// The conda environment in the cache. Its programs are in `bin`.
pub fn conda_environment() -> PathBuf {
    cache().join("conda")
}

/// The npm prefix in the cache. Packages are in its `node_modules`.
pub fn npm_prefix() -> PathBuf {
    cache().join("npm")
}

/// Cargo's home folder. The programs that cargo installs are in its `bin`.
pub fn cargo_home() -> Option<PathBuf> {
    env::var_os("CARGO_HOME").map(PathBuf::from).or_else(|| env::home_dir().map(|home| home.join(".cargo")))
}

/// Reads the version of `package` out of a lock file's text.
fn locked_version(lock: &str, package: &str) -> Result<String> {
    let lock: DocumentMut = lock.parse().context("Cargo.lock is not valid TOML")?;
    let packages = lock.get("package").and_then(Item::as_array_of_tables).context("Cargo.lock lists no packages")?;
    packages
        .iter()
        .find(|entry| entry.get("name").and_then(Item::as_str) == Some(package))
        .and_then(|entry| entry.get("version")?.as_str())
        .map(str::to_owned)
        .with_context(|| format!("Cargo.lock does not list {package}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOCK: &str = r#"
version = 4

[[package]]
name = "wasm-bindgen-futures"
version = "0.4.80"

[[package]]
name = "wasm-bindgen"
version = "0.2.130"
"#;

    #[test]
    fn the_top_level_has_what_the_design_requires() {
        let project = Project::find().unwrap();
        for name in ["Cargo.toml", "src", "static", "index.html", "tests", "Trunk.toml", "README.md"] {
            assert!(project.root().join(name).exists(), "the project's design requires {name} at the top level");
        }
        for package in ["wasm-bindgen", "yew", "serde", "gloo", "web-sys", "wasm-bindgen-test"] {
            assert!(project.locked_version(package).is_ok(), "the project's design requires the package {package}");
        }
    }

    #[test]
    fn a_locked_version_is_found_by_the_exact_name() {
        assert_eq!(locked_version(LOCK, "wasm-bindgen").unwrap(), "0.2.130");
    }

    #[test]
    fn a_package_that_is_not_locked_is_an_error() {
        assert!(locked_version(LOCK, "wasm").is_err());
        assert!(locked_version("not a lock file", "wasm").is_err());
    }
}
