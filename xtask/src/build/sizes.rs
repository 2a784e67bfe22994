//! The sizes of what a visitor downloads, and their budgets.

use std::io::Write as _;
use std::path::Path;

use anyhow::{Result, ensure};
use flate2::Compression;
use flate2::write::GzEncoder;

use crate::system::files;
use crate::tally::Tally;

/// What a visitor downloads at one time.
struct Download {
    name: &'static str,
    /// The beginnings of the paths of its files.
    paths: &'static [&'static str],
    /// Bytes with gzip.
    budget: usize,
}

const FRONT_PAGE: [Download; 3] = [
    Download { name: "front page", paths: &["index.html", "figure/program-", "figure/wasm_split-"], budget: 1_260_000 },
    Download {
        name: "figure of a link",
        paths: &[
            "figure/figure.js",
            "figure/program-",
            "figure/wasm_split-",
            "figure/split_stories-",
            "figure/split_stage-",
            "figure/chunk_",
        ],
        budget: 2_250_000,
    },
    Download {
        name: "all parts that are loaded on demand",
        paths: &["figure/split_", "figure/chunk_"],
        budget: 2_060_000,
    },
];

const OTHER_VIEWS: [Download; 3] = [
    Download {
        name: "course map and lessons",
        paths: &["index.html", "lab-", "playground-", "wasm_split-"],
        budget: 2_850_000,
    },
    Download { name: "parts of the lab and the course", paths: &["split_", "chunk_"], budget: 1_040_000 },
    Download { name: "durability calculator", paths: &["nines/"], budget: 140_000 },
];

/// Prints the sizes of the scripts and the Wasm at the top of `folder`.
pub fn print(folder: &Path) -> Result<()> {
    let mut names = files::below(folder)?;
    names
        .retain(|name| !name.contains('/') && (files::has_extension(name, "wasm") || files::has_extension(name, "js")));
    print_table("", folder, &names).map(drop)
}

/// Prints the size of each download of the optimized site beside its budget, and counts those that keep it.
pub fn check_site(dist: &Path) -> Result<Tally> {
    let mut tally = check_front_page(dist)?;
    tally.add(check(dist, &OTHER_VIEWS)?);
    Ok(tally)
}

/// Checks only the downloads of the front page and its parts.
pub fn check_front_page(dist: &Path) -> Result<Tally> {
    check(dist, &FRONT_PAGE)
}

fn check(dist: &Path, downloads: &[Download]) -> Result<Tally> {
    let all = files::below(dist)?;
    let mut tally = Tally::default();
    for &Download { name, paths, budget } in downloads {
        let is_part = |file: &&String| paths.iter().any(|start| file.starts_with(start));
        let names: Vec<String> = all.iter().filter(is_part).cloned().collect();
        ensure!(names.iter().any(|name| files::has_extension(name, "wasm")), "the site has no Wasm for: {name}");
        let is_within = print_table(name, dist, &names)? <= budget;
        println!("{:<50} {:>23}{}", "budget", kilobytes(budget), if is_within { "" } else { ", exceeded" });
        tally.add(Tally::single(is_within));
    }
    Ok(tally)
}

/// Prints each file's size, raw and with gzip. Returns the total with gzip.
fn print_table(title: &str, folder: &Path, names: &[String]) -> Result<usize> {
    let mut total = 0;
    let mut total_gzipped = 0;
    println!("\n{title:<50} {:>11} {:>11}", "raw", "gzip -9");
    for name in names {
        let bytes = files::read(&folder.join(name))?;
        let gzipped = gzipped_size(&bytes)?;
        total += bytes.len();
        total_gzipped += gzipped;
        print_row(name, bytes.len(), gzipped);
    }
    print_row("together", total, total_gzipped);
    Ok(total_gzipped)
}

fn gzipped_size(bytes: &[u8]) -> Result<usize> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    gzip.write_all(bytes)?;
    Ok(gzip.finish()?.len())
}

fn print_row(name: &str, raw: usize, gzipped: usize) {
    println!("{name:<50} {:>11} {:>11}", kilobytes(raw), kilobytes(gzipped));
}

/// Thousands of bytes with one digit after the point.
fn kilobytes(bytes: usize) -> String {
    let tenths = (bytes + 50) / 100;
    format!("{}.{} kB", tenths / 10, tenths % 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_download_over_its_budget_fails() {
        let site = tempfile::tempdir().unwrap();
        for name in [
            "figure/program-1_bg.wasm",
            "figure/split_stories-1.wasm",
            "playground-1_bg.wasm",
            "split_lab-1.wasm",
            "nines/a.wasm",
        ] {
            files::write(&site.path().join(name), "wasm").unwrap();
        }
        assert_eq!(check_site(site.path()).unwrap(), Tally { passed: 6, failed: 0, ..Tally::default() });
        let mut state = 1_u64;
        let noise = std::iter::repeat_with(|| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            state.to_be_bytes()[0]
        });
        files::write(&site.path().join("nines/b.js"), noise.take(OTHER_VIEWS[2].budget).collect::<Vec<_>>()).unwrap();
        assert_eq!(check_site(site.path()).unwrap(), Tally { passed: 5, failed: 1, ..Tally::default() });
    }

    #[test]
    fn kilobytes_are_rounded_to_a_tenth() {
        assert_eq!(kilobytes(0), "0.0 kB");
        assert_eq!(kilobytes(49_960), "50.0 kB");
        assert_eq!(kilobytes(163_240), "163.2 kB");
    }
}
