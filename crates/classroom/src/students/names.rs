//! Compares names regardless of case, accents, width, punctuation and whether the family name comes first.

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

/// More words than any real name or file name has.
const WORDS_LIMIT: usize = 16;

pub fn words(text: &str) -> Vec<String> {
    // Only the accents of Latin, Greek and Cyrillic letters are dropped. In other scripts, marks tell names apart.
    let plain: String = text.nfkd().filter(|letter| !('\u{300}'..='\u{36f}').contains(letter)).collect();
    let is_separator = |letter: char| !letter.is_alphanumeric() && !is_combining_mark(letter);
    plain.split(is_separator).filter(|word| !word.is_empty()).take(WORDS_LIMIT).map(str::to_lowercase).collect()
}

/// The text without separators, as Canvas writes names into file names.
pub fn key(text: &str) -> String {
    words(text).concat()
}

/// The keys of a name, beginning with each of its words in turn.
pub fn keys(name: &str) -> Vec<String> {
    let words = words(name);
    (0..words.len()).map(|first| words[first..].concat() + &words[..first].concat()).collect()
}

/// Whether some consecutive words of the text are this name.
pub fn contains(text: &str, name: &str) -> bool {
    let words = words(text);
    let keys = keys(name);
    (1..=words.len()).flat_map(|length| words.windows(length)).any(|run| keys.contains(&run.concat()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_matches_however_it_is_written() {
        let known = keys("Zoë Anne O'Sample");
        for written in
            ["O’Sample, Zoe\u{308} Anne", "osamplezoëanne", "ZOE-ANNE_OSAMPLE", "Ｚｏｅ Ａｎｎｅ ＯＳａｍｐｌｅ"]
        {
            assert!(known.contains(&key(written)), "{written}");
        }
        assert!(!known.contains(&key("Zoë O'Sample")));
        assert_ne!(key("かき"), key("がき"));
    }
}
