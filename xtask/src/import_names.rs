//! Replaces the names of a program's imports with numbers.
//!
//! wasm-bindgen ends each of several hundred names with a hash, which gzip can't compress, in the Wasm and again in its
//! script. A number of the same length keeps the names distinct, and moves nothing in the Wasm.

use std::collections::BTreeMap;

const PREFIX: &str = "__wbg_";
const HASH_DIGITS: usize = 16;

/// Renames the imports that the script defines, in both.
pub fn renumber(script: &mut [u8], wasm: &mut [u8]) {
    let text = String::from_utf8_lossy(script).into_owned();
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    let (mut numbers, mut of_length) = (BTreeMap::new(), BTreeMap::new());
    for name in words.filter(|word| word.starts_with(PREFIX)) {
        let Some((_, hash)) = name.rsplit_once('_') else { continue };
        if hash.len() == HASH_DIGITS && hash.bytes().all(|digit| digit.is_ascii_hexdigit()) {
            numbers
                .entry(name)
                .or_insert_with(|| *of_length.entry(name.len()).and_modify(|count| *count += 1).or_insert(0_u32));
        }
    }
    for bytes in [script, wasm] {
        for at in 0..bytes.len() {
            let rest = &mut bytes[at..];
            if rest.starts_with(PREFIX.as_bytes())
                && let Some((name, number)) = numbers.iter().find(|(name, _)| rest.starts_with(name.as_bytes()))
            {
                let digits = name.len() - PREFIX.len();
                rest[PREFIX.len()..name.len()].copy_from_slice(format!("{number:0digits$}").as_bytes());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn overloads_stay_distinct_and_other_names_stay_as_they_are() {
        let mut script = *b"__wbg_new_39ee73ac1e80449a: a, __wbg_new_3bf8c51098cae286: b, __wbg_get_imports";
        let mut wasm = *b"\x1a__wbg_new_3bf8c51098cae286\0";
        super::renumber(&mut script, &mut wasm);
        assert_eq!(&script, b"__wbg_00000000000000000000: a, __wbg_00000000000000000001: b, __wbg_get_imports");
        assert_eq!(&wasm, b"\x1a__wbg_00000000000000000001\0");
    }
}
