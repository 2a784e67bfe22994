//! Generates readable file contents.

use crate::sim::mixed;

/// The maximum size of a generated content: 4 MiB.
pub const CONTENT_LIMIT_BYTES: u64 = 4 * 1024 * 1024;

/// The vocabulary.
const WORDS: [&str; 64] = [
    "a", "the", "one", "two", "and", "or", "of", "in", "on", "by", "at", "to", "from", "under", "over", "near", "moss",
    "fern", "leaf", "root", "seed", "stem", "bark", "twig", "frog", "newt", "snail", "ant", "moth", "toad", "mite",
    "worm", "glass", "stone", "sand", "soil", "clay", "dew", "mist", "pond", "lamp", "lid", "jar", "shelf", "green",
    "grey", "small", "old", "new", "damp", "warm", "still", "sits", "grows", "hides", "waits", "drips", "climbs",
    "sleeps", "turns", "keeps", "copies", "finds", "loses",
];
/// Each word padded with spaces. A fixed eight-byte copy is one instruction, while a variable-length copy is a call.
const WORDS_PADDED: [[u8; 8]; 64] = {
    let mut padded = [[b' '; 8]; 64];
    let mut index = 0;
    while index < WORDS.len() {
        padded[index].split_at_mut(WORDS[index].len()).0.copy_from_slice(WORDS[index].as_bytes());
        index += 1;
    }
    padded
};
const WORDS_IN_A_LINE: usize = 10;
const CONSONANTS: &[u8; 16] = b"bdfghjklmnprstvz";
const VOWELS: &[u8; 4] = b"aiou";

/// Generates `size_bytes` bytes of words (at most [`CONTENT_LIMIT_BYTES`]), determined by `salt`.
///
/// The text begins with the salt as four pronounceable words ("proquints", Wilkerson 2009), so different salts give
/// different texts from 23 bytes on. The rest is random words, ten from each step of `SplitMix64` (Steele, Lea and
/// Flood 2014, §5).
#[must_use]
pub fn content_bytes(salt: u64, size_bytes: u64) -> Vec<u8> {
    let size = usize::try_from(size_bytes.min(CONTENT_LIMIT_BYTES)).unwrap_or(0);
    let room = size + WORDS_IN_A_LINE * 8;
    let mut bytes = Vec::with_capacity(room);
    for quarter in [48, 32, 16, 0] {
        // Sixteen bits make a word of five letters: four for each consonant, two for each vowel.
        let bits = salt >> quarter;
        let letters = [(12, true), (10, false), (6, true), (4, false), (0, true)];
        bytes.extend(letters.map(|(shift, consonant)| letter(bits >> shift, consonant)));
        bytes.push(if quarter == 0 { b'\n' } else { b'-' });
    }
    let mut state = salt;
    let mut end = bytes.len();
    bytes.resize(room, 0);
    while end < size {
        let mut bits = next(&mut state);
        for _ in 0..WORDS_IN_A_LINE {
            let word = low_bits(bits, 6);
            if let Some(place) = bytes[end..].first_chunk_mut() {
                *place = WORDS_PADDED[word];
            }
            end += WORDS[word].len() + 1;
            bits >>= 6;
        }
        bytes[end - 1] = b'\n';
    }
    bytes.truncate(size);
    bytes
}

fn letter(bits: u64, consonant: bool) -> u8 {
    if consonant { CONSONANTS[low_bits(bits, 4)] } else { VOWELS[low_bits(bits, 2)] }
}

/// The lowest `count` bits as an index.
fn low_bits(bits: u64, count: u32) -> usize {
    usize::try_from(bits & ((1 << count) - 1)).unwrap_or(0)
}

/// The next 64 bits of `SplitMix64`.
fn next(state: &mut u64) -> u64 {
    *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
    mixed(*state)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_content_has_its_size_and_reads_as_words() {
        for size in [0, 1, 22, 23, 24, 100, 4_096, 100_001] {
            let bytes = content_bytes(7, size);
            assert_eq!(bytes.len() as u64, size);
            assert!(bytes.iter().all(|byte| byte.is_ascii_lowercase() || b" -\n".contains(byte)));
        }
        assert_eq!(content_bytes(7, u64::MAX).len() as u64, CONTENT_LIMIT_BYTES);
        assert_eq!(WORDS.iter().collect::<BTreeSet<_>>().len(), 64);
    }

    #[test]
    fn no_word_comes_much_more_often_than_others() {
        let text = String::from_utf8(content_bytes(7, 50_000)).unwrap();
        let mut words: Vec<&str> = text.split_whitespace().skip(1).collect();
        words.pop();
        words.sort_unstable();
        let most = words.chunk_by(|one, next| one == next).map(<[&str]>::len).max();
        assert!(most < Some(words.len() / 32), "{most:?} of {}", words.len());
    }

    #[test]
    fn the_text_begins_with_the_salt() {
        // Wilkerson's examples: 127.0.0.1 is lusab-babad, 63.84.220.193 is gutih-tugad.
        let text = String::from_utf8(content_bytes(0x7f00_0001_3f54_dcc1, 40)).unwrap();
        assert!(text.starts_with("lusab-babad-gutih-tugad\n"), "{text}");
        let texts: BTreeSet<Vec<u8>> = (0..10_000).map(|salt| content_bytes(salt, 23)).collect();
        assert_eq!(texts.len(), 10_000);
        assert_eq!(content_bytes(61, 500), content_bytes(61, 500));
        assert_eq!(content_bytes(61, 500)[..300], content_bytes(61, 300));
    }

    #[test]
    fn the_generator_is_split_mix() {
        // The first outputs for the seed 1234567, as its authors' program gives them.
        let mut state = 1_234_567;
        assert_eq!([next(&mut state), next(&mut state)], [6_457_827_717_110_365_317, 3_203_168_211_198_807_973]);
    }
}
