//! The sizes of what a visitor downloads.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::process::{command, output};

/// Has Node, which the set-up has got, tell the sizes of files. In this program, which isn't optimized, it takes a minute.
const MEASURE: &str = "
    const { brotliCompressSync, gzipSync } = require('node:zlib');
    for (const file of process.argv.slice(1)) {
      const bytes = require('node:fs').readFileSync(file);
      console.log(bytes.length, gzipSync(bytes, { level: 9 }).length, brotliCompressSync(bytes).length);
    }";

/// Bytes as they are, gzipped at level 9, and by brotli at level 11.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Size {
    raw: usize,
    gzip: usize,
    brotli: usize,
}

/// Prints a table of the Wasm and JavaScript files below `folder`.
pub fn print(folder: &Path) -> Result<()> {
    let mut files = Vec::new();
    collect(folder, &mut files)?;
    files.sort();
    let mut total = Size::default();
    println!("\n{:<50} {:>11} {:>11} {:>11}", "", "raw", "gzip -9", "brotli 11");
    for (file, size) in files.iter().zip(measure(&files)?) {
        total.raw += size.raw;
        total.gzip += size.gzip;
        total.brotli += size.brotli;
        print_row(&file.strip_prefix(folder).unwrap_or(file).display().to_string(), size);
    }
    print_row("together", total);
    Ok(())
}

/// What a visitor downloads, in thousands of bytes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Transfer {
    /// The part of the program that the page opens with, as it is and packed by brotli.
    pub wasm: [f64; 2],
    /// The part that is fetched once the page runs.
    pub later: [f64; 2],
    /// Everything else, as it is and packed by brotli.
    pub rest: [f64; 2],
}

/// What a visitor of the page in a folder downloads.
pub fn transfer(folder: &Path) -> Result<Transfer> {
    let mut transfer = Transfer::default();
    let mut files = entries(folder)?;
    files.retain(|path| path.is_file());
    for (path, size) in files.iter().zip(measure(&files)?) {
        let name = path.to_string_lossy();
        // The worker is fetched when everything else has long been there.
        let part = if ["_later.wasm", "offline.js", "offline.json"].iter().any(|end| name.ends_with(end)) {
            &mut transfer.later
        } else if name.ends_with(".wasm") {
            &mut transfer.wasm
        } else {
            &mut transfer.rest
        };
        for (sum, bytes) in part.iter_mut().zip([size.raw, size.brotli]) {
            #[expect(clippy::cast_precision_loss, reason = "some million bytes")]
            let kilobytes = bytes as f64 / 1_000.0;
            *sum += kilobytes;
        }
    }
    Ok(transfer)
}

fn print_row(name: &str, size: Size) {
    println!("{name:<50} {:>11} {:>11} {:>11}", kilobytes(size.raw), kilobytes(size.gzip), kilobytes(size.brotli));
}

/// Thousands of bytes with one digit after the point.
fn kilobytes(bytes: usize) -> String {
    let tenths = (bytes + 50) / 100;
    format!("{}.{} kB", tenths / 10, tenths % 10)
}

fn entries(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    entries.with_context(|| format!("{} can't be read", folder.display()))
}

fn collect(folder: &Path, files: &mut Vec<PathBuf>) -> Result<()> {
    for path in entries(folder)? {
        if path.is_dir() {
            collect(&path, files)?;
        } else if path.extension().is_some_and(|extension| extension == "wasm" || extension == "js") {
            files.push(path);
        }
    }
    Ok(())
}

/// The size of each file.
fn measure(files: &[PathBuf]) -> Result<Vec<Size>> {
    let told =
        output(command("node").args(["--eval", MEASURE, "--"]).args(files)).context("node can't pack the files")?;
    told.lines().map(size).collect::<Option<_>>().with_context(|| format!("node told no sizes: {told}"))
}

fn size(line: &str) -> Option<Size> {
    let mut numbers = line.split(' ').map(|number| number.parse().ok());
    Some(Size { raw: numbers.next()??, gzip: numbers.next()??, brotli: numbers.next()?? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kilobytes_are_rounded_to_a_tenth() {
        assert_eq!(kilobytes(0), "0.0 kB");
        assert_eq!(kilobytes(49_960), "50.0 kB");
        assert_eq!(kilobytes(163_240), "163.2 kB");
    }

    #[test]
    fn sizes_are_read_from_a_line() {
        assert_eq!(size("300 20 10"), Some(Size { raw: 300, gzip: 20, brotli: 10 }));
        assert_eq!(size("300 20"), None);
    }
}
